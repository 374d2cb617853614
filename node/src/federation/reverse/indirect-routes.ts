/** The routes to a node that do not dial it: over its control connection, and through relays. */

import type { Duplex } from "node:stream";
import { messageOf } from "../../contract/coded-error.ts";
import { NO_ADDRESS } from "../../contract/identity/federation-url.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import { REVERSE } from "../../protocol/reverse.ts";
import type { Route } from "../peers/routes.ts";
import type { IncomingControls } from "./incoming-controls.ts";
import type { OutgoingControlParts } from "./outgoing-control.ts";
import type { OutgoingControls } from "./outgoing-controls.ts";

const MAX_RELAYS = 3;

export interface IndirectRouteParts extends Pick<OutgoingControlParts, "open"> {
  readonly incoming: Pick<IncomingControls, "has" | "call">;
  readonly outgoing: Pick<OutgoingControls, "relaysTo">;
}

export function indirectRoutes({ incoming, outgoing, open }: IndirectRouteParts, nodeId: string): readonly Route[] {
  const relayed = outgoing
    .relaysTo(nodeId)
    .slice(0, MAX_RELAYS)
    .map((relay) => routeOf("relay", (signal) => open(relay, `${REVERSE.relayPath}/${nodeId}`, signal)));
  if (!incoming.has(nodeId)) return relayed;
  return [routeOf("reverse", (signal) => incoming.call(nodeId, signal)), ...relayed];
}

/** Every failure becomes `UNREACHABLE`, because a refusal of the relay must not be taken for one of the called node. */
function routeOf(kind: "reverse" | "relay", open: (signal: AbortSignal) => Promise<Duplex>): Route {
  const endpoint = kind === "relay" ? "the peer behind the relay" : "the peer without an incoming port";
  const stream = (signal: AbortSignal) =>
    open(signal).catch((cause: unknown) => {
      const reason = messageOf(cause);
      throw new PeerError("UNREACHABLE", { endpoint, reason }, { cause });
    });
  return { kind, endpoint: NO_ADDRESS, stream };
}
