/** Decides which invited and lost peers of an archive are written to the cluster, and as what. Pure. */
import { API_VERSION, type ArchiveNode, type FederationPeer, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { type InvitedPeer, lostPeerId, type PeerObject } from "@archivestream/node/contract";
import { endpointsAmong } from "../../cluster/peer-address.ts";
import { isAdmittedByListOnly } from "../../model/admission-rule.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import { invitedName, isGeneratedName } from "../../model/generated-names.ts";
import { oneLine } from "../../model/peer-names.ts";
import { keptLabels, keptSettings } from "../../model/peer-objects.ts";
import { blocks, isApproved, peersOf, type ResolvedPeer } from "../../model/resolved-peers.ts";
import { takenOverAt } from "../../model/taken-over.ts";

export interface InvitedObject extends KubeObject {
  readonly spec: FederationPeer["spec"];
}

export interface WriteBack {
  /** By the id of the accepted invitation, or of the lost peer. */
  readonly missing: ReadonlyMap<string, InvitedObject>;
  /** Ids of those for which an object decides. The archive can drop its own entries. */
  readonly present: readonly string[];
}

/** Bounds what one pod can make the operator create. Further peers stay entries of the archive. */
const MAX_OBJECTS = 1_000;

/** @param peers - those of the namespace */
export function planWriteBack(
  node: ArchiveNode,
  reports: readonly FederationReports[],
  peers: readonly ResolvedPeer[],
): WriteBack {
  const own = node.status?.nodeID;
  const done = new Set(takenOverAt(node));
  const invited = reports.flatMap((report) => report.peers?.invited ?? []);
  const open = invited.filter(({ id, nodeID }) => !done.has(id) && nodeID !== own);
  if (own === undefined || open.length === 0 || node.spec.trust?.userEntries === "Forbidden")
    return { missing: new Map(), present: [] };
  const mine = peersOf(node, peers);
  const written = mine.filter(({ origin }) => origin === "Invited");
  const deciding = mine.filter((peer) => blocks(peer) || (peer.origin === "Authored" && isApproved(peer)));
  const known = new Set([...written, ...deciding].map(({ nodeID }) => nodeID));
  const missing = open.filter(({ nodeID }) => !known.has(nodeID)).slice(0, Math.max(0, MAX_OBJECTS - written.length));
  return {
    missing: new Map(missing.map((peer) => [peer.id, objectOf(node, own, peer)])),
    present: open.filter(({ nodeID }) => known.has(nodeID)).map(({ id }) => id),
  };
}

export interface Restoration extends WriteBack {
  /** Why lost peers are not written, by their ids. */
  readonly refused: ReadonlyMap<string, string>;
}

/**
 * A pod reported the lost peers, so each becomes an invited peer, which only this ArchiveNode trusts.
 *
 * @param peers - those of the namespace
 * @param namespaceId - objects that this namespace once had were deleted, not lost
 */
export function planRestoration(
  node: ArchiveNode,
  lost: readonly PeerObject[],
  peers: readonly ResolvedPeer[],
  namespaceId: string | undefined,
): Restoration {
  const own = node.status?.nodeID;
  const missing = new Map<string, InvitedObject>();
  const refused = new Map<string, string>();
  const present: string[] = [];
  if (own === undefined || lost.length === 0) return { missing, present, refused };
  const mine = peersOf(node, peers);
  const decided = mine.filter((peer) => !isProposal(peer) && peer.origin !== "Group").map(({ nodeID }) => nodeID);
  const known = new Set([own, ...decided, ...(node.spec.discovery?.deny ?? [])]);
  const room = MAX_OBJECTS - mine.filter(({ origin }) => origin === "Invited").length;
  const done = new Set(takenOverAt(node));
  for (const peer of lost.filter((one) => !done.has(lostPeerId(one)))) {
    const id = lostPeerId(peer);
    const wasDeleted = namespaceId !== undefined && peer.namespaceId === namespaceId;
    const refusal = refusalOf(node, peer, room - missing.size);
    if (known.has(peer.nodeID) || peer.isBlocked || wasDeleted) present.push(id);
    else if (refusal === undefined) missing.set(id, restoredObject(node, own, peer, peers));
    else refused.set(id, refusal);
  }
  return { missing, present, refused };
}

/** Discovery created it, and nobody has decided on it. */
export function isProposal({ origin, object }: ResolvedPeer): boolean {
  return origin === "Discovered" && (object.spec.admission === undefined || isAdmittedByListOnly(object));
}

function refusalOf({ spec }: ArchiveNode, { nodeID }: PeerObject, room: number): string | undefined {
  if (spec.trust?.userEntries === "Forbidden") return notRestored(nodeID, "spec.trust.userEntries is Forbidden");
  return room > 0 ? undefined : notRestored(nodeID, `the archive has ${MAX_OBJECTS} invited peers`);
}

export function notRestored(nodeID: string, cause: string): string {
  return `write a FederationPeer to trust the peer ${nodeID} again; it is not restored because ${cause}`;
}

/** Manifests refer to peers by name, so the name is kept. A pod must not claim one that a user could have chosen. */
function restoredObject(
  node: ArchiveNode,
  own: string,
  lost: PeerObject,
  peers: readonly ResolvedPeer[],
): InvitedObject {
  const { nodeID, name, labels, settings } = lost;
  const object = objectOf(node, own, { nodeID, endpoints: [] });
  const isTaken = peers.some((peer) => peer.name === name && !isProposal(peer));
  const keepsName = isGeneratedName(node, nodeID, name) && !isTaken;
  return {
    ...object,
    metadata: { ...object.metadata, ...(keepsName && { name }), labels: keptLabels(labels) },
    spec: { ...keptSettings(settings), ...object.spec },
  };
}

/** It has no owner reference: like the identity and the volume, it outlives an ArchiveNode that is created again. */
function objectOf(node: ArchiveNode, own: string, peer: Omit<InvitedPeer, "id">): InvitedObject {
  const { namespace, name, uid } = node.metadata;
  const endpoints = endpointsAmong(peer.endpoints).map((url, index) => ({ name: `e${index + 1}`, url }));
  const displayName = oneLine(peer.name);
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: {
      namespace,
      name: invitedName(node, peer.nodeID),
      labels: { [LABELS.origin]: LABEL_VALUES.originInvited },
    },
    spec: {
      origin: "Invited",
      admission: "Approved",
      nodeID: peer.nodeID,
      invitedBy: { name, nodeID: own, uid },
      ...(displayName === undefined ? {} : { displayName }),
      ...(endpoints.length === 0 ? {} : { endpoints }),
    },
  };
}
