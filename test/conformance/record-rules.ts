/** Rules for peer records: which a node accepts, and what its own must contain. */
import { createPublicKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { signDelegation } from "../../node/src/contract/identity/delegation.ts";
import { signSuccession } from "../../node/src/contract/identity/succession.ts";
import { spkiDigest } from "../../node/src/platform/outgoing/spki.ts";
import { ASFP_LIMITS } from "../../node/src/protocol/limits.ts";
import { checkPeerRecord, type PeerRecord, type SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { must, type Rule, type Visit } from "./rule.ts";

const DAY_MS = 86_400_000;

/** A record that must be rejected. */
function refuses(id: string, says: string, recordOf: (visit: Visit) => SignedPeerRecord): Rule {
  const check = async (visit: Visit) => {
    const first = visit.peer.firstRound(null, { record: recordOf(visit) });
    const { status } = await visit.shake(await visit.connect(), first);
    must(status === 401, `it is answered with ${status} instead of 401`);
  };
  return { id, says, check };
}

const changed = (change: (record: PeerRecord, visit: Visit) => object) => (visit: Visit) =>
  visit.peer.record(change(visit.peer.record().record, visit));

export const RECORD_RULES: readonly Rule[] = [
  refuses("forged-record", "A record that its owner did not sign is refused", ({ peer }) => ({
    ...peer.record(),
    sig: Buffer.alloc(64, 5).toString("base64url"),
  })),
  refuses(
    "foreign-identity",
    "A node id that is not the hash of the record's identity key is refused",
    changed(({ delegation }) => {
      const { publicKey } = generateKeyPairSync("ed25519");
      const identity_key = publicKey.export({ type: "spki", format: "der" }).toString("base64url");
      return { delegation: { ...delegation, delegation: { ...delegation.delegation, identity_key } } };
    }),
  ),
  refuses(
    "record-size",
    "A record of more than 4 KiB is refused",
    changed(() => ({ padding: "x".repeat(ASFP_LIMITS.recordBytes) })),
  ),
  refuses(
    "record-life",
    "A record that lives longer than 30 days is refused",
    changed(({ issued_at }) => ({ expires_at: issued_at + 31 * DAY_MS })),
  ),
  refuses(
    "record-over",
    "A record that ended more than two days ago is refused",
    changed(() => ({ issued_at: Date.now() - 9 * DAY_MS, expires_at: Date.now() - 3 * DAY_MS })),
  ),
  refuses(
    "delegation-life",
    "A service key that is delegated for longer than 90 days is refused",
    changed((_record, { peer }) => {
      const period = { notBefore: Date.now(), notAfter: Date.now() + 93 * DAY_MS };
      return { delegation: signDelegation(peer.identityKey, createPublicKey(peer.keys.serviceKey), period) };
    }),
  ),
  refuses(
    "forged-move",
    "A record that names a former identity whose key has not signed the move is refused",
    changed((_record, { peer }) => {
      const own = signSuccession(generateKeyPairSync("ed25519").privateKey, peer.identityKey, Date.now());
      const other = signSuccession(generateKeyPairSync("ed25519").privateKey, peer.identityKey, Date.now());
      return { succession: { ...own, old_sig: other.old_sig } };
    }),
  ),
  {
    id: "unknown-words",
    says: "Unknown capabilities and features count as absent",
    check: async (visit) => {
      const record = visit.peer.record({ capabilities: ["store", "dance"], features: ["token", "teleport"] });
      const { status } = await visit.shake(await visit.connect(), visit.peer.firstRound(null, { record }));
      must(status === 200, `it is answered with ${status} instead of 200`);
    },
  },
  {
    id: "own-record",
    says: "The node's own record keeps all of these rules, and names the key of the certificate that it shows",
    check: async (visit) => {
      const { answer, connection } = await visit.meet();
      const checked = checkPeerRecord(answer.record, Date.now());
      must(!("refused" in checked), `it cannot be used: ${"refused" in checked ? checked.refused : ""}`);
      const certificate = new X509Certificate(connection.certificate);
      must(checked.record.tls_spki.includes(spkiDigest(certificate)), "the key of the certificate is not in it");
    },
  },
];
