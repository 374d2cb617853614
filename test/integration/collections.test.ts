/**
 * ArchiveCollections reach the settings of their ArchiveNode, and show what the pods report. The tests build on each other.
 *
 * @module-tag system
 */
import { API_VERSION, type ArchiveCollection, type ArchiveCollectionSpec, type SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import type { CollectionConfig, CollectionReport } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { grantPermissions, put, shippedRules } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";

const POLL = { timeout: 60_000 };
const INLINE = { name: "news", access: "Public", embargo: "1h" } as const;
const ALLOWED = {
  names: ["news", "team-*"],
  maxQuota: "1G",
  credentials: [{ secretRef: { name: "keys" } }],
  hosts: ["minio.example:9000"],
};
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
let firstPod: string | undefined;
/** Changes what the primary reports, by collection. */
const reported = new Map<string, Partial<CollectionReport>>();

const held = () => operator.standIn.settingsOf(`${world.namespace}/library-0`);
const entryOf = (name: string) =>
  (held()?.entries.collections as CollectionConfig[] | undefined)?.find((one) => one.name === name);
const statusOf = async (name: string) =>
  (await world.get<ArchiveCollection & KubeObject>("ArchiveCollection", name))?.status;
const conditionOf = async (name: string, type: string) =>
  (await statusOf(name))?.conditions?.find((one) => one.type === type);
const until = (name: string, type: string, expected: object) =>
  expect.poll(() => conditionOf(name, type), POLL).toMatchObject(expected);
const edit = (name: string, spec: object) => world.edit("ArchiveCollection", name, { spec });
const containing = (text: string): unknown => expect.stringContaining(text);
const editNode = (spec: object) => world.edit("ArchiveNode", "library", { spec });
const store = (object: object) => put(world.admin, object as KubeObject, world.signal);

function create(name: string, spec: Partial<ArchiveCollectionSpec> = {}): Promise<void> {
  const metadata = { namespace: world.namespace, name };
  const all = { nodeRef: { name: "library" }, access: "Public", ...spec };
  return store({ apiVersion: API_VERSION, kind: "ArchiveCollection", metadata, spec: all });
}

async function notesOf(kind: string, reason?: string): Promise<string> {
  type Event = KubeObject & { reason: string; note: string; type: string; regarding: { kind: string } };
  const { items } = await world.admin.list<Event>(EVENTS, { namespace: world.namespace }, world.signal);
  const found = items.filter((one) => one.regarding.kind === kind && one.reason === (reason ?? one.reason));
  return found.map(({ type, note }) => `${type}: ${note}`).join("\n");
}

/** The operator starts again, and may read all kinds or all but this one. */
async function restartReading(mayRead: boolean): Promise<void> {
  const rules = (await shippedRules()).map((rule) => ({
    ...rule,
    resources: rule.resources.filter((one) => mayRead || one !== "archivecollections"),
  }));
  await grantPermissions(world.admin, rules, world.signal, world.installation);
  await operator.restart();
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("collections"), deadlineMs: POLL.timeout }));
  operator = await world.startOperator({ remount: false });
  operator.standIn.collections = ({ entries }) => ({
    ...{ copies: [], copiesOmitted: 0, mirrors: [], transfers: [] },
    collections: (entries.collections as CollectionConfig[]).map(({ name }) => ({
      ...{ name, state: "Active", owner: "operator", files: 2, bytes: 3_000, hasInheritedRules: false, problems: [] },
      ...reported.get(name),
    })),
  });
  const stringData = { host: "minio.example", "access-key-id": "id", "secret-access-key": "key", other: "unrelated" };
  await store({ apiVersion: "v1", kind: "Secret", metadata: { namespace: world.namespace, name: "keys" }, stringData });
});
afterAll(() => cleanUp.disposeAsync());

test("an object may come before its archive, and applies once that allows it", async () => {
  await create("team-maps", { exclude: ["hidden.example"] });
  await until("team-maps", "Accepted", { status: "False", reason: "NodeNotFound" });
  await world.create("library", { collections: [INLINE] });
  await world.ready("library");
  await until("team-maps", "Stalled", { status: "True" });
  expect([entryOf("team-maps"), (await statusOf("team-maps"))?.files]).toEqual([undefined, undefined]);
  firstPod = (await world.get("Pod", "library-0"))?.metadata.uid;
  await editNode({ allowInCollections: ALLOWED });
  await until("team-maps", "Ready", { status: "True" });
  expect(entryOf("team-maps")).toMatchObject({ exclude: ["hidden.example"], quota: 1e9 });
  expect(await statusOf("team-maps")).toMatchObject({
    files: 2,
    bytes: 3_000,
    quotaBytes: 1e9,
    size: "3 kB/1 GB",
    problemCount: 0,
  });
});

