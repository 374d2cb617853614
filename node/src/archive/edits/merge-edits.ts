/**
 * Decides which value applies when two histories of an archive meet: after a forced promotion, or in a restore. The
 * stricter value wins, whatever its time, because the author of the other one did not see what it would reveal. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import { fromStoredRules, isDeletedCollection, storedRules, tightened } from "../../contract/collection-rules.ts";
import { OTHER_ARCHIVES } from "../../contract/settings/other-archives.ts";
import { ROLES } from "../../contract/settings/roles.ts";
import type { Edit } from "../catalog/journal.ts";
import { editKey } from "../catalog/journal-state.ts";
import { FREED_COPY } from "../withdrawals/freed-copy-edit.ts";

export const PEER_BLOCK = "peer-block";

/** @returns the preferred value, with the restrictions of the other one */
type Merge = (preferred: unknown, other: unknown) => unknown;

const MERGES: ReadonlyMap<string, Merge> = new Map<string, Merge>([
  ["collection", mergeRules],
  ["collection-description", (preferred, other) => keepFlag("isSilent", true, preferred, other)],
  ["withdrawn-page", (preferred, other) => keepFlag("tellReaders", false, preferred ?? other, other)],
  ["mirror-state", mergeMirrors],
  [PEER_BLOCK, (preferred, other) => preferred ?? other],
  // Revoked.
  ["token", (preferred, other) => (other === null ? null : preferred)],
  // Removed or lowered.
  [ROLES.editKind, (preferred, other) => (other === null ? null : preferred)],
  // Removed or suspended: readers' addresses are no longer sent there.
  [
    OTHER_ARCHIVES.editKind,
    (preferred, other) => (other === null ? null : keepFlag("suspend", true, preferred, other)),
  ],
  // Withdrawn permanently.
  [FREED_COPY, (preferred, other) => (other === false ? false : preferred)],
]);

/** The chunks and blocks of collection records and campaigns. The record of one history can need those that the other has deleted. */
const RECORD_KINDS: ReadonlySet<string> = new Set(["collection-record", "collection-record-part", "campaign-part"]);

/** The kinds whose values can restrict access. */
export const RESTRICTING_KINDS: ReadonlySet<string> = new Set(MERGES.keys());

/**
 * Adds the restrictions of a backup to an archive's own values.
 *
 * @param own - oldest first
 * @returns the own values that change
 */
export function restrictedEdits(own: readonly Edit[], restored: readonly Edit[]): readonly Edit[] {
  const values = new Map(own.map((edit) => [editKey(edit), edit]));
  const changed = new Map<string, Edit>();
  for (const edit of restored) {
    const key = editKey(edit);
    const before = changed.get(key) ?? values.get(key);
    const after = before && withRestrictionsOf(before, edit);
    if (after !== undefined && after !== before) changed.set(key, after);
  }
  return [...changed.values()];
}

/** @returns `preferred` itself if `other` adds no restriction to it */
function withRestrictionsOf(preferred: Edit, other: Edit): Edit {
  const merge = MERGES.get(preferred.kind);
  const value = merge === undefined ? preferred.value : merge(preferred.value, other.value);
  if (isDeepStrictEqual(value, preferred.value)) return preferred;
  return isDeepStrictEqual(value, other.value) ? other : { ...preferred, value };
}

/**
 * Among values that restrict nothing, the later one wins.
 *
 * @returns what to store; `undefined` if the stored value stays
 */
export function mergeReturned(stored: Edit | undefined, returned: Edit): Edit | undefined {
  if (stored === undefined) return returned;
  if (returned.value === null && RECORD_KINDS.has(returned.kind)) return undefined;
  const isLater = Date.parse(returned.editedAt) > Date.parse(stored.editedAt);
  const merged = isLater ? withRestrictionsOf(returned, stored) : withRestrictionsOf(stored, returned);
  return isDeepStrictEqual(merged.value, stored.value) ? undefined : merged;
}

function mergeRules(preferred: unknown, other: unknown): unknown {
  if (isDeletedCollection(preferred)) return preferred;
  if (isDeletedCollection(other)) return other;
  const [own, others] = [fromStoredRules(preferred), fromStoredRules(other)];
  // Rules that this version cannot read hide the collection.
  if (own === undefined) return preferred;
  if (others === undefined) return other;
  const merged = tightened(own, others);
  return merged === undefined ? preferred : storedRules(merged);
}

/** What is lifted here waits for the holder's consent again. */
function mergeMirrors(preferred: unknown, other: unknown): unknown {
  if (!isRecord(preferred) || !isRecord(other)) return preferred;
  const [own, others] = [preferred, other].map(({ rules, custodians }) =>
    fromStoredRules(isRecord(rules) ? { ...rules, custodians } : undefined),
  );
  const merged = own && others && tightened(own, others);
  // Without it, all the owner's withdrawals are applied again, also to the files of the other history.
  const { feedHead, ...withoutHead } = preferred;
  const state = feedHead === other["feedHead"] ? preferred : withoutHead;
  if (merged === undefined) return state;
  const { custodians = [], ...rules } = merged;
  return { ...state, rules, custodians };
}

function keepFlag(name: string, strict: boolean, preferred: unknown, other: unknown): unknown {
  const isStrict = isRecord(other) && other[name] === strict;
  return isStrict && isRecord(preferred) ? { ...preferred, [name]: strict } : preferred;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
