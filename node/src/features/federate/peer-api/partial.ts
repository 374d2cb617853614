/**
 * Serves files that this node is still fetching to trusted peers that fetch them too: `GET /blob/{hash}/availability`
 * lists the available pieces, and `GET /blob/{hash}` with a range returns them.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { missesAttachments } from "../../../archive/caller.ts";
import { hidesCaptures } from "../../../contract/collections/collection-rules.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { PartialFile } from "../../../federation/sync/pieces/partial-files.ts";
import { AvailabilitySchema, availabilityOf } from "../../../protocol/availability.ts";
import { parseRange } from "../../../web/requests/byte-range.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash, ProblemReplies } from "../../../web/responses/schemas.ts";
import { sendBytes } from "../../../web/responses/stream-reply.ts";
import type { SyncRoutesOptions } from "./sync-options.ts";

export const availabilityRoute: FastifyPluginAsyncTypebox<SyncRoutesOptions> = async (app, options) => {
  app.get(
    `${FEDERATION_PATH}/blob/:hash/availability`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "Available pieces of a file that is still being fetched",
        description:
          "For trusted peers. `have` is a run-length encoding of the pieces, alternating between missing and " +
          "present.",
        params: Type.Object({ hash: Hash }),
        response: { 200: AvailabilitySchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const part = readablePart(request, request.params.hash, options);
      if (part === undefined) throw new HttpProblem("blob-unknown", "no part of this file is here that you may copy");
      return availabilityOf(part.size, part.here);
    },
  );
};

/** Returns a partially fetched file, if the caller may copy its collection. */
export function readablePart(
  request: FastifyRequest,
  hash: string,
  { callerOf, access, partial, withdrawnPages }: SyncRoutesOptions,
): PartialFile | undefined {
  const caller = callerOf(request);
  const part = partial.get(hash);
  if (part === undefined || caller.kind !== "peer" || !caller.isTrusted) return undefined;
  const collection = access.allCopyable(caller).find(({ name }) => name === part.collection);
  if (collection === undefined) return undefined;
  // It may be a restricted copy.
  const { copyReaders } = collection;
  if (copyReaders && (caller.policyCopy === undefined || !copyReaders.includes(caller.nodeId))) return undefined;
  // Its captures are not known yet, so any of them may be hidden.
  const mayHide = hidesCaptures(collection) || withdrawnPages.of(collection.name).length > 0;
  return !mayHide || (access.isUnrestricted(caller, collection.name) && !missesAttachments(caller)) ? part : undefined;
}

/** @throws {HttpProblem} the requested range is not available */
export async function sendPart(
  request: FastifyRequest,
  reply: FastifyReply,
  part: PartialFile,
  options: Pick<SyncRoutesOptions, "sent" | "slowed">,
): Promise<FastifyReply> {
  const range = parseRange(request.headers.range, part.size);
  const bytes = range === undefined || range === "unsatisfiable" ? undefined : part.read(range.start, range.end);
  if (range === undefined || range === "unsatisfiable" || bytes === undefined) {
    throw new HttpProblem("blob-unknown", "this part of the file is not here yet");
  }
  const { start, end } = range;
  reply.code(206).type("application/octet-stream");
  reply.headers({ "content-range": `bytes ${start}-${end}/${part.size}`, "content-length": String(end - start + 1) });
  return sendBytes(reply, counted(bytes, options, requestSignal(request)));
}

/** Throttles the bytes of a response and counts them in the metrics. */
export async function* counted(
  bytes: AsyncIterable<Uint8Array>,
  { sent, slowed }: Pick<SyncRoutesOptions, "sent" | "slowed">,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  sent.blob();
  for await (const chunk of slowed?.(bytes, signal) ?? bytes) {
    sent.bytes(chunk.length);
    yield chunk;
  }
}
