/** Asks a pod of an ArchiveNode to announce the node's departure to its peers. */

import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminDeparture } from "@archivestream/node/contract";
import type { AdminClient } from "./client.ts";
import { AdminError } from "./errors.ts";
import type { PolledPod } from "./polled-pod.ts";

/** @returns `"no-pod"` if no running pod can do it; undefined if none gives a valid response */
export function departBy(client: Pick<AdminClient, "depart">, podsOf: (node: ObjectKey) => readonly PolledPod[]) {
  return async (node: ObjectKey, signal: AbortSignal): Promise<AdminDeparture | "no-pod" | undefined> => {
    const running = podsOf(node).filter(({ isTerminating }) => !isTerminating);
    if (running.length === 0) return "no-pod";
    const pod = running.find(({ ready, isPrimary }) => ready && isPrimary);
    if (pod === undefined) return undefined;
    try {
      return await client.depart(pod, signal);
    } catch (error) {
      if (!(error instanceof AdminError)) throw error;
      return undefined;
    }
  };
}
