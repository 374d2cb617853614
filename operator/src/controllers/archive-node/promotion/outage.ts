/**
 * Follows the outage of a primary that has a successor: the time since it last served. A primary serves while its pod is ready
 * and responds to the operator. The outage is part of the record, so it outlasts pods, containers and operators. Pure.
 */
import type { Outage } from "../../../model/primary-record.ts";
import type { ObservedPod } from "../observed.ts";
import { contactOf, memberAt, podAt, silentSinceOf } from "./promotion-candidates.ts";
import type { PromotionInput } from "./promotion-step.ts";

/** The recorded outage, with what has been observed since. `undefined` unless this process knows that the primary is down. */
export function outageOf(input: PromotionInput): Outage | undefined {
  const { node, observed } = input;
  const recorded = node.primary.fencing?.outage;
  const contact = contactOf(node, observed);
  const pod = podAt(node, observed, node.primary.ordinal);
  const silentSince = silentSinceOf(input);
  const noticed = earliest(contact?.downSince, silentSince, pod?.isUnscheduled && pod.createdAt);
  if (noticed === undefined) return undefined;
  // A process that has seen the primary serve knows better than a record from before.
  const isRecorded = recorded !== undefined && (contact?.hasServed !== true || recorded.since === noticed);
  const before = isRecorded ? recorded : { since: noticed };
  const firstStart = before.firstStart ?? startIn(before, pod);
  const isCrashing = pod?.restarted === true && !pod.ready && !pod.isMachineDown && contact?.hasAnswered === true;
  return { ...before, ...(firstStart && { firstStart }), ...(isCrashing && { hasCrashed: true }) };
}

/** @returns the id of the pod's container if it belongs to the outage. It may have started before the operator noticed that */
function startIn({ since }: Outage, pod: ObservedPod | undefined): string | undefined {
  if (pod?.container === undefined) return undefined;
  const { id, isStarting, startedAt } = pod.container;
  return isStarting || Date.parse(startedAt) > Date.parse(since) ? id : undefined;
}

/** RFC 3339. */
export function earliest(...times: readonly (string | undefined)[]): string | undefined {
  return times.filter((time) => time !== undefined).sort((one, other) => Date.parse(one) - Date.parse(other))[0];
}

export function isServing({ node, observed }: PromotionInput): boolean {
  const contact = contactOf(node, observed);
  return contact?.hasServed === true && contact.downSince === undefined;
}

/** Whether a revoked primary can be expected to hand over its last changes. A pod that cannot serve has not returned. */
export function hasReturned(input: PromotionInput): boolean {
  const outage = outageOf(input);
  return outage === undefined ? isServing(input) : isInFirstStart(input, outage);
}

/**
 * Whether Kubernetes finds the primary's pod not ready, or the successor gets nothing from it. The operator's own view is not
 * enough, because its connection may be at fault.
 */
export function hasSecondWitness({ node, observed }: PromotionInput): boolean {
  const { ordinal, fencing } = node.primary;
  if (podAt(node, observed, ordinal)?.ready !== true) return true;
  return fencing !== undefined && memberAt(node, observed, fencing.successor)?.role.fencing?.isPrimarySilent === true;
}

/** Whether the primary's first start in this outage still runs and answers. While it opens its data, it refuses connections. */
export function isInFirstStart({ node, observed }: PromotionInput, { firstStart }: Outage): boolean {
  const container = podAt(node, observed, node.primary.ordinal)?.container;
  return container !== undefined && container.id === firstStart && contactOf(node, observed)?.hasAnswered === true;
}
