/**
 * Collection records: what the owner of a collection tells its mirrors. They are signed with its service key, and
 * passed on unchanged by holders. A record does not expire, because mirrors continue with the last one. Pure.
 */
import { hash, type KeyObject } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import {
  type CollectionRules,
  CollectionRulesSchema,
  hidesCaptures,
  rulesOf,
} from "../contract/collections/collection-rules.ts";
import type { CollectionDescription } from "../contract/collections/collection-settings.ts";
import { type Custody, custodyOf, MAX_HOLDERS } from "../contract/collections/custody.ts";
import { exclusionProblem } from "../contract/collections/exclusions.ts";
import { PlacementSchema } from "../contract/collections/placement.ts";
import { rulesProblem } from "../contract/collections/visibility-rule.ts";
import { DOMAINS, type Domain } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { DelegationSchema } from "../contract/identity/delegation.ts";
import { literalId } from "../contract/identity/present-id.ts";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { groupCopiesOf } from "../contract/settings/collections.ts";
import { NAME } from "../contract/settings/fields.ts";
import { AdoptionsSchema } from "./collection-adoption.ts";
import { FEED_LIMITS } from "./collection-feed.ts";
import { HandoversSchema, OfferSchema } from "./collection-handover.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";
import { LineageSchema } from "./record-lineage.ts";
import { RecordSitesSchema } from "./record-sites.ts";

/** The longest lists of exclusions and visibility rules fit. */
export const RECORD_BYTES = 6 * 1024 * 1024;

/** A collection on the wire. */
export interface CollectionRef {
  /** Node id. */
  readonly owner: string;
  /** Its name at the owner. */
  readonly collection: string;
}

const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const Name = Type.String(NAME);
const NodeIds = Type.Array(recordedId<"document">(), { maxItems: MAX_HOLDERS });
const Copies = Type.Integer({ minimum: 1, maximum: 100 });
const Signature = Type.String({ maxLength: 128 });

const STATEMENT = {
  owner: recordedId<"document">(),
  collection: Name,
  /** Increases with every record: the time of signing in epoch milliseconds, or one more than the last version. */
  version: Time,
  /** Names the service key that signs. */
  delegation: DelegationSchema,
  /** The changes of restrictions that the signer knew. The last one is the mark of this version, and a notice has only that. */
  lineage: Type.Optional(LineageSchema),
};

const KnownMirrorSchema = Type.Object({
  node_id: recordedId<"document">(),
  /** Its local name for the collection. */
  collection: Name,
  addresses: Type.Array(Type.String({ maxLength: ASFP_LIMITS.urlChars }), { maxItems: 8 }),
  /** The owner does not trust it, and lists it only because `placement` names it. */
  untrusted: Type.Optional(Type.Boolean()),
});
export type KnownMirror = Static<typeof KnownMirrorSchema>;

export const RecordDescriptionSchema = Type.Object({
  title: Type.String({ maxLength: 200 }),
  text: Type.String({ maxLength: 10_000 }),
  language: Type.String({ pattern: "^([A-Za-z]{2,8}(-[A-Za-z0-9]{1,8})*)?$", maxLength: 35 }),
  contact: Type.String({ maxLength: 300 }),
  licence: Type.String({ maxLength: 300 }),
});

