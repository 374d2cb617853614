/**
 * The parts of a node's two sequenced documents that come from other objects: its peers and what it exchanges with
 * them. Pure.
 */
import type { ArchiveNode } from "@archivestream/crds";
import { type FederationDocument, type FederationPeerEntry, searchPeersMembers } from "@archivestream/node/contract";
import { type CalledServer, calledServer } from "../cluster/called-server.ts";
import { durationMs } from "../cluster/duration.ts";
import { advertisedUrl, baseUrl, isUrl } from "../cluster/peer-address.ts";
import { isAdmittedByRule } from "../model/admission-rule.ts";
import { type Authorities, NO_AUTHORITIES, type SourceProblem } from "../model/authorities.ts";
import type { FederationReports } from "../model/federation-facts.ts";
import { fillingPolicy } from "../model/filling-policy.ts";
import type { Neighbourhood } from "../model/neighbourhoods.ts";
import { peerObjectsOf } from "../model/peer-objects.ts";
import { regionOfNode } from "../model/regions.ts";
import { givenEndpoints, grantsTrust, isApproved, peersOf, type ResolvedPeer } from "../model/resolved-peers.ts";
import {
  announces,
  isDryRun,
  isProgrammable,
  mirrorEntries,
  policiesOf,
  policyEntry,
  pulls,
  type ResolvedPolicy,
} from "../model/resolved-policies.ts";
import { speedLimitsOf } from "../model/speed-limits.ts";
import { takenOverAt } from "../model/taken-over.ts";
import { type TrustContent, trustContent } from "./trust/trust-content.ts";

export type FederationContent = Omit<FederationDocument, "sequence" | "issuedAt" | "digest" | "node">;

/** Ids that the allow lists of a node name. */
export interface AllowedIds {
  readonly nodeIDs: readonly string[];
  readonly problem: SourceProblem | undefined;
}

/** The part for one ArchiveNode. */
export interface NodeFederation {
  readonly trust: TrustContent;
  readonly federation: FederationContent;
  /** SyncPolicies that select this node. */
  readonly policies: readonly { readonly name: string; readonly uid: string }[];
}

/** Limits of the federation document. */
const MAX_ADDRESSES = 64;
const MAX_ENDPOINTS = 8;
const MAX_POLICIES = 256;
const SHORTEST_TIMEOUT_MS = 50;
const LONGEST_TIMEOUT_MS = 10_000;

/** What the documents of a node need besides its peers and policies. Absent: none. */
export interface FederationInputs {
  readonly allowList?: readonly string[];
  /** The Service addresses of the listed ArchiveNodes, by node id. */
  readonly services?: ReadonlyMap<string, readonly string[]>;
  readonly authorities?: Authorities;
  readonly reports?: readonly FederationReports[];
  /** Where the pods find the invitations that they accept, by the name of the peer. */
  readonly invitationFiles?: ReadonlyMap<string, string>;
}

