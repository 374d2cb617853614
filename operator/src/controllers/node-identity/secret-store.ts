/**
 * Secrets with keys, read from the API server only when they changed: the cache holds their metadata alone, so that
 * private keys are in memory only while they are in use.
 */
import { FIELD_MANAGERS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { LastResponses } from "@archivestream/kube-runtime/client/last-responses.ts";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { SECRET_LAG_MS } from "./ensure-secret.ts";
import type { SecretStore } from "./reconciler.ts";

type LiveSecret = SecretObject & KubeObject;

export function secretStore(
  client: KubeClient,
  clock: Clock,
  cachedMetadata: SecretStore["cachedMetadata"],
): SecretStore {
  const { Secret } = RESOURCES;
  const lastSeen = new LastResponses<undefined>(clock, SECRET_LAG_MS);
  const cachedVersion = (key: ObjectKey) => cachedMetadata(key)?.resourceVersion;
  const remember = (key: ObjectKey, version: string | undefined) =>
    lastSeen.put(keyText(key), { version, cached: cachedVersion(key), note: undefined });
  const remembered = (secret: LiveSecret) => {
    const { namespace = "", name, resourceVersion } = secret.metadata;
    remember({ namespace, name }, resourceVersion);
    return secret;
  };
  const patch = async (secret: Pick<SecretObject, "metadata">, body: object, signal: AbortSignal) => {
    const { name, namespace = "", uid, resourceVersion } = secret.metadata;
    // Conditional on the version read: if the Secret has changed, the write fails with CONFLICT and is retried after a
    // new read.
    const conditional = { metadata: { uid, resourceVersion }, ...body };
    const options = { contentType: "application/merge-patch+json", fieldManager: FIELD_MANAGERS.node } as const;
    return remembered(
      await client.patch<LiveSecret>({ resource: Secret, key: { namespace, name } }, conditional, options, signal),
    );
  };
  return {
    read: async (key: ObjectKey, signal) => {
      const secret = await client.get<LiveSecret>(Secret, key, signal);
      remember(key, secret?.metadata.resourceVersion);
      return secret;
    },
    create: async (secret, signal) => {
      try {
        return remembered(await client.create(Secret, secret as LiveSecret, signal));
      } catch (error) {
        if (error instanceof KubeError && error.code === "ALREADY_EXISTS") return "exists";
        throw error;
      }
    },
    replaceData: async (secret, data, signal) => patch(secret, { data }, signal),
    patchMetadata: async ({ metadata }, changes, signal) => {
      const { uid, resourceVersion } = metadata;
      await patch({ metadata }, { metadata: { ...changes, uid, resourceVersion } }, signal);
    },
    cachedMetadata,
    freshness: (key) => lastSeen.compare(keyText(key), cachedVersion(key)).shown,
    forget: (key) => lastSeen.forget(keyText(key)),
  };
}
