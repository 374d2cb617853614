/** Keeps an unconfirmed primary from signing records. A new kind of signature is refused unless it is listed here. */
import type { KeyObject } from "node:crypto";
import { DOMAINS, type Domain } from "../../contract/domains.ts";
import { guardKey } from "../../contract/signature.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";

/**
 * The signatures that an unconfirmed primary may still make. Connections and reads need them, and none decides or promises
 * anything.
 */
const UNFENCED: ReadonlySet<Domain> = new Set([
  DOMAINS.handshakeAnswer,
  DOMAINS.handshakeProof,
  // While unconfirmed, `OwnRecord` signs a peer record only if no handshake would be possible without it.
  DOMAINS.peerRecord,
  DOMAINS.suspicion,
  DOMAINS.pieceList,
  DOMAINS.packageKey,
  DOMAINS.copyReport,
  DOMAINS.attestation,
  DOMAINS.adoptionInquiry,
]);

export function fenceKey(serviceKey: KeyObject, fence: WriteFence): void {
  guardKey(serviceKey, (domain) => {
    if (!UNFENCED.has(domain)) fence.check();
  });
}
