/**
 * Decides which waiting files are indexed next. Collections take turns, and each alternates between its oldest and its
 * newest files, so none starves. Small files that have just arrived may also interrupt other work.
 */
import type { Backlog, BlobFilter, WaitingBlob } from "./backlog.ts";
import type { IsOff } from "./backlog-state.ts";
import type { SourceBlob } from "./source.ts";

const MIB = 1024 ** 2;
/** The size of one turn, which is large enough for reading ahead to pay off. A larger file is a turn of its own. */
const TURN = { files: 500, bytes: 32 * MIB };
/** A file up to this size counts as small, because indexing it takes only seconds. */
export const SMALL_BYTES = 8 * MIB;
/** Each interruption commits twice, so a collection that keeps receiving files interrupts at most this often. */
const REST_MS = 10_000;
/** A new thread does not know which files have just arrived, so it treats this many of the last ones as new. */
const RECENT_FILES = 16;
/**
 * The orders in which new files are looked for. During an import into the same collection, an upload usually comes first in
 * one of them.
 */
const ARRIVAL_ORDERS = ["newest", "smallest", "lastCrawled"] as const;
const ARRIVALS_PER_ORDER = 64;

/** A backlog within these limits is indexed in the order of its arrival. */
const SHORT_BACKLOG = { files: 64, bytes: SMALL_BYTES };

const ANY = { after: 0, maxSize: Number.MAX_SAFE_INTEGER, withSources: true };

export interface ArrivalFilter extends Omit<BlobFilter, "collection" | "limit"> {
  readonly isOff: IsOff;
  readonly nowMs: number;
}

interface Arrivals {
  /** The files of the collection after this sequence number count as new. */
  readonly after: number;
  readonly restsUntilMs: number;
}

const bySequence = (one: WaitingBlob, other: WaitingBlob): number => one.sequence - other.sequence;

export class Turns {
  readonly #backlog: Backlog;
  /** By collection: the number of its last turn, and whether that had its oldest files. */
  readonly #last = new Map<string, { readonly turn: number; readonly wasOldest: boolean }>();
  #turn = 0;
  /** `undefined` until the files that were there at the start are listed. */
  #arrivals: Map<string, Arrivals> | undefined;

  constructor(backlog: Backlog) {
    this.#backlog = backlog;
  }

  /** Call it with each file that is added to the backlog. */
  noteArrival({ collection, sequence }: Pick<SourceBlob, "collection" | "sequence">): void {
    if (this.#arrivals?.has(collection) !== false) return;
    this.#arrivals.set(collection, { after: sequence - 1, restsUntilMs: 0 });
  }

  /** Call it when all files are listed. */
  noteListed(): void {
    if (this.#arrivals !== undefined) return;
    this.#arrivals = new Map();
    for (const blob of this.#backlog.last(RECENT_FILES).toReversed()) this.noteArrival(blob);
  }

  /** All files that wait, if they are few and small. */
  shortBacklog(isOff: IsOff): readonly WaitingBlob[] | undefined {
    const blobs: WaitingBlob[] = [];
    for (const collection of this.#backlog.collections.filter((name) => !isOff(name))) {
      blobs.push(...this.#backlog.select("oldest", { ...ANY, collection, limit: SHORT_BACKLOG.files + 1 }));
      if (blobs.length > SHORT_BACKLOG.files || blobs.reduce((sum, { size }) => sum + size, 0) > SHORT_BACKLOG.bytes)
        return undefined;
    }
    return blobs.sort(bySequence);
  }

  /** The files of the next turn, in the order of their arrival, in which originals usually precede their revisits. */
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
   * Groups of new files, the most urgent first. The caller may stop after any group. Collections that have not
   * interrupted yet come first, and among them the one whose files began to arrive last.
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
