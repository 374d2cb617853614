/** The interface for listing the captures of a URL and reading them as they were recorded. It is a part of `archive.ts`. */

import type { Substitution } from "../../model/replay/substitution.ts";
import type { CaptureUse } from "../captures/capture-choice.ts";
import type { CaptureRange, StoredCapture } from "../catalog/stored-capture.ts";
import type { Body } from "../warc/index.ts";
import type { CaptureQueryOutcome } from "./archive-outcomes.ts";
import type { ShownArchive, View } from "./view.ts";

/**
 * The archived response as it was recorded, transfer encoding removed, content encoding kept. It holds an open file until
 * its body was read to the end, or it is disposed of.
 */
export interface RawCapture extends Substitution, AsyncDisposable {
  readonly url: string;
  readonly timestamp: string;
  readonly status: number;
  /** Recorded HTTP headers in order, as name and value. */
  readonly headers: readonly (readonly [string, string])[];
  /** Length of the body in bytes; `undefined` if it is only known after reading. */
  readonly length: number | undefined;
  readonly body: Body;
  /** Known when the body has been read, and only of a local capture. */
  readonly lacksLastChunk?: (() => boolean) | undefined;
  /** Tells its content from that of other captures with the same URL and time; absent if nothing does. */
  readonly contentId?: string | undefined;
  /** Of the local file with its body. It changes when that file is damaged or repaired. */
  readonly fileVersion?: string | undefined;
  /** Id of the node or other archive that it comes from; absent: this one. */
  readonly heldBy?: string;
  /** The address from which it is read, if it comes from a Memento or CDX archive. */
  readonly source?: string;
  /** Bytes of the body that stay in memory until it is sent; absent: the body is streamed. */
  readonly bytesInMemory?: number;
  /** The memory that a local body takes while it is streamed. */
  readonly bufferBytes?: number | undefined;
  /** Set if the archive has compressed the body for this response. */
  readonly compressed?: { readonly originalLength: number | undefined };
  /** Set if it was recorded for another counter or callback than the requested one. */
  readonly echoes?: readonly Echo[];
  /** Of an HLS playlist: the streams that the archive lacks, as it writes their URLs. */
  readonly missingStreams?: readonly string[];
}

/** A parameter that a response repeats, so that the script can tell which request it answers. */
export interface Echo {
  readonly kind: "counter" | "callback";
  /** In lower case, as `recorded`. */
  readonly name: string;
  /** Empty if the recorded request had none. */
  readonly recorded: string;
  readonly requested: string;
}

/** The details of the error `HELD_ELSEWHERE`: the chosen capture belongs to an index-only mirror. */
export type HeldElsewhere = Pick<NamedCapture, "collection" | "timestamp">;

export interface RawCaptureService {
  /**
   * The capture nearest to `timestamp` (1 to 14 digits); `undefined` when the URL is not held.
   *
   * @param use - default: `page`
   */
  nearest(
    view: View,
    timestamp: string,
    url: string,
    signal: AbortSignal,
    use?: CaptureUse,
  ): Promise<RawCapture | undefined>;
}

/** A capture in a list of those of one URL. */
export interface ListedCapture {
  readonly collection: string;
  /** 14 digits. */
  readonly timestamp: string;
  readonly url: string;
  readonly mime: string;
  readonly status: number | undefined;
  readonly digest: string;
  /** The target of a redirect. Other archives do not list it. */
  readonly redirect?: string | undefined;
  /** Hash of the archive file that holds it. Peers of earlier versions do not send it. */
  readonly file?: string | undefined;
  /** Node id of the peer that listed it, in a list of several archives; absent for a capture of this archive. */
  readonly heldBy?: string;
  /** Set if that is a Memento or CDX archive. Only its own view is sure to show this capture. */
  readonly otherArchive?: ShownArchive;
}

export interface CaptureListService {
  /** The capture of a URL that replay would choose for this time (1 to 14 digits). */
  best(
    view: View,
    url: string,
    timestamp: string,
    signal: AbortSignal,
    use?: CaptureUse,
  ): Promise<ListedCapture | undefined>;
  /** All captures of a URL, oldest first. */
  list(view: View, url: string, page: ListPage, signal: AbortSignal): Promise<readonly ListedCapture[]>;
  /** Only their times, 14 digits as numbers, which is much faster. */
  times(view: View, url: string, limit: number, signal: AbortSignal): Promise<Float64Array>;
  /** The captures in a range of the index that the collection shows. Ending the loop early stops reading. */
  scan(collection: string, range: CaptureRange, signal: AbortSignal): AsyncIterable<readonly StoredCapture[]>;
  /** Those of these URLs of which the collection shows a capture. */
  shownOf(collection: string, urls: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>;
  /** Those of these URLs and times for which the collection shows a capture of exactly that second. */
  shownAt<C extends Pick<ListedCapture, "url" | "timestamp">>(
    collection: string,
    captures: readonly C[],
    signal: AbortSignal,
  ): Promise<readonly C[]>;
}

export interface FileCaptureService {
  /** The captures of a stored file, in its order. */
  of(collection: string, hash: string, signal: AbortSignal): AsyncIterable<ListedCapture>;
}

export interface ListPage {
  /** Inclusive, 14 digits; absent: from the first. */
  readonly from: string | undefined;
  readonly limit: number;
}

/** Opens captures in this archive and, if the view says so, in others. */
export interface SharedCaptureService extends RawCaptureService {
  /** After a look-up in a view: whether each other holder of its divided mirrors answered. Empty if it has none. */
  readonly holderOutcomes: (view: View) => readonly CaptureQueryOutcome[];
  /** The Memento and CDX archives that the view includes. Absent: none. */
  readonly otherArchives?: (view: View) => readonly ShownArchive[];
}

export interface CaptureSearchService extends SharedCaptureService {
  /** Captures of a URL in this archive and, if the view says so, in its peers, without duplicates. */
  listAll(view: View, url: string, page: ListPage, signal: AbortSignal): Promise<CaptureSearch>;
}

export interface CaptureSearch {
  readonly captures: readonly ListedCapture[];
  /** Timestamp at which the next page starts, 14 digits. */
  readonly next: string | undefined;
  readonly archives: readonly CaptureQueryOutcome[];
}

/** Identifies a capture in lists and search results. */
export interface NamedCapture {
  readonly collection: string;
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
}

export interface ReadableCollections {
  readonly collections: readonly string[];
  /**
   * Call it before anything of one of them is sent.
   *
   * @throws {AccessError} if the caller may no longer read it, or it may hide more than when the list was made
   */
  readonly confirm: (collection: string) => void;
}

/** Lists the collections from which an export may take the originals of revisits now. */
export type OriginalSources = () => ReadableCollections;

/** A WARC file whose records have been chosen. */
export interface RecordFile {
  /** The number of captures that it lacks, or that are revisits whose original it lacks. */
  readonly withoutContent: number;
  /** @param fields - further lines for the last record, which lists what is lacking */
  bytes(fields: readonly string[]): AsyncIterable<Uint8Array>;
}

export interface CaptureRecords {
  /** The records of the captures and of the originals of their revisits, each compressed by itself. */
  copy(captures: readonly NamedCapture[], sources: OriginalSources, signal: AbortSignal): Promise<RecordFile>;
}
