/** What the indexer needs from the archive: blobs in the order they were committed, and the captures of each. */
import type { ClassifiedFields } from "../../archive/captures/record-class.ts";
import type { Omission } from "../../model/search/text-omissions.ts";
import type { PageText } from "../text/text-extractor.ts";

export interface SourceBlob {
  /** Position in the order of commits; positive and increasing. */
  readonly sequence: number;
  readonly hash: string;
  readonly collection: string;
  /** An index file is indexed under the hash of its original, which peers know. */
  readonly origin?: { readonly kind?: string; readonly original?: string } | undefined;
  /** These three only decide when its turn comes, and how long the backlog is estimated to take. */
  readonly size?: number;
  readonly captureCount?: number;
  readonly createdSeconds?: number | undefined;
}

/** It may replace an index file that had no text for the same payload. */
export const isIndexFile = ({ origin }: SourceBlob): boolean => origin?.original !== undefined;

/** A blob that was removed from the archive. */
export interface WithdrawnBlob {
  /** Position of the withdrawal in the order of commits; positive and increasing. */
  readonly sequence: number;
  /** Sequence of the withdrawn blob. */
  readonly blob: number;
}

/** A payload that is too large for memory, held in a temporary file until it is disposed of. */
export interface LongPayload extends AsyncDisposable {
  /** Absent when there is no such file, for the reason given. */
  readonly path: string | undefined;
  readonly reason?: string;
  readonly omission?: Omission;
}

export interface SourcePayload {
  /** Content-Type with parameters. */
  readonly contentType: string | undefined;
  /** Without transfer and content encoding, cut at the cap. */
  readonly body: Uint8Array;
  /** Present if the whole payload was requested and exceeds the cap. `body` then has only its start. */
  readonly long?: LongPayload;
  /** Why `body` is not the whole payload, unless `long` has that. */
  readonly omission?: Omission | undefined;
}

export interface TypedText {
  /** The media type that the content really has. */
  readonly mime: string;
  readonly text: PageText;
}

export interface SourceCapture {
  readonly urlkey: string;
  readonly url: string;
  /** 14 digits UTC. */
  readonly timestamp: string;
  /** Media type without parameters, lower case; empty when unknown. */
  readonly mime: string;
  /** The type that the crawler found in the payload itself (`WARC-Identified-Payload-Type`), lower case. */
  readonly identifiedMime?: string | undefined;
  /** Payload digest. Equal payloads must have the same text here. */
  readonly digest: string;
  /** True for a revisit record, which refers to a payload stored elsewhere and has no text. */
  readonly revisit: boolean;
  /** The HTTP status of its content. Default: 200. */
  readonly status?: number | undefined;
  /** A crawler's note is not indexed, but counts for the position in its blob. */
  readonly isNote?: boolean | undefined;
  /** Key of the URL that a revisit names as its original. */
  readonly refersTo?: string | undefined;
  /**
   * True for browser-rendered text that the crawler recorded, in a separate record with its own date. Many script-built
   * pages have no words in their recorded bytes.
   */
  readonly isShownText?: boolean;
  /** Set for a capture of an index file, which has its text instead of a payload. */
  readonly extracted?: (() => Promise<TypedText | undefined>) | undefined;
  /**
   * @param wantsAll - decides from the start of the payload whether the rest beyond the cap is needed; by default it is
   * not
   */
  readonly payload: (capBytes: number, wantsAll?: (start: Uint8Array) => boolean) => Promise<SourcePayload>;
}

export interface CaptureKey extends Pick<SourceCapture, "urlkey" | "timestamp"> {
  /** Set if the rendered texts of the page with this URL are meant. Their records have keys of their own. */
  readonly shownUrl?: string;
}

/** Lists the records of a key around a time, as the catalog has them. */
export type RecordLookup = (
  collection: string,
  key: CaptureKey,
  withinSeconds: number,
) => readonly (ClassifiedFields & { readonly digest: string })[];

/** Created in the indexer's thread, by the module named in its options. */
export interface IndexSource {
  /** Whether many files are being read for their captures. Their texts wait until that has ended. */
  readonly isLoading?: () => boolean;
  /** Blobs after a sequence number, ascending. */
  readonly blobsAfter: (sequence: number, limit: number) => Promise<readonly SourceBlob[]>;
  /**
   * The captures of a blob, always in the same order: a resumed run skips the ones it has.
   *
   * @param wanted - captures of other keys and times may be left out
   */
  readonly captures: (blob: SourceBlob, signal: AbortSignal, wanted?: CaptureKey) => AsyncIterable<SourceCapture>;
  /** Absent: documents keep the class that they got when they were added. */
  readonly recordsAt?: RecordLookup;
  /** Closes the file that stays open after a call of `captures` with `wanted`. */
  readonly release?: () => Promise<void>;
  /** Withdrawals after a sequence number, ascending. Once one is listed here, the other methods leave out its blob. */
  readonly withdrawnAfter: (sequence: number, limit: number) => Promise<readonly WithdrawnBlob[]>;
  readonly close: () => Promise<void>;
}

/** `undefined` if it was withdrawn. */
export async function blobAt(source: IndexSource, sequence: number): Promise<SourceBlob | undefined> {
  const [blob] = await source.blobsAfter(sequence - 1, 1);
  return blob?.sequence === sequence ? blob : undefined;
}

/** By sequence number. Blobs that follow each other take one call. */
export async function blobsAt(
  source: IndexSource,
  sequences: readonly number[],
): Promise<ReadonlyMap<number, SourceBlob>> {
  const following = await source.blobsAfter(Math.min(...sequences) - 1, sequences.length);
  const known = new Map(following.map((blob) => [blob.sequence, blob]));
  const blobs = new Map<number, SourceBlob>();
  for (const sequence of sequences) {
    const blob = known.get(sequence) ?? (await blobAt(source, sequence));
    if (blob !== undefined) blobs.set(sequence, blob);
  }
  return blobs;
}

/** The function that a source module exports as `openIndexSource`; `options` came through `workerData`. */
export type OpenIndexSource = (options: unknown) => IndexSource | Promise<IndexSource>;
