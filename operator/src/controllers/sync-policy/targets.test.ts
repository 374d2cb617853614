/** The targets in a policy's status while a restarted operator has reports from only some nodes. */
import type { SyncPolicyStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import { byProblem, incompleteMessage, storedTargets, targetOf } from "./targets.ts";
import type { PolicyAtNode } from "./view.ts";

/** A node whose document has the policy since before this process, and whose pods have not reported any runs yet. */
function silent(node: string, known: Partial<PolicyAtNode> = {}): PolicyAtNode {
  return {
    node,
    pairs: 1,
    sequence: undefined,
    observed: 4,
    dryRun: undefined,
    isIssued: false,
    runs: undefined,
    ...known,
  };
}

const shown = (node: string): NonNullable<SyncPolicyStatus["targets"]>[number] => ({
  node,
  sequence: 4,
  observed: 4,
  state: "Synced",
});

test("a restart changes neither the nodes that are listed nor the omitted ones", () => {
  const before = storedTargets({ targets: [shown("a"), shown("b")], targetsOmitted: 1 });
  for (const known of [{}, { isIssued: true, sequence: 0 }]) {
    const targets = ["c", "b", "a"].map((node) => targetOf(silent(node, known), before(node))).sort(byProblem);
    expect(targets).toEqual([shown("a"), shown("b"), shown("c")]);
  }
});

test("a pod's report takes precedence over the assumed state", () => {
  const before = storedTargets({ targets: [shown("a")], targetsOmitted: 1 });
  const run = { peer: "1".repeat(64), collection: "default", state: "Failed" } as const;
  expect(targetOf(silent("b", { runs: [run] }), before("b")).state).toBe("Failed");
});

test("a node that has just been matched has not loaded the policy", () => {
  const before = storedTargets({ targets: [shown("a")], targetsOmitted: 0 });
  expect(targetOf(silent("b", { isIssued: true }), before("b"))).toEqual({ node: "b" });
  expect(targetOf(silent("b", { isIssued: true, sequence: 5 }), before("b"))).toEqual({
    node: "b",
    sequence: 5,
    observed: 4,
  });
});

test("the worst nodes are named with their reasons, and the message is empty when all are synced", () => {
  const at = (node: string, state: "Failed" | "Incomplete" | "Synced", reason?: string) => ({
    ...shown(node),
    state,
    ...(reason === undefined ? {} : { reason }),
  });
  expect(incompleteMessage([at("a", "Synced")])).toBe("");
  const targets = [
    at("a", "Failed", "refused"),
    at("b", "Failed"),
    at("c", "Incomplete", "quota"),
    at("d", "Incomplete"),
  ];
  expect(incompleteMessage([...targets, at("e", "Synced")])).toBe(
    "; files are missing at a (refused), b, c (quota) and 1 more",
  );
});
