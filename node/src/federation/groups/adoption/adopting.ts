/** The adopter's first step: a mirror or a restored collection becomes an adopted one. `gathering.ts` completes it. */
import { isDeepStrictEqual } from "node:util";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { placedMembers } from "../../../contract/collections/placement.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import { MAX_ADOPTIONS } from "../../../protocol/collection-adoption.ts";
import { type CollectionRecord, recordCustody } from "../../../protocol/collection-record.ts";
import type { OwnerContact } from "../../mirrors/follow/adoption.ts";
import { refOf } from "../../mirrors/follow/apply-record.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import { placedEdit } from "../../mirrors/follow/placed-mirrors.ts";
import { hasFiles } from "../../mirrors/follow/stored-files.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { isUsableIn, successionOf } from "../handover/succession.ts";
import type { TakingParts } from "../handover/taking.ts";
import type { HeldGroup } from "../interfaces.ts";
import { countMissing, type MissingParts } from "./missing-files.ts";
import type { Candidate } from "./orphans.ts";

export type AdoptingParts = TakingParts & MissingParts & { readonly records: Pick<CollectionRecords, "own"> };

interface Adopting {
  readonly group: HeldGroup;
  readonly orphan: Candidate;
  readonly contact: OwnerContact;
  readonly author: string;
}

const changed = (name: string): Error =>
  new MirrorError("NOT_ADOPTABLE", { name, reason: "its record has just changed; try again" });

/** The name stays, because readers have links to it. @throws {MirrorError} */
export async function adoptKept(parts: AdoptingParts, adopting: Adopting, signal: AbortSignal): Promise<void> {
  const { services, records, mirrors } = parts;
  const { group, orphan, contact, author } = adopting;
  const { local, collection } = orphan;
  const state = services.mirrorStates.all.get(local);
  const stored = state && records.get(refOf(state));
  if (state === undefined || stored?.isRevoked !== false || !isUsableIn(group.id, stored.record)) throw changed(local);
  const { record } = stored;
  const { custody, placement } = successionOf(parts, { group, record, consented: state.custodians, staying: [] });
  // Whoever had the owner's key may have asked for fewer.
  const copies = !isDeepStrictEqual(state.copies, recordCustody(record).copies) && state.copies;
  const missing = await countMissing(parts, local, refOf(state), signal);
  const how = {
    ...{ as: local, version: record.version, contact },
    custody: { ...custody, ...(copies && { copies }) },
    edits: [adoptionEdit(orphan, record, missing), placedEdit(local, null), placementEdit(local, placement)],
  };
  if (!(await mirrors.inherit(local, how, author, signal))) throw changed(local);
  await services.collectionList.publicNames.set(local, collection, (name) => hasFiles(services, name, signal), author);
}

export async function adoptRestored(parts: AdoptingParts, { orphan, author }: Adopting): Promise<void> {
  const { services, records, changes, nameOf } = parts;
  const { local, owner } = orphan;
  const record = records.own(local);
  if (record === undefined) throw changed(local);
  await services.edits.write(adoptionEdit(orphan, record));
  const subject = `${local} of ${nameOf(owner)} (${owner}), from its backup`;
  await changes.record(author, { action: "adopt-collection", collection: local, subject });
}

function adoptionEdit(
  { owner, collection, local, isRestored }: Candidate,
  record: CollectionRecord,
  missing = 0,
): NewEdit {
  const adoption = { owner, collection, version: Math.max(Date.now(), record.version + 1) };
  // A restored record may have been signed again with the new key.
  const version = isRestored && literalId(record.owner) !== owner ? 0 : record.version;
  const members = [...placedMembers(record.placement)];
  return handoverEdit(local, {
    adoptions: [...(record.adoptions ?? []), adoption].slice(-MAX_ADOPTIONS),
    gathering: { members, version, missing, isPending: true, ...(isRestored && { isRestored }) },
  });
}
