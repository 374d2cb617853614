/**
 * Server-side apply that writes only when something would change.
 *
 * In some cases the API server gives an object a new resourceVersion although an apply changes nothing
 * (kubernetes#119304, #131175). A program that watches what it writes would then loop forever. So the digest of the
 * applied document is kept on the object, and an apply is sent only when the digest differs, or when a field of the
 * document has a different value in the live object.
 */
import { KubeError } from "./api-errors.ts";
import type { KubeClient } from "./client.ts";
import type { Clock } from "./clock.ts";
import { documentDigest } from "./digest.ts";
import { firstDrift } from "./drift.ts";
import { type CacheState, LastResponses } from "./last-responses.ts";
import type { KubeMetrics } from "./metrics.ts";
import { apiVersionOf, type KubeObject, keyOf, keyText, type ObjectKey, type ResourceType } from "./objects.ts";

export const APPLIED_HASH_ANNOTATION = "archivestream.io/applied-hash";

/** A cache's view of an object. `metadataOnly` caches cannot show drift. */
export interface CachedObject {
  readonly object: KubeObject | undefined;
  readonly metadataOnly: boolean;
}

export interface ApplyOptions {
  readonly fieldManager: string;
  /** Apply only to the object with this uid; a different one of the same name results in `CONFLICT`. */
  readonly uid?: string | undefined;
  /** Take fields from other managers; default true. If false, their fields cause `FIELD_CONFLICT`. */
  readonly force?: boolean;
}

export interface ApplyResult {
  /** `left`: another manager changed the object, and `drifted` decided to keep that change. */
  readonly outcome: "changed" | "noop" | "left";
  /** The object as last seen or as returned by the server. */
  readonly object: KubeObject | undefined;
}

/** @throws {KubeError} `FIELD_CONFLICT` names field and manager; `INVALID` what the server refused */
export type Apply = (object: KubeObject, options: ApplyOptions, signal: AbortSignal) => Promise<ApplyResult>;

export interface ApplyDeps {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly metrics: KubeMetrics;
  /** The resource type of an object. @throws for unknown kinds */
  readonly resourceOf: (object: KubeObject) => ResourceType;
  /** The cached object; `undefined` if its kind has no cache, in which case it is read from the server. */
  readonly cached: (resource: ResourceType, key: ObjectKey) => CachedObject | undefined;
  /** Called for a field that another manager changed since our last write. @returns whether to keep that change */
  readonly drifted?: (object: KubeObject, field: string) => boolean;
}

interface Target {
  readonly resource: ResourceType;
  readonly key: ObjectKey;
  readonly id: string;
  readonly digest: string;
}

/** The digest of the document that each object last matched, after a write or a comparison. */
type Verified = LastResponses<string>;

interface Lookup {
  readonly target: Target;
  readonly object: KubeObject;
  readonly cached: CachedObject | undefined;
  /** The state of the cache relative to the API server's last response, and the digest recorded then. */
  readonly last: { readonly shown: CacheState; readonly note: string | undefined };
}

export function createApply(deps: ApplyDeps): Apply {
  const verified: Verified = new LastResponses(deps.clock);
  return async (object, options, signal) => {
    const target = targetOf(deps, object, options);
    const cached = deps.cached(target.resource, target.key);
    const last = verified.compare(target.id, cached?.object?.metadata.resourceVersion);
    const lookup = { target, object, cached, last };
    const done = fromMemory(lookup) ?? (await fromLive(deps, verified, lookup, signal));
    if (done !== undefined) {
      deps.metrics.applied(target.resource.kind, done.outcome);
      return done;
    }
    const written = await send(deps, object, { ...target, options }, signal);
    remember(verified, lookup, written);
    deps.metrics.applied(target.resource.kind, "changed");
    return { outcome: "changed", object: written };
  };
}

