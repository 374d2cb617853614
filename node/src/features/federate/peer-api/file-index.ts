/** `GET /api/v1/federation/sync/index`: the captures and texts of a file, for an index-only mirror. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { FILE_INDEX, FileIndexPageSchema, FileIndexQuery } from "../../../protocol/file-index.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { liftIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { FileSelectionRoutesOptions } from "./file-selection.ts";

export const fileIndexRoute: FastifyPluginAsyncTypebox<FileSelectionRoutesOptions> = async (app, options) => {
  const slots = { peers: new Semaphore(SYNC_LIMITS.blobsPerPeer), untrusted: options.untrusted.files };
  app.get(
    `${FEDERATION_PATH}${FILE_INDEX.path}`,
    {
      // Extracting texts costs as much as indexing them.
      config: { role: "trusted-peer", runsOn: "primary" },
      schema: {
        summary: "The captures of a file that the public may see, with their texts; for trusted peers",
        querystring: FileIndexQuery,
        response: { 200: FileIndexPageSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { collection, hash, from = 0 } = request.query;
      const caller = options.callerOf(request);
      options.collectionFor(request, collection);
      liftIdleLimit(reply, caller);
      takeSlot(request, reply, caller, slots);
      const page = await options.fileIndex.page({ collection, hash }, from, requestSignal(request));
      if (page === undefined) throw new HttpProblem("blob-unknown", "the collection has no intact copy of this file");
      return page;
    },
  );
};
