/** Invalid search responses that a live, authenticated peer can send. */

import { once } from "node:events";
import type { ServerResponse } from "node:http";

type Answering = (response: ServerResponse) => void;

const JSON_TYPE = { "content-type": "application/json" };
const DRIP_MS = 50;
const FLOOD_BYTES = 100_000_000;
const PIECE = Buffer.alloc(64 * 1024, " ");

/** As many bytes as the client reads, up to 100 MB. */
async function flood(response: ServerResponse): Promise<void> {
  response.writeHead(200, JSON_TYPE).write('{"results":[');
  const ended = once(response, "close");
  for (let sent = 0; sent < FLOOD_BYTES && !response.destroyed; sent += PIECE.length) {
    if (!response.write(PIECE)) await Promise.race([once(response, "drain"), ended]);
  }
  response.end("]}");
}

export const BAD_RESPONSES = {
  silent: () => undefined,
  dripping: (response) => {
    response.writeHead(200, JSON_TYPE);
    const timer = setInterval(() => response.write(" "), DRIP_MS);
    response.once("close", () => clearInterval(timer));
  },
  resetting: (response) => void response.socket?.destroy(),
  garbling: (response) => void response.writeHead(200, JSON_TYPE).end('{"results":[{]'),
  flooding: (response) => void flood(response).catch(() => undefined),
} as const satisfies Readonly<Record<string, Answering>>;
export type BadResponse = keyof typeof BAD_RESPONSES;
