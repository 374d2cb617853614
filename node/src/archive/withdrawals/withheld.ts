/**
 * Determines which captures of peers this archive does not show: those that it withdrew or excludes, and those of its
 * own files that the reader may not see here. Otherwise a peer's copy would bring back what this archive restricts.
 *
 * Copies are recognised by the hash of their file, because a peer can keep it in a collection of any name. The rules of
 * a mirror apply only to the files of its collection: its owner does not decide about the captures of other archives.
 */

import { hidesCaptures, isRestricted } from "../../contract/collections/collection-rules.ts";
import { isCompanionName } from "../../contract/collections/companion-name.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { CaptureOfPeer, HoldingQueries } from "../archive.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { type AccessScope, isVisible, keysOf, scopeOf } from "../catalog/access.ts";
import type { LocalCapture } from "../catalog/calls.ts";
import { ruleSetOf } from "../catalog/rule-set.ts";
import type { FileHistory } from "../history/file-history.ts";
import { collectionOf } from "../history/listed-names.ts";
import type { Audience } from "../services/view.ts";
import type { Hiding } from "./hidden-captures.ts";

export interface CheckedCapture extends CaptureOfPeer {
  /** A peer offers it for display without naming its file, so it may be a copy from any mirrored collection. */
  readonly lacksFile?: boolean;
}

/** Returns those that must not be shown to the audience, which defaults to the public. */
export type Withheld = <C extends CheckedCapture>(
  captures: readonly C[],
  signal: AbortSignal,
  audience?: Audience,
) => Promise<ReadonlySet<C>>;

export interface WithheldParts {
  /** Also those that are hidden. */
  readonly collections: () => Promise<readonly CollectionConfig[]>;
  readonly holdings: Pick<HoldingQueries, "withdrawnAmong" | "heldAmong" | "pagesOfCopies">;
  readonly history: Pick<FileHistory, "everywhere">;
  readonly withdrawnPages: {
    readonly hiddenIn: (collection: string) => Hiding | undefined;
    readonly hidden: readonly Hiding[];
  };
  /** Whether the erasure of a page has made a file from that original, whose takedown then does not hide the captures that it kept. */
  readonly isErasureCopy?: (original: Omit<LocalCapture, "place">, hash: string) => boolean;
  /** Whether policies have copied files into the collection. */
  readonly hasCopies?: (collection: string) => boolean;
  /** Those of the files that the owner of a mirror lists in its collection, whether they are stored here or not. */
  readonly signedOf: (mirror: string, hashes: readonly string[], signal: AbortSignal) => Promise<ReadonlySet<string>>;
}

export function createWithheld(parts: WithheldParts): Withheld {
  const { collections, holdings, withdrawnPages } = parts;
  return async (captures, signal, audience = "public") => {
    if (captures.length === 0) return new Set();
    const all = await collections();
    const mirrors = all.filter(({ mirror }) => mirror !== undefined);
    const found = (await withdrawnAmong(holdings, captures, isIdentified, signal)).filter((one) =>
      withdrawalApplies(one, captures, mirrors, parts),
    );
    const { withdrawn, freed } = await byState(parts, found, signal);
    const copied = found.filter(({ place, collection }) => withdrawn.has(place) && !isOfMirror(collection, mirrors));
    const suspected = await suspectedPlaces(parts, captures, copied, signal);
    const restricting = mirrors.filter(
      (one) => !isReadable(one, audience) || hidesCaptures(one) || withdrawnPages.hiddenIn(one.name) !== undefined,
    );
    const isOpen = restricting.length === 0 && all.every((collection) => showsWholeFiles(collection, audience));
    // A freed file still belongs to its collection.
    const own = isOpen ? [] : [...freed, ...(await holdings.heldAmong(captures.map(identityOf), signal))];
    const signed = await signedAmong(parts, restricting, captures, signal);
    const pagesOf = await attachedAmong(
      holdings,
      captures,
      hasRestrictions(all, withdrawnPages.hidden, "member"),
      signal,
    );
    const restricted = restrictedPlaces({ all, withdrawnPages, pagesOf }, captures, [...own, ...signed], audience);
    const pagesOfMirrors = mirrors.flatMap(({ name }) => withdrawnPages.hiddenIn(name) ?? []);
    const isHiddenByMirror = hiddenByAddress(mirrors, pagesOfMirrors);
    const isHiddenHere = hiddenByAddress(
      all.filter(({ mirror }) => mirror === undefined),
      ownWithdrawals(all, withdrawnPages),
    );
    const isHidden = (one: CheckedCapture): boolean =>
      [one, ...pagesOf(one)].some((page) => isHiddenHere(page) || (one.lacksFile === true && isHiddenByMirror(page)));
    const places = new Set([...withdrawn, ...suspected, ...restricted]);
    return new Set(captures.filter((one, place) => places.has(place) || isHidden(one)));
  };
}

