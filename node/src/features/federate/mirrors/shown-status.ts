/** Limits the status of a mirror to what its page shows. Pure. */
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import type { MirrorStatus, PendingConsent } from "../../../contract/reports/mirror-status.ts";

/** The owner's rules name hidden addresses. A holder's administrators see only those that a change concerns. */
export function withoutUnchangedRules(status: MirrorStatus): MirrorStatus {
  const { pending, declined } = status;
  return { ...status, pending: pending.map(shownChange), ...(declined && { declined: declined.map(shownChange) }) };
}

function shownChange(change: PendingConsent): PendingConsent {
  if (change.kind !== "opening") return change;
  return { ...change, from: onlyIn(change.from, change.to), to: onlyIn(change.to, change.from) };
}

function onlyIn(rules: CollectionRules, other: CollectionRules): CollectionRules {
  const without = (lines: readonly string[], others: readonly string[] = []): string[] => {
    const shared = new Set(others);
    return lines.filter((line) => !shared.has(line));
  };
  return {
    ...rules,
    exclude: without(rules.exclude, other.exclude),
    ...(rules.visibilityRules && { visibilityRules: without(rules.visibilityRules, other.visibilityRules) }),
  };
}
