/** A mirror whose collection was handed over or adopted: which archive owns it now, and how the mirror changes to that one. */
import { isMirror, type MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { areAsStrict } from "../../../contract/collections/collection-rules.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import { subjectOf } from "../../../protocol/collection-feed.ts";
import { handoverBetween, isStanding } from "../../../protocol/collection-handover.ts";
import { type CollectionRecord, type CollectionRef, rulesVersionOf } from "../../../protocol/collection-record.ts";
import { knows } from "../../../protocol/record-lineage.ts";
import { marksKept } from "../records/displaced-records.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { type ApplyParts, refOf, updateState } from "./apply-record.ts";
import { follows } from "./binding.ts";
import { termsOf } from "./consent.ts";
import { MirrorError } from "./errors.ts";
import { placedEdit } from "./placed-mirrors.ts";
import { changeOwner } from "./take-over.ts";

export interface NewOwner {
  readonly ref: CollectionRef;
  readonly stored: StoredRecord;
  /** An administrator has confirmed its adoption, so the mirror follows it as soon as it can. */
  readonly isAdopter?: boolean;
}

/** Where the record of the new owner is expected. Nothing is verified yet. */
export function newOwnerRefOf({ services, records, placed, presentId, nodeId }: ApplyParts, name: string) {
  const states = services.mirrorStates.all;
  const [state, copy] = [states.get(name), placed.all.get(name)];
  // These have no files to keep.
  if (state === undefined || state.isIndexOnly === true || copy?.role === "standby") return undefined;
  const named = state.adopter ?? copy?.newOwner ?? records.get(refOf(state))?.record.offer?.signed?.handover.to;
  if (named === undefined || presentId(named.owner) === nodeId()) return undefined;
  const wanted = { peer: named.owner, collection: named.collection };
  const isFollowed = [...states.values()].some((one) => isMirror(one) && follows(wanted, one, presentId));
  return isFollowed ? undefined : refOf(named);
}

/** `undefined` unless both have signed and the former owner has not taken it back, or an adoption is confirmed. */
export function newOwnerOf(parts: ApplyParts, name: string, { record }: StoredRecord): NewOwner | undefined {
  const { records, presentId } = parts;
  const ref = newOwnerRefOf(parts, name);
  const stored = ref && records.get(ref);
  if (ref === undefined || stored === undefined) return undefined;
  if (parts.services.mirrorStates.all.get(name)?.adopter !== undefined)
    return stored.record.adoptions && { ref, stored, isAdopter: true };
  const handover = handoverBetween(stored.record.handovers ?? [], { from: record, to: ref }, presentId, Date.now());
  return handover !== undefined && isStanding(handover, record, presentId) ? { ref, stored } : undefined;
}

/** The confirmed adopter, once it has completed the adoption. */
export function adopterOf(parts: ApplyParts, name: string): CollectionRef | undefined {
  const state = parts.services.mirrorStates.all.get(name);
  const stored = state?.adopter && parts.records.get(refOf(state));
  const found = stored && newOwnerOf(parts, name, stored);
  if (stored === undefined || found?.stored.isRevoked !== false) return undefined;
  // The record can arrive before the status that withdraws the claim.
  if (!isInGroupOf(found.stored.record, stored.record)) return undefined;
  return isAwaited(parts, stored, found.stored.record) ? undefined : found.ref;
}

const isInGroupOf = (adopted: CollectionRecord, held: CollectionRecord): boolean =>
  adopted.placement !== undefined && adopted.placement.group === (held.placement ?? adopted.placement).group;

/** Following removes the lost owner's record, which may be the only one with its last restrictions. */
function isAwaited(
  { presentId }: ApplyParts,
  stored: StoredRecord,
  { adoptions, gathered, lineage }: CollectionRecord,
): boolean {
  const held = stored.record;
  const last = adoptions?.at(-1);
  if (last === undefined || gathered === undefined) return false;
  const isAdopted = follows({ peer: last.owner, collection: last.collection }, held, presentId);
  const lacksMark = lineage !== undefined && marksKept(stored).some((mark) => !knows(lineage, mark));
  return isAdopted && (gathered < rulesVersionOf(held) || lacksMark) && held.version < last.version;
}

/** Whether the new owner hides something that the record of the former one does not. */
export async function hidesMore(
  { records, presentId }: ApplyParts,
  state: MirrorState,
  former: StoredRecord,
  { ref, stored }: NewOwner,
  signal: AbortSignal,
): Promise<boolean> {
  if (!areAsStrict(termsOf(former, presentId).rules, termsOf(stored, presentId).rules)) return true;
  const withdrawalsIn = async (of: CollectionRef, { record }: StoredRecord) => {
    const subjects = new Set<string>();
    for await (const changes of records.changes(of, record, undefined, signal)) {
      for (const change of changes) if ("withdrawn" in change && change.withdrawn) subjects.add(subjectOf(change));
    }
    return subjects;
  };
  const known = await withdrawalsIn(refOf(state), former);
  return [...(await withdrawalsIn(ref, stored))].some((subject) => !known.has(subject));
}

/**
 * The name, the files and the restrictions stay.
 *
 * @throws {MirrorError} `FILES_NOT_OWNERS`, `FOLLOWS_BY_DECLARATION`
 */
export async function followNewOwner(
  parts: ApplyParts,
  name: string,
  ref: CollectionRef,
  author: string,
  signal: AbortSignal,
): Promise<void> {
  const { services, placed } = parts;
  const { owner: peer, collection } = ref;
  const entry = services.settings.get("mirrors", name);
  if (entry !== undefined && entry.owner !== "user" && entry.owner !== "group")
    throw new MirrorError("FOLLOWS_BY_DECLARATION", { name, peer, collection });
  // The former owner has all files, so naming it as a custodian gives it nothing.
  const { owner = "", custodians = [], adopter } = services.mirrorStates.all.get(name) ?? {};
  if (adopter === undefined)
    await updateState(services, name, { custodians: [...new Set([...custodians, literalId(parts.presentId(owner))])] });
  await changeOwner(parts, name, ref, signal, (): readonly NewEdit[] => {
    const copies = [placed.all.get(name) ?? []].flat();
    return [
      ...copies.map(({ newOwner: _newOwner, ...copy }) => placedEdit(name, { ...copy, ...ref })),
      ...(entry?.owner === "user" ? [editOf("mirrors", name, { ...entry.value, peer, collection }, author)] : []),
    ];
  });
}
