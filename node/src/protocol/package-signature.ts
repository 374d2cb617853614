/**
 * Signatures of WACZ files (https://specs.webrecorder.net/wacz-auth/0.1.0/). Programs that check them expect an ECDSA key, and node ids
 * belong to Ed25519 keys. So each node derives an ECDSA key from its service key, and states in the package that the key is its own.
 */
import {
  createECDH,
  createPrivateKey,
  createPublicKey,
  hkdfSync,
  type KeyObject,
  sign,
  verify,
  X509Certificate,
} from "node:crypto";
import { rootCertificates } from "node:tls";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { checkDelegation, type Delegation, DelegationSchema } from "../contract/identity/delegation.ts";
import { spkiOf } from "../contract/identity/node-id.ts";

/** A node's service key and its delegation. */
export interface PackageSigner {
  readonly serviceKey: KeyObject;
  readonly delegation: Delegation;
}

const VERSION = "0.1.0";
const CURVE = "secp384r1";
const JWK_CURVE = "P-384";
/** The order of the curve. Private keys are smaller. */
const ORDER = BigInt(
  "0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973",
);
const KEY_BYTES = 48;
/** The extra bytes make the modulo bias negligible. */
const DERIVED_BYTES = KEY_BYTES + 16;

/** In `datapackage.json`: identifies the node whose key signs the package. */
export const PackageOwnerSchema = Type.Object({
  /** base64 SPKI DER, as `publicKey` of the signature. */
  public_key: Type.String({ maxLength: 512 }),
  delegation: DelegationSchema,
  /** base64url Ed25519 signature of the service key, domain `DOMAINS.packageKey`. */
  sig: Type.String({ maxLength: 128 }),
});
export type PackageOwner = Static<typeof PackageOwnerSchema>;

const Text = Type.String({ maxLength: 512 });
const Certificates = Type.String({ maxLength: 64 * 1024 });
const SignedDataSchema = Type.Object({
  hash: Text,
  created: Text,
  software: Type.Optional(Text),
  version: Type.Optional(Text),
  signature: Text,
  publicKey: Type.Optional(Text),
  domain: Type.Optional(Text),
  domainCert: Type.Optional(Certificates),
});

/** Of `datapackage-digest.json`. */
export type SignedData = Static<typeof SignedDataSchema>;

const signingKeys = new WeakMap<KeyObject, KeyObject>();

function signingKeyOf(serviceKey: KeyObject): KeyObject {
  const known = signingKeys.get(serviceKey);
  if (known !== undefined) return known;
  const secret = serviceKey.export({ type: "pkcs8", format: "der" });
  const derived = Buffer.from(hkdfSync("sha256", secret, "", "archive-node WACZ signatures", DERIVED_BYTES));
  const number = (BigInt(`0x${derived.toString("hex")}`) % (ORDER - 1n)) + 1n;
  const pair = createECDH(CURVE);
  pair.setPrivateKey(Buffer.from(number.toString(16).padStart(2 * KEY_BYTES, "0"), "hex"));
  const point = pair.getPublicKey();
  const key = createPrivateKey({
    format: "jwk",
    key: {
      kty: "EC",
      crv: JWK_CURVE,
      d: Buffer.from(number.toString(16).padStart(2 * KEY_BYTES, "0"), "hex").toString("base64url"),
      // An uncompressed point is a byte, then both coordinates.
      x: point.subarray(1, 1 + KEY_BYTES).toString("base64url"),
      y: point.subarray(1 + KEY_BYTES).toString("base64url"),
    },
  });
  signingKeys.set(serviceKey, key);
  return key;
}

function publicKeyOf({ serviceKey }: PackageSigner): string {
  return spkiOf(createPublicKey(signingKeyOf(serviceKey))).toString("base64");
}

export function packageOwner(signer: PackageSigner): PackageOwner {
  const public_key = publicKeyOf(signer);
  const sig = signValue(DOMAINS.packageKey, { public_key }, signer.serviceKey);
  return { public_key, delegation: signer.delegation, sig };
}

/** @param hash - of `datapackage.json`: `sha256:` and hex digits */
export function signPackage(
  { hash, created, software }: { readonly hash: string; readonly created: Date; readonly software: string },
  signer: PackageSigner,
): SignedData {
  const key = signingKeyOf(signer.serviceKey);
  const signature = sign("sha256", Buffer.from(hash), { key, dsaEncoding: "ieee-p1363" }).toString("base64");
  return {
    hash,
    created: created.toISOString(),
    software,
    version: VERSION,
    signature,
    publicKey: publicKeyOf(signer),
  };
}

