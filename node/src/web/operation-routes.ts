/** The routes that derive from operations: the REST route of each, and one route that runs any of them by its name. */

import type {
  FastifyInstance,
  FastifyReply,
  FastifyRequest,
  FastifySchema,
  FastifySchemaCompiler,
  HTTPMethods,
} from "fastify";
import Type, { type TObject, type TSchema } from "typebox";
import Value from "typebox/value";
import { requireRoleInAnyCollection } from "../archive/access.ts";
import { OPERATIONS_PATH } from "../contract/operation-calls.ts";
import { EffectsSchema } from "../model/collections/effects.ts";
import { COMMAND_BYTES } from "../model/replicas/member-api.ts";
import { OperationError } from "../operations/errors.ts";
import { invalidInput, invoke } from "../operations/invoke.ts";
import { type AnyOperation, bindingOf, type Fields, type HttpBinding, isFenced } from "../operations/operation.ts";
import { operationIn } from "../operations/preview.ts";
import { inputOfSentBack, type Resource, resourceOf, sentBackText, withQueryInBody } from "../operations/sent-back.ts";
import { refuseUnknown } from "../operations/unknown-fields.ts";
import { HTTP_LIMITS } from "./app.ts";
import { OPTIONAL_BODY } from "./openapi.ts";
import type { RouteDeclaration } from "./requests/declarations.ts";
import { copiesRemovedBy, type PerformServices, perform, removalHeaders } from "./requests/perform.ts";
import { toProblem } from "./responses/error-mapping.ts";
import { NEXT, OPTIONAL_PAGING, PAGING, pageOf } from "./responses/paging.ts";
import { HttpProblem, PROBLEMS } from "./responses/problem.ts";
import { ProblemReplies } from "./responses/schemas.ts";

type Binding = HttpBinding<readonly unknown[]>;

const hasBody = ({ route }: Binding): boolean => !/^(GET|DELETE) /.test(route);

const security = [{ token: [] }];

/** Schemas of results only describe them, and `invoke` validates bodies. */
const serializerCompiler = () => (data: unknown) => JSON.stringify(data);

/** The texts of a URL are converted to the types of their fields. A body is taken as it is: `null` must not become 0. */
const validatorCompiler: FastifySchemaCompiler<unknown> =
  ({ schema: declared, httpPart }) =>
  (data: unknown) => {
    const schema = declared as TObject;
    if (httpPart === "body") return { value: data };
    const typed = Object.entries(data as Fields).map(([name, text]) => [name, fromText(text, schema.properties[name])]);
    const value = Value.Default(schema, Object.fromEntries(typed));
    return httpPart === "params" || Value.Check(schema, value) ? { value } : { error: invalidInput(schema, value) };
  };

/** `Value.Convert` would also read `true` and `1.5` as the integer 1. */
function fromText(text: unknown, schema: TSchema | undefined): unknown {
  if (Type.IsArray(schema)) return [text].flat().map((item) => fromText(item, schema.items));
  if (typeof text !== "string") return text;
  if (Type.IsBoolean(schema) && /^(true|false)$/.test(text)) return text === "true";
  return (Type.IsInteger(schema) || Type.IsNumber(schema)) && /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}

/** @param servicesOf - the services of the operation with a name */
export function addOperationRoutes<Needs>(
  app: FastifyInstance,
  operations: Readonly<Record<string, AnyOperation<Needs>>>,
  servicesOf: (name: string) => Needs & PerformServices,
): void {
  const run = (name: string, operation: AnyOperation<Needs>, input: unknown, reply: FastifyReply): Promise<unknown> =>
    perform(servicesOf(name), reply.request, operation, input, (etag) => void (etag && reply.header("etag", etag)));

  for (const [name, operation] of Object.entries(operations)) {
    const binding = bindingOf(operation);
    if (binding === undefined) continue;
    const [method, url] = binding.route.split(" ") as [HTTPMethods, string];
    const status = binding.status ?? (Type.IsNull(operation.output) ? 204 : 200);
    const resource = resourceOf(operation, operations);
    app.route({
      method,
      url,
      config: {
        ...declarationOf(operation, binding),
        isFenced: isFenced(operation),
        // `invoke` explains why a local field is refused, and a body that is sent back repeats the path.
        ...(hasBody(binding) && { bodyFields: operation.input as TObject }),
      },
      schema: {
        ...requestSchema(operation, binding),
        ...described(name, operation, binding, status),
        ...(resource && { description: `${operation.description ?? ""} ${sentBackText(resource)}`.trim() }),
      },
      ...(resource && { preValidation: acceptSentBack(resource, binding, servicesOf(name)) }),
      serializerCompiler,
      validatorCompiler,
      ...(operation.maxInputBytes !== undefined && { bodyLimit: operation.maxInputBytes }),
      handler: async (request, reply) => {
        const { limit, after, ...rest } = request.query as { readonly limit?: number; readonly after?: string };
        const query = binding.list === undefined ? (request.query as Fields) : rest;
        const result = await run(name, operation, inputOf(binding, request, query), reply);
        reply.headers(removalHeaders(request));
        if (status === 204) return reply.code(status).send();
        if (binding.list === undefined) return reply.code(status).send(result);
        const { keyOf, isWholeByDefault } = binding.list;
        const { items, ...next } = pageOf(result as unknown[], keyOf, { limit, after }, isWholeByDefault);
        return reply.code(status).send({ [binding.list.name]: items, ...next });
      },
    });
  }

  const nameIn = ({ params }: FastifyRequest): string => (params as { readonly name: string }).name;
  const named = (request: FastifyRequest): AnyOperation<Needs> => {
    const operation = operationIn(operations, nameIn(request));
    if (operation === undefined) throw new HttpProblem("not-found", "this archive has no such operation");
    return operation;
  };
  app.post(`${OPERATIONS_PATH}/:name`, {
    config: { role: "reader", in: "any-collection", runsOn: "primary", isCheckedFirst: true, isFenced: false },
    schema: BY_NAME,
    serializerCompiler,
    bodyLimit: COMMAND_BYTES,
    // Only those who may run an operation with a large input may send one.
    preParsing: async (request) => {
      const { role, maxInputBytes = HTTP_LIMITS.bodyBytes } = named(request);
      requireRoleInAnyCollection(servicesOf(nameIn(request)).callerOf(request), role);
      if (!(Number(request.headers["content-length"]) <= maxInputBytes))
        throw new HttpProblem("payload-too-large", `send a Content-Length of at most ${maxInputBytes} bytes`);
    },
    handler: async (request, reply) => {
      const operation = named(request);
      refuseUnknown(request.body, operation.input as TObject);
      const result = await run(nameIn(request), operation, request.body, reply);
      return { result, removedCopies: copiesRemovedBy(request) };
    },
  });
}

