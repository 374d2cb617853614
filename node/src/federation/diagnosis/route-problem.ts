/** Decides at which step a handshake failed, and on whose side. Pure. */
import type { CheckSide } from "../../model/peers/peer-check.ts";
import type { CheckProblem } from "../../model/peers/peer-check-result.ts";
import { isPeerError, PeerError, withoutAdmissionAdvice } from "../../platform/outgoing/errors.ts";
import { isRefusedAsOwn } from "../peers/route-failures.ts";
import type { Route } from "../peers/routes.ts";
import { clockRefusal } from "./clock-step.ts";
import { failed } from "./step-results.ts";

const LOCAL_CODES: ReadonlySet<string> = new Set(["ENETUNREACH", "EPERM", "EACCES", "EADDRNOTAVAIL"]);

export interface ProblemContext {
  /** How far the clocks of the other connected peers are ahead of this node's. */
  readonly othersAheadMs: readonly number[];
  /** Whether the peer did not admit this node in the last regular handshake. */
  readonly wasNotAdmitted: boolean;
}

export interface FailedAttempt {
  readonly route: Route;
  readonly error: unknown;
  /** Whether TLS was established, inside the tunnel if there is one. */
  readonly wasSecured: boolean;
}

export function routeProblem(attempt: FailedAttempt, context: ProblemContext): CheckProblem {
  const { route, error } = attempt;
  if (!(error instanceof PeerError)) return interruption(attempt, String(error));
  const reason = "reason" in error.details ? error.details.reason : error.message;
  return (
    connectionProblem(attempt, error) ??
    clockRefusal(error, context.othersAheadMs) ??
    identityProblem(route, error) ??
    trustProblem(error, context) ??
    interruption(attempt, reason)
  );
}

/** A wrong address has to be corrected by whoever provided it. */
function sideOfAddress({ isAuthored }: Route): CheckSide {
  return isAuthored === true ? "here" : "peer";
}

/** Something accepted the connection, but the handshake did not finish. */
function interruption({ route, wasSecured }: FailedAttempt, reason: string): CheckProblem {
  if (route.kind === "reverse") return failed("reverse", "reverse-failed", "peer", reason);
  if (route.kind === "relay") return failed("relay", "relay-failed", "relay", reason);
  if (wasSecured) return failed("identity", "not-an-archive", "peer", reason);
  if (route.kind === "tunnel") return failed("tunnel", "tunnel-absent", "peer", reason);
  return failed("tls", "tls-failed", "peer", reason);
}

function connectionProblem({ route }: FailedAttempt, error: PeerError): CheckProblem | undefined {
  if (error.code === "ADDRESS_FORBIDDEN") return failed("resolve", "address-forbidden", "peer", error.details.reason);
  if (error.code === "UNPROVEN")
    return failed("resolve", "rate-limited", "here", "no archive is verified at this address, so it is called rarely");
  if (error.code === "UNREACHABLE") return dialProblem(route, error);
  if (error.code === "NO_TUNNEL" && isPeerError(error.cause, ["TLS_FAILED"]))
    return failed("tls", "tls-failed", "peer", error.details.reason);
  if (error.code !== "TUNNEL_FAILED") return undefined;
  const { status } = error.details;
  const code = status === 426 ? "tunnel-blocked" : "tunnel-unavailable";
  return failed("tunnel", code, "peer", `the web server responds with status ${status}`);
}

function dialProblem(route: Route, error: PeerError<"UNREACHABLE">): CheckProblem | undefined {
  const { step, reason, proxyStatus } = error.details;
  if (step === undefined) return undefined;
  if (step === "resolve") {
    return error.cause === undefined || systemCodes(error.cause).includes("ENOTFOUND")
      ? failed("resolve", "name-unknown", sideOfAddress(route), reason)
      : failed("resolve", "resolver-silent", "here", reason);
  }
  if (step === "tcp")
    return proxyStatus === undefined
      ? tcpProblem(reason, systemCodes(error.cause))
      : failed("tcp", "proxy-upstream", "unknown", reason);
  return failed("proxy", step === "proxy" ? "proxy-unreachable" : step, "here", reason);
}

/** A failed connection has one error for each address of the host. */
function systemCodes(cause: unknown): readonly string[] {
  if (cause instanceof AggregateError) return cause.errors.flatMap(systemCodes);
  if (cause instanceof PeerError) return systemCodes(cause.cause);
  return [(cause as NodeJS.ErrnoException | undefined)?.code ?? ""];
}

function tcpProblem(reason: string, codes: readonly string[]): CheckProblem {
  if (codes.includes("ECONNREFUSED")) return failed("tcp", "port-closed", "peer", reason);
  const isLocal = codes.every((code) => LOCAL_CODES.has(code));
  return isLocal ? failed("tcp", "no-network", "here", reason) : failed("tcp", "no-response", "unknown", reason);
}

function identityProblem(route: Route, error: PeerError): CheckProblem | undefined {
  // This node refuses its own handshake in the first round.
  if (error.code === "OWN_NODE" || isRefusedAsOwn(error))
    return failed("identity", "own-address", sideOfAddress(route), "found this archive");
  if (error.code === "PIN_MISMATCH")
    return failed("identity", "pin-mismatch", "here", `no pin names its key ${error.details.actual}`);
  if (error.code === "VERSION_UNSUPPORTED")
    return failed("identity", "version", "unknown", `it supports the versions ${error.details.versions.join(", ")}`);
  if (error.code !== "IDENTITY_MISMATCH") return undefined;
  const { actual, lacksProof } = error.details;
  return lacksProof
    ? failed("identity", "tls-intercepted", "unknown", "the archive's proof is not valid for this connection")
    : failed("identity", "other-archive", sideOfAddress(route), `found the node ${actual}`);
}

function trustProblem(error: PeerError, { wasNotAdmitted }: ProblemContext): CheckProblem | undefined {
  if (error.code === "CERTIFICATE_REFUSED")
    return failed("trust", "certificate-refused", "peer", "its certificate is not from a trusted authority");
  if (error.code === "NOT_ADMITTED") {
    return error.details.status === "pending"
      ? failed("trust", "not-approved-there", "peer", "this archive is waiting for approval there")
      : failed(
          "trust",
          "refused-there",
          "peer",
          `it refuses this archive: ${withoutAdmissionAdvice(error.details.reason)}`,
        );
  }
  if (error.code !== "TOO_MANY") return undefined;
  // A peer allows few handshakes of nodes that it does not trust, and the regular attempts use them up.
  return wasNotAdmitted
    ? failed("trust", "not-approved-there", "peer", "it has not admitted this archive")
    : failed("trust", "rate-limited", "peer", "it limits handshakes, mainly of archives that it does not trust");
}
