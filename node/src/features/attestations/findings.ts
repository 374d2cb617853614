/** Decides what the answers of holders and the origin of a file say about a capture. Pure. */
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import type { HeldRecord } from "../../archive/services/held-captures.ts";
import { type AttestedContent, isSameContent, type SignedAttestation } from "../../protocol/attestation.ts";
import type { Answer } from "./ask-holders.ts";
import type { Arrival, HolderState } from "./schemas.ts";

export interface Finding {
  readonly state: HolderState;
  /** The holder's attestation of this content. */
  readonly agreeing?: SignedAttestation | undefined;
  /** Set if the holder has only other content for this URL and time, or has had that for longer. Epoch milliseconds. */
  readonly otherSinceMs?: number | undefined;
  /** The holder has other content too, but not for noticeably longer. */
  readonly hasVariant?: boolean;
}

const DAY_MS = 24 * 3_600_000;
/** A crawl can take weeks until its files are stored and copied. */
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
  // A crawler can record two responses for one URL in a second. These arrive together, unlike a later replacement.
  const wasReplaced = otherSinceMs !== undefined && otherSinceMs < agreeing.attestation.held_since - DAY_MS;
  return { state: "same", agreeing, ...(wasReplaced ? { otherSinceMs } : { hasVariant: otherSinceMs !== undefined }) };
}

/** The claimed time of a capture in epoch milliseconds; `NaN` if its digits are no date. */
function claimedMs(timestamp: string): number {
  return Date.parse(timestamp.replace(/^(\d{4})(..)(..)(..)(..)(..)$/, "$1-$2-$3T$4:$5:$6Z"));
}

/** The days from the claimed time to the first date, if they are unusually many. Negative if the claim is the later one. */
export function gapDaysOf(timestamp: string, firstMs: number): number | undefined {
  const days = Math.trunc((firstMs - claimedMs(timestamp)) / DAY_MS);
  return days > LONG_GAP_DAYS || days < 0 ? days : undefined;
}

interface ArrivedRecord extends Pick<HeldRecord, "copiedFrom"> {
  readonly file: Pick<CatalogBlob, "origin" | "receivedAt">;
}

/**
 * How a capture came here, and with which record. Content from elsewhere can be the original of this archive's own
 * revisit, so a capture counts as crawled here only if all of its records are.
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
 * A file that came with another archive's backup has that archive's origin. It keeps the origin when it is added again,
 * for example from the trash, so a crawl counts as this archive's only if it took place after the restore.
 */
function arrivalOfRecord({ file, copiedFrom }: ArrivedRecord, timestamp: string, observedSinceMs: number): Arrival {
  const { origin, receivedAt } = file;
  if (origin?.restoredFrom !== undefined || Date.parse(receivedAt) < observedSinceMs) return "restore";
  if (origin?.kind !== "crawl") return origin?.kind ?? "unknown";
  // The files in which missing resources are stored count as crawls, but also have copies from other archives.
  if (copiedFrom !== undefined) return copiedFrom.startsWith("asfp:") ? "peer" : "other-archive";
  return claimedMs(timestamp) < observedSinceMs ? "restore" : "crawl";
}
