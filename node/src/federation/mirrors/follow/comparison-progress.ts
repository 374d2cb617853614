/** Stores how far the comparison of copies has come, so that a start looks only at what has changed since. */
import Type, { type Static } from "typebox";
import type { ComparedFiles } from "../../../archive/erasure/compared-files.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";

const ProgressSchema = Type.Object({
  /** The last file that was looked at. */
  last: Type.Object({ sequence: Type.Integer(), hash: Type.String(), receivedAt: Type.String() }),
  /** By mirror: the digest of the withdrawn pages with which its quarantine was searched, up to that file. */
  searched: Type.Record(Type.String(), Type.String()),
});
export type Progress = Static<typeof ProgressSchema>;
const isProgress = lazyValidator(ProgressSchema);

/** @returns `undefined` unless the last file still has its sequence, because a rebuilt catalog numbers the files anew */
export async function readProgress(
  dataDir: string,
  files: Pick<ComparedFiles, "filesAfter">,
  signal: AbortSignal,
): Promise<Progress | undefined> {
  const saved = await readIfExists(dataFiles(dataDir).comparisonProgress)
    .then((text): unknown => JSON.parse(text ?? "null"))
    .catch(() => undefined);
  if (!isProgress(saved)) return undefined;
  const { sequence, hash, receivedAt } = saved.last;
  const [file] = await files.filesAfter(sequence - 1, signal);
  return file?.sequence === sequence && file.hash === hash && file.receivedAt === receivedAt ? saved : undefined;
}

export function saveProgress(dataDir: string, progress: Progress): Promise<void> {
  return writeDurably(dataFiles(dataDir).comparisonProgress, JSON.stringify(progress));
}
