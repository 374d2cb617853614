/** The policy that `spec.restoreFrom.peerRef` yields. */
import { expect, test } from "vitest";
import { archiveNode } from "../../../test/testkit/operator/archive-node-builder.ts";
import { fillingPolicy } from "./filling-policy.ts";

test("it takes the files of the named peer as the archive's own", () => {
  const node = archiveNode({ spec: { restoreFrom: { peerRef: { name: "ancestor" } } } });
  const ancestor = { name: "ancestor", nodeID: "a".repeat(64) };
  const policy = fillingPolicy(node, [{ name: "other", nodeID: "b".repeat(64) }, ancestor], []);
  expect(policy).toMatchObject({ peers: [ancestor.nodeID], restores: true });
});