type PagesOf = (capture: CaptureOfPeer) => readonly PageCapture[];

/** A peer does not say to which page a record such as `file:///screenshot.png` belongs, but this archive's copy of it does. */
async function attachedAmong(
  holdings: WithheldParts["holdings"],
  captures: readonly CaptureOfPeer[],
  hidesPages: boolean,
  signal: AbortSignal,
): Promise<PagesOf> {
  const asked = hidesPages ? captures.filter(({ timestamp }) => timestamp !== undefined) : [];
  const found = asked.length === 0 ? [] : await holdings.pagesOfCopies(asked.map(identityOf), signal);
  const pages = new Map(asked.map((capture, at) => [capture, found[at]]));
  return (capture) => pages.get(capture) ?? [];
}

/** The page withdrawals that are not those of mirrors, or of the sources of copies. They apply to every capture of their addresses. */
export function ownWithdrawals(
  collections: readonly CollectionConfig[],
  withdrawnPages: WithheldParts["withdrawnPages"],
): readonly Hiding[] {
  const ofMirrors = new Set(collections.map(({ name, mirror }) => mirror && withdrawnPages.hiddenIn(name)));
  return withdrawnPages.hidden.filter((pages) => !ofMirrors.has(pages)).map((pages) => pages.own ?? pages);
}

/** An owner could otherwise hide any capture by withdrawing a file that has its address and time. */
function withdrawalApplies(
  { place, collection, hash }: LocalCapture,
  captures: readonly CaptureOfPeer[],
  mirrors: readonly CollectionConfig[],
  { isErasureCopy }: WithheldParts,
): boolean {
  const file = captures[place]?.file ?? hash;
  return file === hash || !(isOfMirror(collection, mirrors) || isErasureCopy?.({ collection, hash }, file));
}

function isOfMirror(collection: string, mirrors: readonly CollectionConfig[]): boolean {
  return mirrors.some(({ name }) => collection === name);
}

/**
 * Indexes of the hits that have only their address in common with a withdrawn capture. They are withheld if the same answer
 * proves that the peer shows withdrawn files of that collection. Otherwise erasing a collection would hide, for good, the
 * captures that others have made of its pages.
 *
 * @param copied - the withdrawn captures that were identified in the answer
 */
async function suspectedPlaces(
  parts: WithheldParts,
  captures: readonly CaptureOfPeer[],
  copied: readonly LocalCapture[],
  signal: AbortSignal,
): Promise<ReadonlySet<number>> {
  if (copied.length === 0 || captures.every(isIdentified)) return new Set();
  const names = new Set(copied.map(({ collection }) => collection));
  const byAddress = await withdrawnAmong(parts.holdings, captures, (one) => !isIdentified(one), signal);
  const found = byAddress.filter(({ collection }) => names.has(collection));
  return (await byState(parts, found, signal)).withdrawn;
}

/** A mirror lacks the files with hidden captures unless it is a custodian, and may hold only a part of the others. */
async function signedAmong(
  { signedOf }: WithheldParts,
  mirrors: readonly CollectionConfig[],
  captures: readonly CaptureOfPeer[],
  signal: AbortSignal,
): Promise<readonly LocalCapture[]> {
  if (mirrors.length === 0) return [];
  const files = [...new Set(captures.flatMap(({ file }) => file ?? []))];
  const found: LocalCapture[] = [];
  for (const { name } of mirrors) {
    const signed = await signedOf(name, files, signal);
    for (const [place, { file }] of captures.entries()) {
      if (file !== undefined && signed.has(file)) found.push({ place, collection: name, hash: file });
    }
  }
  return found;
}

