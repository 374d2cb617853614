/**
 * Makes every route of the archive's own API refuse the parameters and fields that its schema does not declare, because a
 * misspelt restriction must not be ignored. Pages and the formats of other tools are outside of that API.
 */

import type { FastifyInstance, FastifyRequest, RouteOptions } from "fastify";
import type { TObject } from "typebox";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { MEMBERS_PATH } from "../../model/replicas/member-api.ts";
import { OperationError } from "../../operations/errors.ts";
import { refuseUnknown } from "../../operations/unknown-fields.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** The fields that the body may have, if the schema of the route describes only some of them. */
    readonly bodyFields?: TObject;
  }
}

type Declared = Pick<TObject, "properties">;

interface RequestSchema {
  readonly querystring?: Declared;
  readonly body?: Declared;
  /** The media types of a body that is a file. */
  readonly consumes?: readonly string[];
}

const NO_FIELDS: Declared = { properties: {} };

/** Call it before the first route is added. */
export function refuseUnknownInput(app: FastifyInstance): void {
  app.addHook("onRoute", (route: RouteOptions) => {
    if (isOwnApi(route.url)) route.preValidation = [route.preValidation ?? [], check].flat() as (typeof check)[];
  });
}

/** Peers and other members may run a later version, whose further fields are optional. */
export function isOwnApi(url: string): boolean {
  return url.startsWith("/api/") && ![FEDERATION_PATH, MEMBERS_PATH].some((path) => url.startsWith(`${path}/`));
}

async function check({ query, body, routeOptions }: FastifyRequest): Promise<void> {
  const schema = (routeOptions.schema ?? {}) as RequestSchema;
  const inQuery = schema.querystring ?? NO_FIELDS;
  refuseUnknown(query, inQuery);
  if (schema.consumes !== undefined) return;
  const inBody = routeOptions.config.bodyFields ?? schema.body ?? NO_FIELDS;
  const misplaced = Object.keys(inQuery.properties).find(
    (name) => Object.hasOwn(body ?? {}, name) && !Object.hasOwn(inBody.properties, name),
  );
  if (misplaced !== undefined) {
    const problem = "is unknown in the body; send it in the query";
    throw new OperationError("BAD_PARAMETERS", { field: `/${misplaced}`, problem });
  }
  refuseUnknown(Buffer.isBuffer(body) ? body.toString() : body, inBody);
}
