/** Validation of responses from peers. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { SearchResponseMessage, SearchResultMessage } from "../../protocol/search-messages.ts";
import { SCORER } from "../../search/query/ranking.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";
import { cleanSnippet, validateResponse } from "./leaf-response.ts";

const EXPECTED = { nodeId: "peer", size: 10, units: 2 };
const FEATURES = { level: 0, impacts: [9, 0], depth: 1, simhash: "0123456789abcdef" } as const;
const RESULT: SearchResultMessage = {
  url: "https://example.org/",
  urlkey: "org,example)/",
  timestamp: "20240101000000",
  digest: "sha1:X",
  title: "A title",
  snippet: "a <mark>word</mark>",
  score: 1,
  collection: "web",
  features: { ...FEATURES, impacts: [...FEATURES.impacts] },
};
const STATS = { epoch: "1", docs: 9, units: [[{ term: "a", df: 3 }], []], analyzer: ANALYZER, scorer: SCORER };
const response = (result: Partial<SearchResultMessage>, more: Partial<SearchResponseMessage> = {}) => ({
  stats: STATS,
  results: [{ ...RESULT, ...result }],
  levels: [],
  ...more,
});
const hits = (body: unknown) => validateResponse(body, EXPECTED)?.leaf.hits;
const features = (more: object) => ({ features: { ...FEATURES, ...more } }) as unknown as Partial<SearchResultMessage>;

test.each([
  ["https://www.example.org/", "org,example)/"],
  ["https://www.example.org/", "org,example,www)/"],
  ["http://Example.org:8080/a?b=1", "org,example:8080)/a?b=1"],
  ["ftp://example.org/a", "org,example)/a"],
])("a hit is accepted: %s as %s", (url, urlkey) => {
  expect(validateResponse(response({ url, urlkey }), EXPECTED)).toMatchObject({
    dropped: 0,
    leaf: { hits: [{ urlkey }] },
  });
});

test("a valid response is accepted", () => {
  expect(hits(response({}))).toMatchObject([{ host: "example.org", shown: { title: "A title" } }]);
});

test.each([
  ["no object", "text"],
  ["no results", { stats: STATS }],
  ["an impact beyond a byte", response(features({ impacts: [256, 1] }))],
  ["a level that is none", response(features({ level: 3 }))],
  ["proximity beyond 1", response(features({ proximity: 2, title: { units: [], length: 1 } }))],
  ["a score that is text", response({ score: "9" as unknown as number })],
  ["more documents than there are", response({}, { stats: { ...STATS, docs: 1e15 } })],
])("a response is rejected: %s", (_name, body) => {
  expect(validateResponse(body, EXPECTED)).toBeUndefined();
});

test.each([
  ["a script for a URL", response({ url: "javascript:alert(1)" })],
  ["a file for a URL", response({ url: "file:///etc/passwd" })],
  ["a link to another host than that of the page", response({ url: "https://elsewhere.example/" })],
  ["impacts of another query", response(features({ impacts: [9] }))],
  ["a match that matches nothing", response(features({ impacts: [0, 0] }))],
  ["a title with more matches than words", response(features({ proximity: 1, title: { units: [0, 1], length: 1 } }))],
  [
    "a title with a word that is not in the query",
    response(features({ proximity: 1, title: { units: [2], length: 3 } })),
  ],
])("a hit is dropped: %s", (_name, body) => {
  expect(validateResponse(body, EXPECTED)).toMatchObject({ dropped: 1, leaf: { hits: [] } });
});

test.each([
  ["another analyser", { ...STATS, analyzer: "other" }],
  ["another scorer", { ...STATS, scorer: "other" }],
  ["more documents with a word than documents", { ...STATS, units: [[{ term: "a", df: 10 }], []] }],
  ["statistics of another query", { ...STATS, units: [[]] }],
  ["no statistics", undefined],
])("hits are not ranked with those of other archives: %s", (_name, stats) => {
  const { results } = response({});
  const body = stats === undefined ? { results } : { results, stats };
  const leaf = validateResponse(body, EXPECTED)?.leaf;
  expect([leaf?.stats, leaf?.hits[0]?.features, leaf?.hits.length]).toEqual([undefined, undefined, 1]);
});

test("no more hits are accepted than were requested", () => {
  expect(hits({ stats: STATS, results: Array.from({ length: 60 }, () => RESULT) })).toHaveLength(10);
});

test("long texts are truncated", () => {
  const [hit] = hits(response({ title: "t".repeat(4_000), snippet: "s".repeat(4_000) })) ?? [];
  expect([hit?.shown?.title.length, hit?.shown?.snippet.length]).toEqual([300, 600]);
});

test("the only markup left in a snippet is <mark>", async () => {
  const part = fc.constantFrom("<mark>", "</mark>", "<", ">", "&lt;", "&amp;", '"', "<script>", "<b onclick=x>", "a");
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 30 }), (parts) => {
      const clean = cleanSnippet(parts.join(""));
      expect(clean.replace(/<mark>[^<>]*<\/mark>/g, "")).not.toMatch(/[<>"]/);
      expect(cleanSnippet(clean)).toBe(clean);
    }),
  );
  expect(cleanSnippet('a &lt;b&gt; <mark>c</mark> <img src="x">')).toBe(
    "a &lt;b&gt; <mark>c</mark> &lt;img src=&quot;x&quot;&gt;",
  );
});
