/** Decides which discovered peers one ArchiveNode may keep: never more than `spec.discovery.maxPeers`. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { isOwnedBy } from "../../cluster/ownership.ts";
import { maxDiscoveredPeers } from "../../documents/federation-content.ts";
import { isAdmittedByRule, proposes } from "../../model/admission-rule.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import { peersWith, type ResolvedPeer } from "../../model/resolved-peers.ts";

export interface AllotmentInput {
  readonly node: ArchiveNode;
  readonly reports: readonly FederationReports[];
  /** The ids in its allow lists. */
  readonly listed?: ReadonlySet<string> | undefined;
  /** The peers of the namespace. */
  readonly peers: readonly ResolvedPeer[];
  /** Discovered objects of the namespace that were created but are not in `peers` yet. */
  readonly inFlight: readonly (KubeObject & { readonly spec: { readonly nodeID?: string | undefined } })[];
}

export interface Allotment {
  /**
   * Node ids for which the node may own an object: first those that a person decided on, then the listed ones, the
   * others that it owns, and those that its pods report.
   */
  readonly kept: ReadonlySet<string>;
  /** Some peers exceed the limit; undefined until a pod has reported. */
  readonly isExceeded: boolean | undefined;
}

export const NO_ALLOTMENT: Allotment = { kept: new Set(), isExceeded: false };

export function allotmentOf(input: AllotmentInput): Allotment {
  const { node, reports } = input;
  if (!proposes(node)) return NO_ALLOTMENT;
  const pages = reports.flatMap(({ discoveries }) => discoveries ?? []);
  const { decided, pending } = ownedBy(input);
  const configured = input.peers.filter(
    (peer) =>
      (peer.origin === "Authored" && !input.listed?.has(peer.nodeID ?? "")) ||
      (["Authored", "Invited"].includes(peer.origin) && peersWith(node, peer)),
  );
  const refused = new Set([
    node.status?.nodeID,
    ...configured.map(({ nodeID }) => nodeID),
    ...(node.spec.discovery?.deny ?? []),
  ]);
  const reported = pages.flatMap(({ discoveries }) => discoveries.map(({ nodeID }) => nodeID)).sort();
  const known = [...pending, ...reported];
  const listed = known.filter((id) => input.listed?.has(id));
  const wanted = [...new Set([...listed, ...known])].filter((id) => !refused.has(id) && !decided.has(id));
  const freeSlots = Math.max(0, maxDiscoveredPeers(node) - decided.size);
  const isOver = wanted.length > freeSlots || pages.some(({ overBudget }) => overBudget);
  return {
    kept: new Set([...decided, ...wanted.slice(0, freeSlots)]),
    isExceeded: pages.length === 0 ? undefined : isOver,
  };
}

/** Objects that the node owns: those that a person decided on, and all others, oldest first. */
function ownedBy({ node, peers, inFlight }: AllotmentInput) {
  const isOwned = ({ metadata }: KubeObject) => isOwnedBy(metadata, node.metadata.uid);
  const held = peers.filter(({ origin, object }) => origin === "Discovered" && isOwned(object as KubeObject));
  const isDecided = ({ admission, object }: ResolvedPeer) => admission !== "Pending" && !isAdmittedByRule(object);
  const pending = held.filter((peer) => !isDecided(peer));
  const since = ({ object }: ResolvedPeer) => object.metadata.creationTimestamp ?? "";
  const byAge = pending.toSorted((a, b) =>
    since(a) === since(b) ? (a.name < b.name ? -1 : 1) : since(a) < since(b) ? -1 : 1,
  );
  return {
    decided: new Set(held.filter(isDecided).flatMap(({ nodeID }) => nodeID ?? [])),
    pending: [...byAge, ...inFlight.filter(isOwned).map(({ spec }) => spec)].flatMap(({ nodeID }) => nodeID ?? []),
  };
}
