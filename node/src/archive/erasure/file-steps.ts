/**
 * The steps by which the erasure of a page replaces one file, the original, with a copy that lacks the page. What each step has
 * to do follows from the journal and the catalog alone, so that it can be repeated after a crash, a restore or a failover.
 */

import { isCompanionName } from "../../contract/collections/companion-name.ts";
import type { ErasureObstacle } from "../../model/takedowns/page-erasure.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import type { ArchiveServices, IntakeService, WithdrawalService } from "../archive.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { tagsEdit } from "../edits/tags.ts";
import type { FileName } from "../history/file-state.ts";
import { IngestError } from "../ingest/errors.ts";
import type { Erasure, ErasureName, Rewrite } from "./erasure-store.ts";
import { rewriteFailure } from "./errors.ts";
import { isCopyMissing } from "./missing-copy.ts";
import type { Rewritten } from "./rewrite-file.ts";

export interface CopyQuery {
  readonly original: FileName;
  readonly copy: CatalogBlob;
  readonly skipsHolders: boolean;
  /**
   * Whether to start a backup, so that the rewritten copy gets into one. False if the original file arrived after the erasure
   * was requested; the copy then waits for the next backup. Otherwise each repeated crawl of the erased page would start a
   * backup, and these would displace the older backups, of which only a limited number is kept.
   */
  readonly startsBackup: boolean;
}

export interface StepParts {
  readonly services: Pick<
    ArchiveServices,
    | "erasureStore"
    | "comparedFiles"
    | "pageFiles"
    | "history"
    | "stored"
    | "tags"
    | "edits"
    | "withdrawals"
    | "collectionList"
    | "trials"
  >;
  readonly intake: Pick<IntakeService, "take">;
  readonly withdraw: WithdrawalService["withdraw"];
  /** Lists which of the read replicas, the backup and the holders are not yet known to have the rewritten copy of a file. */
  readonly lacking: (query: CopyQuery, signal: AbortSignal) => Promise<readonly ErasureObstacle[]>;
  /** Whether the participant of a campaign that has crawled the file may still need it to report a site. */
  readonly isNeededByCrawler: (file: FileName) => boolean;
  readonly isInObjectStore: (hash: string, signal: AbortSignal) => Promise<boolean>;
  readonly changes: Pick<AuditLogService, "record">;
  readonly fence: Pick<WriteFence, "whenConfirmedAgain">;
}

type CopyParts = { readonly services: Pick<StepParts["services"], "erasureStore" | "pageFiles"> };

const isWanted = (
  { services }: { readonly services: Pick<CopyParts["services"], "erasureStore"> },
  { collection, erasures }: Rewrite,
): boolean => erasures.every((id) => services.erasureStore.isActive({ collection, id }));

/**
 * Whether an erasure may rewrite files of the collection. It may not in a mirror, in the trash, or while the collection is
 * closed. It may in one whose declaration was removed.
 */
export function isChangeable({ services: { collectionList } }: Pick<StepParts, "services">, name: string): boolean {
  const { is } = collectionList.lifecycleOf(name);
  return (
    (is === "absent" && !isCompanionName(name)) ||
    (is === "open" && collectionList.own().some((one) => one.name === name))
  );
}

/**
 * Finds the rewritten copy, without the erased pages, that is to replace a file. If that copy was rewritten again for a further
 * erasure, finds the last one.
 *
 * @returns `empty` if the file had only erased records and needs no copy. `undefined` if a copy has yet to be made: there is
 *   none, the collection no longer has it, or one of its erasures was cancelled
 */
export async function copyOf(
  parts: CopyParts,
  file: FileName,
  signal: AbortSignal,
): Promise<CatalogBlob | "empty" | undefined> {
  const chain = parts.services.erasureStore.chainOf(file);
  const last = chain.at(-1);
  if (last === undefined || !chain.every((one) => isWanted(parts, one) && !one.isReported)) return undefined;
  return last.copy === undefined ? "empty" : parts.services.pageFiles.held({ ...file, hash: last.copy }, signal);
}

/**
 * Whether the file has grown since, and a longer version has replaced it. An erasure does not rewrite the shorter file. It is
 * taken down together with the longer version, whose rewritten copy has all the captures that should stay.
 */
export function hasLongerVersion(
  { services }: { readonly services: Pick<ArchiveServices, "withdrawals"> },
  file: FileName,
): Promise<boolean> {
  return services.withdrawals.checkLongest(file.collection, file.hash, true).then(
    () => false,
    (error: unknown) => {
      if (error instanceof IngestError && error.code === "REPLACED") return true;
      throw error;
    },
  );
}

