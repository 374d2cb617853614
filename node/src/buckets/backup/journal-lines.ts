/**
 * Reads the journal of the archive or of a backup: which files are stored, and which were withdrawn or moved during a backup.
 */
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import type { Readable } from "node:stream";
import { inParts, PART_BYTES } from "../../archive/bucket/send-file.ts";
import type { Edit, JournalEntry } from "../../archive/catalog/journal.ts";
import { finalState, journalPart, lineText, parsedLines } from "../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { quarantineOf } from "../../archive/collections/mirror-states.ts";
import { trashOf, withoutTrash } from "../../archive/trash/trashed-files.ts";
import { applicable, latestVersions } from "../../archive/withdrawals/replacements.ts";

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
 * The journal up to a position, followed by some later lines, in parts for `Bucket.write`. A part is overwritten when the
 * next but one is requested: new buffers would keep about 60 MB of garbage.
 */
export async function* journalOfBackup(
  journal: string,
  end: number,
  changed: ChangedFiles = { gone: new Set(), added: new Set() },
): AsyncGenerator<Buffer, void> {
  const whole = Math.floor(end / PART_BYTES);
  const buffers: Buffer[] = [];
  await using file = await open(journal);
  for (let index = 0; index < whole; index += 1) {
    const part = buffers[index % 2] ?? Buffer.allocUnsafe(PART_BYTES);
    buffers[index % 2] = part;
    for (let at = 0; at < PART_BYTES; ) {
      const { bytesRead } = await file.read(part, at, PART_BYTES - at, index * PART_BYTES + at);
      if (bytesRead === 0) throw new Error("the journal has become shorter during the backup");
      at += bytesRead;
    }
    yield part;
  }
  async function* rest(): AsyncGenerator<Buffer, void> {
    yield* journalPart(journal, whole * PART_BYTES, end) as AsyncIterable<Buffer>;
    yield* linesAfter(journal, end, changed);
  }
  yield* inParts(rest(), PART_BYTES);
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
  const { files, withdrawals } = await finalState(laterLines(), ONLY_FILES);
  const later = [...withdrawals.values()];
  const named = [...files.values(), ...later].map(({ hash }) => hash);
  if (named.length === 0) return;
  const hashes = new Set([...named, ...later.flatMap(({ replacedBy }) => replacedBy ?? [])]);
  const held = await heldKeys(journalPart(journal, 0, end), hashes);
  const applied = new Set(applicable(later, { holds: (key) => held.has(key) || added.has(key) }));
  const spared = new Set(later.filter((one) => !applied.has(one) && !gone.has(one.hash)).map(keyOf));
  const belongs = (entry: JournalEntry): boolean =>
    added.has(keyOf(entry)) ||
    placesOf(entry.collection).some((collection) => held.has(keyOf({ ...entry, collection })));
  for await (const line of parsedLines(laterLines(), ONLY_FILES)) {
    const { entry, withdrawal } = line;
    if (entry !== undefined && belongs(entry)) held.add(keyOf(entry));
    else if (withdrawal === undefined) continue;
    else if (withdrawal.replacedBy !== undefined && spared.has(keyOf(withdrawal))) continue;
    else held.delete(keyOf(withdrawal));
    yield Buffer.from(lineText(line));
  }
}

/** By `keyOf`: where the files with these hashes are held. */
async function heldKeys(journal: Readable, hashes: ReadonlySet<string>): Promise<Set<string>> {
  const keys = new Set<string>();
  for await (const { entry, withdrawal } of parsedLines(journal, ONLY_FILES)) {
    if (entry !== undefined && hashes.has(entry.hash)) keys.add(keyOf(entry));
    if (withdrawal !== undefined) keys.delete(keyOf(withdrawal));
  }
  return keys;
}

/** The names under which a collection holds files, given one of them. */
function placesOf(name: string): readonly string[] {
  const collection = name.startsWith(quarantineOf("")) ? name.slice(quarantineOf("").length) : withoutTrash(name);
  return [collection, trashOf(collection), quarantineOf(collection)];
}
