/** Which other archives may keep a collection, and how many copies its owner wants. Pure. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { Sha256Hex } from "../cryptography/sha256.ts";
import { isAmong, type PresentId, sameId } from "../identity/present-id.ts";
import { recordedId } from "../identity/recorded-id.ts";
import { NAME } from "../settings/fields.ts";

export const MAX_HOLDERS = 100;

const nodeIds = (description: string, absent: string) =>
  Type.Optional(Type.Array(recordedId<"setting">(), { maxItems: MAX_HOLDERS, description, "x-absent": absent }));
const count = (description: string, absent: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 100, description, "x-absent": absent }));

export const CustodySchema = Type.Object({
  group: Type.Optional(
    Type.String({
      ...NAME,
      description:
        "The group that keeps copies of it. If it is restricted, only approved members get them, as custodians.",
      "x-absent": "none",
    }),
  ),
  custodians: nodeIds(
    "Node ids of trusted peers that may mirror every file, even if the collection is private or hides captures. " +
      "The files are not encrypted: the administrators of these archives can read them.",
    "none",
  ),
  holders: nodeIds(
    "Node ids of the only peers that may mirror the collection, besides its custodians and campaign participants.",
    "every peer that may download its files",
  ),
  copies: Type.Optional(
    Type.Object(
      {
        minCopies: count("Fewer verified copies of a file are reported as too few.", "2; in a group, `targetCopies`"),
        targetCopies: count(
          "Desired number of copies, including that of this archive.",
          "3; in a group, `minCopies` if that is set",
        ),
        maxCopies: count("Mirrors that divide the files delete surplus copies.", "5"),
      },
      {
        description: "How many archives should hold each file. Defaults adapt to the numbers that are set.",
        "x-absent": "3 in a group; otherwise `replication` of a policy, if any",
      },
    ),
  ),
});
export type Custody = Static<typeof CustodySchema>;

/** Only the members of the custody. An empty list of holders stays, because it admits nobody. */
export function custodyOf({ group, custodians = [], holders, copies }: Custody): Custody {
  const lists = { ...(custodians.length > 0 && { custodians }), ...(holders && { holders }) };
  return { ...(group !== undefined && { group }), ...lists, ...(copies && { copies }) };
}

/** What can be read of unvalidated members. A list that cannot be read admits only its valid node ids. */
export function readableCustody(members: { readonly [K in keyof Custody]?: unknown }): Custody {
  const { group, custodians, holders, copies } = members;
  const validIn = (list: unknown): string[] =>
    (Array.isArray(list) ? list : []).filter((one) => Value.Check(Sha256Hex, one)).slice(0, MAX_HOLDERS);
  return custodyOf({
    ...(Value.Check(CustodySchema.properties.group, group) && { group }),
    custodians: validIn(custodians),
    ...(holders !== undefined && { holders: validIn(holders) }),
    ...(Value.Check(CustodySchema.properties.copies, copies) && { copies }),
  });
}

/** Admits only the archives that both admit. The ids and the numbers of copies are those of `one`, if it has any. */
export function narrowerCustody(one: Custody, other: Custody, presentId: PresentId = sameId): Custody {
  const holders = one.holders?.filter(isAmong(other.holders ?? one.holders, presentId)) ?? other.holders;
  const copies = one.copies ?? other.copies;
  return custodyOf({
    ...(one.group !== undefined && one.group === other.group && { group: one.group }),
    custodians: (one.custodians ?? []).filter(isAmong(other.custodians ?? [], presentId)),
    ...(holders && { holders }),
    ...(copies && { copies }),
  });
}

/** Whether `custody` admits no archive that `required` does not. */
export function isAsNarrow(custody: Custody, required: Custody, presentId: PresentId = sameId): boolean {
  const { holders } = required;
  return (
    (custody.group === undefined || custody.group === required.group) &&
    (custody.custodians ?? []).every(isAmong(required.custodians ?? [], presentId)) &&
    (holders === undefined || (custody.holders?.every(isAmong(holders, presentId)) ?? false))
  );
}
