/** The operations on relaying for peers that cannot reach each other. */
import Type from "typebox";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import { sizeText } from "../../../contract/input/size-input.ts";
import { RelaySchema } from "../../../contract/settings/relay.ts";
import { RelayedPeerSchema } from "../../../federation/reverse/relay.ts";
import type { FederationEditors } from "../../../federation/settings/editors.ts";
import type { RelayFields, RelayState } from "../../../federation/settings/relay-editor.ts";
import { type Call, operationsWith } from "../../../operations/operation.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";
import type { Services } from "../../services.ts";

/** A stopped node has no `relayedPeers`. */
interface Needs extends Partial<Pick<Services, "relayedPeers">> {
  readonly federation: FederationEditors;
}

const operation = operationsWith<Needs>();
const RelayStateSchema = Type.Object({ ...Type.Required(RelaySchema).properties, owner: OwnerSchema });
const Bandwidth = Type.Object({
  bandwidth: Type.Optional(
    Type.String({ maxLength: 64, description: "Per second, such as `20Mi`. Absent: unchanged. Empty: the default" }),
  ),
});

const OF_RELAY = {
  whenStopped: "federation",
  version: { read: ({ federation }: Needs): RelayState => federation.relay.state() },
} as const;
const CHANGE = {
  ...OF_RELAY,
  output: RelayStateSchema,
  audit: (_input: unknown, { enabled, maxBytesPerSecond }: RelayState): ChangeDetails => ({
    action: enabled ? "enable-relay" : "disable-relay",
    subject: `${sizeText(maxBytesPerSecond)}/s`,
  }),
};

export const RELAY_OPERATIONS = {
  "relay-status": operation.readOnly({
    ...OF_RELAY,
    summary: "Whether this archive relays, and for which peers",
    output: Type.Object({
      ...RelayStateSchema.properties,
      peers: Type.Union([Type.Array(RelayedPeerSchema), Type.Null()], { description: "Null while no node runs" }),
    }),
    run: async ({ federation, relayedPeers }) => ({ ...federation.relay.state(), peers: relayedPeers?.() ?? null }),
    http: "GET /api/v1/relay",
  }),
  "relay-save": operation({
    ...CHANGE,
    summary: "Replace the settings for relaying",
    input: RelaySchema,
    run: (needs, { enabled, maxBytesPerSecond = "" }, call) =>
      change(needs, { enabled, bandwidth: String(maxBytesPerSecond) }, call),
    http: "PUT /api/v1/relay",
  }),
  "relay-on": operation({
    ...CHANGE,
    summary: "Switch relaying on",
    input: Bandwidth,
    run: (needs, { bandwidth }, call) => change(needs, { enabled: true, bandwidth }, call),
  }),
  "relay-off": operation({
    ...CHANGE,
    summary: "Switch relaying off",
    input: Bandwidth,
    run: (needs, { bandwidth }, call) => change(needs, { enabled: false, bandwidth }, call),
  }),
};

async function change({ federation: { relay } }: Needs, fields: RelayFields, { author }: Call): Promise<RelayState> {
  await relay.change(fields, author);
  return relay.state();
}
