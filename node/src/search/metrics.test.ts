/** Metrics of federated searches. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import {
  federatedRequest,
  federationOf,
  type PeerHandler,
} from "../../../test/testkit/search/federation-in-process.ts";
import { localServices, onePageResponse } from "../../../test/testkit/search/one-page-archives.ts";

/** All values of a metric that are not 0, by their labels. */
async function valuesOf(registry: Registry, name: string): Promise<Readonly<Record<string, number>>> {
  const { values = [] } = (await registry.getSingleMetric(name)?.get()) ?? {};
  const samples = values.map(({ labels, value }) => [Object.values(labels).join(" "), value] as const);
  return Object.fromEntries(samples.filter(([, value]) => value !== 0));
}

/** A metric in the exposition format, with a line for each value. */
const linesOf = async (registry: Registry, name: string): Promise<readonly string[]> =>
  (await registry.getSingleMetricAsString(name)).split("\n");

test("duration, cache use, coverage and exactness of searches are counted by outcome", async () => {
  const clock = createFakeClock();
  const registry = new Registry();
  let isWell = true;
  const peer: PeerHandler = async () => {
    clock.advance(300);
    return { status: isWell ? 200 : 500, body: isWell ? onePageResponse("peer", 3) : undefined };
  };
  const settings = { cacheMs: 60_000 };
  const federation = federationOf(localServices, { peers: { peer }, clock, registry, settings });
  const search = (q: string) => federation.search(federatedRequest(q), new AbortController().signal);
  await search("word");
  await search("word");
  isWell = false;
  await search("other");
  await expect(search('""')).rejects.toMatchObject({ code: "BAD_QUERY" });

  const cache = await valuesOf(registry, "archivestream_search_cache_total");
  expect(cache).toEqual({ hit: 1, miss: 3 });
  const ranking = await valuesOf(registry, "archivestream_search_ranking_total");
  expect(ranking).toEqual({ approximate: 3 });
  const duration = "archivestream_search_federated_duration_seconds";
  expect(await linesOf(registry, duration)).toEqual(
    expect.arrayContaining([
      // The cached response took no time.
      `${duration}_bucket{le="0.01",outcome="ok"} 1`,
      `${duration}_sum{outcome="ok"} 0.3`,
      `${duration}_count{outcome="ok"} 2`,
      `${duration}_sum{outcome="partial"} 0.3`,
      `${duration}_count{outcome="failed"} 1`,
    ]),
  );
  const coverage = "archivestream_search_coverage_ratio";
  // Without the peer, one of four known documents.
  expect(await linesOf(registry, coverage)).toEqual(
    expect.arrayContaining([`${coverage}_bucket{le="0.5"} 1`, `${coverage}_sum 2.25`]),
  );
});

test("a response that equals that of a single index is counted as exact", async () => {
  const registry = new Registry();
  await federationOf(localServices, { registry }).search(federatedRequest("word"), new AbortController().signal);
  expect(await valuesOf(registry, "archivestream_search_ranking_total")).toEqual({ exact: 1 });
});
