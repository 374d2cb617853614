/** How far a withdrawal of a file or a page reaches: to peers that are asked, and to other collections that are checked. */

import Type from "typebox";
import { type AccessPolicy, requireRole } from "../../../archive/access.ts";
import { hasRole } from "../../../archive/caller.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { AccessError } from "../../../archive/errors.ts";
import type { Candidate } from "../../../archive/withdrawals/other-collections.ts";
import type { OtherFiles } from "../../../archive/withdrawals/other-files.ts";
import type { SentRequests } from "../../../federation/withdrawals/sent-requests.ts";
import type { EffectNote } from "../../../model/collections/effects.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import type { Services } from "../../services.ts";
import { combined } from "./content-effects.ts";

/** A stopped node lacks the optional members. */
export interface ReachNeeds {
  readonly access?: Pick<AccessPolicy, "allReadable" | "has">;
  readonly withdrawalRequests?: { readonly sent: Pick<SentRequests, "send"> };
  readonly collectionList: { readonly all: () => readonly Candidate[]; readonly checkOwn: (name: string) => void };
  readonly changes: Pick<AuditLogService, "record">;
}

export const ASK_PEERS =
  "Also ask this archive's trusted peers to withdraw it; each decides for itself. For administrators of the whole archive";

/** Suffix of the audit log subject of a withdrawal that was also requested of peers. */
export const PEERS_ASKED = " (request sent to peers)";

/** Call it before anything is withdrawn. @throws {AccessError} {OperationError} */
export function requestSender({ withdrawalRequests }: ReachNeeds, { caller }: Call): Pick<SentRequests, "send"> {
  // Peers treat the request as coming from the whole archive.
  requireRole(caller, "administrator");
  if (withdrawalRequests === undefined) throw new OperationError("NEEDS_NODE", {});
  return withdrawalRequests.sent;
}

/** For `allowsUnknown: "stored"`. @throws {AccessError} `COLLECTION_UNKNOWN` */
export async function checkStored(
  { access }: Pick<ReachNeeds, "access">,
  collection: string,
  hasContent: () => Promise<boolean>,
): Promise<void> {
  if (access?.has(collection) === false && !(await hasContent()))
    throw new AccessError("COLLECTION_UNKNOWN", { collection });
}

export const OTHER_FILES = {
  otherFiles: Type.Optional(
    Type.Array(Type.Object({ collection: CollectionName, hash: Hash }), {
      description: "Other files that still show some of its captures. Withdraw them, or those pages, too",
    }),
  ),
  areOtherFilesCut: Type.Optional(
    Type.Boolean({ description: "The search for them was cut short, so there may be more" }),
  ),
};

export function otherFileFields({ files, isCut }: OtherFiles) {
  return { ...(files.length > 0 && { otherFiles: [...files] }), ...(isCut && { areOtherFilesCut: true }) };
}

/** Adds the names of the files that the caller may withdraw. A name can tell of content that is hidden from readers. */
export async function withNames(
  { blobs }: Pick<Services, "blobs">,
  { files, isCut }: OtherFiles,
  { caller, signal }: Pick<Call, "caller" | "signal">,
) {
  const named = files.map(async ({ collection, hash }) => {
    const file = hasRole(caller, "administrator", collection) ? await blobs.blob(collection, hash, signal) : undefined;
    return { collection, hash, name: file && (file.filename ?? hash) };
  });
  return { files: await Promise.all(named), isCut };
}

interface Reach {
  readonly askPeers: boolean | undefined;
  readonly stillIn: readonly string[];
  readonly others?: Awaited<ReturnType<typeof withNames>>;
}

/** Adds the peers that would be asked, and the collections and files that the withdrawal does not reach, to its effects. */
export function withReach(
  { withdrawalRequests, federation }: Pick<Services, "federation" | "withdrawalRequests">,
  effects: Previewed,
  { askPeers, stillIn, others }: Reach,
): Previewed {
  const asked = askPeers === true ? withdrawalRequests.sent.recipients() : [];
  const partners = asked.map((nodeId) => ({ nodeId, name: federation.names.of(nodeId), effect: "asked" }) as const);
  const notes = stillIn.map((subject): EffectNote => ({ code: "still-in", subject }));
  for (const { collection, hash, name = hash } of others?.files ?? [])
    notes.push({ code: "other-file", subject: `${collection}/${hash}`, ...(name !== hash && { filename: name }) });
  if (others?.isCut) notes.push({ code: "other-files-cut" });
  return combined([{ notes, canUndo: true }, effects, { partners, canUndo: true }]);
}

/** The collections that a result may name. */
export function collectionsFor(
  { access, collectionList }: ReachNeeds,
  { caller, isLocal }: Call,
): readonly Candidate[] {
  return isLocal ? collectionList.all() : (access?.allReadable(caller) ?? []);
}

/** The other collections in which the caller can take a page down. */
export function otherManaged(
  { collectionList }: Pick<Services, "collectionList">,
  collection: string,
  { caller }: Pick<Call, "caller">,
): readonly string[] {
  const names = collectionList.own().map(({ name }) => name);
  return names.filter((name) => name !== collection && hasRole(caller, "administrator", name));
}
