/** The collections whose files are being copied back from backups, or by the sync component from their mirrors. */

import Type, { type Static } from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { CachedEdits, Edit, NewEdit } from "../../../archive/edits/edits.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { type Cause, readCause } from "../../../archive/history/withdrawal-cause.ts";
import type { BackupSource } from "../../../archive/trash-and-expiry/backup-source.ts";
import { latestVersions } from "../../../archive/withdrawals/replacements.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { isAmong, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { MISSING_REASONS } from "../../../contract/reports/federation-reports.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { ReconcileQueue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { FetchOutcome } from "../../sync/download/reported-files.ts";
import type { MirrorSource } from "../../sync/mirrors/mirror-source.ts";
import type { Sync } from "../../sync/sync.ts";
import { WITHOUT_WAITING } from "../follow/stored-files.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { absentFiles } from "./feed-files.ts";

const KIND = "collection-restore";
const StoredSchema = Type.Object({
  sources: Type.Array(Type.Object({ peer: Type.String(), collection: Type.String() })),
  /** Holders and custodians of the restored record that nobody has trusted here yet. */
  awaited: Type.Array(Type.String()),
  isCopying: Type.Boolean(),
  /** Its deletion was undone, so it also waits for the files that count as freed. */
  isUndeleted: Type.Optional(Type.Boolean()),
  /** Files that an administrator has named, and that are not back yet. */
  files: Type.Optional(Type.Array(Type.String())),
  /** Those of them that were withdrawn. The others were only lost or freed, and their holders must keep them. */
  withdrawn: Type.Optional(Type.Array(Type.String())),
  /** The cause of each of those, in the same order. Without one, it was a takedown. */
  causes: Type.Optional(Type.Array(Type.String())),
  /** The number of files that were found in backups. Absent once they are back. */
  backedUp: Type.Optional(Type.Integer()),
});
export type Returning = Static<typeof StoredSchema>;
const isStored = lazyValidator(StoredSchema);
const CHECK_MS = 1_000;
/** Without a new file for this long, a restore reports a problem. It still goes on. */
const STALLED_MS = 10_000;
/** The same while the list of a holder has not been read yet. */
const PENDING_MS = 60_000;
/** Each attempt downloads the damaged files again. */
const BACKUP_RETRY_MS = { unreachable: 60_000, damaged: 3_600_000 };

/** Since the stored value last changed. Times are those of `performance.now`. */
interface Progress {
  /** The number of blocks of a feed whose files are all back. */
  complete?: { readonly feed: FeedState; readonly blocks: number };
  /** The number of files here, and since when. -1 before the first check. */
  held: number;
  sinceMs: number;
  nextFetchMs: number;
  backupFailure?:
    | { readonly problem: string; readonly files: readonly string[]; readonly retryAtMs: number }
    | undefined;
  copyProblem?: string | undefined;
  fetchProblem?: string | undefined;
}

export interface ReturningParts {
  readonly services: Pick<
    ArchiveServices,
    "edits" | "holdings" | "settings" | "peerMarks" | "collections" | "history" | "withdrawals"
  >;
  readonly backups: BackupSource;
  readonly sync: Pick<Sync, "mirrors" | "fetchReported">;
  readonly nameOf: (nodeId: string) => string;
  readonly store: RecordStore;
  readonly nodeId: () => PresentNodeId;
  readonly current: PresentId;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly changes: Pick<AuditLogService, "record">;
  readonly failed: (error: unknown) => void;
}

export const returningEdit = (collection: string, value: Returning | null): NewEdit => ({
  kind: KIND,
  key: collection,
  value,
  collection: "",
  author: "",
});

export const awaitsFiles = ({ isCopying, files = [], backedUp }: Partial<Returning>): boolean =>
  isCopying === true || files.length > 0 || backedUp !== undefined;

const isLacking = ({ isHeld, mayCopyHere }: KnownFile): boolean => mayCopyHere && !isHeld;

const causesIn = ({ withdrawn = [], causes = [] }: Partial<Returning>): readonly (readonly [string, Cause])[] =>
  // An earlier release shortens only the list of files.
  withdrawn.map((hash, at) => [hash, readCause(causes.length === withdrawn.length ? causes[at] : undefined)]);

const storedCauses = (causes: ReadonlyMap<string, Cause>) => ({
  withdrawn: [...causes.keys()],
  causes: [...causes.values()],
});

/** Adds files that an administrator has named. Pure. */
export function withNamedFiles(
  running: Returning | undefined,
  sources: Returning["sources"],
  named: readonly KnownFile[],
) {
  const before: Returning = running ?? { sources: [], awaited: [], isCopying: false };
  const causes = new Map(causesIn(before));
  // A replacement cannot be repeated without its successor.
  for (const { hash, cause, mayCopyHere } of named)
    if (!mayCopyHere) causes.set(hash, cause === "replaced" ? "takedown" : readCause(cause));
  return {
    ...before,
    sources: [...sources, ...before.sources.filter(({ peer }) => !sources.some((one) => one.peer === peer))],
    files: [...new Set([...(before.files ?? []), ...named.map(({ hash }) => hash)])],
    ...storedCauses(causes),
  };
}

export class ReturningFiles implements MirrorSource {
  readonly #parts: ReturningParts;
  readonly #cached: CachedEdits;
  readonly #queue: ReconcileQueue;
  readonly #givenUp = new Set<string>();
  readonly #progress = new WeakMap<Edit, Progress>();

  /** @param parts - of an archive that has not started */
  constructor(parts: ReturningParts) {
    this.#parts = parts;
    this.#cached = parts.services.edits.cached(KIND);
    this.#cached.onChange((changed) => {
      for (const { key, value } of changed) if (value !== null) this.#givenUp.delete(key);
    });
    parts.backups.guard.holdWhile(() => this.all().some(({ backedUp }) => backedUp !== undefined));
    this.#queue = new ReconcileQueue({
      keys: () => this.all().map(({ collection }) => collection),
      reconcile: async (collection, signal) => {
        if (this.of(collection) !== undefined) await this.#check(collection, signal);
        return this.of(collection) && CHECK_MS;
      },
      onError: parts.failed,
    });
  }

  /** With the ids that the holders have now. Those of the record stay stored, because a move can be overruled. */
  all(): readonly (Returning & { readonly collection: string })[] {
    return this.#cached.all().flatMap(({ key: collection }) => {
      const returning = this.of(collection);
      return returning === undefined ? [] : { ...returning, collection };
    });
  }

  of(collection: string): Returning | undefined {
    const value = this.#cached.get(collection)?.value;
    const exists = this.#parts.services.settings.get("collections", collection) !== undefined;
    return exists && isStored(value) ? this.#withPresentIds(value) : undefined;
  }

  #withPresentIds(stored: Returning): Returning {
    const { current } = this.#parts;
    const sources = new Map(stored.sources.map(({ peer, collection }) => [current(peer), collection]));
    return {
      ...stored,
      sources: Array.from(sources, ([peer, collection]) => ({ peer, collection })),
      awaited: stored.awaited.map((id) => current(id)),
    };
  }

  /** Whether an administrator has ended its last restore or withdrawn a file of it, since this process began. */
  isGivenUp(collection: string): boolean {
    return this.#givenUp.has(collection);
  }

  /** Why files of a collection do not come back. */
  problemOf(collection: string): string | undefined {
    const stored = this.#cached.get(collection);
    const { copyProblem, fetchProblem, backupFailure } = (stored && this.#progress.get(stored)) ?? {};
    const remedy = `wait, or give them up with archive-node collection end-restore ${collection}`;
    const ofHolders = copyProblem ?? fetchProblem;
    const { sources = [], isCopying, files = [] } = this.of(collection) ?? {};
    const hasHolders = sources.length > 0;
    // Holders may still send what the backups could not.
    if (hasHolders && ofHolders === undefined && (isCopying || files.length > 0)) return undefined;
    const problem = hasHolders
      ? [backupFailure?.problem, ofHolders].filter(Boolean).join("; ")
      : (backupFailure?.problem ?? ofHolders);
    return problem ? `${problem}; ${remedy}` : undefined;
  }

  /** Without waiting for the next attempt. */
  retryBackups(collection: string): void {
    const stored = this.#cached.get(collection);
    if (stored !== undefined) this.#progressOf(stored).backupFailure = undefined;
  }

  /** The first recovery after a deletion that has one. The reasons change with each attempt, so they are left out. */
  problem(): string | undefined {
    const recoveries = this.all().filter(({ isUndeleted, files = [] }) => isUndeleted === true || files.length > 0);
    const name = recoveries.find(({ collection }) => this.problemOf(collection) !== undefined)?.collection;
    return name && `collection "${name}": some files do not come back; archive-node collection restores says why`;
  }

  /** Such a peer stays in the records. Otherwise a rebuild would close the copies of all holders that it has not met. */
  isAwaited(nodeId: string): boolean {
    return this.all().some(({ awaited }) => awaited.includes(nodeId)) && !this.#isBlocked(nodeId);
  }

  #isBlocked(nodeId: string): boolean {
    return isAmong(this.#parts.services.peerMarks.blocked, this.#parts.current)(nodeId);
  }

  readonly plans: MirrorSource["plans"] = () =>
    this.all().flatMap(({ collection, sources, isCopying }) =>
      isCopying ? { collection, owner: this.#parts.nodeId(), sources } : [],
    );

  readonly onChange: MirrorSource["onChange"] = (listener) => {
    this.#cached.onChange(listener);
    this.#parts.store.onChange(() => {
      if (this.#cached.all().length > 0) listener();
    });
  };

  readonly versionOf: MirrorSource["versionOf"] = (collection) => this.#parts.store.own(collection)?.version;

  /** With the replaced files whose latest version is not back. No holder may have received that. */
  readonly signedFiles: MirrorSource["signedFiles"] = async (collection, hashes, signal) => {
    const { store, services } = this.#parts;
    const feed = await store.feed(ownRef(collection), signal);
    const latest = latestVersions(feed.replacements, hashes);
    const held = await services.holdings.heldOf(collection, [...latest.values()], signal);
    const isNeeded = (longest: string | undefined) =>
      longest !== undefined && feed.isCurrent(longest) && !held.has(longest);
    return new Set(
      hashes.filter((hash) => feed.isCurrent(hash) || (feed.isListed(hash) && isNeeded(latest.get(hash)))),
    );
  };

  /** Gives up the files that are still missing, and the holders that are not trusted. @returns whether there were any */
  async end(collection: string): Promise<boolean> {
    const { services } = this.#parts;
    const stored = this.#cached.get(collection)?.value;
    if (stored === undefined) return false;
    this.#givenUp.add(collection);
    for (const [hash, cause] of causesIn(isStored(stored) ? stored : {}))
      await services.withdrawals.withdraw(collection, hash, WITHOUT_WAITING, { cause, unlessHeld: true });
    await services.edits.write(returningEdit(collection, null));
    return true;
  }

  /** From now on, each restore ends when its files are back. */
  start(): void {
    const changed = () => {
      for (const { collection } of this.all()) this.#queue.add(collection, CHECK_MS);
    };
    this.#cached.onChange(changed);
    this.#parts.services.settings.onChange("collections", changed);
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  async #check(collection: string, signal: AbortSignal): Promise<void> {
    const { isTrusted, current } = this.#parts;
    const stored = this.#cached.get(collection);
    if (!isStored(stored?.value)) return;
    const before = stored.value;
    const progress = this.#progressOf(stored);
    const { backedUp: _copied, ...withoutBackups } = before;
    const hasCopied = await this.#copyBackedUp(collection, before, progress, signal);
    const files = await this.#fetchNamed(collection, this.#withPresentIds(before), progress, signal);
    const isCopying = before.isCopying && !(await this.#isComplete(collection, before, progress, signal));
    const awaited = before.awaited.filter((id) => !isTrusted(current(id)) && !this.#isBlocked(id));
    const hasProgress = hasCopied || isCopying !== before.isCopying || files.length !== (before.files?.length ?? 0);
    if ((!hasProgress && awaited.length === before.awaited.length) || this.#cached.get(collection) !== stored) return;
    const withdrawn = storedCauses(new Map(causesIn(before).filter(([hash]) => files.includes(hash))));
    const after = { ...(hasCopied ? withoutBackups : before), awaited, isCopying, files, ...withdrawn };
    const areBack = !awaitsFiles(after);
    await this.#saveProgress(collection, areBack && awaited.length === 0 ? null : after);
    if (hasProgress && areBack) await this.#recordEnd(collection, before);
  }

  /** @returns whether the backups have just done their part */
  async #copyBackedUp(
    collection: string,
    returning: Returning,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { backups, store } = this.#parts;
    const { isCopying, files = [], backedUp } = returning;
    if (backedUp === undefined) return false;
    const last = progress.backupFailure;
    const isPaused = last !== undefined && performance.now() < last.retryAtMs;
    if (isPaused && (await this.#lacking(collection, last.files.slice(0, 1), signal)).length > 0) return false;
    const hashes = await this.#lacking(collection, await this.#readmitted(collection, returning, signal), signal);
    const fail = (problem: string, failed: readonly string[], delayMs: number): false => {
      progress.backupFailure = { problem, files: failed, retryAtMs: performance.now() + delayMs };
      return false;
    };
    if (hashes.length === 0) return true;
    try {
      const isWanted = () => this.of(collection) !== undefined;
      const feed = await store.feed(ownRef(collection), signal);
      const isForHolders = (hash: string) =>
        files.includes(hash) ? feed.isListed(hash) : isCopying && feed.isCurrent(hash);
      const all = await backups.copy({ collection, hashes, isWanted }, signal);
      const failed = [...all].flatMap(([hash, why]) => (why === "missing" && isForHolders(hash) ? [] : hash));
      if (!isWanted()) return false;
      const problem = `files that are damaged or missing in the backups: ${failed.length}, such as ${failed[0]}`;
      return failed.length === 0 || fail(problem, failed, BACKUP_RETRY_MS.damaged);
    } catch (error) {
      signal.throwIfAborted();
      return fail(`cannot copy files from the backups: ${messageOf(error)}`, hashes, BACKUP_RETRY_MS.unreachable);
    }
  }

  async #readmitted(collection: string, { isUndeleted, files = [] }: Returning, signal: AbortSignal) {
    const hashes = [...files];
    if (isUndeleted)
      for await (const hash of this.#parts.services.history.freedFiles(collection, signal)) hashes.push(hash);
    return hashes;
  }

  async #lacking(collection: string, hashes: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const states = await this.#parts.services.history.states(collection, hashes, signal);
    return [...states.values()].filter(isLacking).map(({ hash }) => hash);
  }

  /** Unlike a new request, it does not make up for a file that was given up. */
  async #saveProgress(collection: string, value: Returning | null): Promise<void> {
    const isGivenUp = this.#givenUp.has(collection);
    await this.#parts.services.edits.write(returningEdit(collection, value));
    if (isGivenUp) this.#givenUp.add(collection);
  }

  #progressOf(stored: Edit): Progress {
    const progress = this.#progress.get(stored) ?? { held: -1, sinceMs: 0, nextFetchMs: 0 };
    this.#progress.set(stored, progress);
    return progress;
  }

  async #recordEnd(collection: string, { isCopying }: Returning): Promise<void> {
    if (this.#givenUp.has(collection)) return;
    const subject = `${isCopying ? "all" : "the recovered"} files of ${collection} are back`;
    await this.#parts.changes.record("", { action: "change-collection", collection, subject });
  }

  /** Holders list no withdrawn file, so each is asked for it. @returns the files that are still wanted */
  async #fetchNamed(
    collection: string,
    { files = [], sources }: Returning,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<string[]> {
    if (performance.now() < progress.nextFetchMs) return files;
    const problems = new Map<string, string | undefined>();
    const states = [...(await this.#parts.services.history.states(collection, files, signal)).values()];
    if (states.some(({ mayCopyHere }) => !mayCopyHere)) this.#givenUp.add(collection);
    for (const { hash } of states.filter(isLacking)) {
      const { kind, reasons } = await this.#fetchFile(collection, hash, sources, signal);
      if (kind === "failed") problems.set(hash, `no holder has sent the file ${hash} (${reasons.join("; ")})`);
      if (kind === "withdrawn") this.#givenUp.add(collection);
      if (kind === "later") problems.set(hash, undefined);
    }
    const [first] = [...problems.values()].filter((problem) => problem !== undefined);
    progress.fetchProblem = first && `files that are not back: ${problems.size}; ${first}`;
    progress.nextFetchMs = performance.now() + STALLED_MS;
    return [...problems.keys()];
  }

  async #fetchFile(
    collection: string,
    hash: string,
    sources: Returning["sources"],
    signal: AbortSignal,
  ): Promise<{ readonly kind: FetchOutcome["kind"]; readonly reasons: readonly string[] }> {
    const { sync, nameOf } = this.#parts;
    const mayStore = () => this.of(collection) !== undefined;
    const request = { collection, hash, size: Number.POSITIVE_INFINITY, isRecovered: true, mayStore };
    const reasons: string[] = [];
    for (const { peer } of sources) {
      const outcome = await sync.fetchReported({ ...request, peer }, signal);
      if (outcome.kind !== "failed") return { kind: outcome.kind, reasons };
      reasons.push(`${nameOf(peer)}: ${messageOf(outcome.error)}`);
    }
    return { kind: "failed", reasons };
  }

  async #isComplete(
    collection: string,
    { isUndeleted }: Returning,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<boolean> {
    const feed = await this.#parts.store.feed(ownRef(collection), signal);
    let block = progress.complete?.feed === feed ? progress.complete.blocks : 0;
    for await (const absent of absentFiles(this.#parts, collection, feed, signal, block)) {
      const missing = absent.find(({ cause, mayCopyHere }) => (isUndeleted ? mayCopyHere : cause === undefined))?.hash;
      if (missing !== undefined) {
        await this.#noteMissing(collection, missing, progress);
        return false;
      }
      block += 1;
      progress.complete = { feed, blocks: block };
    }
    return true;
  }

  async #noteMissing(collection: string, example: string, progress: Progress): Promise<void> {
    const { services, sync, nameOf } = this.#parts;
    // After an earlier restore, the holders' lists have been read to their end.
    if (progress.held < 0) sync.mirrors.compare(collection);
    const held = (await services.collections.totals()).get(collection)?.files ?? 0;
    const { sources = [] } = (await sync.mirrors.filesOf(collection)) ?? {};
    const isAny = (wanted: string) => sources.some(({ state }) => state === wanted);
    if (held !== progress.held || isAny("Syncing")) Object.assign(progress, { held, sinceMs: performance.now() });
    const isStalled = performance.now() - progress.sinceMs > (isAny("Pending") ? PENDING_MS : STALLED_MS);
    const reasons = sources.map(({ peer, state, reason }) => {
      const why = state === "Synced" ? "it has no further file" : MISSING_REASONS[reason ?? "holder-offline"];
      return `${nameOf(peer)}: ${why}`;
    });
    const problem = `some files are not back, such as ${example} (${reasons.join("; ") || "no holder is trusted"})`;
    progress.copyProblem = isStalled ? problem : undefined;
  }
}
