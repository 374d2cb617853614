/** `/api/v1/collections/{collection}/copies`: the routes of the copy map that do not derive from its operations. */

import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { adminIn } from "../../../web/requests/declarations.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { csvStart } from "../../../web/responses/csv.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, Hash, textReply } from "../../../web/responses/schemas.ts";
import { sendStream } from "../../../web/responses/stream-reply.ts";
import { callsOf, openDownload, tokenRoute } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COPY_OPERATIONS } from "./operations.ts";
import { OVERSIGHT } from "./oversight.ts";
import { Cursor, FilesSchema } from "./schemas.ts";

const { call, describedAs } = callsOf(COPY_OPERATIONS);

const PATH = "/api/v1/collections/:collection/copies";
const params = Type.Object({ collection: CollectionName });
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

const FETCH = tokenRoute(adminIn("params.collection"), {
  ...describedAs("copies-fetch"),
  description: "Adds a file of the copy map to the collection. Responds with 404 if no holder delivers it.",
  params: Type.Object({ collection: CollectionName, hash: Hash }),
  response: { 204: Type.Null({ description: "The collection has the file" }) },
});

/** The types of services are read-only, and those of schemas are not. */
const asReply = <T>(value: T): Writable<T> => value as Writable<T>;
type Writable<T> = { -readonly [K in keyof T]: Writable<Exclude<T[K], undefined>> };

export const copyReportRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const files = { ...describedAs("copies-at-risk"), params, querystring: FilesQuery, response: { 200: FilesSchema } };
  app.get(`${PATH}/files`, tokenRoute(config, files), async (request) =>
    asReply(await call(options, request, "copies-at-risk", { ...request.query, ...request.params })),
  );

  app.post(`${PATH}/files/:hash/fetch`, FETCH, async (request, reply) => {
    await fetchFile(options, request, request.params);
    return reply.code(204).send(null);
  });

  const report = tokenRoute(config, {
    params,
    summary: "A dated, signed report about the copies",
    description:
      "HTML is a summary, and CSV lists every file. `archive-node copies check-report` checks the signature.",
    querystring: ReportQuery,
    response: { 200: textReply("The report", ...Object.values(REPORT_TYPES)) },
  });
  app.get(`${PATH}/report`, { ...report, exposeHeadRoute: false }, async (request, reply) => {
    const asked = { ...request.params, ...request.query };
    const style = { language: languageOf(request), csvStart: csvStart(request.headers) };
    const { fileName, parts } = await openDownload(options, request, COPY_OPERATIONS["copies-report"], asked, style);
    reply.headers({
      "content-type": `${REPORT_TYPES[asked.format]}; charset=utf-8`,
      "content-disposition": `attachment; filename="${fileName}"`,
      "content-security-policy": "sandbox; default-src 'none'; style-src 'unsafe-inline'",
      "cache-control": "private, no-store",
    });
    return sendStream(reply, parts);
  });
});

/** @throws {HttpProblem} `blob-unknown` if no holder delivers the file */
export async function fetchFile(
  options: FeatureNeeds,
  request: FastifyRequest,
  { collection, hash }: { readonly collection: string; readonly hash: string },
): Promise<void> {
  const problem = await call(options, request, "copies-fetch", { collection, hash });
  if (problem !== null) throw new HttpProblem("blob-unknown", `cannot fetch the file: ${problem}`);
}
