/**
 * The FederationPeers that exist only in the cluster: invited ones, and discovered ones that a person has decided on. The
 * node keeps copies in its journal, from which the operator creates them again after the loss of the namespace.
 */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";

export const PEER_OBJECT_LIMITS = { kept: 2_000, reported: 64 } as const;

const Uid = Type.String({ maxLength: 64 });

export const PeerObjectSchema = Type.Object({
  nodeID: Sha256Hex,
  /** Of the ArchiveNode for which it was listed. */
  archiveUid: Uid,
  /** Changes when the namespace is created again. */
  namespaceId: Type.Optional(Uid),
  isBlocked: Type.Boolean(),
  name: Type.String({ maxLength: 253 }),
  labels: Type.Record(Type.String(), Type.String()),
  /** Members of its spec, which the node does not interpret. */
  settings: Type.Record(Type.String(), Type.Unknown()),
});
export type PeerObject = Static<typeof PeerObjectSchema>;

/** Identifies a lost object in `takenOver` of the federation document. */
export function lostPeerId({ archiveUid, nodeID }: PeerObject): string {
  return `${archiveUid.replace(/[^a-z0-9]/g, "").slice(0, 12)}${nodeID.slice(0, 20)}`;
}
