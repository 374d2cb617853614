/** Finds and stores the attached records (`../catalog/attachments.ts`) of files that an earlier release has indexed. */
import type { UnexaminedFile } from "../catalog/attachments.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { ArchiveParser } from "./archive-parser.ts";

export interface AttachmentParts {
  readonly index: Pick<CaptureIndex, "read" | "attach">;
  readonly parser: Pick<ArchiveParser, "findAttached">;
  readonly isDamaged: (hash: string) => boolean;
}

/**
 * A file that cannot be read now is left for a later call.
 *
 * @param range - of sequences of files
 * @returns how many files were read, and how many could not be
 */
export async function findAttachments(
  parts: AttachmentParts,
  range: { readonly after: number; readonly last: number },
  signal: AbortSignal,
): Promise<{ readonly read: number; readonly left: number }> {
  const { index } = parts;
  let [read, left] = [0, 0];
  for (let { after } = range; ;) {
    const files = await index.read("unexamined", { after, last: range.last }, signal);
    if (files.length === 0) return { read, left };
    const plain = files.filter(({ mustRead }) => !mustRead);
    if (plain.length > 0) await index.attach(plain.map(({ sequence }) => ({ sequence, records: "assumed-none" })));
    for (const file of files.filter(({ mustRead }) => mustRead)) {
      if (await readFile(parts, file, signal)) read += 1;
      else left += 1;
    }
    after = files.at(-1)?.sequence ?? after;
  }
}

/** @returns whether it could be read. In a damaged file, the very headers that name a page may be unreadable */
async function readFile(
  { index, parser, isDamaged }: AttachmentParts,
  { sequence, hash, size }: UnexaminedFile,
  signal: AbortSignal,
): Promise<boolean> {
  const records = isDamaged(hash) ? undefined : await parser.findAttached(hash, size, signal).catch(() => undefined);
  signal.throwIfAborted();
  if (records !== undefined) await index.attach([{ sequence, records }]);
  return records !== undefined;
}
