/**
 * Reads the journal of the archive or of a backup: which files are stored, and which were withdrawn or moved during a backup.
 */

import { stat } from "node:fs/promises";
import type { Readable } from "node:stream";
import { inParts, PART_BYTES } from "../../archive/bucket/send-file.ts";
import type { Edit, JournalEntry } from "../../archive/catalog/journal.ts";
import { journalPart, lineText, parsedLines } from "../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { decodedLines } from "../../archive/history/decode.ts";
import { type Added, type FileEvent, type FileState, fileState } from "../../archive/history/file-state.ts";
import { historyOf, isFileEvent, mergeHistory, onlyRestrictions, subjectKey } from "../../archive/history/merge.ts";
import { readJournal } from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { openFileSource, reusedChunks } from "../../archive/warc/index.ts";
import { latestVersions } from "../../archive/withdrawals/replacements.ts";

/** Sizes of the files that some collection holds, by hash. */
export async function heldFiles(journal: Readable): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  // Few files are in more than one collection, so the others get no array.
  const holders = new Map<string, string | readonly string[]>();
  const othersThan = ({ hash, collection }: Pick<JournalEntry, "hash" | "collection">): readonly string[] => {
    const names = holders.get(hash) ?? [];
    return (typeof names === "string" ? [names] : names).filter((name) => name !== collection);
  };
  const add = (entry: JournalEntry): void => {
    const others = othersThan(entry);
    sizes.set(entry.hash, entry.size);
    holders.set(entry.hash, others.length === 0 ? entry.collection : [...others, entry.collection]);
  };
  for await (const { entry, withdrawal } of parsedLines(journal, ONLY_FILES)) {
    if (entry !== undefined) add(entry);
    if (withdrawal === undefined) continue;
    const others = othersThan(withdrawal);
    holders.set(withdrawal.hash, others);
    if (others.length === 0) sizes.delete(withdrawal.hash);
  }
  return sizes;
}

/** Whether a file was ever added. The journal of an archive without files may still have settings. */
export async function namesFiles(journal: Readable): Promise<boolean> {
  for await (const _line of parsedLines(journal, ONLY_FILES)) return true;
  return false;
}

/** When the first file was added; `undefined` if none was. */
export async function firstFileAt(journal: Readable): Promise<string | undefined> {
  for await (const { entry } of parsedLines(journal, ONLY_FILES)) if (entry !== undefined) return entry.receivedAt;
  return undefined;
}

/** All values of these kinds, oldest first. */
export async function editsIn(journal: Readable, kinds: ReadonlySet<string>): Promise<readonly Edit[]> {
  const edits: Edit[] = [];
  for await (const { edit } of parsedLines(journal, kinds)) if (edit !== undefined) edits.push(edit);
  return edits;
}

/** The files that came after a position, and that have replaced some of these. */
export async function replacingFiles(
  journal: string,
  end: number,
  gone: ReadonlySet<string>,
): Promise<readonly Added[]> {
  if (gone.size === 0) return [];
  const { events, stateOf, copies } = await readJournal(journalPart(journal, end));
  const files = events.filter(isFileEvent);
  const replacements = new Map<string, string>();
  for (const file of files) {
    const hash = stateOf(file).withdrawal?.successor;
    if (hash !== undefined) replacements.set(keyOf(file), keyOf({ ...file, hash }));
  }
  const latest = new Set(latestVersions(replacements, files.filter(({ hash }) => gone.has(hash)).map(keyOf)).values());
  return copies().flatMap((copy) => (copy.type === "added" && latest.has(keyOf(copy)) ? copy : []));
}

interface ChangedFiles {
  /** Hashes of the files that were deleted before they were copied. */
  readonly gone: ReadonlySet<string>;
  /** By `keyOf`: the files that replaced some of them, and that were copied instead. */
  readonly added: ReadonlySet<string>;
  /** Lines that take files out of the trash. */
  readonly leftOut?: string;
}

/** The journal up to a position, followed by some later lines, in parts for `Bucket.write`. */
export function journalOfBackup(
  journal: string,
  end: number,
  changed: ChangedFiles = { gone: new Set(), added: new Set() },
): AsyncGenerator<Buffer, void> {
  async function* content(): AsyncGenerator<Uint8Array, void> {
    let left = end;
    for await (const chunk of reusedChunks(await openFileSource(journal), 0, end - 1)) {
      left -= chunk.length;
      yield chunk;
    }
    if (left > 0) throw new Error("the journal has become shorter during the backup");
    if (changed.leftOut) yield Buffer.from(changed.leftOut);
    yield* linesAfter(journal, end, changed);
  }
  return inParts(content(), PART_BYTES);
}

/**
 * The withdrawals after a position: those files may have been deleted before they were copied. A move into or out of the
 * trash or a mirror's quarantine ends with a withdrawal, so its entry follows, too. A file that was copied stays if the
 * backup lacks the longer one that replaced it.
 */
async function* linesAfter(journal: string, end: number, { gone, added }: ChangedFiles): AsyncGenerator<Buffer, void> {
  // The journal still grows, and all passes must see the same lines.
  const { size } = await stat(journal);
  const laterLines = (): Readable => journalPart(journal, end, size);
  const later = await readJournal(laterLines());
  const hashes = later.hashes();
  if (hashes.size === 0) return;
  const copied = await readJournal(journalPart(journal, 0, end), { hashes });
  const longer = later.events.filter((event) => event.type === "added" && added.has(keyOf(event)));
  const outcomes = outcomesOf(
    mergeHistory(historyOf([...copied.events, ...longer]), onlyRestrictions(later.history())),
  );
  const belongs = (event: FileEvent, { hasBytes }: FileState): boolean => {
    if (event.type === "added" || event.type === "kept") return hasBytes || added.has(keyOf(event));
    const isReplacement = event.type === "withdrawn" && event.cause === "replaced";
    return !isReplacement || gone.has(event.hash) || outcomes.has(subjectKey(event));
  };
  const states = new Map<string, FileState>();
  for await (const { event, ...line } of decodedLines(laterLines())) {
    if (event === undefined || line.edit !== undefined) continue;
    const before = states.get(keyOf(event)) ?? copied.stateOf(event);
    if (!belongs(event, before)) continue;
    states.set(keyOf(event), fileState([event], before));
    yield Buffer.from(lineText(line));
  }
}
