/** The interface for reading this archive's own copies of a capture, with the files that they are in. */

import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { Arrival } from "../catalog/file-copies.ts";
import type { NamedCapture, RawCapture } from "./raw-capture-service.ts";
import type { View } from "./view.ts";

export interface HeldRecord extends Arrival {
  readonly file: CatalogBlob;
  /** The record's `WARC-Source-URI`, which this archive writes when it copies a capture from another archive. */
  readonly copiedFrom: string | undefined;
}

export interface HeldCapture {
  readonly capture: RawCapture;
  /** The WARC record of the capture. For a revisit, it is followed by the record of the original, which has the content. */
  readonly records: readonly [HeldRecord, ...HeldRecord[]];
  /**
   * True for a revisit whose original (the capture that supplies its content) matches neither the digest nor the time that the
   * revisit states. Replay has then taken the latest earlier capture, so a withdrawal can change which content is shown.
   */
  readonly isOriginalGuessed: boolean;
}

export interface HeldCaptureService {
  /**
   * Opens each capture with exactly this URL and timestamp that `view` may read, in the order in which the archive got them.
   * Each is closed when the caller asks for the next. A capture in a lost or damaged file yields "unreadable". The captures of
   * index-only mirrors, and revisits whose content is in no visible capture, are left out.
   */
  at(
    view: View,
    wanted: Pick<NamedCapture, "url" | "timestamp">,
    signal: AbortSignal,
  ): AsyncIterable<HeldCapture | "unreadable">;
  /** The program that wrote the capture's file, such as a crawler, according to the `warcinfo` record at the file's start. */
  softwareOf(held: HeldCapture, signal: AbortSignal): Promise<string | undefined>;
}
