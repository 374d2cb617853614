/** The OpenAPI 3.1 document, generated from the schemas of the routes. */
import type { FastifyDynamicSwaggerOptions } from "@fastify/swagger";
import Fastify, { type FastifyInstance } from "fastify";
import {
  LACKING_REPLICAS_DESCRIPTION,
  LACKING_REPLICAS_FIELD,
  LACKING_REPLICAS_HEADER,
} from "../model/replicas/lacking-replicas.ts";
import { isOwnApi } from "./requests/unknown-input.ts";

/**
 * The document is rarely requested, so the library is loaded at the first request. It must see each route as it is
 * added, so the routes are added to a separate app that never listens.
 */
export async function describeRoutes(
  addRoutes: (app: FastifyInstance) => Promise<void>,
  pathPrefix: string,
): Promise<object> {
  const { default: swagger } = await import("@fastify/swagger");
  const app = Fastify();
  await app.register(swagger, OPENAPI);
  await addRoutes(app);
  await app.ready();
  const description = app.swagger();
  await app.close();
  markOptionalBodies(description);
  describeLackingReplicas(description);
  return pathPrefix === "" ? description : { ...description, servers: [{ url: pathPrefix }] };
}

/** A member of the schema of a route that also accepts requests without a body. */
export const OPTIONAL_BODY = "x-optional-body";

interface DescribedRoute {
  [OPTIONAL_BODY]?: boolean | undefined;
  readonly requestBody?: { required: boolean };
  readonly security?: unknown;
  readonly responses?: Record<string, DescribedResponse>;
}

interface DescribedResponse {
  headers?: object;
  readonly content?: Record<string, { schema?: { readonly properties?: object } }>;
}

/** A hook adds the header and the field to any change, so no route declares them. */
function describeLackingReplicas(description: object): void {
  const { paths } = description as { readonly paths: Record<string, Record<string, DescribedRoute>> };
  const header = {
    description: `${LACKING_REPLICAS_DESCRIPTION}. Commas separate the names`,
    schema: { type: "string" },
  };
  const field = { description: LACKING_REPLICAS_DESCRIPTION, type: "array", items: { type: "string" } };
  for (const [method, route] of Object.values(paths).flatMap((methods) => Object.entries(methods))) {
    if (["get", "head", "options"].includes(method) || route.security === undefined) continue;
    const successes = Object.entries(route.responses ?? {}).filter(([status]) => status.startsWith("2"));
    for (const [, response] of successes) {
      response.headers = { ...response.headers, [LACKING_REPLICAS_HEADER]: header };
      const json = response.content?.["application/json"];
      if (json?.schema?.properties === undefined || !["post", "delete"].includes(method)) continue;
      json.schema = { ...json.schema, properties: { ...json.schema.properties, [LACKING_REPLICAS_FIELD]: field } };
    }
  }
}

/** The library describes every body as required. */
function markOptionalBodies(description: object): void {
  const { paths } = description as { readonly paths: Record<string, Record<string, DescribedRoute>> };
  for (const route of Object.values(paths).flatMap((methods) => Object.values(methods))) {
    if (route[OPTIONAL_BODY] !== true || route.requestBody === undefined) continue;
    route.requestBody.required = false;
    route[OPTIONAL_BODY] = undefined;
  }
}

const OPENAPI: FastifyDynamicSwaggerOptions = {
  transform: ({ schema, url }) => {
    const body = isOwnApi(url) && schema?.body !== undefined && { body: closed(schema.body) };
    return { schema: { ...schema, ...body, querystring: defaultsOptional(schema?.querystring) }, url };
  },
  openapi: {
    openapi: "3.1.0",
    info: {
      title: "ArchiveStream node",
      description:
        "Stores web archive files, and serves their captures and full-text search. Errors are RFC 9457 problems.",
      version: "1.0",
      license: { name: "Apache-2.0", identifier: "Apache-2.0" },
    },
    components: { securitySchemes: { token: { type: "http", scheme: "bearer" } } },
  },
};

/** Says what `unknown-input.ts` enforces: at any depth, an object has only the fields that its schema declares. */
function closed(schema: unknown): unknown {
  const close = (key: string, value: { readonly properties?: object } | null): unknown =>
    key !== "properties" && value?.properties !== undefined ? { additionalProperties: false, ...value } : value;
  return JSON.parse(JSON.stringify(schema), close);
}

interface ParameterSchema {
  readonly properties?: Readonly<Record<string, object>>;
  readonly required?: readonly string[];
}

/**
 * A parameter with a default is optional for clients. The schema marks it as required because the handler always gets
 * it.
 */
function defaultsOptional(querystring: unknown): unknown {
  const { properties = {}, required } = (querystring ?? {}) as ParameterSchema;
  if (required === undefined) return querystring;
  return { ...(querystring as object), required: required.filter((name) => !("default" in (properties[name] ?? {}))) };
}
