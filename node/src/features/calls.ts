/** Lets a form or a hand-written API route call an operation by its name, as commands and the client do. */

import type { FastifyRequest, FastifySchema } from "fastify";
import type { Static, TObject } from "typebox";
import type { Accepted } from "../contract/schemas/schema-fields.ts";
import type { AnyOperation } from "../operations/operation.ts";
import { previewOf } from "../operations/preview.ts";
import type { RouteDeclaration } from "../web/requests/declarations.ts";
import { refuseIgnoredOptions } from "../web/requests/ignored-options.ts";
import { type PerformServices, perform } from "../web/requests/perform.ts";
import { requestSignal } from "../web/requests/request-signal.ts";
import { ProblemReplies } from "../web/responses/schemas.ts";
import type { Download, DownloadOperation } from "./downloads.ts";
import { OPERATIONS, type OperationInput, type OperationName, type OperationResult } from "./operations.ts";
import type { FeatureOptions } from "./options.ts";

export async function call<N extends OperationName>(
  services: NoInfer<Parameters<(typeof OPERATIONS)[N]["run"]>[0]> & PerformServices,
  request: FastifyRequest,
  name: N,
  input: OperationInput<N>,
): Promise<OperationResult<N>> {
  refuseIgnoredOptions(request, OPERATIONS[name] as AnyOperation);
  return perform(services as never, request, OPERATIONS[name] as AnyOperation, input) as Promise<OperationResult<N>>;
}

/** For a route that streams what a command reads in parts. */
export function openDownload<Input extends TObject, Style>(
  services: FeatureOptions,
  request: FastifyRequest,
  { open, ...checks }: DownloadOperation<Input, Style>,
  input: NoInfer<Accepted<Static<Input>>>,
  style?: Style,
): Promise<Download> {
  const run: typeof open = (needs, valid, call) =>
    open(needs, valid, { ...call, signal: requestSignal(request) }, style);
  return perform(services, request, { ...checks, run } as AnyOperation<FeatureOptions>, input) as Promise<Download>;
}

type PreviewNeeds<O> = O extends { readonly preview?: (needs: infer Needs, ...rest: never[]) => unknown }
  ? Needs
  : never;

/** What the call would take away or make visible. */
export function previewCall<N extends OperationName>(
  services: NoInfer<PreviewNeeds<(typeof OPERATIONS)[N]>> & PerformServices,
  request: FastifyRequest,
  name: N,
  input: OperationInput<N>,
) {
  return perform(services as never, request, previewOf(OPERATIONS[name] as AnyOperation<FeatureOptions>), input);
}

/** The options of an API route that needs a token, and does not derive from an operation. */
export function tokenRoute<const Schema extends FastifySchema & { readonly response: object }>(
  config: RouteDeclaration,
  schema: Schema,
) {
  const response = { ...schema.response, ...ProblemReplies };
  return { config, schema: { security: [{ token: [] }], ...schema, response } as Schema };
}

/** For the schema of a route that does what an operation does, with another request or response. */
export function describedAs(name: OperationName): { readonly summary: string; readonly description?: string } {
  const { summary, description } = OPERATIONS[name];
  return { summary, ...(description !== undefined && { description }) };
}
