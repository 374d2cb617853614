/** Checks that reject a completely received file. */

import type { ParseResult } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { IngestError } from "./errors.ts";

/** @throws {IngestError} `DIGEST_MISMATCH`, `SIZE_MISMATCH` if the file differs from what was announced */
export function checkAnnounced(
  { hash, size }: { readonly hash: string; readonly size: number },
  announced: { readonly sha256: string | undefined; readonly sizeBytes: number | undefined },
): void {
  if (announced.sha256 !== undefined && announced.sha256 !== hash) {
    throw new IngestError("DIGEST_MISMATCH", { expected: announced.sha256, actual: hash });
  }
  if (announced.sizeBytes !== undefined && announced.sizeBytes !== size) {
    throw new IngestError("SIZE_MISMATCH", { expected: announced.sizeBytes, actual: size });
  }
}

/** @throws {IngestError} `WITHDRAWN` */
export async function checkWithdrawn(
  index: Pick<CaptureIndex, "read">,
  { collection, hash }: { readonly collection: string; readonly hash: string },
  evenIfFreed = false,
): Promise<void> {
  const withdrawn = await index.read("withdrawn", { collection, hash });
  if (withdrawn === undefined) return;
  if (evenIfFreed && (await index.read("fileStates", [{ collection, hash }]))[0]?.mayCopyHere) return;
  throw new IngestError("WITHDRAWN", {
    hash,
    collection,
    withdrawnAt: withdrawn.withdrawnAt,
    isDateUnknown: withdrawn.isDateUnknown,
  });
}

/**
 * Used when only sound files are accepted. A digest with an unsupported algorithm does not make a file unsound. A file
 * that could not be read to its end has a damaged range.
 *
 * @throws {IngestError} `UNSOUND`
 */
export function checkSound({ damaged, digests }: Pick<ParseResult, "damaged" | "digests">): void {
  const mismatched = digests?.mismatched ?? 0;
  if (damaged.length + mismatched > 0) throw new IngestError("UNSOUND", { damaged: damaged.length, mismatched });
}
