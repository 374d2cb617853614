import { expect, test } from "vitest";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import { federationOf, type PeerHandler, SELF } from "../../../../../test/testkit/search/federation-in-process.ts";
import { failingPeer, localServices, onePageResponse } from "../../../../../test/testkit/search/one-page-archives.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { searchRoutes } from "./api.ts";

/** A page that the local archive also has, but newer and in a collection that only the peer has. */
const peer: PeerHandler = async () => {
  const response = onePageResponse("own");
  const results = response.results.map((hit) => ({ ...hit, collection: "news", timestamp: "20250101000000" }));
  return { status: 200, body: { ...response, results } };
};

async function search(query: string, peers: Readonly<Record<string, PeerHandler>>) {
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const access = new AccessPolicy([
    { name: "web", access: "Public", embargoSeconds: 0, exclude: [] },
    { name: "secret", access: "Private", embargoSeconds: 0, exclude: [] },
  ]);
  const federated = federationOf(localServices, { peers });
  await app.register(
    searchRoutes,
    withReader({
      federated,
      access,
      callerOf: () => ANONYMOUS,
      nodeId: () => SELF,
      peerName: (nodeId: string) => `Name of ${nodeId}`,
      deadlineMs: 60_000,
    }),
  );
  const response = await app.inject(`/api/v1/search?${query}`);
  await app.close();
  return response;
}

test("the replay path leads to this archive's own capture, even if a peer's newer one is shown", async () => {
  expect((await search("q=word", { peer })).json()).toMatchObject({
    hits: [{ collection: "news", sources: ["peer", SELF], replay: "/web/20240101000000id_/https://own.example/" }],
  });
});

test("archives are named in hits and in the list of peers", async () => {
  expect((await search("q=word", { peer })).json()).toMatchObject({
    hits: [{ sourceNames: ["Name of peer", `Name of ${SELF}`] }],
    peers: [{ node_id: "peer", name: "Name of peer" }],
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

const without: PeerHandler = async () => ({ status: 200, body: { ...onePageResponse("other"), collections: ["web"] } });
/** A plain peer does not list the collections that it searched, so it may have the named one. */
const plain: PeerHandler = async () => {
  const { stats } = onePageResponse("none", 0);
  const total = { value: 0, relation: "gte" };
  return {
    status: 200,
    body: { total, stats: { ...stats, units: [] }, levels: [], results: [], rest: 0, timed_out: false },
  };
};
const gone = failingPeer(new Error("no way there"));

test.each([
  [404, "collection=NAME", { without }],
  [200, "collection=NAME", { without, plain }],
  [404, "collection=web&collection=NAME", { without }],
  [404, "collection=NAME&scope=local", { peer }],
  [404, "collection=NAME", {}],
  [200, "collection=NAME", { without, gone }],
  [200, "collection=NAME", { without, peer }],
])("%i for %s, whether the collection is unknown or private (%#)", async (status, query, peers) => {
  const [unknown, hidden] = await Promise.all(
    ["absent", "secret"].map(async (name) => {
      const { statusCode, body } = await search(`q=word&${query.replace("NAME", name)}`, peers);
      return [statusCode, body.replaceAll(name, "NAME").replace(/"(?:tookMs|took_ms|instance)":[^,}]+/g, "")];
    }),
  );
  expect(unknown?.[0]).toBe(status);
  expect(hidden).toEqual(unknown);
});

test("peers get the query in the plain syntax", async () => {
  const queries: string[] = [];
  const recording: PeerHandler = (message, signal) => {
    queries.push(message.query);
    return peer(message, signal);
  };
  await search(`q=${encodeURIComponent("“word” filetype:pdf site:https://example.org/a")}`, { recording });
  expect(queries).toEqual(['"=word" type:pdf site:example.org/a']);
});
