/** Merges the captures of a URL from several archives into one list. Pure. */
import type { CaptureSearch, ListedCapture } from "../../archive/archive.ts";
import { digestKey } from "../../archive/warc/digest.ts";

type MergedList = Pick<CaptureSearch, "captures" | "next">;

/**
 * A list that reaches the limit may be truncated, so the merged list ends before the last timestamp of such a list:
 * later captures could be missing.
 *
 * @param lists - each at most `limit` long
 */
export function mergeLists(lists: readonly (readonly ListedCapture[])[], limit: number): MergedList {
  const all = lists.flat().sort(byTime);
  const cut = lists.filter(({ length }) => length >= limit);
  const ends = cut.map((list) => list.toSorted(byTime).at(-1)?.timestamp ?? "");
  const end = [...ends, all[limit]?.timestamp ?? ""].filter((time) => time !== "").sort()[0];
  if (end === undefined) return { captures: deduplicated(all), next: undefined };
  const before = all.filter(({ timestamp }) => timestamp < end);
  if (before.length > 0) return { captures: deduplicated(before), next: end };
  // One second fills the whole page. Its remaining captures are skipped, or pagination could never advance.
  const same = all.filter(({ timestamp }) => timestamp === end);
  return { captures: deduplicated(same), next: String(BigInt(end) + 1n).padStart(end.length, "0") };
}

/**
 * Adds captures from untrusted peers as far as the limit allows. Otherwise an attacker could list so many captures that
 * they displace all others.
 */
export function withUntrusted(
  known: MergedList,
  untrusted: readonly (readonly ListedCapture[])[],
  limit: number,
): MergedList {
  const { captures, next } = known;
  if (captures.length === 0) return mergeLists(untrusted, limit);
  const theirs = untrusted.flat().filter(({ timestamp }) => next === undefined || timestamp < next);
  const all = deduplicated([...captures, ...theirs.sort(byTime)]);
  return { captures: all.slice(0, Math.max(limit, captures.length)).sort(byTime), next };
}

function byTime(a: ListedCapture, b: ListedCapture): number {
  return a.timestamp < b.timestamp ? -1 : a.timestamp > b.timestamp ? 1 : 0;
}

/** Archives that copy from each other have the same captures. */
function deduplicated(captures: readonly ListedCapture[]): readonly ListedCapture[] {
  const seen = new Set<string>();
  return captures.filter(({ timestamp, digest, status }) => {
    const content = `${timestamp} ${digestKey(digest)} ${status}`;
    if (seen.has(content)) return false;
    seen.add(content);
    return true;
  });
}