/**
 * Writes a copy of a file without the erased pages, and adds it to the collection. The journal first records which original the
 * copy belongs to, and only then is the copy stored. So the copy is never mistaken for an unrelated file, even after a crash.
 */
export async function addCopy(
  { services, intake }: StepParts,
  file: CatalogBlob,
  erasures: readonly Erasure[],
  signal: AbortSignal,
): Promise<void> {
  const { erasureStore, comparedFiles, history, pageFiles } = services;
  const { collection, hash, filename, origin } = file;
  const store = async ({ records, copy }: Rewritten, path: string): Promise<void> => {
    const rewrite = {
      collection,
      hash,
      ...(filename && { filename }),
      records,
      erasures: erasures.map(({ id }) => id),
    };
    await erasureStore.saveRewrite({ ...rewrite, ...(copy && { copy: copy.hash }) });
    if (copy === undefined) return;
    // The collection may have had this same copy before and withdrawn it, for example into the trash when an erasure was
    // cancelled. `again` accepts it anyway, which reveals nothing, because the original still shows everything that is in the
    // copy. The exception is a copy that was taken down or quarantined.
    const { mayCopyElsewhere: again } = await history.state({ collection, hash: copy.hash }, signal);
    const receivedAt = wholeSeconds(new Date());
    // Writing the copy has verified its records. That is noted first too, so that readers never see a capture twice.
    await comparedFiles.save(file, { hash: copy.hash, receivedAt, added: [] });
    await intake.take({ ...copy, path }, { collection, filename, origin, receivedAt, again, isExempt: true });
  };
  await pageFiles.rewrite(file, erasures, store, signal);
}

/**
 * Takes the files that another history has rewritten for an erasure out of their review in the trash, so that this archive
 * makes its own copies. A file stays there while another of its erasures is lifted or unconfirmed, or if its copy was withdrawn.
 */
export async function returnOriginals(parts: ReviewParts, erasure: ErasureName): Promise<void> {
  for (const file of await originalsInReview(parts, erasure)) await parts.services.history.bringBack(file, "trash");
}

type ReviewParts = { readonly services: Pick<StepParts["services"], "erasureStore" | "history"> };

/** The files that `returnOriginals` would bring back. */
export async function originalsInReview(parts: ReviewParts, { collection, id }: ErasureName): Promise<FileName[]> {
  const { erasureStore } = parts.services;
  const isConfirmed = (other: string) =>
    other === id || !erasureStore.get({ collection, id: other })?.needsConfirmation;
  const files: FileName[] = [];
  for (const one of erasureStore.rewrites().filter((rewrite) => rewrite.collection === collection)) {
    const ids = erasureStore.chainOf(one).flatMap(({ erasures }) => erasures);
    if (ids.includes(id) && ids.every(isConfirmed) && (await isReturnable(parts, one)))
      files.push({ collection, hash: one.hash });
  }
  return files;
}

/** Whether it waits for review, and would show no more than its last copy. */
async function isReturnable(parts: ReviewParts, original: FileName): Promise<boolean> {
  const { erasureStore, history } = parts.services;
  const { collection } = original;
  const chain = erasureStore.chainOf(original);
  const copy = chain.at(-1)?.copy;
  if (!chain.every((rewrite) => isWanted(parts, rewrite))) return false;
  if ((await history.keptFile(original, "trash")) === undefined || !(await history.isUnreviewed(original)))
    return false;
  return copy === undefined || (await history.state({ collection, hash: copy })).hiddenBy === undefined;
}

/** It has no `receivedAt` if it was rewritten on arrival, and never stored. */
type Original = FileName & { readonly receivedAt?: string };

function waitsOf(
  { receivedAt }: Original,
  erasures: readonly Erasure[],
): Pick<CopyQuery, "skipsHolders" | "startsBackup"> {
  // No holder got an unstored file from this archive, and the participant that crawled it need not ever fetch the copy.
  if (receivedAt === undefined) return { skipsHolders: true, startsBackup: false };
  return {
    skipsHolders: erasures.some((one) => one.skipsHolders),
    startsBackup: erasures.some((one) => Date.parse(one.requestedAt) >= Date.parse(receivedAt)),
  };
}

/**
 * Takes down a file with erased pages, once the read replicas, the backup and the holders have its rewritten copy.
 *
 * @returns what the takedown still waits for. Empty if it is done, or if it is no longer wanted or possible
 */
