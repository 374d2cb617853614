/** The long poll by which a peer learns that signed documents that it follows have changed. */

import { PassThrough } from "node:stream";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { DocumentWaits } from "../../../federation/documents/document-tags.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { DOCUMENTS, WaitQuerySchema } from "../../../protocol/document-messages.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

interface WaitRouteOptions {
  readonly path: string;
  readonly summary: string;
  readonly callerOf: CallerOf;
  readonly next: DocumentWaits["next"];
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

const WAITING = { perPeer: 8, untrusted: 256 } as const;

export const waitRoute: FastifyPluginAsyncTypebox<WaitRouteOptions> = async (
  app,
  { callerOf, next, draining, path, summary },
) => {
  const waiting = new Semaphore();
  app.get(
    `${FEDERATION_PATH}${path}`,
    {
      config: { role: "peer", runsOn: "primary" },
      schema: {
        summary,
        querystring: WaitQuerySchema,
        response: {
          200: Type.Unknown({ description: "The present `state`, when it has changed or the time is up" }),
          ...ProblemReplies,
        },
      },
    },
    (request, reply) => {
      const caller = asPeer(callerOf(request));
      const untrusted = isKnownOrMember(caller) ? [] : [{ key: "untrusted", limit: WAITING.untrusted }];
      const permit = waiting.tryAcquire([{ key: caller.nodeId, limit: WAITING.perPeer }, ...untrusted]);
      if (permit === undefined) throw new HttpProblem("overloaded", "too many requests are already waiting");
      const seconds = Math.min(request.query.seconds ?? DOCUMENTS.waitSeconds, DOCUMENTS.maxWaitSeconds);
      const signal = anySignal([deadlineSignal(request, seconds * 1000), draining]);
      // The head is sent at once: the caller measures round trips by it.
      const body = new PassThrough();
      body.write(" ");
      next(caller, request.query.state, signal)
        .then((response) => body.end(JSON.stringify(response)))
        .catch((error: unknown) => body.destroy(error as Error))
        .finally(permit.release);
      return reply.type("application/json").send(body);
    },
  );
};
