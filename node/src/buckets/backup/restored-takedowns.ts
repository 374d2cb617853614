/** After a restore, names the files that show captures of those which it has left out. Only the bucket has their bytes. */
import type { ArchiveServices } from "../../archive/archive.ts";
import { READ_ONLY } from "../../archive/bucket/access.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { isMirror } from "../../archive/collections/mirror-states.ts";
import { isTrash } from "../../archive/trash/trashed-files.ts";
import type { FileName } from "../../archive/withdrawals/known-versions.ts";
import { filesFolder } from "./bucket-layout.ts";

export interface RestoredTakedowns {
  /** Folder with the settings of the bucket. */
  readonly from: string;
  /** Node id of the archive that made the backup. */
  readonly archive: string;
  /** They may also have been replaced or freed. */
  readonly files: readonly FileName[];
}

/** The start of a restored archive waits for it. */
const LIMIT_MS = 30_000;
/** Each can add entries to the audit log. */
const MAX_FILES = 100;

/** @throws {StorageError} the signal's reason; no error of the bucket, which only cuts a search short */
export async function reportTakedowns(
  { withdrawals, mirrorStates }: Pick<ArchiveServices, "withdrawals" | "mirrorStates">,
  { from, archive, files }: RestoredTakedowns,
  signal: AbortSignal,
): Promise<void> {
  async function* bytesOf(hash: string, within: AbortSignal): AsyncGenerator<Uint8Array, void> {
    await using bucket = await openBucketOfSecret(from, READ_ONLY);
    const object = await bucket.find(`${filesFolder(archive)}${hash}`, within);
    if (object !== undefined) yield* bucket.read(object, within);
  }
  const endMs = performance.now() + LIMIT_MS;
  const reported = new Set<string>();
  for (const { collection, hash } of files) {
    if (reported.has(hash) || isTrash(collection) || isMirror(mirrorStates.all.get(collection))) continue;
    if (!(await withdrawals.isTakenDown({ collection, hash }))) continue;
    if (reported.size === MAX_FILES || performance.now() > endMs)
      return withdrawals.reportOtherFiles(`${hash} and any further withdrawn files`, { files: [], isCut: true });
    reported.add(hash);
    await withdrawals.reportRestored(hash, (within) => bytesOf(hash, within), signal);
    signal.throwIfAborted();
  }
}
