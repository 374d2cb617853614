/** The status of a FederationPeer. Pure; what is not known yet keeps its stored value. */
import type { FederationPeerConditionType, FederationPeerStatus } from "@archivestream/crds";
import { cleanName, NO_ADDRESS, shownAddress } from "@archivestream/node/contract";
import { mergeConditions, type Verdict, wholeSeconds } from "../../model/kstatus.ts";
import { displayNameOf } from "../../model/peer-names.ts";
import {
  connectedNodes,
  decidePeer,
  effectiveAdmission,
  type PeerAtNode,
  type PeerView,
  readyOf,
} from "./conditions.ts";
import { isRefusal } from "./invitation.ts";
import { successorStatus } from "./successor.ts";

const SOURCES_SHOWN = 8;
const MAX_FORMER_IDS = 64;

export function peerStatus(view: PeerView): FederationPeerStatus {
  const { metadata, status = {} } = view.peer.object;
  const {
    successor: _successor,
    formerNodeIDs: _former,
    address: _address,
    displayName: _name,
    route: _route,
    invitation: _invitation,
    ...stored
  } = status;
  const context = { generation: metadata.generation ?? 0, now: view.now };
  const before = stored.conditions ?? [];
  const merged = mergeConditions<FederationPeerConditionType>(before, decidePeer(view), context);
  const ready = readyOf(view, merged);
  const isWaiting =
    ready.status === "Unknown" ||
    ready.reason === "BlockPending" ||
    merged.some(({ reason }) => reason === "Propagating");
  const summary: Verdict<FederationPeerConditionType>[] = [
    ready,
    ...(isWaiting
      ? [{ type: "Reconciling", status: "True", reason: "Progressing", message: ready.message } as const]
      : []),
    // Not for a missing ArchiveNode, which may be applied shortly afterwards.
    ...(merged.some(({ reason }) => reason === "NodeIDRequired" || reason === "InvitationMistyped" || isRefusal(reason))
      ? [{ type: "Stalled", status: "True", reason: "InvalidSpec", message: ready.message } as const]
      : []),
  ];
  const sources = sourcesOf(view, stored);
  const address = addressOf(view.peer.endpoints);
  const isSeen = sources.length > 0 || stored.firstSeenTime !== undefined;
  return {
    ...stored,
    observedGeneration: context.generation,
    admission: effectiveAdmission(view),
    ...(address === undefined ? {} : { address }),
    ...invitationAndName(view),
    ...routeOf(view),
    ...advertisedOf(view),
    ...successorStatus(view.peer.object, view.successors),
    ...formerIdsOf(view),
    nodes: { matched: view.nodes.length, connected: connectedNodes(view) },
    ...(isSeen ? { firstSeenTime: stored.firstSeenTime ?? wholeSeconds(view.now) } : {}),
    ...(sources.length === 0 ? {} : { sources }),
    ...trustOf(view, merged, stored),
    conditions: [...merged, ...mergeConditions<FederationPeerConditionType>(before, summary, context)],
  };
}

function addressOf(endpoints: readonly string[]): string | undefined {
  const first = endpoints.find((url) => url !== NO_ADDRESS) ?? endpoints.at(0);
  return first === NO_ADDRESS ? shownAddress(first) : URL.parse(first ?? "")?.origin;
}

function invitationAndName(view: PeerView): Pick<FederationPeerStatus, "invitation" | "displayName"> {
  const { object } = view.peer;
  const { invitation: _stored, ...status } = object.status ?? {};
  const invitation = view.invitation?.invitation && { invitation: view.invitation.invitation };
  const findings = view.nodes.map(({ finding }) => finding);
  const current = { ...view.peer, object: { ...object, status: { ...status, ...invitation } } };
  const displayName = displayNameOf(current, findings, view.discoveredName);
  return { ...invitation, ...(displayName === undefined ? {} : { displayName }) };
}

/** The stored ids are kept while a node has not reported, because it may be the only one that knows them. */
export function formerIdsOf({
  peer,
  nodes,
}: Pick<PeerView, "peer" | "nodes">): Pick<FederationPeerStatus, "formerNodeIDs"> {
  const stored = peer.object.status?.formerNodeIDs ?? [];
  const known = nodes.length === 0 ? stored : nodes.flatMap(({ formerIDs = stored }) => formerIDs);
  const ids = [...new Set(known)].filter((id) => id !== peer.nodeID).sort();
  return ids.length === 0 ? {} : { formerNodeIDs: ids.slice(0, MAX_FORMER_IDS) };
}

const ROUTES = { direct: "Direct", tunnel: "Tunnel", reverse: "Reverse", relay: "Relay" } as const;

/** The stored route is kept while an earlier node has not reported. */
function routeOf(view: PeerView): Pick<FederationPeerStatus, "route"> {
  const { nodes, peer } = view;
  const stored = peer.object.status?.route;
  if (peer.admission !== "Approved" || peer.object.spec.suspend === true || connectedNodes(view) === 0) return {};
  const first = nodes.find(
    ({ finding }) => finding.state === "connected" || (finding.state === "unknown" && stored !== undefined),
  );
  const reported = first?.finding.state === "connected" ? first.finding.report.route : undefined;
  const route = reported === undefined ? stored : ROUTES[reported];
  return route === undefined ? {} : { route };
}

function advertisedOf({ nodes }: PeerView): Pick<FederationPeerStatus, "advertised"> {
  const advertised = nodes.flatMap(({ finding }) =>
    finding.state === "unknown" ? [] : (finding.report.advertised ?? []),
  );
  const [first] = advertised;
  if (first === undefined) return {};
  const { protocol, version, collections, endpoints } = first;
  const name = cleanName(first.name);
  return {
    advertised: {
      ...(name === undefined ? {} : { name }),
      ...(version === undefined ? {} : { version }),
      ...(protocol === undefined ? {} : { protocol }),
      ...(collections === undefined ? {} : { collections: [...new Set(collections)].sort() }),
      endpoints: [...new Set(endpoints)].filter((url) => url !== NO_ADDRESS),
    },
  };
}

/** A node that has seen the peer counts as having seen it for as long as the node exists. */
function sourcesOf({ nodes }: PeerView, stored: FederationPeerStatus): readonly string[] {
  const hasSeen = ({ node, finding }: PeerAtNode) =>
    finding.state === "connected" || (stored.sources?.includes(node) ?? false);
  return nodes
    .filter(hasSeen)
    .map(({ node }) => node)
    .slice(0, SOURCES_SHOWN);
}

/** The sequence that added this peer. Later sequences that only added other peers do not change it. */
function trustOf(
  { nodes }: PeerView,
  merged: readonly { readonly type: string; readonly status: string }[],
  stored: FederationPeerStatus,
): Pick<FederationPeerStatus, "trust"> {
  const isTrusted = merged.some(({ type, status }) => type === "Trusted" && status === "True");
  const wasTrusted = stored.conditions?.some(({ type, status }) => type === "Trusted" && status === "True") ?? false;
  const sequence = Math.max(0, ...nodes.map((one) => one.sequence ?? 0));
  if (!isTrusted || wasTrusted || sequence === 0) return {};
  return { trust: { sequence } };
}
