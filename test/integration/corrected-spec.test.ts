/**
 * An archive of several pods that was created with a mistake starts when the mistake is corrected.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { PodObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("corrected");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("pods that no machine can run are replaced when the node selector is corrected", async () => {
  // Read replicas become ready after the first pod, whose files they copy.
  const replicas = [`${NAMESPACE}/alpha-1`, `${NAMESPACE}/alpha-2`];
  for (const pod of replicas) operator.standIn.held.add(pod);
  await world.create("alpha", { replicas: 3, podTemplate: { nodeSelector: { disk: "sdd" } } });
  const saysWhy = async () => (await world.condition("alpha", "Available"))?.message.includes("node affinity/selector");
  await waitUntil("the condition to name the cause", saysWhy, WAIT);

  await world.edit("ArchiveNode", "alpha", { spec: { podTemplate: { nodeSelector: null } } });
  const runs = async () => (await world.get<PodObject>("Pod", "alpha-0"))?.status?.podIP !== undefined;
  await waitUntil("the first pod to run", runs, WAIT);
  for (const pod of replicas) operator.standIn.held.delete(pod);
  await world.ready("alpha");
  expect((await world.node("alpha"))?.status?.readyReplicas).toBe(3);
});
