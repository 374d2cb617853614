/** Decides when the other holders of a collection are asked. Pure. */
import type { ListedCapture, View } from "../../archive/archive.ts";
import { type CaptureUse, isAvoidableError } from "../../archive/captures/capture-choice.ts";
import type { DividedCollection, DividedOf } from "../../archive/services/divided-collections.ts";
import { earliestTimestamp, epochSecondsOf } from "../../model/captures/timestamp.ts";

type Kind = DividedCollection["kind"];

/** A resource that was captured this close to its page belongs to the same visit. */
const SAME_VISIT_SECONDS = 600;

export function includesHolders({ holders }: View, kind: Kind): boolean {
  return holders === "of-all" || (holders === "of-mirrors" && kind === "mirror");
}

/** The collections of the view that other holders supplement. */
export function dividedIn(view: View, dividedOf: DividedOf): readonly DividedCollection[] {
  if (view.holders === undefined) return [];
  const found = view.collections.flatMap((name) => dividedOf(name) ?? []);
  return found.filter(({ kind, holders }) => holders.length > 0 && includesHolders(view, kind));
}

/**
 * Whether this archive's capture is shown without asking others.
 *
 * @param kind - absent for the view of all archives
 */
export function isFinal(
  own: Pick<ListedCapture, "timestamp" | "status">,
  { timestamp, use }: { readonly timestamp: string; readonly use: CaptureUse },
  kind: Kind | undefined,
): boolean {
  if (isAvoidableError(own, timestamp, use)) return false;
  if (own.timestamp === timestamp) return true;
  if (kind !== "policy") return false;
  const distance = Math.abs(epochSecondsOf(own.timestamp) - epochSecondsOf(earliestTimestamp(timestamp)));
  return use === "page" || distance <= SAME_VISIT_SECONDS;
}
