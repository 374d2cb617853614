/** Combines the attempts on all routes into the report for one peer. Pure. */
import type { CheckProblem, PeerCheck, RouteCheck, StepResult } from "../../model/peers/peer-check-result.ts";
import { isFiltered, reportedError, significantFailures } from "../peers/route-failures.ts";
import type { KnownRoutes } from "../peers/routes.ts";
import { type Admission, REFUSALS } from "../peers/trust.ts";
import type { ProblemContext } from "./route-problem.ts";
import { type Attempt, routeCheck } from "./route-steps.ts";
import { asWarning, failed, isProblem, passed } from "./step-results.ts";

/** A trusted peer whose last record says that it relays. */
export interface KnownRelay {
  readonly name: string;
  /** Whether this node's last call to it failed. */
  readonly isDown: boolean;
}

export interface Observations extends ProblemContext {
  readonly nodeId: string | null;
  readonly name: string;
  /** The best route first. */
  readonly attempts: readonly Attempt[];
  readonly entry?: KnownRoutes["entry"];
  readonly relays: readonly KnownRelay[];
  /** The steps that do not depend on the route. */
  readonly steps: readonly StepResult[];
}

const NO_REVERSE = failed("reverse", "reverse-absent", "peer", "the peer holds no connection to this archive");

export function checkReport(observations: Observations): PeerCheck {
  const { nodeId, name, attempts, entry, steps } = observations;
  const listed = withoutNeedlessAddresses(withoutLoadBalancers(attempts));
  const checks = listed.map((attempt) => ({ attempt, ...routeCheck(attempt, observations) }));
  const working = checks.find(({ attempt }) => attempt.error === undefined);
  const reported = reportedError(
    attempts.filter(({ error }) => error !== undefined),
    entry,
  );
  const decisive = working ?? checks.find(({ attempt }) => attempt.error === reported) ?? checks[0];
  const isRefusedHere = steps.some(({ result }) => result === "failed");
  const isOutOfReach = nodeId !== null && !isRefusedHere && !attempts.some(({ wasConnected }) => wasConnected);
  const absent = isOutOfReach ? absentRoutes(observations) : [];
  const ofDecisive = decisive?.steps ?? [];
  const ok = working !== undefined && !isRefusedHere;
  return {
    node_id: nodeId,
    name,
    ok,
    ...(ok ? { route: working.route } : {}),
    problems: [...(isOutOfReach ? outOfReach(observations, ofDecisive) : ofDecisive), ...steps].filter(isProblem),
    routes: [...checks.map(({ attempt: _attempt, ...check }) => check), ...absent],
    steps,
  };
}

/** The conclusion if no route gave a connection. The route that worked last shows how the peer is meant to be reached. */
function outOfReach({ attempts, entry, relays }: Observations, ofDecisive: readonly StepResult[]) {
  const relay = relayProblem(relays);
  const isRelayDown = relay.code === "relay-down";
  if (!attempts.every(isFiltered)) return isRelayDown && entry?.route === "relay" ? [relay, ...ofDecisive] : ofDecisive;
  if (entry?.route === "relay") return [relay];
  if (entry?.route === "reverse" || attempts.length === 0) return [NO_REVERSE, relay];
  return isRelayDown ? [...ofDecisive, relay] : ofDecisive;
}

/** Why no relay leads to the peer. */
function relayProblem(relays: readonly KnownRelay[]): CheckProblem {
  const namesOf = (some: readonly KnownRelay[]) => some.map(({ name }) => name).join(" and to the relay ");
  const down = relays.filter(({ isDown }) => isDown);
  if (down.length > 0)
    return failed("relay", "relay-down", "unknown", `the connection to the relay ${namesOf(down)} is down`);
  if (relays.length > 0)
    return failed("relay", "relay-unused", "peer", `the peer is not connected to the relay ${namesOf(relays)}`);
  return failed("relay", "relay-absent", "unknown", "no connected peer relays to it");
}

/** An announced address that the filter refuses is no fault while another route works. */
function withoutNeedlessAddresses(attempts: readonly Attempt[]): readonly Attempt[] {
  if (attempts.every(({ error }) => error !== undefined)) return attempts;
  return attempts.filter((attempt) => !isFiltered(attempt) || attempt.route.isAuthored === true);
}

/** A direct handshake at a web address fails as expected: it meets the load balancer. */
function withoutLoadBalancers(attempts: readonly Attempt[]): readonly Attempt[] {
  const failures = attempts.filter(({ error }) => error !== undefined);
  const working = attempts.filter(({ error }) => error === undefined).map(({ route }) => route);
  const isExpected = (attempt: Attempt) => {
    const tunnel = working.find(({ kind, endpoint }) => kind === "tunnel" && endpoint === attempt.route.endpoint);
    return !significantFailures(failures, tunnel).includes(attempt);
  };
  return attempts.filter((one) => one.error === undefined || one.route.kind !== "direct" || !isExpected(one));
}

function absentRoutes({ attempts, relays }: Observations): readonly RouteCheck[] {
  const all: readonly RouteCheck[] = [
    { route: "reverse", steps: [NO_REVERSE] },
    { route: "relay", steps: [relayProblem(relays)] },
  ];
  return all.filter(({ route }) => !attempts.some((attempt) => attempt.route.kind === route));
}

/** Why this node does not call the peer, if it does not. */
export function localRefusal(admission: Admission, isSuspended: boolean): CheckProblem | undefined {
  if (admission.kind === "pending" || admission.kind === "guest")
    return failed("trust", "not-approved-here", "here", "the peer is not approved");
  // The peer presents its certificate in the handshake.
  if (admission.kind !== "refused" || admission.reason === "certificate")
    return isSuspended ? failed("trust", "suspended-here", "here", "the peer is suspended") : undefined;
  if (admission.reason === "revoked") return failed("trust", "blocked-here", "here", "the peer is blocked");
  return failed("trust", "conditions-here", "here", REFUSALS[admission.reason]);
}

/** From the peer's response to a probe of this node. Empty if the peer does not know. */
export function incomingSteps(status: number, body: unknown): readonly StepResult[] {
  const { reached, detail } = (body ?? {}) as { readonly reached?: unknown; readonly detail?: unknown };
  if (status === 200 && reached === true) return [passed("incoming", "the peer reaches this archive")];
  if (status !== 422) return [];
  const reason = `the peer reports: ${typeof detail === "string" ? detail : "no connection"}`;
  return [asWarning(failed("incoming", "not-reachable", "here", reason))];
}
