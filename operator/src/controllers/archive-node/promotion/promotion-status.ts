/** What the status says about the primary and about promotions. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import { wholeSeconds } from "../../../model/kstatus.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { type Decision, verdict } from "../status/verdict.ts";
import type { PromotionStep } from "./promotion.ts";
import { candidatesOf, podAt, riskOf, unreadySinceOf } from "./promotion-candidates.ts";

interface PromotionStatusInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly promotion?: PromotionStep | undefined;
}

export function primaryStatus(
  { node, observed }: PromotionStatusInput,
  stored: ArchiveNodeStatus["primary"],
  now: Date,
): Pick<ArchiveNodeStatus, "primary"> {
  const { term, ordinal } = node.primary;
  if (node.replicas <= 1 && term === 0) return {};
  const isUnavailable = podAt(node, observed, ordinal)?.ready !== true;
  const candidates = (isUnavailable ? candidatesOf(node, observed) : []).map((member) => {
    const { completeUntil } = member.role;
    return { pod: member.pod.name, risk: riskOf(member), ...(completeUntil === undefined ? {} : { completeUntil }) };
  });
  const since =
    isUnavailable && node.replicas > 1 ? { unreadySince: unreadySinceOf(node, stored) ?? wholeSeconds(now) } : {};
  return { primary: { pod: primaryPod(node), term, ...since, ...(candidates.length === 0 ? {} : { candidates }) } };
}

/** @returns undefined when no promotion was requested or made */
export function promotedCondition({ node, promotion }: PromotionStatusInput): Decision | undefined {
  const { state, cause, risk } = node.primary;
  const pod = primaryPod(node);
  const { waiting } = promotion ?? {};
  if (waiting !== undefined) return verdict("Promoted", "False", waiting.reason, waiting.message);
  if (state === "Released")
    return verdict("Promoted", "False", "WaitingForPrimary", `pod ${pod} is giving up its role`);
  if (state === "Starting") return verdict("Promoted", "False", "Starting", `pod ${pod} is starting as the primary`);
  return cause && verdict("Promoted", "True", cause, `pod ${pod} is the primary; ${risk}`);
}
