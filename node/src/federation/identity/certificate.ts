/** Creates the self-signed certificate of the `federation` port (ECDSA P-256) for a node without a configured one. */
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from "node:crypto";
import type { AsnType } from "asn1js";
import ipaddr from "ipaddr.js";

export interface CertificateRequest {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export interface KeyAndCertificate {
  /** PKCS#8 PEM. */
  readonly key: string;
  /** PEM. */
  readonly certificate: string;
}

const ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";
const COMMON_NAME = "2.5.4.3";
const EXTENSIONS = {
  basicConstraints: "2.5.29.19",
  keyUsage: "2.5.29.15",
  extendedKeyUsage: "2.5.29.37",
  subjectAltName: "2.5.29.17",
};
const SERVER_AND_CLIENT = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];
/** `digitalSignature` and `keyCertSign`: bits 0 and 5. */
const KEY_USAGE = { valueHex: Uint8Array.of(0b1000_0100), unusedBits: 2 };
/** Context-specific tags of `TBSCertificate` and `GeneralName`. */
const TAGS = { version: 0, extensions: 3, dnsName: 2, ipAddress: 7 };
const X509_V3 = 2;

/**
 * Generates a key and its self-signed certificate (RFC 5280, 4.1). It is marked as a CA, so that `curl --cacert` and Go
 * accept it as its own root; path length 0, and the key signs nothing else.
 */
export async function selfSigned(request: CertificateRequest): Promise<KeyAndCertificate> {
  // Loaded lazily, because most nodes have a certificate when they start. PKI.js would take ten times as long to load.
  const asn1 = await import("asn1js");
  const sequence = (...value: AsnType[]) => new asn1.Sequence({ value });
  const oid = (value: string) => new asn1.ObjectIdentifier({ value });
  const idBlock = (tagNumber: number) => ({ tagClass: 3, tagNumber });
  const explicit = (tag: number, inner: AsnType) => new asn1.Constructed({ idBlock: idBlock(tag), value: [inner] });
  const implicit = (tag: number, valueHex: Uint8Array) => new asn1.Primitive({ idBlock: idBlock(tag), valueHex });
  const yes = new asn1.Boolean({ value: true });
  const extension = (id: string, content: AsnType, critical = false) =>
    sequence(oid(id), ...(critical ? [yes] : []), new asn1.OctetString({ valueHex: content.toBER() }));
  const time = (date: Date) => {
    const valueDate = new Date(Math.floor(date.getTime() / 1_000) * 1_000);
    // UTCTime has two digits for the year (RFC 5280, 4.1.2.5).
    return date.getUTCFullYear() < 2050 ? new asn1.UTCTime({ valueDate }) : new asn1.GeneralizedTime({ valueDate });
  };

  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const algorithm = sequence(oid(ECDSA_WITH_SHA256));
  // 16 bytes, 15 of them random, first bit clear: positive and well above the commonly required 64 bits.
  const serialNumber = new asn1.Integer({ valueHex: Uint8Array.of(0x40, ...randomBytes(15)) });
  const commonName = sequence(oid(COMMON_NAME), new asn1.Utf8String({ value: request.commonName }));
  const name = sequence(new asn1.Set({ value: [commonName] }));
  const altNames = sequence(
    ...request.dnsNames.map((host) => implicit(TAGS.dnsName, new TextEncoder().encode(host))),
    ...request.ipAddresses.map((ip) => implicit(TAGS.ipAddress, Uint8Array.from(ipaddr.parse(ip).toByteArray()))),
  );
  const extensions = sequence(
    extension(EXTENSIONS.basicConstraints, sequence(yes, new asn1.Integer({ value: 0 })), true),
    extension(EXTENSIONS.keyUsage, new asn1.BitString(KEY_USAGE)),
    extension(EXTENSIONS.extendedKeyUsage, sequence(...SERVER_AND_CLIENT.map(oid))),
    extension(EXTENSIONS.subjectAltName, altNames),
  );
  const toBeSigned = sequence(
    explicit(TAGS.version, new asn1.Integer({ value: X509_V3 })),
    serialNumber,
    algorithm,
    name,
    sequence(time(request.notBefore), time(request.notAfter)),
    name,
    asn1.fromBER(publicKey.export({ type: "spki", format: "der" })).result,
    explicit(TAGS.extensions, extensions),
  );
  const signature = new asn1.BitString({ valueHex: sign("sha256", Buffer.from(toBeSigned.toBER()), privateKey) });
  return {
    key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
    certificate: new X509Certificate(Buffer.from(sequence(toBeSigned, algorithm, signature).toBER())).toString(),
  };
}
