/**
 * Makes a record that a mirror has returned the state of this archive's collection. The version of a record is a time,
 * so what users have changed here since then stays. Restrictions of both sides apply. Applying it twice is harmless.
 */
import type { ArchiveServices, WithdrawalService } from "../../../archive/archive.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import type { Edit } from "../../../archive/edits/edits.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { noteVersions } from "../../../archive/withdrawals/known-versions.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { costsOf } from "../../../contract/collection-costs.ts";
import {
  areAsStrict,
  type CollectionRules,
  fromStoredRules,
  rulesOf,
  stricterRules,
} from "../../../contract/collection-rules.ts";
import { narrowerCustody } from "../../../contract/custody.ts";
import type { PresentId } from "../../../contract/present-id.ts";
import { COLLECTIONS, type CollectionConfig } from "../../../contract/settings/collections.ts";
import { siteEntryKey } from "../../../contract/settings/sites.ts";
import { wholeSeconds } from "../../../contract/whole-seconds.ts";
import {
  type CollectionRecord,
  ownerCustody,
  recordDescription,
  recordSiteNotes,
} from "../../../protocol/collection-record.ts";
import { WITHOUT_WAITING } from "../follow/stored-files.ts";
import { createWithdrawnCollection, type WithdrawnParts } from "../follow/withdrawn-collection.ts";
import { editOfChange } from "../owner/change-edits.ts";
import type { FeedState } from "../records/feed-state.ts";

export interface ApplyParts extends WithdrawnParts {
  readonly services: Pick<
    ArchiveServices,
    "edits" | "settings" | "collectionList" | "blobs" | "intake" | "withdrawals"
  >;
  readonly withdraw: WithdrawalService["withdraw"];
  readonly current: PresentId;
}

const PAGE = 500;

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
  const returned = feed.changes().flatMap((change) => {
    const edit = editOfChange(collection, change);
    if (edit === undefined) return [];
    const isStored = edits.cached(edit.kind).get(edit.key) !== undefined;
    // A withdrawal that is stored here keeps its reason, and is never undone.
    return (isStored ? edit.kind === WITHDRAWN_PAGE : edit.value === null) ? [] : edit;
  });
  for (let at = 0; at < returned.length; at += PAGE) {
    await edits.writeReturned(returned.slice(at, at + PAGE).map((edit) => ({ ...edit, editedAt })));
  }
  await noteVersions(edits, collection, feed.everReplaced);
  await withdrawFiles(parts, collection, feed, signal);
  const notes = recordSiteNotes(record, collection).map((note) =>
    editOf("sites", siteEntryKey(collection, note.host), note, ""),
  );
  await edits.writeReturned([description, ...notes].map((edit) => ({ ...edit, editedAt })));
}

/** The record may be signed with a stolen key, so files that are still here are moved instead of deleted, and the trash is kept. */
async function withdrawFiles(
  parts: ApplyParts,
  collection: string,
  feed: FeedState,
  signal: AbortSignal,
): Promise<void> {
  const { blobs, intake, withdrawals } = parts.services;
  const files = feed.changes().flatMap((one) => (one.type === "file-withdrawal" && one.withdrawn ? one.file : []));
  // A version that the record still lists was added on purpose.
  const versions = (await withdrawals.heldVersions(collection, files)).filter((hash) => !feed.isCurrent(hash));
  let keptIn: string | undefined;
  for (const hash of new Set([...versions, ...files])) {
    signal.throwIfAborted();
    const isHeld = (await blobs.blob(collection, hash, signal)) !== undefined;
    if (isHeld) {
      keptIn ??= await createWithdrawnCollection(parts, collection, "");
      await intake.addStored({ hash, from: collection, to: keptIn });
    }
    const trashedAt = isHeld ? undefined : wholeSeconds(new Date());
    await parts.withdraw(collection, hash, WITHOUT_WAITING, {
      evenIfUnknown: true,
      cause: "takedown",
      isDateUnknown: true,
      keepIn: trashedAt ? "trash" : undefined,
    });
  }
}