const PresentRecordSchema = Type.Object({
  ...STATEMENT,
  /** Random, and the same in all versions. A former holder proves with it that it knew the collection. */
  id: Type.String({ pattern: "^[0-9a-f]{32}$" }),
  description: RecordDescriptionSchema,
  /** Hidden pages are reported to readers as not archived. */
  silent: Type.Boolean(),
  /** SHA-256 of the image. */
  image: Type.Optional(Sha256Hex),
  ...RecordSitesSchema.properties,
  /** See `recordRules`. */
  rules: Type.Record(Type.String(), Type.Unknown()),
  /** Names of later additions, outside `rules`, without which a reader would show too much. */
  critical: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 32 })),
  /** The owner's reading rooms, for rebuilding it. They grant nothing at a mirror. */
  networks: CollectionRulesSchema.properties.networks,
  custodians: NodeIds,
  /** The only archives that may hold it, besides the custodians. */
  holders: Type.Optional(NodeIds),
  /** Trusted holders that enforce the rules, and stay admitted under any. They get no file with hidden captures. */
  enforcers: Type.Optional(NodeIds),
  /** Former holders that must close their copies, even if every other archive may hold the collection. */
  closed: Type.Optional(NodeIds),
  /** The version in which the rules or the withdrawals last changed, unless that is this one. */
  rules_version: Type.Optional(Time),
  /** The trusted archives that campaigns of the owner invite to crawl for the collection. */
  contributors: Type.Optional(NodeIds),
  copies: Type.Optional(Type.Object({ min: Copies, target: Copies, max: Copies })),
  /** Which members of a group keep it. */
  placement: Type.Optional(PlacementSchema),
  /** The owner offers the collection to another archive, or has signed it over. */
  offer: Type.Optional(OfferSchema),
  /** Those that made the signer its owner. */
  handovers: Type.Optional(HandoversSchema),
  /** The collections of lost owners that it continues, by the signer's claim. */
  adoptions: Type.Optional(AdoptionsSchema),
  /** While it takes records of the last of these owners from holders: the newest version that it has had. */
  gathered: Type.Optional(Type.Integer({ minimum: 0 })),
  /** The trusted and the placed archives that mirror it, as far as the owner knows. */
  mirrors: Type.Array(KnownMirrorSchema, { maxItems: MAX_HOLDERS }),
  /** The newest block of the feed, and the number of blocks. Absent while there are none. */
  feed: Type.Optional(
    Type.Object({ head: Sha256Hex, blocks: Type.Integer({ minimum: 1, maximum: FEED_LIMITS.blocks }) }),
  ),
  /** The owner has deleted the collection. Its rules then show nothing. */
  deleted: Type.Optional(Type.Boolean()),
  /** It is in the owner's trash. Its rules show nothing, and no holder is asked to erase it. */
  trashed: Type.Optional(Type.Boolean()),
  /** The owner's configuration no longer has it. Its rules show nothing, but it is not deleted. */
  undeclared: Type.Optional(Type.Boolean()),
  /** See `excerptOf`. */
  excerpt: Type.Optional(Type.Boolean()),
});

/** The members that a deletion replaces or leaves out. */
const FORMER = [
  "silent",
  "image",
  "sites",
  "more_sites",
  "omitted_sites",
  "rules",
  "critical",
  "networks",
  "holders",
  "enforcers",
  "copies",
  "placement",
  "mirrors",
] as const;

const CollectionRecordSchema = Type.Object({
  ...PresentRecordSchema.properties,
  /** With `deleted`, `trashed` or `undeclared`: what applied before, so that the owner can undo that. It grants nothing. */
  former: Type.Optional(Type.Pick(PresentRecordSchema, [...FORMER])),
});
export type CollectionRecord = Static<typeof CollectionRecordSchema>;

/** Tells a former holder that it must close its copy, and nothing else of the record with the same version. */
export const SignedNoticeSchema = Type.Object({
  notice: Type.Object({
    ...STATEMENT,
    /** `admissionTag` of each archive that may hold the collection. */
    admitted: Type.Array(Sha256Hex, { maxItems: 3 * MAX_HOLDERS }),
    /** The tags of the only archives that it concerns. See `signClosure`. */
    only: Type.Optional(Type.Array(Sha256Hex, { maxItems: MAX_HOLDERS })),
    /** The record has `deleted` or `trashed`. */
    deleted: Type.Optional(Type.Boolean()),
    /** The record has `trashed`. */
    trashed: Type.Optional(Type.Boolean()),
    /** The record has `undeclared`. */
    undeclared: Type.Optional(Type.Boolean()),
  }),
  sig: Signature,
});
export type SignedNotice = Static<typeof SignedNoticeSchema>;

export const SignedCollectionRecordSchema = Type.Object({
  record: CollectionRecordSchema,
  /** base64url Ed25519 signature of the service key, domain `DOMAINS.collectionRecord`. */
  sig: Signature,
  /** Present unless every archive may hold the collection. */
  notice: Type.Optional(SignedNoticeSchema),
  /** For the archives in `closed`. */
  closure: Type.Optional(SignedNoticeSchema),
});
export type SignedCollectionRecord = Static<typeof SignedCollectionRecordSchema>;

/** The members of a record's `rules`. */
export function wireRules(rules: CollectionRules): CollectionRecord["rules"] {
  const { access, embargoSeconds, exclude, visibilityRules = [] } = rules;
  return { access, embargo_seconds: embargoSeconds, exclude, visibility_rules: visibilityRules };
}

/**
 * The owner's rules, without its reading rooms.
 *
 * @returns `undefined` if the record has a rule that this version does not know: the mirror must show nothing
 */
