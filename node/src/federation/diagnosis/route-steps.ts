/** Converts what was observed during one handshake to a list of steps. Pure. */
import type { CheckStep } from "../../model/peers/peer-check.ts";
import type { RouteCheck, StepResult } from "../../model/peers/peer-check-result.ts";
import { peerText } from "../../platform/outgoing/errors.ts";
import type { Route } from "../peers/routes.ts";
import { clockStep } from "./clock-step.ts";
import { type ProblemContext, routeProblem } from "./route-problem.ts";
import { passed } from "./step-results.ts";

export interface Attempt {
  readonly route: Route;
  /** Without addresses if only the proxy resolves the name. */
  readonly plan?: { readonly addresses: readonly string[]; readonly proxy: string | undefined };
  readonly wasConnected: boolean;
  readonly wasSecured: boolean;
  /** The node that proved its key. */
  readonly proven?: { readonly nodeId: string; readonly clockAheadMs: number };
  /** `undefined` if the peer admitted this node. */
  readonly error: unknown;
}

/** The steps that open a connection. */
const OPENING: Readonly<Record<Route["kind"], readonly CheckStep[]>> = {
  direct: ["resolve", "proxy", "tcp", "tls"],
  tunnel: ["resolve", "proxy", "tcp", "tls", "tunnel"],
  reverse: ["reverse", "tls"],
  relay: ["relay", "tls"],
};

export function routeCheck(attempt: Attempt, context: ProblemContext): RouteCheck {
  const { kind, endpoint, stream } = attempt.route;
  return {
    route: kind,
    ...(stream === undefined ? { endpoint: peerText(endpoint) } : {}),
    steps: stepsOf(attempt, context),
  };
}

function stepsOf(attempt: Attempt, context: ProblemContext): readonly StepResult[] {
  const { route, error, proven, wasSecured } = attempt;
  const problem = error === undefined ? undefined : routeProblem(attempt, context);
  const opening = OPENING[route.kind].flatMap((step) => openingStep(step, attempt) ?? []);
  if (problem !== undefined && !wasSecured) {
    const before = OPENING[route.kind].slice(0, Math.max(0, OPENING[route.kind].indexOf(problem.step)));
    return [...opening.filter(({ step }) => before.includes(step)), problem];
  }
  // A peer that blocks this node, or refuses its record, does so before it proves its key.
  if (proven === undefined) return problem === undefined ? opening : [...opening, problem];
  if (problem?.step === "identity") return [...opening, problem];
  return [
    ...opening,
    passed("identity", `the node ${proven.nodeId} proved its key`),
    problem ?? passed("trust", "the peer admits this archive"),
    clockStep(proven.clockAheadMs, context.othersAheadMs),
  ];
}

function openingStep(step: CheckStep, { plan }: Attempt): StepResult | undefined {
  if (step === "resolve") return plan && passed(step, plan.addresses.join(", ") || "left to the proxy");
  if (step === "proxy") return plan && passed(step, plan.proxy ?? "not used");
  return passed(step, "established");
}
