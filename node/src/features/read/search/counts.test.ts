/**
 * Counts and downloads of searches over two real indexes that hold copies of each other's pages.
 *
 * @module-tag system
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  leafPeer,
  leafProfile,
  type PeerHandler,
  SELF,
} from "../../../../../test/testkit/search/federation-in-process.ts";
import {
  type FullTextArchive,
  temporaryFullTextArchive,
} from "../../../../../test/testkit/search/full-text-archive.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import type { FederatedResponse } from "../../../archive/archive.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { withPendingText } from "../../../federation/search/pending-text.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { CONDITIONS_FEATURE } from "../../../protocol/limits.ts";
import { PREFIX_TERMS } from "../../../search/query/term-lists.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { searchRoutes } from "./api.ts";
import { type ResultsFilesOptions, searchDownloadRoutes } from "./download-routes.ts";
import { searchPageRoutes } from "./routes.ts";

/** More words than a prefix stands for, on one page of this archive and on one of the peer alone. */
const WORD_LISTS = new Map(
  Object.entries({ many: 599, plenty: 1_199 }).map(([prefix, page]) => [
    page,
    Array.from({ length: PREFIX_TERMS + 1 }, (_none, n) => `${prefix}${n}`).join(" "),
  ]),
);

/** All have `fern`, every tenth `moss`, those below 250 `ivy`, and those of the peer alone `oak`. */
const pages = (from: number, to: number) =>
  Array.from({ length: to - from }, (_none, at) => from + at).map((n) => ({
    url: `https://${n < 800 ? "a" : "b"}.example/${n}`,
    timestamp: `${2020 + (n % 3)}0101000000`,
    digest: String(n),
    mime: "text/plain",
    text: `fern w${n} ${n % 10 === 0 ? "moss" : ""} ${n < 250 ? "ivy" : ""} ${n >= 1_100 && n < 1_300 ? "oak" : ""} ${WORD_LISTS.get(n) ?? ""}`,
  }));

let archives: AsyncDisposableStack;
let own: FullTextArchive;
let other: FullTextArchive;

beforeAll(async () => {
  archives = new AsyncDisposableStack();
  own = archives.use(await temporaryFullTextArchive({}));
  other = archives.use(await temporaryFullTextArchive({}));
  await Promise.all([own.add([...pages(0, 1_100), ...pages(1_300, 1_400)]), other.add(pages(700, 1_300))]);
  await other.add(pages(700, 1_300), "copy");
  const changed = pages(1_100, 1_300).map((page) => ({
    ...page,
    digest: `${page.digest}b`,
    text: `${page.text} again`,
  }));
  await other.add(changed, "recrawl");
}, 120_000);
afterAll(() => archives.disposeAsync());

const peerWith =
  (...collections: string[]): PeerHandler =>
  async ({ query, size = 20, languages = [] }, signal) => {
    const asked = { query: other.leaf.parse(query, {}), collections, size, languages, features: true, stats: true };
    return { status: 200, body: await other.leaf.ask({ ...asked, budgetMs: 60_000 }, signal) };
  };

async function get(
  path: string | { readonly url: string; readonly headers: Record<string, string> },
  peers: Readonly<Record<string, PeerHandler>> = { peer: peerWith("web") },
  { services, ...more }: Readonly<Record<string, object>> = {},
) {
  const metrics = createHttpMetrics(createRegistry());
  await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const options = withReader({
    federated: federationOf(own, { peers, known: { earlier: { features: [] } }, settings: { timeoutMs: 60_000 } }),
    access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: () => ANONYMOUS,
    nodeId: () => SELF,
    peerName: (nodeId: string) => nodeId,
    deadlineMs: 120_000,
    untrusted: {},
    services: { collectionList: { descriptionOf: () => ({ title: "" }) }, ...services },
    ...more,
  }) as unknown as ResultsFilesOptions;
  await app.register(searchRoutes, options);
  await app.register(searchPageRoutes, options);
  await app.register(searchDownloadRoutes, options);
  return await app.inject(path);
}

/** The number of different rows of a download, and its mark. */
const extentOf = ({ body, headers }: Awaited<ReturnType<typeof get>>) => [
  new Set(body.trim().split("\r\n").slice(1)).size,
  headers["results-incomplete"],
];

const search = async (q: string, peers?: Readonly<Record<string, PeerHandler>>) =>
  (await get(`/api/v1/search?q=${q}`, peers)).json<FederatedResponse>();

