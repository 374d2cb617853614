/** Released routes ignore unknown fields. This refuses those that may have been meant to prevent a loss. */

import type { FastifyInstance, FastifyRequest } from "fastify";
import type { TObject } from "typebox";
import { ROLES } from "../../archive/caller.ts";
import { OPERATIONS_PATH } from "../../contract/operation-calls.ts";
import { OperationError } from "../../operations/errors.ts";
import type { AnyOperation } from "../../operations/operation.ts";
import { DRY_RUN_FIELD, refuseDryRun, refuseUnknown } from "../../operations/unknown-fields.ts";

/** Call it before `addPrimaryForwarding`, because the primary may run an earlier release. */
export function refuseDryRuns(app: FastifyInstance): void {
  app.addHook("onRequest", (request, _reply, done) => {
    if (isChangeByApi(request)) refuseDryRun(request.query);
    done();
  });
  app.addHook("preHandler", (request, _reply, done) => {
    // That route knows the fields of each operation.
    if (isChangeByApi(request) && !request.routeOptions.url?.startsWith(OPERATIONS_PATH))
      refuseDryRun(fieldsIn(request.body), request.routeOptions.schema?.body as TObject | undefined);
    done();
  });
}

const NO_FIELDS = { properties: {} };

/**
 * A request that takes something away may have only the fields that its route declares, each in its place.
 *
 * @throws {OperationError} `BAD_PARAMETERS`
 */
export function refuseIgnoredOptions(request: FastifyRequest, { preview }: AnyOperation): void {
  if (!isChangeByApi(request) || (preview === undefined && request.method !== "DELETE")) return;
  const { querystring, body } = request.routeOptions.schema ?? {};
  refuseUnknown(optionsIn(request.query), querystring ?? NO_FIELDS);
  refuseQueryInBody(request);
  refuseUnknown(optionsIn(request.body), body ?? NO_FIELDS);
}

/** @throws {OperationError} `BAD_PARAMETERS` */
export function refuseQueryInBody({ body: given, routeOptions }: FastifyRequest): void {
  const { querystring: query, body } = (routeOptions.schema ?? {}) as Record<string, Partial<TObject> | undefined>;
  const name = Object.keys(query?.properties ?? {}).find(
    (one) => Object.hasOwn(given ?? {}, one) && body?.properties?.[one] === undefined,
  );
  if (name !== undefined)
    throw new OperationError("BAD_PARAMETERS", {
      field: `/${name}`,
      problem: "is unknown in the body; send it in the query",
    });
}

/** `refuseDryRuns` lets only `dryRun=false` pass, which is obeyed. */
function optionsIn(given: unknown): unknown {
  if (Buffer.isBuffer(given)) return given.toString();
  if (typeof given !== "object" || given === null || Array.isArray(given)) return given;
  return Object.fromEntries(Object.entries(given).filter(([name]) => !DRY_RUN_FIELD.test(name)));
}

/** Archived requests and the messages of peers may have any field. */
function isChangeByApi({ method, routeOptions }: FastifyRequest): boolean {
  if (method === "GET" || method === "HEAD") return false;
  return routeOptions.url?.startsWith("/api/") === true && ROLES.some((role) => role === routeOptions.config.role);
}

/** `fetch` sends JSON as plain text unless it is given the type. */
function fieldsIn(body: unknown): unknown {
  try {
    return typeof body === "string" ? JSON.parse(body) : body;
  } catch {
    return undefined;
  }
}
