/** Compares the clocks of two archives. Other peers show which of them is wrong. Pure. */

import type { CheckSide } from "../../model/peers/peer-check.ts";
import type { CheckProblem, StepResult } from "../../model/peers/peer-check-result.ts";
import type { PeerError } from "../../platform/outgoing/errors.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";
import { skewIn } from "../../protocol/record-refusals.ts";
import { asWarning, failed, passed } from "./step-results.ts";

const TOLERANCE_MS = 60_000;

/** @param othersAheadMs - how far the clocks of the other connected peers are ahead of this node's */
export function clockStep(aheadMs: number, othersAheadMs: readonly number[]): StepResult {
  if (Math.abs(aheadMs) < TOLERANCE_MS) return passed("clock", "the clocks differ by less than a minute");
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  return asWarning(clockProblem(aheadMs, `${minutes} min`, othersAheadMs));
}

/** The problem if a handshake failed because one node found the times in the other's record invalid. */
export function clockRefusal(error: PeerError, othersAheadMs: readonly number[]): CheckProblem | undefined {
  const ofPeers = error.code === "BAD_ANSWER" ? error.details.skew : undefined;
  const ofOwn = "reason" in error.details ? skewIn(error.details.reason) : undefined;
  if (ofPeers === undefined && ofOwn === undefined) return undefined;
  const isAhead = ofPeers === "future" || ofOwn === "past";
  return clockProblem((isAhead ? 1 : -1) * ASFP_LIMITS.clockSlackMs, "more than two days", othersAheadMs);
}

function clockProblem(aheadMs: number, amount: string, othersAheadMs: readonly number[]): CheckProblem {
  const detail = `the peer's clock is ${amount} ${aheadMs > 0 ? "ahead of" : "behind"} this archive's`;
  return failed("clock", "clock-off", wrongSide(aheadMs, othersAheadMs), detail);
}

function wrongSide(aheadMs: number, othersAheadMs: readonly number[]): CheckSide {
  const agreeing = (withMs: number) => othersAheadMs.filter((ms) => Math.abs(ms - withMs) < TOLERANCE_MS).length;
  const majority = agreeing(0) - agreeing(aheadMs);
  if (majority === 0) return "unknown";
  return majority > 0 ? "peer" : "here";
}
