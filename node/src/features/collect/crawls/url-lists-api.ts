/** `POST /api/v1/url-lists`: how crawls read a list of URLs. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { EncodingError } from "../../../contract/input/saved-text.ts";
import { ENCODING } from "../../../contract/settings/fields.ts";
import { inUnicode } from "../../../platform/url-lists/list-encoding.ts";
import { readUrlFile, SKIP_REASONS, type UrlList } from "../../../platform/url-lists/url-list.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

/** Decompressed. The list is read on the thread that answers requests. */
const MAX_BYTES = 2 * 1024 ** 2;

const Reply = Type.Object({
  urls: Type.Array(
    Type.Object({
      url: Type.String(),
      has_scheme: Type.Boolean({ description: "If false, a crawl tries HTTPS and then HTTP" }),
    }),
  ),
  skipped: Type.Array(
    Type.Object({
      line: Type.Optional(Type.Integer({ minimum: 1 })),
      text: Type.String(),
      reason: Type.String({ description: `One of: ${Object.keys(SKIP_REASONS).join(", ")}` }),
    }),
    { description: "The first 1,000" },
  ),
  problems: Type.Integer({ minimum: 0, description: "Skipped entries, not counting a header" }),
});

export const urlListRoutes: FastifyPluginAsyncTypebox = async (app) => {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.post(
    "/api/v1/url-lists",
    {
      config: { role: "contributor", in: "any-collection", runsOn: "primary", isFenced: false },
      schema: {
        summary: "Read a list of URLs as a crawl would",
        description:
          "The body is text, CSV, XLSX or a bookmark export of up to 2 MiB when unpacked. The format is detected from the " +
          "content. Nothing is fetched or stored.",
        security: [{ token: [] }],
        consumes: ["application/octet-stream"],
        querystring: Type.Object({ encoding: Type.Optional(Type.String(ENCODING)) }),
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    async (request) => {
      const { urls, skipped, problems } = listIn(
        Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0),
        request.query.encoding,
      );
      return {
        urls: urls.map(({ url, hasScheme }) => ({ url, has_scheme: hasScheme })),
        skipped: [...skipped],
        problems,
      };
    },
  );
};

function listIn(bytes: Buffer, encoding: string | undefined): UrlList {
  try {
    return readUrlFile(inUnicode(bytes, encoding, MAX_BYTES), MAX_BYTES);
  } catch (error) {
    if (error instanceof EncodingError)
      throw new HttpProblem("bad-request", `the list cannot be read: ${error.message}`);
    throw new HttpProblem("bad-request", "the compressed list is damaged, or larger than 2 MiB");
  }
}
