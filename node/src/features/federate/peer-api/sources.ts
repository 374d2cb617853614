/** The routes by which copies follow their sources: `POST /sync/sources` and `POST /sync/withheld`, below `/api/v1/federation`. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import { type Caller, isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import {
  COPY_SOURCES,
  SourcesRequestSchema,
  SourcesResponseSchema,
  WithheldRequestSchema,
  WithheldResponseSchema,
} from "../../../protocol/copy-sources.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { FileSelectionRoutesOptions } from "./file-selection.ts";

export interface SourceRoutesOptions extends FileSelectionRoutesOptions {
  readonly sources: NonNullable<FileSelectionRoutesOptions["sources"]>;
  /** @throws {HttpProblem} the caller may not read lists */
  readonly listReader: (request: FastifyRequest) => Caller;
}

const ROUTE = {
  config: { role: "peer", runsOn: "primary" },
  bodyLimit: COPY_SOURCES.requestBytes,
  validatorCompiler: strictBody,
} as const;
const IN_DOUBT_MS = 5_000;

export const sourceRoutes: FastifyPluginAsyncTypebox<SourceRoutesOptions> = async (app, options) => {
  const { sources, collectionFor, listReader } = options;
  const turns = new Semaphore(2);
  // Requests wait instead of failing, because a holder asks about all its collections at once. Untrusted peers share a queue.
  const turnOf = (request: FastifyRequest, caller: Caller) =>
    turns.acquire(isKnownOrMember(caller) ? asPeer(caller).nodeId : "", requestSignal(request));
  app.post(
    `${FEDERATION_PATH}${COPY_SOURCES.sourcesPath}`,
    {
      ...ROUTE,
      schema: {
        summary: "The archives that first had some files",
        body: SourcesRequestSchema,
        response: { 200: SourcesResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const { collection, hashes } = request.body;
      const caller = asPeer(listReader(request));
      using _turn = await turnOf(request, caller);
      const entry = collectionFor(request, collection);
      return await sources.statements.sourcesOf(caller, entry, hashes, requestSignal(request));
    },
  );
  app.post(
    `${FEDERATION_PATH}${COPY_SOURCES.withheldPath}`,
    {
      ...ROUTE,
      schema: {
        summary: "What the source of some files allows for their copies now",
        body: WithheldRequestSchema,
        response: { 200: WithheldResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = asPeer(listReader(request));
      using _turn = await turnOf(request, caller);
      if (sources.statements.isInDoubt(request.body.collection))
        throw new HttpProblem("overloaded", "this node is recovering its rules", { retryAfterMs: IN_DOUBT_MS });
      return await sources.withheld(caller, request.body, requestSignal(request));
    },
  );
};
