/**
 * `GET /cdx/search/cdx` and `/cdx/search/xd`: looks captures up as the Wayback Machine's CDX server does, in all collections that the caller
 * may read. The parameters are read in `node/src/replay/cdx/wayback/`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { type AccessPolicy, holdersFor } from "../../archive/access.ts";
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type { SharedCaptureService } from "../../archive/services/raw-capture-service.ts";
import type { View } from "../../archive/services/view.ts";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import { reportHolders } from "../../web/responses/holder-coverage.ts";
import { whileAllowed } from "../../web/responses/running-permission.ts";
import { ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { sendCdx } from "../../web/responses/send-cdx.ts";

export interface WaybackCdxRoutesOptions {
  readonly cdx: CdxService;
  readonly mementos: Pick<SharedCaptureService, "holderOutcomes">;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  /** Deadline of the whole request, in milliseconds. */
  readonly deadlineMs: number;
}

export const waybackCdxRoutes: FastifyPluginAsyncTypebox<WaybackCdxRoutesOptions> = async (app, options) => {
  const { access, callerOf, cdx, deadlineMs } = options;
  // The Wayback Machine's own pages use the second path.
  for (const path of ["/cdx/search/cdx", "/cdx/search/xd"])
    app.get(
      path,
      {
        config: { role: "anyone", runsOn: "primary-if-divided", ...COSTLY },
        schema: {
          summary: "Captures of a URL, in the format of the Wayback Machine's CDX server",
          description: "`collection`, which may be repeated, limits the result to these collections.",
          response: {
            200: textReply("Columns, or with output=json a list of lists", "text/plain", "application/json"),
            ...ProblemReplies,
          },
        },
      },
      async (request, reply) => {
        const caller = callerOf(request);
        let view: View = { name: "cdx", collections: [], audience: undefined, ...holdersFor(caller) };
        const query = async (params: URLSearchParams) => {
          const named = params.getAll("collection").map((name) => access.readable(caller, name));
          const read = named.length === 0 ? access.allReadable(caller) : named;
          view = { ...view, collections: read.map(({ name }) => name) };
          whileAllowed(request, { access, callerOf, collections: view.collections });
          return cdx.wayback(view, params, deadlineSignal(request, deadlineMs));
        };
        return sendCdx(request, reply, query, () => void reportHolders(reply, options.mementos, view));
      },
    );
};
