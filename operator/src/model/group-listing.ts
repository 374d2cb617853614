/**
 * Resolves the archives that the founder of a group names, for the founder and for those that agree with an object of their
 * own. A missing object must never look like a removal, so the last known node ids in the status fill the gaps.
 * Neither must a lost key, so they also stay while a new id is provisional. Pure.
 */
import type { ArchiveNode, FederationGroup, GroupRefusalReason } from "@archivestream/crds";
import { keyText, type ObjectKey, parseKey } from "@archivestream/kube-runtime/client/objects.ts";
import { hasProvisionalId } from "./archive-loss.ts";

export interface GroupRefusal {
  readonly reason: GroupRefusalReason;
  readonly message: string;
}

export interface GroupsAround {
  /** Of any operator. */
  readonly node: (key: ObjectKey) => ArchiveNode | undefined;
  readonly group: (key: ObjectKey) => FederationGroup | undefined;
  /** The objects of the node's namespace that name it, the oldest first. */
  readonly at: (node: ObjectKey) => readonly FederationGroup[];
  readonly watches: (namespace: string) => boolean;
}

export interface ListedArchive {
  /** `namespace/name` of its ArchiveNode, or its node id. */
  readonly name: string;
  /** Absent for an archive outside the cluster. */
  readonly key: ObjectKey | undefined;
  readonly nodeID: string | undefined;
  /** Its ArchiveNode, if it exists and has agreed. */
  readonly node?: ArchiveNode | undefined;
  readonly approved: boolean;
  /** Only in the founder's namespace: they bypass the address filter and open the NetworkPolicy. */
  readonly addresses: readonly string[];
  readonly refusal?: GroupRefusal | undefined;
}

export interface Listing {
  /** `namespace/name` of the founder's object. */
  readonly source: string;
  /** The founder's name for the group. */
  readonly groupName: string;
  /** The founder first. */
  readonly archives: readonly ListedArchive[];
}

type Reference = { readonly name: string; readonly namespace?: string };
export type MemberSpec = NonNullable<FederationGroup["spec"]["members"]>[number];

export const groupNameOf = ({ metadata, spec }: FederationGroup): string => spec.groupName ?? metadata.name;

const founds = ({ spec }: FederationGroup): boolean => (spec.join ?? spec.invitationRef) === undefined;

export function keyIn({ metadata }: FederationGroup, { namespace = metadata.namespace, name }: Reference): ObjectKey {
  return { namespace, name };
}

/** Its own key, unless it has `join.groupRef`. */
export function founderOf(group: FederationGroup): ObjectKey {
  return keyIn(group, group.spec.join?.groupRef ?? group.metadata);
}

export function nameIn(
  group: FederationGroup,
  { nodeRef, nodeID = "" }: Pick<MemberSpec, "nodeRef" | "nodeID">,
): string {
  return nodeRef === undefined ? nodeID.toLowerCase() : keyText(keyIn(group, nodeRef));
}

/** The item of `spec.members` that makes the ArchiveNode a member without an object of its own. */
export function inlineMember(founder: FederationGroup, node: ObjectKey, around: GroupsAround): MemberSpec | undefined {
  if (node.namespace !== founder.metadata.namespace || node.name === founder.spec.nodeRef.name) return undefined;
  const item = itemOf(founder, node);
  return item?.space === undefined || hasAgreed(node, founder, around) ? undefined : item;
}

function itemOf(founder: FederationGroup, node: ObjectKey): MemberSpec | undefined {
  return founder.spec.members?.find(({ nodeRef }) => nodeRef && keyText(keyIn(founder, nodeRef)) === keyText(node));
}

function hasAgreed(node: ObjectKey, founder: FederationGroup, around: GroupsAround): boolean {
  const agrees = (one: FederationGroup) => one.spec.join && keyText(founderOf(one)) === keyText(founder.metadata);
  return around.at(node).some(agrees);
}

/** @returns undefined for a group that is joined by an invitation or a node id */
export function listingOf(group: FederationGroup, around: GroupsAround): Listing | GroupRefusal | undefined {
  if (founds(group)) return founderListing(group, around);
  return group.spec.join?.groupRef && joinerListing(group, around);
}

function founderListing(founder: FederationGroup, around: GroupsAround): Listing {
  const { metadata, spec, status } = founder;
  const lastIds = new Map(status?.listed?.archives.map(({ name, nodeID }) => [name, nodeID]));
  const archives = new Map<string, ListedArchive>();
  for (const item of [{ nodeRef: spec.nodeRef, space: spec.space }, ...(spec.members ?? [])] as readonly MemberSpec[]) {
    const name = nameIn(founder, item);
    if (!archives.has(name)) archives.set(name, listedArchive(founder, item, lastIds.get(name), around));
  }
  return { source: keyText(metadata), groupName: groupNameOf(founder), archives: [...archives.values()] };
}

