/**
 * Handles a file of a source that is a known file with records appended. It replaces that file, because the captures would
 * otherwise be there twice. If that file was taken down, it stays out, whatever its name is now.
 */

import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import { withdrawalLine } from "../history/encode.ts";
import type { FileName } from "../withdrawals/known-versions.ts";
import { checkWithdrawn } from "./checks.ts";
import { IngestError } from "./errors.ts";
import type { WithdrawFile } from "./withdrawal.ts";
import type { WithdrawnFiles } from "./withdrawn-files.ts";

export type Content = Pick<JournalEntry, "hash" | "size">;

export interface OutgrownDeps {
  readonly index: Pick<CaptureIndex, "read">;
  readonly withdrawnFiles: WithdrawnFiles;
  readonly withdraw: WithdrawFile;
  /** Remembers a longer file beside which this one stays. */
  readonly noteLonger: (file: FileName, longer: string) => Promise<void>;
  /** Keeps a source from replacing the file, and users from withdrawing it. Take it before other locks. */
  readonly lockVersion: (file: FileName) => Promise<Disposable>;
}

/** The files with which a new one may begin. The archive also knows them after a promotion or a restore. */
export async function possibleStarts(
  { index, withdrawnFiles }: OutgrownDeps,
  { collection, filename }: Pick<JournalEntry, "collection" | "filename">,
): Promise<readonly Content[]> {
  const namesakes = filename === undefined ? [] : await index.read("blobsNamed", { collection, filename });
  return [...namesakes, ...(await withdrawnFiles.in(collection))];
}

/** @param starts - the hashes of a file's first bytes, by their number */
export function longestStart(candidates: readonly Content[], starts: ReadonlyMap<number, string>): Content | undefined {
  return candidates.filter(({ hash, size }) => starts.get(size) === hash).sort((a, b) => b.size - a.size)[0];
}

/**
 * @param start - the longest known file with which it begins
 * @param add - adds the file to its collection
 * @throws {IngestError} `WITHDRAWN` if the captures of `start` were taken down, unless the collection has the file
 */
export async function addInPlaceOf<R extends Pick<CatalogBlob, "captures">>(
  deps: OutgrownDeps,
  start: Content | undefined,
  { collection, hash, origin }: FileName & Pick<JournalEntry, "origin">,
  add: () => Promise<R>,
): Promise<R> {
  if (start === undefined) return add();
  const shorter = { collection, hash: start.hash };
  using _turn = await deps.lockVersion(shorter);
  // A withdrawal of the longer file would miss the shorter one until both are known as versions.
  using _ownTurn = hash === start.hash ? undefined : await deps.lockVersion({ collection, hash });
  const held = await deps.index.read("blob", shorter);
  if (await isWithdrawnToTheEnd(deps, shorter)) await refuseUnlessHeld(deps, { collection, hash }, shorter);
  const receipt = await add();
  // A source must neither remove what others have added, nor captures that the longer file does not give.
  const isOwn = held?.origin?.kind === "source" && held.origin.source === origin?.source;
  if (isOwn && receipt.captures >= held.captures) await replace(deps, shorter, hash);
  else if (held !== undefined) await deps.noteLonger(shorter, hash);
  return receipt;
}

function replace({ withdraw }: OutgrownDeps, file: FileName, successor: string): Promise<boolean> {
  const at = wholeSeconds(new Date());
  const line = withdrawalLine({ type: "withdrawn", ...file, at, cause: "replaced", by: "archive", successor });
  return withdraw({ ...file, isHeld: true }, line);
}

async function refuseUnlessHeld({ index }: OutgrownDeps, file: FileName, shorter: FileName): Promise<void> {
  if ((await index.read("blob", file)) !== undefined) return;
  await checkWithdrawn(index, file);
  const withdrawn = await index.read("withdrawn", shorter);
  if (withdrawn !== undefined)
    throw new IngestError("WITHDRAWN", {
      ...shorter,
      withdrawnAt: withdrawn.withdrawnAt,
      isDateUnknown: withdrawn.isDateUnknown,
      isStart: true,
    });
}

/** Whether the file is withdrawn, and so are the longer ones that have replaced it. */
async function isWithdrawnToTheEnd({ index, withdrawnFiles }: OutgrownDeps, start: FileName): Promise<boolean> {
  const { collection } = start;
  const replacements = await withdrawnFiles.replacementsIn(collection);
  const hashes = new Set([start.hash]);
  for (const hash of hashes) {
    if ((await index.read("withdrawn", { collection, hash })) === undefined) return false;
    hashes.add(replacements.get(hash) ?? hash);
  }
  return true;
}
