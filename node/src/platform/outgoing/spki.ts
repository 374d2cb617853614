/** Computes the digests of certificate keys that peer records and pins contain. */
import { createHash, X509Certificate } from "node:crypto";
import { spkiOf } from "../../contract/identity/node-id.ts";

/** `sha256:<hex>` of a certificate's public key. */
export function spkiDigest(certificate: X509Certificate): string {
  return `sha256:${createHash("sha256").update(spkiOf(certificate.publicKey)).digest("hex")}`;
}

/** The same for a PEM certificate, or the first one of a chain. */
export function certificateKey(pem: string): string {
  return spkiDigest(new X509Certificate(pem));
}
