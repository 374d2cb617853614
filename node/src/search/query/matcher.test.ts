/** With many matches, the most relevant pages rank first, however old they are. */
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { makeDocument } from "../index/document.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { openReader, openWriter } from "../index/schema.ts";
import type { SourceCapture } from "../index/source.ts";
import { parseQuery } from "../query-parser.ts";
import type { IndexQuery } from "./index-query.ts";
import { Matcher } from "./matcher.ts";
import { PREFIX_TERMS } from "./term-lists.ts";

const BLOB = { sequence: 1, hash: "", collection: "web" };
/** More than are ranked. */
const PAGES = 1_600;
const FIRST = { offset: 0, limit: 20 };
const NO_DEADLINE_MS = Number.MAX_SAFE_INTEGER;

function entry(number: number, title: string, body: string) {
  const url = `https://example.org/${number}`;
  const capture: SourceCapture = {
    url,
    urlkey: url,
    digest: url,
    timestamp: "20240101000000",
    mime: "text/plain",
    revisit: false,
    payload: () => Promise.reject(new Error("not read")),
  };
  const text = { title, headings: "", body, declaredLanguage: "xx" };
  const document = makeDocument(capture, text);
  return { urlkey: url, timestamp: capture.timestamp, digest: url, bringsText: true, document };
}

const words = (...texts: string[]): IndexQuery["groups"] =>
  texts.map((text) => [{ kind: "words", field: "any", text, exact: false, asWritten: false }]);

const query = (asked: Partial<IndexQuery>): IndexQuery => ({
  groups: [],
  excluded: [],
  filters: [],
  excludedFilters: [],
  from: undefined,
  to: undefined,
  scopes: [{ name: "web", cutoff: undefined }],
  ...asked,
});

async function withPages<T>(ask: (matcher: Matcher) => T): Promise<T> {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  const weak = `zebra stripe ${"filler ".repeat(300)}`;
  const page = entry(2, "page", weak);
  const pages = Array.from({ length: PAGES }, (_none, at) => ({ ...page, urlkey: `${page.urlkey}/${at}` }));
  const writer = openWriter(file);
  new IndexWriter(writer).commit(BLOB, [
    entry(0, "zebra zebra", "zebra ".repeat(50)),
    entry(1, "zebra stripe", "zebra stripe ".repeat(20)),
    ...pages,
    entry(3, "codes", Array.from({ length: PREFIX_TERMS + 1 }, (_none, at) => `code${at}`).join(" ")),
  ]);
  const reader = openReader(file);
  try {
    return ask(new Matcher(reader, () => 0));
  } finally {
    reader.close();
    writer.close();
  }
}

test("the most relevant pages rank first, although they are the oldest of many matches", async () => {
  await withPages((matcher) => {
    const one = matcher.match(query({ groups: words("zebra") }), FIRST, NO_DEADLINE_MS);
    expect([one.total, one.totalIsLowerBound]).toEqual([PAGES + 2, false]);
    expect(one.hits.slice(0, 2).map(({ doc }) => doc)).toEqual([1, 2]);
    const two = matcher.match(query({ groups: words("zebra", "stripe") }), FIRST, NO_DEADLINE_MS);
    expect([two.total, two.hits[0]?.doc]).toEqual([PAGES + 1, 2]);
    const filtered = query({ groups: words("zebra"), filters: [{ field: "host", value: "example.org" }] });
    expect(matcher.match(filtered, FIRST, NO_DEADLINE_MS).hits[0]?.doc).toBe(1);
    // At the deadline, a condition finds nothing rather than pages that it excludes.
    const conditional = parseQuery("zebra NOT (stripe AND zebra)", {}, query({}).scopes);
    expect(matcher.match(conditional, FIRST, NO_DEADLINE_MS).total).toBe(1);
    expect(matcher.match(conditional, FIRST, -1)).toMatchObject({ hits: [], isCut: true });
    // Another attempt would not find more, so a watch must not wait for one.
    const listed = matcher.list(
      parseQuery("cod*", {}, query({}).scopes),
      { index: "", after: undefined },
      NO_DEADLINE_MS,
    );
    expect(listed).toMatchObject({ matches: [{}], isCut: false, isPrefixCut: true });
    const without = query({ groups: words("zebra"), excluded: words("stripe").flat() });
    expect(matcher.match(without, FIRST, NO_DEADLINE_MS).hits.map(({ doc }) => doc)).toEqual([1]);
  });
});

/** More than are tested and read between two deadline checks. */
const MANY_PAGES = 4_200;

test("at the deadline, the best matches scored so far are returned and marked as partial", async () => {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  const page = entry(1, "page", "zebra filler");
  const pages = Array.from({ length: MANY_PAGES }, (_none, at) => ({ ...page, urlkey: `${page.urlkey}/${at}` }));
  const strong = [entry(0, "zebra zebra", "zebra ".repeat(50)), entry(2, "zebra", "zebra ".repeat(20))];
  new IndexWriter(writer).commit(BLOB, [...strong.slice(0, 1), ...pages, ...strong.slice(1)]);
  using reader = openReader(file);
  /** @param looks - number of deadline checks after which the time is up */
  const ask = (looks: number) => {
    let left = looks;
    const matcher = new Matcher(reader, () => (left-- > 0 ? 0 : 2));
    const { total, totalIsLowerBound, isCut, hits } = matcher.match(query({ groups: words("zebra") }), FIRST, 1);
    return { total, totalIsLowerBound, isCut, best: hits.slice(0, 2).map(({ doc }) => doc) };
  };
  const oldest = 1;
  const newest = MANY_PAGES + 2;
  const all = { total: MANY_PAGES + 2, totalIsLowerBound: false, isCut: false, best: [oldest, newest] };
  expect(ask(Number.POSITIVE_INFINITY)).toEqual(all);
  // During matching, and during scoring.
  for (const looks of [0, 1]) {
    const found = ask(looks);
    expect(found).toMatchObject({ totalIsLowerBound: true, isCut: true });
    expect(found.best[0]).toBe(newest);
    expect(found.best).not.toContain(oldest);
    expect(found.total < all.total).toBe(looks === 0);
  }
});

