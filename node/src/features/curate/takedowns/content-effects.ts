/** What a withdrawal or a deletion does to the captures of a collection, and at its holders. */

import { placeFor } from "../../../archive/access.ts";
import type { ArchiveServices, BlobInfo } from "../../../archive/archive.ts";
import type { BackupsOnDemand } from "../../../buckets/backup/backups.ts";
import type { Holders } from "../../../federation/mirrors/owner/holders.ts";
import type { CollectionHolder } from "../../../model/collections/collection-holders.ts";
import type { EffectNote, PartnerEffect } from "../../../model/collections/effects.ts";
import type { AddressInTime } from "../../../model/takedowns/address-in-time.ts";
import type { Call, Previewed, Removal } from "../../../operations/operation.ts";
import type { CopyService } from "../../federate/copies/service.ts";

export interface ContentNeeds extends Pick<ArchiveServices, "blobs" | "withdrawnPages"> {
  readonly collectionHolders: Pick<Holders, "known" | "isCutOff">;
  readonly copies: Pick<CopyService, "keepersOf" | "file">;
  readonly backups: Pick<BackupsOnDemand, "keptUntil"> | undefined;
}

type Effect = PartnerEffect["effect"];

/** @param effectAt - for a holder that follows the collection; `undefined` if nothing changes there */
export function atHolders(
  { collectionHolders, copies }: Pick<ContentNeeds, "collectionHolders" | "copies">,
  collection: string,
  effectAt: (holder: CollectionHolder) => Effect | undefined,
  keepers: readonly string[] = copies.keepersOf(collection),
): PartnerEffect[] {
  return collectionHolders.known(collection).flatMap((holder) => {
    const { nodeId, name, role, state } = holder;
    const ofFormerHolder = state === "closed" ? "keeps-copy" : "unknown";
    const effect =
      role === "not-admitted" || collectionHolders.isCutOff(collection) ? ofFormerHolder : effectAt(holder);
    return effect === undefined ? [] : { nodeId, name, effect: confirmedBy(keepers, holder, effect), collection };
  });
}

/** An index has no file to erase, and a removed mirror follows only restrictions. */
export const ofWithdrawnFile = ({ role }: CollectionHolder): Effect =>
  role === "holder" || role === "custodian" ? "erases" : "hides";

/**
 * Some effects tell the user that a holder has the content, and so can give it back. A record still names a holder
 * that has deleted its mirror, so the copy map must confirm them.
 */
export function confirmedBy(keepers: readonly string[], { nodeId, role }: CollectionHolder, effect: Effect): Effect {
  const impliesCopy = effect === "erases" || effect === "closes" || effect === "stops-following";
  // The map lists neither the files of an index, nor those that a removed mirror keeps.
  const hidesCopy = effect === "hides" && (role === "holder" || role === "custodian");
  return (impliesCopy || hidesCopy) && !keepers.includes(nodeId) ? "unknown" : effect;
}

async function keepersOfFile(
  { copies }: ContentNeeds,
  collection: string,
  hash: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const keepers = copies.keepersOf(collection);
  if (keepers.length === 0) return [];
  // A failing copy map must not prevent a takedown.
  const file = await copies.file(collection, hash, signal).catch(() => undefined);
  return file === undefined ? [] : [...file.verifiedBy, ...file.claimedBy].filter((id) => keepers.includes(id));
}

export async function pageEffects(
  needs: ContentNeeds,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
): Promise<Previewed> {
  return {
    ...(await needs.withdrawnPages.previewLoss(collection, { page }, signal)),
    partners: atHolders(needs, collection, () => "hides"),
    notes: [
      { code: "future-captures" },
      { code: "quotations" },
      { code: "files-restricted" },
      { code: "other-copies" },
    ],
    canUndo: true,
  };
}

export function erasedNote({ backups }: Pick<ContentNeeds, "backups">): EffectNote {
  return { code: "bytes-erased", ...(backups && { subject: backups.keptUntil() }) };
}

export function bytesNote(needs: Pick<ContentNeeds, "backups">, file: BlobInfo, { caller }: Call): EffectNote {
  const { inPlaceAt: subject } = placeFor(caller, file);
  return subject === undefined ? erasedNote(needs) : { code: "bytes-remain", subject };
}

/** @returns `undefined` if the collection does not hold the file */
export async function fileEffects(
  needs: ContentNeeds,
  collection: string,
  hash: string,
  call: Call,
): Promise<Previewed | undefined> {
  const { signal } = call;
  const file = await needs.blobs.blob(collection, hash, signal);
  if (file === undefined) return undefined;
  const keepers = await keepersOfFile(needs, collection, hash, signal);
  return {
    ...(await needs.withdrawnPages.previewLoss(collection, { file: hash }, signal)),
    files: 1,
    bytes: file.size,
    partners: atHolders(needs, collection, ofWithdrawnFile, keepers),
    notes: [bytesNote(needs, file, call), { code: "other-copies" }],
    canUndo: false,
  };
}

/** The other versions of a file go with it. */
export async function fileRemoval(
  { withdrawals }: Pick<ArchiveServices, "withdrawals">,
  collection: string,
  hash: string,
): Promise<Removal> {
  return { collection, files: [hash, ...(await withdrawals.versionsOf(collection, hash)).map((one) => one.hash)] };
}

/** The effects of several changes together. */
export function combined(all: readonly Previewed[]): Previewed {
  const sum = (key: "captures" | "revisits" | "files" | "bytes") =>
    all.reduce((total, one) => total + (one[key] ?? 0), 0);
  const times = all.flatMap(({ first, last }) => [first ?? [], last ?? []].flat()).sort();
  const notes = all.flatMap((one) => one.notes ?? []).map((note) => [`${note.code} ${note.subject}`, note] as const);
  return {
    captures: sum("captures"),
    isCut: all.some(({ isCut }) => isCut === true),
    addresses: [...new Set(all.flatMap(({ addresses = [] }) => addresses))],
    first: times[0],
    last: times.at(-1),
    revisits: sum("revisits"),
    areRevisitsCut: all.some(({ areRevisitsCut }) => areRevisitsCut === true),
    files: sum("files"),
    bytes: sum("bytes"),
    shown: all.flatMap(({ shown = [] }) => shown),
    partners: all.flatMap(({ partners = [] }) => partners),
    notes: [...new Map(notes).values()],
    canUndo: all.every(({ canUndo }) => canUndo),
  };
}