test("when all matches are sent, each count is the number of results that it leads to", async () => {
  const found = await search("moss");
  expect(found).toMatchObject({ total: 140, totalIsLowerBound: false });
  expect(found).not.toHaveProperty("totalEstimate");
  expect([found.facets.host.length, found.facets.year.length]).toEqual([2, 3]);
  for (const field of ["host", "year", "type"] as const) {
    for (const facet of found.facets[field]) {
      expect(facet).toEqual({ value: facet.value, count: (await search(`moss+${field}:${facet.value}`)).total });
    }
  }
});

test("the chart keeps all years when one is chosen, and its links keep the order", async () => {
  const { body } = await get("/search?q=ivy+year:2021&sort=oldest", {});
  const bars = [...body.matchAll(/<a href="([^"]+)" title="(\d{4}: [^"]+)"[^>]*?( aria-current="true")?>/g)];
  expect(bars.map(([, path, label, current]) => [path, label, current !== undefined])).toEqual([
    ["/search?q=ivy+year%3A2020&amp;sort=oldest", "2020: 84 pages", false],
    ["/search?q=ivy&amp;sort=oldest", "2021: 83 pages", true],
    ["/search?q=ivy+year%3A2022&amp;sort=oldest", "2022: 83 pages", false],
  ]);
  expect(body).toContain("/api/v1/search/export?q=ivy+year%3A2021&amp;sort=oldest");
  const apart = (await get("/search?q=ivy+year:2020+OR+year:2022", {})).body;
  const chosen = [...apart.matchAll(/q=ivy\+year%3A(\d{4})" title="[^>]*aria-current/g)];
  expect(chosen.map(([, year]) => year)).toEqual(["2020", "2022"]);
  expect(apart).toContain('title="2021: 83 pages"');
});

test("a CSV of several batches is in the order by date", async () => {
  const { body } = await get("/search.csv?q=ivy&sort=newest", {});
  const years = body
    .trim()
    .split("\r\n")
    .slice(1)
    .map((line) => line.slice(1, 5));
  expect([years.length, years]).toEqual([250, years.toSorted().toReversed()]);
});

test("otherwise the total is a true lower bound, and estimates are marked", async () => {
  const found = await search("fern");
  expect(found).toMatchObject({ total: 1_300, totalIsLowerBound: true });
  expect(Math.abs((found.totalEstimate ?? 0) - 1_400)).toBeLessThan(100);
  expect(found.facets.host).toMatchObject([{ isEstimate: true }, { isEstimate: true }]);
  const { body } = await get("/search?q=fern");
  expect(body).toMatch(/<strong>About 1,\d{3} pages/);
  expect(body).toMatch(/class="count">about\s\d+/);
  expect(body).toContain("Downloads have only the first 1,000 results");
});

test("the counts of the only archive with matches are exact", async () => {
  const found = await search("ivy");
  expect([found.total, found.totalIsLowerBound, found.facets.host]).toEqual([
    250,
    false,
    [{ value: "a.example", count: 250 }],
  ]);
});

test("archives that match on different sites add up exactly", async () => {
  const found = await search("ivy+OR+oak");
  expect(found).toMatchObject({ total: 450, totalIsLowerBound: false });
  expect(found.facets.type).toEqual([{ value: "text/plain", count: 450 }]);
});

test("pages that a peer has in two collections do not raise the lower bound", async () => {
  const found = await search("host:b.example", { peer: peerWith("web", "copy") });
  expect(found.totalIsLowerBound).toBe(true);
  expect(found.total).toBeLessThanOrEqual(600);
});

test("nor do other texts of those pages, even if the peer does not say how many URLs it has counted", async () => {
  const peer = peerWith("web", "recrawl");
  const former: PeerHandler = async (message, signal) => {
    const { body } = await peer(message, signal);
    return {
      status: 200,
      body: JSON.parse(JSON.stringify(body), (key, value: unknown) => (key === "urls" ? undefined : value)) as unknown,
    };
  };
  expect(await search("oak", { peer })).toMatchObject({ total: 200, totalIsLowerBound: true });
  const found = await search("oak", { former });
  expect(found.totalIsLowerBound).toBe(true);
  expect(found.total).toBeLessThanOrEqual(200);
});

test("the CSV says that it is incomplete if peers were not asked", async () => {
  const federated = federationOf(own, { peers: { peer: peerWith("web") }, mayAskAnonymously: () => false });
  const { headers } = await get("/search.csv?q=moss", {}, { federated });
  expect(headers["content-disposition"]).toContain('"search-incomplete.csv"');
  expect(headers["results-incomplete"]).toBe("incomplete");
});