export async function takeDownOriginal(
  parts: StepParts,
  { original, copy }: { readonly original: Original; readonly copy: CatalogBlob | "empty" },
  erasures: readonly Erasure[],
  signal: AbortSignal,
): Promise<readonly ErasureObstacle[]> {
  const { erasureStore, stored } = parts.services;
  const { collection, hash, receivedAt } = original;
  if (copy !== "empty") {
    const lacking = await parts.lacking({ original, copy, ...waitsOf(original, erasures) }, signal);
    if (lacking.length > 0) return lacking;
    if (copy.reason !== undefined || !(await stored.check(copy.hash, signal, true)))
      return [{ kind: "damaged", collection, hash: copy.hash, subject: copy.filename }];
    if ((await parts.services.withdrawals.heldVersions(collection, [hash])).includes(copy.hash))
      throw rewriteFailure("its copy is a version of it, and would be erased too");
  }
  await parts.fence.whenConfirmedAgain(signal);
  // The checks above can take long. Meanwhile a person may have lifted the page's withdrawal, which cancels the erasure, or
  // removed the rewritten copy. So both are checked again just before the original is taken down.
  const isCopyThere = (await copyOf(parts, original, signal)) !== undefined;
  const chain = erasureStore.chainOf(original);
  const [rewrite] = chain;
  if (!rewrite || !isCopyThere || !chain.every((one) => isWanted(parts, one)) || !isChangeable(parts, collection))
    return [];
  const evenIfUnknown = receivedAt === undefined;
  await parts.withdraw(collection, hash, signal, { cause: "takedown", withVersions: "requested", evenIfUnknown });
  const { reason = "", author = "" } = erasures[0] ?? {};
  await parts.services.withdrawals.reasons.note({ collection, hash }, { reason, author }, false);
  const { takenDownAt: _earlier, ...unsettled } = rewrite;
  await erasureStore.saveRewrite({ ...unsettled, erasures: erasures.map(({ id }) => id) });
  return [];
}

/**
 * Takes down a file that was rewritten on arrival, so that the archives which have the original hide and erase it. That waits
 * for the replicas and the backup, and for the file's crawler: sites share files, and it reports a site as lost if its mirror has
 * withdrawn one of them before the site has ended.
 *
 * @returns what the takedown still waits for. Empty for any other file
 */
export async function takeDownUnstored(
  parts: StepParts,
  { collection, hash, erasures: ids, takenDownAt }: Rewrite,
  signal: AbortSignal,
): Promise<readonly ErasureObstacle[]> {
  const { erasureStore, history } = parts.services;
  const original = { collection, hash };
  if (takenDownAt !== undefined || !isChangeable(parts, collection)) return [];
  const { isHeld, withdrawal } = await history.state(original, signal);
  const copy = isHeld || withdrawal !== undefined ? undefined : await copyOf(parts, original, signal);
  if (copy === undefined) return [];
  if (parts.isNeededByCrawler(original)) return [{ kind: "crawl" }];
  const erasures = ids.flatMap((id) => erasureStore.get({ collection, id }) ?? []);
  if (erasures.some((one) => one.needsConfirmation)) return [{ kind: "other-history", collection, hash }];
  return takeDownOriginal(parts, { original, copy }, erasures, signal);
}

/**
 * Follows up on a file for which a copy without the erased pages was made. If the original is taken down, records that and
 * checks that the copy is there. If the erasure was cancelled before the takedown, moves the copy into the trash.
 *
 * @returns the obstacle that keeps the erasure incomplete, if any. Otherwise `finished` if this file never needs another call,
 *   or `undefined` if it should be checked again later
 */
export async function settleRewrite(
  parts: StepParts,
  rewrite: Rewrite,
  signal: AbortSignal,
): Promise<ErasureObstacle | "finished" | undefined> {
  const { collection, hash, filename, takenDownAt } = rewrite;
  const isOpen = isChangeable(parts, collection);
  if (rewrite.isUndone) return isOpen ? settleUndone(parts, rewrite, signal) : undefined;
  if (await isReturnable(parts, rewrite)) return undefined;
  const { isHeld, cause } = await parts.services.history.state(rewrite, signal);
  if (isOpen && isHeld && takenDownAt === undefined && !isWanted(parts, rewrite)) await undo(parts, rewrite, signal);
  if (isHeld || (cause !== "takedown" && takenDownAt === undefined)) return undefined;
  const kind = takenDownAt === undefined ? await recordTakedown(parts, rewrite, signal) : undefined;
  if (kind !== undefined) return { kind, collection, hash, subject: filename };
  return isOpen ? settleCopy(parts, rewrite, signal) : undefined;
}

/**
 * After the takedown of an original file, moves its tags to the rewritten copy that has replaced it, or to the last copy if
 * that one was replaced too. Reports `copy-missing` if a restore or a failover has lost the copy.
 */
