/** The entry of the kind `relay`: whether this archive connects peers that cannot reach each other. */
import Type, { type Static } from "typebox";
import type { EntryKind } from "./entry-kind.ts";

export const RELAY_KEY = "default";
/** Below the minimum, handshakes and probes through the relay would time out during a transfer. */
export const RELAY_BYTES_PER_SECOND = { minimum: 64 * 1024, default: 10 * 1024 ** 2 } as const;

export const RelaySchema = Type.Object(
  {
    enabled: Type.Boolean({ description: "Whether it relays." }),
    maxBytesPerSecond: Type.Optional(
      Type.Integer({
        minimum: RELAY_BYTES_PER_SECOND.minimum,
        maximum: Number.MAX_SAFE_INTEGER,
        description: "Limit for all relayed connections together, in both directions.",
        "x-absent": "10 MiB per second",
      }),
    ),
  },
  {
    description: "Relays encrypted connections between trusted peers or group members that cannot reach each other.",
    "x-absent": "administrators decide in the browser or by command; off until then",
  },
);
export type RelaySetting = Static<typeof RelaySchema>;

export const RELAY: EntryKind<RelaySetting> = {
  schema: RelaySchema,
  editKind: "relay",
  keyOf: () => RELAY_KEY,
  // The mistake may be in an attempt to switch it off.
  fallback: (valid, { enabled }) => (enabled === true && valid !== undefined ? valid : { enabled: false }),
};
