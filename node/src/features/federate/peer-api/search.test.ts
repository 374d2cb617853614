/** Who may search a private node, and how a peer's request becomes a query of the index. */
import { hash } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { localServices, onePageResponse } from "../../../../../test/testkit/search/one-page-archives.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import type { LeafSearchService } from "../../../archive/archive.ts";
import type { TitleSources } from "../../../federation/names/collection-names.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { SEARCH_LIMITS } from "../../../protocol/search-messages.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { createAuthentication, type RecognisedCallers } from "../../../web/requests/authenticate.ts";
import { addSignedRequests } from "../../../web/requests/signed-requests.ts";
import { leafSearchRoutes } from "./search.ts";

/** A private node that takes `Signature-Input` as the id of the signer, and trusts the peer `trusted`. */
async function privateNode() {
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  onTestFinished(() => app.close());
  const recognised: RecognisedCallers = new WeakMap();
  addSignedRequests(app, {
    callerOf: async ({ headers }) => {
      const nodeId = headers["signature-input"] ?? "";
      return { kind: "peer", nodeId, isTrusted: nodeId === "trusted" };
    },
    sign: () => ({}),
    recognise: (request, caller) => void recognised.set(request, caller),
  });
  const ask = vi.fn<LeafSearchService["ask"]>(async () => onePageResponse("own"));
  await app.register(leafSearchRoutes, {
    leaf: { ...localServices.leaf, ask },
    access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: createAuthentication({ holderOf: () => undefined, peerOf: () => undefined }, recognised),
    ...({} as TitleSources),
    nodeId: () => "self",
    isPrivate: () => true,
    hasSearch: true,
    monotonicMs: () => 0,
    logger: { info: () => {} },
  });
  const search = (signer: string | undefined, message: object = { query: "word" }) => {
    const payload = JSON.stringify(message);
    const digest = `sha-256=:${hash("sha256", payload, "base64")}:`;
    const signature = signer === undefined ? {} : { "signature-input": signer, "content-digest": digest };
    const headers = { "content-type": "application/json", ...signature };
    return app.inject({ method: "POST", url: "/api/v1/federation/search", headers, payload });
  };
  return { search, ask };
}

test("a signed search needs no session, and counts towards the rate limit of its signer", async () => {
  const { search } = await privateNode();
  for (const signer of [undefined, "untrusted"]) {
    expect((await search(signer)).json()).toMatchObject({ status: 401, code: "auth-required" });
  }
  for (let sent = 0; sent < SEARCH_LIMITS.trusted.burst; sent += 1) {
    expect((await search("trusted")).statusCode).toBe(200);
  }
  expect((await search("trusted")).statusCode).toBe(429);
});

test("the filters of a request become part of the query, and an invalid query does not reach the index", async () => {
  const { search, ask } = await privateNode();
  expect((await search("trusted", { query: "a*" })).json()).toMatchObject({ status: 400, code: "bad-query" });
  await search("trusted", { query: "word", filters: { host: "Example.org", from: "2020" } });
  expect(ask.mock.calls).toMatchObject([
    [{ query: { filters: [{ field: "host", value: "example.org" }], from: 20_200_101_000_000 } }, expect.anything()],
  ]);
});

test("the index lists hashes of its matches only for a request that asks for them", async () => {
  const { search, ask } = await privateNode();
  for (const more of [{}, { page_hashes: true }]) await search("trusted", { query: "word", features: true, ...more });
  expect(ask.mock.calls.map(([{ pageHashes }]) => pageHashes)).toEqual([undefined, true]);
});

test("a query that is repeated while it runs is searched once", async () => {
  const { search, ask } = await privateNode();
  const released = Promise.withResolvers<void>();
  ask.mockImplementation(() => released.promise.then(() => onePageResponse("own")));
  const message = { query: "word", query_id: "a".repeat(32) };
  const other = { ...message, query_id: "b".repeat(32) };
  const requests = Promise.all([message, message, other].map((sent) => search("trusted", sent)));
  await expect.poll(() => ask.mock.calls.length).toBeGreaterThan(1);
  released.resolve();
  expect((await requests).map(({ statusCode }) => statusCode)).toEqual([200, 200, 200]);
  expect(ask).toHaveBeenCalledTimes(2);
  await search("trusted", message);
  expect(ask).toHaveBeenCalledTimes(3);
});
