/** Why it is unknown whether a value was used. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface CoordinationErrorDetails {
  /** More values are in use than can be remembered. */
  readonly FULL: { readonly values: number };
  /** There is no connection to Redis; the node keeps trying. */
  readonly NOT_CONNECTED: { readonly reason: string };
  /** Redis did not respond in time, or refused the command. */
  readonly FAILED: { readonly reason: string };
  /** Redis lost its data after the value may have been used. */
  readonly DATA_LOST: object;
  /** The file that should hold the address of Redis, or that of the CA, cannot be used. */
  readonly BAD_SETTINGS: { readonly file: string; readonly reason: string };
}
export type CoordinationErrorCode = keyof CoordinationErrorDetails;

const MESSAGES: { readonly [C in CoordinationErrorCode]: (details: CoordinationErrorDetails[C]) => string } = {
  FULL: ({ values }) => `${values} values are in use, and no more can be stored: try again in a few minutes`,
  NOT_CONNECTED: ({ reason }) => `there is no connection to Redis: ${reason}`,
  FAILED: ({ reason }) => `a Redis command failed: ${reason}`,
  DATA_LOST: () => "Redis lost its data a moment ago, so a replayed request cannot be recognised: sign it again later",
  BAD_SETTINGS: ({ file, reason }) => `${file}: ${reason}`,
};

export const CoordinationError = errorKind<CoordinationErrorDetails>("CoordinationError", MESSAGES);
export type CoordinationError<C extends CoordinationErrorCode = CoordinationErrorCode> = CodedErrorOf<
  CoordinationErrorDetails,
  C
>;
