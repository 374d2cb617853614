/** How many readers an archive has, and what their objects are called. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import { hasFileStore } from "../destinations.ts";

/**
 * Name of the volume claim template. Not `data`, so that no reader adopts a retained volume of an archive called
 * `NAME-reader`.
 */
export const CACHE_VOLUME = "cache";

/**
 * Name of the StatefulSet. A primary that lost its volume finds the pods by this name (`replica-urls.ts` of the node).
 */
export const readersName = (node: string): string => `${node}-reader`;

/** With a bucket, every pod but the primary is a reader. */
export function readersOf(spec: ArchiveNode["spec"]): number {
  return hasFileStore(spec) ? Math.max(0, (spec.replicas ?? 1) - 1) : 0;
}
