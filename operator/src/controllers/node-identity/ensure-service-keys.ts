/**
 * Maintains Secret `<n>-keys`: service key, delegation, sealing keys, and the federation port's certificate, which is the
 * operator's own or the one that `spec.tls` names. Pods pick up changes without a restart.
 */
import type { ArchiveNode } from "@archivestream/crds";
import { KEY_FILES, sealingKeysText } from "@archivestream/node/contract";
import { childNames, serviceHosts } from "../../cluster/names.ts";
import type { CertificateFact } from "../../model/facts.ts";
import { wholeSeconds } from "../../model/kstatus.ts";
import { coversHosts, isDue } from "./certificates.ts";
import { type EnsureDeps, ensureSecret } from "./ensure-secret.ts";
import { IdentityError } from "./errors.ts";
import { decode, encode, type Identity, type SecretData } from "./identity-key.ts";
import {
  inspectServiceKeys,
  keysAfterSuccession,
  makeServiceKeys,
  makeTlsPair,
  type ServiceKeysState,
} from "./service-keys.ts";
import { certificateSecretName, readUserCertificate, type UserCertificate } from "./user-certificate.ts";

export interface ServiceKeysDeps extends EnsureDeps {
  /** Host names and IP addresses that a load balancer assigned to the node's Service. */
  readonly balancerHosts: (node: ArchiveNode["metadata"]) => readonly string[];
  readonly now: () => Date;
}

export interface EnsuredKeys {
  readonly renewAfter: Date;
  readonly certificate: CertificateFact;
}

export async function ensureServiceKeys(
  deps: ServiceKeysDeps,
  node: ArchiveNode,
  identity: Identity,
  signal: AbortSignal,
): Promise<EnsuredKeys> {
  const name = childNames(node.metadata.name).keys;
  const given = await readUserCertificate(deps, node, signal);
  const { metadata } = node;
  const inCluster = [...serviceHosts(metadata.name, metadata.namespace), "localhost"];
  const hosts = [...inCluster, ...publicHosts(node, deps.balancerHosts(metadata))];
  const inspect = (data: SecretData) => {
    const found = inspectServiceKeys(name, data, identity);
    return found === "unusable" || isDue(found, deps.now()) ? undefined : found;
  };
  const served = (data: SecretData) => {
    const found = inspect(data);
    return found !== undefined && isServed({ given, hosts }, data, found) ? found : undefined;
  };
  const renewed = (before: SecretData): SecretData => {
    if (served(before) !== undefined) return {};
    const now = deps.now();
    // The service key stays when only the certificate changes, because sessions of peers depend on the key.
    if (inspect(before) !== undefined) return given.state === "given" ? given.pair : makeTlsPair(identity, hosts, now);
    const moved = keysAfterSuccession(name, before, identity, now);
    return { ...(moved ?? makeServiceKeys(identity, hosts, now)), ...pairToKeep(given, before, identity) };
  };
  const { secret, state } = await ensureSecret(deps, node, name, signal, {
    inspect: (data) => (isContainedIn(sealingFile(identity, data), data) ? served(data) : undefined),
    make: (before = {}) => ({ ...renewed(before), ...sealingFile(identity, before) }),
  });
  const keys = state ?? inspectServiceKeys(name, secret.data ?? {}, identity);
  if (keys === "unusable") {
    const reason = "was generated but cannot be read";
    throw new IdentityError("BAD_KEY", { secret: name, field: KEY_FILES.delegation, reason });
  }
  return { renewAfter: keys.renewAfter, certificate: certificateFact(node, keys, given) };
}

/** @param given - absent if the Secret of `spec.tls` was not checked */
export function certificateFact(node: ArchiveNode, keys: ServiceKeysState, given?: UserCertificate): CertificateFact {
  const { notAfter, renewAfter, serial } = keys.certificate;
  const source = certificateSecretName(node);
  return {
    notAfter: wholeSeconds(notAfter),
    renewAfter: wholeSeconds(renewAfter),
    serial,
    ...(source === undefined ? {} : { source }),
    ...(given?.state === "awaited" ? { problem: given.problem } : {}),
  };
}

/**
 * Whether the Secret already holds the certificate to serve. While the Secret that `spec.tls` names is missing or
 * damaged, the pods keep what they have.
 */
function isServed(
  { given, hosts }: { readonly given: UserCertificate; readonly hosts: readonly string[] },
  data: SecretData,
  { isOwnCertificate }: ServiceKeysState,
): boolean {
  if (given.state === "awaited") return true;
  if (given.state === "given") return isContainedIn(given.pair, data);
  return isOwnCertificate && coversHosts(hosts, decode(data, KEY_FILES.tlsCert));
}

function isContainedIn(one: SecretData, other: SecretData): boolean {
  return Object.entries(one).every(([file, value]) => other[file] === value);
}

/** Pods keep the keys that they had, because an identity that was recovered elsewhere does not have them. */
function sealingFile({ key, sealingKeys }: Identity, before: SecretData): SecretData {
  return { [KEY_FILES.sealingKeys]: encode(sealingKeysText(key, sealingKeys, decode(before, KEY_FILES.sealingKeys))) };
}

function pairToKeep(given: UserCertificate, before: SecretData, identity: Identity): SecretData {
  if (given.state === "given") return given.pair;
  const { tlsKey, tlsCert } = KEY_FILES;
  const key = before[tlsKey];
  const cert = before[tlsCert];
  if (given.state === "none" || key === undefined || cert === undefined) return {};
  const found = inspectServiceKeys("", before, identity);
  return found === "unusable" || found.isOwnCertificate ? {} : { [tlsKey]: key, [tlsCert]: cert };
}

/** Names under which clients outside the cluster reach the port. */
function publicHosts({ spec }: ArchiveNode, balancerHosts: readonly string[]): readonly string[] {
  const advertised = URL.parse(spec.endpoint?.advertised ?? "")?.hostname.replace(/^\[|\]$/g, "");
  return [...new Set([...(advertised === undefined || advertised === "" ? [] : [advertised]), ...balancerHosts])];
}
