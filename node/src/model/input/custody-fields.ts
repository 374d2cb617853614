/** The custody of a collection as people type it, in the options of a command and in a form. Pure. */
import Type, { type Static } from "typebox";
import { type Custody, custodyOf, MAX_HOLDERS } from "../../contract/collections/custody.ts";
import { Sha256Hex } from "../../contract/cryptography/sha256.ts";
import { copiesProblem } from "../../contract/settings/collections.ts";
import { NAME } from "../../contract/settings/fields.ts";

export const COPY_FIELDS = ["minCopies", "targetCopies", "maxCopies"] as const;

const Typed = Type.Optional(Type.String({ maxLength: 20 }));

/** An absent field stays as it is. An empty number stands for the default, an empty group for none. */
export const CustodyFieldsSchema = Type.Object({
  group: Type.Optional(Type.String({ maxLength: NAME.maxLength })),
  custodians: Type.Optional(Type.Array(Sha256Hex)),
  holders: Type.Optional(Type.Union([Type.Literal("all"), Type.Array(Sha256Hex)])),
  minCopies: Typed,
  targetCopies: Typed,
  maxCopies: Typed,
});
export type CustodyFields = Static<typeof CustodyFieldsSchema>;

export type CustodyProblem = "unknown-group" | "untrusted" | "too-many" | "not-a-number" | "decreasing";

/**
 * @param isTrusted - only new custodians must be trusted, so that one that is blocked does not prevent other changes
 * @param groups - those of the archive; the same goes for them
 */
export function withCustodyFields(
  before: Custody,
  fields: CustodyFields,
  isTrusted: (nodeId: string) => boolean,
  groups: readonly { readonly name: string }[] = [],
): Custody | CustodyProblem {
  const { group = before.group } = fields;
  if (!["", before.group, ...groups.map(({ name }) => name)].includes(group)) return "unknown-group";
  const custodians = [...new Set(fields.custodians ?? before.custodians)];
  const listed = fields.holders ?? before.holders ?? "all";
  const holders = listed === "all" ? undefined : [...new Set(listed)];
  if (custodians.some((id) => !isTrusted(id) && before.custodians?.includes(id) !== true)) return "untrusted";
  if (Math.max(custodians.length, holders?.length ?? 0) > MAX_HOLDERS) return "too-many";
  const copies = copiesIn(fields, before);
  if (copies === "not-a-number") return copies;
  const lists = { custodians, ...(holders && { holders }) };
  const custody = custodyOf({ ...(group && { group }), ...lists, ...copies });
  return copiesProblem(custody) === undefined ? custody : "decreasing";
}

function copiesIn(fields: CustodyFields, before: Custody): Pick<Custody, "copies"> | "not-a-number" {
  const typed = COPY_FIELDS.map((name) => [name, fields[name]?.trim() ?? String(before.copies?.[name] ?? "")] as const);
  const given = typed.filter(([, text]) => text !== "");
  if (given.some(([, text]) => !/^(?:[1-9]\d?|100)$/.test(text))) return "not-a-number";
  return given.length === 0 ? {} : { copies: Object.fromEntries(given.map(([name, text]) => [name, Number(text)])) };
}

/** For the audit log. */
export function custodyText({ group, custodians = [], holders, copies }: Custody): string {
  const numbers = COPY_FIELDS.map((name) => copies?.[name] ?? "-").join("/");
  const listed = holders === undefined ? "all" : holders.join(", ") || "none";
  const placed = group === undefined ? "" : `group: ${group}; `;
  return `${placed}custodians: ${custodians.join(", ") || "none"}; holders: ${listed}; copies: ${numbers}`;
}
