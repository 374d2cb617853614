/** Precedence among SyncPolicies, and how each reports it, against a real API server. */
import type { SyncPolicy, SyncPolicyConditionType } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS, type AdminPolicies, type FederationDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const PEER = "a".repeat(64);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let objects: FederationObjects;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("copying"), ...DEADLINE }));
  objects = federationObjects(world);
  operator = await world.startOperator();
  reportHealthy(operator.standIn);
  await objects.peer("partner", { nodeID: PEER, endpoints: [{ name: "main", url: "https://archive.example.org" }] });
  await world.ready("alpha");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const everywhere = { nodeSelector: {}, peerSelector: {}, interval: "10m" } as const;

/** Names of the policies that the node was given, highest precedence first. */
const order = async () => (await objects.federation("alpha")).policies.map(({ name }) => name);

const ordered = (...names: readonly string[]) =>
  waitUntil(`the order ${names.join(", ")}`, async () => (await order()).join() === names.join(), DEADLINE);

async function conflict(name: string) {
  const stored = await world.get<SyncPolicy & KubeObject>("SyncPolicy", name);
  const type: SyncPolicyConditionType = "Conflicted";
  return stored?.status?.conditions?.find((one) => one.type === type);
}

const says = (name: string, reason: string | undefined, text = "") =>
  waitUntil(
    `Conflicted/${reason} of ${name}`,
    async () => {
      const found = await conflict(name);
      return found?.reason === reason && (found?.message ?? "").includes(text);
    },
    DEADLINE,
  );

/** Creation times are whole seconds: the next object is to be younger than this one. */
async function younger(than: string): Promise<void> {
  const made = (await world.get("SyncPolicy", than))?.metadata.creationTimestamp ?? "";
  await waitUntil("the next second", () => Date.now() >= Date.parse(made) + 1_000, DEADLINE);
}

test("the older of two policies wins, and each names the other", async () => {
  await objects.policy("old", everywhere);
  await younger("old");
  await objects.policy("new", everywhere);
  await ordered("old", "new");
  await says("new", "LowerPrecedence", "SyncPolicy old wins for 1 pairs");
  await says("old", "HigherPrecedence", "wins over SyncPolicy new");
  expect((await conflict("new"))?.status).toBe("True");
  expect((await conflict("old"))?.status).toBe("False");
});

test("a higher priority takes precedence over age, and reverses the conflict", async () => {
  await world.edit("SyncPolicy", "new", { spec: { priority: 5 } });
  await ordered("new", "old");
  await says("old", "LowerPrecedence", "SyncPolicy new wins");
  await says("new", "HigherPrecedence", "SyncPolicy old");
});

test("of policies that were created in the same second, the name decides", async () => {
  const twins = ["twin-b", "twin-a"];
  const sameSecond = async () => {
    for (const name of twins)
      if ((await world.get("SyncPolicy", name)) !== undefined) await world.remove("SyncPolicy", name);
    await Promise.all(twins.map((name) => objects.policy(name, { ...everywhere, priority: 9 })));
    const made = await Promise.all(twins.map(async (name) => (await world.get("SyncPolicy", name))?.metadata));
    return made[0]?.creationTimestamp === made[1]?.creationTimestamp;
  };
  await waitUntil("both in one second", sameSecond, DEADLINE);
  await ordered("twin-a", "twin-b", "new", "old");
  await says("twin-b", "LowerPrecedence", "SyncPolicy twin-a wins for 1 pairs");
  await says("twin-b", "LowerPrecedence", "it wins over SyncPolicy new, old");
});

test("policies for different collections do not conflict, and neither does a suspended one", async () => {
  await world.edit("SyncPolicy", "twin-a", { spec: { collections: { include: ["maps"] } } });
  await world.edit("SyncPolicy", "twin-b", { spec: { collections: { include: ["films"] } } });
  await world.edit("SyncPolicy", "new", { spec: { suspend: true } });
  await world.edit("SyncPolicy", "old", { spec: { collections: { include: ["books"] } } });
  for (const name of ["twin-a", "twin-b", "new", "old"]) await says(name, undefined);
});

test("an Announce policy is listed separately in the document, and does not conflict with a Pull policy", async () => {
  await objects.policy("told", { ...everywhere, direction: "Announce" });
  await objects.policy("twofold", { ...everywhere, direction: "Both", priority: -1 });
  const lists = async () => {
    const { policies, announcements = [] } = await objects.federation("alpha");
    return [policies, announcements].map((all) => all.map(({ name }) => name).filter((name) => name.startsWith("t")));
  };
  await waitUntil("both", async () => (await lists())[1]?.join() === "told,twofold", DEADLINE);
  expect((await lists())[0]).toEqual(["twin-a", "twin-b", "twofold"]);
  await says("twofold", "LowerPrecedence", "told, ");
  await says("told", "HigherPrecedence", "SyncPolicy twofold");
  const ready = async () =>
    (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "told"))?.status?.lastRun?.result === "Succeeded";
  await waitUntil("peers to be told", ready, DEADLINE);
});

