/** The invitee's side of the exchange: finds the inviter over any route, and sends the secret once it has proved its key. */
import Value from "typebox/value";
import type { Invitation } from "../../contract/identity/invitation.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { isPeerError, PeerError } from "../../platform/outgoing/errors.ts";
import type { DialTarget } from "../../platform/outgoing/tls-dialler.ts";
import {
  INVITATION_PROTOCOL,
  INVITATION_STATUSES,
  type InvitationRequest,
  type InvitationResponse,
  InvitationResponseSchema,
} from "../../protocol/invitation-messages.ts";
import { meetsFloor } from "../../protocol/peer-floor.ts";
import { post, proveServer } from "../peers/handshake-client.ts";
import type { PeerLinkParts } from "../peers/peer-link.ts";
import { reportedError } from "../peers/route-failures.ts";
import { firstWorkingRoute } from "../peers/route-race.ts";
import { routesTo, targetOf } from "../peers/routes.ts";
import { InvitationError } from "./errors.ts";

/** For all routes together. Commands get 20 seconds, which must also cover the first connection. */
const PRESENT_MS = 12_000;

/**
 * @param addresses - a person has seen them, so the address filter does not apply
 * @throws {InvitationError} if the inviter gave no answer
 * @throws the signal's reason
 */
export async function presentInvitation(
  parts: PeerLinkParts,
  invitation: Invitation,
  addresses: readonly string[],
  signal: AbortSignal,
  options: Pick<InvitationRequest, "inspect"> = {},
): Promise<InvitationResponse> {
  const { node_id: nodeId, secret, group } = invitation;
  const presented = { secret, ...(group && { group: group.id, ...options }) };
  const routes = routesTo({ authored: addresses, indirect: parts.indirect?.(nodeId) });
  const timeout = AbortSignal.timeout(PRESENT_MS);
  const { working, failures } = await firstWorkingRoute(routes, {
    attempt: (route, { onConnected, signal: lost }) =>
      exchange(parts, targetOf(route, parts, { onConnected }), nodeId, presented, anySignal([signal, timeout, lost])),
    discard: () => {},
  });
  if (working !== undefined) return working.result;
  signal.throwIfAborted();
  throw failureOf(reportedError(failures));
}

async function exchange(
  parts: PeerLinkParts,
  target: DialTarget,
  nodeId: string,
  presented: Omit<InvitationRequest, "round">,
  signal: AbortSignal,
): Promise<InvitationResponse> {
  // Loaded lazily with its HTTP client, because an archive without peers needs neither.
  const { Channel } = await import("../../platform/outgoing/channel.ts");
  const channel = new Channel(target);
  try {
    const { features, second, signed } = await proveServer(parts, { channel, target }, nodeId, signal);
    const isSupported =
      presented.group === undefined ? features.includes(INVITATION_PROTOCOL.feature) : meetsFloor(signed.record);
    if (!isSupported) throw new PeerError("VERSION_UNSUPPORTED", { versions: [] });
    // The proof holds for this connection only. Another one might lead to someone else.
    channel.accept(() => new PeerError("UNREACHABLE", { endpoint: target.endpoint, reason: "the connection broke" }));
    const request: InvitationRequest = { round: second, ...presented };
    const maxBytes = request.group === undefined ? undefined : INVITATION_PROTOCOL.groupResponseBytes;
    const response = await post(channel, INVITATION_PROTOCOL.path, request, signal, maxBytes);
    if (!Value.Check(InvitationResponseSchema, response)) {
      throw new PeerError("BAD_ANSWER", { reason: "it is not a response to an invitation" });
    }
    if (response.trusted) parts.table.learn(signed, "verified", "handshake");
    return {
      status: INVITATION_STATUSES.find((one) => one === response.status) ?? "refused",
      trusted: response.trusted,
      list: response.list,
      ...(response.returning === true && { returning: true }),
    };
  } finally {
    await channel.destroy();
  }
}

/** @param cause - `undefined` if there was no route to try */
function failureOf(cause: unknown): InvitationError {
  if (isPeerError(cause, ["NOT_ADMITTED"])) return new InvitationError("REFUSED", {}, { cause });
  if (isPeerError(cause, ["TOO_MANY"])) return new InvitationError("RATE_LIMITED", {}, { cause });
  if (isPeerError(cause, ["VERSION_UNSUPPORTED"])) return new InvitationError("UNSUPPORTED", {}, { cause });
  if (cause === undefined) return new InvitationError("NO_ROUTE", {});
  const reason = cause instanceof PeerError ? cause.message : `no response within ${PRESENT_MS / 1_000} seconds`;
  if (isPeerError(cause, ["IDENTITY_MISMATCH", "OWN_NODE"])) {
    return new InvitationError("OTHER_NODE", { reason }, { cause });
  }
  return new InvitationError("UNREACHABLE", { reason }, { cause });
}
