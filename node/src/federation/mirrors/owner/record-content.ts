/** What the record of one of this archive's collections says, apart from its version and its feed. Pure. */
import type { HandoverState } from "../../../archive/lifecycle/stored-handovers.ts";
import type { SettingsView } from "../../../archive/settings/settings.ts";
import { CLOSED_RULES, isRestricted, rulesOf, stricterRules } from "../../../contract/collections/collection-rules.ts";
import type { CollectionDescription } from "../../../contract/collections/collection-settings.ts";
import { MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import { placedMembers } from "../../../contract/collections/placement.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import { type GroupMembers, invitedBy } from "../../../contract/settings/campaign.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { copyCountsOf, type PolicySetting } from "../../../contract/settings/policies.ts";
import type { SiteSetting } from "../../../contract/settings/sites.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  formerOf,
  type KnownMirror,
  needsCustody,
  recordCustody,
  recordRules,
  wireRules,
} from "../../../protocol/collection-record.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import { wireSites } from "../../../protocol/record-sites.ts";

export type RecordContent = Omit<
  CollectionRecord,
  "owner" | "collection" | "version" | "delegation" | "id" | "feed" | "rules_version" | "lineage"
>;

export interface OwnerPeers extends GroupMembers {
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly isBlocked: (nodeId: string) => boolean;
  readonly addressesOf: (nodeId: string) => readonly string[];
}

export interface CollectionState {
  readonly entry: CollectionConfig;
  readonly description: CollectionDescription;
  readonly image: string | undefined;
  /** Of all collections. */
  readonly siteNotes?: readonly SiteSetting[];
  /** The collections of this archive that hide nothing from anybody. */
  readonly openCollections?: readonly string[];
  readonly policies: readonly PolicySetting[];
  /** The archives that campaigns invite to write to it. */
  readonly contributors?: readonly string[];
  /** Those that were admitted so far. */
  readonly enforcers?: readonly string[];
  /** The present ids of all archives that have held it while they were trusted. */
  readonly everHeldBy?: readonly string[];
  readonly hasWithdrawnPages?: boolean;
  /** A later one replaces an earlier one of the same node. */
  readonly mirrors: readonly Pick<KnownMirror, "node_id" | "collection" | "addresses">[];
}

const MAX_ADDRESSES = 8;

export function recordContent(state: CollectionState, peers: OwnerPeers): RecordContent {
  const { entry, image, siteNotes = [] } = state;
  const { title, text, language, contact, licence = "", isSilent = false } = state.description;
  const present = (ids: readonly string[]) => [...new Set(ids.map(peers.current))];
  const custodians = present(entry.custodians ?? []).filter(peers.isTrusted);
  const holders = entry.holders && present(entry.holders);
  const invited = present(state.contributors ?? []).filter(peers.isTrusted);
  const isListed = (id: string) => holders?.includes(id) ?? true;
  const enforcers = present(state.enforcers ?? [])
    .filter((id) => peers.isTrusted(id) && isListed(id))
    .slice(0, MAX_HOLDERS);
  const mayHold = (id: string) =>
    custodians.includes(id) || enforcers.includes(id) || (!needsCustody(entry) && isListed(id));
  const counts = entry.copies ? copyCountsOf(entry.copies) : policyCopies(entry.name, state.policies);
  return {
    description: {
      title: title.toWellFormed(),
      text: text.toWellFormed(),
      language,
      contact: contact.toWellFormed(),
      licence: licence.toWellFormed(),
    },
    silent: isSilent,
    ...(image !== undefined && { image }),
    ...wireSites(siteNotes, entry.name, state.openCollections),
    rules: wireRules(entry),
    ...(entry.networks && { networks: entry.networks }),
    custodians,
    ...(holders && { holders }),
    ...(enforcers.length > 0 && { enforcers }),
    ...wireClosed(state, peers),
    ...(invited.length > 0 && { contributors: invited.toSorted().slice(0, MAX_HOLDERS) }),
    ...(counts && { copies: { min: counts.minCopies, target: counts.targetCopies, max: counts.maxCopies } }),
    ...(entry.placement && { placement: entry.placement }),
    mirrors: wireMirrors(state, peers, mayHold),
  };
}

/**
 * A former owner goes on signing records from its mirror, so that the new owner's restrictions also reach the holders that
 * have not consented yet, or cannot.
 */
export function relayedEntry(mirror: CollectionConfig, last: CollectionRecord): CollectionConfig {
  const { placement } = last;
  return { name: mirror.name, ...rulesOf(mirror), ...recordCustody(last), ...(placement && { placement }) };
}

