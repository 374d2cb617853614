/**
 * `POST /api/v1/federation/sync/reconcile`: compares the caller's files of a collection with those of this node,
 * without sending whole lists.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { Caller } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { RECONCILE_LIMITS, RECONCILE_TYPE } from "../../../protocol/reconcile-message.ts";
import { formatCursor } from "../../../protocol/sync-messages.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import type { SyncRoutesOptions } from "./sync-options.ts";

export interface ReconcileRouteOptions extends Pick<SyncRoutesOptions, "comparing"> {
  /** @throws {HttpProblem} the caller may not copy it */
  readonly collectionFor: (request: FastifyRequest, name: string) => CollectionConfig;
  readonly callerOf: (request: FastifyRequest) => Caller;
}

/** CPU time per caller and window. Legitimate comparisons of a million files use a hundredth of it. */
const CPU = { limitMs: 2_000, windowMs: 60_000 };

export const reconcileRoute: FastifyPluginAsyncTypebox<ReconcileRouteOptions> = async (app, options) => {
  const spent = new SpentTime();
  app.removeAllContentTypeParsers();
  app.addContentTypeParser(RECONCILE_TYPE, { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.post(
    `${FEDERATION_PATH}/sync/reconcile`,
    {
      config: { role: "anyone", runsOn: "primary", isFenced: false },
      bodyLimit: RECONCILE_LIMITS.messageBytes,
      schema: {
        summary: "Compare the files of a collection, by messages of the Negentropy protocol, version 1",
        description: "`ASFP-Cursor` is the position in `sync/changes` after the compared files.",
        consumes: [RECONCILE_TYPE],
        querystring: Type.Object({ collection: CollectionName }, { additionalProperties: false }),
        response: { 200: textReply("The next message", RECONCILE_TYPE), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { name } = options.collectionFor(request, request.query.collection);
      const caller = options.callerOf(request);
      const callerKey = caller.kind === "peer" ? caller.nodeId : request.ip;
      const waitMs = spent.waitMs(callerKey);
      if (waitMs > 0) throw new HttpProblem("rate-limited", "comparisons took too long", { retryAfterMs: waitMs });
      const message = request.body instanceof Uint8Array ? request.body : new Uint8Array(0);
      const { answer, place } = await options.comparing.compare(name, message, requestSignal(request));
      if (answer === undefined)
        throw new HttpProblem("bad-request", "the body is not a valid message of this protocol");
      spent.add(callerKey, answer.cpuMs);
      reply.header("asfp-cursor", formatCursor({ epoch: place.epoch, seq: place.sequence }));
      return sendMessage(reply, answer.message);
    },
  );
};

function sendMessage(reply: FastifyReply, message: Uint8Array): FastifyReply {
  return reply.type(RECONCILE_TYPE).send(Buffer.from(message));
}

/** All callers share one window, so that no state is kept for long. */
class SpentTime {
  #begunMs = performance.now();
  readonly #spentMs = new Map<string, number>();

  /** Time until the caller may send another request; 0 if it may now. */
  waitMs(callerKey: string): number {
    const elapsedMs = performance.now() - this.#begunMs;
    if (elapsedMs >= CPU.windowMs) {
      this.#begunMs += elapsedMs;
      this.#spentMs.clear();
    }
    return (this.#spentMs.get(callerKey) ?? 0) < CPU.limitMs ? 0 : Math.ceil(CPU.windowMs - elapsedMs);
  }

  add(callerKey: string, cpuMs: number): void {
    this.#spentMs.set(callerKey, (this.#spentMs.get(callerKey) ?? 0) + cpuMs);
  }
}
