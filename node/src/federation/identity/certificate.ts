/** Creates the self-signed certificate of the `federation` port (ECDSA P-256) for a node without a configured one. */
import type { KeyAndCertificate } from "../../contract/cryptography/x509.ts";

export interface CertificateRequest {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export type { KeyAndCertificate };

/** Generates a key and its self-signed certificate. */
export async function selfSigned(request: CertificateRequest): Promise<KeyAndCertificate> {
  // Loaded lazily, because most nodes have a certificate when they start.
  const x509 = await import("../../contract/cryptography/x509.ts");
  const extensions = x509.nodeExtensions([...request.dnsNames, ...request.ipAddresses]);
  return x509.selfSigned(request.commonName, request, extensions);
}
