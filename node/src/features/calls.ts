/** Lets a form or a hand-written API route call an operation by its name, as commands and the client do. */

import type { FastifyRequest, FastifySchema } from "fastify";
import type { Static, TObject } from "typebox";
import type { Accepted } from "../contract/schemas/schema-fields.ts";
import type { AnyOperation, InputOf, ResultOf } from "../operations/operation.ts";
import { previewOf } from "../operations/preview.ts";
import type { RouteDeclaration } from "../web/requests/declarations.ts";
import { type PerformServices, perform } from "../web/requests/perform.ts";
import { requestSignal } from "../web/requests/request-signal.ts";
import { ProblemReplies } from "../web/responses/schemas.ts";
import type { Download, DownloadOperation } from "./downloads.ts";

type PreviewNeeds<O> = O extends { readonly preview?: (needs: infer Needs, ...rest: never[]) => unknown }
  ? Needs
  : never;

/** The calls of the operations in a list. The caller's services must include those of the operation. */
export function callsOf<List extends Readonly<Record<keyof List, AnyOperation>>>(operations: List) {
  return {
    call: async <N extends keyof List>(
      services: NoInfer<Parameters<List[N]["run"]>[0]> & PerformServices,
      request: FastifyRequest,
      name: N,
      input: InputOf<List[N]>,
    ): Promise<ResultOf<List[N]>> => {
      const operation: AnyOperation = operations[name];
      return (await perform(services as never, request, operation, input)) as ResultOf<List[N]>;
    },
    /** What the call would take away or make visible. */
    previewCall: <N extends keyof List>(
      services: NoInfer<PreviewNeeds<List[N]>> & PerformServices,
      request: FastifyRequest,
      name: N,
      input: InputOf<List[N]>,
    ) => perform(services as never, request, previewOf(operations[name] as AnyOperation), input),
    /** For the schema of a route that does what an operation does, with another request or response. */
    describedAs: (name: keyof List): { readonly summary: string; readonly description?: string } => {
      const { summary, description } = operations[name];
      return { summary, ...(description !== undefined && { description }) };
    },
  };
}

/** For a route that streams what a command reads in parts. */
export function openDownload<Needs, Input extends TObject, Style>(
  services: NoInfer<Needs> & PerformServices,
  request: FastifyRequest,
  { open, ...checks }: DownloadOperation<Needs, Input, Style>,
  input: NoInfer<Accepted<Static<Input>>>,
  style?: Style,
): Promise<Download> {
  const run: typeof open = (needs, valid, call) =>
    open(needs, valid, { ...call, signal: requestSignal(request) }, style);
  return perform(services, request, { ...checks, run } as AnyOperation<Needs>, input) as Promise<Download>;
}

/** The options of an API route that needs a token, and does not derive from an operation. */
export function tokenRoute<const Schema extends FastifySchema & { readonly response: object }>(
  config: RouteDeclaration,
  schema: Schema,
) {
  const response = { ...schema.response, ...ProblemReplies };
  return { config, schema: { security: [{ token: [] }], ...schema, response } as Schema };
}
