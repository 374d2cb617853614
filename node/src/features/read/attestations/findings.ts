/**
 * Interprets the facts about a capture: whether a holder's attestations agree with it, whether its date is plausible, and how
 * it came to this archive. Pure.
 */
import type { HeldRecord } from "../../../archive/services/held-captures.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { rfc3339Of } from "../../../model/captures/timestamp.ts";
import { type AttestedContent, isSameContent, type SignedAttestation } from "../../../protocol/attestation.ts";
import type { Answer } from "./ask-holders.ts";
import type { Arrival, HolderState } from "./schemas.ts";

export interface Finding {
  readonly state: HolderState;
  /** The holder's attestation that matches the content which this archive has, if there is one. */
  readonly agreeing?: SignedAttestation | undefined;
  /**
   * Since when the holder has had different content for the same URL and time, in epoch milliseconds. Set only if that is
   * suspicious: the holder lacks this archive's content, or got the different content more than a day earlier.
   */
  readonly otherSinceMs?: number | undefined;
  /**
   * The holder has this archive's content, and also different content for the same URL and time. That is no reason for a
   * warning, because the different content arrived at most a day earlier, or later.
   */
  readonly hasVariant?: boolean;
}

/**
 * Readers are warned if a capture's claimed time is more than this many days before the first date at which it is known to
 * have been held. A shorter gap is normal, because it can take weeks until the files of a crawl are stored and copied.
 */
const LONG_GAP_DAYS = 30;

export function findingOf(answer: Answer, content: AttestedContent): Finding {
  if (typeof answer === "string") return { state: answer };
  const oldestFirst = answer.attestations.toSorted((a, b) => a.attestation.held_since - b.attestation.held_since);
  const agreeing = oldestFirst.find(({ attestation }) => isSameContent(attestation, content));
  const otherSinceMs = oldestFirst.find(({ attestation }) => !isSameContent(attestation, content))?.attestation
    .held_since;
  if (agreeing === undefined) {
    if (otherSinceMs !== undefined) return { state: "different", otherSinceMs };
    return { state: answer.incomplete === true ? "unreadable" : "missing" };
  }
  // Two contents for one URL and second can be harmless: a crawler may record two responses in a second, and both then reach
  // the holder at about the same time. If the holder got the other content over a day earlier, this content may be a
  // replacement.
  const wasReplaced = otherSinceMs !== undefined && otherSinceMs < agreeing.attestation.held_since - DAY_MS;
  return { state: "same", agreeing, ...(wasReplaced ? { otherSinceMs } : { hasVariant: otherSinceMs !== undefined }) };
}

/** The claimed time of a capture in epoch milliseconds; `NaN` if its digits are no date. */
function claimedMs(timestamp: string): number {
  return Date.parse(rfc3339Of(timestamp));
}

/**
 * The whole days from the time that a capture claims to `firstMs`, the earliest date at which an archive is known to have
 * held it. Returns `undefined` for a normal gap of 0 to `LONG_GAP_DAYS` days. A negative result means that the capture claims
 * a time after it was already held.
 */
export function gapDaysOf(timestamp: string, firstMs: number): number | undefined {
  const days = Math.trunc((firstMs - claimedMs(timestamp)) / DAY_MS);
  return days > LONG_GAP_DAYS || days < 0 ? days : undefined;
}

type ArrivedRecord = Omit<HeldRecord, "file">;

/**
 * Says how a capture came to this archive, such as by a crawl or an upload, and which of its WARC records came that way. A
 * revisit has two records: its own, and the original with the content. This archive may have crawled the revisit but got the
 * original from elsewhere, so the result is `crawl` only if all records were crawled here.
 */
export function arrivalOf<Held extends ArrivedRecord>(
  records: readonly [Held, ...Held[]],
  timestamp: string,
  observedSinceMs: number,
): { readonly arrival: Arrival; readonly record: Held } {
  const arrived = (record: Held) => ({ arrival: arrivalOfRecord(record, timestamp, observedSinceMs), record });
  return records.map(arrived).findLast(({ arrival }) => arrival !== "crawl") ?? arrived(records[0]);
}

/**
 * Says how one WARC record came to this archive. The stored origin of a file is not enough: a file from another archive's
 * backup may say `crawl` although the other archive crawled it. The file keeps that origin even when it is added again, for
 * example from the trash. So a crawl counts as this archive's only if it took place after the restore, at `observedSinceMs`.
 */
function arrivalOfRecord(
  { origin, heldSince, copiedFrom }: ArrivedRecord,
  timestamp: string,
  observedSinceMs: number,
): Arrival {
  if (origin?.restoredFrom !== undefined || Date.parse(heldSince) < observedSinceMs) return "restore";
  if (origin?.kind !== "crawl") return origin?.kind ?? "unknown";
  // When this archive fetches the missing resources of a page, it stores them in files with the origin `crawl`, even those
  // that it copied from another archive. `copiedFrom` marks such copies, and begins with `asfp:` if they came from a peer.
  if (copiedFrom !== undefined) return copiedFrom.startsWith("asfp:") ? "peer" : "other-archive";
  return claimedMs(timestamp) < observedSinceMs ? "restore" : "crawl";
}
