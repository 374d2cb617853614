/**
 * An archive of several pods that was created with a wrong image or memory limit starts when that is corrected.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { createAndCorrect, WRONG_IMAGE, WRONG_MEMORY_LIMIT } from "../testkit/operator/mistaken-archives.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";

const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("corrected") }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test.each([WRONG_IMAGE, WRONG_MEMORY_LIMIT])("all pods are replaced when the $name is corrected", async (mistake) => {
  const { name } = mistake;
  const deleted = await createAndCorrect(world, operator.standIn, mistake);
  expect(deleted).toEqual([`${name}-2`, `${name}-1`, `${name}-0`]);
  expect((await world.node(name))?.status?.readyReplicas).toBe(3);
});