test("a DryRun policy is listed separately in the document, and its status says what it would copy", async () => {
  await objects.policy("tried", { ...everywhere, mode: "DryRun", priority: 100 });
  const told = async () => (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "tried"))?.status?.dryRun;
  expect(await waitUntil("the count", told, DEADLINE)).toEqual({ files: 12, bytes: 18_000_000 });
  const { policies, dryRuns } = await objects.federation("alpha");
  expect(dryRuns?.map(({ name }) => name)).toEqual(["tried"]);
  expect(policies.map(({ name }) => name)).not.toContain("tried");
  const stored = await world.get<SyncPolicy & KubeObject>("SyncPolicy", "tried");
  const programmed = stored?.status?.conditions?.find(({ type }) => type === "Programmed");
  expect(programmed).toMatchObject({ status: "False", reason: "DryRun" });
  expect(programmed?.message).toContain("12 files (18 MB) would be copied");
});

test("a collection that no archive has is named, until one has it", async () => {
  const condition = async (type: SyncPolicyConditionType) =>
    (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "misspelt"))?.status?.conditions?.find(
      (one) => one.type === type,
    );
  await objects.policy("misspelt", { ...everywhere, collections: { include: ["default", "mapps"] } });
  const isReported = async () => (await condition("Ready"))?.reason === "NoMatchingCollection";
  await waitUntil("the mistake to be reported", isReported, DEADLINE);
  expect(await condition("ResolvedRefs")).toMatchObject({ status: "False", reason: "NoMatchingCollection" });
  expect((await condition("Ready"))?.message).toContain("no matched ArchiveNode has collection mapps;");
  const collections = ["default", "mapps"].map((name) => ({ name, access: "Public" }));
  await world.edit("ArchiveNode", "alpha", { spec: { collections } });
  await waitUntil("the policy to be ready", async () => (await condition("Ready"))?.status === "True", DEADLINE);
  await world.remove("SyncPolicy", "misspelt");
});

test("the replication settings of a policy reach the nodes, and all of them take effect", async () => {
  await objects.policy("counting", { ...everywhere, replication: { targetCopies: 4 }, priority: 50 });
  const given = await waitUntil(
    "the policy",
    async () => (await objects.federation("alpha")).policies.find(({ name }) => name === "counting"),
    DEADLINE,
  );
  expect(given.replication).toEqual({ minCopies: 2, targetCopies: 4, maxCopies: 5 });
  const accepted = async () =>
    (await world.get<SyncPolicy & KubeObject>("SyncPolicy", "counting"))?.status?.conditions?.find(
      ({ type }) => type === "Accepted",
    );
  expect(await waitUntil("the verdict", accepted, DEADLINE)).toMatchObject({ status: "True", reason: "Accepted" });
});

/** Pods that copy, and have not got everything yet. */
function reportCopying({ policies }: FederationDocument): AdminPolicies {
  const targets = [{ peer: PEER, collection: "default", state: "Syncing" as const }];
  return {
    policies: policies.map(({ name, uid = "" }) => ({ name, uid, targets, targetsOmitted: 0 })),
  };
}

test("a new archive is restored from a peer ahead of all policies, until it has all files", async () => {
  operator.standIn.reports.set(ADMIN_PATHS.policies, reportCopying);
  await world.create("heir", { restoreFrom: { peerRef: { name: "ancestor" } } });
  await world.reason("heir", "Restored", "PeerNotFound");
  await world.remove("FederationPeer", "partner");
  await objects.peer("ancestor", { nodeID: PEER, endpoints: [{ name: "main", url: "https://archive.example.org" }] });
  await world.reason("heir", "Restored", "Restoring");
  const { uid } = (await world.node("heir"))?.metadata ?? {};
  const [first, ...others] = (await objects.federation("heir")).policies;
  expect(first).toMatchObject({ uid, peers: [PEER] });
  expect(first).not.toHaveProperty("include");
  expect(others.length).toBeGreaterThan(0);

  reportHealthy(operator.standIn);
  await world.reason("heir", "Restored", "Restored");
  const isOver = async () => (await objects.federation("heir")).policies.every((policy) => policy.uid !== uid);
  await waitUntil("the heir to copy by SyncPolicies alone", isOver, DEADLINE);
  await world.quiet();
  await world.nudge("heir");
  await world.quiet();
  expect(await isOver()).toBe(true);
  await world.reason("heir", "Restored", "Restored");
});
