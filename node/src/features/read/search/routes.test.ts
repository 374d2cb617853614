/** The results page of a federated search. For a single archive, see `test/node/web/console.test.ts`. */

import { expect, test } from "vitest";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import {
  type FederationOptions,
  federationOf,
  SELF,
} from "../../../../../test/testkit/search/federation-in-process.ts";
import {
  failingPeer,
  fastPeer,
  localServices,
  onePageResponse,
} from "../../../../../test/testkit/search/one-page-archives.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { searchPageRoutes } from "./routes.ts";

async function ask(path: string, options: FederationOptions, local = localServices): Promise<string> {
  const metrics = createHttpMetrics(createRegistry());
  await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const services = {
    cdx: { query: async () => ({ contentType: "text/x-ndjson", lines: (async function* () {})() }) },
  } as unknown as ConsoleRoutesOptions["services"];
  app.decorateRequest("readShownNames", () => (name) => (name === "web" ? "Ferns & mosses" : name));
  await app.register(
    searchPageRoutes,
    withReader({
      services,
      federated: federationOf(local, options),
      nodeId: () => SELF,
      peerName: (nodeId: string) => `<${nodeId}>`,
      callerOf: () => ANONYMOUS,
      logins: {} as ConsoleRoutesOptions["logins"],
      access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
      deadlineMs: 60_000,
    }),
  );
  return (await app.inject(path)).body.replace(/<style>.*?<\/style>/s, "");
}

test("one line shows which archives responded and which are missing, with the reason below", async () => {
  const page = await ask("/search?q=word", {
    peers: { quick: fastPeer, gone: failingPeer(new Error("no way there")) },
  });
  expect(page).toMatch(/At least 2 pages<\/strong> · searched this archive and 1 other archive; missing: 1 archive</);
  expect(page).toMatch(
    /<li class="away"><bdi title="gone">&lt;gone&gt;<\/bdi>: <span lang="en">there is no connection to it now</,
  );
});

test("a search without results that timed out at a peer does not claim that no page matches", async () => {
  const late = failingPeer(new DOMException("late", "TimeoutError"));
  const page = await ask("/search?q=word&offset=10", { peers: { late } });
  expect(page).toContain("The search did not finish in time. There may be matching pages.");
  expect(page).not.toMatch(/No archived page matches|no more results/);
});

test("a search that timed out in this archive says so in place of a count, or above the pages of others", async () => {
  const never = (_request: unknown, signal: AbortSignal) =>
    new Promise<never>((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason as Error)));
  const slow = { search: { ...localServices.search, search: never }, leaf: { ...localServices.leaf, ask: never } };
  const alone = await ask("/search?q=word&timeout_ms=50", { peers: { gone: failingPeer(new Error("gone")) } }, slow);
  expect(alone).toMatch(/<strong>The search did not finish<\/strong>.*Search again/s);
  const withOthers = await ask("/search?q=word&timeout_ms=1000", { peers: { quick: fastPeer } }, slow);
  expect(withOthers).toMatch(/in this archive did not finish in time.*Search again.*class="hits"/s);
});

test("a page that only another archive has is shown as that one has it", async () => {
  const page = await ask("/search?q=word", { peers: { quick: fastPeer } });
  expect(page).toContain('<h2><a href="/web/20240101000000/https://own.example/">own</a></h2>');
  expect(page).toMatch(
    /<h2><a href="\/memento\/20240101000000\/https:\/\/quick\.example\/">quick<\/a><\/h2>[\s\S]*held by <bdi title="quick">&lt;quick&gt;/,
  );
});

test("hits and filters show the title of a collection", async () => {
  const page = await ask("/search?q=word&collection=web", { peers: { quick: fastPeer } });
  expect(page).toContain('aria-label="Remove filter in Ferns &amp; mosses"');
  expect(page).toContain("· in Ferns &amp; mosses");
});

test("a page of an archive that does not show its pages to others has no dead link", async () => {
  const { results, ...answer } = onePageResponse("former");
  const former = async () => ({
    status: 200,
    body: { ...answer, results: results.map((result) => ({ ...result, captures: undefined })) },
  });
  const page = await ask("/search?q=word", { peers: { former } });
  expect(page).toMatch(/<h2>former<\/h2>[\s\S]*does not serve its captures/);
});