test("and if files are not indexed yet", async () => {
  const federated = withPendingText(federationOf(own, {}), { pendingText: async () => ["web"] });
  expect(extentOf(await get("/search.csv?q=ivy", {}, { federated }))).toEqual([250, "incomplete"]);
});

test("a list of tagged files that is cut says how many more there are", async () => {
  const tagged = Array.from({ length: 103 }, (_none, n) => ({
    collection: "web",
    file: String(n).padStart(64, "0"),
    tags: ["old"],
  }));
  const services = {
    tags: { having: () => tagged },
    withdrawnPages: { withHiddenCaptures: async () => new Set() },
    policyCopies: { withheldFrom: async () => new Set() },
    blobs: { blob: async (_collection: string, hash: string) => ({ hash, filename: "tagged.warc" }) },
  };
  const { body } = await get("/search?q=tag:old", {}, { services });
  expect(body.match(/tagged\.warc/g)).toHaveLength(100);
  expect(body).toContain("and 3 more files");
});

const paging: PeerHandler = (message, signal) => leafPeer(other.leaf)(message, signal);
const withoutDepth: PeerHandler = (message, signal) =>
  (message.depth === undefined ? paging : failing)(message, signal);
const failing: PeerHandler = async () => ({ status: 500, body: undefined });
/** Knows no conditions. */
const earlier: PeerHandler = async ({ condition: _condition, ...message }, signal) =>
  paging(message, signal).catch(() => ({ status: 400, body: undefined }));

test("a peer of an earlier version takes part where the plain syntax can say the query", async () => {
  const found = await search("(oak AND moss) OR w7", { earlier });
  expect(found).toMatchObject({ total: 21, totalIsLowerBound: false, peers: [{ status: "ok" }] });
});

test.each([
  ["w7 OR (oak NOT moss)", 181, 1],
  ["url:a.example/7 OR (oak AND moss)", 21, 1],
  ["moss year:2020 OR year:2022", 93, 79],
])("otherwise it is named, and its hits are not shown: %s", async (q, total, ownTotal) => {
  expect(await search(q, { paging })).toMatchObject({ total, peers: [{ status: "ok" }] });
  expect(await search(q, { earlier })).toMatchObject({
    total: ownTotal,
    totalIsLowerBound: true,
    peers: [{ name: "earlier", status: "unsupported", returned: 0 }],
    notice: expect.stringContaining("cannot evaluate") as string,
  });
  const { body } = await get(`/search?q=${q}`, { earlier });
  expect(body).toMatch(/<p class="notice">These archives cannot evaluate [^<]*<bdi title="earlier">/);
});

test("a peer that supports conditions and rejects a query has refused it", async () => {
  const rejecting: PeerHandler = async () => ({ status: 400, body: undefined });
  const known = { rejecting: { features: [CONDITIONS_FEATURE] } };
  const federated = federationOf(own, { peers: { rejecting }, known, settings: { timeoutMs: 60_000 } });
  const found = (await get("/api/v1/search?q=w7 OR (oak NOT moss)", {}, { federated })).json<FederatedResponse>();
  expect([found.peers[0]?.status, found.notice]).toEqual(["refused", undefined]);
});

test("a download has all responses to a form, although they share an address", async () => {
  const search: FullTextArchive["search"] = {
    search: async (request, signal) => {
      const found = await own.search.search(request, signal);
      return { ...found, hits: found.hits.map((hit) => ({ ...hit, url: "https://a.example/form" })) };
    },
  };
  const federated = federationOf({ ...own, search }, { settings: { timeoutMs: 60_000 } });
  const { body, headers } = await get("/search.csv?q=ivy", {}, { federated });
  expect([body.trim().split("\r\n").length - 1, headers["results-incomplete"]]).toEqual([250, undefined]);
});

test("further pages of results say that they may have shifted, and a download has all hits", async () => {
  const search: FullTextArchive["search"] = {
    search: async (request, signal) => ({
      ...(await own.search.search(request, signal)),
      mayHaveShifted: request.offset > 0,
    }),
  };
  const federated = federationOf({ ...own, search }, { settings: { timeoutMs: 60_000 } });
  expect(extentOf(await get("/search.csv?q=ivy", {}, { federated }))).toEqual([250, undefined]);
  expect((await get("/api/v1/search?q=ivy&offset=20", {}, { federated })).body).toContain("hits may have moved");
});

