/** A read replica that lacks a restriction of the primary, or may lack many, responds only to probes and to other members. */
import type { FastifyInstance } from "fastify";
import { MEMBER_PATHS, MEMBER_PROOF_HEADER } from "../../model/replicas/member-api.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { HttpProblem } from "../responses/problem.ts";

export interface OutdatedOptions {
  readonly state?: Pick<NodeState, "refusesReaders">;
  readonly isMemberProof?: ((offered: string) => boolean) | undefined;
}

const RETRY_MS = 5_000;

/** Comes after the forwarding to the primary, which applies its own rules. */
export function refuseWhileOutdated(app: FastifyInstance, { state, isMemberProof }: OutdatedOptions): void {
  app.addHook("onRequest", (request, _reply, done) => {
    if (state?.refusesReaders !== true) return done();
    const route = request.routeOptions.url ?? "";
    const isMember =
      Object.values(MEMBER_PATHS).some((path) => route.startsWith(path)) &&
      isMemberProof?.(String(request.headers[MEMBER_PROOF_HEADER])) === true;
    if (isMember || route === "/healthz" || route === "/readyz") return done();
    const detail = "this read replica is out of date; try again soon";
    return done(new HttpProblem("storage-unavailable", detail, { retryAfterMs: RETRY_MS }));
  });
}
