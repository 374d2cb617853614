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
}

export interface CaptureReader {
  /** Batches of captures in the order of the range. Ending the loop early stops reading. */
  scan(collection: string, range: CaptureRange, signal: AbortSignal): AsyncIterable<readonly StoredCapture[]>;
}
