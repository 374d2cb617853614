/**
 * Keeps a primary from signing records while it is unconfirmed: neither the operator nor the replica that would succeed it has
 * recently confirmed that it is still the primary, so it may have been replaced. Every kind of signature is then refused,
 * including kinds that are added later, unless `UNFENCED` lists it.
 */
import type { KeyObject } from "node:crypto";
import { DOMAINS, type Domain } from "../../contract/cryptography/domains.ts";
import { guardKey } from "../../contract/cryptography/signature.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";

/**
 * The kinds of signatures that a primary may still make while it is unconfirmed, that is, while it may have been replaced.
 * Peers need them to connect and to read, and none of them decides or promises anything.
 */
const UNFENCED: ReadonlySet<Domain> = new Set([
  DOMAINS.handshakeAnswer,
  DOMAINS.handshakeProof,
  // Peer records are allowed because handshakes need one. A primary that may have been replaced keeps using its stored record,
  // and `OwnRecord` signs a new one only if none is stored that allows a handshake.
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
