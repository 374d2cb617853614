/** What this archive has decided and noted about each member of a group. It is in the journal, whoever owns the entry. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { CachedEdits, Edit, NewEdit } from "../../../archive/edits/edits.ts";
import { GROUP_MEMBER } from "../../../archive/settings/peer-marks.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";

/** In place of a node id, for the record about this archive. */
export const SELF = "self";

const MemberRecordSchema = Type.Object({
  /** Absent: the entry of the group decides. */
  approved: Type.Optional(Type.Boolean()),
  /** When `approved` was set only because the entry joined by itself. A rebuild takes that back. */
  presumedAtMs: Type.Optional(Type.Number()),
  /** A list has dropped the member, and nobody has confirmed that. These were its addresses. */
  dropped: Type.Optional(Type.Array(Type.String())),
  /** The version of the list by which its removal was confirmed. A list from an older backup does not bring it back. */
  confirmedIn: Type.Optional(Type.Integer()),
  /** An administrator has said that it is lost for good, so its removal needs no further step. Ends if it responds. */
  givenUp: Type.Optional(Type.Boolean()),
  /** From its invitation. A person has seen them, so the address filter does not apply. */
  endpoints: Type.Optional(Type.Array(Type.String())),
  /** It was added because the entry declares it. */
  declared: Type.Optional(Type.Boolean()),
  /** Of this archive: the `joins` of the entry, and the id of the invitation, by which it has joined. */
  joins: Type.Optional(Type.String()),
  invitation: Type.Optional(Type.String()),
  /** Of this archive: its entry has joined again after the loss of its decisions. Restored records add their approvals. */
  returning: Type.Optional(Type.Boolean()),
  /** Of this archive: the grace period of the list with which it joined. */
  graceSeconds: Type.Optional(Type.Integer()),
  /** Of this archive: the epoch in which it last signed the list. A restore or a failover begins another. */
  epoch: Type.Optional(Type.String()),
  /** Of this archive: the latest versions that it has signed. */
  signed: Type.Optional(Type.Array(Type.Integer())),
  /** Of this archive: those that it has replaced because they were too far ahead. A member may have accepted one. */
  replaced: Type.Optional(Type.Array(Type.Integer())),
});
export type MemberRecord = Static<typeof MemberRecordSchema>;

/** By present node id. `key` has the id under which the record was first written, so that it follows a recovery key. */
export type MemberRecords = ReadonlyMap<string, { readonly key: string; readonly record: MemberRecord }>;

const checked = new WeakMap<Edit, MemberRecord>();

export function recordsOf(edits: CachedEdits, groupId: string, presentId: PresentId): MemberRecords {
  const records = new Map<string, { key: string; record: MemberRecord }>();
  for (const edit of edits.all()) {
    if (!edit.key.startsWith(`${groupId} `)) continue;
    const { key, value } = edit;
    const record = checked.get(edit) ?? (Value.Check(MemberRecordSchema, value) ? value : { approved: false });
    checked.set(edit, record);
    const nodeId = presentId(key.slice(groupId.length + 1));
    // A member that was known under two ids has two records. A revocation applies, and else an approval.
    const other = records.get(nodeId)?.record.approved;
    if (other === undefined || record.approved === false) records.set(nodeId, { key, record });
  }
  return records;
}

/** @param changed - by present node id; they replace the stored ones */
export function recordEdits(
  groupId: string,
  stored: MemberRecords,
  changed: Iterable<readonly [string, MemberRecord]>,
  author: string,
): NewEdit[] {
  return [...changed].map(([nodeId, value]) => {
    const key = stored.get(nodeId)?.key ?? `${groupId} ${nodeId}`;
    return { kind: GROUP_MEMBER, key, value, collection: "", author };
  });
}

export function recordRemovals(edits: CachedEdits, groupId: string, author: string): NewEdit[] {
  const keys = edits.all().flatMap(({ key }) => (key.startsWith(`${groupId} `) ? key : []));
  return keys.map((key) => ({ kind: GROUP_MEMBER, key, value: null, collection: "", author }));
}

/** Only a revoked approval outlasts the removal of a member. */
export function confirmed({ approved }: MemberRecord, version: number): MemberRecord {
  return { ...(approved === false && { approved }), confirmedIn: version };
}