export function nodeFederation(
  node: ArchiveNode,
  neighbourhood: Neighbourhood,
  inputs: FederationInputs = {},
): NodeFederation {
  const { allowList = [], services = [], authorities = NO_AUTHORITIES, reports = [], invitationFiles } = inputs;
  const peers = peersOf(node, neighbourhood.peers);
  const trust = trustContent(node, peers, allowList, authorities);
  const trusted = new Set(trust.trusted.map(({ nodeID }) => nodeID));
  const connected = peers.filter(grantsTrust).filter((peer) => trusted.has(peer.nodeID));
  const partners = [...connected, ...peers.filter((peer) => peer.origin === "Group" && isApproved(peer))];
  const selecting = policiesOf(node, neighbourhood.policies);
  const seeds = (node.spec.discovery?.seeds ?? []).map(baseUrl);
  const addresses = addressesOf(peers);
  const search = searchOf(node);
  const limits = speedLimitsOf(node.spec);
  const entries = (isWanted: (policy: ResolvedPolicy) => boolean) =>
    selecting.filter(isWanted).flatMap((policy) => policyEntry(policy, node, partners) ?? []);
  const region = regionOfNode(node);
  const filling = fillingPolicy(node, connected, reports);
  const copying = entries((policy) => isProgrammable(policy) && pulls(policy));
  const dryRuns = entries(isDryRun).slice(0, MAX_POLICIES);
  const announcements = entries((policy) => isProgrammable(policy) && announces(policy)).slice(0, MAX_POLICIES);
  const mirrors = mirrorEntries(selecting, node, neighbourhood.peers).slice(0, MAX_POLICIES);
  return {
    trust,
    federation: {
      peers: withServices(
        connected.map((peer) => peerEntry(peer, region, invitationFiles?.get(peer.name))),
        [...services].filter(([nodeID]) => trusted.has(nodeID)),
      ),
      policies: (filling === undefined ? copying : [filling, ...copying]).slice(0, MAX_POLICIES),
      ...(dryRuns.length === 0 ? {} : { dryRuns }),
      ...(announcements.length === 0 ? {} : { announcements }),
      ...(mirrors.length === 0 ? {} : { mirrors }),
      ...(seeds.length === 0 ? {} : { seeds }),
      ...(addresses.length === 0 ? {} : { addresses }),
      ...(region === undefined ? {} : { region }),
      ...(node.spec.displayName === undefined ? {} : { displayName: node.spec.displayName }),
      advertised: advertisedUrl(node),
      ...advertisedMtls(node),
      discovery: discoveryOf(node),
      ...(search === undefined ? {} : { search }),
      ...(limits === undefined ? {} : { limits }),
      ...writeBackOf(node, peers),
    },
    policies: selecting.map(({ name, uid }) => ({ name, uid })),
  };
}

/**
 * Addresses in this document bypass the node's address filter, because a person configured them. A peer that a rule
 * approved is dialled at its self-reported addresses, which must pass the filter.
 */
function peerEntry(
  peer: ResolvedPeer & { readonly nodeID: string },
  own: string | undefined,
  invitationFile: string | undefined,
): FederationPeerEntry {
  const { object, nodeID, nodeRef, region } = peer;
  // Rebuilt only for a few peers, because every node of a namespace has an entry for each peer.
  const isOrdered = own === undefined || region === undefined || nodeRef !== undefined || peer.endpoints.length < 2;
  const { trust, weight, suspend, roles, displayName } = object.spec;
  const endpoints = isOrdered ? peer.endpoints : givenEndpoints(object, own);
  return {
    nodeID,
    ...(displayName === undefined ? {} : { name: displayName }),
    ...(invitationFile === undefined ? {} : { invitationFile }),
    endpoints: isAdmittedByRule(object) ? [] : [...endpoints],
    ...(region === undefined ? {} : { region }),
    ...(trust?.pins === undefined || trust.pins.length === 0 ? {} : { pins: trust.pins.toSorted() }),
    ...(weight === undefined ? {} : { weight }),
    ...(suspend === true ? { suspend } : {}),
    ...(roles === undefined ? {} : { roles: roles.toSorted() }),
  };
}

/** Sorted by node id. The addresses that a person gave are tried first. */
function withServices(
  entries: readonly FederationPeerEntry[],
  services: readonly (readonly [nodeID: string, urls: readonly string[]])[],
): FederationPeerEntry[] {
  const byId = new Map(entries.map((entry) => [entry.nodeID, entry]));
  for (const [nodeID, urls] of services) {
    const entry = byId.get(nodeID);
    const endpoints = [...new Set([...(entry?.endpoints ?? []), ...urls])].slice(0, MAX_ENDPOINTS);
    byId.set(nodeID, { ...entry, nodeID, endpoints });
  }
  return [...byId.values()].sort((a, b) => (a.nodeID < b.nodeID ? -1 : 1));
}

