/**
 * Reads why the StatefulSet controller could not create a pod, and makes it try again. Kubernetes reports the cause only
 * in Events. They are fetched by the UID of the StatefulSet while pods are missing, and are never watched.
 */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";
import { isQuotaRefusal, KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { childNames } from "../../../cluster/names.ts";
import { MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import { wholeSeconds } from "../../../model/kstatus.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState, ObservedStatefulSet } from "../observed.ts";
import { readersName } from "../readers/reader-names.ts";

interface EventObject extends KubeObject {
  readonly note?: string;
  readonly eventTime?: string | null;
  readonly series?: { readonly lastObservedTime?: string };
  readonly deprecatedLastTimestamp?: string | null;
}

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly now: Date;
}

interface MissingPods {
  readonly namespace: string;
  /** UID of the StatefulSet. */
  readonly uid: string;
  /** RFC 3339; older Events concern pods that were missing earlier. */
  readonly since: string;
}

/** There is one Event per cause and pod, and they expire after an hour. */
const MAX_EVENTS = 100;
/** Allowed skew between this clock and that of the StatefulSet controller. */
const CLOCK_SKEW_MS = 30_000;

export const CREATION_RETRY_MS = 30_000;

/** Adds why no pod can be created, if there are too few. Pods that are being deleted count as present. */
export async function withRefusal(
  client: Pick<KubeClient, "list">,
  { object, node, observed, now }: Archive,
  signal: AbortSignal,
): Promise<ObservedState> {
  const lacking = lackingPods(node, observed);
  if (lacking === undefined) return observed;
  const isLacking = ({ type, status }: { readonly type: string; readonly status: string }) =>
    (type === "Available" || type === "Ready") && status !== "True";
  const since = object.status?.conditions?.find(isLacking)?.lastTransitionTime ?? wholeSeconds(now);
  const refusal = await lastRefusal(client, { namespace: node.namespace, uid: lacking.set.uid, since }, signal);
  return refusal === undefined ? observed : { ...observed, refusal };
}

/** The StatefulSet of the archive, or else that of its readers, if it has too few pods. */
function lackingPods(node: EffectiveNode, observed: ObservedState) {
  const sets = [
    { name: childNames(node.name).statefulSet, wanted: node.replicas, found: observed },
    { name: readersName(node.name), wanted: node.readers, found: observed.readers },
  ];
  for (const { name, wanted, found } of sets) {
    const set = found?.statefulSet;
    if (found === undefined || set === undefined || isUnprocessed(set)) continue;
    if (found.pods.length + found.leavingPods.length < wanted) return { name, set };
  }
  return undefined;
}

/**
 * Whether the StatefulSet controller has yet to see it. That controller writes the status also when it cannot create a
 * pod. Until then there is no Event to find, and each search makes the API server read all Events of the namespace.
 */
export function isUnprocessed({ updateRevision }: ObservedStatefulSet): boolean {
  return updateRevision === "";
}

/**
 * The StatefulSet controller does not watch quotas, and its back-off grows to 17 minutes. Any change to the StatefulSet
 * makes it try again at once.
 */
export async function retryAfterQuota(
  client: Pick<KubeClient, "patch">,
  { node, observed, now }: Archive,
  signal: AbortSignal,
): Promise<void> {
  const lacking = lackingPods(node, observed);
  if (lacking === undefined || !isQuotaRefusal(observed.refusal)) return;
  if (Math.abs(now.getTime() - Date.parse(lacking.set.retriedAt ?? "")) < CREATION_RETRY_MS) return;
  const key = { namespace: node.namespace, name: lacking.name };
  const body = { metadata: { annotations: { [ANNOTATIONS.retriedAt]: wholeSeconds(now) } } };
  await client.patch({ resource: RESOURCES.StatefulSet, key }, body, MERGE_PATCH, signal);
}

/** @returns the latest message; undefined if there is none, or the operator may not read Events */
async function lastRefusal(
  client: Pick<KubeClient, "list">,
  { namespace, uid, since }: MissingPods,
  signal: AbortSignal,
): Promise<string | undefined> {
  const fieldSelector = `regarding.uid=${uid},reason=FailedCreate`;
  const options = { namespace, fieldSelector, query: { limit: String(MAX_EVENTS) } };
  try {
    const { items } = await client.list<EventObject>(EVENTS, options, signal);
    const fromMs = Date.parse(since) - CLOCK_SKEW_MS;
    const recent = items.filter((event) => lastMs(event) >= fromMs).sort((a, b) => lastMs(b) - lastMs(a));
    return recent[0]?.note;
  } catch (error) {
    // The Events only explain a problem, so a failure to read them stops nothing.
    if (error instanceof KubeError) return undefined;
    throw error;
  }
}

function lastMs({ series, deprecatedLastTimestamp, eventTime, metadata }: EventObject): number {
  const text = series?.lastObservedTime ?? deprecatedLastTimestamp ?? eventTime ?? metadata.creationTimestamp;
  return text === undefined ? 0 : Date.parse(text);
}
