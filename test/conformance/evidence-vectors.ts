/** Evidence that a checker must accept or refuse. The expected results are written by hand. */
import { createPublicKey, hash, type KeyObject } from "node:crypto";
import { signDelegation } from "../../node/src/contract/identity/delegation.ts";
import { type Attestation, signAttestation } from "../../node/src/protocol/attestation.ts";
import { listText } from "../../node/src/protocol/evidence.ts";

export interface EvidenceVector {
  readonly name: string;
  /** The three files, as text. */
  readonly content: string;
  readonly summary: string;
  readonly attestations: string;
  /** Those that the reader supplies. */
  readonly node_ids: readonly string[];
  readonly valid: boolean;
}

const DAY_MS = 86_400_000;
/** The delegations have long expired. */
const SIGNED_MS = 1_717_200_000_000;
const [CONTENT, SUMMARY] = ["<p>The council met.", "<h1>Evidence of a capture</h1>"];

export function evidenceVectors(keyOf: (name: string) => KeyObject): readonly EvidenceVector[] {
  const signerOf = (node: string) => {
    const serviceKey = keyOf(`service ${node}`);
    const period = { notBefore: SIGNED_MS - DAY_MS, notAfter: SIGNED_MS + 89 * DAY_MS };
    return { serviceKey, delegation: signDelegation(keyOf(`identity ${node}`), createPublicKey(serviceKey), period) };
  };
  const [a, b] = [signerOf("A"), signerOf("B")];
  const statement = {
    ...{ url: 'https://example.org/bücher?q="€"', timestamp: "20240506070809", status: 200 },
    ...{ content_type: "text/html", content_encoding: "", location: "", sha256: hash("sha256", CONTENT) },
    ...{ held_since: 1_715_076_000_000, signed_at: SIGNED_MS },
  };
  const issued = signAttestation({ ...statement, summary_sha256: hash("sha256", SUMMARY) }, a);
  const ofB = (change: Partial<Attestation> & { readonly note?: string } = {}, signer = b) =>
    signAttestation({ ...statement, ...change }, signer);
  const held = ofB();
  const good = {
    ...{ content: CONTENT, summary: SUMMARY, attestations: listText([issued, held]) },
    node_ids: [held.attestation.node_id],
  };
  const withSecond = (second: object) => ({ attestations: listText([issued, second]) });
  const refused: Readonly<Record<string, Partial<EvidenceVector>>> = {
    "changed content": { content: CONTENT.replace("met", "sat") },
    "changed summary": { summary: `${SUMMARY}!` },
    "changed date": withSecond({ ...held, attestation: { ...held.attestation, held_since: 1_715_000_000_000 } }),
    "no attestation by the supplied node": { attestations: listText([issued]) },
    "another status": withSecond(ofB({ status: 404 })),
    "another URL": withSecond(ofB({ url: "https://example.org/" })),
    "another payload": withSecond(ofB({ sha256: "0".repeat(64) })),
    "no hash of the summary": { attestations: listText([signAttestation(statement, a), held]) },
    "a padded signature": withSecond({ ...held, sig: `${held.sig}==` }),
    "a delegation with another signature": withSecond({
      ...held,
      delegation: { ...b.delegation, sig: a.delegation.sig },
    }),
    "another redirect target": withSecond(ofB({ location: "https://example.net/" })),
    "signed after its delegation ended": withSecond(ofB({ signed_at: SIGNED_MS + 90 * DAY_MS })),
    "held since after it was signed": withSecond(ofB({ held_since: SIGNED_MS + 1 })),
    "signed with the delegation of another node": withSecond(ofB({ node_id: held.attestation.node_id }, a)),
    "signed with a key that is not delegated": withSecond(ofB({}, { ...b, serviceKey: a.serviceKey })),
    "one node twice": { attestations: listText([issued, held, held]) },
    "a list that is not canonical": { attestations: JSON.stringify([issued, held], null, 1) },
  };
  return [
    { name: "evidence by A, attested by B", ...good, valid: true },
    { name: "an unknown field", ...good, ...withSecond(ofB({ note: "signed too" })), valid: true },
    ...Object.entries(refused).map(([name, change]) => ({ name, ...good, ...change, valid: false })),
  ];
}
