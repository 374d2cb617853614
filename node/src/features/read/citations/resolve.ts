/**
 * Finds the capture that a citation names: in each collection that the reader may see, then at each trusted peer, and
 * last at the other members of this archive's groups.
 * All look-ups are those of replay, so a hidden capture is treated exactly like one that does not exist.
 */

import type { AccessPolicy } from "../../../archive/access.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { PageService } from "../../../archive/services/page-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import type { View } from "../../../archive/services/view.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReplayError } from "../../../replay/errors.ts";
import type { Citation } from "./link.ts";
import { type ReadCopy, readCopy } from "./read-copy.ts";

export interface Copy extends ReadCopy {
  /** The view in which replay shows it; absent: replay might show other content of the same second. */
  readonly shownIn: string | undefined;
  /** That view shows another capture of the same second. */
  readonly isPassedOver?: boolean;
  /** Anonymous readers may be unable to see it. */
  readonly isRestricted: boolean;
}

export type Resolution =
  | { readonly kind: "found"; readonly copy: Copy }
  | {
      /**
       * `different`: the captures of that second have other content. `unreadable`: one of them could not be checked.
       * `unconfirmed`: only an unapproved member has the content, and nobody else vouches for its address and time.
       */
      readonly kind: "absent" | "different" | "unreadable" | "unconfirmed" | "redirect";
      /** What exists instead. */
      readonly others: readonly Copy[];
      /** Number of peers that answered; absent: they were not searched. */
      readonly peerCount?: number;
    };

