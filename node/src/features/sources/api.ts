/** `/api/v1/sources`: lists, saves, checks and removes sources. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { NAME } from "../../contract/settings/fields.ts";
import { locationText, type SourceConfig } from "../../contract/settings/sources.ts";
import { type SourceView, SourceViewSchema } from "../../contract/source-view.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { knownEntry } from "../../web/requests/entry-forms.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";

const PATH = "/api/v1/sources";
const security = [{ token: [] }];
const params = Type.Object({ source: Type.String({ ...NAME, description: "Name of the source" }) });
/** The settings model validates the rest, and names the field. */
const Source = Type.Object({
  collection: CollectionName,
  inPlace: Type.Optional(Type.Boolean({ description: "Serve the files from where they are, without a copy" })),
  copy: Type.Optional(Type.Boolean({ description: "With `inPlace`: also copy them, in the background" })),
  schedule: Type.Optional(Type.String({ description: "Cron with five fields, in UTC. Absent: every five minutes" })),
  from: Type.Object({}, { additionalProperties: true, description: "The location, as in the configuration file" }),
});
const response = { 200: SourceViewSchema, ...ProblemReplies };

export const sourceApiRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { settings, sources, changes, callerOf } = options;
  const config = ADMINISTRATION;
  const viewOf = (name: string): SourceView => {
    const view = sources.views().find((one) => one.name === name);
    if (view === undefined) throw new HttpProblem("not-found", "there is no such source");
    return view;
  };
  const record = (author: string, action: "save-source" | "remove-source", source: SourceConfig) =>
    changes.record(author, {
      action,
      collection: source.collection,
      subject: `${source.name}: ${locationText(source)}`,
    });

  const list = { 200: Type.Object({ sources: Type.Array(SourceViewSchema) }), ...ProblemReplies };
  app.get(PATH, { config, schema: { summary: "Sources with their status", security, response: list } }, async () => ({
    sources: [...sources.views()],
  }));

  app.get(
    `${PATH}/:source`,
    { config, schema: { summary: "The status of a source, with the progress of a load", security, params, response } },
    async (request) => viewOf(request.params.source),
  );

  app.put(
    `${PATH}/:source`,
    {
      config,
      schema: {
        summary: "Create or replace a source",
        description: "It may use only what `allowInBrowser` allows.",
        security,
        params,
        body: Source,
        response,
      },
    },
    async (request) => {
      const source = { ...request.body, name: request.params.source } as SourceConfig;
      const author = authorOf(callerOf(request));
      await sources.accept(source, author);
      await record(author, "save-source", source);
      return viewOf(source.name);
    },
  );

  app.post(
    `${PATH}/:source/check`,
    { config, schema: { summary: "Start a check of all files of a source", security, params, response } },
    async ({ params: { source } }) => {
      sources.checkNow(source);
      return viewOf(source);
    },
  );

  app.delete(
    `${PATH}/:source`,
    {
      config,
      schema: {
        summary: "Remove a source",
        description: "Copied files stay. Files in place are not served until it is added again. Nothing is deleted.",
        security,
        params,
        response: { 204: Type.Null({ description: "Removed" }), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { key, value } = knownEntry(settings, "sources", request.params.source);
      const author = authorOf(callerOf(request));
      await sources.remove(key, author);
      await record(author, "remove-source", value);
      return reply.code(204).send(null);
    },
  );
};
