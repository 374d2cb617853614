import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { startWebsite } from "../../../../test/testkit/servers/website.ts";
import { OpenSearchClient } from "./client.ts";
import { tokenOf } from "./documents.ts";
import { responseError } from "./errors.ts";

test("a request that is aborted while it waits for its response does not end the process", async () => {
  const stop = new AbortController();
  await using server = await startWebsite({ "/": () => stop.abort(new Error("stopping")) });
  await using client = new OpenSearchClient({ endpoints: [server.url] } as never);
  const uncaught = vi.fn();
  process.on("uncaughtExceptionMonitor", uncaught);
  await expect(client.request({ method: "GET", path: "/" }, 60_000, stop.signal)).rejects.toThrow("stopping");
  await nextTurn();
  process.off("uncaughtExceptionMonitor", uncaught);
  expect(uncaught).not.toHaveBeenCalled();
});

test("a slow cluster is reported with the same message, however much time a search had left", async () => {
  await using server = await startWebsite({ "/": () => {} });
  await using client = new OpenSearchClient({ endpoints: [server.url] } as never);
  const failureAfter = (limitMs: number) => client.request({ method: "GET", path: "/" }, limitMs).catch(String);
  expect(await failureAfter(1)).toMatch(/overloaded/);
  expect(await failureAfter(2)).toBe(await failureAfter(3));
});

test("a response that could poison prototypes is refused, but no word of a page makes it one", async () => {
  const impacts = Object.fromEntries(["__proto__", "constructor", "prototype"].map((word) => [tokenOf(word), 1]));
  const page = { impacts, title: '{"__proto__":{}}' };
  const json = (text: string) => (_request: unknown, response: ServerResponse) => {
    response.setHeader("content-type", "application/json").end(text);
  };
  await using server = await startWebsite({ "/page": json(JSON.stringify(page)), "/poisoned": json(page.title) });
  await using client = new OpenSearchClient({ endpoints: [server.url] } as never);
  expect(await client.request({ method: "GET", path: "/page" }, 60_000)).toEqual(page);
  await expect(client.request({ method: "GET", path: "/poisoned" }, 60_000)).rejects.toThrow("forbidden prototype");
});

test("shards that all ran out of time count as overloaded", () => {
  const error = { type: "search_phase_execution_exception", root_cause: [{ type: "time_exceeded_exception" }] };
  expect(responseError(500, error).code).toBe("OVERLOADED");
});
