/** How the status of a dry-run policy sums the counts of its nodes. */
import type { SyncPolicy, SyncPolicyStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import type { ResolvedPolicy } from "../../model/resolved-policies.ts";
import { dryRunMessage, dryRunOf } from "./dry-run.ts";
import type { PolicyAtNode } from "./view.ts";

const at = (node: string, files?: number, isComplete = true): PolicyAtNode => ({
  node,
  pairs: 1,
  sequence: 1,
  observed: 1,
  isIssued: true,
  runs: [],
  dryRun: files === undefined ? undefined : { name: "tried", files, bytes: files * 1_500_000, isComplete },
});

function sumOf(nodes: readonly PolicyAtNode[], stored?: SyncPolicyStatus["dryRun"], mode = "DryRun") {
  const status = stored && { observedGeneration: 1, dryRun: stored };
  const object = { metadata: { generation: 1 }, spec: { mode }, status } as unknown as SyncPolicy;
  return dryRunOf({ policy: { object } as ResolvedPolicy, nodes });
}

test("counts of all nodes add up, and a missing one marks the result as incomplete", () => {
  expect(sumOf([at("a", 1), at("b", 2)])).toEqual({ dryRun: { files: 3, bytes: 4_500_000 } });
  expect(sumOf([at("a", 1), at("b")])).toEqual({ dryRun: { files: 1, bytes: 1_500_000, incomplete: true } });
  expect(sumOf([at("a", 1), at("b", 2, false)]).dryRun?.incomplete).toBe(true);
  expect(sumOf([at("a", 1)], { files: 1, bytes: 1 }, "Enforce")).toEqual({});
});

test("a restart of the operator with reports from only some nodes changes nothing", () => {
  const stored = { files: 3, bytes: 4_500_000 };
  expect(sumOf([at("a"), at("b")], stored)).toEqual({ dryRun: stored });
  expect(sumOf([at("a", 1), at("b")], stored)).toEqual({ dryRun: stored });
});

test("the message says how much, and what to do next", () => {
  expect(dryRunMessage(sumOf([at("a", 12)]))).toBe(
    "12 files (18 MB) would be copied; set spec.mode to Enforce to start copying",
  );
  expect(dryRunMessage({})).toContain("are counting");
});
