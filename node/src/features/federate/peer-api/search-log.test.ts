import { EventEmitter } from "node:events";
import type { FastifyReply, FastifyRequest } from "fastify";
import { expect, test, vi } from "vitest";
import { ANONYMOUS, type Caller } from "../../../archive/caller.ts";
import { SEARCH_LIMITS } from "../../../protocol/search-messages.ts";
import { createSearchLog } from "./search-log.ts";

const peer = (nodeId: string, isTrusted: boolean) => ({ kind: "peer", nodeId, isTrusted }) as Caller;

function searchLog() {
  const info = vi.fn<(line: unknown) => void>();
  const log = createSearchLog({ info }, () => 0);
  const search = (caller: Caller, offered?: string, writableEnded = true) => {
    const raw = Object.assign(new EventEmitter(), { statusCode: 200, writableEnded });
    const request = { id: "own", headers: { "asfp-request-id": offered } };
    log(request as unknown as FastifyRequest, { raw } as unknown as FastifyReply, caller);
    raw.emit("close");
  };
  return { search, lines: () => info.mock.calls.map(([line]) => line) };
}

test("a search without a valid id is logged under the archive's own, also if the peer goes away", () => {
  const { search, lines } = searchLog();
  search(peer("a", true));
  search(peer("a", true), "x".repeat(65), false);
  expect(lines()).toEqual([
    { requestId: "own", peer: "a", status: 200, tookMs: 0 },
    { requestId: "own", peer: "a", status: "abandoned", tookMs: 0 },
  ]);
});

test("strangers cannot fill the log, or keep a trusted peer out of it", () => {
  const { search, lines } = searchLog();
  search(ANONYMOUS);
  expect(lines()).toEqual([]);
  for (let key = 0; key < 100; key++) search(peer(`key-${key}`, false));
  search(peer("trusted", true));
  expect(lines()).toHaveLength(SEARCH_LIMITS.burst + 1);
});
