/**
 * Applies a stored record to a mirror: first what restricts, then tags and withdrawals, and last what opens and the
 * version, which lets new files in. Every step can be repeated, so an interrupted run continues after a restart.
 */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { isUnreadable, type MirrorState, ownersDeletion } from "../../../archive/lifecycle/stored-mirror.ts";
import { literalId, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { ConsentKind } from "../../../contract/settings/mirrors.ts";
import { type CollectionChange, subjectOf } from "../../../protocol/collection-feed.ts";
import {
  type CollectionRecord,
  type CollectionRef,
  isDeletion,
  recordDescription,
  rulesVersionOf,
} from "../../../protocol/collection-record.ts";
import { isUnknownTo, type Mark, marksOf } from "../../../protocol/record-lineage.ts";
import type { CollectionRecords, StoredRecord } from "../records/interfaces.ts";
import { notedMarks, opens, type Terms, termsInForce, termsOf, unknownMarks } from "./consent.ts";
import { followSiteNotes } from "./follow-site-notes.ts";
import type { GuardedFiles } from "./guarded-files.ts";
import type { OwnerWithdrawals } from "./owner-withdrawals.ts";
import type { PlacedMirrors } from "./placed-mirrors.ts";
import type { Reopenings } from "./reopenings.ts";
import type { ReplacedFiles } from "./replaced-files.ts";
import { moveOwnFiles, type TakeOverParts } from "./take-over.ts";
import { afterUndo, isInTrash, nextBeforeTrash } from "./trash-undo.ts";

export interface ApplyParts extends TakeOverParts {
  readonly records: CollectionRecords;
  readonly withdrawals: OwnerWithdrawals;
  readonly reopenings: Reopenings;
  readonly guarded: GuardedFiles;
  readonly replaced: ReplacedFiles;
  readonly placed: Pick<PlacedMirrors, "all" | "showOf">;
  readonly nodeId: () => PresentNodeId;
  /** Follows changes of identity. */
  readonly presentId: PresentId;
}

/** Withdrawing more would take seconds, because files are parsed again. The collection is closed meanwhile. */
const WHILE_OPEN = { files: 50, bytes: 64 * 1024 ** 2 } as const;
const NO_CONSENT: ReadonlySet<ConsentKind> = new Set();

export const refOf = ({ owner, collection }: CollectionRef): CollectionRef => ({ owner, collection });

/** `undefined` removes a member. */
export type StateChange = { readonly [K in keyof MirrorState]?: MirrorState[K] | undefined };

/** Stores the given members if they differ. Leaves a state alone that this version cannot read. */
export async function updateState(
  { mirrorStates }: Pick<ArchiveServices, "mirrorStates">,
  name: string,
  members: StateChange,
): Promise<void> {
  const before = mirrorStates.all.get(name);
  if (isUnreadable(before)) return;
  const set = Object.entries({ ...before, ...members }).filter(([, value]) => value !== undefined);
  const after = Object.fromEntries(set) as MirrorState;
  if (before !== undefined && !isDeepStrictEqual(before, after)) await mirrorStates.save(name, after);
}

/**
 * In a group, the holder's approval of a member is its consent to that custodian, and it accepts no others. A record without
 * numbers of copies leaves those in force: otherwise the next one could set any, and have the copy deleted.
 */
export function wantedTerms(parts: ApplyParts, name: string, stored: StoredRecord): Terms {
  const { services, placed, presentId, nodeId } = parts;
  const terms = termsOf(stored, presentId);
  const approved = placed.all.get(name)?.approved.map(presentId);
  if (approved === undefined) return terms;
  const custodians = terms.custodians.filter((id) => id === nodeId() || approved.includes(id));
  return { ...terms, custodians, copies: terms.copies ?? services.mirrorStates.all.get(name)?.copies };
}

/**
 * Calls for one mirror must not overlap.
 *
 * @returns whether withdrawals may have changed
 * @throws {StorageError}
 */
export async function applyRecord(
  parts: ApplyParts,
  name: string,
  stored: StoredRecord,
  accepted: ReadonlySet<ConsentKind>,
  signal: AbortSignal,
): Promise<boolean> {
  const { services, nodeId } = parts;
  const hasDisplaced = await applyDisplaced(parts, name, stored, signal);
  const before = services.mirrorStates.all.get(name);
  if (before === undefined) return false;
  const { record } = stored;
  const unknown = unknownMarks(before, stored);
  const noted = notedMarks([...unknown, ...marksOf([record])]);
  const wanted = wantedTerms(parts, name, stored);
  const beforeTrash = nextBeforeTrash(before, stored, parts.presentId, Date.now());
  if (before.version !== undefined)
    await updateState(services, name, { ...termsInForce(before, wanted, NO_CONSENT, nodeId()), beforeTrash, ...noted });
  // A restore can bring back the state of a newer record than the stored one.
  if (isOutdated(record, before, parts.presentId)) return false;
  const hasWithdrawals = await applyChanges(parts, name, before, record, signal, isFollowing(before, unknown));
  await recallSkips(parts, name, before, record, signal);
  const hasDropped = await endDroppedWithdrawals(parts, name, before, record, signal);
  if (ownersDeletion(before) === "deleted" && record.deleted !== true)
    await endDeletion(parts, name, refOf(before), signal);
  const { hasReplaced, ...ofFiles } = await applyReplacements(parts, name, before, stored, signal);
  await moveOwnFiles(parts, name, signal);
  const hasOwnFiles = await reopenOwnFiles(parts, name, before, record, signal);
  if (!isDescribed(before, record)) await describe(parts, name, refOf(before), record, signal);
  // Also for a known version: an earlier release may have applied it without its prefixes.
  await followSiteNotes(services.settings, name, record);
  // A return from the trash needs no consent, unless the owner has only lost the move.
  const base = await undoTrash(parts, name, { ...before, beforeTrash }, stored, unknown.length === 0, signal);
  const terms = termsInForce(base, wanted, accepted, nodeId());
  await updateState(services, name, {
    ...terms,
    ...noted,
    beforeTrash: isInTrash(stored) || opens(terms.rules, wanted.rules) ? base.beforeTrash : undefined,
    version: record.version,
    rulesVersion: rulesVersionOf(record),
    feedHead: record.feed?.head,
    ...ofFiles,
    signer: literalId(record.owner) === before.owner ? undefined : record.owner,
    isDeleted: record.deleted || undefined,
    liveVersion: isDeletion(record) ? before.liveVersion : record.version,
    isHiding: undefined,
    transition: undefined,
  });
  return hasDisplaced || hasWithdrawals || hasDropped || hasReplaced || hasOwnFiles;
}

/** Whether the end of a withdrawal is a decision of an owner that the mirror already follows, and that knew the withdrawal. */
const isFollowing = ({ feedHead }: MirrorState, unknown: readonly Mark[]): boolean =>
  feedHead !== undefined && unknown.length === 0;

/**
 * Applies the restrictions of each displaced record once, as if it had come before the newest one. So they then wait for consent,
 * like those of a record that the newest has replaced here.
 *
 * @returns whether there was one
 */
async function applyDisplaced(
  parts: ApplyParts,
  name: string,
  stored: StoredRecord,
  signal: AbortSignal,
): Promise<boolean> {
  const { services, records, withdrawals, presentId, nodeId } = parts;
  let hasAny = false;
  for (const { record } of stored.displaced ?? []) {
    const state = services.mirrorStates.all.get(name);
    if (state === undefined || !isUnknownTo(state.marks, record)) continue;
    const terms = termsOf({ record, isRevoked: false }, presentId);
    const { rules, layers, custodians } = termsInForce(state, terms, NO_CONSENT, nodeId());
    await updateState(services, name, { rules, layers, custodians });
    const changes = (await records.readFeed(refOf(state), record, signal)).changes();
    const pages = changes.filter((change) => change.type === "page-withdrawal");
    await withdrawals.applyPages(
      name,
      pages.filter(({ withdrawn }) => withdrawn),
    );
    for (const change of changes)
      if (change.type === "file-withdrawal" && change.withdrawn) await withdrawals.applyFile(name, change, signal);
    const noted = notedMarks([...(state.marks ?? []), ...marksOf([record])]);
    await updateState(services, name, { ...noted, feedHead: undefined });
    hasAny = true;
  }
  return hasAny;
}

/** A closed mirror may have copied files that another collection restricts. Only a person can publish those. */
async function undoTrash(
  { guarded }: ApplyParts,
  name: string,
  { beforeTrash, ...rest }: Omit<MirrorState, "beforeTrash"> & Pick<StateChange, "beforeTrash">,
  stored: StoredRecord,
  mayUndo: boolean,
  signal: AbortSignal,
): Promise<MirrorState> {
  if (beforeTrash === undefined) return rest;
  const state = { ...rest, beforeTrash };
  const undone = mayUndo ? afterUndo(state, stored, Date.now()) : state;
  return undone === state || (await guarded.count(name, signal)).files > 0 ? state : undone;
}

/** The owner can add a file that a take-over has moved out. @returns whether it has */
async function reopenOwnFiles(
  { services, records, reopenings }: ApplyParts,
  name: string,
  state: MirrorState,
  record: CollectionRecord,
  signal: AbortSignal,
): Promise<boolean> {
  if (state.ownFilesIn === undefined || record.feed?.head === state.feedHead) return false;
  let hasAny = false;
  for await (const listed of records.listedFiles(refOf(state), state.feedHead, signal)) {
    const states = await services.history.states(name, listed, signal);
    for (const file of listed.filter((hash) => states.get(hash)?.cause === "moved")) {
      const own = await services.blobs.blob(state.ownFilesIn, file, signal);
      await reopenings.set(name, file, { file, label: own?.filename ?? file });
      hasAny = true;
    }
  }
  return hasAny;
}

async function applyReplacements(
  { records, replaced }: ApplyParts,
  name: string,
  state: MirrorState,
  stored: StoredRecord,
  signal: AbortSignal,
) {
  const { feed, excerpt } = stored.record;
  // Reading a long feed takes time and memory, so a start does without it.
  const needsFeed = feed?.head !== state.feedHead || state.fileSum === undefined || state.isReplacing === true;
  const hasReplaced = needsFeed && (await replaced.apply(name, refOf(state), stored, signal));
  const { fileSum } = needsFeed ? await records.feed(refOf(state), signal) : state;
  const isReplacing = replaced.isWaiting(stored) || undefined;
  return { hasReplaced, isReplacing, fileSum: excerpt === true ? undefined : fileSum };
}

/** Gives a local collection the withdrawals, tags and description of a record. It can be repeated. */
export async function applyContent(
  parts: ApplyParts,
  name: string,
  ref: CollectionRef,
  record: CollectionRecord,
  signal: AbortSignal,
): Promise<void> {
  await applyChanges(parts, name, ref, record, signal);
  await describe(parts, name, ref, record, signal);
  await followSiteNotes(parts.services.settings, name, record);
}

/** The owner's new identity supersedes the former one, whose key may have signed a version in the future. */
function isOutdated(record: CollectionRecord, state: MirrorState, presentId: ApplyParts["presentId"]): boolean {
  const isOfSuccessor =
    record.owner !== (state.signer ?? state.owner) && literalId(record.owner) === presentId(record.owner);
  return !isOfSuccessor && record.version < (state.version ?? 0);
}

/**
 * A feed that replaces that of a stolen key or of a former owner does not reverse their withdrawals: it lacks them.
 *
 * @returns whether the feed does not continue the one that was applied
 */
async function endDroppedWithdrawals(
  { records, withdrawals }: ApplyParts,
  name: string,
  state: MirrorState,
  record: CollectionRecord,
  signal: AbortSignal,
): Promise<boolean> {
  const [ref, { version, feedHead }] = [refOf(state), state];
  if (version === undefined || record.feed === undefined || record.feed.head === feedHead) return false;
  if (feedHead !== undefined && (await records.hasBlock(ref, feedHead, signal))) return false;
  const pages = new Set<string>();
  for await (const changes of records.changes(ref, record, undefined, signal)) {
    for (const change of changes) if (change.type === "page-withdrawal") pages.add(subjectOf(change));
  }
  const signedAmong = (hashes: readonly string[]) => records.signedFiles(ref, hashes, signal);
  await withdrawals.endOthers(name, pages, signedAmong, () => records.listedFiles(ref, undefined, signal), signal);
  return true;
}

/** The files that the holder erased with the collection are copied again, once it consents to the opening. */
async function endDeletion(
  { records, withdrawals }: ApplyParts,
  name: string,
  ref: CollectionRef,
  signal: AbortSignal,
): Promise<void> {
  for await (const listed of records.listedFiles(ref, undefined, signal)) {
    for (const file of await records.signedFiles(ref, listed, signal)) {
      await withdrawals.applyFile(name, { type: "file-withdrawal", file, withdrawn: false }, signal);
    }
  }
}

async function applyChanges(
  parts: ApplyParts,
  name: string,
  state: MirrorState,
  record: CollectionRecord,
  signal: AbortSignal,
  isUndo = false,
): Promise<boolean> {
  const { services, records, withdrawals } = parts;
  if (record.feed === undefined || record.feed.head === state.feedHead) return false;
  const total = { pages: 0, files: 0, bytes: 0, replaced: 0 };
  const continuesFeed = state.feedHead !== undefined && (await records.hasBlock(refOf(state), state.feedHead, signal));
  for await (const changes of records.changes(refOf(state), record, state.feedHead, signal)) {
    const pages = changes.filter((change) => change.type === "page-withdrawal");
    const files = changes.filter((change) => change.type === "file-withdrawal");
    total.pages += pages.length;
    total.files += files.length;
    await withdrawals.applyPages(name, pages);
    await hideOrphans(services, name, pages, signal);
    for (const change of files) {
      signal.throwIfAborted();
      total.bytes += (await services.blobs.blob(name, change.file, signal))?.size ?? 0;
      const isSlow = total.files > WHILE_OPEN.files || total.bytes > WHILE_OPEN.bytes;
      if (isSlow && change.withdrawn) await updateState(services, name, { isHiding: true });
      await withdrawals.applyFile(name, change, signal, isUndo);
      await withdrawals.noteReturn(name, change, continuesFeed);
    }
    const replaced = changes.filter((change) => change.type === "file-replacement");
    total.replaced += replaced.length;
    await Promise.all(replaced.map(({ file }) => parts.reopenings.set(name, file, null)));
    await Promise.all(changes.map((change) => applyTags(services, name, change)));
  }
  return total.pages + total.files + total.replaced > 0;
}

async function hideOrphans(
  { pageFiles }: ApplyParts["services"],
  name: string,
  pages: readonly { readonly withdrawn: boolean }[],
  signal: AbortSignal,
): Promise<void> {
  if (pages.some(({ withdrawn }) => withdrawn)) await pageFiles.hideOrphans(name, signal);
}

/** Only participants in campaigns need them, and other mirrors start without reading the feed. */
async function recallSkips(
  { withdrawals, presentId, nodeId }: ApplyParts,
  name: string,
  state: MirrorState,
  record: CollectionRecord,
  signal: AbortSignal,
): Promise<void> {
  const isParticipant = record.contributors?.some((id) => presentId(id) === nodeId()) === true;
  if (isParticipant && record.feed !== undefined) await withdrawals.recallSkips(name, refOf(state), record, signal);
}

async function applyTags({ tags }: Pick<ArchiveServices, "tags">, name: string, change: CollectionChange) {
  if (!("tags" in change)) return;
  const subject = change.type === "page-tags" ? { url: change.url } : { file: change.file };
  if (!isDeepStrictEqual(tags.of(name, subject), change.tags)) await tags.set(name, subject, change.tags, "");
}

/** A restore takes `version` from a later history, but neither `rulesVersion` nor the description. */
const isDescribed = ({ version, rulesVersion }: MirrorState, record: CollectionRecord): boolean =>
  version === record.version && rulesVersion === rulesVersionOf(record);

/** The description of a deleted collection stays for as long as its files do. */
async function describe(
  { services: { collectionList }, records }: ApplyParts,
  name: string,
  ref: CollectionRef,
  record: CollectionRecord,
  signal: AbortSignal,
): Promise<void> {
  if (record.deleted === true) return;
  const description = recordDescription(record);
  if (!isDeepStrictEqual(description, collectionList.descriptionOf(name))) {
    await collectionList.describe(name, description, "");
  }
  const { images } = collectionList;
  if (images.hashOf(name) === record.image) return;
  const image = record.image === undefined ? undefined : await records.image(ref, signal);
  if (image !== undefined) await images.save(name, image, "");
  else if (images.hashOf(name) !== undefined) await images.remove(name, "");
}
