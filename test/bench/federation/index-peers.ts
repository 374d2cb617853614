/** Lets scripted peers answer searches from real indexes of generated pages. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { LeafSearchService } from "../../../node/src/archive/archive.ts";
import { PROFILE } from "../../../node/src/protocol/profile.ts";
import type { SearchRequestMessage } from "../../../node/src/protocol/search-messages.ts";
import type { BatchEntry } from "../../../node/src/search/index/index-writer.ts";
import { leafPeer, leafProfile } from "../../testkit/search/federation-in-process.ts";
import { pageEntry } from "../../testkit/search/page-entry.ts";
import { makePage } from "../synthetic-pages.ts";

export function entryOf(n: number): BatchEntry {
  const { url, ...text } = makePage(n);
  return pageEntry(url, { ...text, timestamp: "20240101000000" });
}

/** Handles all requests except searches. @returns whether it did */
export function handleUnlessSearch(request: IncomingMessage, response: ServerResponse): boolean {
  if (request.url?.endsWith("/search") === true) return false;
  response.writeHead(request.method === "HEAD" ? 200 : 404).end();
  return true;
}

export function leafHandler(leaf: LeafSearchService) {
  const searchLeaf = leafPeer(leaf);
  return (request: IncomingMessage, response: ServerResponse): void => {
    if (request.url?.includes(PROFILE.path) === true) {
      const profile = leafProfile(leaf)().then((message) => JSON.stringify(message));
      profile
        .then((text) => response.writeHead(200, { "content-type": "application/json" }).end(text))
        .catch(() => response.destroy());
      return;
    }
    if (handleUnlessSearch(request, response)) return;
    const respond = async (): Promise<void> => {
      const chunks: Buffer[] = [];
      for await (const chunk of request) chunks.push(chunk as Buffer);
      const message = JSON.parse(Buffer.concat(chunks).toString("utf8")) as SearchRequestMessage;
      const { status, body } = await searchLeaf(message, new AbortController().signal);
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    };
    respond().catch((error: unknown) => response.destroy(error as Error));
  };
}
