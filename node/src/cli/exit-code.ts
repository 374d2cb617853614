/** Chooses the exit code and the message for an error that ends the program, and the exit code for a checked file. */

import type { ArchiveReport } from "../archive/captures/archive-report.ts";
import { StorageError } from "../archive/storage/errors.ts";
import { ArchiveError } from "../client/errors.ts";
import { EXIT_CODES } from "../contract/config/exit-codes.ts";
import { KeyExportError } from "../contract/identity/key-export.ts";
import { IdentityError } from "../federation/identity/errors.ts";
import type { RefusalFacts } from "../model/replicas/member-api.ts";
import { OperationError } from "../operations/errors.ts";
import { StartError } from "../platform/config/errors.ts";
import { ThreadError } from "../platform/threads/errors.ts";

const BY_START_ERROR: Readonly<Record<StartError["code"], number>> = {
  BAD_USAGE: EXIT_CODES.usage,
  BAD_CONFIG: EXIT_CODES.usage,
  DATA_UNUSABLE: EXIT_CODES.dataUnusable,
};

/** System errors that mean the data folder is at fault. */
const DATA_ERRORS: ReadonlySet<unknown> = new Set(["ENOSPC", "EROFS", "EACCES", "EPERM", "ENOTDIR", "EIO"]);

export function exitCodeOf(error: unknown): number {
  if (error instanceof StorageError)
    return error.code === "INDEX_DAMAGED" ? EXIT_CODES.indexDamaged : EXIT_CODES.dataUnusable;
  if (error instanceof ArchiveError) return error.code === "bad-options" ? EXIT_CODES.usage : EXIT_CODES.damaged;
  if (error instanceof ThreadError) return EXIT_CODES.dataUnusable;
  if (error instanceof StartError) return BY_START_ERROR[error.code];
  if (error instanceof IdentityError || error instanceof KeyExportError) return EXIT_CODES.usage;
  if (error instanceof Error && "code" in error && DATA_ERRORS.has(error.code)) return EXIT_CODES.dataUnusable;
  return EXIT_CODES.damaged;
}

export function messageOf(error: unknown): string {
  const isExpected = [StartError, IdentityError, KeyExportError, StorageError, ThreadError, OperationError].some(
    (kind) => error instanceof kind,
  );
  if (isExpected) return (error as Error).message;
  if (error instanceof Error && "code" in error && typeof error.code === "string") return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/** The error as `--json` prints it. A refusal has the code of the HTTP API, however the archive was reached. */
export async function errorDocument(error: unknown) {
  const { code, field } = error instanceof ArchiveError ? error : await factsOf(error);
  return { error: { code, message: messageOf(error), field } };
}

async function factsOf(error: unknown): Promise<RefusalFacts> {
  const reported = error instanceof OperationError && (error.cause as { readonly problem?: RefusalFacts })?.problem;
  return reported || (await import("../web/responses/error-mapping.ts")).refusalFacts(error);
}

/** For `warc check` and `warc index`. An empty file may be a truncated archive, so it counts as damaged. Any other file without records is not an archive.
 */
export function exitCodeOfReport({ format, bytes, damaged }: ArchiveReport): number {
  if (format === "unknown") return bytes === 0 ? EXIT_CODES.damaged : EXIT_CODES.usage;
  return damaged.length > 0 ? EXIT_CODES.damaged : EXIT_CODES.ok;
}
