/** The commands about peers and policies. */

import Type, { type Static } from "typebox";
import { messageOf } from "../../contract/coded-error.ts";
import { NodeIdSchema } from "../../contract/documents.ts";
import type { DryRun, StoppedPeer } from "../../contract/federation-reports.ts";
import type { PeerCheck } from "../../contract/peer-check.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { type PolicySetting, PolicySettingSchema } from "../../contract/settings/policies.ts";
import { type PolicyRow, policyRows, stoppedPeerRow } from "../../features/policies/policy-rows.ts";
import type { RelayedPeer } from "../../federation/reverse/relay.ts";
import type { FederationEditors } from "../../federation/settings/editors.ts";
import { PeerSettingsError } from "../../federation/settings/errors.ts";
import type { PeerRow } from "../../federation/settings/peer-rows.ts";
import type { RelayState } from "../../federation/settings/relay-editor.ts";
import { ControlError } from "../../operations/errors.ts";

export interface FederationContext {
  readonly nodeId: () => string;
  /** A stopped node opens its archive for these on first use. */
  readonly federation: () => Promise<FederationEditors>;
  /** One row for each peer and collection that a policy applies to now. */
  readonly progress: () => Promise<readonly PolicyRow[]>;
  readonly dryRuns: () => readonly DryRun[];
  /** Absent when no node runs. */
  readonly stoppedPeers?: () => readonly StoppedPeer[];
  /** Absent when no node runs. */
  readonly relayedPeers?: () => readonly RelayedPeer[];
  /** Names of this node's collections; absent when no node runs, because its configuration file is not known. */
  readonly collections?: () => readonly string[];
  /**
   * Returns the node id claimed by the server at a base URL. The claim is not verified.
   *
   * @throws {Error} whose message says why the server could not be identified
   */
  readonly identify: (endpoint: string, signal: AbortSignal) => Promise<string>;
  /** Tests the connection to a node id or a base URL. */
  readonly checkPeer: (subject: string, signal: AbortSignal) => Promise<PeerCheck>;
}

const Empty = Type.Object({});
const Peer = Type.Object({ nodeId: NodeIdSchema });
const Policy = Type.Object({ name: PolicySettingSchema.properties.name });
/** Options as typed, by name. */
const Fields = Type.Record(Type.String(), Type.String());

export const FEDERATION_SCHEMAS = {
  "peer-add": Type.Object({
    endpoint: Type.String({ pattern: "^https://", maxLength: 2048 }),
    nodeId: Type.Optional(NodeIdSchema),
    fields: Type.Optional(Fields),
  }),
  "peer-list": Empty,
  "peer-self": Empty,
  "peer-check": Type.Object({ subject: Type.String({ pattern: "^(https://.+|[0-9a-f]{64})$", maxLength: 2048 }) }),
  "peer-set": Type.Object({ ...Peer.properties, fields: Fields }),
  "peer-remove": Peer,
  "peer-approve": Peer,
  "peer-block": Peer,
  "peer-unblock": Peer,
  "policy-add": PolicySettingSchema,
  // A node of an earlier release would ignore what it does not know of `policy-add`, and so execute a dry run.
  "policy-create": PolicySettingSchema,
  "policy-list": Empty,
  "policy-show": Policy,
  "policy-set": Type.Object({ ...Policy.properties, fields: Fields }),
  "policy-remove": Policy,
  "relay-on": Type.Object({ bandwidth: Type.Optional(Type.String({ maxLength: 64 })) }),
  "relay-off": Empty,
  "relay-status": Empty,
} as const;

type Name = keyof typeof FEDERATION_SCHEMAS;

interface Listings {
  readonly "peer-list": readonly PeerRow[];
  readonly "peer-check": PeerCheck;
  readonly "peer-self": { readonly node_id: string; readonly name: string };
  readonly "policy-list": readonly PolicyRow[];
  readonly "policy-show": { readonly policy: PolicySetting; readonly owner: SettingOwner };
  readonly "relay-status": RelayState & { readonly peers: readonly RelayedPeer[] | null };
}
export type FederationResults = { readonly [C in Name]: C extends keyof Listings ? Listings[C] : null };

type Run<C extends Name> = (
  context: FederationContext,
  params: Static<(typeof FEDERATION_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<FederationResults[C]>;

/** Commands have no author. */
const changing =
  <P>(change: (editors: FederationEditors, params: P, author: string) => Promise<void>) =>
  async (context: FederationContext, params: P): Promise<null> => {
    await change(await context.federation(), params, "");
    return null;
  };

export const FEDERATION_COMMANDS: { readonly [C in Name]: Run<C> } = {
  "peer-add": async (context, { endpoint, nodeId, fields }, signal) => {
    if (nodeId === undefined) throw await nodeIdMissing(context, endpoint, signal);
    await (await context.federation()).peers.add(nodeId, endpoint, "", fields);
    return null;
  },
  "peer-list": async ({ federation }) => (await federation()).peers.list(),
  "peer-check": ({ checkPeer }, { subject }, signal) => checkPeer(subject, signal),
  "peer-self": async ({ federation, nodeId }) => ({ node_id: nodeId(), name: (await federation()).names.own() }),
  "peer-set": changing(({ peers }, { nodeId, fields }, author) => peers.change(nodeId, fields, author)),
  "peer-remove": changing(({ peers }, { nodeId }, author) => peers.remove(nodeId, author)),
  "peer-approve": changing(({ peers }, { nodeId }, author) => peers.approve(nodeId, author)),
  "peer-block": changing(({ peers }, { nodeId }, author) => peers.block(nodeId, author)),
  "peer-unblock": changing(({ peers }, { nodeId }, author) => peers.unblock(nodeId, author)),
  "policy-add": changing(({ policies }, policy, author) => policies.add(policy, author)),
  "policy-create": changing(({ policies }, policy, author) => policies.add(policy, author)),
  "policy-list": async ({ federation, progress, collections, dryRuns, stoppedPeers }) => {
    const { settings, names } = await federation();
    const policies = settings.policies.map(({ value }) => value);
    const own = policyRows(policies, await progress(), collections?.(), settings.current(), dryRuns());
    const rows = [...own, ...(stoppedPeers?.() ?? []).map(stoppedPeerRow)];
    return rows.map((row) => (row.peer === "all" ? row : { ...row, peer_name: names.of(row.peer) }));
  },
  "policy-show": async ({ federation }, { name }) => {
    const { value, owner } = (await federation()).policies.get(name);
    return { policy: value, owner };
  },
  "policy-set": changing(({ policies }, { name, fields }, author) => policies.change(name, fields, author)),
  "policy-remove": changing(({ policies }, { name }, author) => policies.remove(name, author)),
  "relay-on": changing(({ relay }, { bandwidth }, author) => relay.change({ enabled: true, bandwidth }, author)),
  "relay-off": changing(({ relay }, _params, author) => relay.change({ enabled: false }, author)),
  "relay-status": async ({ federation, relayedPeers }) => ({
    ...(await federation()).relay.state(),
    peers: relayedPeers?.() ?? null,
  }),
};

async function nodeIdMissing(context: FederationContext, address: string, signal: AbortSignal): Promise<Error> {
  try {
    const claims = await context.identify(address, signal);
    if (claims === context.nodeId()) return new PeerSettingsError("OWN_NODE_ID", { nodeId: claims });
    return new ControlError("NODE_ID_MISSING", { address, claims, reason: "" });
  } catch (error) {
    const reason = messageOf(error);
    return new ControlError("NODE_ID_MISSING", { address, claims: undefined, reason }, { cause: error });
  }
}
