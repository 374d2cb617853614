import { expect, test } from "vitest";
import { federationOf, type PeerHandler, SELF } from "../../../../test/testkit/federation-in-process.ts";
import { localServices, onePageResponse } from "../../../../test/testkit/one-page-archives.ts";
import { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS } from "../../archive/caller.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { createRegistry } from "../../platform/observability/registry.ts";
import { createApp } from "../app.ts";
import { createHttpMetrics } from "../metrics.ts";
import { searchRoutes } from "./search.ts";

/** A page that the local archive also has, but newer and in a collection that only the peer has. */
const peer: PeerHandler = async () => {
  const response = onePageResponse("own");
  const results = response.results.map((hit) => ({ ...hit, collection: "news", timestamp: "20250101000000" }));
  return { status: 200, body: { ...response, results } };
};

async function search(query: string, peers: Readonly<Record<string, PeerHandler>>) {
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const access = new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const federated = federationOf(localServices, { peers });
  await app.register(searchRoutes, {
    federated,
    access,
    callerOf: () => ANONYMOUS,
    nodeId: () => SELF,
    deadlineMs: 60_000,
  });
  const response = await app.inject(`/api/v1/search?${query}`);
  await app.close();
  return response;
}

test("the replay path leads to this archive's own capture, even if a peer's newer one is shown", async () => {
  expect((await search("q=word", { peer })).json()).toMatchObject({
    hits: [{ collection: "news", sources: ["peer", SELF], replay: "/web/20240101000000id_/https://own.example/" }],
  });
});

test("a collection that only a peer has is searched there, and unknown where no peer can have it", async () => {
  const found = await search("q=word&collection=news", { peer });
  expect(found.json()).toMatchObject({
    notice: 'not in this archive, so only peers were asked for them: "news"',
    hits: [{ collection: "news" }],
  });
  for (const [query, peers] of [
    ["q=word&collection=news&scope=local", { peer }],
    ["q=word&collection=news", {}],
  ] as const) {
    expect((await search(query, peers)).json()).toMatchObject({ status: 404, code: "collection-unknown" });
  }
});
