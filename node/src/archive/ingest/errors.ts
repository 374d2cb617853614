/** Why a file was rejected. Codes are wire- and log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface IngestErrorDetails {
  readonly DIGEST_MISMATCH: { readonly expected: string; readonly actual: string };
  /** The file was withdrawn from the collection. */
  readonly WITHDRAWN: { readonly hash: string; readonly collection: string; readonly withdrawnAt: string };
  /** The collection is a mirror. */
  readonly READ_ONLY: { readonly collection: string };
  /** No record could be read anywhere in it. */
  readonly NOT_AN_ARCHIVE: { readonly size: number; readonly advice?: string | undefined };
  /** The upload is not a valid WACZ file. */
  readonly NOT_A_WACZ: { readonly reason: string };
  /** The description of a WACZ file lists an archive file that is not in it. */
  readonly MISSING_IN_WACZ: { readonly path: string };
  /** A file of a WACZ file lacks the hash that its description lists. */
  readonly CHANGED_IN_WACZ: {
    readonly filename: string;
    readonly expected: string;
    readonly actual: string;
    readonly isSigned: boolean;
  };
  /** An archive file is not where a WACZ file has its content, so it may be unrelated. */
  readonly MISPLACED_IN_WACZ: { readonly path: string };
  /** An archive file cannot be read in place, because its WACZ file has compressed it. */
  readonly COMPRESSED_IN_WACZ: { readonly filename: string };
  /** Only sound files are accepted, and this one has damaged ranges or mismatched digests. */
  readonly UNSOUND: { readonly damaged: number; readonly mismatched: number };
  /** The file was received whole, but its length is not the announced one. */
  readonly SIZE_MISMATCH: { readonly expected: number; readonly actual: number };
  /** A part of an upload does not start where the previous one ended. */
  readonly OFFSET_MISMATCH: { readonly expected: number; readonly actual: number };
}
export type IngestErrorCode = keyof IngestErrorDetails;

const MESSAGES: { readonly [C in IngestErrorCode]: (details: IngestErrorDetails[C]) => string } = {
  DIGEST_MISMATCH: ({ expected, actual }) => `expected SHA-256 ${expected}, received ${actual}: send the file again`,
  WITHDRAWN: ({ hash, collection, withdrawnAt }) =>
    `${hash} was withdrawn from collection "${collection}" at ${withdrawnAt}: upload it with ?again=true to restore it`,
  READ_ONLY: ({ collection }) =>
    `"${collection}" is a mirror, which takes files only from its owner: choose another collection`,
  NOT_AN_ARCHIVE: ({ size, advice = "check what was sent" }) =>
    `no WARC or ARC record in these ${size} bytes: ${advice}`,
  NOT_A_WACZ: ({ reason }) =>
    `not a readable WACZ file: ${reason}. Send the WACZ file again, or the WARC files that are in it`,
  MISSING_IN_WACZ: ({ path }) => `datapackage.json lists ${path}, but the package lacks it: ask for a complete package`,
  CHANGED_IN_WACZ: ({ filename, expected, actual, isSigned }) =>
    `${filename} differs from what the package lists${isSigned ? ", and the package's signature is not valid" : ""} (listed SHA-256 ${expected}, received ${actual}): ask for an unchanged package, or upload the file by itself if you trust it`,
  MISPLACED_IN_WACZ: ({ path }) => `${path} is not directly in the folder archive/: upload it by itself if you need it`,
  COMPRESSED_IN_WACZ: ({ filename }) =>
    `the package compresses ${filename}, so it cannot be read in place: upload the package, or pack it with zip -0`,
  UNSOUND: ({ damaged, mismatched }) =>
    `${damaged} damaged ranges, ${mismatched} digests that do not match: ask the holder for an intact file, or set the policy's spec.verification.mode to Digest`,
  OFFSET_MISMATCH: ({ expected, actual }) => `${expected} bytes have arrived, and this part begins at ${actual}`,
  SIZE_MISMATCH: ({ expected, actual }) =>
    `${expected} bytes were announced, ${actual} were received: send the file again`,
};

export const IngestError = errorKind<IngestErrorDetails>("IngestError", MESSAGES);
export type IngestError<C extends IngestErrorCode = IngestErrorCode> = CodedErrorOf<IngestErrorDetails, C>;
