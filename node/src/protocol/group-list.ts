/**
 * The list of a group's members. Its coordinator signs it with the service key, and members pass it on unchanged. It does
 * not expire, because they continue while the coordinator is away. Pure.
 */
import { hash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { DOMAINS, type Domain } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { type Delegation, DelegationSchema } from "../contract/identity/delegation.ts";
import { isAmong, type PresentId } from "../contract/identity/present-id.ts";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { NAME } from "../contract/settings/fields.ts";
import { GROUP_LIMITS } from "../contract/settings/groups.ts";
import { admissionTag } from "./collection-record.ts";
import { GroupIdSchema } from "./group-status.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";
import { isAhead, nextVersion } from "./signed-versions.ts";

export const LIST_LIMITS = { bytes: 512 * 1024, terms: 64, addresses: 8 } as const;

const Signature = Type.String({ maxLength: 128 });
const STATEMENT = {
  id: GroupIdSchema,
  /** The time of signing in epoch milliseconds, or one more than the last version. */
  version: Type.Integer({ minimum: 1, maximum: 8.64e15 }),
  /** Names the node and the service key that sign. */
  delegation: DelegationSchema,
};

/**
 * A change of the coordinator. Signed by `from`, it is a handover. Signed by `to`, it is a change of the coordinator's key
 * or a successor's offer.
 */
const SignedTermSchema = Type.Object({
  term: Type.Object({ ...STATEMENT, from: recordedId<"document">(), to: recordedId<"document">() }),
  sig: Signature,
});
type SignedTerm = Static<typeof SignedTermSchema>;

/** Shows who may sign. */
const HeadSchema = Type.Object({
  ...STATEMENT,
  /** These three never change, and `id` is their hash. `name` is the founder's name for the group. */
  founder: recordedId<"document">(),
  nonce: GroupIdSchema,
  name: Type.String(NAME),
  /** The latest changes of the coordinator, oldest first. */
  terms: Type.Array(SignedTermSchema, { maxItems: LIST_LIMITS.terms }),
});
type Head = Static<typeof HeadSchema>;

const ListedMemberSchema = Type.Object({
  node_id: recordedId<"document">(),
  /** As the coordinator calls it. */
  name: Type.String({ maxLength: ASFP_LIMITS.peerTextChars }),
  addresses: Type.Array(Type.String({ maxLength: ASFP_LIMITS.urlChars }), { maxItems: LIST_LIMITS.addresses }),
});
export type ListedMember = Static<typeof ListedMemberSchema>;

const GroupListSchema = Type.Object({
  ...HeadSchema.properties,
  /** How long a member may be away until its copies are replaced. */
  grace_seconds: Type.Integer({ minimum: 1, maximum: 31_622_400 }),
  /** Including the coordinator. */
  members: Type.Array(ListedMemberSchema, { minItems: 1, maxItems: GROUP_LIMITS.members }),
});
export type GroupList = Static<typeof GroupListSchema>;

/** Tells a former member that the list of the same version does not have it. `admitted`: `admissionTag` of each member. */
export const GroupNoticeSchema = Type.Object({
  notice: Type.Object({
    ...HeadSchema.properties,
    admitted: Type.Array(Sha256Hex, { maxItems: GROUP_LIMITS.members }),
  }),
  sig: Signature,
});
export type GroupNotice = Static<typeof GroupNoticeSchema>;

export const SignedGroupListSchema = Type.Object({ list: GroupListSchema, sig: Signature, notice: GroupNoticeSchema });
export type SignedGroupList = Static<typeof SignedGroupListSchema>;

type Origin = Pick<Head, "founder" | "nonce" | "name">;

export function groupIdOf({ founder, nonce, name }: Origin): string {
  return hash("sha256", `${founder} ${nonce} ${name}`).slice(0, 32);
}

/** Its node id when it got the role. */
export const coordinatorOf = ({ terms, founder }: Head): string => terms.at(-1)?.term.to ?? founder;

/** The version in which the coordinator got the role; 0 for the founder. */
export const termOf = ({ terms }: Head): number => terms.at(-1)?.term.version ?? 0;

export const signerOf = ({ delegation }: Pick<Head, "delegation">): string => delegation.delegation.node_id;

export interface ListContent extends Pick<GroupList, "grace_seconds" | "members"> {
  /** The member that gets the role. It needs no action for that. */
  readonly handOverTo?: string | undefined;
}

export interface ListSigner {
  readonly delegation: Delegation;
  readonly serviceKey: KeyObject;
  readonly nowMs: number;
  /** The time by the members' clocks. Absent if it is unknown: the version then never goes back. */
  readonly readersMs?: number | undefined;
  /** Versions that a lower one has replaced. The next one exceeds those that have become valid. */
  readonly replaced?: readonly number[] | undefined;
}

/**
 * Signs the next list. If the signer is not the coordinator of the previous one under the same id, it begins a term of its
 * own: members follow that if it is the coordinator's new key, and otherwise take it as an offer.
 *
 * @param previous - the last list; for a new group its name, and 16 random bytes in hex
 */
export function signGroupList(
  previous: GroupList | Pick<Origin, "name" | "nonce">,
  { grace_seconds, members, handOverTo }: ListContent,
  { delegation, serviceKey, nowMs, readersMs: knownMs, replaced = [] }: ListSigner,
): SignedGroupList {
  const signer = signerOf({ delegation });
  const last = "id" in previous ? previous : undefined;
  const origin = { founder: last?.founder ?? signer, nonce: previous.nonce, name: previous.name };
  const id = groupIdOf(origin);
  const readersMs = knownMs ?? Number.POSITIVE_INFINITY;
  const valid = replaced.filter((one) => !isAhead(one, knownMs ?? nowMs));
  const terms = (last?.terms ?? []).filter(({ term }) => !isAhead(term.version, readersMs));
  let version = nextVersion([last?.version ?? 0, terms.at(-1)?.term.version ?? 0, ...valid], nowMs, readersMs);
  const beginTerm = (from: string, to: string): void => {
    if (from === to) return;
    version += 1;
    const term = { id, version, delegation, from, to };
    terms.push({ term, sig: signValue(DOMAINS.groupTerm, term, serviceKey) });
  };
  beginTerm(last ? coordinatorOf({ ...last, terms }) : signer, signer);
  beginTerm(signer, handOverTo ?? signer);
  const head = { id, version, delegation, ...origin, terms: terms.slice(-LIST_LIMITS.terms) };
  const list = { ...head, grace_seconds, members };
  const notice = { ...head, admitted: members.map(({ node_id }) => admissionTag(head, node_id)).toSorted() };
  return {
    list,
    sig: signValue(DOMAINS.groupList, list, serviceKey),
    notice: { notice, sig: signValue(DOMAINS.groupNotice, notice, serviceKey) },
  };
}

/** @returns why the list is invalid; `undefined` if the coordinator that it names has signed it. See `standingOf`. */
export function listFlaw({ list, sig, notice }: SignedGroupList, nowMs: number): string | undefined {
  const ids = new Set(list.members.map(({ node_id }) => node_id));
  if (ids.size < list.members.length) return "it has a member twice";
  if (!ids.has(coordinatorOf(list))) return "its coordinator is not a member";
  const stated = (head: Head) => `${head.id} ${head.version} ${signerOf(head)} ${termOf(head)}`;
  if (stated(list) !== stated(notice.notice)) return "its notice belongs to another list";
  return headFlaw(DOMAINS.groupList, list, sig, nowMs) ?? groupNoticeFlaw(notice, nowMs);
}

export function groupNoticeFlaw({ notice, sig }: GroupNotice, nowMs: number): string | undefined {
  return headFlaw(DOMAINS.groupNotice, notice, sig, nowMs);
}

function headFlaw(domain: Domain, head: Head, sig: string, nowMs: number): string | undefined {
  if (head.id !== groupIdOf(head)) return "its id is not the hash of its founder, nonce and name";
  const last = head.terms.at(-1)?.term;
  // The list that hands the role over is signed by the previous coordinator.
  const signer = last?.version === head.version ? signerOf(last) : coordinatorOf(head);
  const expected = { nowMs, maxBytes: LIST_LIMITS.bytes, signer };
  return ownerStatementFlaw(domain, head, sig, expected) ?? termsFlaw(head, nowMs);
}

function termsFlaw({ id, founder, version, terms }: Head, nowMs: number): string | undefined {
  let before = { to: terms.length === LIST_LIMITS.terms ? terms[0]?.term.from : founder, version: 0 };
  for (const { term, sig } of terms) {
    const isNext = term.id === id && term.from === before.to && term.to !== term.from;
    if (!isNext || term.version <= before.version || term.version > version) return "its terms are not a sequence";
    const signer = signerOf(term) === term.from ? term.from : term.to;
    const flaw = ownerStatementFlaw(DOMAINS.groupTerm, term, sig, { nowMs, maxBytes: LIST_LIMITS.bytes, signer });
    if (flaw !== undefined) return `a term: ${flaw}`;
    before = term;
  }
  return undefined;
}

/**
 * What a list or notice without flaws means to a member.
 *
 * @returns `newer`: it replaces the held list. `offer`: it does so only if an administrator accepts its coordinator.
 */
export function standingOf(next: Head, held: GroupList, presentId: PresentId): "newer" | "offer" | "ignored" {
  // A former identity can sign nothing new.
  const isPresent = (nodeId: string) => presentId(nodeId) === nodeId;
  if (next.id !== held.id || !isPresent(signerOf(next))) return "ignored";
  const begun = next.terms.filter(({ term }) => term.version > termOf(held));
  if (begun.length === 0) {
    const isSameTerm = termOf(next) === termOf(held) && coordinatorOf(next) === coordinatorOf(held);
    return isSameTerm && next.version > held.version ? "newer" : "ignored";
  }
  const isProven = ({ term }: SignedTerm) =>
    presentId(term.from) === presentId(term.to) || (signerOf(term) === term.from && isPresent(term.from));
  if (begun[0]?.term.from === coordinatorOf(held) && begun.every(isProven)) return "newer";
  return isListed(held, coordinatorOf(next), presentId) ? "offer" : "ignored";
}

export function isListed({ members }: GroupList, nodeId: string, presentId: PresentId): boolean {
  const ids = members.map(({ node_id }) => node_id);
  return isAmong(ids, presentId)(nodeId);
}

/** @param nodeIds - the present and former ids of one archive */
export function isRemovedBy({ notice }: GroupNotice, nodeIds: readonly string[]): boolean {
  return !nodeIds.some((nodeId) => notice.admitted.includes(admissionTag(notice, nodeId)));
}
