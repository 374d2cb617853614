/** What the failure of a route means for the other routes, and which failure to report if none works. Pure. */

import { isPeerError, PeerError } from "../../platform/outgoing/errors.ts";
import { isRemembered, type KnownRoutes, type Route } from "./routes.ts";
import { isOwnRefusal } from "./trust.ts";

export interface RouteFailure {
  readonly route: Route;
  readonly error: unknown;
  /** Whether something accepted a connection at the endpoint. */
  readonly wasConnected: boolean;
}

/** Errors that come from the peer itself. They would be the same on its other routes. */
const FINAL: readonly PeerError["code"][] = ["NOT_ADMITTED", "TOO_MANY", "CERTIFICATE_REFUSED", "VERSION_UNSUPPORTED"];

/** The routes that are still worth trying after a failure. */
export function remainingAfter(
  routes: readonly Route[],
  { route, error, wasConnected }: RouteFailure,
): readonly Route[] {
  const isAtSameAddress = (other: Route) => other.stream === undefined && other.endpoint === route.endpoint;
  // Behind a load balancer, all direct handshakes have one address, and someone else may have used up its limit.
  if (route.kind === "direct" && isPeerError(error, ["TOO_MANY"])) return routes.filter(isAtSameAddress);
  if (isPeerError(error, FINAL)) return [];
  return wasConnected ? routes : routes.filter((other) => !isAtSameAddress(other));
}

/** Whether a failure only shows that the peer does not offer this route. */
function isNotOffered({ route, error, wasConnected }: RouteFailure): boolean {
  if (route.kind === "direct") return false;
  return !wasConnected || isPeerError(error, route.kind === "tunnel" ? ["NO_TUNNEL"] : ["UNREACHABLE"]);
}

/**
 * The failures that say something about the peer. A direct handshake at a web address meets the load balancer, which
 * must not be reported as an impostor if there is a tunnel behind it.
 */
export function significantFailures(failures: readonly RouteFailure[], working?: Route): readonly RouteFailure[] {
  const offered = failures.filter((failure) => !isNotOffered(failure));
  const tunnels = [working, ...offered.map(({ route }) => route)].filter((route) => route?.kind === "tunnel");
  const isWebAddress = ({ kind, endpoint }: Route) =>
    kind === "direct" && tunnels.some((to) => to?.endpoint === endpoint);
  const significant = offered.filter(({ route }) => !isWebAddress(route));
  return significant.length > 0 || working !== undefined ? significant : failures;
}

/** Whether the address filter refused the route. Many peers announce a loopback address next to a usable route. */
export function isFiltered({ error }: Pick<RouteFailure, "error">): boolean {
  return isPeerError(error, ["ADDRESS_FORBIDDEN"]);
}

/** @returns the error to report when no route works; `undefined` if there was none to try */
export function reportedError(all: readonly RouteFailure[], entry?: KnownRoutes["entry"]): unknown {
  const failures = all.every(isFiltered) ? all : all.filter((failure) => !isFiltered(failure));
  // An endpoint that was actually tried is preferred.
  const wasTried = ({ error }: RouteFailure) => !isPeerError(error, ["UNPROVEN"]);
  const significant = significantFailures(failures);
  const failure =
    significant.findLast(({ error }) => isPeerError(error, FINAL)) ??
    failures.find(({ route }) => route.kind === "tunnel" && isRemembered(route, entry)) ??
    significant.findLast(({ route, wasConnected }) => route.kind === "tunnel" && wasConnected) ??
    significant.findLast(wasTried) ??
    significant.at(-1);
  return failure?.error;
}

/** Whether the node that refused a handshake is this one. */
export function isRefusedAsOwn(error: unknown): boolean {
  return error instanceof PeerError && error.code === "NOT_ADMITTED" && isOwnRefusal(error.details.reason);
}

/** The metric label of a failed handshake. */
export function handshakeResultOf(error: unknown): string {
  if (!(error instanceof PeerError)) return "timeout";
  const isLate = error.code === "UNREACHABLE" && error.details.isHandshakeLate === true;
  return isLate ? "timeout" : error.code.toLowerCase();
}
