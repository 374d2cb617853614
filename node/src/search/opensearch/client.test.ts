import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { startWebsite } from "../../../../test/testkit/servers/website.ts";
import { OpenSearchClient } from "./client.ts";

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
