/** The operations that list and withdraw stored files. */

import Type from "typebox";
import { type AccessPolicy, placeFor } from "../../../archive/access.ts";
import type { BlobInfo, BlobQueries } from "../../../archive/archive.ts";
import { type Caller, hasRole } from "../../../archive/caller.ts";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import type { Decision } from "../../../archive/history/file-history.ts";
import type { FileName } from "../../../archive/history/file-state.ts";
import type { PageWithdrawalService, WithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import type { Trash } from "../../../archive/trash-and-expiry/trash.ts";
import { hidesCaptures } from "../../../contract/collections/collection-rules.ts";
import { PageWithdrawalSchema } from "../../../model/takedowns/page-withdrawal.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { OperationError } from "../../../operations/errors.ts";
import { adminOf, type Call, operationsWith, type Previewed } from "../../../operations/operation.ts";
import { NEXT, PAGING } from "../../../web/responses/paging.ts";
import { BlobInfoSchema, CollectionName, Hash, ListCursor } from "../../../web/responses/schemas.ts";
import { fileEffects, fileRemoval } from "../takedowns/content-effects.ts";
import { LOST_REVISITS, lostRevisits } from "../takedowns/lost-revisits.ts";
import {
  ASK_PEERS,
  checkStored,
  collectionsFor,
  OTHER_FILES,
  otherFileFields,
  PEERS_ASKED,
  type ReachNeeds,
  requestSender,
  withNames,
  withReach,
} from "../takedowns/reach.ts";
import { erasureEffects, fileIntoTrash, REMOVAL_FIELDS, withTrash } from "../trash/deletions.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

export interface FileWithdrawalNeeds extends ReachNeeds {
  readonly blobs: Pick<BlobQueries, "blob">;
  readonly withdrawnPages: Pick<PageWithdrawalService, "previewLoss">;
  readonly trash: Pick<Trash, "file">;
  readonly collectionList: ReachNeeds["collectionList"] & { readonly trashed: CollectionList["trashed"] };
  readonly withdrawals: Pick<
    WithdrawalService,
    "withdraw" | "stillHeldIn" | "checkLongest" | "otherFiles" | "reasons"
  > &
    Partial<Pick<WithdrawalService, "withdrawnAt">>;
}

/** @throws {OperationError} if the archive lacks the bytes, so that the file could not be restored */
async function trashTime(
  { trash }: FileWithdrawalNeeds,
  file: { readonly collection: string; readonly hash: string },
  held: BlobInfo | undefined,
): Promise<string> {
  if ((held ?? (await trash.file(file))) === undefined) throw new OperationError("FILE_UNKNOWN", file);
  return wholeSeconds(new Date());
}

/** A collection in the trash counts, because it keeps the bytes. */
function stillHeldIn(needs: FileWithdrawalNeeds, collection: string, hash: string, call: Call): Promise<string[]> {
  const trashed = needs.collectionList.trashed().filter(({ name }) => hasRole(call.caller, "administrator", name));
  const among = [...collectionsFor(needs, call), ...trashed.map(({ closed }) => closed)];
  return needs.withdrawals.stillHeldIn(collection, hash, among, call.signal);
}

/** Files are often named after the site that they contain. @throws {AccessError} if the caller may not read it */
export function showsFileNames(access: AccessPolicy, caller: Caller, collection: string): boolean {
  return !hidesCaptures(access.readable(caller, collection)) || access.isWritable(caller, collection);
}

export const FILE_OPERATIONS = {
  "file-list": operation.readOnly({
    summary: "The files of a collection, newest first",
    input: Type.Object({ collection: CollectionName, limit: PAGING.limit, after: Type.Optional(ListCursor) }),
    output: Type.Object({
      files: Type.Array(
        Type.Object({
          ...Type.Pick(BlobInfoSchema, ["hash", "filename", "size", "captures", "state", "receivedAt"]).properties,
          package: BlobInfoSchema.properties.origin.properties.package,
        }),
      ),
      next: NEXT,
    }),
    role: "reader",
    // A public collection needs no role in it.
    in: "any-collection",
    run: async ({ access, blobs }, { collection, limit = 1_000, after }, { caller, signal }) => {
      const showsNames = showsFileNames(access, caller, collection);
      const page = await blobs.blobs(collection, { limit, after }, signal);
      if (page === undefined) throw new OperationError("BAD_PARAMETERS", { field: "/after", problem: "is no file" });
      const files = page.blobs.map(({ hash, filename, size, captures, state, receivedAt, origin }) => {
        return { hash, ...(showsNames && { filename, package: origin?.package }), size, captures, state, receivedAt };
      });
      return { files, next: page.next };
    },
  }),
  withdraw: operationsWith<FileWithdrawalNeeds, FeatureNeeds>()({
    summary: "Withdraw a file from a collection",
    description:
      "It needs `trash` or `erase`. Only `erase` is a takedown: it deletes the bytes, unless another collection holds the file.",
    input: Type.Object({
      collection: CollectionName,
      hash: Hash,
      reason: Type.Optional(PageWithdrawalSchema.properties.reason),
      ...REMOVAL_FIELDS,
      askPeers: Type.Optional(Type.Boolean({ description: `${ASK_PEERS}. It needs a reason` })),
    }),
    output: Type.Object({
      withdrawnAt: Type.String({ description: "When it was withdrawn" }),
      isDateUnknown: Type.Optional(
        Type.Boolean({
          description: "Set if it was restored from a mirror: `withdrawnAt` is then the latest possible time",
        }),
      ),
      isInTrash: Type.Optional(Type.Boolean({ description: "Whether it can be restored from the trash" })),
      isTextOut: Type.Boolean({ description: "If not, searches may still find its text: repeat it to wait for that" }),
      remainsAt: Type.Optional(Type.String({ description: "The source that keeps the bytes of a file in place" })),
      stillIn: Type.Array(Type.String(), {
        description: "Other collections that the caller may read and that hold it, or another version of it",
      }),
      ...OTHER_FILES,
      ...LOST_REVISITS,
    }),
    ...adminOf("collection"),
    // The files of a collection that is no longer declared are still stored.
    allowsUnknown: "stored",
    whenStopped: "withdrawals",
    // It waits up to 20 seconds for the text to leave the search index.
    timeoutMs: 60_000,
    run: async (needs, { collection, hash, reason, askPeers, ...removal }, call) => {
      const { withdrawals } = needs;
      const { author, signal } = call;
      const peers = checked(needs, { collection, reason, askPeers }, call);
      const trash = fileIntoTrash(removal);
      const file = await needs.blobs.blob(collection, hash, signal);
      await checkFileStored(needs, { collection, hash }, call);
      await withdrawals.checkLongest(collection, hash, !trash);
      const keptAt = trash ? await trashTime(needs, { collection, hash }, file) : undefined;
      const stillIn = await stillHeldIn(needs, collection, hash, call);
      // The catalog forgets the digests with the file. The takedown waits for both, so their time limits must not add up.
      const [others, lost] = await Promise.all([
        withdrawals.otherFiles({ collection, hash }, collectionsFor(needs, call), signal),
        lostRevisits(needs.withdrawnPages.previewLoss(collection, { file: hash }, signal)),
      ]);
      const withdrawn = await withdrawals.withdraw(collection, hash, signal, {
        ...decisionOf(keptAt, peers !== undefined),
        withVersions: "requested",
      });
      if (withdrawn === undefined) throw new OperationError("FILE_UNKNOWN", { collection, hash });
      const what = reason === undefined ? hash : `${file?.filename ?? hash}: ${reason}`;
      const remains = withdrawn.remainsAt === undefined ? "" : ` (its bytes remain at source ${withdrawn.remainsAt})`;
      // Recorded here, because the file is gone even if the request to peers fails.
      const subject = `${what}${remains}${peers === undefined ? "" : PEERS_ASKED}`;
      await needs.changes.record(author, { action: trash ? "trash" : "withdraw", collection, subject });
      const why = { author, ...(reason && { reason }), ...(file?.filename && { filename: file.filename }) };
      await withdrawals.reasons.note({ collection, hash }, why, file === undefined);
      if (reason !== undefined) await peers?.send({ file: hash, reason }, author);
      const { inPlaceAt: remainsAt } = placeFor(call.caller, { inPlaceAt: withdrawn.remainsAt, origin: file?.origin });
      const isInTrash = (await needs.trash.file({ collection, hash })) !== undefined;
      return { ...withdrawn, isInTrash, ...(remainsAt && { remainsAt }), stillIn, ...otherFileFields(others), ...lost };
    },
    removes: async (needs, { collection, hash }) => [await fileRemoval(needs, collection, hash)],
    preview: async (needs, { collection, hash, reason, askPeers, ...removal }, call) => {
      const { withdrawals } = needs;
      const { signal } = call;
      checked(needs, { collection, reason, askPeers }, call);
      const trash = fileIntoTrash(removal);
      await checkFileStored(needs, { collection, hash }, call);
      await withdrawals.checkLongest(collection, hash, !trash);
      if (trash) await trashTime(needs, { collection, hash }, await needs.blobs.blob(collection, hash, signal));
      const effects = await fileEffects(needs, collection, hash, call);
      if (effects === undefined && (await withdrawals.withdrawnAt(collection, hash, signal)) === undefined)
        throw new OperationError("FILE_UNKNOWN", { collection, hash });
      const stillIn = await stillHeldIn(needs, collection, hash, call);
      const versions = (await withdrawals.versionsOf(collection, hash)).map((one) => one.hash);
      const found = await withdrawals.otherFiles({ collection, hash }, collectionsFor(needs, call), signal);
      const others = await withNames(needs, found, call);
      const loss =
        (effects && (await withShorter(needs, collection, [hash, ...versions], effects, signal))) ??
        (await erasureEffects(needs, collection, hash, call));
      return withReach(needs, loss ? withTrash(loss, trash) : { canUndo: false }, { askPeers, stillIn, others });
    },
    audit: "by-service",
  }),
};

async function checkFileStored(needs: FileWithdrawalNeeds, { collection, hash }: FileName, call: Call): Promise<void> {
  const { blobs, withdrawals } = needs;
  const find = async () =>
    (await blobs.blob(collection, hash, call.signal)) ?? withdrawals.withdrawnAt?.(collection, hash, call.signal);
  if (!call.isLocal) await checkStored(needs, collection, async () => (await find()) !== undefined);
}

/** Adds the shorter versions that go with the file. It has all their captures. */
async function withShorter(
  { blobs }: FeatureNeeds,
  collection: string,
  versions: readonly string[],
  effects: Previewed,
  signal: AbortSignal,
): Promise<Previewed> {
  const held = await Promise.all(versions.map((one) => blobs.blob(collection, one, signal)));
  const sizes = held.flatMap((file) => file?.size ?? []);
  return { ...effects, files: sizes.length, bytes: sizes.reduce((sum, size) => sum + size, 0) };
}

/** @returns what asks the peers, if they are to be asked */
function checked(
  needs: ReachNeeds,
  { collection, reason, askPeers }: { collection: string; reason: string | undefined; askPeers: boolean | undefined },
  call: Call,
): ReturnType<typeof requestSender> | undefined {
  needs.collectionList.checkOwn(collection);
  const peers = askPeers === true ? requestSender(needs, call) : undefined;
  if (peers !== undefined && reason === undefined)
    throw new OperationError("BAD_PARAMETERS", { field: "/reason", problem: "is needed to ask peers" });
  return peers;
}

/** A user who asks peers to withdraw a file objects to its content, even if the trash keeps it here. */
function decisionOf(keptAt: string | undefined, asksPeers: boolean): Decision {
  if (keptAt === undefined) return { cause: "takedown" };
  return { cause: asksPeers ? "quarantined" : "trashed", keepIn: "trash", keptAt };
}
