/** The operations on what is in the trash. `withdraw` and `collection-remove` put it there. */

import Type from "typebox";
import { requireRole } from "../../../archive/access.ts";
import type { BlobInfo } from "../../../archive/archive.ts";
import { hasRole } from "../../../archive/caller.ts";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import { erasureOf, trashClock } from "../../../archive/trash-and-expiry/trash-expiry.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, operationsWith } from "../../../operations/operation.ts";
import { NoInput } from "../../../operations/setting-operations.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { type ReasonNeeds, reasonNotes } from "../../operate/restore/recovery-effects.ts";
import type { Services } from "../../services.ts";
import { shownEffects } from "../change-previews/shown-effects.ts";
import { deletionEffects, type EffectNeeds } from "../collection-settings/effects.ts";
import { combined } from "../takedowns/content-effects.ts";
import { erasureEffects } from "./deletions.ts";

type Needs = Pick<
  Services,
  "trash" | "trials" | "edits" | "collectionList" | "withdrawals" | "blobs" | "changes" | "recovery"
>;
const operation = operationsWith<
  Needs,
  Needs & EffectNeeds & ReasonNeeds & Pick<Services, "access" | "policyCopies">
>();

const COLLECTION_PATH = "/api/v1/trash/:collection";
const FILE_PATH = `${COLLECTION_PATH}/files/:hash`;
const OfCollection = Type.Object({ collection: CollectionName });
const OfFile = Type.Object({ collection: CollectionName, hash: Hash });
const Changed = Type.Boolean({ description: "`false`: that had been done before" });

const TrashItemSchema = Type.Object({
  collection: CollectionName,
  hash: Type.Optional(Type.String({ description: "Of the file. Absent for a whole collection" })),
  filename: Type.Optional(Type.String()),
  trial: Type.Optional(Type.String({ description: "The id of the discarded trial to which the file belongs" })),
  files: Type.Integer(),
  bytes: Type.Integer(),
  deletedAt: Type.String({ description: "RFC 3339" }),
  eraseAt: Type.Optional(
    Type.String({ description: "It can be restored until then, and is erased within the next hour" }),
  ),
  isUnreviewed: Type.Optional(
    Type.Boolean({ description: "No user has put it there, so it is kept and has no `eraseAt`" }),
  ),
});

const notInTrash = (what: "file" | "collection", name: string): OperationError =>
  new OperationError("ENTRY_UNKNOWN", { noun: `${what} in the trash named`, name });

/** @returns `undefined` if it is erased already */
async function erasableFile(
  { trash, trials, blobs, withdrawals, collectionList }: Needs,
  collection: string,
  hash: string,
  { caller, signal }: Call,
): Promise<(Pick<BlobInfo, "hash" | "filename"> & { readonly trial?: string }) | undefined> {
  requireRole(caller, "administrator", collection);
  const trial = await trials.withTrashed(collection, hash);
  if (trial !== undefined)
    return { hash, filename: (await trash.file({ collection: trial.id, hash }))?.filename, trial: trial.id };
  const held = await blobs.blob(collection, hash, signal);
  if (held !== undefined && !collectionList.isTrashed(collection)) throw notInTrash("file", hash);
  const file = held ?? (await trash.file({ collection, hash }));
  if ((file ?? (await withdrawals.withdrawnAt(collection, hash, signal))) === undefined) throw notInTrash("file", hash);
  return file;
}

/** @returns false if it is erased already */
function isErasable({ collectionList }: Needs, collection: string): boolean {
  if (!collectionList.isTrashedOrErased(collection)) throw notInTrash("collection", collection);
  return collectionList.isTrashed(collection);
}

/** For a collection that is not in the trash. @throws {OperationError} unless there is nothing left to restore */
async function checkRestored({ trash, collectionList }: Needs, collection: string, signal: AbortSignal): Promise<void> {
  if (await trash.hasFiles(collection, signal)) {
    const message = `only files of ${collection} are in the trash: restore each by its hash; see archive-node trash list`;
    throw new OperationError("REFUSED", { message });
  }
  if (!collectionList.all().some(({ name }) => name === collection)) throw notInTrash("collection", collection);
}

