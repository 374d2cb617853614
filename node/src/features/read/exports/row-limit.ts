/** How many rows of an export a caller may have. Pure. */
import { type Caller, isKnown } from "../../../archive/caller.ts";

export const ANONYMOUS_ROWS = 1_000;

/** `undefined`: all of them. */
export function rowLimitOf(caller: Caller): number | undefined {
  return isKnown(caller) ? undefined : ANONYMOUS_ROWS;
}
