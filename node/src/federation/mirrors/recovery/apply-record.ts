/**
 * Makes a record that a mirror has returned the state of this archive's collection. The version of a record is a time,
 * so what users have changed here since then stays. Restrictions of both sides apply. Applying it twice is harmless.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import type { Edit, NewEdit } from "../../../archive/edits/edits.ts";
import { hideFile } from "../../../archive/history/hide-file.ts";
import { mergePages } from "../../../archive/history/merge-pages.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { noteVersions } from "../../../archive/withdrawals/known-versions.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { costsOf } from "../../../contract/collections/collection-costs.ts";
import {
  areAsStrict,
  type CollectionRules,
  fromStoredRules,
  rulesOf,
  stricterRules,
} from "../../../contract/collections/collection-rules.ts";
import { narrowerCustody } from "../../../contract/collections/custody.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import { COLLECTIONS, type CollectionConfig } from "../../../contract/settings/collections.ts";
import { siteEntryKey } from "../../../contract/settings/sites.ts";
import { causeOf, type FileWithdrawal } from "../../../protocol/collection-feed.ts";
import { type CollectionRecord, ownerCustody, recordDescription } from "../../../protocol/collection-record.ts";
import { recordSiteNotes } from "../../../protocol/record-sites.ts";
import { editOfChange } from "../owner/change-edits.ts";
import type { FeedState } from "../records/feed-state.ts";
import { inheritErasures } from "../records/inherit-erasures.ts";
import { fileChanges, mergedFiles } from "./feed-files.ts";

export interface ApplyParts {
  readonly services: Pick<
    ArchiveServices,
    | "edits"
    | "settings"
    | "collectionList"
    | "history"
    | "policyCopies"
    | "withdrawals"
    | "erasureStore"
    | "withdrawnPages"
  >;
  readonly current: PresentId;
}

const PAGE = 500;

/** The key may be stolen, so this is no decision of the staff, which would erase the file in other histories. */
export const FROM_RECORD = { by: "owner", isDateUnknown: true, evenIfUnknown: true } as const;

/** @param stored - the entry that users have here, if any */
function restoredEntry(
  record: CollectionRecord,
  rules: CollectionRules,
  stored: Edit | undefined,
  current: PresentId,
): CollectionConfig {
  const own = stored && fromStoredRules(stored.value);
  const [name, custody] = [record.collection, ownerCustody(record)];
  if (stored === undefined || own === undefined) return { name, ...rulesOf(rules), ...custody };
  const isLater = Date.parse(stored.editedAt) > record.version;
  const merged = areAsStrict(rules, own) ? rulesOf(rules) : stricterRules(rules, own);
  return { name, ...merged, ...(isLater ? narrowerCustody(own, custody, current) : custody), ...costsOf(own) };
}

/** The rules are stored first. Those of a collection in the configuration are left to its owner. */
export async function applyRecord(
  parts: ApplyParts,
  { record, rules }: { readonly record: CollectionRecord; readonly rules: CollectionRules },
  feed: FeedState,
  signal: AbortSignal,
): Promise<void> {
  const { edits, collectionList } = parts.services;
  const { collection } = record;
  const editedAt = new Date(record.version).toISOString();
  if (!collectionList.isDeclared(collection)) {
    const stored = await edits.get(COLLECTIONS.editKind, collection, signal);
    const entry = editOf("collections", collection, restoredEntry(record, rules, stored, parts.current), "");
    await edits.write({ ...entry, editedAt: stored && stored.editedAt > editedAt ? stored.editedAt : editedAt });
  }
  await applyContent(parts, record, feed, editedAt, signal);
}

/** The description, tags and withdrawals. @param editedAt - what was changed here after this time stays */
export async function applyContent(
  parts: ApplyParts,
  record: CollectionRecord,
  feed: FeedState,
  editedAt: string,
  signal: AbortSignal,
): Promise<void> {
  const { edits, collectionList } = parts.services;
  const { collection } = record;
  // Records do not say this.
  const { isFeatured = collectionList.beforeErasure(collection).isFeatured } = collectionList.descriptionOf(collection);
  const value = { ...recordDescription(record), ...(isFeatured && { isFeatured }) };
  const description = { kind: DESCRIPTION, key: collection, value, collection, author: "" };
  const tags = feed.changes().flatMap((change) => ("tags" in change && editOfChange(collection, change)) || []);
  const changed = tags.filter(({ kind, key, value }) => value !== null || edits.cached(kind).get(key) !== undefined);
  await noteVersions(edits, collection, feed.everReplaced);
  await applyWithdrawals(parts, collection, feed, editedAt, signal);
  const notes = recordSiteNotes(record, collection).map((note) =>
    editOf("sites", siteEntryKey(collection, note.host, note.path), note, ""),
  );
  await writeReturned(parts, [...changed, description, ...notes], editedAt);
}

async function writeReturned({ services }: ApplyParts, returned: readonly NewEdit[], editedAt: string): Promise<void> {
  for (let at = 0; at < returned.length; at += PAGE)
    await services.edits.writeReturned(returned.slice(at, at + PAGE).map((edit) => ({ ...edit, editedAt })));
}

/** Only hides, because the record may be signed with a stolen key. */
export async function applyWithdrawals(
  parts: ApplyParts,
  collection: string,
  feed: FeedState,
  editedAt: string,
  signal: AbortSignal,
): Promise<void> {
  const { services } = parts;
  await writeReturned(parts, newPages(parts, collection, feed), editedAt);
  const withheld = await services.policyCopies.withWithheldPages(collection, signal);
  // This archive hides the pages of these itself.
  const changes = fileChanges(feed, true).filter(({ file }) => !(withheld.has(file) && feed.isWithheldBySource(file)));
  const all = await withVersions(parts, collection, feed, changes);
  const { withdrawn } = await mergedFiles(services, collection, all, signal);
  for (const { hash, cause } of withdrawn) {
    signal.throwIfAborted();
    const isInReview = feed.isInReview(hash);
    const isErased = cause !== "trashed" && !isInReview;
    await hideFile(
      services,
      { collection, hash },
      { by: FROM_RECORD.by, isDateUnknown: true, cause, isErased, isInReview },
    );
  }
  await inheritErasures(services, collection, feed, editedAt);
}

function newPages({ services }: ApplyParts, collection: string, feed: FeedState): readonly NewEdit[] {
  const theirs = feed
    .changes()
    .flatMap((one) => (one.type === "page-withdrawal" && one.withdrawn && editOfChange(collection, one)) || []);
  const keys = theirs.map(({ key }) => key);
  const ours = keys.filter((key) => services.edits.cached(WITHDRAWN_PAGE).get(key) !== undefined);
  const added = mergePages(collection, ours, keys);
  return theirs.filter(({ key }) => added.has(key));
}

/** The feed's withdrawals, and the same for their versions here. One that the feed still lists was added on purpose. */
async function withVersions(
  { services }: ApplyParts,
  collection: string,
  feed: FeedState,
  withdrawals: readonly FileWithdrawal[],
) {
  let changes = withdrawals;
  for (const [cause, same] of Map.groupBy(changes, causeOf)) {
    const versions = await services.withdrawals.heldVersions(
      collection,
      same.map(({ file }) => file),
    );
    const unlisted = versions.filter((file) => !feed.isCurrent(file));
    changes = [
      ...unlisted.map((file) => ({ type: "file-withdrawal", file, withdrawn: true, cause }) as const),
      ...changes,
    ];
  }
  return changes;
}
