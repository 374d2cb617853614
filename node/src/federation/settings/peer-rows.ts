/** The list of peers that commands and pages show. Pure. */
import Type, { type Static } from "typebox";
import type { TrustDocument } from "../../contract/documents/documents.ts";
import {
  type PeerFailure,
  PeerFailureSchema,
  type PeerRoute,
  PeerRouteSchema,
  type PeerState,
  PeerStateSchema,
  type TrustLevel,
  TrustLevelSchema,
} from "../../contract/reports/federation-reports.ts";
import type { Documents } from "../gossip/members.ts";
import { entriesOf } from "../peers/trust.ts";

/** One line of `peer list --json`. */
export const PeerRowSchema = Type.Object({
  node_id: Type.String(),
  name: Type.Optional(Type.String({ description: "Given by an administrator, or by its entry" })),
  /** Absent from a node of an earlier release. */
  display_name: Type.Optional(Type.String({ description: "`name`, else the one that it announces" })),
  endpoint: Type.Union([Type.String(), Type.Null()], {
    description: "The endpoint that worked last, otherwise the first to dial; null if none is known",
  }),
  origin: Type.Enum(["authored", "discovered"]),
  admission: Type.Enum(["approved", "pending", "blocked"]),
  state: PeerStateSchema,
  trust: TrustLevelSchema,
  roles: Type.Optional(
    Type.Array(Type.String(), {
      description: "As its entry lists them. Absent: all that it advertises, except `index`",
    }),
  ),
  /** The route in use, while the peer is alive. */
  route: Type.Optional(PeerRouteSchema),
  /** Why communication with it fails; absent while it is alive, blocked or suspended, or its state is unknown. */
  failure: Type.Optional(PeerFailureSchema),
});
export type PeerRow = Readonly<Static<typeof PeerRowSchema>>;

/** What a node knows about a peer in addition to its entry. */
export interface SeenPeer {
  readonly nodeId: string;
  /** The endpoint that worked last, followed by those in its record. */
  readonly endpoints: readonly string[];
  readonly state: PeerState;
  readonly trust: TrustLevel;
  readonly route?: PeerRoute;
  readonly failure?: PeerFailure;
}

/** Lists the configured peers in their order, then discovered peers by node id. */
export function peerRows({ trust, federation }: Documents, seen: readonly SeenPeer[]): readonly PeerRow[] {
  const seenById = new Map(seen.map((peer) => [peer.nodeId, peer]));
  const authored = new Map((federation?.peers ?? []).map((peer) => [peer.nodeID, peer.endpoints]));
  for (const { nodeID } of trust === undefined ? [] : [...entriesOf(trust), ...(trust.members ?? [])])
    if (!authored.has(nodeID)) authored.set(nodeID, []);
  for (const nodeID of trust?.revoked ?? []) if (!authored.has(nodeID)) authored.set(nodeID, []);
  const discovered = [...seenById.keys()].filter((nodeId) => !authored.has(nodeId));
  const paused = pausedPeers({ trust, federation });
  const rolesById = new Map(federation?.peers.map(({ nodeID, roles }) => [nodeID, roles]));
  const ids = [...authored.keys(), ...discovered.toSorted()];
  return ids.map((nodeId) => {
    const known = seenById.get(nodeId);
    const roles = rolesById.get(nodeId);
    return {
      node_id: nodeId,
      endpoint: [...(known?.endpoints ?? []), ...(authored.get(nodeId) ?? [])][0] ?? null,
      origin: authored.has(nodeId) ? "authored" : "discovered",
      admission: admissionOf(nodeId, trust),
      state: known?.state ?? "unknown",
      trust: known?.trust ?? "unknown",
      ...(roles === undefined ? {} : { roles }),
      ...(known === undefined || paused.has(nodeId) ? {} : connectionOf(known)),
    };
  });
}

function connectionOf({ route, failure }: SeenPeer): Pick<PeerRow, "route" | "failure"> {
  return { ...(route === undefined ? {} : { route }), ...(failure === undefined ? {} : { failure }) };
}

/** The peers that this node does not contact, by node id. Failures from before the pause no longer apply. */
export function pausedPeers({ trust, federation }: Documents): ReadonlyMap<string, "blocked" | "suspended"> {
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
