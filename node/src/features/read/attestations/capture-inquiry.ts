/**
 * Gathers the facts about a capture that a reader may see: what its WARC or ARC file claims, how and when it came to this
 * archive, and what the collection's holders attest.
 */
import type { AccessPolicy } from "../../../archive/access.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { NamedCapture, RawCapture } from "../../../archive/services/raw-capture-service.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { maySearch, type PeerDirectory } from "../../../federation/peers/peer-calls.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import {
  type AttestedContent,
  isAttestable,
  isSameContent,
  type SignedAttestation,
} from "../../../protocol/attestation.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { isUnreadable } from "../../../replay/raw-capture.ts";
import type { HolderAnswer, HolderQuestions } from "./ask-holders.ts";
import { arrivalOf, findingOf, gapDaysOf } from "./findings.ts";
import { type OwnCopy, readContent, readCopies } from "./own-copies.ts";
import type { CaptureFacts, HolderFacts } from "./schemas.ts";

export interface InquiryParts {
  readonly access: Pick<AccessPolicy, "readable" | "isReadable" | "isOverseeable" | "watchRestrictions">;
  readonly questions: Pick<HolderQuestions, "ask">;
  readonly directory: PeerDirectory;
  readonly presentId: (nodeId: string) => string;
  readonly nameForReaders: (nodeId: string) => string;
  readonly observedSinceMs: () => number;
}

export interface Inquiry extends Pick<NamedCapture, "url" | "timestamp"> {
  readonly caller: Caller;
  readonly view: ViewReader;
  /**
   * `sha256:` and the hash of the capture's body, as in a citation link. It chooses among several captures with the same URL
   * and second. Without it, the capture that replay shows is chosen.
   */
  readonly digest?: string | undefined;
  /** How long holders are waited for. */
  readonly waitMs: number;
}

export interface KnownCapture {
  readonly kind: "known";
  readonly facts: CaptureFacts;
  readonly content: AttestedContent;
  /** Tells the capture that was read from others with the same URL and time, so that it can be opened again for a download. */
  readonly contentId: string | undefined;
  /** Since when this archive has held the capture, in epoch milliseconds. */
  readonly sinceMs: number;
  /** The holders' attestations that agree with `content`. Holders whose identity the caller may not learn are left out. */
  readonly attestations: readonly SignedAttestation[];
}

export type Unknown =
  /**
   * `absent`: there is no such capture, or it is hidden from the reader. `unreadable`: the capture is damaged, its storage
   * cannot be reached, or it is too large to attest.
   */
  | { readonly kind: "absent" | "unreadable" }
  /** This archive has no copy of its own. Replay shows the copy of another archive, whose node id is `heldBy`. */
  | { readonly kind: "elsewhere"; readonly heldBy: string };

/**
 * Reads this archive's copy of a capture, and asks the holders about it. The capture, and for a revisit its original, are
 * first opened with the reader's rights, so that no holder is asked about a capture that the reader may not see.
 */
export async function inquire(
  parts: InquiryParts,
  inquiry: Inquiry,
  signal: AbortSignal,
): Promise<KnownCapture | Unknown> {
  const { caller, view, waitMs } = inquiry;
  const hasNewRestriction = parts.access.watchRestrictions(view.collections);
  const copy = await shownCopy(parts, inquiry, signal);
  if ("kind" in copy) return copy;
  const { records } = copy.held;
  const collection = parts.access.readable(caller, records[0].file.collection);
  const software = await view.softwareOf(copy.held, signal).catch(() => undefined);
  const answers = await parts.questions.ask(collection, copy.content, anySignal([signal, AbortSignal.timeout(waitMs)]));
  // A takedown or a change of access may have come while the holders were asked.
  const still = hasNewRestriction() ? await shownCopy(parts, inquiry, signal) : copy;
  if ("kind" in still || !isSameContent(still.content, copy.content)) return { kind: "absent" };
  if (!records.every(({ file }) => parts.access.isReadable(caller, file.collection))) return { kind: "absent" };
  return describe(parts, caller, { copy, collection, software, answers });
}

interface Gathered {
  readonly copy: OwnCopy;
  readonly collection: CollectionConfig;
  readonly software: string | undefined;
  readonly answers: readonly HolderAnswer[];
}

