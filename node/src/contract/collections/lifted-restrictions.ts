/** Says how the new settings of a collection admit more than the old ones. It gives counts, never addresses. Pure. */
import { type CollectionRules, isWider, liftedLines } from "./collection-rules.ts";
import type { Custody } from "./custody.ts";

type Settings = CollectionRules & Custody;

/** @returns nothing if `areAsStrict` and `isAsNarrow` hold */
export function liftedRestrictions(before: Settings, after: Settings): readonly string[] {
  const added = (now: readonly string[] = [], was: readonly string[] = []) => now.filter((one) => !was.includes(one));
  const counted = (what: string, { length }: readonly string[]) => length > 0 && `${what}: ${length}`;
  const { exclusions, allows } = liftedLines(before, after);
  return [
    isWider(after.access, before.access) && `access ${before.access} is now ${after.access}`,
    after.embargoSeconds < before.embargoSeconds &&
      `the embargo is ${after.embargoSeconds === 0 ? "removed" : "shorter"}`,
    counted("removed exclusions", exclusions),
    counted("new allow rules", allows),
    before.access !== "Public" && counted("new networks", added(after.networks, before.networks)),
    counted("new custodians", added(after.custodians, before.custodians)),
    before.holders &&
      (after.holders ? counted("new holders", added(after.holders, before.holders)) : "any peer may mirror it"),
    after.group !== undefined && after.group !== before.group && `the group ${after.group} may keep it`,
  ].filter((text) => typeof text === "string");
}
