/** Keeps an unconfirmed primary from signing records. A new kind of signature is refused unless it is listed here. */
import type { KeyObject } from "node:crypto";
import { DOMAINS, type Domain } from "../../contract/domains.ts";
import { guardKey } from "../../contract/signature.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";

/** Connections and reads need these signatures, and none of them decides or promises anything. */
const UNFENCED: ReadonlySet<Domain> = new Set([
  DOMAINS.handshakeAnswer,
  DOMAINS.handshakeProof,
  // `OwnRecord` signs one only if no handshake would be possible without it.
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
