/** The result of a requested run, over all nodes. */
import { ANNOTATIONS, type SyncPolicy, type SyncPolicyStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import { resolvePolicies } from "../../model/resolved-policies.ts";
import { requestedRunOf } from "./requested-run.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

const peer = "1".repeat(64);
const answered = (request: string, ...reasons: readonly string[]): Partial<PolicyAtNode> => {
  const failures = reasons.map((reason) => ({ peer, collection: "news", reason }));
  return { history: { policy: "u", peers: [{ peer }], peersOmitted: 0, requested: { request, failures } } };
};

function runOf(nodes: readonly Partial<PolicyAtNode>[], spec = {}, status: SyncPolicyStatus = {}) {
  const metadata = { namespace: "archives", name: "copies", uid: "u", annotations: { [ANNOTATIONS.syncRequest]: "2" } };
  const [policy] = resolvePolicies([{ metadata, spec: { interval: "1h", ...spec }, status } as unknown as SyncPolicy]);
  const named = nodes.map((node, index) => ({ ...node, node: `node-${index}` }) as PolicyAtNode);
  return requestedRunOf({ policy } as PolicyView, named);
}

test.each([
  ["Running", "node-1", [answered("2"), answered("1")]],
  ["Running", "which is down", [{ isDown: true }]],
  ["Succeeded", "no file is left", [answered("2"), answered("2")]],
  ["Deferred", "no transfer window", [answered("2"), answered("2", "window-closed")]],
  ["Failed", "does not respond", [answered("2", "quota"), answered("2", "holder-offline")]],
  ["Refused", "node-1 is hibernated", [answered("2"), { obstacle: "is hibernated" }]],
  ["Refused", "no matched node", []],
])("%s: %s", (result, text, nodes) => {
  expect(runOf(nodes)).toEqual({ request: "2", result, message: expect.stringContaining(text) as unknown });
});

test.each([{ suspend: true }, { mode: "DryRun" }, { direction: "Announce" }])("%j is refused", (spec) => {
  expect(runOf([{}], spec)?.result).toBe("Refused");
});

test("a result stays while the nodes do not report, and only for its request", () => {
  const stored = (request: string) => ({ requestedRun: { request, result: "Succeeded", message: "" } }) as const;
  expect(["2", "1"].map((request) => runOf([{}], {}, stored(request))?.result)).toEqual(["Succeeded", "Running"]);
});
