/** Which keys the Secret of a bucket needs, depending on its provider and on the identity of the pods. Pure. */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import { KEY_NAMES, type KeyNames, keyName } from "@archivestream/node/contract";
import type { ObservedState } from "../observed.ts";

export type Provider = "S3" | "Azure";

/** One of these sets must be complete. */
export const LOGIN_KEYS: Readonly<Record<Provider, readonly (readonly string[])[]>> = {
  S3: [["access-key-id", "secret-access-key"]],
  Azure: [["account-key"], ["sas-token"]],
};

/**
 * Without keys, the pods use their role or workload identity. Only the pods know whether the cluster assigns one to a
 * ServiceAccount of the user.
 */
export function mayHaveRole({ podTemplate = {} }: ArchiveNodeSpec, provider: Provider): boolean {
  const identity = provider === "Azure" ? podTemplate.azureIdentity : podTemplate.webIdentity;
  return identity !== undefined || podTemplate.serviceAccountName !== undefined;
}

/** By the name of a Secret. It has no entry while it is missing, or has no id of an access key. */
export type KeyNamesOfSecrets = Readonly<Record<string, KeyNames>>;

/** @param data - of a Secret, in base64 */
export function keyNamesIn(data: Readonly<Record<string, string>> | undefined): KeyNames | undefined {
  return KEY_NAMES.find(
    (names) =>
      Buffer.from(data?.[keyName("access-key-id", names)] ?? "", "base64")
        .toString()
        .trim() !== "",
  );
}

/**
 * The Secrets whose keys the pods mount from the names of AWS. Mounting both sets from every Secret would restart all
 * existing archives. A Secret without keys stays mounted as it is, so that deleting and recreating it restarts no pod.
 */
export function awsSecretsOf(
  found: KeyNamesOfSecrets,
  { statefulSet }: Pick<ObservedState, "statefulSet">,
): readonly string[] {
  const mounted = Object.fromEntries((statefulSet?.awsSecrets ?? []).map((name) => [name, "aws"]));
  return Object.entries({ ...mounted, ...found }).flatMap(([name, names]) => (names === "aws" ? name : []));
}
