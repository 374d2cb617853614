/**
 * Encodes and signs the X.509 certificates (RFC 5280) of nodes and of the operator, with ECDSA P-256 and SHA-256. The structure is
 * written with ASN.1 primitives: certificate libraries load slowly, and take four times as long for a certificate.
 *
 * Not exported from `index.ts`, so that it is loaded only when a certificate is created.
 */
import { generateKeyPairSync, hash, type KeyObject, randomBytes, sign } from "node:crypto";
import { isIP } from "node:net";
import * as asn1 from "asn1js";
import ipaddr from "ipaddr.js";

export type Extension = asn1.BaseBlock;
/** A distinguished name. */
export type Name = asn1.BaseBlock;

export interface CertificateContent {
  readonly subject: Name;
  /** The public key as DER. */
  readonly spki: Uint8Array;
  readonly notBefore: Date;
  readonly notAfter: Date;
  readonly extensions: readonly Extension[];
}

export interface Signer {
  readonly name: Name;
  readonly privateKey: KeyObject;
}

const OIDS = {
  commonName: "2.5.4.3",
  subjectKeyIdentifier: "2.5.29.14",
  keyUsage: "2.5.29.15",
  subjectAltName: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  authorityKeyIdentifier: "2.5.29.35",
  extendedKeyUsage: "2.5.29.37",
  serverAuth: "1.3.6.1.5.5.7.3.1",
  clientAuth: "1.3.6.1.5.5.7.3.2",
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
} as const;
const KEY_USAGES = { digitalSignature: 0b1000_0000, keyCertSign: 0b0000_0100, cRLSign: 0b0000_0010 } as const;
const TAGS = { version: 0, extensions: 3, keyIdentifier: 0, dnsName: 2, ipAddress: 7 } as const;
const CONTEXT_SPECIFIC = 3;
const VERSION_3 = 2;
const SUBJECT_INDEX = 5;

/** A part that is DER already. The library would encode every part again for each structure that contains it. */
class Encoded extends asn1.BaseBlock {
  readonly der: Uint8Array<ArrayBuffer>;

  constructor(part: asn1.BaseBlock | Uint8Array) {
    super();
    this.der = part instanceof Uint8Array ? new Uint8Array(part) : new Uint8Array(part.toBER());
  }

  override toBER(_sizeOnly?: boolean, writer?: asn1.ViewWriter): ArrayBuffer {
    writer?.write(this.der.buffer);
    return this.der.buffer;
  }
}

const sequence = (...value: asn1.BaseBlock[]) => new asn1.Sequence({ value });
const oid = (value: string) => new asn1.ObjectIdentifier({ value });
const decoded = (der: Uint8Array) => asn1.fromBER(der).result;
const explicit = (tagNumber: number, content: asn1.BaseBlock) =>
  new asn1.Constructed({ idBlock: { tagClass: CONTEXT_SPECIFIC, tagNumber }, value: [content] });
const implicit = (tagNumber: number, valueHex: Uint8Array) =>
  new asn1.Primitive({ idBlock: { tagClass: CONTEXT_SPECIFIC, tagNumber }, valueHex });
const TRUE = new asn1.Boolean({ value: true });
const SIGNATURE_ALGORITHM = new Encoded(sequence(oid(OIDS.ecdsaWithSha256)));
const VERSION = new Encoded(explicit(TAGS.version, new asn1.Integer({ value: VERSION_3 })));

export const EXTENSIONS = {
  /** May sign only leaf certificates. */
  authority: critical(OIDS.basicConstraints, sequence(TRUE, new asn1.Integer({ value: 0 }))),
  noAuthority: critical(OIDS.basicConstraints, sequence()),
  signs: keyUsage(KEY_USAGES.digitalSignature),
  signsCertificates: keyUsage(KEY_USAGES.digitalSignature | KEY_USAGES.keyCertSign),
  signsOnlyCertificates: keyUsage(KEY_USAGES.keyCertSign | KEY_USAGES.cRLSign),
  server: extension(OIDS.extendedKeyUsage, sequence(oid(OIDS.serverAuth))),
  client: extension(OIDS.extendedKeyUsage, sequence(oid(OIDS.clientAuth))),
  serverAndClient: extension(OIDS.extendedKeyUsage, sequence(oid(OIDS.serverAuth), oid(OIDS.clientAuth))),
} as const;

export interface KeyAndCertificate {
  /** PKCS#8 PEM. */
  readonly key: string;
  /** PEM. */
  readonly certificate: string;
}

export interface CertificateKeys {
  /** PKCS#8 PEM. */
  readonly key: string;
  readonly privateKey: KeyObject;
  /** The public key as DER. */
  readonly spki: Uint8Array;
}

export function generateKeys(): CertificateKeys {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return {
    key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
    privateKey,
    spki: publicKey.export({ type: "spki", format: "der" }),
  };
}