export interface Lookup {
  readonly pages: Pick<PageService, "describe">;
  readonly access: Pick<AccessPolicy, "isPublic">;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

type Wanted = Pick<Citation, "url" | "timestamp">;
type Reading = Copy | "unreadable" | undefined;

/** Captures of one URL that are listed from the cited second on. */
const LISTED = 100;
/** For all unapproved members together, so that none of them can keep the reader from getting a result. */
const MEMBERS_MS = 10_000;
/** How long a member is read before the next one is read too. */
const HEAD_START_MS = 500;

/** For a new citation: the capture that replay shows in this view at exactly this time. */
export async function findShown(lookup: Lookup, view: ViewReader, wanted: Wanted): Promise<Resolution> {
  const copy = await read(lookup, trusted(view), wanted);
  if (copy === "unreadable") return { kind: copy, others: [] };
  if (copy?.timestamp !== wanted.timestamp) return { kind: "absent", others: copy ? [copy] : [] };
  return copy.isRedirect ? { kind: "redirect", others: [copy] } : { kind: "found", copy };
}

/** @param all - the reader's view of all archives */
export async function resolveCitation(lookup: Lookup, all: ViewReader, cited: Citation): Promise<Resolution> {
  const known = await resolveAmongTrusted(lookup, all, cited);
  if (known.kind !== "absent" && known.kind !== "unreadable") return known;
  const { copy, isUnreadable, peerCount } = await readAtMembers(lookup, all, cited);
  return {
    ...(copy === undefined
      ? { ...known, kind: isUnreadable ? "unreadable" : known.kind }
      : { kind: "unconfirmed", others: [copy] }),
    peerCount: (known.peerCount ?? 0) + peerCount,
  };
}

async function resolveAmongTrusted(lookup: Lookup, all: ViewReader, cited: Citation): Promise<Resolution> {
  const readings: Reading[] = [];
  for (const local of await localViews(lookup, all, cited)) {
    readings.push(...(await readLocal(lookup, local, cited)));
    const copy = readings.find((one) => isCited(one, cited));
    if (copy !== undefined) return { kind: "found", copy };
  }
  const { readings: atPeers, ...counts } = await readAtTrusted(lookup, all, cited);
  readings.push(...atPeers);
  const copies = readings.filter((one) => typeof one === "object").filter((one) => one.timestamp === cited.timestamp);
  // The view of all archives chooses among the captures of one second by itself.
  const isAmbiguous = new Set(copies.map(({ digest }) => digest)).size > 1;
  const linked = copies.map((one) => (isAmbiguous && one.heldBy !== undefined ? { ...one, shownIn: undefined } : one));
  const copy = linked.find((one) => isCited(one, cited));
  if (copy !== undefined) return { kind: "found", copy };
  if (readings.includes("unreadable")) return { kind: "unreadable", others: linked, ...counts };
  if (linked.length > 0) return { kind: "different", others: linked, ...counts };
  const nearest = await read(lookup, trusted(all), cited);
  // A peer that failed to list its captures may answer now.
  if (isCited(nearest, cited)) return { kind: "found", copy: nearest };
  return { kind: "absent", others: typeof nearest === "object" ? [nearest] : [], ...counts };
}

function isCited(copy: Reading, { timestamp, digest }: Citation): copy is Copy {
  return typeof copy === "object" && copy.timestamp === timestamp && copy.digest === digest && !copy.isRedirect;
}

/** Anybody can run an untrusted peer, and could confirm a forged citation with it. */
function trusted(view: ViewReader): ViewReader {
  return view.narrowed({ otherArchives: undefined, peers: { kind: "trusted" } });
}

interface LocalView {
  readonly view: ViewReader;
  /** Of its captures of that second, as the index has them. */
  readonly digests: readonly string[];
}

/** The collections that have a capture of that second, public ones first. */
async function localViews({ signal }: Lookup, all: ViewReader, wanted: Wanted): Promise<readonly LocalView[]> {
  const listed = await all.listLocal(wanted.url, { from: wanted.timestamp, limit: LISTED }, signal);
  const ofSecond = listed.filter((one) => one.timestamp === wanted.timestamp);
  return all.collections
    .flatMap((name) => {
      const digests = new Set(ofSecond.filter((one) => one.collection === name).map(({ digest }) => digest));
      return digests.size === 0 ? [] : { view: all.only([name], name), digests: [...digests] };
    })
    .sort((a, b) => Number(b.view.isPublic) - Number(a.view.isPublic));
}

/** The capture that replay shows, and then the others of that second, until one has the cited content. */
async function readLocal(lookup: Lookup, { view, digests }: LocalView, cited: Citation): Promise<readonly Reading[]> {
  const shown = await read(lookup, view, cited);
  const readings = [shown];
  for (const digest of digests.length > 1 ? digests : []) {
    if (readings.some((one) => isCited(one, cited))) break;
    const other = await readUnshown(lookup, view.narrowed({ digest }), cited);
    if (typeof other !== "object" || !readings.some((one) => isCited(one, other))) readings.push(other);
  }
  return readings;
}

/** Of several captures of one second, a peer sends one to browsers, and may send another to programs. */
async function readAtPeer(lookup: Lookup, view: ViewReader, cited: Citation): Promise<Reading> {
  const shown = await read(lookup, view, cited);
  if (typeof shown !== "object" || shown.timestamp !== cited.timestamp || isCited(shown, cited)) return shown;
  const other = await readUnshown(lookup, view, cited);
  if (typeof other !== "object") return "unreadable";
  return isCited(other, cited) ? other : shown;
}

/** Only the cited content counts. Whatever else a member sends, it cannot make a citation look wrong. */
async function readAtMembers(lookup: Lookup, all: ViewReader, cited: Citation) {
  const timeout = AbortSignal.timeout(MEMBERS_MS);
  const hurried = { ...lookup, signal: anySignal([lookup.signal, timeout]) };
  const { holders, mustSend, others, viewOf, counts } = await listAtPeers(lookup, all, "unapproved-members", cited);
  const readings = await readOverlapping(hurried, [...holders, ...others].map(viewOf), cited);
  const copy = readings.find((one) => isCited(one, cited));
  // Replay prefers a capture of this archive or a trusted peer, even of another time.
  const shown = copy && (await untilAborted(read(hurried, all, cited), timeout));
  lookup.signal.throwIfAborted();
  return {
    copy: copy && (isCited(shown, cited) ? copy : { ...copy, shownIn: undefined }),
    isUnreadable:
      readings.includes("unreadable") || holders.some((nodeId, at) => mustSend(nodeId) && readings[at] === undefined),
    ...counts,
  };
}

/** In the order of the views, until one has the cited content or the signal aborts. A slow one holds up no other. */
async function readOverlapping(lookup: Lookup, views: readonly ViewReader[], cited: Citation) {
  const found = new AbortController();
  const signal = anySignal([lookup.signal, found.signal]);
  const readOne = async (view: ViewReader): Promise<Reading> => {
    // It throws only when the signal has aborted.
    const reading = await readAtPeer({ ...lookup, signal }, view, cited).catch(() => "unreadable" as const);
    if (isCited(reading, cited)) found.abort();
    return reading;
  };
  const readings: Promise<Reading>[] = [];
  for (const view of views) {
    const reading = signal.aborted ? Promise.resolve("unreadable" as const) : readOne(view);
    readings.push(reading);
    await untilAborted(reading, AbortSignal.timeout(HEAD_START_MS));
  }
  return Promise.all(readings);
}

async function readAtTrusted(lookup: Lookup, all: ViewReader, cited: Citation) {
  const { holders, mustSend, others, viewOf, counts } = await listAtPeers(lookup, all, "trusted", cited);
  const readings: Reading[] = [];
  for (const nodeId of holders)
    readings.push((await readAtPeer(lookup, viewOf(nodeId), cited)) ?? (mustSend(nodeId) ? "unreadable" : undefined));
  for (const nodeId of others) {
    if (readings.some((one) => isCited(one, cited))) break;
    readings.push(await readAtPeer(lookup, viewOf(nodeId), cited));
  }
  return { readings, ...counts };
}

/** The peers that may have a capture of that second. */
async function listAtPeers(
  { signal }: Lookup,
  all: ViewReader,
  kind: NonNullable<View["peers"]>["kind"],
  cited: Citation,
) {
  const peers = all.narrowed({ collections: [], otherArchives: undefined, peers: { kind } });
  const { captures, archives } = await peers.listAll(cited.url, { from: cited.timestamp, limit: LISTED }, signal);
  const answered = archives.flatMap(({ nodeId, hasAnswered }) => (hasAnswered ? (nodeId ?? []) : []));
  const listed = captures.filter((one) => one.timestamp === cited.timestamp);
  const holders = new Set(listed.flatMap(({ heldBy }) => heldBy ?? []));
  return {
    holders: [...holders],
    // A peer lists a revisit even if it hides the original, and then sends nothing.
    mustSend: (nodeId: string) => listed.some(({ heldBy, mime }) => heldBy === nodeId && mime !== "warc/revisit"),
    // The list names only one of the peers that claim the same digest, and its copy may be damaged.
    others: holders.size === 0 ? [] : answered.filter((nodeId) => !holders.has(nodeId)),
    viewOf: (nodeId: string) => peers.narrowed({ peers: { kind, nodeId } }),
    counts: { peerCount: answered.length },
  };
}

/** Reads the capture that a browser is shown for the time. */
function read(lookup: Lookup, view: ViewReader, { url, timestamp }: Wanted): Promise<Reading> {
  return readOpened(lookup, view, async () => {
    const shown = await view.accepting("text/html").nearest(timestamp, url, lookup.signal, "page");
    if (shown?.insteadOf === undefined) return shown;
    // A substitute must not be cited in place of the capture.
    await shown[Symbol.asyncDispose]();
    return view.nearest(timestamp, url, lookup.signal, "page");
  });
}

/** Reads the capture that a program gets. Call it only if replay shows another. */
async function readUnshown(lookup: Lookup, view: ViewReader, { url, timestamp }: Wanted): Promise<Reading> {
  const copy = await readOpened(lookup, view, () => view.nearest(timestamp, url, lookup.signal, "page"));
  return typeof copy === "object" ? { ...copy, isPassedOver: true } : copy;
}

async function readOpened(
  lookup: Lookup,
  view: ViewReader,
  open: () => Promise<RawCapture | undefined>,
): Promise<Reading> {
  const { pages, logger, signal } = lookup;
  try {
    await using capture = await open();
    if (capture === undefined) return undefined;
    const copy = await readCopy(capture, pages, signal);
    return copy === undefined ? "unreadable" : { ...copy, ...(await placeOf(lookup, view, copy)) };
  } catch (error) {
    signal.throwIfAborted();
    // A revisit is hidden with its original, and another attempt would not help.
    if (error instanceof ReplayError && error.code === "ORIGINAL_MISSING") return undefined;
    logger.warn({ err: error }, "a capture could not be read for a citation");
    return "unreadable";
  }
}

async function placeOf(
  { access, signal }: Lookup,
  view: ViewReader,
  { url, timestamp, heldBy }: ReadCopy,
): Promise<Pick<Copy, "shownIn" | "isRestricted">> {
  if (!view.spansArchives) return { shownIn: view.name, isRestricted: !view.isPublic };
  if (heldBy !== undefined) return { shownIn: ALL_ARCHIVES, isRestricted: view.audience === "member" };
  const held = await view.bestLocal(url, timestamp, signal);
  return { shownIn: held?.collection, isRestricted: !access.isPublic({ collections: [held?.collection ?? ""] }) };
}
