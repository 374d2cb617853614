/** Gathers what the file, this archive and the collection's holders say about a capture that a reader may see. */
import type { AccessPolicy } from "../../archive/access.ts";
import type { Caller } from "../../archive/caller.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { NamedCapture, RawCapture } from "../../archive/services/raw-capture-service.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { maySearch, type PeerDirectory } from "../../federation/peers/peer-calls.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import {
  type AttestedContent,
  isAttestable,
  isSameContent,
  type SignedAttestation,
} from "../../protocol/attestation.ts";
import { ReplayError } from "../../replay/errors.ts";
import { isUnreadable } from "../../replay/raw-capture.ts";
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
  /** As in citations. It chooses among the captures of one second; absent: the one that replay shows. */
  readonly digest?: string | undefined;
  /** How long holders are waited for. */
  readonly waitMs: number;
}

export interface KnownCapture {
  readonly kind: "known";
  readonly facts: CaptureFacts;
  readonly content: AttestedContent;
  /** The `contentId` of the record that was read. */
  readonly contentId: string | undefined;
  /** Epoch milliseconds. */
  readonly sinceMs: number;
  /** Those of this content, by the holders that the caller may know. */
  readonly attestations: readonly SignedAttestation[];
}

export type Unknown =
  /** A hidden capture is absent too. `unreadable`: it is damaged, out of reach, or too large. */
  | { readonly kind: "absent" | "unreadable" }
  /** This archive has no copy, and shows that of another. */
  | { readonly kind: "elsewhere"; readonly heldBy: string };

/** Holders are asked only after the capture, and the original of a revisit, were opened with the reader's rights. */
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
  // Searches name their partners to every reader, and the page of a mirror names its owner.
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
  // The owner's own date proves nothing, so it applies only while no holder attests one. A mirror is a holder itself.
  const attestedMs = findings.flatMap(({ agreeing }) => agreeing?.attestation.held_since ?? []);
  const firstMs = Math.min(...attestedMs, owner !== undefined || attestedMs.length === 0 ? sinceMs : Infinity);
  const gapDays = gapDaysOf(content.timestamp, firstMs);
  const { arrival, record } = arrivalOf(held.records, content.timestamp, parts.observedSinceMs());
  const peer = arrival === "peer" ? record.file.origin?.peer : undefined;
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

/** Opens the capture that a browser is shown for exactly this second, and never a substitute. */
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
 * This archive's first copy of the capture. Replay may show another spelling of the URL or skip a redirect, but evidence
 * must be of the very capture that was asked for, if that exists.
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
