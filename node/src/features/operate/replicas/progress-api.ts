/**
 * `/api/v1/members/progress`: lets read replicas copy the files that record how far the primary's background work has got,
 * such as which files of each source are imported. A replica that becomes the primary then continues from there.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { ProgressSource } from "../../../archive/promotion/progress/progress-source.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { MEMBERS } from "./api.ts";

export interface ProgressRoutesOptions {
  readonly progress: ProgressSource;
}

const HIDDEN = { hide: true } as object;
const LIST = { ...HIDDEN, querystring: Type.Object({ entries: Type.String({ default: "" }) }) };
const FILE = { ...HIDDEN, querystring: Type.Object({ path: Type.String({ maxLength: 255 }) }) };

export const progressRoutes: FastifyPluginAsyncTypebox<ProgressRoutesOptions> = async (app, options) => {
  const { progress } = options;
  const config = { ...MEMBERS, runsOn: "any" } as const;
  app.get(MEMBER_PATHS.progress, { config, schema: LIST }, (request) =>
    progress.list(request.query.entries.split(","), requestSignal(request)),
  );
  app.get(`${MEMBER_PATHS.progress}/file`, { config, schema: FILE }, async (request, reply) => {
    const content = await withoutIdleLimit(request, () => progress.read(request.query.path, requestSignal(request)));
    if (content === undefined) throw new HttpProblem("blob-unknown", "there is no such file of progress");
    return reply.type("application/octet-stream").send(content);
  });
};
