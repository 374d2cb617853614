/**
 * Carries the signed records of mirrors along with their restrictions. An owner that has lost a restriction takes it back only
 * from a signed record, so a restored holder needs the record as well as its effect.
 *
 * A record is a set of values below the key `OWNER/COLLECTION`: an index under that key, chunks, and the blocks of its feed. They
 * fit together only within one history, so they are not merged. The history with the later index supplies them all.
 */
import type { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import type { Edit } from "../../archive/catalog/journal.ts";
import { editKey, type ParsedLine, parsedLines } from "../../archive/catalog/journal-state.ts";
import type { EditService } from "../../archive/edits/edits.ts";
import { isLater } from "../../archive/edits/merge-edits.ts";
import { MIRROR_STATE } from "../../archive/lifecycle/stored-flags.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";

const RECORD = "collection-record";
const KINDS: ReadonlySet<string> = new Set([RECORD, "collection-record-part"]);
/** An archive's own records have no node id in their keys. A later one would list files that the restore lacks. */
const MIRRORED = /^[0-9a-f]{64}\/[^/]+$/;

type History = () => Readable;

interface Sourced {
  readonly index: Edit;
  readonly source: History;
}

const isIndex = ({ kind, key }: Edit): boolean => kind === RECORD && MIRRORED.test(key);

/** The keys of the records that belong to the mirrors' states among these lines. */
export function recordsNamedBy(lines: readonly ParsedLine[]): ReadonlySet<string> {
  const states = lines.flatMap(({ edit }) =>
    edit?.kind === MIRROR_STATE && edit.value ? [membersOf(edit.value)] : [],
  );
  return new Set(states.map(({ owner, collection }) => `${String(owner)}/${String(collection)}`));
}

/**
 * The values to append to `target`, so that it has these records as `source` has them. An index follows its parts and precedes
 * the removal of the former ones, so an interruption leaves a complete record.
 */
export async function recordChanges(
  records: ReadonlySet<string>,
  { source, target }: { readonly source: History; readonly target: History },
): Promise<readonly Edit[]> {
  if (records.size === 0) return [];
  const isWanted = ({ key }: Edit) => records.has(key.split("/", 2).join("/"));
  const known = await lastValues(target(), KINDS, isWanted);
  const changes = [...(await lastValues(source(), KINDS, isWanted)).values()].filter(
    (edit) => !isDeepStrictEqual(edit.value, known.get(editKey(edit))?.value ?? null),
  );
  const rank = (edit: Edit): number => (isIndex(edit) ? 1 : edit.value === null ? 2 : 0);
  return changes.sort((one, other) => rank(one) - rank(other));
}

/** The values that replace the mirrors' records in `own` by the latest ones of other histories of the same archive. */
export async function laterRecords(own: History, others: readonly History[]): Promise<readonly Edit[]> {
  const latest = await laterIndexes(own, others);
  let changes: readonly Edit[] = [];
  for (const source of others) {
    const records = new Set([...latest].flatMap(([key, found]) => (found.source === source ? key : [])));
    changes = changes.concat(await recordChanges(records, { source, target: own }));
  }
  return changes;
}

/** By their keys: the latest indexes of other histories that are later than those in `own`. */
async function laterIndexes(own: History, others: readonly History[]): Promise<ReadonlyMap<string, Sourced>> {
  const owned = new Map((others.length === 0 ? [] : await indexesIn(own())).map((index) => [index.key, index]));
  const later = new Map<string, Sourced>();
  // An archive without mirrors need not read the other histories.
  for (const source of owned.size === 0 ? [] : others) {
    const isNewer = (index: Edit) => isLater(index, later.get(index.key)?.index ?? owned.get(index.key) ?? index);
    for (const index of (await indexesIn(source())).filter(isNewer)) later.set(index.key, { index, source });
  }
  if (later.size === 0) return later;
  // A record that `own` has replaced is not later, even if a clock was set back in between.
  const isReplaced = (edit: Edit) => isDeepStrictEqual(edit, later.get(edit.key)?.index);
  for (const { key } of (await lastValues(own(), new Set([RECORD]), isReplaced)).values()) later.delete(key);
  return later;
}

/** Whether `laterRecords` may take a record from these lines. It reads neither the journal nor the bucket. */
export async function hasLaterRecord(lines: Readable, edits: Pick<EditService, "get">): Promise<boolean> {
  for (const index of await indexesIn(lines)) {
    const known = await edits.get(index.kind, index.key);
    if (known !== undefined && isLater(index, known)) return true;
  }
  return false;
}

async function indexesIn(journal: Readable): Promise<readonly Edit[]> {
  const indexes = await lastValues(journal, new Set([RECORD]), isIndex);
  return [...indexes.values()].filter(({ value }) => value !== null);
}

/** By `editKey`. */
async function lastValues(journal: Readable, kinds: ReadonlySet<string>, isWanted: (edit: Edit) => boolean) {
  const values = new Map<string, Edit>();
  for await (const { edit } of parsedLines(journal, kinds))
    if (edit !== undefined && isWanted(edit)) values.set(editKey(edit), edit);
  return values;
}
