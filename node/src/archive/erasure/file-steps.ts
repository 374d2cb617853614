/**
 * The steps by which an erasure replaces one file with its copy. Each follows from the journal and the catalog alone, so
 * that it can be repeated after a crash, a restore or a failover.
 */
import type { ErasureObstacle } from "../../contract/page-erasure.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import type { ArchiveServices, IntakeService, WithdrawalService } from "../archive.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { tagsEdit } from "../edits/tags.ts";
import type { FileName } from "../history/file-state.ts";
import { IngestError } from "../ingest/errors.ts";
import type { Erasure, Rewrite } from "./erasure-store.ts";
import { ErasureError } from "./errors.ts";
import { isCopyMissing } from "./missing-copy.ts";
import type { Rewritten } from "./rewrite-file.ts";

export interface CopyQuery {
  readonly original: FileName;
  readonly copy: CatalogBlob;
  readonly skipsHolders: boolean;
  /**
   * Whether a backup may be started for the copy. False for a file that arrived after the request, because a repeated crawl
   * of the page would otherwise start backup after backup, and so make the older ones expire.
   */
  readonly startsBackup: boolean;
}

export interface StepParts {
  readonly services: Pick<
    ArchiveServices,
    "erasureStore" | "pageFiles" | "history" | "stored" | "tags" | "edits" | "withdrawals" | "collectionList"
  >;
  readonly intake: Pick<IntakeService, "take">;
  readonly withdraw: WithdrawalService["withdraw"];
  /** The replicas, backup and holders that are not known to have a copy. */
  readonly lacking: (query: CopyQuery, signal: AbortSignal) => Promise<readonly ErasureObstacle[]>;
  readonly isInObjectStore: (hash: string, signal: AbortSignal) => Promise<boolean>;
  readonly changes: Pick<AuditLogService, "record">;
  readonly fence: Pick<WriteFence, "whenConfirmedAgain">;
}

const isWanted = ({ services }: StepParts, { collection, erasures }: Rewrite): boolean =>
  erasures.every((id) => services.erasureStore.isActive({ collection, id }));

/**
 * Whether an erasure may rewrite files of the collection. It may not in a mirror, in the trash, or while the collection is
 * closed.
 */
export const isChangeable = ({ services: { collectionList } }: Pick<StepParts, "services">, name: string): boolean =>
  collectionList.own().some((one) => one.name === name) && collectionList.lifecycleOf(name).is === "open";

/** @returns the last copy of a file, `empty` if no record is left, and `undefined` if a copy has yet to be made */
export async function copyOf(
  parts: StepParts,
  file: FileName,
  signal: AbortSignal,
): Promise<CatalogBlob | "empty" | undefined> {
  const chain = parts.services.erasureStore.chainOf(file);
  const last = chain.at(-1);
  if (last === undefined || !chain.every((rewrite) => isWanted(parts, rewrite))) return undefined;
  return last.copy === undefined ? "empty" : parts.services.pageFiles.held({ ...file, hash: last.copy }, signal);
}

/**
 * Whether a longer version has replaced the file. Such a file needs no copy: it is taken down with the longer version,
 * whose copy has all its other captures.
 */
export function hasLongerVersion({ services }: Pick<StepParts, "services">, file: FileName): Promise<boolean> {
  return services.withdrawals.checkLongest(file.collection, file.hash, true).then(
    () => false,
    (error: unknown) => {
      if (error instanceof IngestError && error.code === "REPLACED") return true;
      throw error;
    },
  );
}

/**
 * Writes the copy of a file, and adds it to the collection. The rewrite is recorded before the copy is stored, so that the
 * copy is never mistaken for an unrelated file.
 */
export async function addCopy(
  { services, intake }: StepParts,
  file: CatalogBlob,
  erasures: readonly Erasure[],
  signal: AbortSignal,
): Promise<void> {
  const { erasureStore, history, pageFiles } = services;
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
    // The original still shows everything that is in the copy. So a copy that had left the collection is added again,
    // unless it was taken down.
    const { mayCopyElsewhere: again } = await history.state({ collection, hash: copy.hash }, signal);
    await intake.take({ ...copy, path }, { collection, filename, origin, again, isExempt: true });
  };
  await pageFiles.rewrite(file, erasures, store, signal);
}

