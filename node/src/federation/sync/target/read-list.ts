/**
 * Determines which files a peer has in one collection, and records those that are missing here. Normally it reads the
 * changes since the last cursor. If the peer rejects the cursor, and periodically in case something was missed, it
 * reconciles the two collections. If the peer cannot reconcile, it reads the complete list.
 */
import type { HoldingQueries } from "../../../archive/archive.ts";
import { RECONCILE_LIMITS } from "../../../protocol/reconcile-message.ts";
import { type Change, type ChangesResponse, SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import { safeFilename } from "../download/transfer.ts";
import { SyncError } from "../errors.ts";
import type { Inventories } from "../reconcile/inventories.ts";
import { MAX_WANTED, type NewItem } from "../wanted/calls.ts";
import type { PeerLists } from "./peer-lists.ts";
import type { TargetFiles } from "./target-files.ts";

/** How a peer's files were discovered. `offers` are announcements from the peer. */
export type DiscoveryMethod = "changes" | "comparison" | "whole-list" | "offers";

/** The local side of a target. */
export interface LocalCollection {
  readonly holdings: Pick<HoldingQueries, "heldOf" | "withdrawnOf">;
  readonly collection: string;
  /** Filters removed files to those that may be copied again; absent: none. */
  readonly restorable?: (hashes: readonly string[]) => Promise<ReadonlySet<string>>;
}

export interface ListReading extends LocalCollection {
  readonly lists: Pick<PeerLists, "changes" | "reconcile">;
  readonly inventories: Pick<Inventories, "ask">;
  readonly files: TargetFiles;
  readonly peer: string;
  /** The peer's name for the collection, if it differs. */
  readonly remote?: string;
  /** Larger files are recorded as `too-large`. */
  readonly maxBytes: number;
  /** True if changes may have been missed, in which case the collections are reconciled. */
  readonly needsComparison: boolean;
  /** Called with the method by which files were discovered. */
  readonly discovered: (method: DiscoveryMethod) => void;
  /** Called with what each page says about the peer's mirror. */
  readonly sawPartial?: (isPartial: boolean) => void;
  /** Called if the local collection changed during a comparison, whose number of held files may then be wrong. */
  readonly compareAgain: () => void;
}

/**
 * @returns whether the collections were compared, or the whole list was read
 * @throws {SyncError} those of `PeerLists`; {@link StorageError}; what the calls throw; the signal's reason
 */
export async function readList(reading: ListReading, signal: AbortSignal): Promise<boolean> {
  const isComplete = reading.files.cursor === undefined ? undefined : await readFromCursor(reading, signal);
  if (isComplete !== undefined) return isComplete;
  await reading.files.startOver();
  if ((await readPages(reading, "whole-list", signal)) !== undefined) return true;
  throw new SyncError("BAD_LIST", { reason: "the peer returned 410 when the list was read from the start" });
}

/** @returns as `readList`; `undefined` if the whole list must be read */
async function readFromCursor(reading: ListReading, signal: AbortSignal): Promise<boolean | undefined> {
  // The changes come first, because a comparison yields neither sizes nor names.
  const last = await readPages(reading, "changes", signal);
  if (last !== undefined && !reading.needsComparison) return false;
  const isCompared = await compare(reading, signal).catch((error: unknown) => {
    // After a start, all targets compare at once. The cursor is valid, so the peer's limit must not stop the copying.
    if (last !== undefined && error instanceof SyncError && error.code === "PEER_BUSY") return undefined;
    throw error;
  });
  if (isCompared === undefined) return false;
  // Even if the peer cannot compare, its cursor is kept, because reading the list again would forget all failures.
  if (last !== undefined) return true;
  if (!isCompared) return undefined;
  await readPages(reading, "changes", signal);
  return true;
}

/** @returns the last page; `undefined` if the peer no longer accepts the cursor */
async function readPages(
  reading: ListReading,
  method: DiscoveryMethod,
  signal: AbortSignal,
): Promise<ChangesResponse | undefined> {
  const { lists, files, peer, collection, remote = collection, discovered } = reading;
  for (;;) {
    const page = await lists.changes(peer, remote, files.cursor, signal);
    if (page === undefined) return undefined;
    reading.sawPartial?.(page.partial === true);
    const isUnchanged = page.next === files.cursor;
    if (!isUnchanged) discovered(method);
    await applyPage(reading, page, signal);
    if (!page.more || isUnchanged) return page;
    if (files.missing >= MAX_WANTED) throw new SyncError("BAD_LIST", { reason: `more than ${MAX_WANTED} files` });
  }
}

/** @returns false if the peer cannot reconcile, or reconciliation did not finish; its list is read instead */
async function compare(reading: ListReading, signal: AbortSignal): Promise<boolean> {
  const { files, discovered } = reading;
  const difference = await differenceTo(reading, signal).catch((error: unknown) => {
    if (error instanceof SyncError && error.code === "BAD_LIST") return undefined;
    throw error;
  });
  if (difference === undefined) return false;
  const { cursor, theirs } = difference;
  const wanted: string[] = [];
  let held = difference.both;
  for (let at = 0; at < theirs.length; at += SYNC_LIMITS.items) {
    // Some of these may be stored here: a file without a known date has a different time on each side.
    const sorted = await classifyHashes(reading, theirs.slice(at, at + SYNC_LIMITS.items), signal);
    held += sorted.held.size;
    wanted.push(...sorted.wanted);
  }
  const items = wanted.map((hash) => ({ hash, size: undefined, filename: undefined, reason: "queued" as const }));
  await files.replace(cursor, held, items);
  discovered("comparison");
  return true;
}

interface Difference {
  /** Position in the peer's change feed just after the reconciled state. */
  readonly cursor: string;
  /** Hashes of files that only the peer has. */
  readonly theirs: readonly string[];
  /** Number of files that both have. */
  readonly both: number;
}

/**
 * Finds the files of a collection that the peer has and this archive lacks, in a few messages even for large
 * collections. Concurrent changes are not missed: the cursor is taken from the first response, so the change feed will
 * contain them.
 *
 * @returns `undefined` if the peer does not support reconciliation
 * @throws {SyncError} `BAD_LIST` if the peer's messages are invalid or do not converge; otherwise as `PeerLists`
 */
async function differenceTo(
  { lists, inventories, peer, collection, remote = collection, compareAgain }: ListReading,
  signal: AbortSignal,
): Promise<Difference | undefined> {
  const { value: size } = await inventories.ask("size", collection, collection, signal);
  let { value: message } = await inventories.ask("first", collection, collection, signal);
  const theirs: string[] = [];
  let ours = 0;
  let cursor: string | undefined;
  for (let round = 0; round < RECONCILE_LIMITS.rounds; round += 1) {
    const reply = await lists.reconcile(peer, remote, message, signal);
    if (reply === undefined) return undefined;
    cursor ??= reply.cursor;
    const { value: result } = await inventories.ask(
      "processReply",
      collection,
      { collection, message: reply.message },
      signal,
    );
    if (result === undefined) throw new SyncError("BAD_LIST", { reason: "invalid reconciliation message" });
    theirs.push(...result.theirs);
    ours += result.ours;
    if (result.reply === undefined) {
      const hasChanged = (await inventories.ask("size", collection, collection, signal)).value !== size;
      // A large difference is costly to find again, and files keep arriving while it is copied.
      if (hasChanged && theirs.length <= SYNC_LIMITS.items) compareAgain();
      return { cursor, theirs: [...new Set(theirs)], both: Math.max(0, size - ours) };
    }
    message = result.reply;
  }
  throw new SyncError("BAD_LIST", {
    reason: `reconciliation did not finish after ${RECONCILE_LIMITS.rounds} messages`,
  });
}

/**
 * Files that the peer withdrew are not fetched. Existing local copies are kept, because no node deletes another's
 * files.
 */
async function applyPage(
  reading: ListReading,
  { items: changes, withdrawn, next }: ChangesResponse,
  signal: AbortSignal,
): Promise<void> {
  const { files, maxBytes } = reading;
  // When nothing changed, nothing is written.
  if (next === files.cursor) return;
  if (withdrawn.length > 0) await files.drop(withdrawn, true);
  const byHash = new Map(changes.map((change) => [change.hash, change]));
  const { held, wanted } = await classifyHashes(reading, [...byHash.keys()], signal);
  const isWanted = new Set(wanted);
  const items = [...byHash.values()].filter(({ hash }) => isWanted.has(hash));
  await files.takePage(
    next,
    held.size,
    items.map((change) => newItemOf(change, maxBytes)),
  );
}

/** `held` files are stored here. `wanted` files are neither stored nor withdrawn here. */
export interface ClassifiedHashes {
  readonly held: ReadonlySet<string>;
  readonly wanted: readonly string[];
}

export async function classifyHashes(
  { holdings, collection, restorable }: LocalCollection,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<ClassifiedHashes> {
  const held = await holdings.heldOf(collection, hashes, signal);
  const withdrawn = await holdings.withdrawnOf(collection, hashes, signal);
  const restored = await restorable?.([...withdrawn]);
  const isWanted = (hash: string) => !held.has(hash) && (!withdrawn.has(hash) || restored?.has(hash) === true);
  return { held, wanted: hashes.filter(isWanted) };
}

function newItemOf({ hash, size, filename }: Change, maxBytes: number): NewItem {
  return { hash, size, filename: safeFilename(filename), reason: size > maxBytes ? "too-large" : "queued" };
}
