/**
 * `GET /{collection}/cdx`: looks captures up as pywb's CDX server does. The parameters are read in
 * `node/src/replay/cdx/pywb/`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { AccessPolicy } from "../../archive/access.ts";
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type { SharedCaptureService } from "../../archive/services/raw-capture-service.ts";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { PUBLIC_VIEW } from "../../web/requests/declarations.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import { reportHolders } from "../../web/responses/holder-coverage.ts";
import { whileAllowed } from "../../web/responses/running-permission.ts";
import { CollectionName, ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { sendCdx } from "../../web/responses/send-cdx.ts";

export interface CdxRoutesOptions {
  readonly cdx: CdxService;
  readonly mementos: Pick<SharedCaptureService, "holderOutcomes">;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  /** Deadline of the whole request, in milliseconds. Long results are read in pages. */
  readonly deadlineMs: number;
}

export const cdxRoutes: FastifyPluginAsyncTypebox<CdxRoutesOptions> = async (app, options) => {
  app.get(
    "/:collection/cdx",
    {
      config: { ...PUBLIC_VIEW, ...COSTLY },
      schema: {
        summary: "Captures of a URL, in the format of pywb's CDX server",
        params: Type.Object({ collection: CollectionName }),
        response: {
          200: textReply(
            "Lines in the chosen output format",
            "text/x-cdxj",
            "text/x-ndjson",
            "text/plain",
            "application/json",
            "application/link-format",
          ),
          ...ProblemReplies,
        },
      },
    },
    async (request, reply) => {
      // Peers are not asked for the view of all collections.
      const view = {
        ...options.access.view(options.callerOf(request), request.params.collection),
        audience: undefined,
      };
      whileAllowed(request, { access: options.access, callerOf: options.callerOf, collections: view.collections });
      const signal = deadlineSignal(request, options.deadlineMs);
      return sendCdx(
        request,
        reply,
        (params) => options.cdx.query(view, params, signal, request.pathPrefix),
        () => void reportHolders(reply, options.mementos, view),
      );
    },
  );
};
