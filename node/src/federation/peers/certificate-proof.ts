/**
 * Proves that a calling node owns a certificate, because the TLS connection authenticates only the server. The caller
 * sends the chain and signs its node id with the certificate's key, which someone who merely copied the certificate
 * cannot do.
 */
import { createPrivateKey, type KeyObject, sign, verify, X509Certificate } from "node:crypto";
import { canonicalJson } from "../../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../../contract/cryptography/domains.ts";
import { spkiDigest } from "../../platform/outgoing/spki.ts";
import type { PresentedCertificate } from "../../protocol/handshake.ts";

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * @param tls - PEM, both
 * @param roomChars - size limit of the chain; certificates that do not fit are dropped from the CA's end
 * @returns undefined for a self-signed certificate
 */
export function showCertificate(
  nodeId: string,
  tls: { readonly key: string; readonly cert: string },
  roomChars: number,
) {
  const chain = (tls.cert.match(PEM) ?? []).map((pem) => new X509Certificate(pem));
  const [leaf] = chain;
  if (leaf === undefined || leaf.checkIssued(leaf)) return undefined;
  const sent: string[] = [];
  let chars = 0;
  for (const certificate of chain.filter((one) => !one.checkIssued(one))) {
    const text = certificate.raw.toString("base64url");
    chars += text.length;
    if (chars > roomChars) break;
    sent.push(text);
  }
  const key = createPrivateKey(tls.key);
  return { chain: sent, sig: sign(digestFor(key), signedBytes(nodeId), key).toString("base64url") };
}

/**
 * The chain, when the node holds the key of its first certificate and that certificate is the node's: the key is in its
 * signed record, or the certificate names the node id.
 *
 * @param spkis - digests of the certificate keys that the record names
 */
export function provenChain(
  { chain, sig }: PresentedCertificate,
  nodeId: string,
  spkis: readonly string[],
): readonly Uint8Array[] | undefined {
  try {
    const certificates = chain.map((text) => new X509Certificate(Buffer.from(text, "base64url")));
    const [leaf] = certificates;
    if (leaf === undefined) return undefined;
    const { publicKey } = leaf;
    const isHeld = verify(digestFor(publicKey), signedBytes(nodeId), publicKey, Buffer.from(sig, "base64url"));
    // Return re-encoded bytes: if the input has a second certificate appended, parsers differ in which one they read.
    return isHeld && isOfNode(leaf, nodeId, spkis) ? certificates.map(({ raw }) => raw) : undefined;
  } catch {
    return undefined; // not a certificate, or an unsupported key type
  }
}

export function isOfNode(leaf: X509Certificate, nodeId: string, spkis: readonly string[]): boolean {
  return spkis.includes(spkiDigest(leaf)) || (leaf.subjectAltName ?? "").split(", ").includes(`URI:asfp://${nodeId}`);
}

function signedBytes(nodeId: string): Buffer {
  return Buffer.from(DOMAINS.certificate + canonicalJson({ node_id: nodeId }), "utf8");
}

/** Ed25519 and Ed448 have a built-in digest. */
function digestFor({ asymmetricKeyType }: KeyObject): "sha256" | null {
  return asymmetricKeyType === "ed25519" || asymmetricKeyType === "ed448" ? null : "sha256";
}