/** Callers attach whole search hits, which would be copied to the thread of the catalog. */
const identityOf = ({ urlkey, timestamp, file, digest }: CaptureOfPeer): CaptureOfPeer => ({
  urlkey,
  timestamp,
  file,
  digest,
});

/** Withdrawn captures are found by their time or file. Most search hits are sent only to be ranked, and have neither. */
const isIdentified = ({ timestamp, file }: CaptureOfPeer): boolean => (timestamp ?? file) !== undefined;

async function withdrawnAmong(
  holdings: Pick<HoldingQueries, "withdrawnAmong">,
  captures: readonly CaptureOfPeer[],
  isAsked: (capture: CaptureOfPeer) => boolean,
  signal: AbortSignal,
): Promise<readonly LocalCapture[]> {
  const asked = [...captures.entries()].filter(([, capture]) => isAsked(capture));
  const found = await holdings.withdrawnAmong(
    asked.map(([, capture]) => identityOf(capture)),
    signal,
  );
  // A peer can have the captures of a trial only from its parent, which decides about them.
  return found
    .filter((one) => !isCompanionName(collectionOf(one.collection)))
    .map((one) => ({
      ...one,
      collection: collectionOf(one.collection),
      place: asked[one.place]?.[0] ?? one.place,
    }));
}

/** Whether any rule or page withdrawal can hide captures of peers from the audience. Withdrawn files do not count. */
export function hasRestrictions(
  collections: readonly CollectionConfig[],
  withdrawnPages: readonly Hiding[],
  audience: Audience,
): boolean {
  const isOpen = (one: CollectionConfig) => isReadable(one, audience) && !hidesCaptures(one);
  return withdrawnPages.length > 0 || !collections.every(isOpen);
}

/**
 * Separates the captures that a withdrawal hides from those that still belong to their collection: of freed and replaced
 * files. A file that was only trashed or deleted follows the rules of the other collections that have it, if there are any.
 */
async function byState(
  parts: WithheldParts,
  found: readonly LocalCapture[],
  signal: AbortSignal,
): Promise<{ readonly withdrawn: ReadonlySet<number>; readonly freed: readonly LocalCapture[] }> {
  const collections = found.length === 0 ? [] : await parts.collections();
  const known = new Set(collections.map(({ name }) => name));
  const copying = new Set(collections.flatMap(({ name, mirror }) => (!mirror && parts.hasCopies?.(name) ? name : [])));
  const hashes = [...new Set(found.map(({ hash }) => hash))];
  const states = Map.groupBy(await parts.history.everywhere(hashes, signal), ({ hash }) => hash);
  const withdrawn = new Set<number>();
  const freed: LocalCapture[] = [];
  const removed: LocalCapture[] = [];
  const stateOf = (one: LocalCapture) => states.get(one.hash)?.find(({ collection }) => collection === one.collection);
  // The word of a source concerns only its copies here. It may still show the file to this archive's readers itself.
  const isBySource = (one: LocalCapture) => copying.has(one.collection) && stateOf(one)?.withdrawal?.by === "owner";
  for (const one of found.filter((capture) => !isBySource(capture))) {
    const [all, own] = [states.get(one.hash) ?? [], stateOf(one)];
    const homes =
      own?.hiddenBy === undefined ? [one] : all.filter((other) => other.isShown && known.has(other.collection));
    if (own?.mayCopyElsewhere !== true) withdrawn.add(one.place);
    else if (homes.length === 0) removed.push(one);
    else freed.push(...homes.map(({ collection }) => ({ ...one, collection })));
  }
  for (const { place } of await withoutMoved(parts, collections, removed, signal)) withdrawn.add(place);
  return { withdrawn, freed };
}

