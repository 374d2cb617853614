/** Shared by all CDX dialects: reads the raw query parameters, and streams the result lines. */

import type { FastifyReply, FastifyRequest } from "fastify";
import type { ViewReader } from "../../archive/reader.ts";
import type { CdxResponse } from "../../archive/services/cdx-service.ts";
import { reportHolders } from "./holder-coverage.ts";
import { sendHeadOnly, sendText } from "./stream-reply.ts";

export function cdxParams({ url }: FastifyRequest): URLSearchParams {
  const queryStart = url.indexOf("?");
  return new URLSearchParams(queryStart < 0 ? "" : url.slice(queryStart + 1));
}

export async function sendCdx(reply: FastifyReply, view: ViewReader, result: CdxResponse): Promise<FastifyReply> {
  reply.header("content-type", result.contentType);
  if (reply.request.method === "HEAD") return sendHeadOnly(reply);
  return sendText(reply, result.lines, () => void reportHolders(reply, view));
}
