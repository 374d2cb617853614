/**
 * Finds the capture that a citation names: in each collection that the reader may see, then at each trusted peer, and
 * last at the other members of this archive's groups.
 * All look-ups are those of replay, so a hidden capture is treated exactly like one that does not exist.
 */

import type { AccessPolicy } from "../../archive/access.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { PageService } from "../../archive/services/page-service.ts";
import type { View } from "../../archive/services/view.ts";
import { ALL_ARCHIVES } from "../../contract/replay-path.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { Citation } from "./link.ts";
import { type ReadCopy, readCopy } from "./read-copy.ts";

export interface Copy extends ReadCopy {
  /** The view in which replay shows it; absent: replay might show other content of the same second. */
  readonly shownIn: string | undefined;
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
      /** Peers that a limit has left out. */
      readonly unaskedCount?: number;
    };

export interface Lookup {
  readonly pages: Pick<PageService, "title">;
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
  const { copy, peerCount, unaskedCount } = await readAtMembers(lookup, all, cited);
  return {
    ...(copy === undefined ? known : { kind: "unconfirmed", others: [copy] }),
    peerCount: (known.peerCount ?? 0) + peerCount,
    unaskedCount: (known.unaskedCount ?? 0) + unaskedCount,
  };
}

async function resolveAmongTrusted(lookup: Lookup, all: ViewReader, cited: Citation): Promise<Resolution> {
  const readings: Reading[] = [];
  for (const view of await localViews(lookup, all, cited)) {
    const copy = await read(lookup, view, cited);
    if (isCited(copy, cited)) return { kind: "found", copy };
    readings.push(copy);
  }
  const { readings: atPeers, ...counts } = await readAtPeers(lookup, all, "trusted", cited);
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

/** The collections that have a capture of that second, public ones first. */
async function localViews({ signal }: Lookup, all: ViewReader, wanted: Wanted): Promise<readonly ViewReader[]> {
  const listed = await all.listLocal(wanted.url, { from: wanted.timestamp, limit: LISTED }, signal);
  const names = new Set(listed.filter((one) => one.timestamp === wanted.timestamp).map((one) => one.collection));
  return all.collections
    .filter((name) => names.has(name))
    .map((name) => all.only([name], name))
    .sort((a, b) => Number(b.isPublic) - Number(a.isPublic));
}

/** Only the cited content counts. Whatever else a member sends, it cannot make a citation look wrong. */
async function readAtMembers(lookup: Lookup, all: ViewReader, cited: Citation) {
  const hurried = { ...lookup, signal: AbortSignal.any([lookup.signal, AbortSignal.timeout(MEMBERS_MS)]) };
  const unlessLate = (error: unknown): undefined => {
    if (lookup.signal.aborted || !hurried.signal.aborted) throw error;
  };
  const found = await readAtPeers(hurried, all, "unapproved-members", cited).catch(unlessLate);
  const { readings = [], peerCount = 0, unaskedCount = 0 } = found ?? {};
  const copy = readings.find((one) => isCited(one, cited));
  // Replay prefers a capture of this archive or a trusted peer, even of another time.
  const shown = copy && (await read(hurried, all, cited).catch(unlessLate));
  return { copy: copy && (isCited(shown, cited) ? copy : { ...copy, shownIn: undefined }), peerCount, unaskedCount };
}

async function readAtPeers(
  lookup: Lookup,
  all: ViewReader,
  kind: NonNullable<View["peers"]>["kind"],
  cited: Citation,
): Promise<{ readonly readings: readonly Reading[]; readonly peerCount: number; readonly unaskedCount: number }> {
  const peers = all.narrowed({ collections: [], otherArchives: undefined, peers: { kind } });
  const page = { from: cited.timestamp, limit: LISTED };
  const { captures, archives } = await peers.listAll(cited.url, page, lookup.signal);
  const answered = archives.flatMap(({ nodeId, hasAnswered }) => (hasAnswered ? (nodeId ?? []) : []));
  const holders = new Set(captures.flatMap((one) => (one.timestamp === cited.timestamp ? (one.heldBy ?? []) : [])));
  const readAt = (nodeId: string) => read(lookup, peers.narrowed({ peers: { kind, nodeId } }), cited);
  const readings: Reading[] = [];
  const isFound = () => readings.some((one) => isCited(one, cited));
  for (const nodeId of holders) {
    // Other content of that second matters only at trusted peers.
    if (kind !== "trusted" && isFound()) break;
    readings.push((await readAt(nodeId)) ?? "unreadable");
  }
  // The list names only one of the peers that claim the same digest, and its copy may be damaged.
  for (const nodeId of holders.size === 0 ? [] : answered.filter((id) => !holders.has(id))) {
    if (isFound()) break;
    readings.push(await readAt(nodeId));
  }
  return { readings, peerCount: answered.length, unaskedCount: archives.filter(({ isUnasked }) => isUnasked).length };
}

/** Reads the capture of the view that is nearest to the time. */
async function read(lookup: Lookup, view: ViewReader, { url, timestamp }: Wanted): Promise<Reading> {
  const { pages, logger, signal } = lookup;
  try {
    await using capture = await view.nearest(timestamp, url, signal, "page");
    if (capture === undefined) return undefined;
    const copy = await readCopy(capture, pages, signal);
    return copy === undefined ? "unreadable" : { ...copy, ...(await placeOf(lookup, view, copy)) };
  } catch (error) {
    signal.throwIfAborted();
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
