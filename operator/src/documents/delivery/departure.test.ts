import { expect, test } from "vitest";
import { departBy } from "./departure.ts";
import { AdminError } from "./errors.ts";
import type { PolledPod } from "./polled-pod.ts";

const NODE = { namespace: "web", name: "alpha" };
const POD = { pod: "web/alpha-0", node: "web/alpha", ready: true, isPrimary: true } as PolledPod; // only these members are read
const responding = (status: number) => async () => {
  throw new AdminError("BAD_ANSWER", { pod: POD.pod, status, reason: "departure request" });
};

test.each([
  ["a pod that fails is retried", [POD], 500, undefined],
  ["a read replica gets no request", [{ ...POD, isPrimary: false }], 404, undefined],
  ["a node without pods cannot announce anything", [], 500, "no-pod"],
])("%s", async (_what, pods, status, expected) => {
  const depart = departBy({ depart: responding(status) }, () => pods);
  expect(await depart(NODE, AbortSignal.timeout(1_000))).toBe(expected);
});
