/** What the pods of an archive add to its status. */
import { expect, test } from "vitest";
import { podIssue } from "./pod-issues.ts";

const NOW = Date.parse("2026-01-01T12:00:00Z");
const UP = [{ type: "Ready", status: "True" }];
const FAILING = [{ type: "Ready", status: "False" }];
const DEAD = [...FAILING, { type: "ContainersReady", status: "True" }];
const GATED = DEAD.map((one) => ({ ...one, reason: "ReadinessGatesNotReady" }));
const pod = (conditions: typeof UP, metadata = {}) => ({
  kind: "Pod",
  metadata: { name: "one-0", creationTimestamp: "2026-01-01T00:00:00Z", ...metadata },
  spec: { nodeName: "worker" },
  status: { conditions },
});
const NAMED = [{ type: "Ready", status: "False", message: "pod one-0 is on machine worker, which is down" }];
const HIDDEN = [{ ...NAMED[0], type: "Available", status: "True" }];

test.each([
  ["is ready", [pod(UP)], {}, undefined],
  ["is on a dead machine", [pod(DEAD)], {}, "Problem MachineDown"],
  ["is on a dead machine that the status does not name", [pod(DEAD)], { readyReplicas: 0 }, "Problem MachineDown"],
  ["is on a dead machine that the status names", [pod(DEAD)], { readyReplicas: 0, conditions: NAMED }, undefined],
  [
    "is on a dead machine that only a healthy condition names",
    [pod(DEAD)],
    { readyReplicas: 0, conditions: HIDDEN },
    "Problem MachineDown",
  ],
  ["waits for a readiness gate", [pod(GATED)], {}, "Problem PodsNotReady"],
  ["is missing", [], {}, "Problem PodsNotReady"],
  ["fails, as the status says", [pod(FAILING)], { readyReplicas: 0 }, undefined],
  ["is new", [pod(FAILING, { creationTimestamp: "2026-01-01T11:59:50Z" })], {}, "Waiting PodsNotReady"],
  ["stops", [pod(FAILING, { deletionTimestamp: "2026-01-01T12:00:10Z" })], {}, "Waiting PodsNotReady"],
  ["should have stopped", [pod(FAILING, { deletionTimestamp: "2026-01-01T11:00:00Z" })], {}, "Problem PodsNotReady"],
])("a pod that %s", (_what, pods, fields, expected) => {
  const status = { effective: { replicas: 1 }, readyReplicas: 1, ...fields };
  const issue = podIssue({ kind: "ArchiveNode", metadata: { name: "one" }, spec: {}, status }, pods, NOW);
  expect(issue && `${issue.severity} ${issue.reason}`).toBe(expected);
});