test.each([
  ["its order", { moved: 1, added: 0 }],
  ["its total", { moved: 0, added: 1 }],
])(
  "a download from one archive has all hits although %s changes between pages of results",
  async (_name, { moved, added }) => {
    const search: FullTextArchive["search"] = {
      search: async (request, signal) => {
        if (request.offset === 0) return own.search.search(request, signal);
        const found = await own.search.search({ ...request, offset: request.offset - moved }, signal);
        return { ...found, total: found.total + added, hits: found.hits.concat(found.hits.slice(0, added)) };
      },
    };
    const federated = federationOf({ ...own, search }, { settings: { timeoutMs: 60_000 } });
    expect(extentOf(await get("/search.csv?q=ivy", {}, { federated }))).toEqual([250, undefined]);
  },
);

test.each([
  ["loses a page", 0],
  ["loses a page and gains another", 1],
])("a download is marked if a peer %s between two batches", async (_name, gained) => {
  const real = federationOf(own, { peers: { paging }, settings: { timeoutMs: 60_000 } });
  const search: typeof real.search = async (request, signal) => {
    if (request.offset === 0) return real.search(request, signal);
    const found = await real.search({ ...request, offset: request.offset + 1 }, signal);
    const added = found.hits.slice(0, gained).map((hit) => ({ ...hit, url: "https://b.example/new" }));
    return { ...found, total: found.total - 1 + gained, hits: [...found.hits, ...added] };
  };
  const { headers } = await get("/search.csv?q=moss", {}, { federated: { ...real, search } });
  expect(headers["results-incomplete"]).toBe("incomplete");
});

test("a download is marked if a hit moves into an earlier batch, while the total and the other places stay", async () => {
  const dated = pages(3_000, 3_120).map((page, at) => ({
    ...page,
    timestamp: `${2020 - Math.floor(at / 10)}010100000${9 - (at % 10)}`,
    text: `yew ${page.text}`,
  }));
  const moved = dated[110]!.url;
  const changed = dated.with(5, { ...dated[5]!, url: moved }).with(110, { ...dated[110]!, url: `${moved}/new` });
  await using before = await temporaryFullTextArchive({});
  await using after = await temporaryFullTextArchive({});
  await Promise.all([before.add(dated), after.add(changed)]);
  const changingAt = async (request: number) => {
    let asked = 0;
    const peer: PeerHandler = (...query) => leafPeer((asked++ < request ? before : after).leaf)(...query);
    const found = await get("/search.csv?q=yew&sort=newest", { peer });
    const hasAll = dated.toSpliced(5, 1).every(({ url }) => found.body.includes(`"${url}"`));
    return hasAll ? "all" : found.headers["results-incomplete"] && "marked";
  };
  const results = [];
  for (const request of [0, 1, 2, 3, 4]) results.push(await changingAt(request));
  expect(new Set(results)).toEqual(new Set(["all", "marked"]));
});

/** The summary of the peer `behind` is that of `summarized`, which has no page with the word `q`. */
async function withSummary({ peers, ...options }: FederationOptions, q = "oak", summarized = own) {
  const profiles = { behind: leafProfile(summarized.leaf) };
  const federated = federationOf(own, {
    peers: { behind: paging, ...peers },
    profiles,
    settings: { timeoutMs: 60_000 },
    ...options,
  });
  const reports = async () => (await federated.search(federatedRequest(q), AbortSignal.timeout(60_000))).peers;
  await expect.poll(reports, { timeout: 60_000 }).toContainEqual(expect.objectContaining({ status: "not_needed" }));
  return extentOf(await get(`/search.csv?q=${q}`, {}, { federated }));
}

test("a download asks a peer whose summary shows no hits", async () => {
  expect(await withSummary({})).toEqual([200, undefined]);
});

test("such a peer does not take the place of one with hits, and the download is marked if it is not asked", async () => {
  const options = { maxPeers: 1, known: { behind: { weight: 200 } } };
  expect(await withSummary({ ...options, peers: { behind: leafPeer(own.leaf), paging } })).toEqual([200, "incomplete"]);
  expect(await withSummary({ ...options, peers: { paging } }, "ivy", other)).toEqual([250, "incomplete"]);
});

