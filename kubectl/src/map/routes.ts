/**
 * Who reaches whom. A FederationPeer only counts its connected archives, so the condition `PeersReachable` of each
 * archive decides which these are. What the two leave open is unknown. Pure.
 */
import type { FederationPeerSpec } from "@archivestream/crds";
import type { Condition } from "../cluster.ts";
import { conditionOf, isOutdated } from "../conditions.ts";
import { archiveOf } from "../listing.ts";
import { type Directory, type Member, type Namespace, outdatedReason } from "./archives.ts";
import type { MapRoute } from "./federation-map.ts";

type Peer = Namespace["peers"][number];
type Verdict = Omit<MapRoute, "from" | "to">;

const CONNECTED: Verdict = { state: "Connected" };

export function routesOf({ context, members, peers }: Namespace, directory: Directory): readonly MapRoute[] {
  const running = members.filter(({ state }) => state !== "Hibernated");
  const named = peers.filter(isWanted).flatMap((peer) => {
    const to = directory.ofPeer(context, peer);
    const others = running.filter(({ id, nodeID }) => id !== to.id && (nodeID === undefined || nodeID !== to.nodeID));
    const callers = callersOf(peer, others);
    const verdictAt = verdictsOf(peer, callers);
    return callers.map((from): MapRoute => ({ from: from.id, to: to.id, ...(staleAt(from) ?? verdictAt(from)) }));
  });
  const byCaller = Map.groupBy(named, ({ from }) => from);
  return running.flatMap((member) => {
    // A member of a group can have two objects.
    const twins = Map.groupBy(byCaller.get(member.id) ?? [], ({ to }) => to);
    const own = [...twins.values()].flatMap((same) => same.find(({ state }) => state === "Cut") ?? same.slice(0, 1));
    return [...own, ...unnamedCuts(member, own)];
  });
}

/** Nobody calls a peer that is blocked or awaits approval. */
function isWanted(peer: Peer): boolean {
  const { admission, origin = "Authored" } = peer.spec;
  const specified = admission ?? (origin === "Discovered" ? "Pending" : "Approved");
  if (isOutdated(peer)) return specified === "Approved";
  return (peer.status?.admission ?? specified) === "Approved" && conditionOf(peer, "Shadowed")?.status !== "True";
}

function callersOf(peer: Peer, members: readonly Member[]): readonly Member[] {
  const only = archiveOf(peer);
  const selected = members.filter(
    ({ node: { metadata } }) => (only ?? metadata.name) === metadata.name && matches(peer.spec, metadata.labels),
  );
  // A peer that a rule has admitted is called only by the archives with that rule.
  const { nodes: { matched } = {}, sources = [] } = peer.status ?? {};
  const seenBy = selected.filter(({ node }) => sources.includes(node.metadata.name));
  return !isOutdated(peer) && seenBy.length === matched ? seenBy : selected;
}

function matches({ nodeSelector = {} }: FederationPeerSpec, labels: Readonly<Record<string, string>> = {}): boolean {
  const { matchLabels = {}, matchExpressions = [] } = nodeSelector;
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const has = Object.hasOwn(labels, key) && (operator.endsWith("In") ? values.includes(labels[key] ?? "") : true);
      return has === (operator === "In" || operator === "Exists");
    })
  );
}

function staleAt({ state, reason }: Member): Verdict | undefined {
  if (state !== "Unknown") return undefined;
  return { state, reason, message: "the state of the calling archive is not known" };
}

function verdictsOf(peer: Peer, callers: readonly Member[]): (from: Member) => Verdict {
  const common = commonVerdict(peer, callers.length);
  if (common !== undefined) return () => common;
  const { matched = 0, connected = 0 } = peer.status?.nodes ?? {};
  const withStatus = (wanted: string) =>
    new Set(callers.filter(({ node }) => conditionOf(node, "PeersReachable")?.status === wanted));
  const [complete, lacking] = [withStatus("True"), withStatus("False")];
  // All connected archives are accounted for, so the others lack this peer.
  const isExplained = complete.size === connected;
  const message = `${connected} of ${matched} archives reach it; see FederationPeer ${peer.metadata.name}`;
  return (from) => {
    if (complete.has(from) && complete.size <= connected) return CONNECTED;
    const ownCondition = conditionOf(from.node, "PeersReachable");
    const isCut = lacking.has(from) && (isExplained || ownCondition?.reason === "NoneReachable");
    return isCut ? verdict("Cut", ownCondition) : { state: "Unknown", reason: "PartlyConnected", message };
  };
}

/** @returns undefined if some of its callers reach the peer, and others do not */
function commonVerdict(peer: Peer, callers: number): Verdict | undefined {
  const name = `FederationPeer ${peer.metadata.name}`;
  if (isOutdated(peer)) return { state: "Unknown", reason: outdatedReason(peer), message: `see ${name}` };
  if (peer.spec.suspend === true) return { state: "Suspended" };
  const { matched = 0, connected = 0 } = peer.status?.nodes ?? {};
  if (matched !== callers) {
    const message = `${name} counts ${matched} archives, of which ${connected} reach it, and does not say which`;
    return { state: "Unknown", reason: "CallersUnknown", message };
  }
  const failed = ["Accepted", "Reachable", "Trusted"]
    .map((type) => conditionOf(peer, type))
    .find((one) => one?.status === "False" && one.reason !== "Propagating");
  if (failed !== undefined && connected === 0) return verdict("Cut", failed);
  const reachable = conditionOf(peer, "Reachable");
  if (reachable?.status !== "True") return verdict("Unknown", reachable);
  return connected === matched ? CONNECTED : undefined;
}

function verdict(state: Verdict["state"], condition: Condition | undefined): Verdict {
  return { state, reason: condition?.reason ?? "Pending", message: condition?.message };
}

/** Peers of an allow list may have no FederationPeer. Only the archive's own condition then reports a cut. */
function unnamedCuts({ id, node, peers }: Member, named: readonly MapRoute[]): readonly MapRoute[] {
  const condition = conditionOf(node, "PeersReachable");
  if (peers === undefined || condition?.status !== "False") return [];
  const explained = named.filter(({ state }) => state !== "Connected").length;
  return peers.total - peers.reached > explained ? [{ from: id, ...verdict("Cut", condition) }] : [];
}
