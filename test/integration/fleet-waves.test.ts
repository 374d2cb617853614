/**
 * Images and defaults reach a fleet in waves, across restarts of the operator.
 *
 * @module-tag system
 */
import { type ArchiveNodeSpec, LABELS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
const SLOW = { timeout: 400_000 };
const NAMESPACE = freshName("waves");
const UPGRADE = { waves: ["canary"], waitingMs: 3_600_000, isPaused: false };
const QUICK = { ...UPGRADE, waitingMs: 3_000 };
/** The canary is last by name, and so is reconciled last. */
const CANARY = "zulu";
const OTHERS = ["alpha", "beta"];
const ASLEEP = Array.from({ length: 46 }, (_, place) => `asleep-${place}`);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

const rolloutOf = async (name: string) => (await world.node(name))?.status?.rollout;
const effectiveOf = async (name: string) => (await world.node(name))?.status?.effective;
const setOf = (name: string) => world.get<StatefulSetObject>("StatefulSet", name);
const tagOf = async (name: string) => (await setOf(name))?.spec.template?.spec?.containers?.[0]?.image?.split(":")[1];
const tagsOf = async (names: readonly string[]) => [...new Set(await Promise.all(names.map(tagOf)))];
const podOf = async (name: string) => (await world.get("Pod", `${name}-0`))?.metadata.uid;
const edit = (name: string, spec: ArchiveNodeSpec) => world.edit("ArchiveNode", name, { spec });

function untilRollout(name: string, wanted: object): Promise<void> {
  return expect.poll(() => rolloutOf(name), { timeout: WAIT.deadlineMs }).toMatchObject(wanted);
}

async function untilAll(names: readonly string[], wanted: object): Promise<void> {
  for (const name of names) await untilRollout(name, wanted);
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT, lifetimeMs: 1_500_000 }));
  const archiveDefaults = { storage: { size: "2Gi", className: "ssd" } };
  operator = await world.startOperator({ config: { upgrade: UPGRADE, archiveDefaults } });
  operator.standIn.missingImages.add("example.test/archive-node:bad");
  for (const name of ASLEEP) await world.create(name, { replicas: 0 });
  await world.create("broken", { podTemplate: { serviceAccountName: "absent" } });
  await world.ready(CANARY, ...OTHERS, ...ASLEEP);
  for (const name of [CANARY, "asleep-0"])
    await world.edit("ArchiveNode", name, { metadata: { labels: { [LABELS.wave]: "canary" } } });
}, SLOW.timeout);
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("a bad image stops at the first wave, whatever happens meanwhile, and a revert repairs it", SLOW, async () => {
  await untilRollout(CANARY, { wave: "canary", state: "Current" });
  await operator.restart({ nodeVersion: "bad" });
  await untilRollout(CANARY, { state: "Failed", message: expect.stringContaining("cannot be pulled") as unknown });
  await untilAll(OTHERS, { state: "Waiting", wave: "others", reason: "RolloutStopped" });
  const message = expect.stringContaining(`wave canary, because archive ${NAMESPACE}/zulu`) as unknown;
  await untilRollout("alpha", { message });
  expect(await world.condition("alpha", "Reconciling")).toBeUndefined();
  expect(await world.condition("alpha", "Ready")).toMatchObject({ status: "True" });
  await untilAll(ASLEEP, { state: "Deferred" });

  await operator.restart();
  const pod = await podOf("alpha");
  await edit("alpha", { podTemplate: { metadata: { labels: { team: "a" } } } });
  await edit("asleep-0", { replicas: 1 });
  await world.remove("StatefulSet", "asleep-1");
  await waitUntil("the edited pod", async () => ![undefined, pod].includes(await podOf("alpha")), WAIT);
  await waitUntil("the woken pod", () => podOf("asleep-0"), WAIT);
  await waitUntil("the new StatefulSet", () => setOf("asleep-1"), WAIT);
  await untilAll(["alpha", "asleep-0"], { reason: "RolloutStopped" });
  expect(await tagsOf([...OTHERS, ...ASLEEP, "broken"])).toEqual(["0.1.0"]);
  await edit("asleep-0", { replicas: 0 });

  await operator.restart({ nodeVersion: "0.1.0", upgrade: { ...UPGRADE, isPaused: true } });
  await untilAll([CANARY, ...OTHERS], { state: "Current" });
  await world.ready(CANARY);
  expect(await tagOf(CANARY)).toBe("0.1.0");
});

test("a pause and the waiting time survive a restart, during which nothing is written", SLOW, async () => {
  await world.remove("ArchiveNode", "broken");
  await operator.restart({ nodeVersion: "0.2.0" });
  await untilAll([CANARY, ...OTHERS], { reason: "RolloutPaused" });
  await operator.restart({ upgrade: UPGRADE });
  await untilRollout(CANARY, { state: "Observing" });
  await untilAll(OTHERS, {
    reason: "WaitsForWave",
    message: expect.stringContaining("waiting time ends at") as unknown,
  });
  const writes = await world.quiet();
  await operator.restart();
  expect(await world.quiet()).toBe(writes);
  expect(await tagsOf([...OTHERS, ...ASLEEP])).toEqual(["0.1.0"]);

  await operator.restart({ upgrade: QUICK });
  await untilAll([CANARY, ...OTHERS, ...ASLEEP], { state: "Current" });
  expect(await tagsOf([CANARY, ...OTHERS, ...ASLEEP])).toEqual(["0.2.0"]);
});

test("a default that needs no restart goes in waves, waits for its Secret, and storage stays", SLOW, async () => {
  const notifications = { webhook: { secretRef: { name: "chat" } } };
  const pod = await podOf(CANARY);
  await edit("beta", { ignoreDefaults: ["notifications"] });
  const archiveDefaults = { notifications, storage: { size: "3Gi", className: "other" } };
  await operator.restart({ archiveDefaults, upgrade: UPGRADE });
  await untilRollout(CANARY, {
    reason: "DefaultSecretMissing",
    message: expect.stringContaining("Secret chat") as unknown,
  });
  expect(await world.condition(CANARY, "Ready")).toMatchObject({ status: "True" });

  const metadata = { namespace: NAMESPACE, name: "chat" };
  const secret = { apiVersion: "v1", kind: "Secret", metadata, stringData: { url: "https://chat.example.org/a" } };
  await put(world.admin, secret as KubeObject, world.signal);
  await untilRollout(CANARY, { state: "Observing" });
  await untilRollout("alpha", { reason: "WaitsForWave" });
  const storage = { size: "2Gi", className: "ssd" };
  expect(await effectiveOf(CANARY)).toMatchObject({
    notifications,
    storage,
    fromDefaults: ["notifications", "storage"],
  });
  expect(await effectiveOf("alpha")).not.toHaveProperty("notifications");
  await operator.restart({ upgrade: QUICK });
  await untilRollout("alpha", { state: "Current" });
  expect(await effectiveOf("alpha")).toMatchObject({ notifications });
  expect(await effectiveOf("beta")).not.toHaveProperty("notifications");
  expect(await podOf(CANARY)).toBe(pod);

  await world.remove("StatefulSet", "asleep-2");
  await world.create("new", { replicas: 0 });
  const claimOf = async (name: string) =>
    (await waitUntil(name, () => setOf(name), WAIT)).spec.volumeClaimTemplates?.[0]?.spec;
  expect(await claimOf("new")).toMatchObject({
    storageClassName: "other",
    resources: { requests: { storage: "3Gi" } },
  });
  expect(await claimOf("asleep-2")).toMatchObject({
    storageClassName: "ssd",
    resources: { requests: { storage: "2Gi" } },
  });
});