export function recordRules(record: Pick<CollectionRecord, "rules" | "critical">): CollectionRules | undefined {
  const { access, embargo_seconds, exclude, visibility_rules, ...unknown } = record.rules;
  const rules = { access, embargoSeconds: embargo_seconds, exclude, visibilityRules: visibility_rules ?? [] };
  if (Object.keys(unknown).length > 0 || (record.critical ?? []).length > 0) return undefined;
  if (!Value.Check(CollectionRulesSchema, rules)) return undefined;
  const isValid = rules.exclude.every((text) => exclusionProblem(text) === undefined);
  return isValid && rulesProblem(rules.visibilityRules ?? []) === undefined ? rulesOf(rules) : undefined;
}

export function recordCustody({ custodians, holders, copies }: CollectionRecord): Custody {
  return custodyOf({
    custodians: custodians.map(literalId),
    ...(holders && { holders: holders.map(literalId) }),
    ...(copies && { copies: { minCopies: copies.min, targetCopies: copies.target, maxCopies: copies.max } }),
  });
}

/**
 * The custody that users have set at the owner, without the custodians that follow from the placement. In a group, the
 * target and maximum that follow from the minimum are left out too, so that they keep following it.
 */
export function ownerCustody(record: CollectionRecord): Custody {
  const { name: group, custodians: placed = [] } = record.placement ?? {};
  const custodians = record.custodians.filter((nodeId) => !placed.includes(nodeId));
  const custody = recordCustody({ ...record, custodians });
  if (group === undefined) return custody;
  const minimum = record.copies && { minCopies: record.copies.min };
  const isImplied = minimum !== undefined && isDeepStrictEqual(groupCopiesOf(minimum), custody.copies);
  return { group, ...custody, ...(isImplied && { copies: minimum }) };
}

export function recordDescription({ description, silent }: CollectionRecord): CollectionDescription {
  const { title, text, language, contact, licence } = description;
  return { title, text, language, contact, ...(licence !== "" && { licence }), ...(silent && { isSilent: true }) };
}

/** Whether only custodians get every file of a collection with these rules. Their copies are dark. */
export function needsCustody(rules: CollectionRules | undefined): boolean {
  return rules === undefined || rules.access === "Private" || hidesCaptures(rules);
}

/**
 * The archives that may hold the collection, besides its owner. Only the owner knows whom it trusts, so of a collection
 * for trusted peers, holders admit the mirrors that the record lists.
 *
 * @returns `undefined`: all
 */
export function admittedBy(record: CollectionRecord): readonly string[] | undefined {
  const { custodians, holders, enforcers = [] } = record;
  const rules = recordRules(record);
  if (needsCustody(rules)) return [...new Set([...custodians, ...enforcers])];
  if (rules?.access === "Public") return holders && [...new Set([...custodians, ...holders])];
  const trusted = [...trustedMirrors(record).map(({ node_id }) => node_id), ...enforcers];
  return [...new Set([...custodians, ...trusted.filter((id) => holders?.includes(id) ?? true)])];
}

export const trustedMirrors = ({ mirrors }: CollectionRecord): readonly KnownMirror[] =>
  mirrors.filter(({ untrusted }) => untrusted !== true);

/** The archives that the owner trusts, and knows as holders. */
export function knownHolders(record: CollectionRecord): readonly string[] {
  const { custodians, enforcers = [] } = record;
  return [...new Set([...custodians, ...trustedMirrors(record).map(({ node_id }) => node_id), ...enforcers])];
}

export const isDeletion = ({ deleted, trashed }: Pick<CollectionRecord, "deleted" | "trashed">): boolean =>
  deleted === true || trashed === true;

/** Whether the owner has deleted the collection, or removed its declaration. */
export const isRemoval = (record: Pick<CollectionRecord, "deleted" | "trashed" | "undeclared">): boolean =>
  isDeletion(record) || record.undeclared === true;

/** The value of `former` for the removal that follows a record. */
export function formerOf(record: CollectionRecord): CollectionRecord["former"] {
  if (isRemoval(record)) return record.former;
  const members = FORMER.flatMap((name) => (record[name] === undefined ? [] : [[name, record[name]]]));
  return Object.fromEntries(members) as CollectionRecord["former"];
}

/** Any other record, and a deletion that an earlier release signed, stay as they are. */
export const beforeDeletion = (record: CollectionRecord): CollectionRecord =>
  isRemoval(record) ? { ...record, ...record.former } : record;

export const rulesVersionOf = (record: CollectionRecord): number => record.rules_version ?? record.version;

/**
 * What a contributor learns if it may not hold the collection: the rules, but neither files nor withdrawals. It cannot
 * apply withdrawals that it does not know, so it shows nothing while there are any.
 */
