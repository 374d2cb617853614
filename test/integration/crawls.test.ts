/**
 * Crawls reach the settings of their ArchiveNodes, and show what the pods report. The tests build on each other.
 *
 * @module-tag system
 */
import { gzipSync } from "node:zlib";
import { API_VERSION, type Crawl, type CrawlConditionType, type CrawlSpec } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { type AdminCrawl, membersOf } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";

const WAIT = { deadlineMs: 60_000 };
const POLL = { timeout: WAIT.deadlineMs };
const NAMESPACE = freshName("crawls");
const PARTNER = "a".repeat(64);
const SITE = { nodes: [{ name: "alpha" }], collection: "news", seeds: ["https://example.org/"] };
const ALLOWED = { collections: ["news"], networks: ["10.1.0.0/16"], minDelay: "2s" };
const RUNNING = { phase: "Running", pages: 3, bytes: 300, failures: 1 } as const;
const FINISHED = { ...RUNNING, phase: "Complete", result: "Finished", pages: 7 } as const;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
/** What pods report of every entry. With `version`, they lag behind their document. */
let reported: Omit<AdminCrawl, "name"> = RUNNING;

const store = (object: object, name: string) =>
  put(world.admin, { ...object, metadata: { namespace: NAMESPACE, name } } as KubeObject, world.signal);
const create = (name: string, spec: CrawlSpec) => store({ apiVersion: API_VERSION, kind: "Crawl", spec }, name);
const list = (name: string, content: object) => store({ apiVersion: "v1", kind: "ConfigMap", ...content }, name);
const edit = (name: string, spec: object) => world.edit("Crawl", name, { spec });
const allow = (name: string, allowInCrawls: object) => world.edit("ArchiveNode", name, { spec: { allowInCrawls } });
const statusOf = async (name: string) => (await world.get<Crawl & KubeObject>("Crawl", name))?.status;
const untilStatus = (name: string, expected: object) => expect.poll(() => statusOf(name), POLL).toMatchObject(expected);
const conditionOf = async (name: string, type: CrawlConditionType) =>
  (await statusOf(name))?.conditions?.find((one) => one.type === type);
const untilCondition = (name: string, type: CrawlConditionType, expected: object) =>
  expect.poll(() => conditionOf(name, type), POLL).toMatchObject(expected);
const documentOf = (node: string) => operator.standIn.settingsOf(`${NAMESPACE}/${node}-0`);
const untilEntries = (node: string, expected: object) =>
  expect.poll(() => documentOf(node)?.entries, POLL).toMatchObject(expected);
const containing = (text: string): unknown => expect.stringContaining(text);
const idOf = async (node: string) => (await world.node(node))?.status?.nodeID ?? "";

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator({ remount: false });
  operator.standIn.crawls = ({ crawlVersions = {} }) => ({
    crawls: Object.entries(crawlVersions).map(([name, version]) => ({ name, version, ...reported })),
  });
  await world.create("alpha", { collections: [{ name: "news", access: "Public" }] });
  await world.create("beta", { allowInCrawls: { collections: ["news"] } });
  await world.ready("alpha", "beta");
});
afterAll(() => cleanUp.disposeAsync());

test("a Crawl runs only with what its ArchiveNode allows, and no pod restarts", async () => {
  const pod = await world.get("Pod", "alpha-0");
  await create("site", { ...SITE, politeness: { delay: "0s" } });
  const message = "spec.allowInCrawls.collections of ArchiveNode alpha does not list news";
  await untilCondition("site", "Accepted", { status: "False", reason: "NotAllowed", message });
  expect(documentOf("alpha")?.entries.crawls).toEqual([]);
  await allow("alpha", ALLOWED);
  await untilEntries("alpha", { crawls: [{ seeds: SITE.seeds, networks: ALLOWED.networks, delayMs: 2_000 }] });
  await untilStatus("site", { phase: "Running", pages: 3, bytes: 300, failures: 1, owner: { name: "alpha" } });
  expect((await world.get("Pod", "alpha-0"))?.metadata.uid).toBe(pod?.metadata.uid);
});

