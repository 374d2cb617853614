/**
 * Reads why the StatefulSet controller could not create a pod. Kubernetes reports this only in Events. They are fetched
 * by the UID of the StatefulSet while pods are missing, and are never watched.
 */
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";

interface EventObject extends KubeObject {
  readonly note?: string;
  readonly eventTime?: string | null;
  readonly series?: { readonly lastObservedTime?: string };
  readonly deprecatedLastTimestamp?: string | null;
}

export interface MissingPods {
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

/** @returns the latest message; undefined if there is none, or the operator may not read Events */
export async function lastRefusal(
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
