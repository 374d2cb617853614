/**
 * Synchronises the bucket with the archive: deletes withdrawn files and uploads new ones. Progress is stored on the
 * volume, and a crash repeats at most the last step.
 *
 * A volume may be a copy of another node's, with marks that point to that node's objects. That node may delete them at
 * any time, so this node creates its own.
 */

import type { HoldingQueries, OffloadService } from "../../archive/archive.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { refusalIn } from "../../archive/bucket/errors.ts";
import type { ArchiveFile, BucketCopies } from "./bucket-copies.ts";
import type { FolderListing } from "./folder-listing.ts";
import type { RunningDeletions } from "./running-deletions.ts";
import type { WaitingDeletions } from "./waiting-deletions.ts";

/** Positions in the commit order; 0: nothing yet. */
export interface Progress {
  /** Epoch of that order. */
  readonly epoch: string;
  readonly sent: number;
  readonly deleted: number;
}

/** After a restore, the object of a withdrawn file may be the only copy of a later upload. */
export interface Postponements {
  /** @returns those whose objects must stay for now */
  postpone(hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>;
  /** Passes on those that need not stay any longer. */
  release(remove: (hashes: readonly string[]) => Promise<void>): Promise<void>;
}

export interface FollowDeps {
  readonly postponements?: Postponements | undefined;
  readonly waiting?: Pick<WaitingDeletions, "admit" | "release" | "refuse" | "retry">;
  readonly running: Pick<RunningDeletions, "begin" | "watch">;
  readonly listing?: FolderListing | undefined;
  readonly offloads: Pick<OffloadService, "epoch" | "filesAfter" | "withdrawnAfter" | "markOf" | "offload">;
  readonly holdings: Pick<HoldingQueries, "filesOf">;
  readonly copies: Pick<BucketCopies, "keyOf" | "ensure" | "checked" | "find" | "delete">;
  /** Also notes whether deletions are waiting. Durable when it returns. */
  readonly remember: (progress: Progress) => Promise<void>;
  /** Sending all files of an archive may take days. Meanwhile others are withdrawn, and the volume needs room. */
  readonly isTimeUp: () => boolean;
}

const FILES_PER_STEP = 64;

/**
 * @returns the new position, which is before the end if time ran out
 * @throws what the bucket, the index and the volume throw; the next call resumes there
 */
export async function followCommits(deps: FollowDeps, before: Progress, signal: AbortSignal): Promise<Progress> {
  const epoch = await deps.offloads.epoch(signal);
  const begun = before.epoch === epoch ? before : { epoch, sent: 0, deleted: 0 };
  const admit = async (hashes: readonly string[]) => (await deps.waiting?.admit(hashes, signal)) ?? hashes;
  await deps.postponements?.release(async (hashes) => {
    await deleteUnused(deps, hashes, admit, signal);
    // Some may be waiting now, which must be on the volume before their postponement is not.
    await deps.remember(begun);
  });
  const progress = await deleteWithdrawn(deps, begun, admit, signal);
  await deps.waiting?.release((hashes) => deleteUnused(deps, hashes, async (due) => due, signal), signal);
  await deps.waiting?.retry((hashes) => deleteUnused(deps, hashes, admit, signal));
  return sendNew(deps, progress, signal);
}

/**
 * Deletes the objects that have returned after their deletion, among the files that were withdrawn in a range of the commit order.
 * The service may carry out an upload that got no response long after its repetition has succeeded.
 */
export async function deleteReturned(
  deps: FollowDeps,
  after: number,
  upTo: number,
  signal: AbortSignal,
): Promise<void> {
  const choose: Choice = async (unused) => {
    const present: string[] = [];
    await copyConcurrently(unused, async (hash) => {
      if ((await deps.copies.find(hash, signal)) !== undefined) present.push(hash);
    });
    return (await deps.waiting?.admit(present, signal)) ?? present;
  };
  for (let from = after; from < upTo;) {
    const withdrawn = await deps.offloads.withdrawnAfter(from, FILES_PER_STEP, signal);
    const hashes = new Set(withdrawn.flatMap(({ hash, sequence }) => (sequence <= upTo ? hash : [])));
    await deleteUnused(deps, [...hashes], choose, signal);
    from = withdrawn.at(-1)?.sequence ?? upTo;
  }
}

/** Chooses the objects to delete now, among those of files that no collection holds. */
type Choice = (unused: readonly string[]) => Promise<readonly string[]>;

async function deleteWithdrawn(deps: FollowDeps, before: Progress, admit: Choice, signal: AbortSignal) {
  const { offloads, listing, remember } = deps;
  for (let progress = before; ;) {
    const withdrawn = await offloads.withdrawnAfter(progress.deleted, FILES_PER_STEP, signal);
    const last = withdrawn.at(-1);
    if (last === undefined) return progress;
    const hashes = [...new Set(withdrawn.map(({ hash }) => hash))];
    const mayExist = (hash: string) => listing === undefined || last.sequence > listing.upTo || listing.sizes.has(hash);
    await deleteUnused(deps, hashes, (unused) => admit(unused.filter(mayExist)), signal);
    progress = { ...progress, deleted: last.sequence };
    await remember(progress);
  }
}

async function deleteUnused(
  { holdings, copies, postponements, running, waiting }: FollowDeps,
  all: readonly string[],
  choose: Choice,
  signal: AbortSignal,
): Promise<void> {
  for (let at = 0; at < all.length; at += FILES_PER_STEP) {
    const hashes = all.slice(at, at + FILES_PER_STEP);
    using _chosen = running.begin(hashes);
    const spared = await postponements?.postpone(hashes, signal);
    const held = new Set((await holdings.filesOf(hashes, signal)).map(({ hash }) => hash));
    const gone = hashes.filter((hash) => !held.has(hash) && !spared?.has(hash));
    await copyConcurrently(await choose(gone), (hash) =>
      running.watch(hash, copies.delete(hash, signal)).catch((error: unknown) => {
        const reason = refusalIn(error);
        if (waiting === undefined || reason === undefined) throw error;
        waiting.refuse(hash, reason);
      }),
    );
  }
}

async function sendNew(deps: FollowDeps, before: Progress, signal: AbortSignal): Promise<Progress> {
  const { offloads, remember, isTimeUp } = deps;
  for (let progress = before; ;) {
    const files = await offloads.filesAfter(progress.sent, FILES_PER_STEP, signal);
    if (files.length === 0) return progress;
    let { sent } = progress;
    const begun = (sequence: number): void => {
      sent = sequence;
    };
    await copyConcurrently(untilTimeIsUp(files, begun, isTimeUp), (file) => send(deps, file, signal));
    progress = { ...progress, sent };
    await remember(progress);
    if (isTimeUp()) return progress;
  }
}

/** Yields each file once, although several collections may hold it, and always yields at least one. */
function* untilTimeIsUp<F extends ArchiveFile & { readonly sequence: number }>(
  files: readonly F[],
  begun: (sequence: number) => void,
  isTimeUp: () => boolean,
): Generator<F, void> {
  const given = new Set<string>();
  for (const file of files) {
    begun(file.sequence);
    if (given.has(file.hash)) continue;
    given.add(file.hash);
    yield file;
    if (isTimeUp()) return;
  }
}

async function send(
  { offloads, copies, listing }: FollowDeps,
  file: ArchiveFile & { readonly sequence: number },
  signal: AbortSignal,
): Promise<void> {
  const mark = await offloads.markOf(file.hash);
  if (mark === undefined || mark.key === copies.keyOf(file.hash)) {
    const isListed =
      listing !== undefined && file.sequence <= listing.upTo && listing.sizes.get(file.hash) === file.size;
    if (!isListed) await copies.ensure(file, signal);
    return;
  }
  const own = await copies.checked(file, signal);
  if (own !== undefined) await offloads.offload(file.hash, own);
}
