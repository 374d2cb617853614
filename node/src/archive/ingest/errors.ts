/** Why a file was rejected. Codes are wire- and log-stable: add, never rename. */

import { errorKind } from "../../contract/coded-error.ts";
import { AGAIN_QUERY } from "../../contract/message-phrases.ts";

type WithdrawnDetails = {
  hash: string;
  collection: string;
  withdrawnAt: string;
  isDateUnknown?: boolean | undefined;
  /** The rejected file of a source is a longer one, which begins with this file. */
  isStart?: true;
};

export const IngestError = errorKind("IngestError", {
  DIGEST_MISMATCH: ({ expected, actual }: { expected: string; actual: string }) =>
    `expected SHA-256 ${expected}, received ${actual}: send the file again`,
  /** The file was withdrawn from the collection. */
  WITHDRAWN: ({ hash, collection, withdrawnAt, isDateUnknown }: WithdrawnDetails) =>
    `${hash} was withdrawn from collection "${collection}" at ${isDateUnknown ? "an unknown time" : withdrawnAt}: upload it with ${AGAIN_QUERY} to restore it`,
  /** The file cannot be withdrawn by itself. */
  REPLACED: ({ hash, collection, longer }: { hash: string; collection: string; longer: string }) =>
    `nothing was withdrawn: ${hash} has grown, and collection "${collection}" has its captures in a longer file: withdraw single pages, or withdraw ${longer}. That also removes the captures that were added later: with --trash, the trash keeps them, and you can restore the file`,
  /** The collection is a mirror. */
  READ_ONLY: ({ collection }: { collection: string }) =>
    `"${collection}" is a mirror, which takes files only from its owner: choose another collection`,
  /** No record could be read anywhere in it. */
  NOT_AN_ARCHIVE: ({ size, advice = "check what was sent" }: { size: number; advice?: string | undefined }) =>
    `no WARC or ARC record in these ${size} bytes: ${advice}`,
  /** The upload is not a valid WACZ file. */
  NOT_A_WACZ: ({ reason, isPlainZip }: { reason: string; isPlainZip?: boolean }) =>
    isPlainZip
      ? reason
      : `not a readable WACZ file: ${reason}. Send the WACZ file again, or the WARC files that are in it`,
  /** The description of a WACZ file lists an archive file that is not in it. */
  MISSING_IN_WACZ: ({ path }: { path: string }) =>
    `datapackage.json lists ${path}, but the package lacks it: ask for a complete package`,
  /** A file of a WACZ file lacks the hash that its description lists. */
  CHANGED_IN_WACZ: (details: { filename: string; expected: string; actual: string; isSigned: boolean }) =>
    `${details.filename} differs from what the package lists${details.isSigned ? ", and the package's signature is not valid" : ""} (listed SHA-256 ${details.expected}, received ${details.actual}): ask for an unchanged package, or upload the file by itself if you trust it`,
  /** An archive file is not where a WACZ file has its content, so it may be unrelated. */
  MISPLACED_IN_WACZ: ({ path }: { path: string }) =>
    `${path} is not directly in the folder archive/: upload it by itself if you need it`,
  /** An archive file cannot be read in place, because its WACZ file has compressed it. */
  COMPRESSED_IN_WACZ: ({ filename }: { filename: string }) =>
    `the package compresses ${filename}, so it cannot be read in place: upload the package, or pack it with zip -0`,
  /** Only sound files are accepted, and this one has damaged ranges or mismatched digests. */
  UNSOUND: ({ damaged, mismatched }: { damaged: number; mismatched: number }) =>
    `${damaged} damaged ranges, ${mismatched} digests that do not match: ask the holder for an intact file, or set the policy's spec.verification.mode to Digest`,
  /** The file was received whole, but its length is not the announced one. */
  SIZE_MISMATCH: ({ expected, actual }: { expected: number; actual: number }) =>
    `${expected} bytes were announced, ${actual} were received: send the file again`,
  /** A part of an upload does not start where the previous one ended. */
  OFFSET_MISMATCH: ({ expected, actual }: { expected: number; actual: number }) =>
    `${expected} bytes have arrived, and this part begins at ${actual}`,
});
export type IngestError = typeof IngestError.prototype;
