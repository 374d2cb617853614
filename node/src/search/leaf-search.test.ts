/** A node's response is valid for every peer, whatever was archived and queried. */
import { expect, test } from "vitest";
import { type IndexInProcess, openIndexInProcess } from "../../../test/testkit/search/index-in-process.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { surt } from "../archive/captures/surt.ts";
import { validateResponse } from "../federation/search/leaf-response.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { makeDocument } from "./index/document.ts";
import type { BatchEntry } from "./index/index-writer.ts";
import { countUnits } from "./query/resolve.ts";
import { parseQuery } from "./query-parser.ts";

interface Page {
  readonly url: string;
  readonly body: string;
  readonly mime?: string;
}

function entry({ url, body, mime = "text/html" }: Page) {
  const capture = {
    url,
    urlkey: surt(url),
    digest: url,
    timestamp: "20240101000000",
    mime,
    revisit: false,
    payload: () => Promise.reject(new Error("not read")),
  };
  const document = makeDocument(capture, { title: "", headings: "", body, declaredLanguage: "xx" });
  return { urlkey: capture.urlkey, timestamp: capture.timestamp, digest: url, bringsText: true, document };
}

async function ask(query: string, entries: readonly BatchEntry[]) {
  await using dir = await tempDir("leaf-search");
  using index: IndexInProcess = openIndexInProcess(`${dir.path}/fulltext.db`);
  index.add(entries);
  const asked = { query: parseQuery(query), collections: ["web"], size: 20, features: true, stats: true };
  const response = await index.leaf.ask({ ...asked, budgetMs: 60_000 }, new AbortController().signal);
  const units = countUnits(asked.query.groups);
  return { response, checked: validateResponse(response, { nodeId: "a", size: 20, units }) };
}

test.each([
  ["address", { url: `https://example.org/?${"a".repeat(20_000)}`, body: "zebra" }, 1],
  ["host", { url: `https://${"a".repeat(300)}.example/`, body: "zebra" }, 1],
  ["type", { url: "https://example.org/b", body: "zebra", mime: `text/${"a".repeat(300)}` }, 2],
] as const)("a page with an overlong %s does not invalidate the response", async (_name, page, found) => {
  const { checked } = await ask("zebra", [entry({ url: "https://example.org/a", body: "zebra" }), entry(page)]);
  expect(checked).toMatchObject({ dropped: 0 });
  expect(checked?.leaf.hits).toHaveLength(found);
});

test("a page is found by any spelling of its URL, and no other page is", async () => {
  const pages = ["https://example.org/a?b=1", "https://example.org/a", "https://other.example/a"];
  const entries = pages.map((url) => entry({ url, body: "zebra" }));
  for (const query of ["url:https://example.org/a", "url:HTTP://www.example.org:80/A#top", "zebra url:example.org/a"]) {
    const { response } = await ask(query, entries);
    expect(response.results.map(({ url }) => url)).toEqual(["https://example.org/a"]);
  }
  const { response } = await ask("zebra -url:example.org/a", entries);
  expect(response.results).toHaveLength(2);
});

/** It needs more pages than a sample has documents. */
const MANY_PAGES_MS = 120_000;

test("the response to hundreds of common words stays within the size limit", { timeout: MANY_PAGES_MS }, async () => {
  const words = Array.from({ length: 200 }, (_none, at) => (1_000 + at).toString(36));
  const page = entry({ url: "https://example.org/", body: words.join(" ") });
  const pages = Array.from({ length: 1_030 }, (_none, at) => ({ ...page, urlkey: `org,example)/${at}` }));
  const clauses = Array.from({ length: 5 }, (_none, at) => words.slice(at * 40, at * 40 + 40).join("."));
  const { response, checked } = await ask(clauses.join(" "), pages);
  expect(checked?.leaf.stats?.units).toHaveLength(words.length);
  expect(JSON.stringify(response).length).toBeLessThan(SEARCH_LIMITS.responseBytes);
});

test("a long query of rare words can be ranked exactly", async () => {
  const words = Array.from({ length: 120 }, (_none, at) => (1_000 + at).toString(36));
  const clauses = Array.from({ length: 3 }, (_none, at) => words.slice(at * 40, at * 40 + 40).join("."));
  const { checked } = await ask(clauses.join(" "), [entry({ url: "https://example.org/", body: words.join(" ") })]);
  expect(checked?.leaf.stats?.samples?.units).toHaveLength(words.length);
});

test("a response does not depend on pages that the caller may not see", async () => {
  await using dir = await tempDir("leaf-search");
  using index: IndexInProcess = openIndexInProcess(`${dir.path}/fulltext.db`);
  const asked = { query: parseQuery("zebra"), collections: ["web"], size: 20, features: true, stats: true };
  const response = async () => {
    const found = await index.leaf.ask({ ...asked, budgetMs: 60_000 }, new AbortController().signal);
    return { ...found, took_ms: 0 };
  };
  index.add([entry({ url: "https://example.org/a", body: "zebra" })]);
  const before = await response();
  index.add([entry({ url: "https://example.org/b", body: "zebra" })], "private");
  expect(await response()).toEqual(before);
});
