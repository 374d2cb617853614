/** Reads the user-provided certificate of `spec.tls` from its Secret, and validates it before any pod gets it. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { ArchiveNode } from "@archivestream/crds";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { KEY_FILES } from "@archivestream/node/contract";
import { childNames } from "../../cluster/names.ts";
import type { CertificateProblem } from "../../model/facts.ts";
import { decode, type SecretData } from "./identity-key.ts";
import type { IdentitySecretDeps } from "./identity-secret-store.ts";

export type UserCertificate =
  /** `spec.tls` names none: the operator generates one. */
  | { readonly state: "none" }
  /** `tls.key` and `tls.crt` of the Secret. */
  | { readonly state: "given"; readonly pair: SecretData }
  | { readonly state: "awaited"; readonly problem: CertificateProblem };

/** Name of the Secret in the node's namespace; undefined when the operator generates the certificate. */
export function certificateSecretName({ metadata, spec }: ArchiveNode): string | undefined {
  if (spec.tls?.certManager !== undefined) return childNames(metadata.name).certificate;
  return spec.tls?.secretRef?.name;
}

export async function readUserCertificate(
  { secrets }: IdentitySecretDeps,
  node: ArchiveNode,
  signal: AbortSignal,
): Promise<UserCertificate> {
  const name = certificateSecretName(node);
  if (name === undefined) return { state: "none" };
  const secret = await secrets.read({ namespace: node.metadata.namespace, name }, signal);
  if (secret === undefined)
    return { state: "awaited", problem: { reason: "SecretNotFound", message: notFoundMessage(node, name) } };
  return pairOf(name, secret);
}

function notFoundMessage({ metadata, spec }: ArchiveNode, name: string): string {
  if (spec.tls?.certManager !== undefined)
    return `Secret ${name} does not exist yet; cert-manager creates it: see kubectl describe certificate ${childNames(metadata.name).certificate}`;
  return `Secret ${name}, which spec.tls.secretRef names, does not exist; create it with type kubernetes.io/tls`;
}

function pairOf(name: string, { data = {} }: SecretObject): UserCertificate {
  const invalid = (problem: string): UserCertificate => {
    const message = `Secret ${name}: ${problem}; it must contain a PEM key and its certificate, as in a Secret of type kubernetes.io/tls`;
    return { state: "awaited", problem: { reason: "SecretInvalid", message } };
  };
  const { tlsKey, tlsCert } = KEY_FILES;
  try {
    const leaf = new X509Certificate(decode(data, tlsCert));
    if (!leaf.checkPrivateKey(createPrivateKey(decode(data, tlsKey))))
      return invalid(`${tlsCert} does not match the key in ${tlsKey}`);
  } catch {
    return invalid(`${tlsKey} or ${tlsCert} is missing or damaged`);
  }
  return { state: "given", pair: { [tlsKey]: data[tlsKey] ?? "", [tlsCert]: data[tlsCert] ?? "" } };
}