test("a takedown is ready only when the pod has it", async () => {
  operator.standIn.heldStatus = 409;
  operator.standIn.held.add(`${world.namespace}/library-0`);
  await edit("team-maps", { exclude: ["hidden.example", "hidden.example.org/page"] });
  await until("team-maps", "Ready", { status: "False", reason: "Pending", observedGeneration: 2 });
  operator.standIn.held.clear();
  await until("team-maps", "Ready", { status: "True", observedGeneration: 2 });
  expect(entryOf("team-maps")?.exclude).toHaveLength(2);
});

test("sources are confined, open no port, and one that is not allowed holds back no restriction", async () => {
  const bucket = (name: string, port: number) => ({
    name,
    s3: { endpoint: `https://minio.example:${port}`, bucket: "abc", credentialsRef: { name } },
  });
  await edit("team-maps", { access: "Federation", sources: [bucket("keys", 9001), bucket("library-access", 9000)] });
  await until("team-maps", "Accepted", { reason: "NotAllowed", message: containing("library-access") });
  await expect.poll(() => entryOf("team-maps")?.access, POLL).toBe("Federation");
  expect(held()?.entries).toMatchObject({ sources: [], confinedSources: [{ name: "keys" }] });
  expect(Object.keys(held()?.credentials ?? {})).toEqual(["keys"]);
  expect(Object.keys(held()?.credentials["keys"] ?? {})).toEqual(["access-key-id", "host", "secret-access-key"]);
  const policy = JSON.stringify(await world.get("NetworkPolicy", "library"));
  expect([policy.includes('"port":9000'), policy.includes('"port":9001')]).toEqual([true, false]);
  await world.ready("library");
  await edit("team-maps", { sources: null });
  await until("team-maps", "Ready", { status: "True" });
});

test("during a move the stricter applies, also while the objects cannot be read, and no other object is written", async () => {
  await world.quiet();
  const untouched = (await world.get("ArchiveCollection", "team-maps"))?.metadata.resourceVersion;
  await create("news", { exclude: ["secret.example"] });
  await until("news", "Ready", { status: "True" });
  await until("news", "Restricted", { reason: "DeclaredTwice" });
  const both = { embargoSeconds: 3_600, exclude: ["secret.example"] };
  expect(entryOf("news")).toMatchObject(both);
  await restartReading(false);
  await editNode({ collections: [{ ...INLINE, access: "Federation" }] });
  await expect.poll(() => entryOf("news"), POLL).toMatchObject({ ...both, access: "Federation" });
  expect(entryOf("team-maps")).toBeDefined();
  await restartReading(true);
  await world.quiet();
  expect((await world.get("ArchiveCollection", "team-maps"))?.metadata.resourceVersion).toBe(untouched);
  expect(await notesOf("ArchiveNode", "RestrictionLifted")).toBe("");
});

test("a lifted restriction gets an Event without addresses, also if a new operator process finds it", async () => {
  await editNode({ collections: null });
  for (const kind of ["ArchiveNode", "ArchiveCollection"])
    await expect
      .poll(() => notesOf(kind, "RestrictionLifted"), POLL)
      .toContain("Warning: lifted in collection news: access Federation is now Public, the embargo is removed");
  await expect.poll(() => conditionOf("news", "Restricted"), POLL).toBeUndefined();
  expect(entryOf("default")).toBeUndefined();

  await restartReading(false);
  await edit("news", { exclude: null });
  await restartReading(true);
  await expect.poll(() => notesOf("ArchiveCollection", "RestrictionLifted"), POLL).toContain("removed exclusions: 1");
  await edit("news", { exclude: ["secret"] });
  await until("news", "Accepted", { reason: "InvalidSpec", message: containing("spec.exclude[0]") });
  await edit("news", { exclude: ["secret.example/a,secret.example/b"] });
  await until("news", "Accepted", { status: "True", message: containing("hides more than intended") });
  await edit("news", { exclude: null });
  await until("news", "Accepted", { message: "the spec is valid and allowed" });
  await until("news", "Ready", { status: "True" });
  expect(`${await notesOf("ArchiveNode")}${await notesOf("ArchiveCollection")}`).not.toMatch(/secret|hidden\.example/);
});

