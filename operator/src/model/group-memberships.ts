/** Converts the FederationGroups that name an ArchiveNode to its entries of the kind `groups`. Pure. */
import { type FederationGroup, INVITATION_KEY } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { entryProblem, GROUP_LIMITS, type GroupSetting } from "@archivestream/node/contract";
import { durationMs } from "../cluster/duration.ts";
import { endpointsAmong, serviceUrl } from "../cluster/peer-address.ts";
import { quotaOf } from "./amounts.ts";
import {
  type GroupRefusal,
  type GroupsAround,
  groupNameOf,
  inlineMember,
  type ListedArchive,
  type Listing,
  listingOf,
  type MemberSpec,
  nameIn,
} from "./group-listing.ts";
import { ownEndpoints } from "./resolved-peers.ts";
import { given } from "./speed-limits.ts";

/** With neither an entry nor a refusal, it waits for the founder's identity. */
export interface Membership {
  readonly group: FederationGroup;
  readonly entry?: GroupSetting;
  /** There may be an entry all the same, so that a mistake does not end the membership. */
  readonly refusal?: GroupRefusal;
}

export interface MembershipsAround extends GroupsAround {
  /** In which pods find the Secrets that the settings document delivers. */
  readonly credentialsFolder: string;
}

type Offer = Pick<MemberSpec, "space" | "site" | "leave">;

/** The oldest first. */
export function membershipsOf(node: ObjectKey, around: MembershipsAround): readonly Membership[] {
  const owners = new Map<string, string>();
  return around.at(node).flatMap((group): readonly Membership[] => {
    const offer = group.spec.nodeRef.name === node.name ? group.spec : inlineMember(group, node, around);
    if (offer === undefined) return [];
    const name = groupNameOf(group);
    const refusal = roomRefusal(node, name, owners);
    if (refusal !== undefined) return [{ group, refusal }];
    owners.set(name, group.metadata.name);
    return [{ group, ...resolve(group, node, offer, around) }];
  });
}

/** @param owners - the older objects, by the names of their groups */
function roomRefusal(node: ObjectKey, name: string, owners: ReadonlyMap<string, string>): GroupRefusal | undefined {
  if (owners.has(name)) {
    const message = `FederationGroup ${owners.get(name)} gives ArchiveNode ${node.name} a group ${name} already; delete one of them`;
    return { reason: "NameTaken", message };
  }
  const message = `ArchiveNode ${node.name} is in ${GROUP_LIMITS.groups} groups already; leave one`;
  return owners.size < GROUP_LIMITS.groups ? undefined : { reason: "NoRoom", message };
}

function resolve(
  group: FederationGroup,
  node: ObjectKey,
  offer: Offer,
  around: MembershipsAround,
): Omit<Membership, "group"> {
  const listing = listingOf(group, around);
  if (listing !== undefined && "reason" in listing) return { refusal: listing };
  const way = listing === undefined ? wayFromOutside(group, around) : wayInCluster(group, node, listing, around);
  if (way === undefined) return {};
  const { approveAll, show, fullText, consent, confirmRemovals, approve = [] } = group.spec;
  const listed = othersIn(listing, node, around).filter(({ approved }) => approved);
  const approved = [...new Set([...listed.map(({ nodeID }) => nodeID), ...approve.map((id) => id.toLowerCase())])];
  const { leave, refusal } = leaveOf(group, offer, listing);
  const entry = {
    name: groupNameOf(group),
    space: quotaOf(offer.space) ?? 0,
    ...given("site", offer.site),
    ...way,
    ...(approved.length > 0 && { approve: approved.slice(0, GROUP_LIMITS.members).sort() }),
    ...given("approveAll", approveAll),
    ...given(
      "confirmRemovals",
      confirmRemovals?.map((id) => id.toLowerCase()),
    ),
    ...given("show", show),
    ...given("fullText", fullText),
    ...given("consent", consent),
    ...given("leave", leave),
  };
  const found = entryProblem("groups", entry);
  if (found === undefined) return { entry, ...given("refusal", refusal) };
  return { refusal: { reason: "InvalidSpec", message: `the entry is invalid at ${found.path}: ${found.problem}` } };
}

type Way = Pick<GroupSetting, "invitationFile" | "joins" | "members" | "graceSeconds">;

function wayFromOutside({ spec }: FederationGroup, { credentialsFolder }: MembershipsAround): Way {
  const { invitationRef, join: { nodeID = "", groupName = "", addresses = [] } = {} } = spec;
  if (invitationRef) return { invitationFile: `${credentialsFolder}/${invitationRef.name}/${INVITATION_KEY}` };
  return { joins: { nodeID: nodeID.toLowerCase(), group: groupName, endpoints: endpointsAmong(addresses) } };
}

/**
 * Every archive gets `members`, because the address filter refuses a Service's address that comes from the list. That
 * approves them, so the others are left out.
 */
function wayInCluster(
  group: FederationGroup,
  node: ObjectKey,
  listing: Listing,
  around: GroupsAround,
): Way | undefined {
  const archiveOf = (one: Known) => ({ nodeID: one.nodeID, endpoints: endpointsOf(one, node.namespace, around) });
  const [founder] = listing.archives;
  const others = othersIn(listing, node, around).filter((one) => one.approved && one.nodeID !== founder?.nodeID);
  const members = others.length > 0 && { members: others.map(archiveOf) };
  const { gracePeriod } = group.spec;
  // A member accepts a shorter period only if its own entry has it.
  const grace = gracePeriod && { graceSeconds: Math.ceil(durationMs(gracePeriod) / 1_000) };
  if (founder?.name === keyText(node)) return { ...members, ...grace };
  if (founder === undefined || !isKnown(founder)) return undefined;
  return { joins: { ...archiveOf(founder), group: listing.groupName }, ...members, ...grace };
}

type Known = ListedArchive & { readonly nodeID: string };

const isKnown = (one: ListedArchive): one is Known => one.nodeID !== undefined;

/** One for each node id. */
function othersIn(listing: Listing | undefined, node: ObjectKey, around: GroupsAround): readonly Known[] {
  const seen = new Set([around.node(node)?.status?.nodeID]);
  const others = (listing?.archives ?? []).filter(isKnown).filter(({ name }) => name !== keyText(node));
  return others.filter(({ nodeID }) => !seen.has(nodeID) && seen.add(nodeID));
}

function endpointsOf({ key, addresses }: ListedArchive, from: string, around: GroupsAround): string[] {
  if (key === undefined) return endpointsAmong(addresses);
  const node = around.node(key);
  return node === undefined ? [serviceUrl(key)] : [...ownEndpoints(node, from)];
}

/** The archive stays until its new owner is known. */
function leaveOf(
  group: FederationGroup,
  { leave }: Offer,
  listing: Listing | undefined,
): Pick<GroupSetting, "leave"> & Pick<Membership, "refusal"> {
  if (leave === undefined) return {};
  const { to, ...choices } = leave;
  if (to === undefined) return { leave: choices };
  const name = nameIn(group, to);
  const nodeID = to.nodeRef === undefined ? name : listing?.archives.find((one) => one.name === name)?.nodeID;
  if (nodeID !== undefined) return { leave: { ...choices, to: nodeID } };
  const message = `leave.to names ArchiveNode ${name}, which is not a listed member; correct it, or use nodeID`;
  return { refusal: { reason: "InvalidSpec", message } };
}
