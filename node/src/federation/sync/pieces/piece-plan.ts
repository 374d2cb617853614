/**
 * Decides which pieces to request from which holder. Rare pieces come first, so that nodes downloading the same file
 * concurrently soon have different pieces to exchange. Pure except for the random numbers.
 */

/** Consecutive pieces. */
export interface Run {
  readonly first: number;
  readonly count: number;
}

export interface PlanOptions {
  /** Number of pieces in the file. */
  readonly count: number;
  /** Maximum pieces per request. */
  readonly maxPerRun: number;
  readonly random: () => number;
}

/** One byte per piece: 1 if present. */
export type PieceSet = Uint8Array;

/** Fraction of the pieces that may be requested from a second holder while the first request is still pending. */
const DUPLICATE_SHARE = 0.02;
/** Runs are kept short enough for each holder to get this many of the remaining ones. */
const RUNS_TO_COME = 4;

export class PiecePlan {
  readonly #options: PlanOptions;
  readonly #here: PieceSet;
  /** 1 for each piece that is neither downloaded nor requested. */
  readonly #open: Uint8Array;
  /** Holders with a pending request, by piece. */
  readonly #requested = new Map<number, string[]>();
  /** Pieces of slow requests. Each may be requested from one more holder. */
  readonly #late = new Set<number>();
  /** The pieces of each holder; `undefined` when it has all. */
  readonly #holders = new Map<string, PieceSet | undefined>();
  /** For each piece, the number of partial holders that have it. */
  readonly #copies: Uint16Array;
  #share: PieceSet | undefined;
  #remaining: number;
  #duplicatesLeft: number;

  /** @param here - pieces already downloaded */
  constructor(options: PlanOptions, here: PieceSet = new Uint8Array(options.count)) {
    this.#options = options;
    this.#here = here.slice();
    this.#open = this.#here.map((isHere) => 1 - isHere);
    this.#copies = new Uint16Array(options.count);
    this.#remaining = this.#here.reduce((left, isHere) => left - isHere, options.count);
    // At least one, even for a short file: otherwise a stalled holder could delay completion.
    this.#duplicatesLeft = Math.max(1, Math.floor(options.count * DUPLICATE_SHARE));
  }

  get isWhole(): boolean {
    return this.#remaining === 0;
  }

  has(piece: number): boolean {
    return this.#here[piece] === 1;
  }

  /**
   * Adds a holder, or updates which pieces it has.
   *
   * @param pieces - `undefined` for all
   */
  hold(holder: string, pieces: PieceSet | undefined): void {
    this.leave(holder);
    this.#holders.set(holder, pieces);
    this.#countCopies(pieces, 1);
  }

  /** Removes a holder. */
  leave(holder: string): void {
    this.#countCopies(this.#holders.get(holder), -1);
    this.#holders.delete(holder);
  }

  /**
   * Sets the pieces to request first from holders of the complete file. The rest are left to the other downloading
   * nodes as long as there is other work.
   *
   * @param share - `undefined` if no other node is downloading the file; see `share.ts`
   */
  divide(share: PieceSet | undefined): void {
    this.#share = share;
  }

  /** Chooses the next run for a holder and marks it as requested; `undefined` if there is none right now. */
  next(holder: string, maxPieces: number): Run | undefined {
    if (!this.#holders.has(holder)) return undefined;
    const pieces = this.#holders.get(holder);
    const isDivided = pieces === undefined && this.#share !== undefined;
    const own = isDivided ? this.#rarest(this.#share) : undefined;
    if (isDivided && own === undefined && this.#requested.size > 0) return this.#duplicate(holder, 0);
    const first = own ?? this.#rarest(pieces);
    if (first === undefined) return this.#duplicate(holder, this.#duplicatesLeft);
    const maxCount = Math.min(maxPieces, this.#runLength());
    const wanted = own === undefined ? pieces : this.#share;
    let count = 1;
    while (count < maxCount && this.#open[first + count] === 1 && holds(wanted, first + count)) count += 1;
    for (let piece = first; piece < first + count; piece += 1) this.#requested.set(piece, [holder]);
    this.#open.fill(0, first, first + count);
    return { first, count };
  }

  /**
   * Records a verified piece.
   *
   * @returns whether it was also requested from other holders
   */
  arrived(piece: number): boolean {
    const isDuplicated = (this.#requested.get(piece)?.length ?? 0) > 1;
    this.#requested.delete(piece);
    this.#open[piece] = 0;
    if (this.#here[piece] === 0) {
      this.#here[piece] = 1;
      this.#remaining -= 1;
    }
    return isDuplicated;
  }

  /** Marks a request as slow. Its pieces may be requested from idle holders. */
  late({ first, count }: Run): void {
    for (let piece = first; piece < first + count; piece += 1) if (this.#requested.has(piece)) this.#late.add(piece);
  }

  /** Records the end of a request. Its undelivered pieces can be requested from other holders. */
  ended(holder: string, { first, count }: Run): void {
    for (let piece = first; piece < first + count; piece += 1) {
      const others = this.#requested.get(piece)?.filter((one) => one !== holder);
      if (others === undefined) continue;
      if (others.length > 0) this.#requested.set(piece, others);
      else {
        this.#requested.delete(piece);
        this.#late.delete(piece);
        this.#open[piece] = 1;
      }
    }
  }

  /** A random one of the rarest pieces, so that nodes that start together choose different ones. */
  #rarest(pieces: PieceSet | undefined): number | undefined {
    let fewest = Number.POSITIVE_INFINITY;
    let found: number[] = [];
    for (let piece = 0; piece < this.#open.length; piece += 1) {
      if (this.#open[piece] === 0 || !holds(pieces, piece)) continue;
      const copies = this.#copies[piece] ?? 0;
      if (copies > fewest) continue;
      if (copies < fewest) {
        fewest = copies;
        found = [];
      }
      found.push(piece);
    }
    return found[Math.floor(this.#options.random() * found.length)];
  }

  /**
   * Once all pieces are requested, requests the oldest pending piece from a second holder.
   *
   * @param most - how many more pieces may be duplicated, not counting late ones
   */
  #duplicate(holder: string, maxCount: number): Run | undefined {
    const pieces = this.#holders.get(holder);
    for (const [piece, requestedFrom] of this.#requested) {
      if (requestedFrom.includes(holder) || !holds(pieces, piece)) continue;
      const isLate = this.#late.delete(piece);
      if (!isLate && (requestedFrom.length > 1 || maxCount === 0)) continue;
      if (!isLate) this.#duplicatesLeft -= 1;
      requestedFrom.push(holder);
      return { first: piece, count: 1 };
    }
    return undefined;
  }

  #runLength(): number {
    const toCome = Math.ceil(
      (this.#remaining - this.#requested.size) / (RUNS_TO_COME * Math.max(1, this.#holders.size)),
    );
    return Math.min(this.#options.maxPerRun, Math.max(1, toCome));
  }

  #countCopies(pieces: PieceSet | undefined, change: 1 | -1): void {
    if (pieces === undefined) return;
    for (let piece = 0; piece < this.#copies.length; piece += 1) {
      if (pieces[piece] === 1) this.#copies[piece] = (this.#copies[piece] ?? 0) + change;
    }
  }
}

function holds(pieces: PieceSet | undefined, piece: number): boolean {
  return pieces === undefined || pieces[piece] === 1;
}
