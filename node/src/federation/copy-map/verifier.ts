/**
 * Checks this archive's copies against their hashes: all files of a collection on request, those that failed the audit of
 * another holder, and those whose verification is about to expire. What is found damaged goes on the list of damaged
 * files, from which it is repaired.
 */

import { readingRate } from "../../archive/integrity/fixity-pass.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { Throttle } from "../../platform/limits/throttle.ts";
import { delayUntil, ReconcileQueue, type Requeue } from "../../platform/scheduling/reconcile-queue.ts";
import { COPY_LISTS, type Verification } from "../../protocol/copy-lists.ts";
import { isClaim, markAt, OWN_SLOT } from "./counting.ts";
import type { MappedCollection } from "./mapped-collection.ts";
import type { CopyMapParts } from "./parts.ts";
import { VALID_MS } from "./plan.ts";
import type { OwnFiles, SizedFile } from "./store/calls.ts";

const MIB = 1024 ** 2;
const REQUESTED_BYTES_PER_SECOND = 128 * MIB;
const PAGE = 200;
const RENEWAL_MS = 3_600_000;
const NEVER = Number.POSITIVE_INFINITY;
const PROGRESS_MS = 1_000;
/** The fixity pass normally comes first, but it only samples files in a bucket. */
const RENEW_AFTER_MS = VALID_MS - 7 * DAY_MS;
/** If all files are due at once, they are read within this time, and thus before their verifications expire. */
const RENEW_WITHIN_MS = 6 * DAY_MS;

/**
 * How long after a run the next one waits if a peer requests it. Peers can thus use a fifth of the time at most, and read
 * 4 MiB/s on average, except that a collection of any size can be verified once a week. Pure.
 */
export function pauseAfterMs(durationMs: number, bytes: number): number {
  return Math.min(7 * DAY_MS, Math.max(4 * durationMs, (bytes / (4 * MIB)) * 1_000));
}

export interface VerifierParts extends Pick<CopyMapParts, "stored" | "nodeId" | "nowMs" | "monotonicMs" | "logger"> {
  readonly mapped: ReadonlyMap<string, MappedCollection>;
  /** Resolves once the own list shows all results so far. */
  readonly refresh: () => Promise<void>;
  readonly signal: AbortSignal;
}

interface Job {
  /** Monotonic. */
  readonly dueMs: (collection: MappedCollection) => number;
  readonly run: (collection: MappedCollection) => Promise<void>;
}