function describe(
  parts: InquiryParts,
  caller: Caller,
  { copy, collection, software, answers }: Gathered,
): KnownCapture {
  const { content, held, sinceMs, sizeBytes } = copy;
  const owner = collection.mirror && parts.presentId(collection.mirror.owner);
  const isStaff = parts.access.isOverseeable(caller, collection.name);
  // Staff may learn the name of every holder. Other readers learn only names that they can see elsewhere: search results name
  // the partners that are searched, and the page of a mirror names its owner.
  const searched = parts.directory.known().filter((peer) => peer.isTrusted && maySearch(peer));
  const isNamed = (nodeId: string) => isStaff || nodeId === owner || searched.some((peer) => peer.nodeId === nodeId);

  const findings = answers.map(({ holder: { nodeId }, answer }) => ({ nodeId, ...findingOf(answer, content) }));
  const holders = findings.map(({ nodeId, state, agreeing, otherSinceMs, hasVariant }): HolderFacts => {
    return {
      ...(isNamed(nodeId) && { name: parts.nameForReaders(nodeId), nodeId }),
      state,
      ...(agreeing && { since: timeOf(agreeing.attestation.held_since) }),
      ...(otherSinceMs !== undefined && { otherSince: timeOf(otherSinceMs) }),
      ...(hasVariant && { hasVariant }),
    };
  });
  // `firstMs` is the earliest date at which a holder had this content. If this archive has a mirror, it is a holder too, and
  // its own date counts. If it is the owner, its own date is no independent proof, and is used only if no holder attests a
  // date.
  const attestedMs = findings.flatMap(({ agreeing }) => agreeing?.attestation.held_since ?? []);
  const firstMs = Math.min(...attestedMs, owner !== undefined || attestedMs.length === 0 ? sinceMs : Infinity);
  const gapDays = gapDaysOf(content.timestamp, firstMs);
  const { arrival, record } = arrivalOf(held.records, content.timestamp, parts.observedSinceMs());
  const peer = arrival === "peer" ? record.origin?.peer : undefined;
  const sender = peer === undefined ? undefined : parts.presentId(peer);
  const { url, timestamp, status, content_type, content_encoding, location, sha256 } = content;
  const facts: CaptureFacts = {
    ...{ url, timestamp, status, contentType: content_type, contentEncoding: content_encoding, location, sha256 },
    ...{ sizeBytes, collection: collection.name, arrival, since: timeOf(sinceMs), holders },
    ...(software !== undefined && { software }),
    ...(sender !== undefined && isNamed(sender) && { from: parts.nameForReaders(sender) }),
    ...(gapDays !== undefined && { gap: { until: timeOf(firstMs), days: gapDays } }),
  };
  const attestations = findings.flatMap(({ nodeId, agreeing }) => (isNamed(nodeId) ? (agreeing ?? []) : []));
  return { kind: "known", facts, content, contentId: held.capture.contentId, sinceMs, attestations };
}

const timeOf = (epochMs: number): string => wholeSeconds(new Date(epochMs));

/**
 * Opens the capture that replay shows to a browser for this URL and exactly this second. Returns `undefined` if replay would
 * show a capture of another time, or one that stands in for the requested capture.
 */
async function openShown(
  view: ViewReader,
  { url, timestamp }: Pick<NamedCapture, "url" | "timestamp">,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  for (const reader of [view.accepting("text/html"), view]) {
    const capture = await reader.nearest(timestamp, url, signal, "page");
    if (capture === undefined || (capture.timestamp === timestamp && capture.insteadOf === undefined)) return capture;
    await capture[Symbol.asyncDispose]();
  }
  return undefined;
}

function shownCopy(parts: InquiryParts, inquiry: Inquiry, signal: AbortSignal): Promise<OwnCopy | Unknown> {
  return firstCopy(parts, inquiry, signal).catch((error: unknown): Unknown => {
    if (error instanceof ReplayError && error.code === "ORIGINAL_MISSING") return { kind: "absent" };
    if (isUnreadable(error)) return { kind: "unreadable" };
    throw error;
  });
}

/**
 * Finds the copy of the requested capture that reached this archive first. Evidence must be about exactly the requested URL,
 * so that URL is tried first. The URL that replay shows comes second: it can differ, because replay accepts other spellings
 * of a URL and skips some redirects.
 */
async function firstCopy(parts: InquiryParts, inquiry: Inquiry, signal: AbortSignal): Promise<OwnCopy | Unknown> {
  await using shown = await openShown(inquiry.view, inquiry, signal);
  const isOwn = shown !== undefined && shown.heldBy === undefined;
  const content = isOwn ? (await readContent(shown, signal))?.content : undefined;
  const isWanted = (other: AttestedContent): boolean => {
    if (inquiry.digest !== undefined) return `sha256:${other.sha256}` === inquiry.digest;
    return other.url !== shown?.url || (content !== undefined && isSameContent(other, content));
  };
  const found = await findCopy(
    parts,
    inquiry,
    { urls: new Set([inquiry.url, shown?.url ?? inquiry.url]), isWanted },
    signal,
  );
  if (found !== undefined) return found;
  return shown?.heldBy === undefined ? { kind: "absent" } : { kind: "elsewhere", heldBy: shown.heldBy };
}

async function findCopy(
  parts: InquiryParts,
  { view, timestamp }: Inquiry,
  { urls, isWanted }: { readonly urls: Iterable<string>; readonly isWanted: (content: AttestedContent) => boolean },
  signal: AbortSignal,
): Promise<OwnCopy | Unknown | undefined> {
  for (const url of urls) {
    let failure: Unknown | undefined;
    for await (const copy of readCopies(view.heldAt({ url, timestamp }, signal), parts.observedSinceMs(), signal)) {
      if (copy === "unreadable" || !isAttestable(copy.content)) failure = { kind: "unreadable" };
      else if (isWanted(copy.content)) return copy;
    }
    if (failure !== undefined) return failure;
  }
  return undefined;
}
