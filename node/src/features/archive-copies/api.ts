/** The two routes of `/api/v1/archive-copies` that add to the result of their operation. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { ArchiveCopySchema, CopyRequestSchema } from "../../contract/archive-copies.ts";
import { OTHER_PROTOCOLS } from "../../contract/settings/other-archives.ts";
import { linkTo } from "../../web/links.ts";
import { perform } from "../../web/requests/perform.ts";
import { ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";
import { ARCHIVE_COPY_OPERATIONS, COPYING } from "./operations.ts";

const PATH = "/api/v1/archive-copies";
const config = { ...COPYING, runsOn: "primary", isCheckedFirst: true } as const;
const security = [{ token: [] }];
const { "copy-start": start, "copy-list": list } = ARCHIVE_COPY_OPERATIONS;
const Listing = Type.Object({
  copies: Type.Array(ArchiveCopySchema, { description: "The newest first" }),
  archives: Type.Array(
    Type.Object({ id: Type.String(), name: Type.String(), protocol: Type.Enum([...OTHER_PROTOCOLS]) }),
    { description: "Those that are switched on" },
  ),
});

export const archiveCopyRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  app.post(
    PATH,
    {
      config,
      schema: {
        summary: start.summary,
        description: start.description ?? "",
        security,
        body: Type.Object(CopyRequestSchema.properties, { additionalProperties: false }),
        response: { 202: ArchiveCopySchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const copy = await perform(options, request, start, request.body);
      reply.code(202).header("location", linkTo(request, `${PATH}/${copy.id}`));
      return copy;
    },
  );

  const summary = "The copies into the caller's collections, and the archives from which it can copy";
  app.get(
    PATH,
    { config, schema: { summary, security, response: { 200: Listing, ...ProblemReplies } } },
    async (request) => ({
      copies: [...(await perform(options, request, list, {}))],
      archives: options.otherArchives.all().map(({ address: { id, name, protocol } }) => ({ id, name, protocol })),
    }),
  );
};