export const TRASH_OPERATIONS = {
  "trash-list": operation({
    summary: "The deleted files and collections that can be restored",
    description: "The administrator of one collection sees only what belongs to it.",
    input: NoInput,
    output: Type.Array(TrashItemSchema),
    role: "administrator",
    in: "any-collection",
    run: async ({ trash, edits }, _input, { caller, signal }) => {
      const clock = await trashClock(edits);
      return (await trash.list(signal))
        .filter(({ collection }) => hasRole(caller, "administrator", collection))
        .map((item) => ({
          ...item,
          ...(!item.isUnreviewed && { eraseAt: wholeSeconds(new Date(erasureOf(item, clock) || Date.now())) }),
        }));
    },
    audit: "read-only",
    http: {
      route: "GET /api/v1/trash",
      list: { name: "items", keyOf: ({ collection, hash = "" }) => `${collection}/${hash}` },
    },
  }),
  "trash-restore-file": operation({
    summary: "Return a file from the trash to its collection",
    description:
      "It is indexed again. Within 30 days, mirrors show it again without consent. A file of a discarded trial is not " +
      "published: the whole trial waits for a decision again.",
    input: OfFile,
    output: Changed,
    role: "administrator",
    in: "collection",
    timeoutMs: 60 * 60_000,
    run: async ({ trash, trials, blobs, changes }, { collection, hash: typed }, { author, signal }) => {
      const hash = typed.toLowerCase();
      const trial = await trials.withTrashed(collection, hash);
      if (trial !== undefined) {
        await trials.restore(trial.id, author);
        await changes.record(author, { action: "restore", collection, subject: `trial of ${trial.of.key}` });
        return true;
      }
      const isRestored = await trash.restoreFile({ collection, hash });
      const file = await blobs.blob(collection, hash, signal);
      if (file === undefined) throw notInTrash("file", hash);
      if (isRestored) await changes.record(author, { action: "restore", collection, subject: file.filename ?? hash });
      return isRestored;
    },
    preview: async (needs, { collection, hash: typed }, { caller, signal }) => {
      const hash = typed.toLowerCase();
      if ((await needs.trials.withTrashed(collection, hash)) !== undefined) return { canUndo: true };
      if ((await needs.blobs.blob(collection, hash, signal)) !== undefined) return { canUndo: true };
      if ((await needs.trash.file({ collection, hash })) === undefined) throw notInTrash("file", hash);
      const entry = needs.access.manageable(caller, collection);
      const shown = await shownEffects(needs, { before: entry, after: entry, hasUncounted: true }, signal);
      const sources = await needs.policyCopies.sourcesOf({ collection, onShelf: "trash", hashes: [hash] }, signal);
      if (
        sources.get(hash) !== undefined &&
        (await needs.history.state({ collection, hash })).withdrawal?.by === "owner"
      )
        return combined([{ notes: [{ code: "source-overruled" }], canUndo: true }, shown]);
      return combined([await reasonNotes(needs, { collection, hash }), shown]);
    },
    audit: "by-service",
    http: { route: `POST ${FILE_PATH}/restore`, status: 204 },
  }),
  "trash-erase-file": operation({
    summary: "Erase a file that is in the trash, or in a collection that is",
    description:
      "This cannot be undone without a backup or a mirror. Its bytes stay while another collection, or its trash, holds the file.",
    input: OfFile,
    output: Changed,
    role: "administrator",
    // The collection may be in the trash, too, or no longer be declared.
    in: "any-collection",
    timeoutMs: 60_000,
    run: async (needs, { collection, hash: typed }, call) => {
      const { withdrawals, changes } = needs;
      const { author, signal } = call;
      const file = await erasableFile(needs, collection, typed.toLowerCase(), call);
      if (file === undefined) return false;
      const { hash } = file;
      // This is the only way to take down a single file of a collection that is in the trash.
      const isTakedown = file.trial === undefined && needs.collectionList.isTrashed(collection);
      const withdrawn = await withdrawals.withdraw(file.trial ?? collection, hash, signal, {
        cause: isTakedown ? "takedown" : "deleted",
        unlessRestored: !isTakedown,
        evenIfUnknown: true,
      });
      if (withdrawn === undefined) throw notInTrash("file", hash);
      const { remainsAt } = withdrawn;
      const remains = remainsAt === undefined ? "" : ` (its bytes remain at source ${remainsAt})`;
      await changes.record(author, { action: "erase", collection, subject: `${file.filename ?? hash}${remains}` });
      return true;
    },
    removes: (_needs, { collection, hash }) => [{ collection, files: [hash.toLowerCase()] }],
    preview: async (needs, { collection, hash }, call) => {
      const file = await erasableFile(needs, collection, hash.toLowerCase(), call);
      return (file && (await erasureEffects(needs, file.trial ?? collection, file.hash, call))) ?? { canUndo: false };
    },
    audit: "by-service",
    http: { route: `DELETE ${FILE_PATH}`, status: 204 },
  }),
  "trash-restore-collection": operation({
    summary: "Restore a collection from the trash, with its rules, tags and settings",
    description:
      "What was taken down in another collection meanwhile stays hidden: such pages are withdrawn, and such files go " +
      "into the trash. Within 30 days, its mirrors reopen without consent.",
    input: OfCollection,
    output: Changed,
    role: "administrator",
    timeoutMs: 10 * 60_000,
    run: async (needs, { collection }, { author, signal }) => {
      const { trash, changes } = needs;
      const record = (change: ChangeDetails) => changes.record(author, change);
      if (await trash.restoreCollection(collection, { record, signal })) return true;
      await checkRestored(needs, collection, signal);
      return false;
    },
    preview: async (needs, { collection }, { signal }) => {
      const { collectionList } = needs;
      const former = collectionList.trashed().find(({ name }) => name === collection)?.former;
      if (former === undefined) return checkRestored(needs, collection, signal).then(() => ({ canUndo: true }));
      return shownEffects(needs, { before: undefined, after: collectionList.overrides.adjusted(former) }, signal);
    },
    audit: ({ collection }, isRestored) =>
      isRestored ? { action: "restore", collection, subject: collection } : undefined,
    http: { route: `POST ${COLLECTION_PATH}/restore`, status: 204 },
  }),
  "trash-erase-collection": operation({
    summary: "Erase a collection that is in the trash",
    description: "This cannot be undone without a backup or a mirror. Its files are erased in the background.",
    input: OfCollection,
    output: Changed,
    role: "administrator",
    run: async (needs, { collection }, { author }) => {
      if (!isErasable(needs, collection)) return false;
      await needs.recovery.prepareDeletion(collection);
      // It may have been restored or erased meanwhile.
      return (await needs.collectionList.eraseFromTrash(collection, author)) || isErasable(needs, collection);
    },
    preview: async (needs, { collection }, { signal }) =>
      isErasable(needs, collection) ? deletionEffects(needs, collection, signal) : { canUndo: false },
    removes: (needs, { collection }) => (isErasable(needs, collection) ? [{ collection, files: "all" }] : []),
    audit: ({ collection }, isErased) => (isErased ? { action: "erase", collection, subject: collection } : undefined),
    http: { route: `DELETE ${COLLECTION_PATH}`, status: 204 },
  }),
};
