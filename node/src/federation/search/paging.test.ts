/** Pages of results across archives: one list in every order, also with peers that cannot sort. */
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  federatedRequest,
  federationOf,
  leafPeer,
  type PeerHandler,
  SELF,
} from "../../../../test/testkit/search/federation-in-process.ts";
import { type IndexInProcess, openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { statuses } from "../../../../test/testkit/search/one-page-archives.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { FederatedHit, FederatedRequest, FederatedSearchService } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import { SORT_ORDERS } from "../../model/search/search-results.ts";
import type { SearchResponseMessage } from "../../protocol/search-messages.ts";
import { makeDocument } from "../../search/index/document.ts";

const PAGES = 1_100;
const SIGNAL = new AbortController().signal;

/** Every seventh page has a second, later text. Many pages share a time. */
function entriesOf(n: number) {
  const url = `https://site${n % 9}.example/${n}`;
  return (n % 7 === 0 ? [0, 3] : [0]).map((later) => {
    const timestamp = `${2001 + (n % 17) + later}0${1 + (n % 5)}01000000`;
    const key = { urlkey: surt(url), digest: `${n}-${later}`, timestamp };
    const body = `${"fern ".repeat(1 + ((n + later) % 11))}${"soil ".repeat(n % 29)}${n % 100 === 0 ? "orchid" : ""}`;
    const capture = {
      ...key,
      url,
      mime: "text/html",
      revisit: false,
      payload: () => Promise.reject(new Error("not read")),
    };
    const text = { title: `Page ${n}`, headings: "", body, declaredLanguage: "en" };
    return { ...key, bringsText: true, document: makeDocument(capture, text) };
  });
}

const resources = new AsyncDisposableStack();
let own: IndexInProcess;
let large: IndexInProcess;
let small: IndexInProcess;
let whole: IndexInProcess;

beforeAll(async () => {
  const dir = resources.use(await tempDir("paging"));
  const all = Array.from({ length: PAGES }, (_none, n) => entriesOf(n));
  const indexOf = (name: string, has: (n: number) => boolean) => {
    const index = resources.use(openIndexInProcess(`${dir.path}/${name}.db`));
    index.add(all.filter((_entries, n) => has(n)).flat());
    return index;
  };
  own = indexOf("own", (n) => n < 300);
  large = indexOf("large", (n) => n >= 200 && n < 1_060);
  small = indexOf("small", (n) => n >= 1_050);
  whole = indexOf("whole", () => true);
});
afterAll(() => resources.disposeAsync());

const federation = (peer = leafPeer(large.leaf)) =>
  federationOf(own, { peers: { large: peer, small: leafPeer(small.leaf) } });

async function paged(service: FederatedSearchService, request: Partial<FederatedRequest>, limits: readonly number[]) {
  const hits: FederatedHit[] = [];
  for (const limit of limits) {
    const page = await service.search(federatedRequest("fern", { ...request, offset: hits.length, limit }), SIGNAL);
    expect([page.hits.length, page.notice], `from ${hits.length}`).toEqual([limit, undefined]);
    hits.push(...page.hits);
  }
  return hits;
}

const LIMITS = [20, 20, 20, 30, 20, 90, ...Array.from({ length: 8 }, () => 100)];
const dated = ({ url, timestamp }: Pick<FederatedHit, "url" | "timestamp">) => `${timestamp} ${url}`;

test.each(SORT_ORDERS)(
  "pages by %s reach the thousandth hit without repeats or gaps",
  { tags: "system" },
  async (sort) => {
    const hits = await paged(federation(), { sort }, LIMITS);
    expect(new Set(hits.map(({ url }) => url)).size).toBe(1_000);
    if (sort === "relevance") {
      const inLargeSteps = await paged(federation(), { sort }, [100, 100]);
      expect(inLargeSteps.map(({ url }) => url)).toEqual(hits.slice(0, 200).map(({ url }) => url));
    } else {
      const single = await whole.search.search(federatedRequest("fern", { sort, limit: 1_000 }), SIGNAL);
      expect(hits.map(dated)).toEqual(single.hits.map(dated));
    }
  },
);

test.each([
  ["newest", 2099],
  ["oldest", 1970],
] as const)("untrusted peers that forge times take two fifths of each page by %s", async (sort, year) => {
  const forger =
    ({ leaf }: IndexInProcess): PeerHandler =>
    async (message, signal) => {
      const body = (await leafPeer(leaf)(message, signal)).body as SearchResponseMessage;
      // The forged times keep the order of the list.
      const forge = <H extends { timestamp?: string }>(hit: H): H => ({
        ...hit,
        timestamp: `${year}0101${hit.timestamp?.slice(2, 6)}00`,
      });
      return { status: 200, body: { ...body, results: body.results.map(forge), others: body.others?.map(forge) } };
    };
  const service = federationOf(own, {
    peers: { large: forger(large), small: forger(small) },
    known: { large: { isTrusted: false }, small: { isTrusted: false } },
  });
  const ask = (offset: number) => service.search(federatedRequest("fern", { sort, offset, limit: 20 }), SIGNAL);
  for (const page of [await ask(0), await ask(20), await ask(400)]) {
    expect(page.hits.filter(({ sources }) => sources.includes(SELF))).toHaveLength(12);
    expect([page.hits.length, page.ranking, page.notice]).toEqual([20, "approximate", undefined]);
  }
});

test("invented years and collections of an untrusted peer do not displace those of this archive", async () => {
  const invented = Array.from({ length: 50 }, (_none, n) => ({ value: `${3000 + n}`, count: 800 }));
  const inventor: PeerHandler = async (message, signal) => {
    const body = (await leafPeer(large.leaf)(message, signal)).body as SearchResponseMessage;
    const levels = body.levels?.map((one) => ({
      ...one,
      facets: { ...one.facets, year: invented, collection: invented },
    }));
    return { status: 200, body: { ...body, levels } };
  };
  const service = federationOf(own, { peers: { inventor }, known: { inventor: { isTrusted: false } } });
  const { facets } = await service.search(federatedRequest("fern"), SIGNAL);
  expect(facets.year.map(({ value }) => value)).toEqual(expect.arrayContaining(["2001", "2017", "3000"]));
  expect(facets.collection?.map(({ value }) => value)).toContain("web");
});

test("pages by date have no repeats or gaps when an untrusted peer's hits are held back", async () => {
  const service = federationOf(small, { peers: { own: leafPeer(own.leaf) }, known: { own: { isTrusted: false } } });
  const hits = await paged(service, { sort: "newest" }, [20, 20, 60, 100, 100, 50]);
  expect(new Set(hits.map(({ url }) => url)).size).toBe(350);
});

test("one archive reaches the thousandth hit although pages have several texts", async () => {
  const ask = (offset: number, limit: number) =>
    whole.search.search(federatedRequest("fern", { offset, limit }), SIGNAL);
  const hits = [...(await ask(0, 500)).hits, ...(await ask(500, 500)).hits];
  expect(new Set(hits.map(({ url }) => url)).size).toBe(1_000);
});

test("the hit after the thousandth is refused", async () => {
  const request = federatedRequest("fern", { offset: 991 });
  await expect(federation().search(request, SIGNAL)).rejects.toThrow("only the first 1000 hits");
});

test("a page that several archives have counts once in each of its years and in its collection", async () => {
  const found = await federation().search(federatedRequest("orchid"), SIGNAL);
  const single = await whole.search.search(federatedRequest("orchid"), SIGNAL);
  expect(found.facets).toEqual(single.facets);
});

/** Ignores the fields that earlier versions do not know. */
const earlier: PeerHandler = async ({ sort: _sort, depth: _depth, show: _show, ...message }, signal) => {
  const { body } = await leafPeer(large.leaf)(message, signal);
  const { sort: _order, ...response } = body as SearchResponseMessage;
  return { status: 200, body: response };
};

test("hits of a peer that cannot sort are put in their places, and the response says that it is incomplete", async () => {
  const service = federation(earlier);
  const ask = (offset: number) =>
    service.search(federatedRequest("fern", { sort: "newest", offset, limit: 60 }), SIGNAL);
  const pages = [await ask(0), await ask(60), await ask(120)];
  const hits = pages.flatMap((page) => page.hits);
  const times = hits.map(({ timestamp }) => timestamp);
  expect(times).toEqual(times.toSorted().toReversed());
  expect(new Set(hits.map(({ url }) => url)).size).toBe(180);
  expect(hits.some(({ sources }) => sources.join() === "large")).toBe(true);
  for (const page of pages) {
    expect(statuses(page)).toEqual({ large: "partial", small: "ok" });
    expect(page).toMatchObject({
      ranking: "approximate",
      notice: expect.stringContaining("cannot sort by date") as string,
    });
  }
});

test("a deep page says that a peer of an earlier version has no part in it", async () => {
  const page = await federation(earlier).search(federatedRequest("fern", { offset: 300 }), SIGNAL);
  expect(statuses(page)["large"]).toBe("partial");
  expect(page.notice).toContain("only their first 100 hits");
});

test("hits of a peer that ignores filters are left out if they are of another year or collection", async () => {
  const original: PeerHandler = async (_message, signal) => leafPeer(large.leaf)({ query: "orchid" }, signal);
  const service = federationOf(own, { peers: { original } });
  const ofYear = await service.search(federatedRequest("orchid year:2008"), SIGNAL);
  expect(ofYear.hits.map(dated)).toEqual(["20080101000000 https://site5.example/500"]);
  const elsewhere = await service.search(federatedRequest("orchid", { named: ["news"], collections: [] }), SIGNAL);
  expect(elsewhere.hits).toEqual([]);
});
