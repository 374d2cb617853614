/** The progress of policies, as `policy list --json` and the API report it. Pure. */
import Type, { type Static } from "typebox";
import { type DryRun, MissingReasonSchema, type StoppedPeer } from "../../../contract/reports/federation-reports.ts";
import type { PolicySetting } from "../../../contract/settings/policies.ts";
import type { Documents } from "../../../federation/gossip/members.ts";
import { pausedPeers } from "../../../federation/settings/peer-rows.ts";

const FileCount = Type.Union([Type.Integer(), Type.Null()], {
  description: "Files; null if the node is not running or has not read the peer's list yet",
});

export const PolicyRowSchema = Type.Object({
  name: Type.String(),
  peer: Type.String({ description: "Node id; `all` until the node knows a peer" }),
  /** Also absent from a node of an earlier release. */
  peer_name: Type.Optional(Type.String({ description: "Absent for `all`" })),
  collection: Type.String({ description: "`*` before the node knows the peer's collections" }),
  wanted: FileCount,
  held: FileCount,
  missing: Type.Immutable(Type.Array(Type.Object({ hash: Type.String(), reason: MissingReasonSchema }))),
  missing_bytes: Type.Optional(Type.Integer({ description: "Bytes still to fetch; absent if zero or unknown" })),
  problem: Type.Optional(Type.String({ description: "Why nothing can be copied for this row" })),
  is_peer_policy: Type.Optional(
    Type.Literal(true, { description: "A policy of the peer, which copies from this archive. Its `name` is `-`" }),
  ),
});
export type PolicyRow = Readonly<Static<typeof PolicyRowSchema>>;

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
