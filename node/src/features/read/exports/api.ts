/** Exports the captures, texts or links of a collection or a search as JSON Lines. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { ExportContent } from "../../../archive/services/export-service.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { DateOrder } from "../../../protocol/search-messages.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { currentCaller } from "../../../web/requests/authenticate.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { withSlowChunks } from "../../../web/requests/idle-limit.ts";
import { isClientGone, requestSignal } from "../../../web/requests/request-signal.ts";
import { SearchQuery } from "../../../web/requests/search-request.ts";
import { toProblem } from "../../../web/responses/error-mapping.ts";
import { isStillAllowed, whilePassing } from "../../../web/responses/running-permission.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendBytes, sendHeadOnly } from "../../../web/responses/stream-reply.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import { openExport, type WantedExport } from "./exported.ts";
import { gzipped } from "./gzipped.ts";
import type { FeatureNeeds } from "./needs.ts";
import { ANONYMOUS_ROWS } from "./row-limit.ts";
import { SELECTION_TEXTS } from "./selection.ts";

const JSON_LINES = "application/jsonl";
/** For each trusted peer. */
const CONCURRENT_EXPORTS = 2;

const Rows = {
  rows: Type.Unsafe<ExportContent>({
    type: "string",
    enum: ["captures", "texts", "links"],
    default: "captures",
    description: "What to export",
  }),
  limit: Type.Optional(
    Type.Integer({ minimum: 1, description: `Number of rows. Absent: all, or ${ANONYMOUS_ROWS} without a token` }),
  ),
  compression: Type.Optional(
    Type.Unsafe<"gzip">({
      type: "string",
      enum: ["gzip"],
      description: "Sends a `.jsonl.gz` file, as `application/gzip`",
    }),
  ),
};
const { q, collection, from, to } = SearchQuery.properties;
const sort = Type.Optional(
  Type.Unsafe<DateOrder>({
    type: "string",
    enum: ["newest", "oldest"],
    description: "Orders the rows by date, as in a search. Absent: no particular order",
  }),
);
const scope = Type.Optional(
  Type.Unsafe<"federation" | "local">({
    type: "string",
    enum: ["federation", "local"],
    description: "`local` keeps the query from the peers, so that the last line names no omitted archives",
  }),
);
const selecting = (name: keyof typeof SELECTION_TEXTS) =>
  Type.Optional(Type.String({ maxLength: 16_384, description: SELECTION_TEXTS[name] }));
const Selection = { site: selecting("site"), prefix: selecting("prefix"), from, to, after: selecting("after") };
const CollectionQuery = Type.Object({ ...Rows, ...Selection }, { additionalProperties: false });
const MatchesQuery = Type.Object({ q, collection, from, to, sort, scope, ...Rows }, { additionalProperties: false });
const response = { 200: textReply("One JSON object per line, streamed", JSON_LINES), ...ProblemReplies };
const description =
  "The last line has the `kind` `end`, and says whether the export is `complete`. If a failure or the limit for " +
  "readers without a token cuts it off, the transfer fails too.";
const config = { ...PUBLIC, ...COSTLY };

export const exportRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { callerOf } = options;
  const slots = { peers: new Semaphore(CONCURRENT_EXPORTS), untrusted: options.untrusted.packages };

  const send = async (reply: FastifyReply, wanted: WantedExport, compression?: "gzip"): Promise<FastifyReply> => {
    const { request } = reply;
    const caller = callerOf(request);
    const { fileName, lines, isAllowed } = await openExport(options, wanted, {
      caller,
      currentCaller: () => currentCaller(request, callerOf),
      signal: requestSignal(request),
      describe: (error) => {
        if (!isClientGone(request, error)) request.log.error({ err: error }, "an export failed");
        return toProblem(error).message;
      },
      breakOff: () => reply.raw.destroy(),
    });
    whilePassing(request, isAllowed);
    takeSlot(request, reply, caller, slots);
    reply.headers({
      "content-type": compression ? "application/gzip" : JSON_LINES,
      "content-disposition": `attachment; filename="${fileName}${compression ? ".gz" : ""}"`,
      "cache-control": "private, no-store",
    });
    if (request.method === "HEAD") return sendHeadOnly(reply);
    return sendBytes(reply, guarded(request, reply, compression ? gzipped(lines) : lines));
  };

  app.get(
    "/api/v1/collections/:name/export",
    {
      config: { ...config, isFormTarget: true },
      schema: {
        summary: "The captures, texts or links of a collection as JSON Lines",
        description,
        params: Type.Object({ name: CollectionName }),
        querystring: CollectionQuery,
        response,
      },
    },
    async ({ params: { name }, query: { rows, limit, compression, ...selection } }, reply) =>
      send(reply, { of: { ...selection, name }, rows, limit }, compression),
  );

  app.get(
    "/api/v1/search/export",
    {
      config,
      schema: {
        summary: "The captures, texts or links that a search finds in this archive, as JSON Lines",
        description,
        querystring: MatchesQuery,
        response,
      },
    },
    async ({ query: { rows, limit, compression, ...of } }, reply) => send(reply, { of, rows, limit }, compression),
  );
};

/**
 * Many captures in a row may have no rows. So the idle timeout applies only while the export waits for the client, and
 * the permission is checked for the first chunk too. `sendBytes` checks it for the others.
 */
async function* guarded<T>(
  request: FastifyRequest,
  reply: FastifyReply,
  chunks: AsyncGenerator<T, void>,
): AsyncGenerator<T, void> {
  let isFirst = true;
  for await (const chunk of withSlowChunks(request, chunks)) {
    if (isFirst && !(await isStillAllowed(request))) reply.raw.destroy();
    if (reply.raw.destroyed) return;
    isFirst = false;
    yield chunk;
  }
}
