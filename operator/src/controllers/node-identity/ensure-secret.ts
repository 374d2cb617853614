/** Ensures that one of a node's own Secrets has usable content. A create never overwrites an existing Secret. */
import type { ArchiveNode } from "@archivestream/crds";
import type { CacheState } from "@archivestream/kube-runtime/client/last-responses.ts";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { isOrphan } from "../../cluster/ownership.ts";
import { IdentityError } from "./errors.ts";
import type { SecretData } from "./identity-key.ts";
import type { IdentitySecretStore } from "./identity-secret-store.ts";
import { childSecret } from "./secrets.ts";

export interface EnsureDeps {
  readonly secrets: IdentitySecretStore & {
    /** Whether the Secret is unchanged since it was last read or written. If so, it is not reread until it is due. */
    freshness(key: ObjectKey): CacheState;
  };
}

/**
 * After this many milliseconds the cache is trusted, even if it lacks one of our Secrets. Watches deliver in tens of
 * milliseconds.
 */
export const SECRET_LAG_MS = 5_000;

interface SecretGenerator<S> {
  /** State of usable content; undefined when it has to be generated. */
  readonly inspect: (data: SecretData) => S | undefined;
  /** @param before - the existing, unusable content; keys that are not generated are kept */
  readonly make: (before?: SecretData) => SecretData;
}

/** The Secret with usable content: as found, renewed, or created. */
export async function ensureSecret<S>(
  deps: EnsureDeps,
  node: ArchiveNode,
  name: string,
  signal: AbortSignal,
  generator: SecretGenerator<S>,
): Promise<{ readonly secret: SecretObject; readonly state: S | undefined }> {
  const key = { namespace: node.metadata.namespace, name };
  // An uncached Secret rarely exists. If a user created it without our labels, the create reports a conflict.
  const isCached = deps.secrets.cachedMetadata(key) !== undefined;
  let found = isCached || deps.secrets.freshness(key) === "lagging" ? await deps.secrets.read(key, signal) : undefined;
  if (found === undefined) {
    const created = await deps.secrets.create(childSecret(node, name, generator.make()), signal);
    if (created !== "exists") return { secret: created, state: undefined };
    found = await deps.secrets.read(key, signal);
    if (found === undefined)
      throw new IdentityError("BAD_KEY", { secret: name, field: "", reason: "was deleted while it was being read" });
  }
  const state = generator.inspect(found.data ?? {});
  if (state !== undefined) {
    await adopt(deps, node, found, signal);
    return { secret: found, state };
  }
  return {
    secret: await deps.secrets.replaceData(found, generator.make(found.data ?? {}), signal),
    state: undefined,
  };
}

/** Adopt a Secret that was restored without its owner, so that it is deleted with the node. */
async function adopt(
  deps: EnsureDeps,
  node: ArchiveNode,
  { metadata }: SecretObject,
  signal: AbortSignal,
): Promise<void> {
  const { labels, ownerReferences } = childSecret(node, metadata.name, {}).metadata;
  if (!isOrphan(metadata, labels)) return;
  const others = metadata.ownerReferences ?? [];
  await deps.secrets.patchMetadata({ metadata }, { ownerReferences: [...others, ...(ownerReferences ?? [])] }, signal);
}
