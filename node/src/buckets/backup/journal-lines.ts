/**
 * Reads the journal of the archive or of a backup: which files are stored, and which were withdrawn or moved during a backup.
 */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { Readable } from "node:stream";
import { type Edit, type JournalEntry, parseLine } from "../../archive/catalog/journal.ts";
import { finalState, journalPart, linesOf, parsedLines } from "../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { quarantineOf } from "../../archive/collections/mirror-states.ts";
import { trashOf, withoutTrash } from "../../archive/trash/trashed-files.ts";
import { applicable, latestVersions } from "../../archive/withdrawals/replacements.ts";

interface Held {
  readonly size: number;
  /** Few files are in more than one. */
  readonly collections: readonly string[];
}

/** Sizes of the files that some collection holds, by hash. It uses about 250 bytes of memory per file while it runs. */
export async function heldFiles(journal: Readable): Promise<Map<string, number>> {
  const files = new Map<string, Held>();
  for await (const { entry, withdrawal } of parsedLines(journal, ONLY_FILES)) {
    const { hash, collection } = entry ?? withdrawal ?? {};
    if (hash === undefined) continue;
    const before = files.get(hash);
    const others = before?.collections.filter((name) => name !== collection) ?? [];
    if (entry !== undefined) files.set(hash, { size: entry.size, collections: [...others, entry.collection] });
    else if (others.length === 0) files.delete(hash);
    else if (before !== undefined) files.set(hash, { ...before, collections: others });
  }
  return new Map([...files].map(([hash, { size }]) => [hash, size]));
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

/** The lines of a journal up to a position. */
export function journalUpTo(journal: string, end: number): Readable {
  return journalPart(journal, 0, end);
}

/** The files that came after a position, and that have replaced some of these. */
export async function replacingFiles(
  journal: string,
  end: number,
  gone: ReadonlySet<string>,
): Promise<readonly JournalEntry[]> {
  if (gone.size === 0) return [];
  const { files, withdrawals } = await finalState(createReadStream(journal, { start: end }));
  const replacements = new Map<string, string>();
  for (const [key, one] of withdrawals)
    if (one.replacedBy !== undefined) replacements.set(key, keyOf({ ...one, hash: one.replacedBy }));
  const lost = [...withdrawals].flatMap(([key, { hash }]) => (gone.has(hash) ? key : []));
  return [...new Set(latestVersions(replacements, lost).values())].flatMap((key) => files.get(key) ?? []);
}

interface ChangedFiles {
  /** Hashes of the files that were deleted before they were copied. */
  readonly gone: ReadonlySet<string>;
  /** By `keyOf`: the files that replaced some of them, and that were copied instead. */
  readonly added: ReadonlySet<string>;
}

/**
 * The journal up to a position, followed by the later withdrawals: those files may have been deleted before they were
 * copied. A move into or out of the trash or a mirror's quarantine ends with a withdrawal, so its entry follows, too.
 * A file that was copied stays if the backup lacks the longer one that replaced it.
 */
export async function* journalOfBackup(
  journal: string,
  end: number,
  { gone, added }: ChangedFiles = { gone: new Set(), added: new Set() },
): AsyncGenerator<Buffer, void> {
  // The journal still grows, and all passes must see the same lines.
  const { size } = await stat(journal);
  const laterLines = (): Readable => journalPart(journal, end, size);
  if (!(await namesFiles(laterLines()))) return yield* journalUpTo(journal, end) as AsyncIterable<Buffer>;
  const held = new Set((await finalState(journalUpTo(journal, end), ONLY_FILES)).files.keys());
  const later = [...(await finalState(laterLines())).withdrawals.values()];
  const applied = new Set(applicable(later, { holds: (key) => held.has(key) || added.has(key) }));
  const spared = new Set(later.filter((one) => !applied.has(one) && !gone.has(one.hash)).map(keyOf));
  const belongs = (entry: JournalEntry): boolean =>
    added.has(keyOf(entry)) ||
    placesOf(entry.collection).some((collection) => held.has(keyOf({ ...entry, collection })));
  yield* journalUpTo(journal, end) as AsyncIterable<Buffer>;
  for await (const line of linesOf(laterLines())) {
    const { entry, withdrawal } = parseLine(line);
    if (entry !== undefined && belongs(entry)) held.add(keyOf(entry));
    else if (withdrawal === undefined) continue;
    else if (withdrawal.replacedBy !== undefined && spared.has(keyOf(withdrawal))) continue;
    else held.delete(keyOf(withdrawal));
    yield Buffer.from(`${line}\n`);
  }
}

/** The names under which a collection holds files, given one of them. */
function placesOf(name: string): readonly string[] {
  const collection = name.startsWith(quarantineOf("")) ? name.slice(quarantineOf("").length) : withoutTrash(name);
  return [collection, trashOf(collection), quarantineOf(collection)];
}
