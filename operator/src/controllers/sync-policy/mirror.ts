/** The state of a mirror in the status of its SyncPolicy. Pure; what pods have not reported keeps its stored value. */

import type { SyncPolicyStatus } from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { boundedBytes, boundedCount } from "../../model/amounts.ts";
import type { Verdict } from "../../model/kstatus.ts";
import { given } from "../../model/speed-limits.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

type Target = NonNullable<SyncPolicyStatus["targets"]>[number];
type AtNode = NonNullable<Target["mirror"]>;

/** Most severe first. */
const STATES = ["Conflict", "Refused", "Closed", "OwnerUnreachable", "Waiting", "Following"] as const;

export function mirrorAtNode(at: PolicyAtNode, stored: AtNode | undefined): AtNode | undefined {
  if (at.hasMirror !== true) return undefined;
  if (at.mirror === undefined) return stored;
  const { state, files, bytes, dark } = at.mirror;
  return {
    // The pod still has the collection of an earlier entry, and has not applied this one.
    state: state === "Removed" ? "Waiting" : state,
    files: boundedCount(files),
    bytes: boundedBytes(bytes),
    ...(dark && { dark }),
  };
}

/** 0 is the most severe. A target that is not a mirror has the rank of a healthy one. */
export function mirrorRank({ mirror }: Target): number {
  return STATES.indexOf(mirror?.state ?? "Following");
}

export function mirrorStatus(
  { policy, owner }: PolicyView,
  targets: readonly Target[],
): Pick<SyncPolicyStatus, "mirror"> {
  const peer = policy.object.spec.mirror?.peerRef.name;
  if (peer === undefined) return {};
  const known = owner === undefined ? undefined : { peer, nodeID: owner };
  return { mirror: { ...given("state", worstOf(targets)?.state), ...given("owner", known) } };
}

/** @returns undefined if the mirror follows its owner at every node */
export function mirrorProblem({ policy, nodes }: PolicyView, targets: readonly Target[]): Verdict<"Ready"> | undefined {
  const { state = "Waiting", node = "" } = worstOf(targets) ?? {};
  if (state === "Following") return undefined;
  const reason = state === "Waiting" ? "Pending" : state;
  const reported = nodes.find((one) => one.node === node)?.mirror;
  const stored = policy.object.status?.conditions?.find((one) => one.type === "Ready" && one.reason === reason);
  const message =
    reported === undefined
      ? (stored?.message ?? "waiting for the nodes to report the mirror")
      : `at ${archiveNamed(node)}: ${reported.message ?? "waiting for the owner's record"}`;
  return { type: "Ready", status: state === "Waiting" ? "Unknown" : "False", reason, message };
}

function worstOf(targets: readonly Target[]) {
  const states = targets.map(({ node, mirror }) => ({ node, state: mirror?.state ?? "Waiting" }));
  return states.toSorted((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state))[0];
}
