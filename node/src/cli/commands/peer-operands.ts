/** Resolves the names, addresses and node ids by which users refer to peers in commands. */

import { shortId } from "../../contract/identity/peer-name.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import type { Call, OperationResult } from "../../features/operations.ts";
import { findPeer } from "../../federation/names/find-peer.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { unlessRoleTooLow } from "../archive-command.ts";
import { warn } from "../command-io.ts";

export interface PeerOperand {
  readonly nodeId: string;
  /** Ends a message about it: its name in parentheses, or nothing. */
  readonly suffix: string;
}

export type AllPeers = OperationResult<"peer-list-all">;

/** `self` is this archive. @throws {StartError} `BAD_USAGE` @throws {PeerSettingsError} `PEER_AMBIGUOUS` */
export async function peerOperand(call: Call, typed: string, known?: AllPeers): Promise<PeerOperand> {
  if (typed === "self") {
    const { node_id: nodeId } = await call("peer-self", {});
    return { nodeId, suffix: "" };
  }
  const rows = known?.peers ?? (await call("peer-list", {}).catch(unlessRoleTooLow));
  const nodeId = findPeer(typed, rows ?? []);
  if (nodeId === undefined && rows === undefined)
    throw badUsage(`this token may not list peers: give the node id of "${typed}"`);
  if (nodeId === undefined) {
    throw badUsage(
      `"${typed}" is not a node id (64 characters of 0-9 and a-f) or the name of a peer; see archive-node peer list`,
    );
  }
  const name = rows?.find((row) => row.node_id === nodeId)?.display_name;
  return { nodeId, suffix: name === undefined ? "" : ` (${name})` };
}

export async function nodeIdsOf(call: Call, typed: readonly string[]): Promise<string[]> {
  const nodeIds: string[] = [];
  for (const one of typed) nodeIds.push((await peerOperand(call, one)).nodeId);
  return nodeIds;
}

/** Replaces the names in the lines of `--peer` by node ids. Other lines stay, and are validated later. */
export async function peerIdsOf(call: Call, typed: string): Promise<string> {
  const lines = typed.split("\n");
  const isName = (line: string) => line !== "" && line !== "all" && !line.split(",").every((id) => parseHash(id));
  if (!lines.some(isName)) return typed;
  const rows = await call("peer-list", {});
  return lines.map((line) => (isName(line) ? (findPeer(line, rows) ?? line) : line)).join("\n");
}

/** Says who these peers are, on standard error, because scripts read the node ids. It never fails a command. */
export async function printPeerNames(call: Call, nodeIds: ReadonlySet<string>): Promise<void> {
  if (nodeIds.size === 0) return;
  const rows = await call("peer-list", {}).catch(() => []);
  for (const { node_id: nodeId, display_name: name } of rows) {
    if (nodeIds.has(nodeId) && name !== undefined) warn(`${nodeId} is ${name}`);
  }
}

/** Names peers by their short ids if the caller may not list them. */
export async function peerNames(call: Call): Promise<(nodeId: string) => string> {
  const rows = await call("peer-list", {}).catch(() => []);
  const names = new Map(rows.map((row) => [row.node_id, row.display_name]));
  return (nodeId) => names.get(nodeId) ?? shortId(nodeId);
}
