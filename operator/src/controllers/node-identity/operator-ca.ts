/**
 * The operator's own CA. It signs the certificates of the pods' admin servers and the operator's client certificate,
 * and nothing else.
 *
 * A rotation overlaps: the Secret holds the current CA certificate and the one before it, pods trust both, and the old
 * one is removed when it has expired. For some days after a rotation the operator still presents a certificate that the
 * old CA signed, because a pod gets the new CA certificate only a minute later.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { ADMIN_CLIENT_NAME, KEY_FILES } from "@archivestream/node/contract";
import {
  certificatePeriod,
  isNotYetValid,
  issueClient,
  issueServer,
  type KeyAndCertificate,
  makeAuthority,
  periodFrom,
  type RenewalPeriod,
  renewAt,
} from "./certificates.ts";
import { decode, encode, type SecretData } from "./identity-key.ts";

/** Name of the Secret in the operator's namespace. */
export const AUTHORITY_SECRET = "archive-operator-ca";
/** Keys of that Secret. `bundle` is what pods and the operator trust. */
export const AUTHORITY_FILES = { key: "ca.key", certificate: "ca.crt", bundle: "bundle.crt" } as const;

const PEM_CERTIFICATES = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
const AUTHORITY_LIFETIME_MS = 5 * 365 * 24 * 3_600_000;
const SERVER_LIFETIME_MS = 90 * 24 * 3_600_000;
const CLIENT_LIFETIME_MS = 7 * 24 * 3_600_000;

/** The CA as it is used: its key, and everything to trust while rotations overlap. */
export interface OperatorAuthority extends KeyAndCertificate {
  readonly bundle: string;
}

export type DatedAuthority = OperatorAuthority & RenewalPeriod & { readonly notAfter: Date };

/** A CA that is or was trusted, with or without its key. */
export type KnownAuthority = Pick<OperatorAuthority, "certificate">;

/** A first CA, or the successor of `before` with both in the bundle. */
export function renewAuthority(before: KnownAuthority | undefined, now: Date): SecretData {
  const next = makeAuthority("archive-operator-ca", periodFrom(now, AUTHORITY_LIFETIME_MS));
  const kept = before !== undefined && certificatePeriod(before.certificate).notAfter > now ? before.certificate : "";
  return {
    [AUTHORITY_FILES.key]: encode(next.key),
    [AUTHORITY_FILES.certificate]: encode(next.certificate),
    [AUTHORITY_FILES.bundle]: encode(next.certificate + kept),
  };
}

/** @throws {Error} the Secret holds no CA that can sign and be trusted; every part is checked */
export function readAuthority(data: SecretData): DatedAuthority {
  const [key, certificate, bundle] = (["key", "certificate", "bundle"] as const).map((part) =>
    decode(data, AUTHORITY_FILES[part]),
  ) as [string, string, string];
  const period = certificatePeriod(certificate);
  if (!new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key)))
    throw new Error(`${AUTHORITY_FILES.key} is not the key of ${AUTHORITY_FILES.certificate}`);
  if (!bundle.includes(certificate)) throw new Error(`${AUTHORITY_FILES.bundle} lacks ${AUTHORITY_FILES.certificate}`);
  for (const [trusted] of bundle.matchAll(PEM_CERTIFICATES)) certificatePeriod(trusted);
  return {
    key,
    certificate,
    bundle,
    notBefore: period.notBefore,
    notAfter: period.notAfter,
    renewAfter: renewAt(period),
  };
}

/** The trust bundle that pods were given, if it is readable, even when the rest of the Secret is damaged. */
export function readKnownAuthority(data: SecretData): KnownAuthority | undefined {
  const certificate = decode(data, AUTHORITY_FILES.certificate);
  try {
    certificatePeriod(certificate);
    return { certificate };
  } catch {
    return undefined;
  }
}

/** Content of `<n>-admin-tls`. */
export function makeAdminTls(authority: OperatorAuthority, serverNames: readonly string[], now: Date): SecretData {
  const { key, certificate } = issueServer(authority, serverNames, periodFrom(now, SERVER_LIFETIME_MS));
  return {
    [KEY_FILES.tlsKey]: encode(key),
    [KEY_FILES.tlsCert]: encode(certificate),
    [KEY_FILES.adminCa]: encode(authority.bundle),
  };
}

/**
 * When `<n>-admin-tls` is due: at two thirds of its lifetime, or immediately if it lacks the current bundle or is not
 * valid yet.
 */
export function adminTlsRenewal(data: SecretData, authority: OperatorAuthority, now: Date): Date | "now" {
  try {
    if (decode(data, KEY_FILES.adminCa) !== authority.bundle) return "now";
    const period = certificatePeriod(decode(data, KEY_FILES.tlsCert));
    return isNotYetValid(period, now) ? "now" : renewAt(period);
  } catch {
    return "now";
  }
}

/** The operator's client certificate for pods. Short-lived and only in memory: each process issues its own. */
export function makeAdminClient(authority: OperatorAuthority, now: Date): KeyAndCertificate & RenewalPeriod {
  const period = periodFrom(now, CLIENT_LIFETIME_MS);
  return {
    ...issueClient(authority, ADMIN_CLIENT_NAME, period),
    notBefore: period.notBefore,
    renewAfter: renewAt(period),
  };
}