function writeBackOf(
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
): Pick<FederationDocument, "peerObjects" | "takenOver"> {
  const peerObjects = peerObjectsOf(node, peers);
  const takenOver = takenOverAt(node);
  return { ...(peerObjects.length > 0 && { peerObjects }), ...(takenOver.length > 0 && { takenOver }) };
}

function advertisedMtls({ spec }: ArchiveNode): Pick<FederationDocument, "advertisedMtls"> {
  const { mode, advertised } = spec.endpoint?.mtls ?? {};
  return mode === "Enabled" && advertised !== undefined && isUrl(advertised)
    ? { advertisedMtls: baseUrl(advertised) }
    : {};
}

/** Addresses of peers known only by address. The pods connect there to identify the peer. */
function addressesOf(peers: readonly ResolvedPeer[]): string[] {
  const unknown = peers.filter((peer) => isKnownByAddress(peer) && peer.object.spec.suspend !== true);
  return [...new Set(unknown.flatMap(({ endpoints }) => endpoints))].sort().slice(0, MAX_ADDRESSES);
}

export function isKnownByAddress({ nodeID, nodeRef, invitationSecret, admission }: ResolvedPeer): boolean {
  return (nodeID ?? nodeRef ?? invitationSecret) === undefined && admission !== "Blocked";
}

/** Pods only report the peers they met; the operator decides whether `AutoAdmit` approves them. */
function discoveryOf({ spec }: ArchiveNode): NonNullable<FederationDocument["discovery"]> {
  const { mode = "Disabled", maxPeers, deny = [], allowNetworks = [] } = spec.discovery ?? {};
  return {
    mode: mode === "AutoAdmit" ? "Propose" : mode,
    ...(maxPeers === undefined ? {} : { maxPeers }),
    ...(deny.length === 0 ? {} : { deny: deny.toSorted() }),
    ...(allowNetworks.length === 0 ? {} : { allowNetworks: allowNetworks.toSorted() }),
  };
}

const DEFAULT_MAX_PEERS = 200;

/** How many discovered peers a node keeps. */
export function maxDiscoveredPeers({ spec }: ArchiveNode): number {
  return spec.discovery?.maxPeers ?? DEFAULT_MAX_PEERS;
}

const LONGEST_CACHE_MS = 86_400_000;

function searchOf({ spec }: ArchiveNode): FederationDocument["search"] {
  const { maxPeers, maxConcurrent, timeout, cacheTtl } = spec.search ?? {};
  if ([maxPeers, maxConcurrent, timeout, cacheTtl].every((value) => value === undefined)) return undefined;
  return {
    ...(maxPeers === undefined ? {} : searchPeersMembers(maxPeers)),
    ...(maxConcurrent === undefined ? {} : { maxConcurrent }),
    ...(cacheTtl === undefined ? {} : { cacheMs: Math.min(LONGEST_CACHE_MS, durationMs(cacheTtl)) }),
    ...(timeout === undefined
      ? {}
      : { timeoutMs: Math.min(LONGEST_TIMEOUT_MS, Math.max(SHORTEST_TIMEOUT_MS, durationMs(timeout))) }),
  };
}

/**
 * Servers that the node has to reach, sorted by port so that the order of peers does not matter. The addresses of
 * invited peers are omitted: a pod reported them, and it must not be able to widen its own NetworkPolicy.
 *
 * @param mine - the peers of the node
 */
export function serversOf(content: FederationContent, mine: readonly ResolvedPeer[] = []): CalledServer[] {
  const { peers, seeds = [], addresses = [] } = content;
  const invited = new Set(
    mine.filter(isApproved).flatMap(({ origin, nodeID }) => (origin === "Invited" ? nodeID : [])),
  );
  const configured = peers.filter(({ nodeID }) => !invited.has(nodeID));
  const urls = [...configured.flatMap(({ endpoints }) => endpoints), ...seeds, ...addresses];
  return urls.flatMap((url) => calledServer(url) ?? []).sort((a, b) => a.port - b.port);
}
