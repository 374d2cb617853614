/** Converts between the entries of users and the journal's edits. Pure. */
import {
  type AcceptedEntries,
  type EntryProblem,
  entryProblem,
  membersOf,
} from "../../contract/settings/accept-entries.ts";
import { ENTRY_KINDS, type SettingKind, type SettingValue } from "../../contract/settings/kinds.ts";
import type { Edit, NewEdit } from "../edits/edits.ts";

/** Edits are immutable, so each is validated once. */
const checked = new WeakMap<Edit, { readonly entry: unknown; readonly problem: ReturnType<typeof entryProblem> }>();

/**
 * Sorted by key. A stored value that this version cannot read was written by a newer one. It may hold restrictions
 * that this version would ignore, so the entry does not exist here.
 *
 * @param builtIn - entries that exist before users have stored anything; they come first
 */
export function userEntries<K extends SettingKind>(
  kind: K,
  edits: readonly Edit[],
  builtIn: ReadonlyMap<string, SettingValue<K>>,
): AcceptedEntries<SettingValue<K>> {
  const values = new Map(builtIn);
  const problems: EntryProblem[] = [];
  for (const [index, edit] of edits.toSorted((one, other) => (one.key < other.key ? -1 : 1)).entries()) {
    const { entry, problem } = checked.get(edit) ?? check(kind, edit);
    if (problem === undefined) values.set(edit.key, entry as SettingValue<K>);
    else {
      values.delete(edit.key);
      problems.push({ ...problem, index, key: edit.key });
    }
  }
  return { values, problems };
}

function check(kind: SettingKind, edit: Edit) {
  const { keyField, stored } = ENTRY_KINDS[kind];
  const value = stored === undefined ? edit.value : stored.read(edit.value);
  const entry = keyField === undefined ? value : { ...membersOf(value), [keyField]: edit.key };
  const result = { entry, problem: entryProblem(kind, entry) };
  checked.set(edit, result);
  return result;
}

/** @param entry - `null` removes it */
export function editOf<K extends SettingKind>(
  kind: K,
  key: string,
  entry: SettingValue<K> | null,
  author: string,
): NewEdit {
  const { editKind, keyField, stored, tombstone } = ENTRY_KINDS[kind];
  const written = entry === null || stored === undefined ? entry : stored.write(entry);
  const members = Object.entries(membersOf(written)).filter(
    ([name, value]) => name !== keyField && value !== undefined,
  );
  const value = entry === null ? (tombstone?.value ?? null) : Object.fromEntries(members);
  return { kind: editKind, key, value, collection: kind === "collections" ? key : "", author };
}
