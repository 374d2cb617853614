/**
 * The credentials of a node's pods: a service key, its delegation signed by the identity key, and a TLS certificate.
 * They are renewed at two thirds of their lifetime, and pods pick up new ones without a restart.
 */
import { createPublicKey, generateKeyPairSync, type KeyObject, X509Certificate } from "node:crypto";
import {
  DELEGATION_LIFETIME_MS,
  DelegationSchema,
  endsOf,
  isRecovery,
  KEY_FILES,
  signDelegation,
  spkiOf,
} from "@archivestream/node/contract";
import { Value } from "typebox/value";
import { certificatePeriod, isDue, makeNodeCertificate, periodFrom, renewAt } from "./certificates.ts";
import {
  decode,
  encode,
  type Identity,
  movesText,
  privatePem,
  readPrivateKey,
  type SecretData,
} from "./identity-key.ts";

export interface ServiceKeysState {
  /** Applies to what the operator renews: everything except a user-provided certificate. */
  readonly notBefore: Date;
  readonly renewAfter: Date;
  readonly certificate: {
    readonly notAfter: Date;
    readonly renewAfter: Date;
    /** Hexadecimal. */
    readonly serial: string;
  };
  readonly isOwnCertificate: boolean;
}

export function makeServiceKeys(identity: Identity, hosts: readonly string[], now: Date): SecretData {
  const { privateKey } = generateKeyPairSync("ed25519");
  return {
    [KEY_FILES.serviceKey]: encode(privatePem(privateKey)),
    ...delegationFiles(identity, privateKey, now),
    ...makeTlsPair(identity, hosts, now),
  };
}

/**
 * What changes when the old identity has signed for the new one. Service key and certificate stay until they are due
 * themselves, so that peer sessions survive.
 *
 * @returns undefined when the keys are not those of the previous identity, are due, or may be compromised
 */
export function keysAfterSuccession(
  secret: string,
  before: SecretData,
  identity: Identity,
  now: Date,
): SecretData | undefined {
  const last = identity.moves.at(-1);
  if (last === undefined || isRecovery(last)) return undefined;
  const found = inspectServiceKeys(secret, before, { ...identity, nodeID: endsOf(last).old });
  if (found === "unusable" || isDue(found, now)) return undefined;
  return delegationFiles(identity, readPrivateKey(secret, before, KEY_FILES.serviceKey), now);
}

function delegationFiles(identity: Identity, serviceKey: KeyObject, now: Date): SecretData {
  const period = periodFrom(now, DELEGATION_LIFETIME_MS);
  const times = { notBefore: period.notBefore.getTime(), notAfter: period.notAfter.getTime() };
  const delegation = signDelegation(identity.key, createPublicKey(serviceKey), times, identity.recoveryKey);
  return {
    [KEY_FILES.delegation]: encode(`${JSON.stringify(delegation)}\n`),
    // Pods send the chain of identity moves to their peers.
    ...(identity.moves.length === 0 ? {} : { [KEY_FILES.succession]: encode(movesText(identity.moves)) }),
  };
}

/** A self-signed certificate with the maximum lifetime of a delegation. */
export function makeTlsPair(identity: Identity, hosts: readonly string[], now: Date): SecretData {
  const tls = makeNodeCertificate(identity.nodeID, hosts, periodFrom(now, DELEGATION_LIFETIME_MS));
  return { [KEY_FILES.tlsKey]: encode(tls.key), [KEY_FILES.tlsCert]: encode(tls.certificate) };
}

/** State of a keys Secret, or why it must be regenerated. */
export function inspectServiceKeys(
  secret: string,
  data: SecretData,
  identity: Pick<Identity, "nodeID">,
): ServiceKeysState | "unusable" {
  if (data[KEY_FILES.serviceKey] === undefined) return "unusable";
  try {
    const serviceKey = spkiOf(createPublicKey(readPrivateKey(secret, data, KEY_FILES.serviceKey))).toString(
      "base64url",
    );
    const { delegation } = Value.Parse(DelegationSchema, JSON.parse(decode(data, KEY_FILES.delegation)));
    if (delegation.node_id !== identity.nodeID || delegation.spki !== serviceKey) return "unusable";
    readPrivateKey(secret, data, KEY_FILES.tlsKey);
    const parsed = new X509Certificate(decode(data, KEY_FILES.tlsCert));
    const certificate = certificatePeriod(parsed);
    const delegated = { notBefore: new Date(delegation.not_before), notAfter: new Date(delegation.not_after) };
    const isOwnCertificate = isOperatorIssued(parsed);
    return {
      notBefore: isOwnCertificate ? later(certificate.notBefore, delegated.notBefore) : delegated.notBefore,
      renewAfter: isOwnCertificate ? earlier(renewAt(certificate), renewAt(delegated)) : renewAt(delegated),
      certificate: { notAfter: certificate.notAfter, renewAfter: renewAt(certificate), serial: certificate.serial },
      isOwnCertificate,
    };
  } catch {
    // Keys that the operator generated are regenerated on any error.
    return "unusable";
  }
}

/** Self-signed for a node id: this one, or the one that the node had before. */
function isOperatorIssued({ subject, issuer }: X509Certificate): boolean {
  return /^CN=[0-9a-f]{64}$/.test(subject) && issuer === subject;
}

function earlier(a: Date, b: Date): Date {
  return a < b ? a : b;
}

function later(a: Date, b: Date): Date {
  return a < b ? b : a;
}