/** The result if no comparison is needed: the cache lags behind our own write, or still shows the verified version. */
function fromMemory({ target, cached, last }: Lookup): ApplyResult | undefined {
  if (cached?.object === undefined || last.shown === "changed" || last.note !== target.digest) return undefined;
  return { outcome: "noop", object: cached.object };
}

/** The result if the live object already matches the document. */
async function fromLive(
  deps: ApplyDeps,
  verified: Verified,
  lookup: Lookup,
  signal: AbortSignal,
): Promise<ApplyResult | undefined> {
  const { target, cached, object, last } = lookup;
  // A different document was written since, and the cache does not show it yet. The cache may still show this document.
  if (last.shown === "lagging" && last.note !== target.digest) return undefined;
  // An object that we wrote is missing from the cache: either the cache lags, or it was deleted. Only the API server
  // knows.
  const missing = cached !== undefined && cached.object === undefined;
  if (missing && last.shown !== "lagging") return undefined;
  const isShown = !missing && cached?.metadataOnly === false;
  const live = isShown ? cached.object : await deps.client.get(target.resource, target.key, signal);
  if (live === undefined) return undefined;
  const isMarked = live.metadata.annotations?.[APPLIED_HASH_ANNOTATION] === target.digest;
  // An object without this document's hash annotation holds another of our documents, unless this one was written last,
  // in which case the annotation was removed.
  if (!isMarked && last.note !== target.digest) return undefined;
  const drift = classifyDrift(deps, { object, live, isMarked });
  if (drift === "repair") return undefined;
  if (drift === "leave") return { outcome: "left", object: live };
  remember(verified, lookup, live);
  return { outcome: "noop", object: live };
}

/**
 * Decides what to do about fields that others changed. The object is applied if any of them must be corrected, even if
 * another is to be kept.
 */
function classifyDrift(
  deps: ApplyDeps,
  at: { readonly object: KubeObject; readonly live: KubeObject; readonly isMarked: boolean },
): "none" | "repair" | "leave" {
  const mark = `metadata.annotations.${APPLIED_HASH_ANNOTATION}`;
  const left = new Set<string>();
  for (;;) {
    const field = firstDrift(at.object, at.live, "", left) ?? (at.isMarked || left.has(mark) ? undefined : mark);
    if (field === undefined) return left.size === 0 ? "none" : "leave";
    if (deps.drifted?.(at.live, field) !== true) return "repair";
    left.add(field);
  }
}

function remember(verified: Verified, { target, cached }: Lookup, { metadata }: KubeObject): void {
  const shown = cached?.object?.metadata.resourceVersion;
  verified.put(target.id, { version: metadata.resourceVersion, cached: shown, note: target.digest });
}

function targetOf(deps: ApplyDeps, object: KubeObject, options: ApplyOptions): Target {
  const resource = deps.resourceOf(object);
  const key = keyOf(object);
  const id = `${apiVersionOf(resource)}/${resource.kind}/${keyText(key)}`;
  // The manager is part of the digest: one object may be applied in parts by several.
  return { resource, key, id, digest: documentDigest({ fieldManager: options.fieldManager, object }) };
}

async function send(
  deps: ApplyDeps,
  object: KubeObject,
  target: Target & { readonly options: ApplyOptions },
  signal: AbortSignal,
): Promise<KubeObject> {
  const { uid, fieldManager, force = true } = target.options;
  const annotations = { ...object.metadata.annotations, [APPLIED_HASH_ANNOTATION]: target.digest };
  const metadata = { ...object.metadata, annotations, ...(uid === undefined ? {} : { uid }) };
  try {
    return await deps.client.patch(
      target,
      { ...object, metadata },
      { contentType: "application/apply-patch+yaml", fieldManager, force },
      signal,
    );
  } catch (error) {
    if (error instanceof KubeError && error.code === "FIELD_CONFLICT") {
      deps.metrics.applied(target.resource.kind, "conflict");
    }
    throw error;
  }
}