function listedArchive(
  founder: FederationGroup,
  item: MemberSpec,
  lastId: string | undefined,
  around: GroupsAround,
): ListedArchive {
  const listed = { name: nameIn(founder, item), approved: true, addresses: item.addresses ?? [] };
  if (item.nodeRef === undefined) return { ...listed, key: undefined, nodeID: listed.name };
  const key = keyIn(founder, item.nodeRef);
  const refusal = refusalOf(founder, key, item, around) ?? absenceOf(key, lastId, around);
  const node = refusal === undefined ? around.node(key) : undefined;
  return { ...listed, key, node, nodeID: listedId(node, lastId), refusal };
}

function listedId(node: ArchiveNode | undefined, lastId: string | undefined): string | undefined {
  const { nodeID = lastId, formerNodeIDs = [] } = node?.status ?? {};
  if (node === undefined || lastId === undefined || formerNodeIDs.includes(lastId)) return nodeID;
  return hasProvisionalId(node) ? lastId : nodeID;
}

function refusalOf(
  founder: FederationGroup,
  key: ObjectKey,
  { space }: MemberSpec,
  around: GroupsAround,
): GroupRefusal | undefined {
  const { namespace, name } = founder.metadata;
  const isLocal = key.namespace === namespace;
  if (!around.watches(key.namespace)) return notWatched(key.namespace);
  if (!(isLocal && space !== undefined) && !hasAgreed(key, founder, around)) {
    // The same whether or not the namespace and the ArchiveNode exist.
    const object = `a FederationGroup in its namespace with nodeRef {name: ${key.name}} and join.groupRef {namespace: ${namespace}, name: ${name}}`;
    const message = `ArchiveNode ${keyText(key)} has not agreed; it needs ${isLocal ? "space in spec.members, or " : ""}${object}`;
    return { reason: "NotMutual", message };
  }
  return undefined;
}

function absenceOf(key: ObjectKey, lastId: string | undefined, around: GroupsAround): GroupRefusal | undefined {
  if (around.node(key) !== undefined) return undefined;
  if (lastId === undefined) return nodeNotFound(key);
  const message = `ArchiveNode ${keyText(key)} does not exist any more; create it again with its identity key, or remove it from spec.members once its collections are adopted`;
  return { reason: "NodeNotFound", message };
}

export function nodeNotFound(key: ObjectKey): GroupRefusal {
  return {
    reason: "NodeNotFound",
    message: `ArchiveNode ${keyText(key)} does not exist; create it or correct the name`,
  };
}

function notWatched(namespace: string): GroupRefusal {
  const message = `the operator does not watch namespace ${namespace}; add it to watchNamespaces of the chart, or use an invitation`;
  return { reason: "NamespaceNotWatched", message };
}

function joinerListing(joiner: FederationGroup, around: GroupsAround): Listing | GroupRefusal {
  const [key, node] = [founderOf(joiner), keyIn(joiner, joiner.spec.nodeRef)];
  const stored = joiner.status?.listed?.source === keyText(key) ? joiner.status.listed : undefined;
  const founder = around.group(key);
  const isOwn = key.namespace === node.namespace && founder?.spec.nodeRef.name === node.name;
  if (founder === undefined || isOwn || itemOf(founder, node) === undefined) {
    if (stored !== undefined) return { ...stored, archives: stored.archives.map(storedArchive) };
    if (!around.watches(key.namespace)) return notWatched(key.namespace);
    const message = `both sides must name each other; namespace ${key.namespace} needs a FederationGroup ${key.name} whose spec.members has nodeRef {namespace: ${node.namespace}, name: ${node.name}}`;
    return { reason: "NotMutual", message };
  }
  const listing = founderListing(founder, around);
  const before = new Map(stored?.archives.map((one) => [one.name, one]));
  const isLocal = key.namespace === node.namespace;
  const archives = listing.archives.map(({ name, key: at, node: its, nodeID, addresses }) => ({
    name,
    key: at,
    node: its,
    // The founder's object forgets the ids when it is created again.
    nodeID: listedId(its, before.get(name)?.nodeID ?? nodeID),
    // Whoever controls the founder's namespace has the founder's key, and so is approved already.
    approved: stored === undefined || isLocal || at?.namespace === key.namespace || before.get(name)?.approved === true,
    addresses: isLocal ? addresses : [],
  }));
  return { ...listing, archives };
}

function storedArchive(stored: Pick<ListedArchive, "name" | "approved"> & { readonly nodeID?: string }): ListedArchive {
  const { name, nodeID, approved } = stored;
  return { name, key: name.includes("/") ? parseKey(name) : undefined, nodeID, approved, addresses: [] };
}
