/** Finds the peer that a user means by a name, a node id or an address. Pure. */
import { federationUrl } from "../../contract/identity/federation-url.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import { PeerSettingsError } from "../settings/errors.ts";
import type { PeerRow } from "../settings/peer-rows.ts";

type Row = Pick<PeerRow, "node_id" | "name" | "display_name" | "endpoint" | "origin">;

/** As shown in place of a name, or after one. */
const ID_PREFIX = /^([\da-f]{8,63})…?$/;

/**
 * Local names and the start of a node id take precedence over announced names, which peers choose. Anyone can
 * announce any address, so a discovered archive is not found by its address.
 *
 * @returns the node id; a complete one need not be known
 * @throws {PeerSettingsError} `PEER_AMBIGUOUS`
 */
export function findPeer(typed: string, rows: readonly Row[]): string | undefined {
  const nodeId = parseHash(typed);
  if (nodeId !== undefined) return nodeId;
  const text = typed.trim().normalize("NFC").toLowerCase();
  const prefix = ID_PREFIX.exec(text)?.[1];
  const endpoint = federationUrl(text.includes("://") ? typed.trim() : `https://${text}`);
  const criteria: readonly ((row: Row) => boolean)[] = [
    (row) => row.name?.toLowerCase() === text,
    (row) => prefix !== undefined && row.node_id.startsWith(prefix),
    (row) => row.display_name?.toLowerCase() === text || (row.origin === "authored" && row.endpoint === endpoint),
  ];
  const found = criteria.map((isMatch) => rows.filter(isMatch)).find(({ length }) => length > 0) ?? [];
  if (found.length > 1)
    throw new PeerSettingsError("PEER_AMBIGUOUS", { typed, nodeIds: found.map((row) => row.node_id) });
  return found[0]?.node_id;
}