/** Takes the original down once replicas, the backup and holders have its copy. @returns what the takedown still waits for */
export async function takeDownOriginal(
  parts: StepParts,
  { original, copy }: { readonly original: CatalogBlob; readonly copy: CatalogBlob | "empty" },
  erasures: readonly Erasure[],
  signal: AbortSignal,
): Promise<readonly ErasureObstacle[]> {
  const { erasureStore, stored } = parts.services;
  const { collection, hash } = original;
  if (copy !== "empty") {
    const skipsHolders = erasures.some((one) => one.skipsHolders);
    const startsBackup = erasures.some((one) => Date.parse(one.requestedAt) >= Date.parse(original.receivedAt));
    const lacking = await parts.lacking({ original, copy, skipsHolders, startsBackup }, signal);
    if (lacking.length > 0) return lacking;
    if (copy.reason !== undefined || !(await stored.check(copy.hash, signal, true)))
      return [{ kind: "damaged", collection, hash: copy.hash, subject: copy.filename }];
    if ((await parts.services.withdrawals.heldVersions(collection, [hash])).includes(copy.hash))
      throw new ErasureError("REWRITE_FAILED", { reason: "its copy is a version of it, and would be erased too" });
  }
  await parts.fence.whenConfirmedAgain(signal);
  // The checks can take long. A person may have lifted a withdrawal or removed the copy meanwhile.
  const isCopyThere = (await copyOf(parts, original, signal)) !== undefined;
  const chain = erasureStore.chainOf(original);
  const [rewrite] = chain;
  if (!rewrite || !isCopyThere || !chain.every((one) => isWanted(parts, one)) || !isChangeable(parts, collection))
    return [];
  await parts.withdraw(collection, hash, signal, { cause: "takedown", withVersions: "requested" });
  const { reason = "", author = "" } = erasures[0] ?? {};
  await parts.services.withdrawals.reasons.note({ collection, hash }, { reason, author }, false);
  const { takenDownAt: _earlier, ...unsettled } = rewrite;
  await erasureStore.saveRewrite({ ...unsettled, erasures: erasures.map(({ id }) => id) });
  return [];
}

/**
 * Completes the takedown of an original, or undoes the rewrite if it is no longer wanted.
 *
 * @returns what is left to do; `finished` if the rewrite needs no further look, and `undefined` if it may later
 */
export async function settleRewrite(
  parts: StepParts,
  rewrite: Rewrite,
  signal: AbortSignal,
): Promise<ErasureObstacle | "finished" | undefined> {
  const { collection, hash, filename, takenDownAt } = rewrite;
  const isOpen = isChangeable(parts, collection);
  if (rewrite.isUndone) return isOpen ? settleUndone(parts, rewrite, signal) : undefined;
  const { isHeld, cause } = await parts.services.history.state(rewrite, signal);
  if (isOpen && isHeld && takenDownAt === undefined && !isWanted(parts, rewrite)) await undo(parts, rewrite, signal);
  if (isHeld || (cause !== "takedown" && takenDownAt === undefined)) return undefined;
  const kind = takenDownAt === undefined ? await recordTakedown(parts, rewrite, signal) : undefined;
  if (kind !== undefined) return { kind, collection, hash, subject: filename };
  return isOpen ? settleCopy(parts, rewrite, signal) : undefined;
}

/** The last copy of an original that is taken down gets its tags, or is reported as missing. */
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

/** Another history may have taken the original down while this one put the copy into the trash. */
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
 * Records the takedown of an original as complete, once its text has left the index and its object the store.
 *
 * @returns the place that may still have the text, if any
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
  // If another collection has the same file, its object stays in the store. That is reported as a separate obstacle.
  const isUnused = !(await withdrawals.isAnyStored([hash], signal));
  if (isUnused && (await parts.isInObjectStore(hash, signal).catch(() => true))) return "object-store";
  await erasureStore.saveRewrite({ ...rewrite, takenDownAt: withdrawn.withdrawnAt });
  const { author = "" } = erasureStore.get({ collection, id: rewrite.erasures[0] ?? "" }) ?? {};
  const rest = copy === undefined ? "it had no other record" : `its other records are in ${copy}`;
  const subject = `${filename}: the file ${hash} had an erased page; ${rest}`;
  await parts.changes.record(author, { action: "withdraw", collection, subject });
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
 * Undoes a rewrite whose erasure was ended. The copies go into the trash and are not erased, because the original may have
 * been taken down in another history, such as that of a former primary.
 */
async function undo(parts: StepParts, original: Rewrite, signal: AbortSignal): Promise<void> {
  const { erasureStore, stored } = parts.services;
  const { collection } = original;
  if (!(await stored.check(original.hash, signal))) return;
  for (const rewrite of erasureStore.chainOf(original).toReversed()) {
    const { copy, filename = copy } = rewrite;
    const subject = `${filename}: the copy of an erasure that was ended`;
    if (copy !== undefined && (await parts.withdraw(collection, copy, signal, { cause: "trashed", keepIn: "trash" })))
      await parts.changes.record("", { action: "trash", collection, subject });
    if (rewrite.takenDownAt === undefined) await erasureStore.saveRewrite({ ...rewrite, isUndone: true });
  }
}
