/** `/api/v1/archive-copies`: copies of pages and sites from archives that speak Memento or CDX. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { ArchiveCopySchema, CopyRequestSchema } from "../../contract/archive-copies.ts";
import { OTHER_PROTOCOLS } from "../../contract/settings/other-archives.ts";
import { linkTo } from "../../web/links.ts";
import { ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";
import { COPYING, copiesOf } from "./caller-copies.ts";

const PATH = "/api/v1/archive-copies";
const config = { ...COPYING, isCheckedFirst: true };
const security = [{ token: [] }];
const OfCopy = {
  security,
  params: Type.Object({ id: Type.String({ maxLength: 63 }) }),
  response: { 200: ArchiveCopySchema, ...ProblemReplies },
};
const Listing = Type.Object({
  copies: Type.Array(ArchiveCopySchema, { description: "The newest first" }),
  archives: Type.Array(
    Type.Object({ id: Type.String(), name: Type.String(), protocol: Type.Enum([...OTHER_PROTOCOLS]) }),
    { description: "Those that are switched on" },
  ),
});

export const archiveCopyRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { callerOf, otherArchives } = options;

  app.post(
    PATH,
    {
      config,
      schema: {
        summary: "Start to copy a page or a site from a Memento or CDX archive",
        description: "The captures keep their dates, and record their source. A copy continues after a restart.",
        security,
        body: Type.Object(CopyRequestSchema.properties, { additionalProperties: false }),
        response: { 202: ArchiveCopySchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const copy = await copiesOf(options, callerOf(request)).begin(request.body);
      reply.code(202).header("location", linkTo(request, `${PATH}/${copy.id}`));
      return copy;
    },
  );

  const summary = "The copies into the caller's collections, and the archives from which it can copy";
  app.get(
    PATH,
    { config, schema: { summary, security, response: { 200: Listing, ...ProblemReplies } } },
    async (request) => ({
      copies: [...copiesOf(options, callerOf(request)).all()],
      archives: otherArchives.all().map(({ address: { id, name, protocol } }) => ({ id, name, protocol })),
    }),
  );

  app.get(`${PATH}/:id`, { config, schema: { ...OfCopy, summary: "The progress of a copy" } }, async (request) =>
    copiesOf(options, callerOf(request)).get(request.params.id),
  );

  app.post(
    `${PATH}/:id/cancel`,
    { config, schema: { ...OfCopy, summary: "End a copy, and keep the captures that have arrived" } },
    (request) => copiesOf(options, callerOf(request)).cancel(request.params.id),
  );
};
