/** Signed peer records of nodes that exist only in a test. */
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { signDelegation } from "../../../node/src/contract/identity/delegation.ts";
import { ASFP_FEATURES, ASFP_LIMITS } from "../../../node/src/protocol/limits.ts";
import { type PeerRecord, type SignedPeerRecord, signPeerRecord } from "../../../node/src/protocol/peer-record.ts";

const DAY_MS = 24 * 3_600_000;

export interface RecordSigner {
  readonly nodeId: string;
  readonly identityKey: KeyObject;
  readonly serviceKey: KeyObject;
  readonly record: (seq: number, change?: Partial<PeerRecord>) => SignedPeerRecord;
}

/** @param nowMs - epoch milliseconds at which its records begin */
export function recordSigner(nowMs: number): RecordSigner {
  const keys = generateKeyPairSync("ed25519");
  const service = generateKeyPairSync("ed25519");
  const period = { notBefore: nowMs, notAfter: nowMs + 90 * DAY_MS };
  const delegation = signDelegation(keys.privateKey, service.publicKey, period);
  const nodeId = delegation.delegation.node_id;
  const record = (seq: number, change: Partial<PeerRecord> = {}) =>
    signPeerRecord(
      {
        node_id: nodeId,
        seq,
        endpoint: `https://${nodeId.slice(0, 8)}.example:8443/api/v1/federation`,
        capabilities: ["store"],
        versions: ["1.0"],
        features: [...ASFP_FEATURES],
        delegation,
        tls_spki: [`sha256:${"ab".repeat(32)}`],
        issued_at: nowMs,
        expires_at: nowMs + ASFP_LIMITS.recordLifetimeMs,
        ...change,
      },
      service.privateKey,
    );
  return { nodeId, record, identityKey: keys.privateKey, serviceKey: service.privateKey };
}
