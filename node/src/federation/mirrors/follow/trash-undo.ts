/**
 * The only exception to consent: what returns from the owner's trash in time is shown as it was before. Nothing here takes
 * a looser rule or a date from the owner, whose key may be stolen. Pure.
 */
import type { MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { FileState } from "../../../archive/history/file-state.ts";
import { TRASH_DAYS } from "../../../archive/lifecycle/describe-collection.ts";
import { CLOSED_RULES, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { withLayer } from "../../../contract/collections/rule-layers.ts";
import { isAmong, type PresentId } from "../../../contract/identity/present-id.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import { beforeDeletion, type CollectionRecord, isRemoval, recordRules } from "../../../protocol/collection-record.ts";
import { isAhead } from "../../../protocol/signed-versions.ts";
import type { StoredRecord } from "../records/interfaces.ts";

type BeforeTrash = MirrorState["beforeTrash"];

const isInTime = (sinceMs: number, nowMs: number): boolean =>
  !isAhead(sinceMs, nowMs) && nowMs - sinceMs <= TRASH_DAYS * DAY_SECONDS * 1_000;

/** A later move into the trash does not weaken a takedown, so the cause tells that there was none. */
export const mayUndoFile = ({ withdrawal }: FileState, nowMs: number): boolean =>
  withdrawal?.cause === "trashed" && withdrawal.by === "owner" && isInTime(Date.parse(withdrawal.at), nowMs);

/** Whether the newest version puts the collection into the trash or removes its declaration, and does not also shut this holder out. */
export function isInTrash({ record, revokedBy }: StoredRecord): boolean {
  if (revokedBy === undefined) return isRemoval(record) && record.deleted !== true;
  const { trashed, undeclared, only } = revokedBy.notice;
  return (trashed === true || undeclared === true) && only === undefined;
}

/** The terms to remember for an undo. @param state - before the rules of `stored` apply */
export function nextBeforeTrash(
  state: MirrorState,
  stored: StoredRecord,
  presentId: PresentId,
  nowMs: number,
): BeforeTrash {
  const { record, revokedBy, isRevoked } = stored;
  const { owner, rules, layers, custodians = [], version: applied } = state;
  const known = state.beforeTrash?.owner === owner ? state.beforeTrash : undefined;
  if (!isInTrash(stored)) return isRevoked || isRemoval(record) ? undefined : known;
  if (rules === undefined || applied === undefined) return undefined;
  const kept = known ?? { rules, layers, custodians, sinceMs: nowMs, version: applied };
  const stricter = restrictionsIn(record).reduce(withLayer, kept);
  return {
    owner,
    rules: stricter.rules,
    ...(stricter.layers && { layers: stricter.layers }),
    custodians: kept.custodians.filter(isAmong(record.custodians, presentId)),
    // An earlier return still waits for consent, and another round through the trash must not replace that.
    sinceMs: applied > kept.version ? 0 : kept.sinceMs,
    version: Math.max(kept.version, (revokedBy?.notice ?? record).version),
  };
}

/** Without the access level and the embargo by which the trash closes the collection. */
function restrictionsIn(record: CollectionRecord): readonly CollectionRules[] {
  const [former, present] = [recordRules(beforeDeletion(record)), recordRules(record)];
  if (former === undefined || present === undefined || record.deleted === true) return [CLOSED_RULES];
  return [former, { ...present, access: former.access, embargoSeconds: former.embargoSeconds }];
}

/** The state with which the terms of `stored` are compared: without the closing, if that record undoes it in time. */
export function afterUndo(state: MirrorState, stored: StoredRecord, nowMs: number): MirrorState {
  const { beforeTrash, layers: _layers, ...rest } = state;
  if (beforeTrash === undefined || stored.isRevoked || isRemoval(stored.record)) return state;
  const { rules, layers, custodians, sinceMs, version } = beforeTrash;
  const isFirstReturn = (state.version ?? 0) <= version && version < stored.record.version;
  if (!isFirstReturn || !isInTime(sinceMs, nowMs)) return state;
  const accepted = new Set([...custodians, ...(state.custodians ?? [])]);
  return { ...rest, rules, ...(layers && { layers }), custodians: [...accepted] };
}