/** The result of verifying a package's signature. */
export type PackageSignature =
  | {
      readonly isValid: true;
      /** The signing time claimed by the signer. */
      readonly created: string;
      /** base64 SPKI DER; absent when a certificate signed. */
      readonly publicKey?: string;
      /** The archive node whose key this is; absent when the package proves none. */
      readonly nodeId?: string;
      /** The website whose certificate signed. */
      readonly domain?: string;
    }
  | { readonly isValid: false; readonly reason: string };

/**
 * Verifies the signature of an uploaded package. Timestamps from timestamping services are not verified.
 *
 * @param signed - `signedData` of `datapackage-digest.json`
 * @param description - the hash of `datapackage.json`, and its field `signer`
 */
export function checkPackage(
  signed: unknown,
  description: { readonly hash: string; readonly signer: unknown },
): PackageSignature {
  if (!Value.Check(SignedDataSchema, signed)) return invalid("its signature does not have the documented form");
  if (signed.hash !== description.hash) return invalid("datapackage.json was changed after it was signed");
  const { created, publicKey } = signed;
  if (publicKey === undefined) return checkDomain(signed);
  const key = publicKeyIn(publicKey);
  if (key === undefined) return invalid("its public key cannot be read");
  if (!isSignatureOf(signed, key, "ieee-p1363")) return invalid("its signature is not that of its public key");
  const nodeId = nodeIdIn(description.signer, publicKey, created);
  return { isValid: true, created, publicKey, ...(nodeId === undefined ? {} : { nodeId }) };
}

function invalid(reason: string): PackageSignature {
  return { isValid: false, reason };
}

function publicKeyIn(text: string): KeyObject | undefined {
  try {
    const key = createPublicKey({ key: Buffer.from(text, "base64"), format: "der", type: "spki" });
    return key.asymmetricKeyType === "ec" ? key : undefined;
  } catch {
    return undefined;
  }
}

function isSignatureOf({ hash, signature }: SignedData, key: KeyObject, dsaEncoding: "der" | "ieee-p1363"): boolean {
  try {
    return verify("sha256", Buffer.from(hash), { key, dsaEncoding }, Buffer.from(signature, "base64"));
  } catch {
    // The key type does not support such signatures.
    return false;
  }
}

/** The service key's delegation must have been valid when the package was signed. */
function nodeIdIn(signer: unknown, publicKey: string, created: string): string | undefined {
  if (!Value.Check(PackageOwnerSchema, signer) || signer.public_key !== publicKey) return undefined;
  const checked = checkDelegation(signer.delegation);
  if ("refused" in checked) return undefined;
  const { delegation, serviceKey } = checked;
  const atMs = Date.parse(created);
  const isInTime = atMs >= delegation.not_before && atMs <= delegation.not_after;
  const isOwn = isSignedBy(DOMAINS.packageKey, { public_key: publicKey }, signer.sig, serviceKey);
  return isInTime && isOwn ? delegation.node_id : undefined;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** Maximum chain length. */
const MAX_CERTIFICATES = 8;

function checkDomain(signed: SignedData): PackageSignature {
  const { domain = "", domainCert = "", created } = signed;
  try {
    const texts = (domainCert.match(CERTIFICATE) ?? []).slice(0, MAX_CERTIFICATES);
    const chain = texts.map((pem) => new X509Certificate(pem));
    const [leaf] = chain;
    if (leaf === undefined) return invalid("it has neither a public key nor a certificate");
    if (!isSignatureOf(signed, leaf.publicKey, "der")) return invalid("its signature is not that of its certificate");
    if (domain === "" || leaf.checkHost(domain) === undefined) return invalid("its certificate is for another domain");
    const refused = whyUntrusted(chain, Date.parse(created));
    return refused === undefined ? { isValid: true, created, domain } : invalid(refused);
  } catch {
    return invalid("its certificates cannot be read");
  }
}

/** @returns why the first certificate is untrusted; `undefined` if it chains to a public root CA */
function whyUntrusted(chain: readonly X509Certificate[], atMs: number): string | undefined {
  for (const [index, certificate] of chain.entries()) {
    if (!(atMs >= certificate.validFromDate.getTime() && atMs <= certificate.validToDate.getTime())) {
      return "a certificate was not valid when the package was signed";
    }
    if (isFromRoot(certificate)) return undefined;
    const next = chain[index + 1];
    const isIssued = next?.ca === true && certificate.checkIssued(next) && certificate.verify(next.publicKey);
    if (!isIssued) break;
  }
  return "no public authority vouches for its certificate";
}

function isFromRoot(certificate: X509Certificate): boolean {
  return rootCertificates.some((pem) => {
    const root = new X509Certificate(pem);
    return certificate.checkIssued(root) && certificate.verify(root.publicKey);
  });
}
