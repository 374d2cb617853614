/**
 * One `kubectl apply` makes three ArchiveNodes and an archive outside the cluster crawl 200 sites. What they fetch is
 * counted at the web server. The tests build on each other.
 */
import { setTimeout as pause } from "node:timers/promises";
import { API_VERSION, type Crawl, type CrawlSpec } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import type { CampaignProgress, CampaignSite } from "../../node/src/model/crawls/campaign-view.ts";
import { containersOf, inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { nodeCommandJson, runNodeCommand } from "../testkit/clients/node-command.ts";
import { CLUSTER_WAIT, DeliveredArchives, kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { type CountedSites, countedSites, SITE_PATHS } from "../testkit/networks/counted-sites.ts";
import { machineOf, networkNamespace, privateNetwork } from "../testkit/networks/network-namespace.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: 2_000 };
const NETWORK = "198.18.200.0/24";
const address = (host: number) => `198.18.200.${host}`;
const addresses = (first: number, length: number) => Array.from({ length }, (_, at) => address(first + at));
const [LISTED, ADDED, LATE, SINGLE] = [addresses(10, 200), addresses(210, 10), address(220), address(221)];
const seedOf = (site: string) => `http://${site}/`;
/** What one crawl of a site requests, apart from robots.txt. Sorted. */
const REQUESTED = [...SITE_PATHS, "/sitemap.xml"];
const CAMPAIGN = "k8s_rescue";
const [OWNER, SURVIVOR, KILLED] = ["library", "museum", "school"];
const LEASE_SECONDS = 60;
/** Leaves most sites for the time after all have joined. */
const SLOW_RESPONSE_MS = 2_500;

const cluster = e2eCluster();
const kind = kindName(cluster) ?? "";
const archives = new DeliveredArchives(cluster);
const plugin = pluginFor(cluster);
const cleanUp = new AsyncDisposableStack();
let web: CountedSites;
let partner: ArchiveNodeProcess;
/** The sites that were done before the participant was killed. */
let finishedEarlier: readonly CampaignSite[];

const named = (name: string) => ({ namespace: NAMESPACE, name });

function archiveNode(name: string) {
  const allowInCrawls = { collections: ["rescued"], networks: [NETWORK], contact: `${name}@example.org` };
  const role =
    name === OWNER
      ? {
          collections: [{ name: "rescued", access: "Public" }],
          allowInCrawls: { ...allowInCrawls, peers: ["partner"] },
        }
      : { allowInCrawls };
  const spec = { storage: { size: "1Gi" }, resources: { requests: { cpu: "20m", memory: "256Mi" } }, ...role };
  return { apiVersion: API_VERSION, kind: "ArchiveNode", metadata: named(name), spec };
}

function crawl(more: Partial<CrawlSpec> = {}) {
  const spec: CrawlSpec = {
    nodes: [OWNER, SURVIVOR, KILLED].map((name) => ({ name })),
    invite: [{ name: "partner" }],
    collection: "rescued",
    seedsRefs: [{ name: "sites" }],
    capacity: 2,
    politeness: { delay: "0s" },
    lease: `${LEASE_SECONDS}s`,
    ...more,
  };
  return { apiVersion: API_VERSION, kind: "Crawl", metadata: named("rescue"), spec };
}

function seedList(sites: readonly string[]) {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: named("sites"),
    data: { seeds: sites.map(seedOf).join("\n") },
  };
}

const stored = async () => JSON.parse(await archives.kubectl("get", "crawl/rescue", "-o", "json")) as Crawl;
const status = async () => (await stored()).status;
const untilComplete = () => archives.kubectl("wait", "crawl/rescue", "--for=condition=Complete", "--timeout=420s");

async function atPartner(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runNodeCommand(...args, "--data", partner.dataDir);
  if (exitCode !== 0) throw new Error(stderr);
  return stdout.trim();
}

/** What `archive-node campaign COMMAND` prints at a participant. */
async function shownAt<T>(name: string, command: string): Promise<T> {
  if (name === "partner") return nodeCommandJson<T>("campaign", command, CAMPAIGN, "--data", partner.dataDir);
  return JSON.parse(await plugin("campaign", name, command, CAMPAIGN, "--json")) as T;
}

async function expectTotalsEverywhere(sites: number): Promise<void> {
  const { pages, bytes } = (await status()) ?? {};
  expect(pages).toBe(sites * SITE_PATHS.length);
  for (const name of [OWNER, SURVIVOR, "partner"]) {
    const progress = async () => (await shownAt<{ readonly progress?: CampaignProgress }>(name, "show")).progress;
    const totals = { sites, done: sites, pages, bytes, failed: 0 };
    await expect.poll(progress, { ...POLL, message: name }).toMatchObject({ state: "complete", totals });
  }
}

/** Freezes it first, so that it can tell nobody that it leaves. */
async function killForGood(name: string): Promise<void> {
  const { program, env } = await containersOf(kind);
  const id = (await archives.field(`pod/${name}-0`, "{.status.containerStatuses[0].containerID}")).split("//")[1] ?? "";
  const send = (signal: string) =>
    output(program, ["exec", `${kind}-control-plane`, "ctr", "-n", "k8s.io", "tasks", "kill", "-s", signal, id], {
      env,
    });
  await send("SIGSTOP");
  await archives.kubectl("delete", "archivenode", name);
  await archives.kubectl("delete", "statefulset", name, "--ignore-not-found");
  await send("SIGKILL");
  await archives.kubectl("delete", `pod/${name}-0`, `pvc/data-${name}-0`, "--ignore-not-found");
}

const pagesAsked = (site: string) =>
  web.requests.filter((request) => request.site === site && request.path !== "/robots.txt");
const pathsAsked = (site: string) =>
  pagesAsked(site)
    .map(({ path }) => path)
    .sort();

describe.runIf(kind !== "")("a campaign", { tags: "full" }, () => {
  beforeAll(async () => {
    await Promise.all([buildProgram("kubectl"), provideRestrictedNamespace(cluster, NAMESPACE)]);
    const network = cleanUp.use(await privateNetwork());
    await network.attach(machineOf(await inMachineNetwork(kind)), address(2));
    web = cleanUp.use(await countedSites(network, [...LISTED, ...ADDED, LATE, SINGLE]));
    // It has no route to the pods, and cannot resolve their names.
    const outside = cleanUp.use(await networkNamespace());
    await network.attach(outside, address(3));
    partner = cleanUp.use(await startArchiveNode({ launcher: outside.launcher, host: address(3), port: 8443 }));
    cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"])));
  });
  afterAll(() => cleanUp.disposeAsync());

  test("starts with one kubectl apply, and the invited archive accepts it with one command", async () => {
    web.setDelayMs(SLOW_RESPONSE_MS);
    const stringData = { invitation: await atPartner("peer", "invite") };
    await applyObjects(
      cluster,
      crawl(),
      seedList(LISTED),
      ...[OWNER, SURVIVOR, KILLED].map(archiveNode),
      ...[OWNER, SURVIVOR, KILLED].map((name) => federationPeer(NAMESPACE, name, { nodeRef: { name } })),
      { apiVersion: "v1", kind: "Secret", metadata: named("invitation"), stringData },
      federationPeer(NAMESPACE, "partner", { invitationRef: { name: "invitation" }, nodeName: OWNER }),
    );
    const owner = await waitUntil("the owner", async () => (await status())?.owner?.nodeID, CLUSTER_WAIT);
    const offers = () => atPartner("campaign", "offers");
    await expect.poll(offers, POLL).toContain(CAMPAIGN);
    await atPartner("campaign", "accept", owner, CAMPAIGN, "--accept-changes", "--capacity=2", `--network=${NETWORK}`);
    await archives.kubectl("wait", "crawl/rescue", "--for=condition=ParticipantsReady", "--timeout=180s");
    const finishedByEach = async () => (await status())?.participants?.map(({ sites = 0 }) => Math.min(sites, 5));
    await expect.poll(finishedByEach, POLL).toEqual([5, 5, 5, 5]);
    expect(await archives.kubectl("get", "crawls", "-o", "wide")).toMatch(
      /PHASE +PAGES +BYTES +FAILURES +NEXTRUN.*\nrescue +Running +[1-9]\d* +[1-9]\d* +0 .* \d+\/200 +library/,
    );
  });

  test("completes although a participant is killed for good and ten seeds are added", async () => {
    finishedEarlier = (await shownAt<readonly CampaignSite[]>(OWNER, "sites")).filter(({ state }) => state === "done");
    const killedId = await archives.field(`archivenode/${KILLED}`, "{.status.nodeID}");
    expect(finishedEarlier.map(({ crawler }) => crawler)).toContain(killedId);
    await killForGood(KILLED);
    expect(LISTED.filter((site) => pagesAsked(site).length === 0)).not.toEqual([]);
    await applyObjects(cluster, crawl({ seeds: ADDED.map(seedOf) }));
    web.setDelayMs(0);
    await untilComplete();
    expect(await status()).toMatchObject({ phase: "Complete", failures: 0, sites: { summary: "210/210" } });
  });

  test("has missed no site, and has fetched again only those that the killed participant had not finished", () => {
    const all = [...LISTED, ...ADDED];
    expect(all.filter((site) => SITE_PATHS.some((path) => !pathsAsked(site).includes(path)))).toEqual([]);
    const repeated = all.filter((site) => pathsAsked(site).length > new Set(pathsAsked(site)).size);
    expect(finishedEarlier.map(({ site }) => site).filter((site) => repeated.includes(site))).toEqual([]);
    for (const site of repeated) {
      const ofOthers = pagesAsked(site).filter(({ agent }) => !agent.includes(`${KILLED}@`));
      expect(ofOthers.map(({ path }) => path).sort(), site).toEqual(REQUESTED);
    }
    const summary = `done before the kill: ${finishedEarlier.length}; begun again after it: ${repeated.length}`;
    process.stdout.write(`${all.length} sites, ${web.requests.length} requests; ${summary}\n`);
  });

  test("shows the same totals at all participants, and its owner has every site", async () => {
    await expectTotalsEverywhere(210);
    const program = `for (const seed of process.argv.slice(1)) {
      const text = await (await fetch("http://127.0.0.1:8080/rescued/2030id_/" + seed + "news")).text();
      if (!text.includes(new URL(seed).host + "/news")) console.log(seed);
    }`;
    const seeds = [...LISTED, ...ADDED].map(seedOf);
    const missing = () => archives.kubectl("exec", `${OWNER}-0`, "--", "node", "-e", program, ...seeds);
    await expect.poll(missing, POLL).toBe("");
  });

  test("fetches only the new site when its list grows after the end", async () => {
    const before = web.requests.length;
    const version = (await status())?.applied?.version;
    await applyObjects(cluster, seedList([...LISTED, LATE]));
    await expect.poll(async () => (await status())?.applied?.version, POLL).not.toBe(version);
    await untilComplete();
    expect(pathsAsked(LATE)).toEqual(REQUESTED);
    expect(web.requests.slice(before).filter(({ site }) => site !== LATE)).toEqual([]);
    await expectTotalsEverywhere(211);
  });

  test("is not written to at rest, and stays complete while the pod of its owner is replaced", async () => {
    const [before, requests] = [await stored(), web.requests.length];
    await pause(1_500 * LEASE_SECONDS);
    expect(await stored()).toEqual(before);
    await archives.kubectl("delete", `pod/${OWNER}-0`);
    await expectTotalsEverywhere(211);
    await archives.ready(`archivenode/${OWNER}`);
    const completeOf = ({ status: one }: Crawl) => one?.conditions?.find(({ type }) => type === "Complete");
    expect(completeOf(await stored())).toEqual(completeOf(before));
    expect(web.requests.length).toBe(requests);
    const events = await archives.kubectl("events", "--for=crawl/rescue");
    expect(events).toMatch(/Normal +Running.*Normal +Finished/s);
  });

  test("kubectl archive crawl follows a Crawl at one archive, which reaches only the allowed networks", async () => {
    const follow = (...args: readonly string[]) =>
      plugin("crawl", seedOf(SINGLE), "--archive", OWNER, "--follow", ...args);
    expect(await follow("--scope=host", "--name=allowed")).toMatch(/Complete: 3 pages, .* 0 failures$/);
    await archives.patch(OWNER, { allowInCrawls: { networks: null } });
    await archives.ready(`archivenode/${OWNER}`);
    const requests = web.requests.length;
    await expect(follow("--name=refused")).rejects.toThrow();
    expect(await archives.field("crawl/refused", "{.status.phase}")).toBe("Failed");
    expect(web.requests.length).toBe(requests);
    expect(await archives.field("crawl/allowed", "{.status.phase} {.status.pages}")).toBe("Complete 3");
  });
});
