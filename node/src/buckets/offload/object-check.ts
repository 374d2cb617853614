/** Checks that the bucket still has the objects of files that are read from the volume, and sends missing or wrong ones again. */
import type { ArchiveServices } from "../../archive/archive.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { BucketCopies } from "./bucket-copies.ts";
import { reasonOf } from "./errors.ts";
import type { Progress } from "./follow-commits.ts";

export interface ObjectCheckDeps {
  readonly services: Pick<ArchiveServices, "stored" | "offloads">;
  readonly progress: Progress;
  readonly copies: () => Promise<Pick<BucketCopies, "find" | "isIntact" | "checked">>;
  /** Whether the content is compared too, which reads the file once more. */
  readonly isComplete: boolean;
  /** Waits for the end of a pass. Otherwise the upload could outlast the deletion of a file that is withdrawn meanwhile. */
  readonly turn: () => Promise<Disposable>;
  readonly logger: Pick<Logger, "warn">;
}

/**
 * @returns false if the object was missing or differed. The bucket has it again then
 * @throws {StorageError} `BUCKET_FAILED`
 */
export async function checkObject(deps: ObjectCheckDeps, hash: string, signal: AbortSignal): Promise<boolean> {
  const size = await sentSize(deps, hash, signal);
  if (size === undefined) return true;
  try {
    const copies = await deps.copies();
    const file = { hash, size };
    const isSound = deps.isComplete
      ? await copies.isIntact(file, signal)
      : (await copies.find(hash, signal))?.sizeBytes === size;
    if (isSound) return true;
    using _turn = await deps.turn();
    if ((await sentSize(deps, hash, signal)) === undefined) return true;
    if ((await copies.checked(file, signal)) === undefined)
      throw new Error("its object is missing or differs, and could not be sent again");
    deps.logger.warn({ hash }, "the object of a file was missing or differed, and was sent again");
    return false;
  } catch (cause) {
    signal.throwIfAborted();
    throw new StorageError("BUCKET_FAILED", { hash, reason: reasonOf(cause) }, { cause });
  }
}

/** @returns `undefined` unless the file is on the volume, and a pass has sent it */
async function sentSize(
  { services: { stored, offloads }, progress }: ObjectCheckDeps,
  hash: string,
  signal: AbortSignal,
) {
  if ((await offloads.markOf(hash)) !== undefined || (await stored.sourceOf(hash)) !== undefined) return undefined;
  const sequence = await offloads.firstSequenceOf(hash, signal);
  const isSent =
    sequence !== undefined && sequence <= progress.sent && progress.epoch === (await offloads.epoch(signal));
  return isSent ? stored.sizeOf(hash, signal) : undefined;
}
