/** Combines what the pods of one ArchiveNode report about one peer. Pure. */
import type { AdminPeers, PeerFailure } from "@archivestream/node/contract";
import type { FederationReports } from "./federation-facts.ts";
import { peersById } from "./report-index.ts";

export type PeerReport = AdminPeers["peers"][number];

export type Finding =
  /** No pod has reported on it yet. */
  | { readonly state: "unknown" }
  | { readonly state: "connected"; readonly report: PeerReport }
  | { readonly state: "unreachable"; readonly failure: PeerFailure; readonly report: PeerReport };

/**
 * One pod that is connected to the peer is enough. A suspect peer has missed a few probes, which is not an outage yet.
 */
export function findingOf(pods: readonly FederationReports[], nodeID: string): Finding {
  const reports = reportsOn(pods, nodeID);
  const speaking = reports.find(({ state }) => state === "alive" || state === "suspect");
  if (speaking !== undefined) return { state: "connected", report: speaking };
  const failed = reports.find(({ state, failure }) => failure !== undefined || state === "dead");
  if (failed === undefined) return { state: "unknown" };
  return { state: "unreachable", failure: failed.failure ?? SILENT, report: failed };
}

/** @returns undefined until a pod has reported on the peer */
export function isBlockedAt(pods: readonly FederationReports[], nodeID: string): boolean | undefined {
  const reports = reportsOn(pods, nodeID);
  return reports.length === 0 ? undefined : reports.some(({ isBlocked }) => isBlocked === true);
}

export function reportsOn(pods: readonly FederationReports[], nodeID: string): readonly PeerReport[] {
  return pods.flatMap(({ peers }) => (peers === undefined ? [] : (peersById(peers).get(nodeID) ?? [])));
}

const SILENT: PeerFailure = { reason: "DialFailed", message: "it stopped answering" };

/** What to do about each failure. */
export const REMEDIES = {
  DialFailed: "check spec.endpoints, and that the peer is running",
  TLSFailed: "check that spec.endpoints points to an archive whose certificate this node accepts",
  IdentityMismatch: "correct spec.endpoints, or create a new FederationPeer with the other node id",
  PinMismatch: "ask its administrator, then add the new pin to spec.trust.pins",
  AddressForbidden: "set another address in spec.endpoints",
  NotAdmitted: "give its administrator this node's id, status.nodeID of the ArchiveNode",
  ProtocolTooOld: "ask its administrator to upgrade",
  ProtocolTooNew: "upgrade this ArchiveNode",
} as const;

/** The same for a peer whose address no person has configured. */
export const LEARNT_REMEDIES = {
  ...REMEDIES,
  DialFailed: "check that the peer is running, and the address that it advertises",
  TLSFailed: "check that the peer advertises the address of an archive whose certificate this node accepts",
  IdentityMismatch: "ask its administrator for its current address and node id",
  AddressForbidden:
    "add its address to the ArchiveNode's spec.discovery.seeds, or its network to spec.discovery.allowNetworks; an ArchiveNode of another namespace must list this one in turn",
  NotAdmitted: "the peer's allow list needs this node's id, status.nodeID of the ArchiveNode",
} as const;
