/**
 * Writes the status of an object only when its meaning changed, and at most once a second for each object.
 *
 * Times of transitions and of probes do not count as a change of meaning. A change of the `Ready` condition is written
 * immediately.
 */
import type { KubeClient } from "./client.ts";
import type { Clock } from "./clock.ts";
import { documentDigest } from "./digest.ts";
import { LastResponses } from "./last-responses.ts";
import type { KubeMetrics } from "./metrics.ts";
import { apiVersionOf, type KubeObject, keyOf, type ResourceType } from "./objects.ts";

export interface StatusWriterDeps {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly metrics: KubeMetrics;
  readonly resource: ResourceType;
  readonly fieldManager: string;
  /** Fields besides the conditions' times whose change alone is not worth a write. */
  readonly maskedFields?: readonly string[];
  /** Shortest time between two writes of one object, milliseconds; default 1 s. */
  readonly minIntervalMs?: number;
}

export type StatusWrite<S = object> =
  | { readonly outcome: "unchanged" }
  /** `before`: the previous status, even if the cache did not show it yet. */
  | { readonly outcome: "written"; readonly before: S | undefined }
  /** Too soon after the last write: retry after `delayMs` with the status at that time. */
  | { readonly outcome: "deferred"; readonly delayMs: number };

/**
 * `object` as cached, with its live status. @throws {KubeError} `CONFLICT` if the object was replaced in the meantime
 */
export type WriteStatus<T extends KubeObject, S> = (
  object: T,
  status: S,
  signal: AbortSignal,
) => Promise<StatusWrite<S>>;

const MASKED = ["lastTransitionTime", "lastProbeTime", "lastHeartbeatTime", "lastUpdateTime"];
const MIN_INTERVAL_MS = 1_000;

interface Written {
  readonly digest: string;
  /**
   * Digest of the status as the server stored it. The server may drop fields or add defaults, which is no reason to
   * write again.
   */
  readonly answered: string;
  readonly ready: string | undefined;
  readonly atMs: number;
}

/** A request that failed may have been stored all the same, so the next status is written in any case. */
const UNCERTAIN: Written = { digest: "", answered: "", ready: undefined, atMs: -Infinity };

export function createStatusWriter<T extends KubeObject & { readonly status?: S | undefined }, S extends object>(
  deps: StatusWriterDeps,
): WriteStatus<T, S> {
  const masked = new Set([...MASKED, ...(deps.maskedFields ?? [])]);
  const digest = (status: unknown) => documentDigest(maskFields(status ?? {}, masked));
  const responses = new LastResponses<Written>(deps.clock);
  /** The status written while the cache showed this exact object. Kept only as long as the cache lags. */
  const unseen = new WeakMap<T, S>();
  deps.metrics.statusWritten(deps.resource.kind, 0);

  return async (object, status, signal) => {
    const uid = object.metadata.uid ?? "";
    const { shown, note: last } = responses.compare(uid, object.metadata.resourceVersion);
    const next = digest(status);
    const live = shown === "changed" ? digest(object.status) : last?.answered;
    if (isSame(next, live, last)) return { outcome: "unchanged" };
    const ready = readyStatus(status);
    const delayMs = (last?.atMs ?? -Infinity) + (deps.minIntervalMs ?? MIN_INTERVAL_MS) - deps.clock.monotonicMs();
    if (delayMs > 0 && ready === last?.ready) return { outcome: "deferred", delayMs };
    const cached = object.metadata.resourceVersion;
    const response = await sendStatus(deps, object, status, signal).catch((error: unknown) => {
      responses.put(uid, { version: undefined, cached, note: UNCERTAIN });
      throw error;
    });
    const answered = digest(response.status);
    responses.put(uid, {
      version: response.metadata.resourceVersion,
      cached,
      note: { digest: next, answered, ready, atMs: deps.clock.monotonicMs() },
    });
    deps.metrics.statusWritten(deps.resource.kind);
    const before = unseen.get(object) ?? object.status;
    unseen.set(object, status);
    return { outcome: "written", before };
  };
}

/**
 * The cache alone is no evidence after a write: it may show the write before the last one. The last one would then
 * stay, because a change of the status triggers no reconcile.
 *
 * @param live - digest of the object's current status, as far as it is known
 */
function isSame(next: string, live: string | undefined, last: Written | undefined): boolean {
  if (last === undefined) return next === live;
  return (next === last.digest || next === last.answered) && (live === next || live === last.answered);
}

async function sendStatus(
  deps: StatusWriterDeps,
  object: KubeObject,
  status: object,
  signal: AbortSignal,
): Promise<KubeObject & { readonly status?: unknown }> {
  const { name, namespace, uid } = object.metadata;
  const body = {
    apiVersion: apiVersionOf(deps.resource),
    kind: deps.resource.kind,
    metadata: { name, ...(namespace === undefined ? {} : { namespace }), ...(uid === undefined ? {} : { uid }) },
    status,
  };
  return deps.client.patch(
    { resource: deps.resource, key: keyOf(object) },
    body,
    {
      subresource: "status",
      contentType: "application/apply-patch+yaml",
      fieldManager: deps.fieldManager,
      force: true,
    },
    signal,
  );
}

function maskFields(value: unknown, masked: ReadonlySet<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => maskFields(item, masked));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name, field]) => !masked.has(name) && field !== undefined)
      .map(([name, field]) => [name, maskFields(field, masked)]),
  );
}

function readyStatus(status: object): string | undefined {
  const { conditions } = status as {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
  return conditions?.find((condition) => condition.type === "Ready")?.status;
}
