/** The types of captures in the index, and of ranges of them. */

import type { CaptureRow } from "../warc/index.ts";
import type { SeenCapture } from "./access.ts";

export interface StoredCapture extends CaptureRow, Pick<SeenCapture, "pages"> {
  /** The file that holds it. */
  readonly hash: string;
  /** The file name in CDX responses: the name given by the sender, or else the hash. */
  readonly filename: string;
  /** Set only if its file is an index file: the hash of the owner's file, from the recorded origin. */
  readonly original?: string;
  /** Set where several collections are read as one: the first that has it. */
  readonly collection?: string;
}

/** A place in the index: before all captures of this key and second. */
export interface Moment {
  readonly urlkey: string;
  /** 14 digits as a number. */
  readonly timestamp: number;
}

export interface Span {
  readonly from: Moment;
  /** Exclusive. */
  readonly to: Moment;
}

/** A range of the index, which is ordered bytewise by key, then by time. */
export interface CaptureRange {
  /** First key; with `keyTo` absent the only one. */
  readonly keyFrom: string;
  /** Exclusive upper bound of the key. */
  readonly keyTo: string | undefined;
  /** Inclusive, 14 digits. */
  readonly timeFrom: string | undefined;
  readonly timeTo: string | undefined;
  /** True for the reverse order. */
  readonly descending: boolean;
  /** Also the captures of copies that repeat their originals: see `file-copies.ts`. */
  readonly withRepeated?: boolean;
  /** Where an ascending scan begins. It must not lie before the range, and only the catalog heeds it. */
  readonly start?: Moment;
}

export interface CaptureReader {
  /** Batches of captures in the order of the range. Ending the loop early stops reading. */
  scan(collection: string, range: CaptureRange, signal: AbortSignal): AsyncIterable<readonly StoredCapture[]>;
}

/** Where some consecutive visible captures are. */
export interface Excerpt {
  /** Ascending. Nothing between them is visible, and the last may have further captures. */
  readonly spans: readonly Span[];
  /** How many visible captures of the first span come before the wanted ones. */
  readonly skip: number;
}

/** Counts visible captures without reading them. Both results are `undefined` until the catalog has counted the range. */
export interface CaptureCounter {
  count(range: CaptureRange, signal: AbortSignal): Promise<number | undefined>;
  /** Finds the captures from number `start` to `end`, the latter exclusive. */
  excerpt(range: CaptureRange, start: number, end: number, signal: AbortSignal): Promise<Excerpt | undefined>;
}