test("the status has what the primary reports, and a restart writes nothing", async () => {
  const problems = [{ code: "collection-rules", severity: "warning", message: "it hides secret.example" }];
  const copies = { collection: "news", state: "TooFew", isMirror: false, minCopies: 2, holders: 2 } as const;
  reported.set("news", { hasInheritedRules: true, problems, copies });
  await until("news", "Restricted", { reason: "Inherited" });
  await until("news", "CopiesSufficient", { status: "False", reason: "TooFew" });
  expect(await statusOf("news")).toMatchObject({ problemCount: 1, copies: { state: "TooFew", minCopies: 2 } });
  expect(JSON.stringify(await statusOf("news"))).not.toContain("secret");
  const writes = await world.quiet();
  const before = await world.get("ArchiveNode", "library");
  await operator.restart();
  await world.quiet();
  expect(await world.get("ArchiveNode", "library")).toEqual(before);
  expect(
    (await world.writes()).slice(writes).filter((one) => /library|collections\//.test(JSON.stringify(one))),
  ).toEqual([]);
  reported.clear();
});

test("a public name that the archive refuses is not reported as ready", async () => {
  reported.set("news", { problems: [{ code: "collection-name-refused", severity: "error", message: "it is taken" }] });
  await edit("news", { description: { title: "Renamed" } });
  await until("news", "Accepted", { status: "False", reason: "NameReserved", message: containing("spec.publicName") });
  expect(await conditionOf("news", "Ready")).toMatchObject({ status: "False" });
  reported.clear();
  await edit("news", { description: null });
  await until("news", "Ready", { status: "True" });
});

test("a deleted object is hidden and announced, and Crawls and policies find one that exists", async () => {
  await world.remove("ArchiveCollection", "team-maps");
  await expect.poll(() => notesOf("ArchiveNode", "CollectionHidden"), POLL).toMatch(/team-maps .* files are kept/);
  await expect.poll(() => entryOf("team-maps"), POLL).toBeUndefined();
  const objects = federationObjects(world);
  await objects.peer("city", { nodeID: "a".repeat(64) });
  await objects.policy("maps", {
    nodeSelector: {},
    peerSelector: {},
    interval: "1h",
    collections: { include: ["team-maps"] },
  });
  const resolved = async () =>
    (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "maps"))?.status?.conditions?.find(
      ({ type }) => type === "ResolvedRefs",
    )?.reason;
  await expect.poll(resolved, POLL).toBe("NoMatchingCollection");
  await world.quiet();
  await create("team-maps");
  await expect.poll(resolved, POLL).toBe("Resolved");
  await until("team-maps", "Ready", { status: "True" });
  // The pod has run without it, and so keeps its restrictions.
  expect(await notesOf("ArchiveCollection", "RestrictionLifted")).not.toContain(
    "team-maps: access Federation is now Public",
  );
  await editNode({ allowInCrawls: { collections: ["team-maps"] } });
  const spec = { nodes: [{ name: "library" }], collection: "team-maps", seeds: ["https://example.org/"] };
  await store({ apiVersion: API_VERSION, kind: "Crawl", metadata: { namespace: world.namespace, name: "site" }, spec });
  await expect.poll(() => held()?.entries.crawls, POLL).toMatchObject([{ collection: "team-maps" }]);
});

test("a restriction applies although the plan is blocked, and waits visibly while the archive is suspended", async () => {
  await editNode({ resources: { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } } });
  await world.reason("library", "Stalled", "InvalidSpec");
  await edit("news", { access: "Federation" });
  await expect.poll(() => entryOf("news")?.access, POLL).toBe("Federation");
  await editNode({ resources: null, suspend: true });
  await world.until("library", "Suspended", "True");
  await edit("news", { access: "Private" });
  await until("news", "Ready", { status: "False", reason: "Suspended" });
  await editNode({ suspend: null });
  await until("news", "Ready", { status: "True" });
  expect(entryOf("news")?.access).toBe("Private");
  expect((await world.get("Pod", "library-0"))?.metadata.uid).toBe(firstPod);
});

test("a hibernated archive is ready for each generation", async () => {
  await editNode({ replicas: 0 });
  await until("news", "Ready", { status: "True", reason: "Hibernated" });
  expect(await statusOf("news")).toMatchObject({ files: 2 });
  await edit("news", { exclude: ["later.example"] });
  const { generation } = (await world.get("ArchiveCollection", "news"))?.metadata ?? {};
  await until("news", "Ready", { status: "True", reason: "Hibernated", observedGeneration: generation });
});
