/** Where a Crawl runs: its ArchiveNodes, their roles, and what each of them does not allow. Pure. */
import type { ArchiveNode, Crawl, CrawlRefusalReason } from "@archivestream/crds";
import { matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import { CRAWL_OBJECT_PREFIX, hostMatcher } from "@archivestream/node/contract";
import type { Neighbourhoods } from "./neighbourhoods.ts";
import { isApproved, peersWith } from "./resolved-peers.ts";

export interface CrawlRefusal {
  readonly reason: CrawlRefusalReason;
  readonly message: string;
}

type AllowedProxy = NonNullable<NonNullable<ArchiveNode["spec"]["allowInCrawls"]>["proxies"]>[number];

export interface Member {
  readonly name: string;
  /** Undefined if it does not exist. */
  readonly node: ArchiveNode | undefined;
  readonly collection: string;
  readonly capacity: number | undefined;
  /** Its proxy with the name that the Crawl gives. */
  readonly proxy?: AllowedProxy | undefined;
  readonly refusal: CrawlRefusal | undefined;
}

/** An archive that a Crawl names by its FederationPeer. */
export interface NamedPeer {
  readonly name: string;
  /** Undefined with a refusal. */
  readonly nodeID: string | undefined;
  readonly refusal: CrawlRefusal | undefined;
}

export interface Placement {
  readonly kind: "crawl" | "campaign" | "join";
  /** Of its entry in the archives. */
  readonly entryName: string;
  /** Undefined if nothing matches, or if the owner of the campaign is gone. */
  readonly owner: Member | undefined;
  /** The other ArchiveNodes. */
  readonly others: readonly Member[];
  readonly invited: readonly NamedPeer[];
  /** It is invited unless it has a refusal. */
  readonly group?: { readonly name: string; readonly refusal: CrawlRefusal | undefined };
}

export type Around = Pick<Neighbourhoods, "nodes" | "peer"> & {
  readonly node: (namespace: string, name: string) => ArchiveNode | undefined;
};

const MAX_NODES = 32;

/** Whether a change of one concerns the other. */
export function involves({ spec, status }: Crawl, { name, labels }: ArchiveNode["metadata"]): boolean {
  if (status?.owner?.name === name) return true;
  if (spec.nodeSelector !== undefined) return matchesLabels(spec.nodeSelector, labels);
  return spec.nodes?.some((one) => one.name === name) ?? false;
}

export function placeCrawl(crawl: Crawl, around: Around): Placement {
  const { metadata, spec, status } = crawl;
  const named = spec.nodes ?? selectedNodes(crawl, around);
  const members = named.slice(0, MAX_NODES).map((one) => memberOf(crawl, one, around));
  const invites = (spec.invite?.length ?? 0) > 0 || spec.group !== undefined;
  const isCampaign = status?.campaign !== undefined || members.length > 1 || invites;
  const kind = spec.join === undefined ? (isCampaign ? "campaign" : "crawl") : "join";
  const owner = status?.campaign === undefined ? chosenOwner(crawl, members) : storedOwner(crawl, members, around);
  const ownerName = owner?.name ?? status?.owner?.name;
  return {
    kind,
    // Partners accept a campaign by its name. Any other Crawl that is created again runs again, as a Job does,
    // unless the node finds that it was restored together with its archive.
    entryName: `${CRAWL_OBJECT_PREFIX}${metadata.name}${kind === "crawl" ? `_${metadata.uid.slice(0, 8)}` : ""}`,
    owner,
    others: members.filter(({ name }) => name !== ownerName),
    invited: [...new Set(spec.invite?.map(({ name }) => name))].map((name) => namedPeer(name, owner?.node, around)),
    ...(spec.group !== undefined && owner?.node && { group: namedGroup(spec.group, owner.node) }),
  };
}

/** A crawl that has ended at one archive does not run again because the selector matches other archives later. */
function selectedNodes({ metadata, spec, status = {} }: Crawl, around: Around): readonly { readonly name: string }[] {
  const { phase, applied, owner, campaign } = status;
  const hasEnded = (phase === "Complete" || phase === "Failed") && applied?.generation === metadata.generation;
  const ranOnceAlone = (campaign ?? spec.schedule ?? spec.join) === undefined;
  if (hasEnded && ranOnceAlone && owner !== undefined) return [{ name: owner.name }];
  return around.nodes(metadata.namespace, spec.nodeSelector).map((node) => ({ name: node.metadata.name }));
}

function chosenOwner({ spec, status }: Crawl, members: readonly Member[]): Member | undefined {
  if (spec.nodes !== undefined) return members[0];
  const able = members.filter(({ refusal }) => refusal === undefined);
  return able.find(({ name }) => name === status?.owner?.name) ?? able[0] ?? members[0];
}

/** Only its key can sign the campaign, so it keeps coordinating even if the spec no longer names it. */
function storedOwner(crawl: Crawl, members: readonly Member[], around: Around): Member | undefined {
  const { name = "", uid, nodeID } = crawl.status?.owner ?? {};
  const owner = members.find((one) => one.name === name) ?? memberOf(crawl, { name, capacity: 0 }, around);
  if (owner.node === undefined) return undefined;
  const isSame = owner.node.metadata.uid === uid || (owner.node.status?.nodeID ?? nodeID) === nodeID;
  return isSame ? owner : undefined;
}

function memberOf(crawl: Crawl, named: NonNullable<Crawl["spec"]["nodes"]>[number], around: Around): Member {
  const { metadata, spec } = crawl;
  const { name, collection = spec.collection, capacity = spec.capacity } = named;
  const node = around.node(metadata.namespace, name);
  const member = { name, node, collection, capacity };
  if (node === undefined) {
    return { ...member, refusal: { reason: "NoMatchingNode", message: `ArchiveNode ${name} does not exist` } };
  }
  const ofJoin = spec.join && namedPeer(spec.join.peerRef.name, node, around).refusal;
  const proxy = node.spec.allowInCrawls?.proxies?.find((one) => one.name === spec.proxy);
  const ofProxy = spec.proxy === undefined || proxy ? undefined : notListed(node, "allowInCrawls.proxies", spec.proxy);
  return { ...member, proxy, refusal: refusalAt(node, { ...spec, collection }) ?? ofProxy ?? ofJoin };
}

/** What a Crawl and its entry have in common. */
type Uses = Pick<Crawl["spec"], "collection" | "session" | "headers" | "userAgent" | "ignoreRobots">;

export function refusalAt(node: ArchiveNode, uses: Uses): CrawlRefusal | undefined {
  const { collection, session, headers = {}, userAgent, ignoreRobots = [] } = uses;
  const { capabilities, allowInCrawls: allowed = {} } = node.spec;
  if (capabilities?.includes("crawl") === false) return notListed(node, "capabilities", "crawl");
  const mayIgnore = hostMatcher(allowed.ignoreRobots ?? []);
  const maySet = (name: string) => allowed.headers?.some((one) => one.toLowerCase() === name.toLowerCase());
  const missing = {
    collections: allowed.collections?.includes(collection) ? undefined : collection,
    sessions: allowed.sessions?.some((one) => one === session) ? undefined : session,
    headers: Object.keys(headers).find((name) => !maySet(name)),
    userAgents: allowed.userAgents?.some((one) => one === "*" || one === userAgent) ? undefined : userAgent,
    ignoreRobots: ignoreRobots.find((host) => !mayIgnore(host.toLowerCase())),
  };
  for (const [list, value] of Object.entries(missing)) {
    if (value !== undefined) return notListed(node, `allowInCrawls.${list}`, value);
  }
  if (allowed.contact === undefined || !Object.keys(headers).some((name) => /^from$/i.test(name))) return undefined;
  const message = `the header From would replace spec.allowInCrawls.contact of ArchiveNode ${node.metadata.name}`;
  return { reason: "NotAllowed", message };
}

/** A Crawl only uses trust that exists. The archive decides whether the peer is trusted at present. */
export function namedPeer(name: string, node: ArchiveNode | undefined, around: Around): NamedPeer {
  const refused = (refusal: CrawlRefusal | undefined) => ({ name, nodeID: undefined, refusal });
  if (node === undefined) return refused(undefined);
  if (!node.spec.allowInCrawls?.peers?.includes(name)) return refused(notListed(node, "allowInCrawls.peers", name));
  const peer = around.peer({ namespace: node.metadata.namespace, name });
  if (peer !== undefined && isApproved(peer) && peersWith(node, peer)) {
    return { name, nodeID: peer.nodeID, refusal: undefined };
  }
  const message = `ArchiveNode ${node.metadata.name} has no approved FederationPeer ${name} with a node id`;
  return refused({ reason: "NotTrusted", message });
}

function namedGroup(name: string, node: ArchiveNode): NonNullable<Placement["group"]> {
  const isAllowed = node.spec.allowInCrawls?.groups?.includes(name) === true;
  return { name, refusal: isAllowed ? undefined : notListed(node, "allowInCrawls.groups", name) };
}

function notListed({ metadata }: ArchiveNode, field: string, value: string): CrawlRefusal {
  return { reason: "NotAllowed", message: `spec.${field} of ArchiveNode ${metadata.name} does not list ${value}` };
}