async function settleCopy(
  parts: StepParts,
  rewrite: Rewrite,
  signal: AbortSignal,
): Promise<ErasureObstacle | "finished"> {
  const { history, erasureStore } = parts.services;
  const { collection, filename } = rewrite;
  const last = erasureStore.chainOf(rewrite).findLast((one) => one.takenDownAt !== undefined);
  if (last?.copy === undefined) return "finished";
  const copy = await history.state({ collection, hash: last.copy }, signal);
  if (copy.isHeld) await moveTags(parts, rewrite, last.copy);
  const isMissing = isCopyMissing(last, copy.isHeld ? "held" : copy.withdrawal);
  return isMissing ? { kind: "copy-missing", collection, hash: last.copy, subject: filename } : "finished";
}

/**
 * Checks a rewrite that was undone: its erasure was cancelled, so the original file should stay and the copy went into the
 * trash. A restore or a failover can merge in another history of this archive, in which the original was taken down after all.
 * The rewrite then counts again if the collection has the copy, and a lost copy is reported as `copy-missing`.
 */
async function settleUndone(
  { services: { history, erasureStore } }: StepParts,
  { isUndone, ...rewrite }: Rewrite,
  signal: AbortSignal,
): Promise<ErasureObstacle | undefined> {
  const { collection, copy: hash, filename: subject } = rewrite;
  const { withdrawal } = await history.state(rewrite, signal);
  if (hash === undefined || withdrawal?.cause !== "takedown") return undefined;
  const copy = await history.state({ collection, hash }, signal);
  if (copy.isHeld) await erasureStore.saveRewrite(rewrite);
  const isMissing = isCopyMissing({ isUndone, takenDownAt: withdrawal.at }, copy.isHeld ? "held" : copy.withdrawal);
  return isMissing ? { kind: "copy-missing", collection, hash, subject } : undefined;
}

/**
 * Records the takedown of an original file as complete, once its text has left the search index and its bytes have left the
 * object store.
 *
 * @returns which of these two places may still have the content; `undefined` if the takedown is now recorded
 */
async function recordTakedown(
  parts: StepParts,
  rewrite: Rewrite,
  signal: AbortSignal,
): Promise<"index" | "object-store" | undefined> {
  const { erasureStore, withdrawals } = parts.services;
  const { collection, hash, filename = hash, copy } = rewrite;
  const withdrawn = await parts.withdraw(collection, hash, signal, { cause: "takedown", unlessHeld: true });
  if (withdrawn?.isTextOut !== true || withdrawals.mayKeepOldIndex()) return "index";
  // If another collection has the same file, its bytes stay in the object store, so this step does not wait for their deletion.
  // The erasure reports that collection's file as a separate reason why it is incomplete.
  const isUnused = !(await withdrawals.isAnyStored([hash], signal));
  if (isUnused && (await parts.isInObjectStore(hash, signal).catch(() => true))) return "object-store";
  await erasureStore.saveRewrite({ ...rewrite, takenDownAt: withdrawn.withdrawnAt });
  const parent = parts.services.trials.parentOf(collection);
  const { author = "" } = erasureStore.get({ collection: parent, id: rewrite.erasures[0] ?? "" }) ?? {};
  const rest = copy === undefined ? "it had no other record" : `its other records are in ${copy}`;
  const subject = `${filename}: the file ${hash} had an erased page; ${rest}`;
  await parts.changes.record(author, { action: "withdraw", collection: parent, subject });
  return undefined;
}

async function moveTags({ services }: StepParts, { collection, hash }: FileName, copy: string): Promise<void> {
  const moved = services.tags.of(collection, { file: hash });
  if (moved.length === 0) return;
  const all = [...new Set([...moved, ...services.tags.of(collection, { file: copy })])];
  await services.edits.write(
    tagsEdit(collection, { file: copy }, all, ""),
    tagsEdit(collection, { file: hash }, [], ""),
  );
}

/**
 * Keeps an original file and removes its rewritten copies, after the erasure was cancelled. The copies go into the trash and
 * are not erased, because another history of this archive, such as that of a former primary, may have taken the original down.
 * Once the histories are merged, a copy would then be the only file with the other captures.
 */
async function undo(parts: StepParts, original: Rewrite, signal: AbortSignal): Promise<void> {
  const { erasureStore, stored } = parts.services;
  const { collection } = original;
  if (original.isReported || !(await stored.check(original.hash, signal))) return;
  for (const rewrite of erasureStore
    .chainOf(original)
    .filter(({ isReported }) => !isReported)
    .toReversed()) {
    const { copy, filename = copy } = rewrite;
    const subject = `${filename}: the copy of an erasure that was ended`;
    if (copy !== undefined && (await parts.withdraw(collection, copy, signal, { cause: "trashed", keepIn: "trash" })))
      await parts.changes.record("", { action: "trash", collection, subject });
    if (rewrite.takenDownAt === undefined) await erasureStore.saveRewrite({ ...rewrite, isUndone: true });
  }
}