/** A new key with its self-signed certificate. */
export function selfSigned(
  commonName: string,
  { notBefore, notAfter }: Pick<CertificateContent, "notBefore" | "notAfter">,
  extensions: readonly Extension[],
): KeyAndCertificate {
  const { key, privateKey, spki } = generateKeys();
  const subject = nameOf(commonName);
  const content = { subject, spki, notBefore, notAfter, extensions: [...extensions, subjectKeyExtension(spki)] };
  return { key, certificate: signCertificate(content, { name: subject, privateKey }) };
}

/**
 * For the `federation` port. Formally a CA, so that `curl --cacert` and Go accept the certificate as its own root; path length 0,
 * and the key signs nothing else.
 */
export function nodeExtensions(hosts: readonly string[]): readonly Extension[] {
  return [EXTENSIONS.authority, EXTENSIONS.signsCertificates, EXTENSIONS.serverAndClient, hostsExtension(hosts)];
}

/** @returns PEM */
export function signCertificate(content: CertificateContent, signer: Signer): string {
  const fields = sequence(
    VERSION,
    // 16 bytes with the first bit clear: positive, and well above the commonly required 64 random bits.
    new asn1.Integer({ valueHex: Uint8Array.of(0x40, ...randomBytes(15)) }),
    SIGNATURE_ALGORITHM,
    signer.name,
    sequence(time(content.notBefore), time(content.notAfter)),
    content.subject,
    new Encoded(content.spki),
    explicit(TAGS.extensions, sequence(...content.extensions)),
  );
  const signed = new Encoded(fields);
  const signature = new asn1.BitString({ valueHex: sign("sha256", signed.der, signer.privateKey) });
  const base64 = Buffer.from(sequence(signed, SIGNATURE_ALGORITHM, signature).toBER()).toString("base64");
  return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`;
}

export function nameOf(commonName: string): Name {
  const attribute = sequence(oid(OIDS.commonName), new asn1.Utf8String({ value: commonName }));
  return new Encoded(sequence(new asn1.Set({ value: [attribute] })));
}

/** The subject as it is encoded in a certificate. Go compares it with the name of an issuer byte for byte. */
export function subjectOf(certificate: Uint8Array): Name {
  return new Encoded(partOf(partOf(decoded(certificate), 0), SUBJECT_INDEX));
}

/** @param hosts - names and IP addresses */
export function hostsExtension(hosts: readonly string[]): Extension {
  const names = hosts.map((host) =>
    isIP(host) === 0
      ? implicit(TAGS.dnsName, Buffer.from(host))
      : implicit(TAGS.ipAddress, Uint8Array.from(ipaddr.parse(host).toByteArray())),
  );
  return extension(OIDS.subjectAltName, sequence(...names));
}

function subjectKeyExtension(spki: Uint8Array): Extension {
  return extension(OIDS.subjectKeyIdentifier, new asn1.OctetString({ valueHex: keyIdentifier(spki) }));
}

export function authorityKeyExtension(spki: Uint8Array): Extension {
  return extension(OIDS.authorityKeyIdentifier, sequence(implicit(TAGS.keyIdentifier, keyIdentifier(spki))));
}

/** Method 1 of RFC 5280, 4.2.1.2. */
function keyIdentifier(spki: Uint8Array): Uint8Array {
  const key = partOf(decoded(spki), 1) as asn1.BitString;
  return hash("sha1", key.valueBlock.valueHexView, "buffer");
}

function partOf(whole: asn1.AsnType, index: number): asn1.AsnType {
  const part = whole instanceof asn1.Sequence ? whole.valueBlock.value[index] : undefined;
  if (part === undefined) throw new TypeError(`expected an ASN.1 sequence with at least ${index + 1} parts`);
  return part;
}

/** In whole seconds. UTCTime has two digits for the year (RFC 5280, 4.1.2.5). */
function time(date: Date): asn1.BaseBlock {
  const valueDate = new Date(Math.floor(date.getTime() / 1_000) * 1_000);
  return date.getUTCFullYear() < 2050 ? new asn1.UTCTime({ valueDate }) : new asn1.GeneralizedTime({ valueDate });
}

/** DER omits trailing zero bits. */
function keyUsage(bits: number): Extension {
  const unusedBits = Math.log2(bits & -bits);
  return critical(OIDS.keyUsage, new asn1.BitString({ valueHex: Uint8Array.of(bits), unusedBits }));
}

function extension(id: string, content: asn1.BaseBlock): Extension {
  return new Encoded(sequence(oid(id), new asn1.OctetString({ valueHex: content.toBER() })));
}

function critical(id: string, content: asn1.BaseBlock): Extension {
  return new Encoded(sequence(oid(id), TRUE, new asn1.OctetString({ valueHex: content.toBER() })));
}