export class Verifier {
  readonly #parts: VerifierParts;
  /** The monotonic time from which each requested run may start. */
  readonly #waiting = new WeakMap<MappedCollection, number>();
  readonly #pausedUntilMs = new WeakMap<MappedCollection, number>();
  /** The disputed files that have been checked, and when further ones may be. */
  readonly #disputes = new WeakMap<MappedCollection, { checked: ReadonlySet<string>; readonly untilMs: number }>();
  readonly #renewedMs = new WeakMap<MappedCollection, number>();
  /** The keys of the queue. Each reads one collection at a time. */
  readonly #jobs = new Map<string, Job>([
    ["requests", { dueMs: (one) => this.#waiting.get(one) ?? NEVER, run: (one) => this.#runRequested(one) }],
    ["disputes", { dueMs: (one) => this.#disputesDueMs(one), run: (one) => this.#checkDisputed(one) }],
    ["renewals", { dueMs: (one) => this.#renewalDueMs(one), run: (one) => this.#renew(one) }],
  ]);
  readonly queue = new ReconcileQueue({
    keys: () => this.#jobs.keys(),
    reconcile: (key, signal) => this.#reconcile(this.#jobs.get(key) as Job, signal),
    onError: (err) => this.#parts.logger.error({ err }, "could not verify a collection"),
  });

  constructor(parts: VerifierParts) {
    this.#parts = parts;
  }

  /** A request joins a run that is waiting or running. That of a user ends the wait for the limit. */
  request(collection: MappedCollection, by: "user" | "peer"): Verification {
    const { nowMs, monotonicMs } = this.#parts;
    const { verification } = collection;
    const isWaiting = verification?.state === "waiting";
    if (verification?.state === "running" || (isWaiting && by === "peer")) return verification;
    const startMs = by === "user" ? 0 : (this.#pausedUntilMs.get(collection) ?? 0);
    const waitMs = Math.ceil(startMs - monotonicMs());
    const counts = { checked_files: 0, checked_bytes: 0, total_files: 0, total_bytes: 0, damaged_files: 0 };
    const requested: Verification = {
      state: "waiting",
      requested_at: nowMs(),
      ...(waitMs > 0 && { starts_at: nowMs() + waitMs }),
      ...counts,
    };
    this.#waiting.set(collection, startMs);
    collection.verification = requested;
    return requested;
  }

  /** Adds the jobs that the collection needs. */
  follow(collection: MappedCollection): void {
    for (const [key, { dueMs }] of this.#jobs) this.queue.add(key, dueMs(collection) - this.#parts.monotonicMs());
  }

  async #reconcile({ dueMs, run }: Job, signal: AbortSignal): Promise<Requeue> {
    const { mapped, monotonicMs } = this.#parts;
    const nowMs = monotonicMs();
    const ready = [...mapped.values()].filter(({ isReady }) => isReady);
    const due = ready.filter((collection) => dueMs(collection) <= nowMs);
    for (const collection of due) if (!collection.isRemoved && !signal.aborted) await run(collection);
    return due.length > 0 ? 0 : delayUntil(ready.map(dueMs), nowMs);
  }

  /** Never fails. */
  async #runRequested(collection: MappedCollection): Promise<void> {
    const { nowMs, monotonicMs, logger, signal } = this.#parts;
    this.#waiting.delete(collection);
    const { starts_at: _startsAt, ...requested } = collection.verification ?? this.request(collection, "user");
    const progress: Verification = { ...requested, state: "running" };
    collection.verification = { ...progress };
    const beganMs = monotonicMs();
    const isComplete = await this.#verifyAll(collection, progress).catch((error: unknown) => {
      if (!signal.aborted) logger.error({ err: error, collection: collection.name }, "could not verify a collection");
      return false;
    });
    this.#pausedUntilMs.set(collection, monotonicMs() + pauseAfterMs(monotonicMs() - beganMs, progress.checked_bytes));
    collection.verification = { ...progress, state: isComplete ? "done" : "failed", finished_at: nowMs() };
  }

  /** Disputes are checked within the limit for the requests of peers. */
  #disputesDueMs(collection: MappedCollection): number {
    return this.#uncheckedDisputes(collection).length === 0 ? NEVER : (this.#disputes.get(collection)?.untilMs ?? 0);
  }

  /** A file is checked once for each dispute. */
  #uncheckedDisputes(collection: MappedCollection): readonly string[] {
    const disputed = collection.disputedAt(this.#parts.nodeId());
    const earlier = this.#disputes.get(collection);
    if (earlier === undefined) return disputed;
    earlier.checked = new Set(disputed.filter((hash) => earlier.checked.has(hash)));
    return disputed.filter((hash) => !earlier.checked.has(hash));
  }

  async #checkDisputed(collection: MappedCollection): Promise<void> {
    const { monotonicMs } = this.#parts;
    const beganMs = monotonicMs();
    const throttle = new Throttle(() => REQUESTED_BYTES_PER_SECOND, monotonicMs);
    const hashes = this.#uncheckedDisputes(collection).slice(0, COPY_LISTS.disputedFiles);
    const listed = await collection.call("find", { collection: collection.name, hashes });
    const files = listed.filter(({ pattern }) => isClaim(markAt(pattern, OWN_SLOT)));
    for (const file of files) await this.#check(file, throttle);
    const bytes = files.reduce((sum, { size }) => sum + size, 0);
    this.#disputes.set(collection, {
      checked: new Set([...(this.#disputes.get(collection)?.checked ?? []), ...hashes]),
      untilMs: monotonicMs() + pauseAfterMs(monotonicMs() - beganMs, bytes),
    });
  }

  /** Verifications are renewed only where someone relies on them, because reading from a bucket costs money. */
  #renewalDueMs(collection: MappedCollection): number {
    if (collection.wanted === undefined && collection.plan.mirrors.length === 0) return NEVER;
    return (this.#renewedMs.get(collection) ?? -RENEWAL_MS) + RENEWAL_MS;
  }

  /** Verifies the files whose verification has expired or is about to. Never fails. */
  async #renew(collection: MappedCollection): Promise<void> {
    const { logger, signal, monotonicMs } = this.#parts;
    this.#renewedMs.set(collection, monotonicMs());
    await this.#renewAll(collection).catch((error: unknown) => {
      if (!signal.aborted) logger.error({ err: error, collection: collection.name }, "could not verify a collection");
    });
  }

  /** Files that cannot be checked stay due. They are skipped, and end the pass if there are many. */
  async #renewAll({ name, call }: MappedCollection): Promise<void> {
    const { stored, nowMs, monotonicMs, refresh, signal } = this.#parts;
    const query = { collection: name, beforeMs: nowMs() - RENEW_AFTER_MS, limit: PAGE };
    for (let tried = new Set<string>(); ;) {
      const due = await call("due", query);
      const untried = due.filter(({ hash }) => !tried.has(hash));
      if (untried.length === 0) return;
      const bytesPerSecond = readingRate((await stored.total(signal)).bytes, RENEW_WITHIN_MS);
      const throttle = new Throttle(() => bytesPerSecond, monotonicMs);
      for (const file of untried) await this.#check(file, throttle);
      await refresh();
      tried = new Set(due.map(({ hash }) => hash));
    }
  }

  /** @returns false if some file could not be checked */
  async #verifyAll(collection: MappedCollection, progress: Verification): Promise<boolean> {
    const { monotonicMs, refresh } = this.#parts;
    const throttle = new Throttle(() => REQUESTED_BYTES_PER_SECOND, monotonicMs);
    await refresh();
    const total = await collection.call("ownTotal", { collection: collection.name });
    let [isComplete, shownMs] = [true, Number.NEGATIVE_INFINITY];
    for await (const file of ownFilesOf(collection)) {
      const isIntact = await this.#check(file, throttle);
      isComplete &&= isIntact !== undefined;
      progress.damaged_files += Number(isIntact === false);
      progress.checked_files += 1;
      progress.checked_bytes += file.size;
      progress.total_files = Math.max(total.files, progress.checked_files);
      progress.total_bytes = Math.max(total.bytes, progress.checked_bytes);
      if (monotonicMs() - shownMs < PROGRESS_MS) continue;
      shownMs = monotonicMs();
      collection.verification = { ...progress };
    }
    await refresh();
    return isComplete;
  }

  /** @returns `undefined` if the failure says nothing about the file @throws the signal's reason */
  async #check({ hash, size }: SizedFile, throttle: Throttle): Promise<boolean | undefined> {
    const { stored, logger, signal } = this.#parts;
    const checked = stored.check(hash, signal, true).catch((error: unknown) => {
      signal.throwIfAborted();
      logger.error({ err: error, hash }, "a stored file cannot be checked");
      return undefined;
    });
    // The time of the reading counts towards the wait.
    const [isIntact] = await Promise.all([checked, throttle.pass(size, signal)]);
    return isIntact;
  }
}

async function* ownFilesOf({ name, call }: MappedCollection): AsyncGenerator<SizedFile, void> {
  for (let after: number | undefined = 0; after !== undefined;) {
    const page: OwnFiles = await call("ownFiles", { collection: name, after, limit: PAGE });
    yield* page.files;
    after = page.next;
  }
}
