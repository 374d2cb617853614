/** The data that `peer list --json` and `policy list --json` print. Pure. */
import type { FederationDocument, PolicyEntry, TrustDocument } from "../../contract/documents.ts";
import type { MissingReason, PeerFailure, PeerState, TrustLevel } from "../../contract/federation-reports.ts";
import { entriesOf } from "../../federation/peers/trust.ts";
import type { FreedCopy } from "../../federation/sync/wanted/calls.ts";

export interface PeerRow {
  readonly node_id: string;
  /** The endpoint that worked last, otherwise the first to dial; null if none is known. */
  readonly endpoint: string | null;
  readonly origin: "authored" | "discovered";
  readonly admission: "approved" | "pending" | "blocked";
  readonly state: PeerState;
  readonly trust: TrustLevel;
  /** Why communication with it fails; absent while it is alive, blocked or suspended, or its state is unknown. */
  readonly failure?: PeerFailure;
}

export interface MissingFile {
  readonly hash: string;
  readonly reason: MissingReason;
}

export interface PolicyRow {
  readonly name: string;
  /** Node id; `all` until the node knows a peer. */
  readonly peer: string;
  /** `*` before the node knows the peer's collections. */
  readonly collection: string;
  /** File counts; null if the node is not running or has not read the peer's list yet. */
  readonly wanted: number | null;
  readonly held: number | null;
  readonly missing: readonly MissingFile[];
  /** Bytes still to fetch; absent if zero or unknown. */
  readonly missing_bytes?: number;
  /** Explains why nothing can be copied for this row. */
  readonly problem?: string;
}

/** A copy that this node deleted because peers keep the file. */
export interface FreedRow {
  readonly collection: string;
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
  /** RFC 3339. */
  readonly freed_at: string;
  /** Node ids of peers that promised to keep the file. */
  readonly holders: readonly string[];
}

export function freedRows(copies: readonly FreedCopy[]): readonly FreedRow[] {
  return copies.map(({ atMs, ...copy }) => ({ ...copy, freed_at: new Date(atMs).toISOString() }));
}

/** What a node knows about a peer in addition to the documents. */
export interface SeenPeer {
  readonly nodeId: string;
  /** The endpoint that worked last, followed by those in its record. */
  readonly endpoints: readonly string[];
  readonly state: PeerState;
  readonly trust: TrustLevel;
  readonly failure?: PeerFailure;
}

export interface Documents {
  readonly trust: TrustDocument | undefined;
  readonly federation: FederationDocument | undefined;
}

/** Lists the peers of the documents in their order, then discovered peers by node id. */
export function peerRows({ trust, federation }: Documents, seen: readonly SeenPeer[]): readonly PeerRow[] {
  const seenById = new Map(seen.map((peer) => [peer.nodeId, peer]));
  const authored = new Map((federation?.peers ?? []).map((peer) => [peer.nodeID, peer.endpoints]));
  for (const { nodeID } of trust === undefined ? [] : entriesOf(trust))
    if (!authored.has(nodeID)) authored.set(nodeID, []);
  for (const nodeID of trust?.revoked ?? []) if (!authored.has(nodeID)) authored.set(nodeID, []);
  const discovered = seen.map(({ nodeId }) => nodeId).filter((nodeId) => !authored.has(nodeId));
  const paused = pausedPeers({ trust, federation });
  const ids = [...authored.keys(), ...discovered.toSorted()];
  return ids.map((nodeId) => {
    const known = seenById.get(nodeId);
    return {
      node_id: nodeId,
      endpoint: [...(known?.endpoints ?? []), ...(authored.get(nodeId) ?? [])][0] ?? null,
      origin: authored.has(nodeId) ? "authored" : "discovered",
      admission: admissionOf(nodeId, trust),
      state: known?.state ?? "unknown",
      trust: known?.trust ?? "unknown",
      ...(known?.failure === undefined || paused.has(nodeId) ? {} : { failure: known.failure }),
    };
  });
}

/** The peers that this node does not contact, by node id. Failures from before the pause no longer apply. */
function pausedPeers({ trust, federation }: Documents): ReadonlyMap<string, "blocked" | "suspended"> {
  const suspended = (federation?.peers ?? []).filter(({ suspend }) => suspend === true);
  return new Map<string, "blocked" | "suspended">([
    ...suspended.map(({ nodeID }) => [nodeID, "suspended"] as const),
    ...(trust?.revoked ?? []).map((nodeId) => [nodeId, "blocked"] as const),
  ]);
}

function admissionOf(nodeId: string, trust: TrustDocument | undefined): PeerRow["admission"] {
  if (trust?.revoked.includes(nodeId) === true) return "blocked";
  const isNamed = trust !== undefined && entriesOf(trust).some(({ nodeID }) => nodeID === nodeId);
  return isNamed ? "approved" : "pending";
}

/**
 * Policy rows in document order: the results of runs, or else one row per peer and collection that a policy names.
 *
 * @param collections - names of this node's collections; absent if unknown
 */
export function policyRows(
  policies: readonly PolicyEntry[],
  running: readonly PolicyRow[],
  collections?: readonly string[],
  documents: Documents = { trust: undefined, federation: undefined },
): readonly PolicyRow[] {
  const nothing = { wanted: null, held: null, missing: [] };
  const paused = pausedPeers(documents);
  const configured = (documents.federation?.peers ?? []).map(({ nodeID }) => nodeID);
  // If no peer is contacted, each gets a row that says why.
  const everyone = configured.length > 0 && configured.every((peer) => paused.has(peer)) ? configured : ["all"];
  const explained = (row: PolicyRow): PolicyRow => {
    const pause = paused.get(row.peer);
    return pause === undefined ? row : { ...row, problem: `the peer is ${pause}` };
  };
  return policies.flatMap((policy) => {
    const { name, peers = everyone, include = ["*"] } = policy;
    const rows = running.filter((row) => row.name === name);
    const lacking = collections === undefined ? [] : include.filter((one) => one !== "*" && !collections.includes(one));
    const planned = rows.length > 0 ? [] : include.filter((collection) => !lacking.includes(collection));
    const rowsOf = (wanted: readonly string[], rest: Partial<PolicyRow>): readonly PolicyRow[] =>
      peers.flatMap((peer) => wanted.map((collection) => ({ name, peer, collection, ...nothing, ...rest })));
    return [
      ...[...rows, ...rowsOf(planned, {})].map(explained),
      ...rowsOf(lacking, { problem: "this archive has no collection of this name" }),
    ];
  });
}