/**
 * Leaves out the files that an owner has moved between two unrestricted collections. The second mirror may never get them,
 * because it is divided, limited or a substitute.
 */
async function withoutMoved(
  { signedOf, withdrawnPages }: WithheldParts,
  collections: readonly CollectionConfig[],
  removed: readonly LocalCapture[],
  signal: AbortSignal,
): Promise<readonly LocalCapture[]> {
  if (removed.length === 0) return removed;
  const open = collections.filter((one) => !isRestricted(one) && withdrawnPages.hiddenIn(one.name) === undefined);
  const owners = new Map(open.flatMap(({ name, mirror }) => (mirror ? [[name, mirror.owner] as const] : [])));
  const left = new Set(removed);
  for (const [name, owner] of owners) {
    const asked = [...left].filter(({ collection }) => collection !== name && owners.get(collection) === owner);
    if (asked.length === 0) continue;
    const signed = await signedOf(
      name,
      asked.map(({ hash }) => hash),
      signal,
    );
    for (const one of asked) if (signed.has(one.hash)) left.delete(one);
  }
  return [...left];
}

/** Whether nothing is withheld from the audience merely because it is in a file of this collection. */
export function showsWholeFiles(collection: CollectionConfig, audience: Audience): boolean {
  return isReadable(collection, audience) && !hidesByFile(collection);
}

/** Members have a role in the whole archive. Other readers with access to a collection get its local captures. */
function isReadable({ access }: CollectionConfig, audience: Audience): boolean {
  return access === "Public" || audience === "member";
}

/** Indexes of the captures that belong to collections of this archive, none of which shows them to the audience. */
function restrictedPlaces(
  {
    all,
    withdrawnPages,
    pagesOf,
  }: { readonly all: readonly CollectionConfig[]; readonly pagesOf: PagesOf } & Pick<WithheldParts, "withdrawnPages">,
  captures: readonly CaptureOfPeer[],
  own: readonly LocalCapture[],
  audience: Audience,
): ReadonlySet<number> {
  const now = new Date();
  const restricted = new Set<number>();
  const shown = new Set<number>();
  for (const [name, ofCollection] of Map.groupBy(own, ({ collection }) => collection)) {
    const collection = all.find((one) => one.name === name);
    if (collection === undefined) continue;
    const scope = scopeOf(collection, now, withdrawnPages.hiddenIn(name));
    for (const { place } of ofCollection) {
      (isReadable(collection, audience) && isShown(scope, captures[place], pagesOf) ? shown : restricted).add(place);
    }
  }
  return new Set([...restricted].filter((place) => !shown.has(place)));
}

/** A capture without a timestamp may be from any hidden period. */
function isShown(scope: AccessScope, capture: CaptureOfPeer | undefined, pagesOf: PagesOf): boolean {
  if (capture === undefined) return false;
  const { urlkey, timestamp } = capture;
  if (timestamp !== undefined) return isVisible(scope, { urlkey, timestamp, pages: pagesOf(capture) });
  return scope.cutoff === undefined && !scope.hidings?.some((hiding) => hiding.hides(urlkey, undefined));
}

/** Whether the collection may hide captures whatever their address. That applies only to copies of its own files. */
function hidesByFile({ embargoSeconds, visibilityRules = [] }: CollectionConfig): boolean {
  return embargoSeconds > 0 || visibilityRules.length > 0;
}

/** Leaves out `exclude *`: the allow list of one collection would hide everything that peers have. */
function hiddenByAddress(
  collections: readonly CollectionConfig[],
  withdrawn: readonly Hiding[],
): (capture: CaptureOfPeer) => boolean {
  const now = new Date();
  const rules = collections.map((collection) => ruleSetOf(collection, now)).filter(({ isEmpty }) => !isEmpty);
  if (rules.length === 0 && withdrawn.length === 0) return () => false;
  return ({ urlkey, timestamp }) =>
    keysOf({ urlkey }).some(
      (key) =>
        withdrawn.some((pages) => pages.hides(key, timestamp)) ||
        rules.some((set) => set.excludes(key, timestamp, true)),
    );
}
