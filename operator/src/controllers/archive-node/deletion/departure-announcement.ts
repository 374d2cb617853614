/**
 * Delays the deletion of an ArchiveNode with `spec.deletion.announce` until its peers are notified. Only such nodes get
 * the finalizer. It is removed when all peers are notified, when no pod can notify them, when the timeout expires, or
 * when the operator stops: see docs/internals/decisions/operator.md#deletion.
 */
import { type ArchiveNode, FINALIZERS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { pause } from "@archivestream/kube-runtime/client/clock.ts";
import { type KubeObject, keyOf, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { awaitAll } from "@archivestream/kube-runtime/runtime/await-all.ts";
import { DONE, type ReconcileResult, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { AdminDeparture } from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";

export interface DepartureAnnouncementDeps extends Pick<ControllerContext, "client" | "recordEvent" | "now"> {
  /** Asks a pod to notify the peers. Returns `"no-pod"` if no running pod can, and undefined if none responded. */
  readonly depart: (node: ObjectKey, signal: AbortSignal) => Promise<AdminDeparture | "no-pod" | undefined>;
}

type ReleaseDeps = DepartureAnnouncementDeps & Pick<ControllerContext, "archiveNodes" | "clock">;

interface AnnouncementOutcome {
  readonly type: "Normal" | "Warning";
  readonly reason: "DepartureAnnounced" | "DepartureNotAnnounced";
  readonly note: string;
}

/** Retry interval for peers that have not been notified yet. */
const RETRY_MS = 2_000;
const RELEASES_AT_ONCE = 32;
const CACHE_LAG_MS = 100;
const FINALIZER = FINALIZERS.announceDeparture;
/** Set by the API server for a foreground deletion, which terminates the node's pods immediately. */
const CHILDREN_FIRST = "foregroundDeletion";

/** Sets or removes the finalizer of a node that is not being deleted, according to its spec. */
export async function updateDepartureFinalizer(
  deps: DepartureAnnouncementDeps,
  node: ArchiveNode,
  signal: AbortSignal,
): Promise<void> {
  const { finalizers = [] } = node.metadata;
  const isWanted = node.spec.deletion?.announce !== undefined;
  if (isWanted === finalizers.includes(FINALIZER)) return;
  await setFinalizers(
    deps,
    node,
    isWanted ? [...finalizers, FINALIZER] : finalizers.filter((one) => one !== FINALIZER),
    signal,
  );
}

/** For a node that is being deleted. */
export async function announceDeparture(
  deps: DepartureAnnouncementDeps,
  node: ArchiveNode,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  const { finalizers = [], deletionTimestamp = "" } = node.metadata;
  if (!finalizers.includes(FINALIZER)) return DONE;
  const announce = node.spec.deletion?.announce ?? "0s";
  const leftMs = Date.parse(deletionTimestamp) + durationMs(announce) - deps.now().getTime();
  const departure = leftMs > 0 ? await deps.depart(node.metadata, signal) : undefined;
  const outcome = outcomeOf({ departure, leftMs, announce, childrenFirst: finalizers.includes(CHILDREN_FIRST) });
  if (outcome === undefined) return requeueAfter(Math.min(RETRY_MS, leftMs));
  const others = finalizers.filter((one) => one !== FINALIZER);
  // The cache may still show a deleted node while its pods terminate, and this Event would contradict the earlier one.
  if (await setFinalizers(deps, node, others, signal))
    await deps.recordEvent(node as ArchiveNode & KubeObject, { ...outcome, action: "AnnounceDeparture" }, signal);
  return DONE;
}

/**
 * For an operator that stops. It may not come back, and its finalizers would then block the deletion of namespaces. The next
 * leader sets them again.
 */
export async function releaseDepartureFinalizers(
  deps: ReleaseDeps,
  nodes: readonly ArchiveNode[],
  signal: AbortSignal,
): Promise<void> {
  // The cache may not show a finalizer that was just set.
  const mayHaveOne = ({ spec, metadata }: ArchiveNode) =>
    spec.deletion?.announce !== undefined || metadata.finalizers?.includes(FINALIZER) === true;
  const keys = nodes.filter(mayHaveOne).map(keyOf).values();
  const errors: unknown[] = [];
  const work = async () => {
    for (const key of keys) {
      signal.throwIfAborted();
      await release(deps, key, signal).catch((error: unknown) => errors.push(error));
    }
  };
  await awaitAll(Array.from({ length: RELEASES_AT_ONCE }, work));
  if (errors.length > 0) throw errors[0];
}

/** Also patches a node whose cached copy has no finalizer: a conflict shows that the copy is stale. */
async function release(deps: ReleaseDeps, key: ObjectKey, signal: AbortSignal): Promise<void> {
  const node = deps.archiveNodes.get(key);
  if (node === undefined) return;
  const { finalizers = [], deletionTimestamp } = node.metadata;
  const others = finalizers.filter((one) => one !== FINALIZER);
  try {
    if (!(await setFinalizers(deps, node, others, signal))) return;
  } catch (error) {
    if (!(error instanceof KubeError) || error.code !== "CONFLICT") throw error;
    await pause(deps.clock, CACHE_LAG_MS, signal);
    return release(deps, key, signal);
  }
  if (deletionTimestamp === undefined || !finalizers.includes(FINALIZER)) return;
  const outcome = notAnnounced(
    "the operator stopped before all peers were notified; they will detect the departure themselves",
  );
  await deps.recordEvent(node as ArchiveNode & KubeObject, { ...outcome, action: "AnnounceDeparture" }, signal);
}

/**
 * The list includes other controllers' finalizers, so it is replaced only if the node has not changed since it was read.
 *
 * @returns whether the node still existed
 */
async function setFinalizers(
  { client }: DepartureAnnouncementDeps,
  { metadata: { namespace, name, uid, resourceVersion } }: ArchiveNode,
  finalizers: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const target = { resource: RESOURCES.ArchiveNode, key: { namespace, name } };
  try {
    await client.patch(target, { metadata: { uid, resourceVersion, finalizers } }, MERGE_PATCH, signal);
    return true;
  } catch (error) {
    if (error instanceof KubeError && error.code === "NOT_FOUND") return false;
    throw error;
  }
}

interface Attempt {
  readonly departure: AdminDeparture | "no-pod" | undefined;
  readonly leftMs: number;
  readonly announce: string;
  readonly childrenFirst: boolean;
}

/** @returns undefined while it is worth waiting */
function outcomeOf({ departure, leftMs, announce, childrenFirst }: Attempt): AnnouncementOutcome | undefined {
  if (departure === "no-pod" && childrenFirst)
    return notAnnounced(
      "a foreground deletion terminates the pods first, so the peers were not notified and will detect the departure themselves; next time delete with --cascade=background",
    );
  if (departure === "no-pod")
    return notAnnounced("no pod is running to notify the peers; they will detect the departure themselves");
  if (departure !== undefined && departure.told >= departure.peers)
    return {
      type: "Normal",
      reason: "DepartureAnnounced",
      note: `${departure.told} peers were notified of the departure`,
    };
  if (leftMs > 0) return undefined;
  return notAnnounced(
    `not all peers could be notified within ${announce} (spec.deletion.announce); they will detect the departure themselves`,
  );
}

function notAnnounced(note: string): AnnouncementOutcome {
  return { type: "Warning", reason: "DepartureNotAnnounced", note };
}
