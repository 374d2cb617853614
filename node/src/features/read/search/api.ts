/** `GET /api/v1/search`: validates the parameters, calls the federated search and formats the result. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import type { FederatedHit, FederatedResponse } from "../../../archive/archive.ts";
import { ALL_ARCHIVES, replayPath } from "../../../contract/collections/replay-path.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { linkTo } from "../../../web/links.ts";
import { PUBLIC_SEARCH } from "../../../web/requests/declarations.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { SearchQuery, searchArchives, searchOf } from "../../../web/requests/search-request.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { matchingSites } from "./matching-sites.ts";
import { withReading } from "./reading-notice.ts";
import { SearchReply } from "./schemas.ts";

type SearchRoutesOptions = Pick<ConsoleRoutesOptions, "readerFor" | "callerOf" | "nodeId" | "peerName" | "deadlineMs">;

export const searchRoutes: FastifyPluginAsyncTypebox<SearchRoutesOptions> = async (app, options) => {
  app.get(
    "/api/v1/search",
    {
      config: { ...PUBLIC_SEARCH, ...COSTLY },
      schema: {
        summary: "Search the text of archived pages",
        querystring: SearchQuery,
        response: { 200: SearchReply, ...ProblemReplies },
      },
    },
    async (request) => {
      const search = searchOf(request.query, options.readerFor(options.callerOf(request)), request.id);
      const signal = deadlineSignal(request, options.deadlineMs);
      const [result, sites] = await Promise.all([searchArchives(search, signal), matchingSites(search, signal)]);
      return { ...shape(withReading(result, search.q), options, request), ...sites };
    },
  );
};

function shape(result: FederatedResponse, { nodeId, peerName }: SearchRoutesOptions, request: FastifyRequest) {
  // Most hits have the same few sources, and a name is checked against those of all other peers.
  const names = new Map([result.coverage.local, ...result.peers].map(({ node_id }) => [node_id, peerName(node_id)]));
  const nameOf = (id: string): string => names.get(id) ?? peerName(id);
  const named = (archive: FederatedResponse["coverage"]["local"]) => ({ ...archive, name: nameOf(archive.node_id) });
  const { host, type, language, year, collection } = result.facets;
  return {
    ...result,
    coverage: { ...result.coverage, local: named(result.coverage.local) },
    peers: result.peers.map(named),
    hits: result.hits.map((hit) => ({ ...shapeHit(hit, nodeId(), request), sourceNames: hit.sources.map(nameOf) })),
    facets: {
      host: [...host],
      type: [...type],
      language: [...language],
      year: [...year],
      ...(collection === undefined ? {} : { collection: [...collection] }),
    },
  };
}

function shapeHit(
  {
    language,
    sources,
    here,
    simhash: _simhash,
    foundIn: _foundIn,
    isOutOfReach = false,
    isInMirror = false,
    ...hit
  }: FederatedHit,
  nodeId: string,
  request: FastifyRequest,
) {
  const { collection, timestamp, url } = here ?? hit;
  const replay = linkTo(
    request,
    replayPath(isInMirror || sources.includes(nodeId) ? collection : ALL_ARCHIVES, timestamp, url),
  );
  return {
    ...hit,
    sources: [...sources],
    ...(language === undefined ? {} : { language }),
    ...(isOutOfReach ? {} : { replay }),
  };
}
