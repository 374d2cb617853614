/** The operations on peers. */

import Type, { type Static } from "typebox";
import type { ChangeAction } from "../../../archive/edits/audit-log.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { shownAddress, typedAddress } from "../../../contract/identity/federation-url.ts";
import type { Accepted } from "../../../contract/schemas/schema-fields.ts";
import type { FederationEditors } from "../../../federation/settings/editors.ts";
import { PeerSettingsError } from "../../../federation/settings/errors.ts";
import { type PeerRow, PeerRowSchema } from "../../../federation/settings/peer-rows.ts";
import { PeerCheckSchema } from "../../../model/peers/peer-check-result.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, operationsWith } from "../../../operations/operation.ts";
import type { Services } from "../../services.ts";
import { peerEffects } from "./effects.ts";
import type { FeatureNeeds } from "./needs.ts";
import { ChangedPeerSchema, OfPeer, PeerFieldsSchema, PeerViewSchema, SavedPeerSchema } from "./schemas.ts";

/** A stopped node has these too. */
interface Needs extends Pick<Services, "nodeId"> {
  readonly federation: FederationEditors & Pick<Services["federation"], "identify">;
}
type Peer = Static<typeof OfPeer>;

const operation = operationsWith<Needs, FeatureNeeds>();

/** Leaves out the state of the connection, which changes by itself. */
function stored({ federation: { peers } }: Needs, { nodeId }: { readonly nodeId?: string | undefined }): unknown {
  const row = peers.list().find(({ node_id }) => node_id === nodeId);
  return row && [peers.entryOf(row.node_id)?.value, row.name, row.admission];
}
const version = { key: "nodeId", read: stored } as const;

/** The four decisions differ only in their method of the editor. */
function decision(method: "approve" | "block" | "unblock" | "remove", action: ChangeAction) {
  return {
    whenStopped: "federation",
    input: OfPeer,
    output: ChangedPeerSchema,
    run: ({ federation }: Needs, { nodeId }: Peer, { author }: Call) =>
      changed(federation, nodeId, () => federation.peers[method](nodeId, author)),
    audit: (_input: Peer, { peer }: Static<typeof ChangedPeerSchema>) => ({ action, subject: peer }),
    version,
  } as const;
}

export const PEER_OPERATIONS = {
  "peer-list": operation.readOnly({
    whenStopped: "federation",
    summary: "All configured, discovered and blocked peers",
    output: Type.Array(PeerRowSchema),
    run: async ({ federation }) => federation.peers.list(),
    http: { route: "GET /api/v1/peers", list: { name: "peers", keyOf: ({ node_id }) => node_id } },
  }),
  "peer-self": operation.readOnly({
    whenStopped: "federation",
    summary: "The node id and the name of this archive",
    output: Type.Object({ node_id: Type.String(), name: Type.String() }),
    run: async ({ federation, nodeId }) => ({ node_id: nodeId(), name: federation.names.own() }),
    http: "GET /api/v1/peers/self",
  }),
  "peer-show": operation.readOnly({
    whenStopped: "federation",
    summary: "One peer, with its settings",
    input: OfPeer,
    output: PeerViewSchema,
    run: async ({ federation }, { nodeId }) => viewOf(federation, nodeId),
    version,
    http: "GET /api/v1/peers/:nodeId",
  }),
  "peer-save": operation({
    whenStopped: "federation",
    summary: "Trust a peer, and replace its settings",
    description: "Its conditions of trust, its pins and its other roles stay. Fails for a blocked peer.",
    input: SavedPeerSchema,
    output: PeerViewSchema,
    run: async ({ federation }, { nodeId, addresses, name = "", region = "", weight, suspend, index }, { author }) => {
      const endpoints = addresses.map((address, at) => endpointOf(address, `/addresses/${at}`));
      const texts = { weight: String(weight ?? ""), suspend: String(suspend ?? ""), index: String(index ?? "") };
      const fields = { name, address: endpoints.join(" "), region, ...texts };
      await federation.peers.add(nodeId, endpoints[0] ?? "", author, fields);
      return viewOf(federation, nodeId);
    },
    audit: ({ nodeId }, { addresses }, { federation }) => ({
      action: "trust-peer",
      subject: `${federation.names.inText(nodeId)} at ${addresses.join(", ")}`,
    }),
    version,
    http: "PUT /api/v1/peers/:nodeId",
    sentBack: {
      toInput: (peer) => {
        if ((peer["admission"] ?? "approved") === "approved") return peer;
        const problem = 'must be "approved", because saving a peer trusts it';
        throw new OperationError("BAD_PARAMETERS", { field: "/admission", problem });
      },
    },
  }),
  "peer-add": operation({
    whenStopped: "federation",
    summary: "Trust a peer, and try this address before its others",
    description: "Without `nodeId`, it fails and names the id that the archive at the address claims.",
    input: Type.Object({
      endpoint: Type.String({ pattern: "^https://", maxLength: 2048, description: "Base URL of its federation API" }),
      nodeId: Type.Optional(OfPeer.properties.nodeId),
      fields: Type.Optional(PeerFieldsSchema),
    }),
    output: ChangedPeerSchema,
    run: async (needs, { endpoint: typed, nodeId, fields }, call) => {
      const { federation } = needs;
      const endpoint = call.isLocal ? typed : endpointOf(typed, "/endpoint");
      if (nodeId === undefined) throw await nodeIdMissing(needs, endpoint, call);
      return changed(federation, nodeId, () => federation.peers.add(nodeId, endpoint, call.author, fields));
    },
    audit: ({ endpoint }, { peer }) => ({ action: "trust-peer", subject: `${peer} at ${shownAddress(endpoint)}` }),
    version,
  }),
  "peer-set": operation({
    whenStopped: "federation",
    summary: "Change some settings of a peer, or the name or region of this archive",
    description: "Any peer can be named. A discovered peer is not approved by a change.",
    input: Type.Object({ ...OfPeer.properties, fields: PeerFieldsSchema }),
    output: ChangedPeerSchema,
    run: ({ federation }, { nodeId, fields }, { author }) =>
      changed(federation, nodeId, () => federation.peers.change(nodeId, fields, author)),
    audit: ({ nodeId, fields }, { peer }, needs) => ({
      action: "change-peer",
      subject: nodeId === needs.nodeId() ? ownChangeOf(fields) : `${peer} ${JSON.stringify(fields).slice(0, 500)}`,
    }),
    version,
  }),
  "peer-remove": operation({
    ...decision("remove", "remove-peer"),
    summary: "Remove a peer, with its name. A block stays",
    preview: (needs, { nodeId }, { signal }) => peerEffects(needs, "remove", nodeId, signal),
    http: { route: "DELETE /api/v1/peers/:nodeId", status: 204 },
  }),
  "peer-approve": operation({
    ...decision("approve", "trust-peer"),
    summary: "Trust a discovered or blocked peer",
    http: { route: "POST /api/v1/peers/:nodeId/approval", status: 204 },
  }),
  "peer-block": operation({
    ...decision("block", "block-peer"),
    summary: "Refuse an archive, and close its sessions and transfers",
    description: "The archive need not be known here.",
    preview: (needs, { nodeId }, { signal }) => peerEffects(needs, "block", nodeId, signal),
    http: { route: "PUT /api/v1/peers/:nodeId/block", status: 204 },
  }),
  "peer-unblock": operation({
    ...decision("unblock", "unblock-peer"),
    summary: "Lift the block of a peer",
    description: "It is then trusted only if it was before.",
    http: { route: "DELETE /api/v1/peers/:nodeId/block", status: 204 },
  }),
  "peer-check": operationsWith<FeatureNeeds>().readOnly({
    summary: "Test the connection to a peer step by step",
    input: Type.Object({
      subject: Type.String({
        pattern: "^(https://.+|[0-9a-f]{64})$",
        maxLength: 2048,
        description: "A node id, or the base URL of a federation API",
      }),
    }),
    output: PeerCheckSchema,
    // A direct handshake, one in a tunnel, and a call.
    timeoutMs: 45_000,
    run: async ({ federation }, { subject }, { isLocal, signal }) => {
      if (isLocal) return federation.checkPeer(subject, signal);
      if (!subject.startsWith("https://")) return federation.checkPeer(knownPeer(federation, subject).node_id, signal);
      // The browser then connects to no typed address either.
      if (!federation.settings.allowsUserEntries) throw new OperationError("LOCAL_ONLY", { field: undefined });
      return federation.checkPeer(endpointOf(subject, "/subject"), signal);
    },
    http: { route: "POST /api/v1/peers/:nodeId/check", params: { nodeId: "subject" } },
  }),
};