/** A hook, so that the check for unknown fields sees the input that results. */
function acceptSentBack<Needs>(resource: Resource<Needs>, binding: Binding, needs: Needs & PerformServices) {
  return async (request: FastifyRequest): Promise<void> => {
    const present = async (): Promise<Fields> => {
      const invocation = { caller: needs.callerOf(request), isLocal: false };
      try {
        return (await invoke(
          resource.show as AnyOperation<Needs>,
          needs,
          pathInput(binding, request),
          invocation,
        )) as Fields;
      } catch (error) {
        if (PROBLEMS[toProblem(error).code].status === 404) return {};
        throw error;
      }
    };
    const body = await inputOfSentBack(resource, request.body, needs, request.params as Fields, present);
    Object.assign(request, withQueryInBody(resource, body, request.query as Fields));
  };
}

const BY_NAME = {
  summary: "Run an operation by its name",
  description:
    "The command line and the client use this route. The reference of operations lists their names. With `.preview` " +
    "after the name, nothing is changed, and the result says what the operation would take away.",
  security,
  params: Type.Object({ name: Type.String({ maxLength: 64, description: "Name of the operation" }) }),
  body: Type.Object({}, { additionalProperties: true, description: "Its input" }),
  response: {
    200: Type.Object({
      result: Type.Unknown({ description: "Its result" }),
      removedCopies: EffectsSchema.properties.removedCopies,
    }),
    ...ProblemReplies,
  },
};

/** Pairs of a path parameter and its input field. */
function pathFields({ route, params = {} }: Binding): readonly (readonly [string, string])[] {
  return [...route.matchAll(/:(\w+)/g)].map(([, name = ""]) => [name, params[name] ?? name]);
}

/** Callers are refused before the body is read if the path says enough. `invoke` makes the complete check. */
function declarationOf(
  { role, in: field, allowsMirrors, allowsUnknown, maxInputBytes }: AnyOperation,
  binding: Binding,
): RouteDeclaration {
  const [param] = pathFields(binding).find(([, one]) => one === field && (allowsUnknown ?? "local") === "local") ?? [];
  return {
    role,
    runsOn: binding.runsOn ?? "primary",
    ...(field !== undefined && { in: param === undefined ? "any-collection" : `params.${param}` }),
    ...(allowsMirrors && { allowsMirrors }),
    isCheckedFirst: maxInputBytes !== undefined || param === undefined,
  };
}

function requestSchema(operation: AnyOperation, binding: Binding): FastifySchema {
  const { properties } = operation.input as TObject;
  const inPath = pathFields(binding);
  const local = operation.localOnly === true ? [] : (operation.localOnly ?? []);
  const isElsewhere = (field: string) => local.includes(field) || inPath.some(([, one]) => one === field);
  const rest = Object.fromEntries(Object.entries(properties).filter(([field]) => !isElsewhere(field)));
  const params = Object.fromEntries(inPath.map(([param, field]) => [param, properties[field] as TSchema]));
  const paging = binding.list?.isWholeByDefault ? OPTIONAL_PAGING : PAGING;
  const query = { ...(!hasBody(binding) && rest), ...(binding.list && paging) };
  const isFilled = (fields: object) => Object.keys(fields).length > 0;
  return {
    ...(isFilled(params) && { params: Type.Required(Type.Object(params)) }),
    ...(isFilled(query) && { querystring: Type.Object(query) }),
    ...(hasBody(binding) && isFilled(rest) && bodySchema(binding, Type.Object(rest))),
  };
}

function described(name: string, { summary, description, output }: AnyOperation, { list }: Binding, status: number) {
  const page = list && Type.Object({ [list.name]: output, next: NEXT });
  const result = status === 204 ? Type.Null({ description: "Done" }) : (page ?? output);
  const response = { [status]: result, ...ProblemReplies };
  return { operationId: name, summary, ...(description !== undefined && { description }), security, response };
}

function inputOf(binding: Binding, request: FastifyRequest, query: Fields): Fields {
  const given = (hasBody(binding) ? (request.body ?? {}) : query) as Fields;
  if (typeof given !== "object")
    throw new OperationError("BAD_PARAMETERS", { field: "/", problem: "must be an object" });
  return { ...given, ...pathInput(binding, request) };
}

function pathInput(binding: Binding, { params }: FastifyRequest): Fields {
  return Object.fromEntries(pathFields(binding).map(([param, field]) => [field, (params as Fields)[param]]));
}

/** An action whose fields are all optional needs no body. */
function bodySchema({ route }: Binding, body: object): object {
  const { required = [] } = body as { readonly required?: readonly string[] };
  return { body, ...(route.startsWith("POST ") && required.length === 0 && { [OPTIONAL_BODY]: true }) };
}
