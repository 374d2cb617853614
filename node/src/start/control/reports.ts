/** The data that `policy list --json` prints. Pure. */
import type { DryRun, MissingReason, StoppedPeer } from "../../contract/federation-reports.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import type { Documents } from "../../federation/gossip/members.ts";
import { pausedPeers } from "../../federation/settings/peer-rows.ts";

export interface MissingFile {
  readonly hash: string;
  readonly reason: MissingReason;
}

export interface PolicyRow {
  readonly name: string;
  /** Node id; `all` until the node knows a peer. */
  readonly peer: string;
  /** Absent for `all`, and from a node of an earlier release. */
  readonly peer_name?: string;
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
  /** The row is about a policy of the peer, which copies from this archive. Its `name` is `-`. */
  readonly is_peer_policy?: true;
}

export function stoppedPeerRow({ peer, collection }: StoppedPeer): PolicyRow {
  const problem =
    "the restrictions of this collection stop the peer from copying it: name the peer as a custodian, and ask it to " +
    "convert its policy with archive-node mirror add --take-over";
  return { name: "-", peer, collection, wanted: null, held: null, missing: [], problem, is_peer_policy: true };
}

/**
 * Policy rows in the order of the policies: the results of runs, or else one row per peer and collection that a policy names.
 *
 * @param collections - names of this node's collections; absent if unknown
 */
export function policyRows(
  policies: readonly PolicySetting[],
  running: readonly PolicyRow[],
  collections?: readonly string[],
  documents: Documents = { trust: undefined, federation: undefined },
  dryRuns: readonly DryRun[] = [],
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
      ...[...rows, ...rowsOf(planned, whyNotCopying(policy, dryRuns))].map(explained),
      ...rowsOf(lacking, { problem: "this archive has no collection of this name" }),
    ];
  });
}

function whyNotCopying(policy: PolicySetting, dryRuns: readonly DryRun[]): Pick<PolicyRow, "problem"> {
  if (policy.suspend === true) return { problem: "the policy is suspended" };
  if (policy.direction === "Announce") return { problem: "the policy only announces new files" };
  if (policy.dryRun !== true) return {};
  const count = dryRuns.find(({ name }) => name === policy.name);
  if (count === undefined) return { problem: "dry run" };
  const extent = count.isComplete ? "in all" : "so far";
  return { problem: `dry run: would copy ${count.files} files (${count.bytes} bytes) ${extent}` };
}
