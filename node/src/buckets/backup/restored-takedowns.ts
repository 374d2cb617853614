/** After a restore, names the files that show captures of those which it has left out. Only the bucket has their bytes. */
import Type, { type Static } from "typebox";
import type { ArchiveServices } from "../../archive/archive.ts";
import { READ_ONLY } from "../../archive/bucket/access.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { isMirror } from "../../archive/collections/mirror-states.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { BackupFolder } from "../../contract/config/bucket-fields.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { filesFolder } from "./bucket-layout.ts";

const TakedownsSchema = Type.Object({
  /** A `BackupLocation`. */
  from: Type.Union([Type.String(), BackupFolder]),
  /** Node id of the archive that made the backup. */
  archive: Type.String(),
  /** They may also have been replaced or freed. */
  files: Type.Immutable(Type.Array(Type.Object({ collection: Type.String(), hash: Type.String() }))),
});
export type RestoredTakedowns = Static<typeof TakedownsSchema>;
const isTakedowns = lazyValidator(TakedownsSchema);

/** @returns `undefined` if the text is damaged */
export function parseTakedowns(text: string): RestoredTakedowns | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isTakedowns(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** The start of a restored archive waits for it. */
const LIMIT_MS = 30_000;
/** Each can add entries to the audit log. */
const MAX_FILES = 100;
const AT_LIMIT = {
  files: [],
  isCut: true,
  failure: `a restore compares at most ${MAX_FILES} files, for ${LIMIT_MS / 1_000} seconds`,
};

/** @throws {StorageError} the signal's reason; no error of the bucket, which only cuts a search short */
export async function reportTakedowns(
  { withdrawals, mirrorStates }: Pick<ArchiveServices, "withdrawals" | "mirrorStates">,
  { from, archive, files }: RestoredTakedowns,
  signal: AbortSignal,
): Promise<void> {
  const endMs = performance.now() + LIMIT_MS;
  const reported = new Set<string>();
  for (const { collection, hash } of files) {
    if (reported.has(hash) || isMirror(mirrorStates.all.get(collection))) continue;
    if (!(await withdrawals.isTakenDown({ collection, hash }))) continue;
    if (reported.size === MAX_FILES || performance.now() > endMs)
      return withdrawals.reportOtherFiles(`${hash} and any further withdrawn files`, AT_LIMIT);
    reported.add(hash);
    await using opened = new AsyncDisposableStack();
    const open = async (within: AbortSignal) => {
      const bucket = opened.use(await openBucketOfSecret(from, READ_ONLY));
      const object = await bucket.find(`${filesFolder(archive)}${hash}`, within);
      if (object === undefined) throw new StorageError("BLOB_MISSING", { hash });
      return { sizeBytes: object.sizeBytes, read: () => bucket.read(object, within) };
    };
    await withdrawals.reportRestored(hash, open, signal);
    signal.throwIfAborted();
  }
}
