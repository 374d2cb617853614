/**
 * Decides which value applies when two histories of an archive meet: after a forced promotion, or in a restore. Each
 * kind declares how its values are merged. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import { type PresentId, sameId } from "../../contract/identity/present-id.ts";
import type { Edit } from "../catalog/journal.ts";
import { editKey, type ParsedLine } from "../catalog/journal-state.ts";
import { editStateOf, kindsWhere } from "./edit-states.ts";
import { identitiesFirst, presentIdIn } from "./identity-edits.ts";

/** The kinds whose values can restrict access. */
export const RESTRICTING_KINDS = kindsWhere(({ merge }) => merge.restrict !== undefined);

/** The kinds whose values allow something, so that removing one is a restriction. */
export const PERMITTING_KINDS = kindsWhere(({ merge }) => merge.restrict?.({}, null, null, sameId) === null);

export function mayRestrict({ withdrawal, edit }: ParsedLine): boolean {
  return withdrawal !== undefined || (edit !== undefined && RESTRICTING_KINDS.has(edit.kind));
}

/**
 * Adds the restrictions of another history to an archive's own values.
 *
 * @param own - oldest first
 * @returns the values that change, or are new
 */
export function restrictedEdits(own: readonly Edit[], others: readonly Edit[]): readonly Edit[] {
  const values = new Map(own.map((edit) => [editKey(edit), edit]));
  const changed = new Map<string, Edit>();
  const find = (name: Pick<Edit, "kind" | "key">) => changed.get(editKey(name)) ?? values.get(editKey(name));
  const presentId = presentIdIn(find);
  for (const other of identitiesFirst(others)) {
    const before = find(other);
    const adapt = editStateOf(other.kind)?.fromOtherHistory;
    const edit = adapt === undefined ? other : { ...other, value: adapt(other.value, before?.value) };
    const after = before === undefined ? restrictionIn(edit) : withRestrictionsOf(before, edit, presentId);
    if (after !== undefined && after !== before) changed.set(editKey(edit), after);
  }
  return [...changed.values()];
}

/**
 * Among values that restrict nothing, the later one wins.
 *
 * @returns what to store; `undefined` if the stored value stays
 */
export function mergeReturned(
  stored: Edit | undefined,
  returned: Edit,
  presentId: PresentId = sameId,
): Edit | undefined {
  if (stored === undefined) return returned;
  const state = editStateOf(returned.kind);
  if (returned.value === null && state?.merge.ignoresRemoval === true) return undefined;
  // A backup has brought the value before, as another history's. Now it proves to be the archive's own.
  const reported = state?.fromOtherHistory?.(returned.value, undefined);
  if (isDeepStrictEqual(reported, stored.value) && !isDeepStrictEqual(reported, returned.value)) return returned;
  const merged = isLater(returned, stored)
    ? withRestrictionsOf(returned, stored, presentId)
    : withRestrictionsOf(stored, returned, presentId);
  return isDeepStrictEqual(merged.value, stored.value) && !renews(merged, stored) ? undefined : merged;
}

export function isLater(edit: Edit, other: Edit): boolean {
  return Date.parse(edit.editedAt) > Date.parse(other.editedAt);
}

/** What an edit adds to a history that never had its key. A removal is kept, since a later restore may bring the value. */
function restrictionIn(edit: Edit): Edit | undefined {
  if (edit.value === null) return PERMITTING_KINDS.has(edit.kind) ? edit : undefined;
  const merged = withRestrictionsOf({ ...edit, value: null }, edit, sameId);
  return merged.value === null ? undefined : merged;
}

/** @returns `preferred` itself if `other` adds no restriction to it */
function withRestrictionsOf(preferred: Edit, other: Edit, presentId: PresentId): Edit {
  const restrict = editStateOf(preferred.kind)?.merge.restrict;
  if (restrict === undefined) return preferred;
  if (renews(other, preferred)) return other;
  const later = isLater(other, preferred) ? other : preferred;
  const value = restrict(preferred.value, other.value, later.value, presentId);
  if (isDeepStrictEqual(value, preferred.value)) return preferred;
  return isDeepStrictEqual(value, other.value) ? other : { ...later, value };
}

function renews(edit: Edit, before: Edit): boolean {
  return editStateOf(edit.kind)?.merge.isDated === true && edit.value !== null && isLater(edit, before);
}
