/**
 * Decides which waiting files are added to the full-text index next. Collections take turns, and each alternates between its
 * oldest and its newest files, so that no collection or file waits forever. Small files that have just arrived may also
 * interrupt other work.
 */
import type { Backlog, BlobFilter, WaitingBlob } from "./backlog.ts";
import type { IsOff } from "./backlog-state.ts";
import type { SourceBlob } from "./source.ts";

const MIB = 1024 ** 2;
/**
 * How much of one collection is indexed before the next collection gets its turn. That is enough for reading files in
 * advance to pay off. A file above `bytes` takes a whole turn alone.
 */
const TURN = { files: 500, bytes: 32 * MIB };
/** A file up to this size counts as small, because indexing it takes only seconds. */
export const SMALL_BYTES = 8 * MIB;
/**
 * The new files of one collection interrupt other indexing at most once in this time, because each interruption costs two
 * commits.
 */
const REST_MS = 10_000;
/**
 * Newly arrived files may interrupt other indexing. An indexing thread that has just started does not know which files are
 * new, so it treats this many of the last waiting ones as new.
 */
const RECENT_FILES = 16;
/**
 * The sort orders by which newly arrived files are picked to be indexed ahead of others. There are three, so that a user's
 * upload is searchable soon even during a large import into the same collection: it is usually first in at least one of
 * them.
 */
const ARRIVAL_ORDERS = ["newest", "smallest", "lastCrawled"] as const;
const ARRIVALS_PER_ORDER = 64;

/**
 * If no more than this waits to be indexed, collections do not take turns, and all files are indexed in the order of their
 * arrival.
 */
const SHORT_BACKLOG = { files: 64, bytes: SMALL_BYTES };

const ANY = { after: 0, maxSize: Number.MAX_SAFE_INTEGER, withSources: true };

export interface ArrivalFilter extends Omit<BlobFilter, "collection" | "limit"> {
  readonly isOff: IsOff;
  readonly nowMs: number;
}

interface Arrivals {
  /** The collection's files after this sequence number count as newly arrived, so they may interrupt other indexing. */
  readonly after: number;
  readonly restsUntilMs: number;
}

const bySequence = (one: WaitingBlob, other: WaitingBlob): number => one.sequence - other.sequence;

export class Turns {
  readonly #backlog: Backlog;
  /**
   * For each collection: when it last had its turn to be indexed, as a value of the counter `#turn`, and whether that turn
   * took its oldest files or its newest.
   */
  readonly #last = new Map<string, { readonly turn: number; readonly wasOldest: boolean }>();
  #turn = 0;
  /**
   * For each collection, which of its files are new and when they may next interrupt other indexing. `undefined` until the
   * files that existed when the thread started are listed, so that these do not all count as new.
   */
  #arrivals: Map<string, Arrivals> | undefined;

  constructor(backlog: Backlog) {
    this.#backlog = backlog;
  }

  /** Call this for each file that is queued for indexing. It notes where the newly arrived files of the collection begin. */
  noteArrival({ collection, sequence }: Pick<SourceBlob, "collection" | "sequence">): void {
    if (this.#arrivals?.has(collection) !== false) return;
    this.#arrivals.set(collection, { after: sequence - 1, restsUntilMs: 0 });
  }

  /**
   * Call this once all files of the catalog are queued for indexing. Files that are queued after the first call count as
   * newly arrived, and so do the last few before it.
   */
  noteListed(): void {
    if (this.#arrivals !== undefined) return;
    this.#arrivals = new Map();
    for (const blob of this.#backlog.last(RECENT_FILES).toReversed()) this.noteArrival(blob);
  }

  /**
   * Returns all files that wait to be indexed, oldest first, if together they are within `SHORT_BACKLOG`; otherwise
   * `undefined`.
   */
  shortBacklog(isOff: IsOff): readonly WaitingBlob[] | undefined {
    const blobs: WaitingBlob[] = [];
    for (const collection of this.#backlog.collections.filter((name) => !isOff(name))) {
      blobs.push(...this.#backlog.select("oldest", { ...ANY, collection, limit: SHORT_BACKLOG.files + 1 }));
      if (blobs.length > SHORT_BACKLOG.files || blobs.reduce((sum, { size }) => sum + size, 0) > SHORT_BACKLOG.bytes)
        return undefined;
    }
    return blobs.sort(bySequence);
  }

  /**
   * Chooses the files to index next: an interrupted file if there is one, and otherwise usually some files of one
   * collection. They are sorted by arrival, because the capture to which a revisit refers then usually comes before the
   * revisit.
   */
  next(isOff: IsOff): readonly WaitingBlob[] {
    const begun = this.#backlog.begun().find(({ collection }) => !isOff(collection));
    if (begun !== undefined) return [begun];
    const all = this.shortBacklog(isOff);
    if (all !== undefined) return all;
    const waiting = new Set(this.#backlog.collections);
    for (const name of this.#last.keys()) if (!waiting.has(name)) this.#last.delete(name);
    const turnOf = (name: string): number => this.#last.get(name)?.turn ?? 0;
    const [collection] = [...waiting].filter((name) => !isOff(name)).sort((one, other) => turnOf(one) - turnOf(other));
    if (collection === undefined) return [];
    const isOldest = this.#last.get(collection)?.wasOldest !== true;
    this.#turn += 1;
    this.#last.set(collection, { turn: this.#turn, wasOldest: isOldest });
    const blobs = this.#backlog.select(isOldest ? "oldest" : "newest", { ...ANY, collection, limit: TURN.files });
    let bytes = 0;
    const fitting = blobs.filter(({ size }, at) => {
      bytes += size;
      return at === 0 || bytes <= TURN.bytes;
    });
    return fitting.sort(bySequence);
  }

  /**
   * Yields the newly arrived files that may interrupt other indexing, in small groups, the most urgent first. The caller may
   * stop after any group. Collections whose files have not interrupted yet come first, and among them the one whose files
   * began to arrive last.
   */
  *arrivals({ isOff, nowMs, ...filter }: ArrivalFilter): Generator<readonly WaitingBlob[], void> {
    const arrivals = this.#arrivals ?? new Map<string, Arrivals>();
    const due = [...arrivals]
      .filter(([collection, { restsUntilMs }]) => restsUntilMs <= nowMs && !isOff(collection))
      .sort(([, one], [, other]) => one.restsUntilMs - other.restsUntilMs || other.after - one.after);
    for (const [collection, { after }] of due) {
      if (this.#backlog.select("newest", { ...ANY, collection, after, limit: 1 }).length === 0) {
        arrivals.delete(collection);
        continue;
      }
      const wanted = { ...filter, collection, after: Math.max(after, filter.after), limit: ARRIVALS_PER_ORDER };
      const lists = ARRIVAL_ORDERS.map((order) => this.#backlog.select(order, wanted));
      const [newest = []] = lists;
      if (newest.length === 0) continue;
      arrivals.set(collection, { after, restsUntilMs: nowMs + REST_MS });
      yield* newest.map((_blob, at) => lists.flatMap((list) => list[at] ?? []));
    }
  }
}
