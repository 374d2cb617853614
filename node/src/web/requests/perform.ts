/** Runs an operation for the sender of a request. Routes change the archive only this way. */
import type { FastifyRequest } from "fastify";
import type { Static, TObject } from "typebox";
import type { Accepted } from "../../contract/schemas/schema-fields.ts";
import type { RemovedCopies } from "../../model/collections/effects.ts";
import { type Invocation, type InvokeServices, invoke } from "../../operations/invoke.ts";
import type { Operation } from "../../operations/operation.ts";
import { originOf } from "../links.ts";
import { awaitReplicasBeforeResponse } from "../responses/lacking-replicas.ts";
import type { CallerOf } from "./authenticate.ts";
import { withoutIdleLimit } from "./idle-limit.ts";
import { requestSignal } from "./request-signal.ts";

export interface PerformServices extends InvokeServices {
  readonly callerOf: CallerOf;
}

const removed = new WeakMap<FastifyRequest, RemovedCopies>();

/** The promised and the last copies that the operation of a request has removed. */
export const copiesRemovedBy = (request: FastifyRequest): RemovedCopies | undefined => removed.get(request);

/** Their numbers, for responses that have no body. */
export function removalHeaders(request: FastifyRequest): Record<string, string> {
  const copies = removed.get(request);
  if (copies === undefined) return {};
  return { "archive-removed-copies": `promised=${copies.promised}, last=${copies.last}${copies.isCut ? ", cut" : ""}` };
}

export function perform<Needs, Input extends TObject, Result>(
  services: NoInfer<Needs> & PerformServices,
  request: FastifyRequest,
  operation: Operation<Needs, Input, Result, never>,
  input: NoInfer<Accepted<Static<Input>>>,
  onEtag?: Invocation["onEtag"],
): Promise<Result> {
  const invocation = {
    caller: services.callerOf(request),
    isLocal: false,
    webUrl: originOf(request),
    requestId: request.id,
    left: requestSignal(request),
    precondition: preconditionOf(request),
    onEtag,
    onRemovedCopies: (copies: RemovedCopies) => void removed.set(request, copies),
  };
  if (operation.audit !== "read-only") awaitReplicasBeforeResponse(request);
  return withoutIdleLimit(request, () => invoke(operation, services, input, invocation));
}

/** RFC 9110, 13.1.1 and 13.1.2. */
function preconditionOf({ method, headers }: FastifyRequest): Invocation["precondition"] {
  const { "if-match": wanted, "if-none-match": unwanted } = headers;
  if (method === "GET" || method === "HEAD" || (wanted === undefined && unwanted === undefined)) return undefined;
  // A proxy that compresses responses marks their tags as weak.
  const names = (list: string, etag: string | undefined): boolean =>
    etag !== undefined && list.split(",").some((one) => ["*", etag, `W/${etag}`].includes(one.trim()));
  return (etag) => (wanted === undefined || names(wanted, etag)) && (unwanted === undefined || !names(unwanted, etag));
}
