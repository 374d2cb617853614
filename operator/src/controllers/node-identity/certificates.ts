/** X.509 certificates of the operator: its own CA, what that CA signs, and the nodes' self-signed ones. ECDSA P-256. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import {
  authorityKeyExtension,
  EXTENSIONS,
  type Extension,
  generateKeys,
  hostsExtension,
  type KeyAndCertificate,
  nameOf,
  nodeExtensions,
  type Signer,
  selfSigned,
  signCertificate,
  subjectOf,
} from "@archivestream/node/x509";

export type { KeyAndCertificate };

export interface Period {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** `ub-common-name` of RFC 5280. Clients verify longer hosts against the DNS names. */
const COMMON_NAME_MAX = 64;
/** Certificates are backdated by this much, in case client clocks are behind. */
const CLOCK_SLACK_MS = 5 * 60_000;

/** From a little before `now`, for `lifetimeMs`. */
export function periodFrom(now: Date, lifetimeMs: number): Period {
  return { notBefore: new Date(now.getTime() - CLOCK_SLACK_MS), notAfter: new Date(now.getTime() + lifetimeMs) };
}

/**
 * The period in which a certificate or delegation is used. It is replaced when the current time is outside this period.
 */
export interface RenewalPeriod {
  readonly notBefore: Date;
  readonly renewAfter: Date;
}

/** True when it is old, or was made by a clock that ran ahead. */
export function isDue(dated: RenewalPeriod, now: Date): boolean {
  return dated.renewAfter <= now || isNotYetValid(dated, now);
}

/**
 * Whether the certificate was issued while the clock was ahead. Clients with a correct clock reject it until it becomes
 * valid.
 */
export function isNotYetValid({ notBefore }: Pick<Period, "notBefore">, now: Date): boolean {
  return notBefore > now;
}

/** Whether clients accept the certificate for each of these names and IP addresses. */
export function coversHosts(hosts: readonly string[], pem: string): boolean {
  const certificate = new X509Certificate(pem);
  return hosts.every(
    (host) => (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined,
  );
}

/** When a certificate or delegation is renewed: at two thirds of its lifetime. */
export function renewAt({ notBefore, notAfter }: Period): Date {
  return new Date(notBefore.getTime() + ((notAfter.getTime() - notBefore.getTime()) * 2) / 3);
}

/** @throws {Error} `pem` is not a certificate */
export function certificatePeriod(pem: string | X509Certificate): Period & { readonly serial: string } {
  const certificate = typeof pem === "string" ? new X509Certificate(pem) : pem;
  return {
    notBefore: new Date(certificate.validFrom),
    notAfter: new Date(certificate.validTo),
    serial: certificate.serialNumber.toLowerCase(),
  };
}

/** The operator's CA, which may sign only leaf certificates. */
export function makeAuthority(commonName: string, period: Period): KeyAndCertificate {
  return selfSigned(commonName, period, [EXTENSIONS.authority, EXTENSIONS.signsOnlyCertificates]);
}

/** The `federation` port's certificate. */
export function makeNodeCertificate(nodeID: string, hosts: readonly string[], period: Period): KeyAndCertificate {
  return selfSigned(nodeID, period, nodeExtensions(hosts));
}

/** Server certificate of a node's admin port, for every pod the node can have. */
export function issueServer(
  authority: KeyAndCertificate,
  dnsNames: readonly string[],
  period: Period,
): KeyAndCertificate {
  return issue(authority, dnsNames[0] ?? "", period, [EXTENSIONS.server, hostsExtension(dnsNames)]);
}

export function issueClient(authority: KeyAndCertificate, commonName: string, period: Period): KeyAndCertificate {
  return issue(authority, commonName, period, [EXTENSIONS.client]);
}

function issue(
  authority: KeyAndCertificate,
  commonName: string,
  period: Period,
  extensions: readonly Extension[],
): KeyAndCertificate {
  const { key, spki } = generateKeys();
  const issuer = issuerOf(authority);
  const content = {
    subject: nameOf(commonName.slice(0, COMMON_NAME_MAX)),
    spki,
    ...period,
    extensions: [EXTENSIONS.noAuthority, EXTENSIONS.signs, issuer.keyExtension, ...extensions],
  };
  return { key, certificate: signCertificate(content, issuer) };
}

interface Issuer extends Signer {
  readonly keyExtension: Extension;
}

/** The same for every certificate of an authority, which signs thousands in a row. */
const issuers = new WeakMap<KeyAndCertificate, Issuer>();

function issuerOf(authority: KeyAndCertificate): Issuer {
  const known = issuers.get(authority) ?? readIssuer(authority);
  issuers.set(authority, known);
  return known;
}

function readIssuer(authority: KeyAndCertificate): Issuer {
  const certificate = new X509Certificate(authority.certificate);
  return {
    name: subjectOf(certificate.raw),
    privateKey: createPrivateKey(authority.key),
    keyExtension: authorityKeyExtension(certificate.publicKey.export({ type: "spki", format: "der" })),
  };
}