test("nothing is written for a complete Crawl, not even by a new operator process", async () => {
  reported = FINISHED;
  await untilCondition("site", "Complete", { status: "True", reason: "Finished", observedGeneration: 1 });
  const reasons = async () => {
    type Event = KubeObject & { readonly reason: string; readonly regarding: { readonly kind: string } };
    const { items } = await world.admin.list<Event>(EVENTS, { namespace: NAMESPACE }, world.signal);
    return items.filter(({ regarding }) => regarding.kind === "Crawl").map(({ reason }) => reason);
  };
  await expect.poll(reasons, POLL).toEqual(expect.arrayContaining(["NotAllowed", "Running", "Finished"]));
  await world.ready("alpha");
  const writes = await world.quiet();
  await operator.restart();
  await world.quiet();
  expect((await world.writes()).slice(writes).filter((one) => /crawls|-settings/.test(JSON.stringify(one)))).toEqual(
    [],
  );
});

test("the result of an earlier generation or seed list does not complete a Crawl", async () => {
  const lag = async () => {
    reported = { ...FINISHED, version: (await statusOf("site"))?.applied?.version ?? "" };
  };
  await lag();
  await list("first", { data: { seeds: "https://a.example/" } });
  await list("second", { binaryData: { seeds: gzipSync("https://b.example/").toString("base64") } });
  await edit("site", { seedsRefs: [{ name: "first" }, { name: "second" }] });
  await untilCondition("site", "Complete", { status: "False", observedGeneration: 2 });
  reported = FINISHED;
  await untilCondition("site", "Complete", { status: "True", observedGeneration: 2 });
  await lag();
  await list("first", { data: { seeds: "https://c.example/" } });
  await untilCondition("site", "Complete", { status: "False", observedGeneration: 2 });
  reported = RUNNING;
  await untilStatus("site", { phase: "Running" });
});

test("a mistake pauses the Crawl with its last settings, and leaves the archive ready", async () => {
  await edit("site", { depth: 1, exclude: ["(?=a)"] });
  await create("other", { ...SITE, session: "newspaper" });
  await untilCondition("site", "Stalled", { message: containing("spec.exclude[0]") });
  await untilCondition("other", "Accepted", { message: containing("sessions") });
  await untilEntries("alpha", { crawls: [{ suspend: true }] });
  expect(membersOf(documentOf("alpha")?.entries.crawls[0])["depth"]).toBeUndefined();
  await world.ready("alpha");
  for (const name of ["site", "other"]) await world.remove("Crawl", name);
  await untilEntries("alpha", { crawls: [] });
});

test("a Crawl gets the proxy that it names with its credentials, and its time zone", async () => {
  await store({ apiVersion: "v1", kind: "Secret", stringData: { username: "a", password: "b" } }, "proxy-login");
  const when = { schedule: "0 3 * * *", timeZone: "Asia/Tokyo" };
  await create("abroad", { ...SITE, ...when, proxy: "abroad", limits: { duration: "1w" } });
  await untilCondition("abroad", "Accepted", { reason: "NotAllowed", message: containing("allowInCrawls.proxies") });
  const url = "http://proxy.example:3128";
  await allow("alpha", { proxies: [{ name: "abroad", url, credentialsRef: { name: "proxy-login" } }] });
  const proxy = { url, credentials: containing("/proxy-login") };
  await untilEntries("alpha", { crawls: [{ ...when, proxy, limits: { seconds: 604_800 } }] });
  expect(documentOf("alpha")?.credentials).toHaveProperty("proxy-login");
  await untilCondition("abroad", "Accepted", { status: "True" });
  await world.remove("Crawl", "abroad");
  await untilEntries("alpha", { crawls: [] });
});

