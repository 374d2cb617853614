/** The versions of signed documents are times. These rules let a signer recover from a wrong clock. Pure. */
import { ASFP_LIMITS } from "./limits.ts";

/** Whether readers reject this version. It was signed, or accepted, while a clock was wrong. */
export const isAhead = (version: number, nowMs: number): boolean => version > nowMs + ASFP_LIMITS.clockSlackMs;

/** Exceeds all earlier versions that readers accept. @param readersMs - the time by their clocks */
export function nextVersion(earlier: readonly number[], nowMs: number, readersMs = nowMs): number {
  return earlier.reduce((next, version) => (isAhead(version, readersMs) ? next : Math.max(next, version + 1)), nowMs);
}

/** Whether an unchanged document must be signed again: readers reject its version, or would prefer an earlier one. */
export function needsNewVersion(version: number, earlier: readonly number[], readersMs: number): boolean {
  return isAhead(version, readersMs) || earlier.some((one) => one > version && !isAhead(one, readersMs));
}

/** Whether this version was rejected a day ago, so that its signer may have replaced it and not exceeded it yet. */
export const isBarelyValid = (version: number, nowMs: number): boolean =>
  isAhead(version, nowMs - ASFP_LIMITS.clockSlackMs / 2);
