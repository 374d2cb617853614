/** Lists the captures that a crawler wrote around some pages of a file, without reading the rest of a large file. */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";

/** Rows are read in blocks of this many. */
const BLOCK = 100;
/** Blocks around that of a page. Several tabs write into one file, and few pages make more than 200 requests. */
const BEFORE = 3;
const AFTER = 10;
/** The pages of one stretch lie within this many blocks, which limits the memory. */
const STRETCH = 30;
/** Browsers have long left a page by then. Files that were merged have captures of different years side by side. */
const NEAR_SECONDS = 3_600;
/** Fewer bytes between two captures are only the end of a record. */
const MIN_RECORD_BYTES = 16;
/** A crawler's workers each write their own file, so any of these may continue one. */
const NEXT_FILES = 4;
/** A file may begin with a request that is this much older than the last of the file before. */
const OVERLAP_SECONDS = 60;
const FILES_PER_CALL = 1_000;

export interface NearbyPage {
  readonly capture: StoredCapture;
  /** Whether it has code, and no list tells what that loaded. */
  readonly mayLoadMore: boolean;
}

export interface NearbyCapture {
  readonly capture: StoredCapture;
  /** False if it lies directly between two other captures. */
  readonly mayHaveRequest: boolean;
  /** Whether it is near a page that may load more. */
  readonly mayBeLoaded: boolean;
}

export interface Stretch {
  /** In the order of the file. At its end follow the first ones of the files that may continue it. */
  readonly captures: readonly NearbyCapture[];
  readonly isFileStart: boolean;
}

interface PlacedPage extends NearbyPage {
  readonly block: number;
}

interface BegunFile {
  readonly sequence: number;
  readonly seconds: number;
}

export class NearbyCaptures {
  readonly #index: Pick<CaptureIndex, "read">;
  readonly #collection: string;
  readonly #signal: AbortSignal;
  #filesByHour: Map<number, BegunFile[]> | undefined;

  constructor(index: Pick<CaptureIndex, "read">, collection: string, signal: AbortSignal) {
    this.#index = index;
    this.#collection = collection;
    this.#signal = signal;
  }

  /** Stretches may overlap. @param pages - of this file */
  async *around(hash: string, pages: readonly NearbyPage[]): AsyncGenerator<Stretch, void> {
    const blob = await this.#index.read("blob", { collection: this.#collection, hash }, this.#signal);
    if (blob === undefined) return;
    const count = Math.ceil(blob.captures / BLOCK);
    for (const group of grouped(await this.#placed(blob.sequence, count, pages))) {
      const first = Math.max(0, (group[0]?.block ?? 0) - BEFORE);
      const end = (group.at(-1)?.block ?? 0) + AFTER + 1;
      const rows = await this.#rows(blob.sequence, first, (end - first) * BLOCK);
      const captures = near(rows, first, group);
      for (const { sequence } of end > count ? await this.#filesAfter(blob.sequence, rows.at(-1)) : [])
        captures.push(...near(await this.#rows(sequence, 0, (end - count) * BLOCK), count, group));
      yield { captures, isFileStart: first === 0 };
    }
  }

  #rows(sequence: number, block: number, limit: number): Promise<readonly StoredCapture[]> {
    return this.#index.read("blobCaptures", { sequence, skip: block * BLOCK, limit }, this.#signal);
  }

  async #placed(sequence: number, count: number, pages: readonly NearbyPage[]): Promise<readonly PlacedPage[]> {
    const starts = new Map<number, number>();
    const placed: PlacedPage[] = [];
    for (const page of pages) {
      let low = 0;
      for (let high = count - 1; low < high;) {
        const middle = Math.ceil((low + high) / 2);
        const start = starts.get(middle) ?? (await this.#rows(sequence, middle, 1))[0]?.place.offset ?? 0;
        starts.set(middle, start);
        if (start <= page.capture.place.offset) low = middle;
        else high = middle - 1;
      }
      placed.push({ ...page, block: low });
    }
    return placed.sort((a, b) => a.block - b.block);
  }

  /** The files that were begun next after the last capture of this one. */
  async #filesAfter(sequence: number, last: StoredCapture | undefined): Promise<readonly BegunFile[]> {
    if (last === undefined) return [];
    this.#filesByHour ??= await this.#listFiles();
    return hoursAround(last)
      .flatMap((hour) => this.#filesByHour?.get(hour) ?? [])
      .filter((file) => file.sequence !== sequence && file.seconds >= epochSecondsOf(last.timestamp) - OVERLAP_SECONDS)
      .sort((a, b) => a.seconds - b.seconds || Math.abs(a.sequence - sequence) - Math.abs(b.sequence - sequence))
      .slice(0, NEXT_FILES);
  }

  async #listFiles(): Promise<Map<number, BegunFile[]>> {
    const byHour = new Map<number, BegunFile[]>();
    for (let before: number | undefined; ;) {
      const wanted = { collection: this.#collection, before, limit: FILES_PER_CALL };
      const blobs = await this.#index.read("blobs", wanted, this.#signal);
      for (const { sequence, createdSeconds: seconds } of blobs)
        if (seconds !== undefined)
          byHour.getOrInsert(Math.floor(seconds / NEAR_SECONDS), []).push({ sequence, seconds });
      if (blobs.length < FILES_PER_CALL) return byHour;
      before = blobs.at(-1)?.sequence;
    }
  }
}

/** The surroundings of each group have no gap. */
function* grouped(pages: readonly PlacedPage[]): Generator<readonly PlacedPage[], void> {
  let start = 0;
  for (const [at, { block }] of pages.entries()) {
    const next = pages[at + 1]?.block ?? Number.POSITIVE_INFINITY;
    if (next - block <= BEFORE + AFTER && next - (pages[start]?.block ?? 0) < STRETCH) continue;
    yield pages.slice(start, at + 1);
    start = at + 1;
  }
}

/** @param first - the block with which the rows begin */
function near(rows: readonly StoredCapture[], first: number, pages: readonly PlacedPage[]): NearbyCapture[] {
  const withCode = pages.filter((page) => page.mayLoadMore);
  const hoursOf = (some: readonly PlacedPage[]) => new Set(some.flatMap(({ capture }) => hoursAround(capture)));
  const [hours, codeHours] = [hoursOf(pages), hoursOf(withCode)];
  const codeBlocks = [...new Set(withCode.map(({ block }) => block))];
  return rows.flatMap((capture, at) => {
    const [hour, block] = [hourOf(capture), first + Math.floor(at / BLOCK)];
    if (!hours.has(hour)) return [];
    return {
      capture,
      mayHaveRequest: hasRoom(rows[at - 1], capture) || hasRoom(capture, rows[at + 1]),
      mayBeLoaded: codeHours.has(hour) && codeBlocks.some((one) => block >= one - BEFORE && block <= one + AFTER),
    };
  });
}

const hourOf = ({ timestamp }: StoredCapture): number => Math.floor(epochSecondsOf(timestamp) / NEAR_SECONDS);
const hoursAround = (capture: StoredCapture): number[] => [-1, 0, 1].map((step) => hourOf(capture) + step);
const hasRoom = (first?: StoredCapture, next?: StoredCapture): boolean =>
  !first || !next || next.place.offset - first.place.offset - first.place.length >= MIN_RECORD_BYTES;
