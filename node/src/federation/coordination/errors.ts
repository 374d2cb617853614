/** Why it is unknown whether a value was used. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const CoordinationError = errorKind("CoordinationError", {
  /** More values are in use than can be remembered. */
  FULL: ({ values }: { values: number }) =>
    `${values} values are in use, and no more can be stored: try again in a few minutes`,
  /** There is no connection to Redis; the node keeps trying. */
  NOT_CONNECTED: ({ reason }: { reason: string }) => `there is no connection to Redis: ${reason}`,
  /** Redis did not respond in time, or refused the command. */
  FAILED: ({ reason }: { reason: string }) => `a Redis command failed: ${reason}`,
  /** Redis lost its data after the value may have been used. */
  DATA_LOST: () => "Redis lost its data a moment ago, so a replayed request cannot be recognised: sign it again later",
  /** The file that should hold the address of Redis, or that of the CA, cannot be used. */
  BAD_SETTINGS: ({ file, reason }: { file: string; reason: string }) => `${file}: ${reason}`,
});
export type CoordinationError = typeof CoordinationError.prototype;
