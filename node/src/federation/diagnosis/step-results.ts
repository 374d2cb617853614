/** Builds the results of single steps. Pure. */
import { CHECK_REMEDIES, type CheckProblemCode, type CheckSide, type CheckStep } from "../../model/peers/peer-check.ts";
import type { CheckProblem, StepResult } from "../../model/peers/peer-check-result.ts";
import { peerText } from "../../platform/outgoing/errors.ts";

export function passed(step: CheckStep, detail: string): StepResult {
  return { step, result: "ok", detail: peerText(detail) };
}

export function failed(step: CheckStep, code: CheckProblemCode, side: CheckSide, detail: string): CheckProblem {
  return { step, result: "failed", detail: peerText(detail), code, side, remedy: CHECK_REMEDIES[code] };
}

export function asWarning(problem: CheckProblem): CheckProblem {
  return { ...problem, result: "warning" };
}

export function isProblem(step: StepResult): step is CheckProblem {
  return step.result !== "ok";
}
