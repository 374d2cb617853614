/**
 * Handovers: an owner signs a collection over to another archive. The new owner signs its records with the handovers that
 * led to it, so they carry both signatures. Pure.
 */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { DelegationSchema } from "../contract/identity/delegation.ts";
import type { PresentId } from "../contract/identity/present-id.ts";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { NAME } from "../contract/settings/fields.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";

/** An owner leaves out earlier ones. Those of all its collections must fit into its status. */
export const MAX_HANDOVERS = 4;
const HANDOVER_BYTES = 4 * 1024;

const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const RefSchema = Type.Object({ owner: recordedId<"document">(), collection: Type.String(NAME) });
type Ref = Readonly<Record<"owner" | "collection", string>>;

export const SignedHandoverSchema = Type.Object({
  handover: Type.Object({
    ...RefSchema.properties,
    /** Later than the owner's last record, and than the handovers before it. */
    version: Time,
    delegation: DelegationSchema,
    /** The new owner, and its name for the collection. */
    to: RefSchema,
  }),
  sig: Type.String({ maxLength: 128 }),
});
export type SignedHandover = Static<typeof SignedHandoverSchema>;

/** Oldest first. */
export const HandoversSchema = Type.Array(SignedHandoverSchema, { maxItems: MAX_HANDOVERS });

export const OfferSchema = Type.Object({
  to: recordedId<"document">(),
  /** When it was made, epoch milliseconds. It tells this offer from others. */
  since: Time,
  /** Present once the offer was accepted. Until then it can be cancelled, and grants nothing. */
  signed: Type.Optional(SignedHandoverSchema),
});
export type Offer = Static<typeof OfferSchema>;

export function signHandover(handover: SignedHandover["handover"], serviceKey: KeyObject): SignedHandover {
  return { handover, sig: signValue(DOMAINS.collectionHandover, handover, serviceKey) };
}

export function isValidHandover({ handover, sig }: SignedHandover, nowMs: number): boolean {
  return !ownerStatementFlaw(DOMAINS.collectionHandover, handover, sig, { nowMs, maxBytes: HANDOVER_BYTES });
}

/** @returns the handover with which `from` gave the collection away, if valid ones lead from there to `to` */
export function handoverBetween(
  chain: readonly SignedHandover[],
  { from, to }: { readonly from: Ref; readonly to: Ref },
  presentId: PresentId,
  nowMs: number,
): SignedHandover | undefined {
  const isSame = (one: Ref, other: Ref) =>
    one.collection === other.collection && presentId(one.owner) === presentId(other.owner);
  const start = chain.findLastIndex(({ handover }) => isSame(handover, from));
  if (start < 0 || isSame(from, to)) return undefined;
  const links = chain.slice(start);
  const isValid = links.every(({ handover, sig }, at) => {
    const next = links[at + 1]?.handover;
    if (!isSame(handover.to, next ?? to) || (next !== undefined && next.version <= handover.version)) return false;
    return isValidHandover({ handover, sig }, nowMs);
  });
  return isValid ? links[0] : undefined;
}

/**
 * False if its signer has since signed a record as the owner: it got the collection back, or has replaced a stolen key.
 *
 * @param record - the last one of the signer that is known
 */
export function isStanding(
  { handover, sig }: SignedHandover,
  record: { readonly owner: string; readonly version: number; readonly offer?: Offer },
  presentId: PresentId,
): boolean {
  if (record.offer?.signed?.sig === sig) return true;
  return record.version < handover.version && [record.owner, presentId(record.owner)].includes(handover.owner);
}
