/** Errors of replaying captures. Codes appear in logs: add new ones, never rename. */

import type { HeldElsewhere } from "../archive/services/raw-capture-service.ts";
import { type CodedErrorOf, errorKind } from "../contract/coded-error.ts";

export interface ReplayErrorDetails {
  /** A revisit has no payload of its own, and the capture that it refers to is missing or hidden. */
  readonly ORIGINAL_MISSING: { readonly url: string; readonly timestamp: string };
  readonly HELD_ELSEWHERE: HeldElsewhere;
}
export type ReplayErrorCode = keyof ReplayErrorDetails;

const MESSAGES: { readonly [C in ReplayErrorCode]: (details: ReplayErrorDetails[C]) => string } = {
  ORIGINAL_MISSING: ({ url, timestamp }) =>
    `the capture of ${url} at ${timestamp} is a revisit, and the capture that it refers to is not in the archive`,
  HELD_ELSEWHERE: ({ collection, timestamp }) =>
    `${collection} has only the index of the capture of ${timestamp}, and no archive that holds it has sent it`,
};

export const ReplayError = errorKind<ReplayErrorDetails>("ReplayError", MESSAGES);
export type ReplayError<C extends ReplayErrorCode = ReplayErrorCode> = CodedErrorOf<ReplayErrorDetails, C>;
