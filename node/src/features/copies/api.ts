/** `/api/v1/collections/{collection}/copies`: the copy map, its files, verification on request, and signed reports. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { languageOf } from "../../web/requests/language.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { csvStart } from "../../web/responses/csv.ts";
import { CollectionName, Hash, ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { sendStream } from "../../web/responses/stream-reply.ts";
import type { FeatureOptions } from "../options.ts";
import { fetchFile, found, OVERSIGHT, overseenSummaries, startVerification } from "./oversight.ts";
import { reportFileName, signedReport } from "./report.ts";
import { CopiesSchema, Cursor, FilesSchema, ReceiptSchema, SummarySchema } from "./schemas.ts";

const PATH = "/api/v1/collections/:collection/copies";
const SHARED = { security: [{ token: [] }], params: Type.Object({ collection: CollectionName }) };
const config = { ...OVERSIGHT, in: "params.collection" } as const;
const REPORT_TYPES = { html: "text/html", csv: "text/csv" } as const;

const FilesQuery = Type.Object(
  {
    all: Type.Boolean({ default: false, description: "List all files, not only those at risk" }),
    limit: Type.Integer({ minimum: 1, maximum: 1_000, default: 100 }),
    after: Type.Optional(Cursor),
  },
  { additionalProperties: false },
);
const ReportQuery = Type.Object(
  { format: Type.Enum(["html", "csv"], { default: "html" }) },
  { additionalProperties: false },
);

const FETCH = {
  config: { role: "administrator", in: "params.collection", runsOn: "primary" },
  schema: {
    security: SHARED.security,
    params: Type.Object({ collection: CollectionName, hash: Hash }),
    summary: "Fetch a file that only other holders have",
    description: "Adds a file of the copy map to the collection. Responds with 404 if no holder delivers it.",
    response: { 204: Type.Null({ description: "The collection has the file" }), ...ProblemReplies },
  },
} as const;

/** The types of services are read-only, and those of schemas are not. */
const asReply = <T>(value: T): Writable<T> => value as Writable<T>;
type Writable<T> = { -readonly [K in keyof T]: Writable<Exclude<T[K], undefined>> };

export const copyRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { copies } = options;

  const overview = {
    summary: "The state of the copies of all collections",
    description: "Lists the collections that the caller administers.",
    security: SHARED.security,
    response: { 200: Type.Object({ collections: Type.Array(SummarySchema) }), ...ProblemReplies },
  };
  app.get("/api/v1/copies", { config: OVERSIGHT, schema: overview }, (request) => ({
    collections: [...overseenSummaries(options, request)],
  }));

  const map = {
    ...SHARED,
    summary: "The copy map of a collection",
    description: "How many verified copies its files have, and who holds them. For administrators of the collection.",
    response: { 200: CopiesSchema, ...ProblemReplies },
  };
  app.get(PATH, { config, schema: map }, async (request) =>
    asReply(found(await copies.map(request.params.collection, requestSignal(request)))),
  );

  const files = {
    ...SHARED,
    summary: "Files at risk, and their holders",
    description: "Files with fewer verified copies than the minimum; without a minimum, those with none.",
    querystring: FilesQuery,
    response: { 200: FilesSchema, ...ProblemReplies },
  };
  app.get(`${PATH}/files`, { config, schema: files }, async (request) => {
    const name = request.params.collection;
    const { all, limit, after } = request.query;
    return asReply(found(await copies.files(name, { onlyAtRisk: !all, limit, after }, requestSignal(request))));
  });

  const verification = {
    ...SHARED,
    summary: "Make the holders verify their copies",
    description: "A run in progress continues. `holders[].verification` of the copy map shows the progress.",
    response: { 202: ReceiptSchema, ...ProblemReplies },
  };
  app.post(`${PATH}/verification`, { config, schema: verification }, async (request, reply) =>
    reply.code(202).send(asReply(await startVerification(options, request, request.params.collection))),
  );

  app.post(`${PATH}/files/:hash/fetch`, FETCH, async (request, reply) => {
    await fetchFile(options, request, request.params);
    return reply.code(204).send(null);
  });

  const report = {
    ...SHARED,
    summary: "A dated, signed report about the copies",
    description:
      "HTML is a summary, and CSV lists every file. `archive-node copies check-report` checks the signature.",
    querystring: ReportQuery,
    response: { 200: textReply("The report", ...Object.values(REPORT_TYPES)), ...ProblemReplies },
  };
  app.get(`${PATH}/report`, { config, schema: report, exposeHeadRoute: false }, async (request, reply) => {
    const asked = {
      map: found(await copies.map(request.params.collection, requestSignal(request))),
      format: request.query.format,
      created: new Date().toISOString(),
      language: languageOf(request),
      csvStart: csvStart(request.headers),
    };
    reply.headers({
      "content-type": `${REPORT_TYPES[asked.format]}; charset=utf-8`,
      "content-disposition": `attachment; filename="${reportFileName(asked)}"`,
      "content-security-policy": "sandbox; default-src 'none'; style-src 'unsafe-inline'",
      "cache-control": "private, no-store",
    });
    return sendStream(reply, signedReport(copies, asked, requestSignal(request)));
  });
};