test("several nodes make a campaign, which creates no trust and invites only allowed peers", async () => {
  const [alpha, beta] = [await idOf("alpha"), await idOf("beta")];
  const participants = [{ nodeID: alpha, state: "Active" as const, sites: 1 }];
  const sites = { total: 3, done: 1, refused: 1 };
  const refusedSites = [{ site: "example.org", nodeID: alpha }];
  reported = { ...RUNNING, campaign: { definition: 5, sites, refusedSites, participants } };
  await federationObjects(world).peer("partner", { nodeID: PARTNER });
  const nodes = [{ name: "alpha" }, { name: "beta", capacity: 2 }];
  const assign = [{ site: "example.org", node: "beta" }];
  await create("joint", { ...SITE, nodes, invite: [{ name: "partner" }], assign, lease: "30s" });
  await untilEntries("alpha", {
    crawls: [{ name: "k8s_joint", campaign: { invite: [beta], assign: { "example.org": beta }, leaseSeconds: 30 } }],
  });
  await untilEntries("beta", {
    participations: [{ peer: alpha, campaign: "k8s_joint", capacity: 2, acceptChanges: true, networks: [] }],
  });
  await untilStatus("joint", {
    sites: { summary: "1/3" },
    refusedSites: [{ site: "example.org", by: "alpha" }],
    participants: [
      { name: "alpha", state: "Active" },
      { name: "beta", state: "Unable", message: containing("nodeRef {name: alpha}") },
      { name: "partner", state: "Unable", message: containing("allowInCrawls.peers") },
    ],
  });
  expect((await federationObjects(world).trust("beta")).entries.map(({ nodeID }) => nodeID)).toEqual([PARTNER]);
  await allow("alpha", { peers: ["partner"] });
  await untilEntries("alpha", { crawls: [{ campaign: { invite: [PARTNER, beta].sort() } }] });
});

test("a campaign keeps its owner when that is left out or deleted", async () => {
  const alpha = await idOf("alpha");
  await edit("joint", { nodes: [{ name: "beta" }] });
  await untilEntries("alpha", { crawls: [{ campaign: { capacity: 0 } }] });
  await untilStatus("joint", { applied: { generation: 2 } });
  await world.remove("ArchiveNode", "alpha");
  await untilCondition("joint", "Accepted", { reason: "OwnerGone" });
  await untilStatus("joint", { phase: "Running", owner: { name: "alpha" } });
  expect(documentOf("beta")?.entries).toMatchObject({ crawls: [], participations: [{ peer: alpha }] });
  await world.remove("Crawl", "joint");
});

test("a Crawl joins the campaign of an allowed peer, and shows a failure", async () => {
  reported = { ...RUNNING, phase: "Failed", result: "NothingCaptured", pages: 0, message: "no page was captured" };
  const join = { peerRef: { name: "partner" }, campaign: "elections" };
  await create("theirs", { nodeSelector: {}, collection: "news", join, limits: { pages: 9 } });
  await untilCondition("theirs", "Accepted", { reason: "NotAllowed" });
  await allow("beta", { peers: ["partner"], networks: ALLOWED.networks });
  await untilEntries("beta", {
    participations: [
      { peer: PARTNER, campaign: "elections", acceptChanges: false, limits: { pages: 9 }, networks: [] },
    ],
  });
  await untilCondition("theirs", "Failed", { status: "True", reason: "NothingCaptured" });
  await edit("theirs", { join: { privateNetworks: true } });
  await untilEntries("beta", { participations: [{ networks: ALLOWED.networks }] });
  await world.remove("Crawl", "theirs");
});

test("a complete Crawl does not run again when its selector matches another archive", async () => {
  reported = FINISHED;
  await create("once", { nodeSelector: {}, collection: "news", seeds: SITE.seeds });
  await untilStatus("once", { phase: "Complete", owner: { name: "beta" } });
  const before = await statusOf("once");
  await world.create("added", { allowInCrawls: ALLOWED });
  await world.ready("added");
  await world.quiet();
  expect(await statusOf("once")).toEqual(before);
  expect(documentOf("added")?.entries.crawls).toEqual([]);
});
