/** Writes the status of a FederationPeer from its state at the nodes of its namespace. Creates no objects. */
import type { FederationPeer, FederationPeerStatus } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { GroupReports } from "../../model/group-reports.ts";
import { isOtherArchive, type OtherArchivePeer } from "../../model/other-archives.ts";
import type { PeerView } from "./conditions.ts";
import type { ReadInvitation } from "./invitation.ts";
import { memberStatus } from "./member-status.ts";
import { type OtherArchiveView, otherArchiveStatus } from "./other-archive-status.ts";
import { formerIdsOf, peerStatus } from "./status.ts";

export interface FederationPeerReconcilerDeps {
  readonly peers: { get(key: ObjectKey): FederationPeer | undefined };
  /** Undefined when the peer is gone or being deleted, or when another operator reports on it. */
  readonly view: (peer: FederationPeer) => Omit<PeerView, "now"> | undefined;
  /** The same for a peer with the protocol `memento` or `cdx`. */
  readonly otherArchiveView: (peer: OtherArchivePeer) => OtherArchiveView | undefined;
  /** For a peer with the origin `Group`: what its ArchiveNode reports. Undefined when that is gone, or not ours. */
  readonly groupReports: (peer: FederationPeer) => GroupReports | undefined;
  /** Reads and watches the Secret of `spec.invitationRef`. Without a peer or such a field, it ends the watch. */
  readonly invitation: (
    key: ObjectKey,
    peer: FederationPeer | undefined,
    signal: AbortSignal,
  ) => Promise<ReadInvitation | undefined>;
  /** @returns the requeue delay in milliseconds if the write was deferred, or a Warning is held */
  readonly writeStatus: (
    peer: FederationPeer,
    status: FederationPeerStatus,
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  readonly now: () => Date;
}

export function createFederationPeerReconciler(deps: FederationPeerReconcilerDeps): Reconciler {
  return async (key, signal) => {
    const peer = deps.peers.get(key);
    if (peer?.spec.origin === "Group") return reportMember(deps, peer, signal);
    const view = peer === undefined ? undefined : deps.view(peer);
    const invitation = await deps.invitation(key, view && peer, signal);
    if (peer !== undefined && isOtherArchive(peer)) return reportOtherArchive(deps, peer, signal);
    if (peer === undefined || view === undefined) return DONE;
    const now = deps.now();
    const deferredMs = await deps.writeStatus(peer, peerStatus({ ...view, invitation, now }), signal);
    return requeueAfter(deferredMs, untilExpiry(peer, now));
  };
}

async function reportMember(
  deps: FederationPeerReconcilerDeps,
  peer: FederationPeer,
  signal: AbortSignal,
): ReturnType<Reconciler> {
  const reports = peer.metadata.deletionTimestamp === undefined ? deps.groupReports(peer) : undefined;
  if (reports === undefined) return DONE;
  const view = deps.view(peer);
  const status = { ...memberStatus(peer, reports, deps.now()), ...(view && formerIdsOf(view)) };
  return requeueAfter(await deps.writeStatus(peer, status, signal));
}

async function reportOtherArchive(
  deps: FederationPeerReconcilerDeps,
  peer: OtherArchivePeer,
  signal: AbortSignal,
): ReturnType<Reconciler> {
  const view = deps.otherArchiveView(peer);
  if (view === undefined) return DONE;
  return requeueAfter(await deps.writeStatus(peer, otherArchiveStatus(view, deps.now()), signal));
}

/** Milliseconds until trust in the peer expires, which fires no event; undefined if it never expires or already has. */
function untilExpiry({ spec }: FederationPeer, now: Date): number | undefined {
  if (spec.trust?.expires === undefined) return undefined;
  const leftMs = Date.parse(spec.trust.expires) - now.getTime();
  return leftMs > 0 ? Math.min(leftMs, MAX_WAIT_MS) : undefined;
}

/** Waits longer than a day are split, because timers are limited to 24 days. */
const MAX_WAIT_MS = 86_400_000;
