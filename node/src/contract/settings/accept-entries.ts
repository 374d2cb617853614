/** Validates entries one by one, so that a mistake in one does not hold back the others. Pure. */
import { schemaProblemOf } from "../schemas/schema-problem.ts";
import type { FieldProblem, Members } from "./entry-kind.ts";
import { ENTRY_KINDS, type SettingKind, type SettingValue } from "./kinds.ts";

export interface EntryProblem extends FieldProblem {
  /** Position in the list. */
  readonly index: number;
  /** Empty if the entry has none. */
  readonly key: string;
  /** The collection that an invalid source names. */
  readonly collection?: string;
}

export interface AcceptedEntries<V> {
  /** By key, in the order of the list. */
  readonly values: ReadonlyMap<string, V>;
  readonly problems: readonly EntryProblem[];
}

/**
 * An invalid entry keeps its last valid value, with the restrictions that can be read in the invalid one.
 *
 * @param before - the values that apply so far
 */
export function acceptEntries<K extends SettingKind>(
  kind: K,
  written: readonly unknown[],
  before: ReadonlyMap<string, SettingValue<K>> = new Map(),
): AcceptedEntries<SettingValue<K>> {
  const { mayRepeat, fallback = (lastValid) => lastValid } = ENTRY_KINDS[kind];
  const values = new Map<string, SettingValue<K>>();
  const problems: EntryProblem[] = [];
  for (const [index, entry] of written.entries()) {
    const key = entryKey(kind, entry);
    const isRepeated = values.has(key) && mayRepeat !== true;
    const found = isRepeated ? { path: "/name", problem: `"${key}" is listed twice` } : entryProblem(kind, entry);
    if (found !== undefined) problems.push({ ...found, index, key, ...collectionIn(kind, entry) });
    const value =
      found === undefined ? (entry as SettingValue<K>) : fallback(values.get(key) ?? before.get(key), membersOf(entry));
    if (value !== undefined) values.set(key, value);
  }
  return { values, problems };
}

function collectionIn(kind: SettingKind, entry: unknown): Pick<EntryProblem, "collection"> {
  const { collection } = membersOf(entry);
  return kind === "sources" && typeof collection === "string" ? { collection } : {};
}

/** @returns `undefined` if the entry is valid */
export function entryProblem<K extends SettingKind>(kind: K, entry: unknown): FieldProblem | undefined {
  const { schema, problemOf } = ENTRY_KINDS[kind];
  return schemaProblemOf(schema, entry) ?? problemOf?.(entry as SettingValue<K>);
}

/** @returns an empty string if the entry has no key */
export function entryKey(kind: SettingKind, entry: unknown): string {
  const key = ENTRY_KINDS[kind].keyOf(membersOf(entry));
  return typeof key === "string" ? key : "";
}

export function membersOf(value: unknown): Members {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Members) : {};
}
