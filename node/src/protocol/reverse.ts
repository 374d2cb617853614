/**
 * Reverse and relayed connections. A node that cannot be reached keeps a control connection to a peer, its host. The
 * host asks over it for a connection, for a call of its own or for one that it relays.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { NodeIdSchema } from "../contract/documents/documents.ts";

export const REVERSE = {
  feature: "reverse",
  /** In the record of a node while it relays. */
  relayFeature: "relay",
  /** Value of the header `Upgrade`. */
  upgrade: "asfp-call",
  controlPath: "/control",
  callsPath: "/calls",
  relayPath: "/relay",
  /** Of one message, with its line feed. */
  messageBytes: 1024,
  /** Proxies commonly close a connection after 60 s without traffic, and some after 30 s. */
  pingMs: 20_000,
  silenceMs: 50_000,
  /** Shorter than the time that a caller allows for a connection, so that it gets the refusal of a relay. */
  callLifetimeMs: 7_000,
  callIdBytes: 24,
} as const;

export const CallIdSchema = Type.String({ pattern: "^[A-Za-z0-9_-]{32}$" });

const ControlMessageSchema = Type.Union([
  Type.Object({ type: Type.Literal("ping") }),
  Type.Object({ type: Type.Literal("call"), id: CallIdSchema }),
  /** The host relays to this node, or no longer does. */
  Type.Object({ type: Type.Literal("present"), node_id: NodeIdSchema }),
  Type.Object({ type: Type.Literal("absent"), node_id: NodeIdSchema }),
  /** The host reaches the node without the control connection. */
  Type.Object({ type: Type.Literal("release") }),
]);
export type ControlMessage = Static<typeof ControlMessageSchema>;

const KNOWN_TYPES: readonly string[] = ControlMessageSchema.anyOf.map(({ properties }) => properties.type.const);
const AnyMessageSchema = Type.Object({ type: Type.String() });

export function encodeControlMessage(message: ControlMessage): string {
  return `${JSON.stringify(message)}\n`;
}

/** @returns `unknown` for a message of a later version, which is ignored; `invalid` ends the connection */
export function decodeControlMessage(line: string): ControlMessage | "unknown" | "invalid" {
  if (Buffer.byteLength(line) >= REVERSE.messageBytes) return "invalid";
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return "invalid";
  }
  if (Value.Check(ControlMessageSchema, value)) return value;
  return Value.Check(AnyMessageSchema, value) && !KNOWN_TYPES.includes(value.type) ? "unknown" : "invalid";
}
