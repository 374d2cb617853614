/** The interface for captures whose text the full-text index lacks, wholly or in part. It is a part of `archive.ts`. */
import type { Omission } from "../../model/search/text-omissions.ts";

export interface OmittedText {
  readonly url: string;
  readonly urlkey: string;
  /** Of the first capture with this content. */
  readonly timestamp: string;
  /** Hash of an archive file that holds it. */
  readonly file: string;
  readonly omission: Omission;
  /** Whether it will be read again. */
  readonly isRetried: boolean;
}

export interface OmissionList {
  readonly total: number;
  /** Those that were indexed last come first. */
  readonly texts: readonly OmittedText[];
  readonly next: number | undefined;
}

export interface OmissionService {
  /** For administrators: it includes captures that rules hide. `undefined` on a read replica without an index. */
  list(collection: string, page: { limit: number; after: number | undefined }): OmissionList | undefined;
  /** Those of the collections in which readers can see such a capture, or that have a file that could not be indexed or waits to be read again. */
  affected(collections: readonly string[], signal: AbortSignal): Promise<readonly string[]>;
}