/** @throws {PeerSettingsError} `PEER_UNKNOWN` */
export function knownPeer({ peers }: FederationEditors, nodeId: string): PeerRow {
  const row = peers.list().find(({ node_id }) => node_id === nodeId);
  if (row === undefined) throw new PeerSettingsError("PEER_UNKNOWN", { nodeId });
  return row;
}

function viewOf(federation: FederationEditors, nodeId: string): Accepted<Static<typeof PeerViewSchema>> {
  const { value, owner } = federation.peers.entryOf(nodeId) ?? {};
  const { endpoints = [], region, weight, suspend, roles } = value ?? {};
  const settings = { addresses: endpoints.map(shownAddress), region, weight, suspend, index: roles?.includes("index") };
  return { ...knownPeer(federation, nodeId), ...settings, owner };
}

async function changed(
  { names }: FederationEditors,
  nodeId: string,
  change: () => Promise<void>,
): Promise<Static<typeof ChangedPeerSchema>> {
  // A peer has a name only after it is added, and until it is removed.
  const before = names.inText(nodeId);
  await change();
  return { peer: before === nodeId ? names.inText(nodeId) : before };
}

function ownChangeOf({ name, region }: Accepted<Static<typeof PeerFieldsSchema>>): string {
  return Object.entries({ name, region })
    .flatMap(([field, value]) => (value === undefined ? [] : `${field} of this archive: ${value}`))
    .join(", ");
}

/** @param field - a JSON pointer into the input */
function endpointOf(address: string, field: string): string {
  const endpoint = typedAddress(address);
  if (endpoint !== undefined) return endpoint;
  const problem = "expected an address such as https://archive.example.org:8443";
  throw new OperationError("BAD_PARAMETERS", { field, problem });
}

async function nodeIdMissing({ federation, nodeId }: Needs, address: string, call: Call): Promise<Error> {
  // Only those who could add a peer at an address may make this archive connect to it.
  if (!call.isLocal && !federation.settings.allowsUserEntries) throw new PeerSettingsError("DOCUMENTS_MANAGED", {});
  try {
    const claims = await federation.identify(address, call.signal);
    if (claims === nodeId()) return new PeerSettingsError("OWN_NODE_ID", { nodeId: claims });
    return new OperationError("NODE_ID_MISSING", { address, claims, reason: "" });
  } catch (error) {
    const reason = messageOf(error);
    return new OperationError("NODE_ID_MISSING", { address, claims: undefined, reason }, { cause: error });
  }
}
