/**
 * After an operator upgrade, archives with unchanged specs are rolled out one at a time.
 *
 * @module-tag system
 */
import type { ArchiveNode } from "@archivestream/crds";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("fleet");
const NAMES = ["alpha", "beta", "gamma"];
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  const config = { archivesAtOnce: 1 };
  operator = await world.startOperator({ config });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const podOf = async (name: string) => (await world.get("Pod", `${name}-0`))?.metadata.uid;
const reasonOf = async (name: string) => (await world.condition(name, "Reconciling"))?.reason;

const rolloutReasonOf = async (name: string) =>
  ((await world.get("ArchiveNode", name)) as ArchiveNode | undefined)?.status?.rollout?.reason;

async function waiting(reason = "WaitsForTurn", read = reasonOf): Promise<readonly string[]> {
  const reasons = await Promise.all(NAMES.map(read));
  return NAMES.filter((_name, place) => reasons[place] === reason);
}

test("one archive at a time gets the pods of a new release, the others serve as before, and an edit does not wait", async () => {
  await world.ready(...NAMES);
  await world.quiet();
  const before = new Map(await Promise.all(NAMES.map(async (name) => [name, await podOf(name)] as const)));
  const isReplaced = async (name: string) => ![undefined, before.get(name)].includes(await podOf(name));
  for (const name of NAMES) operator.standIn.held.add(`${NAMESPACE}/${name}-0`);
  // Terminating pods still terminate, and new ones do not become ready.
  await operator.restart({ nodeVersion: "0.2.0" });
  const [edited = "", patient = ""] = await waitUntil(
    "two archives to wait",
    async () => {
      const names = await waiting();
      return names.length === 2 ? names : undefined;
    },
    WAIT,
  );
  const first = NAMES.find((name) => name !== edited && name !== patient) ?? "";
  await waitUntil("the first one's new pod", () => isReplaced(first), WAIT);
  expect(await world.condition(patient, "Ready")).toMatchObject({ status: "True" });
  await world.edit("ArchiveNode", edited, { spec: { resources: { requests: { memory: "600Mi" } } } });
  await waitUntil("the new pod of the one that was edited", () => isReplaced(edited), WAIT);
  expect((await world.node(edited))?.status?.effective?.version).toBe("0.1.0");
  expect(await podOf(patient)).toBe(before.get(patient));
  operator.standIn.held.clear();
  const isOver = async (name: string) =>
    (await world.node(name))?.status?.version?.current === "0.2.0" && (await reasonOf(name)) === undefined;
  for (const name of NAMES) await waitUntil(`${name} to run the new release`, () => isOver(name), WAIT);
  expect(await isReplaced(patient)).toBe(true);
  const writes = await world.quiet();
  for (const name of NAMES) await world.nudge(name);
  expect(await world.quiet()).toBe(writes);
});

test("a default image that does not exist breaks only one archive, also after a restart of the operator", async () => {
  await world.ready(...NAMES);
  await world.quiet();
  const before = new Map(await Promise.all(NAMES.map(async (name) => [name, await podOf(name)] as const)));
  operator.standIn.missingImages.add("example.test/archive-node:0.3.O");
  await operator.restart({ nodeVersion: "0.3.O", archivesAtOnce: 5 });
  const twoWait = async () => (await waiting("RolloutStopped", rolloutReasonOf)).length === 2;
  await waitUntil("two archives to wait", twoWait, WAIT);
  const served = await waiting("RolloutStopped", rolloutReasonOf);
  const [broken = ""] = NAMES.filter((name) => !served.includes(name));
  const saysWhy = async () => (await world.condition(broken, "Available"))?.message.includes("cannot be pulled");
  await waitUntil("the condition to name the image", saysWhy, WAIT);

  await operator.restart();
  await world.quiet();
  for (const name of served) expect(await podOf(name)).toBe(before.get(name));

  await operator.restart({ nodeVersion: "0.3.0" });
  const runs = async (name: string) => (await world.node(name))?.status?.version?.current === "0.3.0";
  for (const name of NAMES) await waitUntil(`${name} to run the corrected release`, () => runs(name), WAIT);
});
