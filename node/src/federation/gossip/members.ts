/** Decides which peers this node tracks: those of its documents, and in Public mode all known ones. Pure. */
import type { FederationDocument, TrustDocument } from "../../contract/documents/documents.ts";
import type { PeerEntry } from "../peers/peer-table.ts";
import { entriesOf } from "../peers/trust.ts";

export interface Documents {
  readonly trust: TrustDocument | undefined;
  readonly federation: FederationDocument | undefined;
}

/**
 * @param mayDial - whether the trust document allows dialling a node id; never the node itself
 * @returns node ids that may be dialled: trusted and not suspended, with an address
 */
export function membersOf(
  { trust, federation }: Documents,
  known: readonly PeerEntry[],
  mayDial: (nodeId: string) => boolean,
): ReadonlySet<string> {
  const authored = federation?.peers ?? [];
  const withAddress = [
    ...authored.filter(({ endpoints }) => endpoints.length > 0).map(({ nodeID }) => nodeID),
    ...(trust?.members ?? []).filter(({ addresses }) => addresses.length > 0).map(({ nodeID }) => nodeID),
    ...known.filter(({ signed }) => signed !== undefined).map(({ nodeId }) => nodeId),
  ];
  const members = new Set(withAddress.filter((nodeId) => mayDial(nodeId)));
  for (const { nodeID, suspend } of authored) if (suspend === true) members.delete(nodeID);
  return members;
}

/** Whether any document lists the node, as trusted or not. */
export function isNamed({ trust, federation }: Documents, nodeId: string): boolean {
  return (
    federation?.peers.some(({ nodeID }) => nodeID === nodeId) === true ||
    (trust !== undefined && entriesOf(trust).some(({ nodeID }) => nodeID === nodeId)) ||
    trust?.members?.some(({ nodeID }) => nodeID === nodeId) === true ||
    trust?.revoked.includes(nodeId) === true
  );
}

/** All node ids that any document lists, as trusted or not. */
export function namedIds({ trust, federation }: Documents): ReadonlySet<string> {
  const entries = [
    ...(federation?.peers ?? []),
    ...(trust === undefined ? [] : entriesOf(trust)),
    ...(trust?.members ?? []),
  ];
  return new Set([...entries.map(({ nodeID }) => nodeID), ...(trust?.revoked ?? [])]);
}
