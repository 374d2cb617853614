/**
 * Queries whose posting lists exceed the memory limit of one query.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { makeDocument } from "../index/document.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { openReader, openWriter } from "../index/schema.ts";
import { parseQuery } from "../query-parser.ts";
import { DocColumns } from "./doc-columns.ts";
import { Matcher } from "./matcher.ts";
import { loadQuery, queryBudgetBytes } from "./resolve.ts";
import { TermLists, termStatements } from "./term-lists.ts";

const PAGES = 1_500;
const COMMON = 60;
const BUDGET_BYTES = 100_000;
const common = Array.from({ length: COMMON }, (_none, n) => `common${n}x`);

function entry(n: number, body = `${common.join(" ")} ${n === 7 ? "zebra" : ""}`) {
  const url = `https://example.org/${n}`;
  const capture = {
    url,
    urlkey: url,
    digest: url,
    timestamp: "20240101000000",
    mime: "text/plain",
    revisit: false,
    payload: () => Promise.reject(new Error("not read")),
  };
  const document = makeDocument(capture, { title: "", headings: "", body, declaredLanguage: "xx" });
  return { urlkey: url, timestamp: capture.timestamp, digest: url, bringsText: true, document };
}

test("a sentence keeps its long words when time is up, and is refused as a phrase that does not fit", () => {
  using database = openWriter(":memory:");
  const sentence = "it is one of the few okapis in a zoological garden";
  const entries = [entry(0, sentence), entry(1, "it is one of the few")];
  new IndexWriter(database).commit({ sequence: 1, hash: "", collection: "web" }, entries);
  const ask = (q: string, deadlineMs: number, budgetBytes?: number) => {
    const query = parseQuery(q, {}, [{ name: "web", cutoff: undefined }]);
    return new Matcher(database, () => 0, budgetBytes).match(query, { offset: 0, limit: 10 }, deadlineMs);
  };
  const { hits, leftOut } = ask(sentence, -1);
  expect(leftOut).toContain("it");
  expect(leftOut).not.toContain("zoological");
  expect(hits[0]?.url).toBe("https://example.org/0");
  expect(() => ask(`"${sentence}"`, 1, 20)).toThrow("too long or too common for an index of this size");
});

test("removed documents whose words are not purged yet do not use up the time of a phrase", () => {
  using database = openWriter(":memory:");
  const entries = Array.from({ length: PAGES }, (_none, n) => entry(n, "grey heron"));
  new IndexWriter(database).commit({ sequence: 1, hash: "", collection: "web" }, entries);
  database.exec(`DELETE FROM docs WHERE id <> ${PAGES - 1}`);
  const query = parseQuery('"grey heron"', {}, [{ name: "web", cutoff: undefined }]);
  expect(new Matcher(database, () => 0).match(query, { offset: 0, limit: 10 }, -1).total).toBe(1);
});

test.each([10e6, 40e6, 170e6])("13 rare words fit in an index of %i documents", (documents) => {
  using database = openWriter(":memory:");
  const query = parseQuery(common.slice(0, 14).join(" "), {}, []);
  const options = {
    languages: [],
    lastStemOnlyDoc: 0,
    columns: new DocColumns(),
    documents,
    seen: undefined,
    isLate: () => false,
    budgetBytes: queryBudgetBytes(documents),
  };
  expect(loadQuery(query, new TermLists(termStatements(database)), options).leftOut).toHaveLength(1);
});

test("the commonest words of a query that is too large are dropped and reported", async () => {
  await using dir = await tempDir("resolve");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  const entries = Array.from({ length: PAGES }, (_none, n) => entry(n));
  const index = new IndexWriter(writer);
  index.commit({ sequence: 1, hash: "", collection: "web" }, entries);
  using reader = openReader(file);
  const ask = (q: string, budgetBytes = BUDGET_BYTES, name = "web") => {
    const scopes = [{ name, cutoff: undefined }];
    const query = parseQuery(q, {}, scopes);
    const matcher = new Matcher(reader, () => 0, budgetBytes);
    return matcher.match(query, { offset: 0, limit: 10 }, Number.MAX_SAFE_INTEGER);
  };
  const all = `${common.slice(0, 31).join(" ")} zebra`;
  const found = ask(all);
  expect(found.hits.map(({ url }) => url)[0]).toBe("https://example.org/7");
  expect(found.leftOut.length).toBeGreaterThan(10);
  expect(found.leftOut.length).toBeLessThan(31);
  expect(found.leftOut).not.toContain("zebra");
  expect(found.totalIsLowerBound).toBe(true);
  expect(ask(all, 1e9)).toMatchObject({ leftOut: [], totalIsLowerBound: false });
  // A prefix expands to as many terms as fit.
  expect(ask("common*")).toMatchObject({ total: PAGES, leftOut: [], isPrefixCut: true });
  expect(ask("common*", 1e9)).toMatchObject({ totalIsLowerBound: false, isPrefixCut: false });
  // Without one of its words, a condition would find wrong pages.
  expect(() => ask(`zebra NOT (${common.slice(0, 31).join(" AND ")})`)).toThrow("use fewer or rarer words");
  // An expansion that ran out of time is not cached.
  const lists = new TermLists(termStatements(reader));
  expect(lists.commonest("common", () => true).terms.length).toBeLessThan(COMMON);
  expect(lists.commonest("common", () => false).terms).toHaveLength(COMMON);
  expect(() => ask(common.slice(0, 18).join("."), 10_000)).toThrow("use fewer or rarer words");

  // Pages of another collection do not cut a prefix, but those that the caller may see do.
  const open = [entry(-1, `${common.join(" ")} okapi`), entry(-2, `${"filler ".repeat(200)} okapi common59x`)];
  index.commit({ sequence: 2, hash: "", collection: "open" }, open);
  const unlimited = ask("okapi common*", 1e9, "open");
  expect(unlimited).toMatchObject({ total: 2, totalIsLowerBound: false, isPrefixCut: false });
  expect(ask("okapi common*", BUDGET_BYTES, "open")).toEqual(unlimited);
  expect(ask("common*")).toMatchObject({ total: PAGES, isPrefixCut: true });

  // Nor do they make a word too common, in any place of a query.
  const words = common.slice(0, 30);
  for (const q of [
    words.join(" "),
    `"${words.slice(0, 20).join(" ")}"`,
    `okapi -${words.join(" -")}`,
    `okapi NOT (${words.join(" AND ")})`,
    `zebra OR ${words.join(" OR ")}`,
  ]) {
    expect(ask(q, BUDGET_BYTES, "open")).toEqual({ ...ask(q, 1e9, "open"), total: 1, leftOut: [] });
  }
  expect(ask(all).leftOut.length).toBeGreaterThan(10);
});