export function wireHandovers(
  state: HandoverState,
): Pick<RecordContent, "offer" | "handovers" | "adoptions" | "gathered"> {
  const { offer, received, gathering } = state;
  // Holders would follow it, and could then no longer give the lost owner's record.
  const adoptions = gathering?.isPending !== true && state.adoptions;
  const gathered = gathering && { gathered: Math.max(gathering.version, gathering.seen ?? 0) };
  return {
    ...(offer && { offer }),
    ...(received && { handovers: received }),
    ...(adoptions && { adoptions, ...gathered }),
  };
}

/** For a collection from the backup of another identity that has not changed its owner since. @param last - its record */
export function formerSigner(
  { restoredFrom, adoptions = [] }: HandoverState,
  last: CollectionRecord | undefined,
  isSelf: (nodeId: string) => boolean,
): HandoverState["restoredFrom"] {
  const former = restoredFrom ?? (last?.placement && { owner: literalId(last.owner), group: last.placement.group });
  if (former === undefined || isSelf(former.owner)) return undefined;
  const isAdopted = adoptions.some(({ version }) => version > (last?.version ?? 0));
  return isAdopted ? undefined : former;
}

/** A peer that is not trusted is listed only while it is placed, and nothing is restricted. */
function wireMirrors(state: CollectionState, peers: OwnerPeers, mayHold: (nodeId: string) => boolean): KnownMirror[] {
  const { entry, hasWithdrawnPages = false } = state;
  const placed = isRestricted(entry) || hasWithdrawnPages ? [] : placedMembers(entry.placement).map(peers.current);
  const mirrors = new Map(state.mirrors.map((mirror) => [peers.current(mirror.node_id), mirror]));
  return [...mirrors]
    .filter(([id]) => (peers.isTrusted(id) || (placed.includes(id) && !peers.isBlocked(id))) && mayHold(id))
    .slice(0, MAX_HOLDERS)
    .map(([id, { collection, addresses }]) => {
      const known = peers.addressesOf(id).filter(({ length }) => length <= ASFP_LIMITS.urlChars);
      const listed = (known.length > 0 ? known : addresses).slice(0, MAX_ADDRESSES);
      return { node_id: id, collection, addresses: listed, ...(!peers.isTrusted(id) && { untrusted: true }) };
    });
}

/** A peer that is not trusted must not learn withdrawn addresses, so it cannot hide them either. */
function wireClosed(
  { everHeldBy = [], hasWithdrawnPages = false }: CollectionState,
  peers: OwnerPeers,
): Pick<RecordContent, "closed"> {
  const closed = everHeldBy.filter((id) => peers.isBlocked(id) || (hasWithdrawnPages && !peers.isTrusted(id)));
  return closed.length === 0 ? {} : { closed: closed.toSorted().slice(0, MAX_HOLDERS) };
}

/** The archives that the campaigns of this archive invite to write to a collection. */
export function contributorsOf(
  settings: Pick<SettingsView, "list">,
  collection: string,
  peers: GroupMembers,
): readonly string[] {
  const crawls = settings.list("crawls").filter((crawl) => crawl.collection === collection);
  return crawls.flatMap(({ campaign }) => invitedBy(campaign, peers));
}

/** The highest numbers of the policies that cover a collection. */
function policyCopies(name: string, policies: readonly PolicySetting[]): ReturnType<typeof copyCountsOf> | undefined {
  const counts = policies.flatMap(({ replication, include, exclude, dryRun }) => {
    const isCovered = (include?.includes(name) ?? true) && exclude?.includes(name) !== true && dryRun !== true;
    return replication !== undefined && isCovered ? copyCountsOf(replication) : [];
  });
  if (counts.length === 0) return undefined;
  const highest = (key: keyof (typeof counts)[number]) => Math.max(...counts.map((one) => one[key]));
  return { minCopies: highest("minCopies"), targetCopies: highest("targetCopies"), maxCopies: highest("maxCopies") };
}

/** The mirrors close, and keep their files: deleting them is up to their administrators. */
export function deletedContent(before: CollectionRecord): RecordContent {
  const { description, custodians, mirrors } = before;
  const former = formerOf(before);
  const kept = mirrors.filter(({ node_id }) => custodians.includes(node_id));
  const closed = { silent: true, rules: wireRules(CLOSED_RULES), deleted: true };
  return { description, custodians, mirrors: kept, ...closed, ...(former && { former }) };
}

/** What is added for a collection in the trash, or without a declaration. */
export function removedContent(
  how: "trashed" | "undeclared",
  before: CollectionRecord | undefined,
): Pick<RecordContent, "trashed" | "undeclared" | "former"> {
  const former = before && formerOf(before);
  return { [how]: true, ...(former && { former }) };
}

/** Without a declaration, only the last record tells who holds the collection, and what it excludes. */
export function undeclaredEntry(last: CollectionRecord): CollectionConfig {
  const former = beforeDeletion(last);
  const rules = stricterRules(recordRules(former) ?? CLOSED_RULES, CLOSED_RULES);
  return relayedEntry({ name: last.collection, ...rules }, former);
}
