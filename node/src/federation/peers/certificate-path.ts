/**
 * Validates a certificate chain against trusted CAs: signatures, validity periods, CA constraints and name constraints.
 * The library is loaded only when a peer first presents a certificate and CAs are configured.
 */
import { createHash } from "node:crypto";
import type { Certificate } from "pkijs";

export interface Voucher {
  /** `sha256:<hex>` of the authority's certificate. */
  readonly authority: string;
  /** The earliest expiry in the path, epoch milliseconds. */
  readonly untilMs: number;
}

/** `sha256:<hex>` of a certificate in PEM; undefined if it is not a certificate. */
export function certificateDigest(pem: string): string | undefined {
  const der = derOf(pem);
  return der === undefined ? undefined : `sha256:${createHash("sha256").update(der).digest("hex")}`;
}

/**
 * @param chain - DER, the node's own certificate first
 * @param authorities - PEM
 */
export async function vouchersOf(
  chain: readonly Uint8Array[],
  authorities: readonly string[],
  nowMs: number,
): Promise<readonly Voucher[]> {
  if (chain.length === 0 || authorities.length === 0) return [];
  const pki = await import("pkijs");
  const parse = (der: Uint8Array): Certificate | undefined => {
    try {
      return pki.Certificate.fromBER(new Uint8Array(der));
    } catch {
      return undefined;
    }
  };
  const shown = chain.map(parse);
  if (shown.some((one) => one === undefined)) return [];
  // The library expects the node's own certificate as the last one.
  const certs = shown.flatMap((one) => one ?? []).toReversed();
  const issuers = new Set(certs.map(({ issuer }) => hex(issuer.valueBeforeDecode)));
  const vouchers: Voucher[] = [];
  for (const pem of authorities) {
    const authority = certificateDigest(pem);
    const trusted = parse(derOf(pem) ?? new Uint8Array());
    // Skip a CA that issued no certificate of the chain. This saves most of the work for unknown certificates.
    if (authority === undefined || trusted === undefined || !issuers.has(hex(trusted.subject.valueBeforeDecode)))
      continue;
    const engine = new pki.CertificateChainValidationEngine({
      trustedCerts: [trusted],
      certs,
      checkDate: new Date(nowMs),
    });
    const { result, certificatePath: path = [] } = await engine.verify();
    if (result && startsAt(path, shown[0]) && respectsPathLengths(path))
      vouchers.push({ authority, untilMs: earliestExpiry(path) });
  }
  return vouchers;
}

/** If the chain repeats the node's own certificate, the library validates another one, whose key the node need not have. */
function startsAt([first]: readonly Certificate[], own: Certificate | undefined): boolean {
  return first !== undefined && own !== undefined && Buffer.compare(first.tbsView, own.tbsView) === 0;
}

/** The library does not check path length constraints. @param path - the node's own certificate first */
function respectsPathLengths(path: readonly Certificate[]): boolean {
  return path.every((certificate, index) => {
    const constraints = certificate.extensions?.find(({ extnID }) => extnID === BASIC_CONSTRAINTS)?.parsedValue as
      | { readonly pathLenConstraint?: number | { readonly valueBlock: { readonly valueDec: number } } }
      | undefined;
    const maxLength = constraints?.pathLenConstraint;
    if (index === 0 || maxLength === undefined) return true;
    return index - 1 <= (typeof maxLength === "number" ? maxLength : maxLength.valueBlock.valueDec);
  });
}

const BASIC_CONSTRAINTS = "2.5.29.19";

function earliestExpiry(path: readonly Certificate[]): number {
  return Math.min(...path.map(({ notAfter }) => notAfter.value.getTime()));
}

function derOf(pem: string): Uint8Array | undefined {
  const [, body] = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/.exec(pem) ?? [];
  return body === undefined ? undefined : Buffer.from(body, "base64");
}

function hex(bytes: ArrayBuffer): string {
  return Buffer.from(bytes).toString("hex");
}