test("a download is not taken from the cache", async () => {
  let held = own;
  const peer: PeerHandler = (...query) => leafPeer(held.leaf)(...query);
  const federated = federationOf(own, { peers: { peer }, settings: { timeoutMs: 60_000, cacheMs: 3_600_000 } });
  const download = async () => extentOf(await get("/search.csv?q=w7 OR w1200", {}, { federated }));
  expect(await download()).toEqual([1, undefined]);
  held = other;
  expect(await download()).toEqual([2, undefined]);
});

test("a download is marked if a peer reports matches and does not send them", async () => {
  const peer: PeerHandler = async ({ page_hashes: _hashes, ...message }, signal) => {
    const { body } = await paging(message, signal);
    return { status: 200, body: { ...(body as object), results: [], others: [], rest: undefined } };
  };
  expect(extentOf(await get("/search.csv?q=ivy OR w750", { peer }))).toEqual([251, expect.any(String)]);
});

test("and if a peer without hits has not searched for all words of a prefix", async () => {
  expect(extentOf(await get("/search.csv?q=ivy OR plenty* -oak", { paging }))).toEqual([250, "incomplete"]);
});

test("and if a peer replaces a page between two rounds of one search", async () => {
  const elms = pages(4_000, 4_091).map((page) => ({ ...page, text: `elm ${page.text}` }));
  await using archive = await temporaryFullTextArchive({});
  await archive.add(elms.slice(0, -1), "before");
  await archive.add(elms.slice(1), "after");
  const peer: PeerHandler = (message, signal) =>
    leafPeer(archive.leaf, [message.show ? "after" : "before"])(message, signal);
  expect(extentOf(await get("/search.csv?q=elm", { peer }))).toEqual([89, expect.any(String)]);
});

test("a download has the first hits if the search for all takes too long", async () => {
  const search: FullTextArchive["search"] = {
    search: async (request, signal) => {
      if (request.limit > 100) throw new DOMException("too slow", "TimeoutError");
      return own.search.search(request, signal);
    },
  };
  const federated = federationOf({ ...own, search }, {});
  expect(extentOf(await get("/search.csv?q=ivy", {}, { federated }))).toEqual([100, "first-100-of-250"]);
});

test("a download is complete if its total is an estimate only until the peer has sent all matches", async () => {
  const withoutHashes: PeerHandler = ({ page_hashes: _hashes, ...message }, signal) => paging(message, signal);
  expect(await search("host:b.example", { withoutHashes })).toHaveProperty("totalEstimate");
  const { body, headers } = await get("/search.csv?q=host:b.example", { withoutHashes });
  expect([body.trim().split("\r\n").length - 1, headers["results-incomplete"]]).toEqual([600, undefined]);
});

test("the reader is told how OR was read beside AND", async () => {
  expect((await search("moss AND w10 OR w11", {})).notice).toContain("read as moss AND (w10 OR w11)");
  expect((await search("moss AND (w10 OR w11)", {})).notice).toBeUndefined();
  expect((await get("/search?q=moss AND w10 OR w11", {})).body).toContain("<code>moss AND (w10 OR w11)</code>");
});

test("a prefix with more words than are searched for says so, also at a peer", async () => {
  const cut = { totalIsLowerBound: true, notice: expect.stringContaining("add letters") as string };
  expect(await search("many*", {})).toMatchObject(cut);
  expect(await search("plenty*", { paging })).toMatchObject(cut);
  expect(await search("w12*", {})).toMatchObject({ total: 11, totalIsLowerBound: false });
});

test("a facet with more values than are listed says so", async () => {
  const wide = Array.from({ length: 11 }, (_none, n) => ({
    ...pages(0, 1)[0]!,
    url: `https://h${n}.example/`,
    digest: "reed",
    text: "reed",
  }));
  await own.add(wide);
  for (const peers of [{}, { paging }]) {
    expect(await search("reed", peers)).toMatchObject({ cutFacets: ["host"], facets: { host: { length: 10 } } });
  }
  expect(await search("reed -host:h0.example", {})).not.toHaveProperty("cutFacets");
  expect((await get("/search?q=reed", {})).body).toContain("Only the 10 most frequent");
});

