/**
 * Arranges the peers and policies of all owners in the form of the two documents, which admission, gossip and sync
 * work with. Pure.
 */
import type { Entry } from "../../archive/settings/settings.ts";
import type {
  FederationDocument,
  FederationPeerEntry,
  PolicyEntry,
  TrustDocument,
} from "../../contract/documents/documents.ts";
import { isAmong, type PresentId } from "../../contract/identity/present-id.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import { copyCountsOf, type PolicySetting } from "../../contract/settings/policies.ts";

export interface EffectiveDocuments {
  readonly trust: TrustDocument;
  readonly federation: FederationDocument;
}

export interface FederationEntries {
  readonly peers: readonly PeerSetting[];
  /** In the order of precedence. */
  readonly policies: readonly PolicySetting[];
  /** Node ids that administrators have blocked, and those of the entries for archives that are blocked under any id. */
  readonly blocked: readonly string[];
  readonly members: NonNullable<TrustDocument["members"]>;
  readonly formerMembers?: readonly string[];
  /** The members that have shown a certificate from a CA that is trusted for every node. */
  readonly vouched?: readonly string[];
  readonly presentId: PresentId;
  /** Of this archive. */
  readonly region: string | undefined;
}

/** @param base - provides everything but peers and policies, such as the trust mode */
export function effectiveDocuments(base: EffectiveDocuments, entries: FederationEntries): EffectiveDocuments {
  const { peers, members, formerMembers = [], region } = entries;
  const blocked = new Set([...peers.flatMap((peer) => (peer.blocked === true ? peer.nodeID : [])), ...entries.blocked]);
  const admitted = peers
    .filter(({ nodeID }) => !blocked.has(nodeID))
    .flatMap(({ nodeID, pins = [], trust = [{ pins }] }) => trust.map((one) => ({ pins: [], ...one, nodeID })));
  const isExcluded = onlyMembers(base.trust, admitted, entries);
  const active = entries.policies
    .filter(({ suspend }) => suspend !== true)
    .map((policy) =>
      policy.peers?.some(isExcluded) ? { ...policy, peers: policy.peers.filter((id) => !isExcluded(id)) } : policy,
    );
  const withoutStore = (peer: FederationPeerEntry): FederationPeerEntry =>
    isExcluded(peer.nodeID) ? { ...peer, roles: (peer.roles ?? ["search"]).filter((role) => role !== "store") } : peer;
  const { members: _members, formerMembers: _former, ...trust } = base.trust;
  const enforced = active.filter(({ dryRun }) => dryRun !== true);
  return {
    trust: {
      ...trust,
      entries: admitted,
      conditional: [],
      revoked: [...blocked],
      ...(members.length > 0 && { members }),
      ...(formerMembers.length > 0 && { formerMembers }),
    },
    federation: {
      ...base.federation,
      ...(region === undefined ? {} : { region }),
      peers: peers.flatMap((peer) => connectionOf(peer, blocked.has(peer.nodeID)) ?? []).map(withoutStore),
      policies: enforced.filter(({ direction }) => direction !== "Announce").map(policyEntryOf),
      announcements: enforced.filter(({ direction = "Pull" }) => direction !== "Pull").map(policyEntryOf),
      dryRuns: active.filter(({ dryRun }) => dryRun === true).map(policyEntryOf),
    },
  };
}

/** The test for nodes that only their membership of a group admits. No policy matches them. */
function onlyMembers(
  { mode, require }: TrustDocument,
  admitted: readonly { readonly nodeID: string }[],
  { members, vouched = [], presentId }: FederationEntries,
): (nodeId: string) => boolean {
  // There, membership admits nobody who is not admitted anyway.
  if (mode === "Public" || require === "CA") return () => false;
  const isAdmitted = isAmong(
    [...admitted.map(({ nodeID }) => nodeID), ...(require === "KeyOrCA" ? vouched : [])],
    presentId,
  );
  return isAmong(
    members.flatMap(({ nodeID }) => (isAdmitted(nodeID) ? [] : nodeID)),
    presentId,
  );
}

/** @returns `undefined` for a peer that is only admitted or only blocked */
function connectionOf(peer: PeerSetting, isBlocked: boolean): FederationPeerEntry | undefined {
  const { nodeID, name: _name, blocked: _blocked, trust: _trust, ...connection } = peer;
  if (Object.keys(connection).length === 0) return undefined;
  return { nodeID, endpoints: [], ...connection, ...(isBlocked ? { suspend: true } : {}) };
}

function policyEntryOf(policy: PolicySetting): PolicyEntry {
  const { direction: _a, dryRun: _b, suspend: _c, priority: _d, createdMs: _e, replication, ...entry } = policy;
  return { ...entry, ...(replication && { replication: copyCountsOf(replication) }) };
}

/** Those of the operator come first, in its order, so that no other owner can take their work away. */
export function byPrecedence(policies: readonly Entry<PolicySetting>[]): readonly Entry<PolicySetting>[] {
  const isOther = ({ owner }: Entry<PolicySetting>) => Number(owner !== "operator");
  return policies.toSorted(
    (one, other) =>
      isOther(one) - isOther(other) ||
      (other.value.priority ?? 0) - (one.value.priority ?? 0) ||
      (one.value.createdMs ?? 0) - (other.value.createdMs ?? 0),
  );
}
