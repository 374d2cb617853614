/** Errors of replaying captures. Codes appear in logs: add new ones, never rename. */

import type { HeldElsewhere } from "../archive/services/raw-capture-service.ts";
import { errorKind } from "../contract/coded-error.ts";

export const ReplayError = errorKind("ReplayError", {
  /** A revisit has no payload of its own, and the capture that it refers to is missing or hidden. */
  ORIGINAL_MISSING: ({ url, timestamp }: { url: string; timestamp: string }) =>
    `the capture of ${url} at ${timestamp} is a revisit, and the capture that it refers to is not in the archive`,
  HELD_ELSEWHERE: ({ collection, timestamp }: HeldElsewhere) =>
    `${collection} has only the index of the capture of ${timestamp}, and no archive that holds it has sent it`,
  NOTHING_SELECTED: ({ collection }: { collection: string }) =>
    `the collection "${collection}" shows no capture of this site and period`,
  SELECTION_TOO_LARGE: ({ most, what }: { most: number; what: string }) =>
    `the package would have more than ${most} ${what}: export shorter periods with "from" and "to", or a folder of the site`,
});
export type ReplayError = typeof ReplayError.prototype;