export function excerptOf(record: CollectionRecord, hasWithdrawals: boolean): CollectionRecord {
  const {
    feed: _feed,
    image: _image,
    networks: _networks,
    sites: _sites,
    more_sites: _moreSites,
    omitted_sites: _omittedSites,
    enforcers: _enforcers,
    closed: _closed,
    placement: _placement,
    offer: _offer,
    handovers: _handovers,
    adoptions: _adoptions,
    gathered: _gathered,
    former: _former,
    lineage: _lineage,
    ...rest
  } = record;
  const rules = hasWithdrawals ? { ...record.rules, access: "Private" } : record.rules;
  return { ...rest, rules, mirrors: [], excerpt: true };
}

/** An excerpt has a domain of its own, so that nobody can pass it off as the record. */
function domainOf({ excerpt }: CollectionRecord): Domain {
  return excerpt === true ? DOMAINS.collectionExcerpt : DOMAINS.collectionRecord;
}

export function admissionTag({ version }: { readonly version: number }, nodeId: string): string {
  return hash("sha256", `${version} ${nodeId}`);
}

export function signCollectionRecord(record: CollectionRecord, serviceKey: KeyObject): SignedCollectionRecord {
  const signed = { record, sig: signValue(domainOf(record), record, serviceKey) };
  if (record.excerpt === true) return signed;
  const admitted = admittedBy(record);
  return {
    ...signed,
    ...(admitted && { notice: signNotice(record, { admitted }, serviceKey) }),
    ...(record.closed && { closure: signClosure(record, record.closed, serviceKey) }),
  };
}

/** A notice for certain archives. It admits the other holders, because nodes without `mirror-rules` ignore `only`. */
export function signClosure(record: CollectionRecord, only: readonly string[], serviceKey: KeyObject): SignedNotice {
  const admitted = knownHolders(record).filter((nodeId) => !only.includes(nodeId));
  return signNotice(record, { admitted, only }, serviceKey);
}

function signNotice(
  { owner, collection, version, delegation, ...record }: CollectionRecord,
  { admitted, only }: { readonly admitted: readonly string[]; readonly only?: readonly string[] },
  serviceKey: KeyObject,
): SignedNotice {
  const tagsOf = (nodeIds: readonly string[]) => nodeIds.map((nodeId) => admissionTag({ version }, nodeId)).toSorted();
  const notice = {
    owner,
    collection,
    version,
    delegation,
    ...(record.lineage && { lineage: record.lineage.slice(-1) }),
    admitted: tagsOf(admitted),
    ...(only && { only: tagsOf(only) }),
    ...(isDeletion(record) && { deleted: true }),
    ...(record.trashed === true && { trashed: true }),
    ...(record.undeclared === true && { undeclared: true }),
  };
  return { notice, sig: signValue(DOMAINS.collectionNotice, notice, serviceKey) };
}

/** @param nodeIds - the present and former ids of one archive */
export function closesCopyOf({ notice }: SignedNotice, nodeIds: readonly string[]): boolean {
  const isAmong = (tags: readonly string[]) => nodeIds.some((nodeId) => tags.includes(admissionTag(notice, nodeId)));
  return notice.only === undefined ? !isAmong(notice.admitted) : isAmong(notice.only);
}

/** Shows that a holder knows a collection, without naming it to a server that has not proved its key. */
export function holderProof({ id }: Pick<CollectionRecord, "id">, holder: string): string {
  return hash("sha256", `${id} ${holder}`);
}

/** @returns why the record is invalid; `undefined` if its owner has signed it */
export function recordFlaw(
  { record, sig, notice, closure }: SignedCollectionRecord,
  nowMs: number,
): string | undefined {
  const flaw = ownerStatementFlaw(domainOf(record), record, sig, { nowMs, maxBytes: RECORD_BYTES });
  return flaw ?? attachedFlaw(record, notice, nowMs) ?? attachedFlaw(record, closure, nowMs);
}

function attachedFlaw(record: CollectionRecord, notice: SignedNotice | undefined, nowMs: number): string | undefined {
  if (notice === undefined) return undefined;
  const { owner, collection, version } = notice.notice;
  const isSame = owner === record.owner && collection === record.collection && version === record.version;
  return isSame ? noticeFlaw(notice, nowMs) : "its notice belongs to another record";
}

export function noticeFlaw({ notice, sig }: SignedNotice, nowMs: number): string | undefined {
  return ownerStatementFlaw(DOMAINS.collectionNotice, notice, sig, { nowMs, maxBytes: RECORD_BYTES });
}
