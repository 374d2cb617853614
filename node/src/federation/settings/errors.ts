/** Why a change of peers or policies is refused. Codes appear in logs: add new ones, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const PeerSettingsError = errorKind("PeerSettingsError", {
  /** The documents have this entry or, without `key`, forbid the entries of users. */
  DOCUMENTS_MANAGED: ({ key = "every peer and policy of this node" }: { key?: string }) =>
    `${key} is managed externally (in Kubernetes by FederationPeer and SyncPolicy objects); change it there`,
  OWN_NODE_ID: ({ nodeId }: { nodeId: string }) => `${nodeId} is this node itself; give the node id of the other one`,
  PEER_UNKNOWN: ({ nodeId }: { nodeId: string }) => `no peer ${nodeId} is known here; see archive-node peer list`,
  /** Several peers match a name, an address or the start of a node id. */
  PEER_AMBIGUOUS: ({ typed, nodeIds }: { typed: string; nodeIds: readonly string[] }) =>
    `${typed} matches ${nodeIds.length} peers; use one of their node ids: ${nodeIds.slice(0, 4).join(", ")}`,
  /** The peer is known, but its address is not. */
  ENDPOINT_UNKNOWN: ({ nodeId, name = nodeId }: { nodeId: string; name?: string }) =>
    `no address of ${name} is known; archive-node peer add URL --node-id ${nodeId}`,
  PEER_BLOCKED: ({ nodeId, name = nodeId }: { nodeId: string; name?: string }) =>
    `${name} is blocked; unblock it with archive-node peer approve ${nodeId}`,
  POLICY_UNKNOWN: ({ name }: { name: string }) => `there is no policy ${name}; see archive-node policy list`,
  POLICY_EXISTS: ({ name }: { name: string }) =>
    `a different policy ${name} already exists; change it with archive-node policy set ${name}`,
  /** `field` is the name of an option or of a form field. */
  BAD_FIELD: ({ field, problem }: { field: string; problem: string }) => `${field}: ${problem}`,
});
export type PeerSettingsError = typeof PeerSettingsError.prototype;
