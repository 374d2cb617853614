/** The interface for reading this archive's own copies of a capture, with the files that they are in. */
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { NamedCapture, RawCapture } from "./raw-capture-service.ts";
import type { View } from "./view.ts";

export interface HeldRecord {
  readonly file: CatalogBlob;
  /** The record's `WARC-Source-URI`, which this archive writes when it copies a capture from another archive. */
  readonly copiedFrom: string | undefined;
}

export interface HeldCapture {
  readonly capture: RawCapture;
  /** The capture's own record, and for a revisit then its original. */
  readonly records: readonly [HeldRecord, ...HeldRecord[]];
  /**
   * The capture is a revisit that names its original neither by digest nor by time. Replay then takes the latest earlier
   * capture, which changes when captures are withdrawn.
   */
  readonly isOriginalGuessed: boolean;
}

export interface HeldCaptureService {
  /**
   * Opens each visible capture of exactly this URL and second, in the order of arrival. Each is closed when the next
   * is asked for. The captures of index-only mirrors, and revisits without a visible original, are left out.
   */
  at(
    view: View,
    wanted: Pick<NamedCapture, "url" | "timestamp">,
    signal: AbortSignal,
  ): AsyncIterable<HeldCapture | "unreadable">;
  /** The program that the first record of a file names as its writer. */
  softwareOf(held: HeldCapture, signal: AbortSignal): Promise<string | undefined>;
}