test("facets and totals count every match, also those that are not ranked", async () => {
  await withPages((matcher) => {
    const { facets } = matcher.match(query({ groups: words("zebra") }), FIRST, NO_DEADLINE_MS);
    expect(facets.host).toEqual([{ value: "example.org", count: PAGES + 2 }]);
    expect(facets.year).toEqual([{ value: "2024", count: PAGES + 2 }]);
    // A run that is too long for a word finds nothing, and hides nothing.
    const key = "0123456789".repeat(8);
    expect(matcher.match(query({ groups: words(key) }), FIRST, NO_DEADLINE_MS).total).toBe(0);
    expect(matcher.match(query({ groups: words("zebra", key) }), FIRST, NO_DEADLINE_MS).total).toBe(PAGES + 2);
  });
});

test("the order does not depend on the size of a page of results, although pages have many texts", async () => {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  // Neither text is better in both words, so none of the versions is left out early.
  const texts = ["zebra zebra zebra stripe", "zebra stripe stripe stripe"].map((body) => entry(0, "", body));
  const versions = Array.from({ length: 30 * 100 }, (_none, at) => ({
    ...texts[at % 2]!,
    urlkey: `often/${Math.floor(at / 100)}`,
    digest: String(at),
  }));
  const others = Array.from({ length: 10 }, (_none, at) => {
    const other = entry(at + 1, "", `zebra stripe word${at} other${at} more${at}`);
    return { ...other, document: { ...other.document, host: `${at}.example` } };
  });
  new IndexWriter(writer).commit(BLOB, [...versions, ...others]);
  using reader = openReader(file);
  const matcher = new Matcher(reader, () => 0);
  const docsOf = (offset: number, limit: number) =>
    matcher
      .match(query({ groups: words("zebra", "stripe") }), { offset, limit }, NO_DEADLINE_MS)
      .hits.map(({ doc }) => doc);
  expect([0, 10, 20, 30].flatMap((offset) => docsOf(offset, 10))).toEqual(docsOf(0, 40));
});

test("suggestions do not reveal whether hidden pages contain a word", async () => {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  const index = new IndexWriter(writer);
  index.commit(BLOB, [entry(1, "open", "mountain")]);
  index.commit({ ...BLOB, sequence: 2, collection: "closed" }, [entry(2, "hidden", "mountaim")]);
  using reader = openReader(file);
  const matcher = new Matcher(reader, () => 0);
  for (const word of ["mountaim", "mountaik"]) {
    const { corrections } = matcher.match(query({ groups: words(word) }), FIRST, NO_DEADLINE_MS);
    expect(corrections).toEqual([{ word, replacement: "mountain" }]);
  }
});

test("the words of withdrawn pages leave no trace while they wait to be purged", async () => {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  const index = new IndexWriter(writer);
  index.commit(BLOB, [entry(1, "open", "mountain pass")]);
  index.commit({ ...BLOB, sequence: 2 }, [entry(2, "gone", "mountaim pass"), entry(3, "gone", "mountaim")]);
  using reader = openReader(file);
  const matcher = new Matcher(reader, () => 0);
  const range = { limit: 10, shown: 10, isRankedAgain: true };
  const responses = () => [
    matcher.profile(query({}).scopes, undefined, NO_DEADLINE_MS).profile,
    ...["mount*", "pass mount*", "mountaim", "mountaik", "pass"].flatMap((text) => {
      const asked = parseQuery(text, {}, query({}).scopes);
      // After the deadline, the statistics of later words are estimated.
      const statistics = [NO_DEADLINE_MS, -1].map((endMs) => matcher.candidates(asked, range, endMs).statistics);
      return [matcher.match(asked, FIRST, NO_DEADLINE_MS), ...statistics];
    }),
  ];
  expect(JSON.stringify(responses())).toContain("gone");
  while (!index.remove({ sequence: 3, blob: 2 }));
  const beforePurging = responses();
  while (index.purgeWithdrawn() === undefined);
  expect(beforePurging).toEqual(responses());
});

test("a suggestion has the ending that was typed, whichever page has it", async () => {
  await using dir = await tempDir("matcher");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  const pages = [entry(1, "first", "isolate"), entry(2, "second", "isolation")];
  new IndexWriter(writer).commit(BLOB, pages);
  using reader = openReader(file);
  const found = new Matcher(reader, () => 0).match(query({ groups: words("isolatoin") }), FIRST, NO_DEADLINE_MS);
  expect(found.corrections).toEqual([{ word: "isolatoin", replacement: "isolation" }]);
});
