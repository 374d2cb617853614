/** Decides which files, rules and values an erased collection gets back from backups. Pure. */
import type { Edit } from "../../../archive/catalog/journal.ts";
import { editKey } from "../../../archive/catalog/journal-state.ts";
import { COLLECTION_IMAGE, IMAGE_CHUNK } from "../../../archive/collections/collection-images.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import { TAGS } from "../../../archive/edits/tags.ts";
import { type History, hidesContent, standingAmong, subjectKey } from "../../../archive/history/merge.ts";
import type { Outcomes } from "../../../archive/history/merge-outcome.ts";
import { decodeEntry } from "../../../archive/lifecycle/stored-entry.ts";
import { isStoredMirror, MIRROR_STATE } from "../../../archive/lifecycle/stored-flags.ts";
import { latestVersions, shorterVersionsIn } from "../../../archive/withdrawals/replacements.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { fromStoredRules } from "../../../contract/collections/collection-rules.ts";
import { COLLECTIONS, type CollectionConfig } from "../../../contract/settings/collections.ts";
import { SITE_CARE } from "../../../contract/settings/site-care.ts";
import { SITES } from "../../../contract/settings/sites.ts";

/** An erasure removes these. */
const CLEARED_KINDS = [DESCRIPTION, IMAGE_CHUNK, COLLECTION_IMAGE, TAGS, SITES.editKind, SITE_CARE.editKind];
export const RECOVERED_KINDS = new Set([...CLEARED_KINDS, COLLECTIONS.editKind, MIRROR_STATE, WITHDRAWN_PAGE]);

export const collectionOfValue = ({ key }: Edit): string => key.split("/", 1)[0] ?? "";

const isEntry = ({ kind }: Edit): boolean => kind === COLLECTIONS.editKind;
const seconds = (time: string): number => Math.floor(Date.parse(time) / 1_000);

/** Its files belong to another archive, whose takedowns it no longer gets. */
export function wasMirror(edits: readonly Edit[]): boolean {
  const last = edits.findLast(({ kind, value }) => kind === MIRROR_STATE && value !== null);
  return last !== undefined && isStoredMirror(last.value);
}

/** @param journals - the values of one collection in each */
export function valuesBeforeErasure(journals: readonly (readonly Edit[])[]): readonly Edit[] {
  const latest = journals.flatMap(withoutClearing).sort((a, b) => Date.parse(a.editedAt) - Date.parse(b.editedAt));
  return [...new Map(latest.map((edit) => [editKey(edit), edit])).values()].filter(({ value }) => value !== null);
}

function withoutClearing(edits: readonly Edit[]): readonly Edit[] {
  const values = new Map<string, Edit>();
  let isErased = false;
  for (const edit of edits) {
    if (isEntry(edit)) isErased = decodeEntry(edit.value).is === "erased";
    if (CLEARED_KINDS.includes(edit.kind) && !(isErased && edit.value === null)) values.set(editKey(edit), edit);
  }
  return [...values.values()];
}

/** @returns the last rules of the journal, and the last ones of each other journal that it has not seen */
export function lastRules(name: string, own: readonly Edit[], others: readonly (readonly Edit[])[]) {
  const rulesIn = ({ value }: Edit): CollectionConfig | [] => {
    const entry = decodeEntry(value);
    const rules = fromStoredRules(entry.is === "erased" ? entry.stored : (entry.stored ?? value));
    return rules === undefined ? [] : { ...rules, name };
  };
  const seen = new Set(own.filter(isEntry).map((edit) => JSON.stringify(edit)));
  const unseenIn = (edits: readonly Edit[]) => edits.filter((edit) => isEntry(edit) && !seen.has(JSON.stringify(edit)));
  return {
    own: own.filter(isEntry).flatMap(rulesIn).slice(-1),
    unseen: others.flatMap((edits) => unseenIn(edits).flatMap(rulesIn).slice(-1)),
  };
}

/**
 * A file comes back if nothing but the deletion of the collection stands against it. If no backup has it, its longest
 * earlier version takes its place.
 *
 * @param hashes - all files that the collection ever had
 */
export function selectFiles(
  { merged, outcomes }: { readonly merged: History; readonly outcomes: Outcomes },
  collection: string,
  hashes: readonly string[],
  isBackedUp: (hash: string) => boolean,
) {
  const standingOf = (hash?: string) => standingAmong(merged.events.get(subjectKey({ collection, hash })));
  const erasedAt = Math.min(
    ...standingOf().flatMap(({ event }) => (event.cause === "deleted" ? seconds(event.at) : [])),
  );
  const mayReturn = (hash: string): boolean => {
    const decisions = standingOf(hash).flatMap((one) => (hidesContent(one) ? one.event : []));
    if (decisions.length === 0)
      return ["deleted", "replaced", undefined].includes(
        outcomes.get(subjectKey({ collection, hash }))?.decision.cause,
      );
    return decisions.every(({ cause }) => cause === "deleted") && decisions.some(({ at }) => seconds(at) >= erasedAt);
  };
  const replacements = new Map(
    hashes.flatMap((hash) =>
      standingOf(hash).flatMap(({ event: { successor } }) => (successor ? [[hash, successor] as const] : [])),
    ),
  );
  const shorterThan = shorterVersionsIn(replacements);
  // Another history may have taken down an earlier version.
  const barred = new Set(
    latestVersions(
      replacements,
      [...replacements.keys()].filter((hash) => !mayReturn(hash)),
    ).values(),
  );
  const placeOf = (hash: string) => {
    if (barred.has(hash) || !mayReturn(hash)) return "withdrawn";
    return isBackedUp(hash) ? "found" : "missing";
  };
  const {
    found = [],
    missing = [],
    withdrawn = [],
  } = Object.groupBy(
    hashes.filter((hash) => !replacements.has(hash)),
    placeOf,
  );
  const shorter = new Map(
    missing.flatMap((longer) =>
      shorterThan(longer)
        .filter(isBackedUp)
        .slice(-1)
        .map((hash) => [hash, longer] as const),
    ),
  );
  return { hashes: [...found, ...shorter.keys()], missing, withdrawn, shorter };
}
