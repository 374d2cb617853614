/** `/api/v1/members/crawls`: lets read replicas copy the progress of crawls, so that they can continue them. */
import type { Readable } from "node:stream";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import type { CheckpointSource } from "../../../collect/crawl/failover/checkpoint-source.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { MEMBERS } from "./api.ts";

export interface CheckpointRoutesOptions {
  /** Absent on a replica; then there are no such routes. */
  readonly checkpoints: CheckpointSource | undefined;
}

const HIDDEN = { hide: true } as object;
const Name = Type.String({ pattern: "^[A-Za-z0-9_][-A-Za-z0-9_.]*$" });
const Position = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const FRONTIER = { ...HIDDEN, params: Type.Object({ crawl: Name }) };
const FILE = {
  ...HIDDEN,
  params: Type.Object({ crawl: Name, file: Name }),
  querystring: Type.Object({ start: Position, end: Position }),
};

export const checkpointRoutes: FastifyPluginAsyncTypebox<CheckpointRoutesOptions> = async (app, options) => {
  const { checkpoints } = options;
  if (checkpoints === undefined) return;
  app.get(MEMBER_PATHS.crawls, { config: MEMBERS, schema: HIDDEN }, () => checkpoints.list());
  app.get(`${MEMBER_PATHS.crawls}/:crawl/frontier`, { config: MEMBERS, schema: FRONTIER }, async (request, reply) => {
    const copy = () => checkpoints.frontier(request.params.crawl, requestSignal(request));
    return send(reply, await withoutIdleLimit(request, copy));
  });
  app.get(
    `${MEMBER_PATHS.crawls}/:crawl/files/:file`,
    { config: MEMBERS, schema: FILE },
    async ({ params, query }, reply) =>
      send(reply, await checkpoints.openFile(params.crawl, params.file, query.start, query.end)),
  );
};

function send(reply: FastifyReply, content: Readable | undefined): FastifyReply {
  if (content === undefined) throw new HttpProblem("blob-unknown", "the crawl has no such file");
  return reply.type("application/octet-stream").send(content);
}
