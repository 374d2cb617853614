/** Verifies signed requests from peers: the sender, the recipient, freshness, and that they are not replays. */
import { hash, type KeyObject } from "node:crypto";
import type { PeerCaller } from "../../archive/caller.ts";
import { checkDelegation, type Delegation } from "../../contract/identity/delegation.ts";
import { SignatureRefusal } from "../../platform/outgoing/errors.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";
import { type PlainRequest, requestSigner, SIGNATURES, type SignedBy } from "../../protocol/message-signature.ts";
import type { Coordination } from "../coordination/coordination.ts";
import type { PeerTable } from "./peer-table.ts";
import type { Trust } from "./trust.ts";

export interface SignedCallsParts {
  readonly nodeId: () => string;
  readonly table: PeerTable;
  readonly trust: Trust;
  readonly coordination: Pick<Coordination, "useOnce">;
  /** A separate nonce store for untrusted peers, so that they cannot exhaust that of trusted peers. */
  readonly untrusted: Pick<Coordination, "useOnce">;
  readonly nowMs: () => number;
}

export class SignedCalls {
  readonly #parts: SignedCallsParts;

  constructor(parts: SignedCallsParts) {
    this.#parts = parts;
  }

  /**
   * Returns the peer that signed a request, if it is admitted. The signature covers only the body's digest, so the code
   * that reads the body must verify that digest.
   *
   * @throws {SignatureRefusal}
   */
  async callerOf(request: PlainRequest): Promise<PeerCaller> {
    const { nodeId, table, trust, nowMs, coordination, untrusted } = this.#parts;
    if (request.headers[SIGNATURES.toHeader] !== nodeId()) {
      throw new SignatureRefusal("BAD_SIGNATURE", { reason: "it is addressed to another node" });
    }
    let by: SignedBy;
    try {
      by = await requestSigner(request, (signer) => serviceKeyOf(table, signer, nowMs()));
    } catch (error) {
      const reason = error instanceof Error ? error.message : "it does not verify";
      throw new SignatureRefusal("BAD_SIGNATURE", { reason }, { cause: error });
    }
    const caller = trust.callerOf(by.nodeId);
    if (caller === undefined) {
      throw new SignatureRefusal("BAD_SIGNATURE", { reason: "this node does not admit its signer" });
    }
    await this.#isFresh(by, caller.isTrusted ? coordination : untrusted);
    return caller;
  }

  async #isFresh({ nodeId, created, nonce }: SignedBy, nonces: SignedCallsParts["coordination"]): Promise<void> {
    const nowMs = this.#parts.nowMs();
    const aheadMs = created * 1_000 - nowMs;
    const { pastSeconds, futureSeconds } = SIGNATURES;
    if (aheadMs > futureSeconds * 1_000 || aheadMs < -pastSeconds * 1_000) {
      throw new SignatureRefusal("CLOCK_SKEW", { serverTime: nowMs, aheadMs });
    }
    const windowMs = (pastSeconds + futureSeconds) * 1_000;
    // The hash of the nonce is stored, because a nonce can be as long as a header.
    const use = hash("sha256", `${nodeId} ${nonce}`, "base64url");
    const isNew = await nonces.useOnce(use, 2 * windowMs, (created - futureSeconds) * 1_000).catch((cause: unknown) => {
      throw new SignatureRefusal("CANNOT_TELL", {}, { cause });
    });
    if (!isNew) throw new SignatureRefusal("BAD_SIGNATURE", { reason: "it was used before" });
  }
}

/** Cached, because verifying a delegation takes as long as verifying the request itself. */
const checkedKeys = new WeakMap<Delegation, KeyObject>();

/**
 * The service key of a node with a known record, while its delegation is valid. The source of the record does not
 * matter.
 */
export function serviceKeyOf(table: PeerTable, nodeId: string, nowMs: number): KeyObject | undefined {
  const delegation = table.get(nodeId)?.signed?.record.delegation;
  if (delegation === undefined || delegation.delegation.not_after < nowMs - ASFP_LIMITS.clockSlackMs) return undefined;
  const known = checkedKeys.get(delegation);
  if (known !== undefined) return known;
  const checked = checkDelegation(delegation);
  if ("refused" in checked) return undefined;
  checkedKeys.set(delegation, checked.serviceKey);
  return checked.serviceKey;
}
