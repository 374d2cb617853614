/** The inviter's side of the exchange: verifies the caller's key, limits attempts, and uses the invitation. */
import Value from "typebox/value";
import { TokenBuckets } from "../../platform/limits/token-buckets.ts";
import { HandshakeError } from "../../platform/outgoing/errors.ts";
import { addressGroup } from "../../protocol/address-group.ts";
import {
  INVITATION_PROTOCOL,
  InvitationRequestSchema,
  type InvitationResponse,
} from "../../protocol/invitation-messages.ts";
import { ASFP_VERSIONS } from "../../protocol/limits.ts";
import { meetsFloor } from "../../protocol/peer-floor.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import type { HandshakeCall, HandshakeService } from "../peers/handshake-service.ts";
import type { PeerTable } from "../peers/peer-table.ts";
import { entryFor, type InvitedEntriesParts } from "./invited-entries.ts";
import type { IssuedInvitations } from "./issued-invitations.ts";

interface ResponderParts extends InvitedEntriesParts {
  readonly handshakes: Pick<HandshakeService, "verify">;
  readonly table: Pick<PeerTable, "learn">;
  readonly issued: Pick<IssuedInvitations, "use">;
}

/** A node that has proved its key, and presents an invitation to a group. */
export interface GroupInvitee {
  readonly signed: SignedPeerRecord;
  readonly secret: string;
  readonly group: string;
  readonly isInspecting: boolean;
}

const { attemptsPerMinute } = INVITATION_PROTOCOL;

export class InvitationResponder {
  /** Is replaced once the archive has a group. */
  forGroups = async (_invitee: GroupInvitee): Promise<Omit<InvitationResponse, "trusted">> => ({ status: "unknown" });
  readonly #parts: ResponderParts;
  readonly #attempts = new TokenBuckets({ perSecond: attemptsPerMinute / 60, burst: attemptsPerMinute });

  constructor(parts: ResponderParts) {
    this.#parts = parts;
  }

  /**
   * @throws {HandshakeError}
   * @throws {StorageError}
   */
  async answer(call: HandshakeCall): Promise<InvitationResponse> {
    const { handshakes, table, issued, trust } = this.#parts;
    const { body } = call;
    if (!Value.Check(InvitationRequestSchema, body)) {
      throw new HandshakeError("BAD_ROUND", { reason: "the body needs a round and a secret" });
    }
    const { signed, admission } = await handshakes.verify({ ...call, body: body.round });
    const nodeId = signed.record.node_id;
    const retryAfterMs = this.#attempts.take(trust.isNamed(nodeId) ? nodeId : addressGroup(call.address));
    if (retryAfterMs > 0) throw new HandshakeError("RATE_LIMITED", { retryAfterMs });
    if (admission.kind === "refused") return { status: "refused", trusted: false };
    if (body.group !== undefined) {
      if (!meetsFloor(signed.record)) throw new HandshakeError("VERSION_UNSUPPORTED", { versions: [...ASFP_VERSIONS] });
      const invitee = { signed, secret: body.secret, group: body.group, isInspecting: body.inspect === true };
      return { ...(await this.forGroups(invitee)), trusted: trust.isNamed(nodeId) };
    }
    const status = await issued.use(body.secret, () => {
      // Without addresses, the node dials the one in the record, which must pass the address filter.
      const decision = entryFor(this.#parts, nodeId, []);
      return "refusal" in decision ? undefined : { nodeId, isTrusted: trust.isNamed(nodeId), entry: decision.entry };
    });
    if (status === "accepted") table.learn(signed, "proven", "handshake");
    return { status, trusted: trust.isNamed(nodeId) };
  }
}
