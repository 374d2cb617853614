/** The CSV file for those who may export, over a real index and a real connection. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import { federationOf, leafPeer, SELF } from "../../../../../test/testkit/search/federation-in-process.ts";
import {
  type FullTextArchive,
  temporaryFullTextArchive,
} from "../../../../../test/testkit/search/full-text-archive.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS, type Caller } from "../../../archive/caller.ts";
import type { ExportService, HitBatch } from "../../../archive/services/export-service.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { allHits } from "../../../search/all-hits.ts";
import { badQuery } from "../../../search/errors.ts";
import { createMatchListing } from "../../../search/match-listing.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { type ResultsFilesOptions, searchDownloadRoutes } from "./download-routes.ts";

const PAGES = 1_100;
const page = (n: number, version = 0) => ({
  url: `https://a.example/${n}`,
  timestamp: `${2000 + (n % 20) + version}0101000000`,
  digest: `${n}-${version}`,
  text: `<title>=${n}</title><p>fern ${n % 2 === 0 ? "moss" : "ivy"} v${version}`,
});
const pages = (count: number, version = 0) => Array.from({ length: count }, (_none, n) => page(n, version));
const scopeOf = (name: string) => ({ name, cutoff: 20_500_101_000_000 });

let own: FullTextArchive;
beforeAll(async () => {
  own = await temporaryFullTextArchive({ scopeOf });
  const embargoed = page(PAGES, 90);
  await own.add([...pages(PAGES), ...pages(200, 1), embargoed]);
  await own.add([page(PAGES + 1)], "other");
}, 120_000);
afterAll(() => own[Symbol.asyncDispose]());

interface Circumstances {
  readonly caller?: () => Caller;
  /** The peer has the collection `other`. */
  readonly hasPeer?: boolean;
  /** Changes each batch of the archive's own hits. */
  readonly change?: (batch: HitBatch, at: number) => HitBatch;
}

async function download(query: string, { caller, hasPeer, change = (batch) => batch }: Circumstances = {}) {
  const matches = createMatchListing({ index: own.index, scopeOf });
  const hitsOf: ExportService["hitsOf"] = async function* (...asked) {
    let at = 0;
    for await (const batch of allHits({ matches, search: own.search }, ...asked)) yield change(batch, at++);
  };
  const metrics = createHttpMetrics(createRegistry());
  await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const peers = hasPeer ? { peer: leafPeer(own.leaf, ["other"]) } : {};
  const options = withReader({
    federated: federationOf(own, { peers, settings: { timeoutMs: 60_000 } }),
    access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: caller ?? (() => ({ kind: "token" })),
    nodeId: () => SELF,
    deadlineMs: 120_000,
    untrusted: {},
    services: { exports: { hitsOf } },
  });
  await app.register(searchDownloadRoutes, options as unknown as ResultsFilesOptions);
  const response = await fetch(`${await app.listen({ host: "127.0.0.1", port: 0 })}/search.csv?${query}`);
  const chunks: Uint8Array[] = [];
  let isBroken = false;
  try {
    for await (const chunk of response.body ?? []) chunks.push(chunk as Uint8Array);
  } catch {
    isBroken = true;
  }
  const rows = Buffer.concat(chunks).toString().trim().split("\r\n").slice(1);
  const cells = rows.map((row) => row.slice(1, -1).split('","'));
  const addresses = new Set(cells.map(([, url]) => url)).size;
  return { cells, extent: [rows.length, addresses, response.headers.get("results-incomplete"), isBroken] };
}

test("each visible page has one row, and the best hits come first, as for other readers", async () => {
  const best = await download("q=fern", { caller: () => ANONYMOUS });
  expect(best.extent).toEqual([1_000, 1_000, `first-1000-of-${PAGES}`, false]);
  const all = await download("q=fern");
  expect(all.extent).toEqual([PAGES, PAGES, null, false]);
  const withoutLinks = ({ cells }: typeof all) => cells.slice(0, 1_000).map((row) => row.slice(0, -1));
  expect(withoutLinks(all)).toEqual(withoutLinks(best));
  for (const [, url = "", title, ...rest] of all.cells) {
    const n = Number(url.split("/").at(-1));
    expect([title, rest[0], rest[1], rest[3]]).toEqual([`'=${n}`, "web", "text/html", n < 200 ? "2" : "1"]);
  }
});

test("the rows keep an order by date", { tags: "system" }, async () => {
  const { cells, extent } = await download("q=fern&sort=oldest");
  const times = cells.map(([time = ""]) => time);
  expect([extent, times]).toEqual([[PAGES, PAGES, null, false], times.toSorted()]);
});

test("pages that lack a word are included if the search shows them", { tags: "system" }, async () => {
  expect((await download("q=moss+ivy")).extent).toEqual([PAGES, PAGES, null, false]);
});

test("the file is marked if hits of peers may be missing", { tags: "system" }, async () => {
  const { cells, extent } = await download("q=fern&sort=oldest", { hasPeer: true });
  expect(extent).toEqual([PAGES + 1, PAGES + 1, "incomplete", false]);
  expect(cells.filter(([, , , collection]) => collection === "other")).toHaveLength(1);
});

const failWith = (error: Error): never => {
  throw error;
};

test.each<[string, (batch: HitBatch) => HitBatch]>([
  ["fails", () => failWith(new Error("the index is gone"))],
  ["is cut", (batch) => ({ ...batch, lacksMatches: true })],
  ["has fewer hits than were counted", (batch) => ({ ...batch, hits: batch.hits.slice(1) })],
])("if the list %s halfway, the last row says so and the transfer fails", async (_name, changed) => {
  const { cells, extent } = await download("q=fern", { change: (batch, at) => (at === 1 ? changed(batch) : batch) });
  expect([cells.at(-1)?.[0], extent.at(-1)]).toEqual([expect.stringMatching(/^INCOMPLETE/), true]);
});

test("with too many hits to sort, the file has the first ones and says so", { tags: "system" }, async () => {
  const { extent } = await download("q=fern&sort=newest", { change: () => failWith(badQuery("too many")) });
  expect(extent).toEqual([1_000, 1_000, `first-1000-of-${PAGES}`, false]);
});