test.each([
  ["ivy", {}, 250, /"search\.csv"/],
  ["ivy", undefined, 250, /"search\.csv"/],
  ["ivy", { failing }, 250, /"search-not-all-archives\.csv"/],
  ["fern", {}, 1_000, /"search-first-1000-of-1200\.csv"/],
  ["fern", { withoutDepth }, 100, /"search-first-100-of-about-\d+\.csv"/],
  ["moss", { paging }, 140, /"search\.csv"/],
  ["fern", { paging }, 1_000, /"search-first-1000-of-(about-)?\d+\.csv"/],
])("the CSV for %s has all hits, or says that it has not (%#)", async (q, peers, rows, name) => {
  const { body, headers } = await get(`/search.csv?q=${q}`, peers);
  expect(new Set(body.trim().split("\r\n").slice(1)).size).toBe(rows);
  expect(headers["content-disposition"]).toMatch(name);
  expect(headers["results-incomplete"] === undefined).toBe(name.test('"search.csv"'));
});

test("the CSV ends where peers can no longer be asked", async () => {
  const allowed = [true, true];
  const mayAskAnonymously = () => allowed.pop() ?? false;
  const federated = federationOf(own, { peers: { paging }, settings: { timeoutMs: 60_000 }, mayAskAnonymously });
  const { headers } = await get("/search.csv?q=fern", {}, { federated });
  expect(headers["results-incomplete"]).toMatch(/^first-200-of-/);
});

test("the CSV links a page that only a peer has to the view of all archives", async () => {
  expect((await get("/search.csv?q=w1200")).body).toContain('/memento/20200101000000/https://b.example/1200"');
});

test.each([
  [{ "sec-fetch-mode": "navigate" }, true],
  [{ "upgrade-insecure-requests": "1" }, true],
  [{ "sec-fetch-mode": "cors", accept: "text/html, */*" }, false],
])(
  "only a browser navigation gets a CSV with a byte order mark and a column for the time zone: %o",
  async (headers, hasMark) => {
    const { body } = await get({ url: "/search.csv?q=w1200", headers });
    expect(body.startsWith(hasMark ? '\ufeff"time"' : '"time"')).toBe(true);
    expect(body).toMatch(hasMark ? /,"time zone"\r\n.*,"UTC"\r\n/ : /,"archived page"\r\n.*\/1200"\r\n/);
  },
);

test("with pages of any size, each hit is shown or counted once, and a link shows the similar ones", async () => {
  const rushes = pages(2_000, 2_007).map((page, at) => ({
    ...page,
    // The words of an address count as text.
    url: `https://a.example/${"-".repeat(at + 1)}`,
    mime: "text/html",
    text: `<title>${at % 3 === 0 ? at : "Copy"}</title><p>rush and sedge grow along the bank`,
  }));
  await own.add(rushes);
  for (const peers of [{}, { paging }]) {
    for (const limit of [1, 3, 20]) {
      const hits = [];
      for (let offset = 0; offset < 7; offset += limit) {
        hits.push(...(await search(`rush&limit=${limit}&offset=${offset}`, peers)).hits);
      }
      expect(new Set(hits.map(({ url }) => url)).size).toBe(hits.length);
      expect(hits.reduce((sum, { similar = 0 }) => sum + 1 + similar, 0)).toBe(7);
    }
  }
  const link = /href="([^"]+)"[^>]*>3\ssimilar pages omitted/.exec((await get("/search?q=rush", {})).body)?.[1] ?? "";
  expect((await get(link.replaceAll("&amp;", "&"), {})).body.match(/class="snippet"/g)).toHaveLength(7);
});

test("results name their types in words, and do not repeat their titles", async () => {
  const text = "<title>Teasel</title><h1>Teasel</h1><p>Finches like it.";
  const kinds = [
    { mime: "text/html", text },
    { mime: "text/plain", text: "A teasel has spines" },
  ];
  await own.add(pages(2_100, 2_102).map((page, at) => ({ ...page, ...kinds[at] })));
  const { body } = await get("/search?q=teasel", {});
  for (const part of ["<bdi>Web page</bdi>", "<bdi>Text</bdi>", '"snippet">Finches']) expect(body).toContain(part);
  expect((await get("/search?q=teasel+type:application/pdf", {})).body).toContain("Remove filter Document (PDF)");
});

test("an invalid collection name is explained in words", async () => {
  const { detail } = (await get("/api/v1/search?q=ivy&collection=News")).json<{ detail: string }>();
  expect(detail).toContain("must be a collection name: lowercase letters");
});

test("a host with www. also finds the pages without it, but not those of other subdomains", async () => {
  const total = async (q: string) => (await search(`w1200 ${q}`)).total;
  expect(await total("site:https://www.b.example/")).toBe(1);
  expect(await total("site:www.example")).toBe(0);
});
