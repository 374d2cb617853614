/** What decides whether there is room for a file. */
import type { FileOrigin } from "../../model/files/file-origin.ts";

export interface NewFile {
  readonly collection: string;
  /** As far as it is known. */
  readonly sizeBytes?: number | undefined;
  readonly sha256?: string | undefined;
  readonly origin?: FileOrigin | undefined;
  /** It is accepted beyond the quota, because it would be lost otherwise: it is restored, or was captured already. */
  readonly isExempt?: boolean | undefined;
}

/** The bytes of a file outside the archive. */
export interface FileCopy {
  readonly sizeBytes: number;
  readonly read: () => AsyncIterable<Uint8Array>;
}
