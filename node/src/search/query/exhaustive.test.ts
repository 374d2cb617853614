/**
 * The index combines sets of documents, and skips matches and positions. Its results must be those of reading, testing
 * and scoring every text.
 *
 * @module-tag system
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { randomNumbers } from "../../../../test/bench/synthetic-pages.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { MIN_MATCHES } from "../../model/search/search-results.ts";
import { countOf, sampleOf } from "../../protocol/document-samples.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { POSITIONS } from "../index/postings.ts";
import { openReader, openWriter } from "../index/schema.ts";
import { tieBreakerOf } from "../index/tie-breaker.ts";
import { COUNTED_VALUES, commonest, SHOWN_YEARS } from "./facets.ts";
import { positionFeatures } from "./features.ts";
import type { Clause, CollectionScope, IndexQuery } from "./index-query.ts";
import { Matcher } from "./matcher.ts";
import { rankHits, roughScore, weightsOf } from "./ranking.ts";
import { levelsOf, plainGroupsAt } from "./relaxation.ts";
import { diversify } from "./shown-hits.ts";

/** The commonest first. No stemmer changes them. */
const WORDS = ["ka", "bo", "mi", "tu", "ka1", "ze", "ru", "ka2", "po", "du"];
/** So many that common words have matches beyond the first batch, where skipping begins. */
const PAGES = 7_000;
const PAGES_PER_FILE = 1_400;
const HOSTS = 40;
const FIRST_TEN = { offset: 0, limit: 10 };
/** Of resources and errors, with the factors of their scores. */
const STATUSES = [
  [202, 1 / 8],
  [404, 1 / 16],
] as const;
const SEED = 60;
const TEST_MS = 120_000;

function makeText(page: number, version: number) {
  const random = randomNumbers(2 * page + version + 1);
  const word = () => WORDS[Math.floor(-Math.log2(1 - random()) * 0.8)] ?? "xu";
  const title = Array.from({ length: Math.floor(random() * 3) }, word);
  // Some texts are so long that the distance between two positions takes two bytes.
  const body = Array.from({ length: 1 + Math.floor(random() ** 8 * 200 + random() * 12) }, word);
  const year = 2015 + Math.floor(random() * 5) + 5 * version;
  const text = { title: title.join(" "), body: body.join(" "), language: "xx", timestamp: `${year}0101000000` };
  const [status, factor] = STATUSES[Math.floor(random() * 8)] ?? [200, 1];
  const entry = { ...pageEntry(`https://site${page % HOSTS}.example/${page}`, text), digest: String(version), status };
  const { vocabulary, terms, impacts, host, depth, simhash } = entry.document ?? expect.unreachable();
  return {
    ...{ entry, factor, title, body, year, host, depth, simhash, tie: tieBreakerOf(entry) },
    collection: page >= PAGES - PAGES_PER_FILE ? "closed" : "web",
    impacts: new Map(vocabulary.terms.termsOf(terms).map((term, at) => [term, impacts[at] ?? 0])),
  };
}
type Text = ReturnType<typeof makeText>;

const unitsOf = ({ kind, text }: Clause): string[][] =>
  kind === "prefix" ? [WORDS.filter((word) => word.startsWith(text))] : text.split(" ").map((word) => [word]);

function matching(clause: Clause): (text: Text) => boolean {
  const units = unitsOf(clause);
  const isIn = (words: readonly string[]): boolean =>
    words.some((_word, start) => units.every((terms, at) => terms.includes(words[start + at] ?? "")));
  return ({ title, body }) => isIn(title) || (clause.field === "any" && isIn(body));
}

function isVisible({ collection, entry: { urlkey, timestamp } }: Text, scopes: readonly CollectionScope[]): boolean {
  const scope = scopes.find(({ name }) => name === collection);
  if (scope === undefined || Number(timestamp) > (scope.cutoff ?? Number.POSITIVE_INFINITY)) return false;
  return !scope.hidden?.some(
    ({ keyFrom, keyTo, timeTo }) => urlkey >= keyFrom && urlkey < keyTo && timestamp <= timeTo,
  );
}

function matchesOf(visible: readonly Text[], { groups, excluded, excludedFilters, from = 0 }: IndexQuery): Text[] {
  const tests = groups.map((clauses) => ({
    relaxable: clauses.every(({ kind, field, exact }) => kind === "words" && field === "any" && !exact),
    clauses: clauses.map(matching),
  }));
  const unwanted = excluded.map(matching);
  const allowed = visible.filter(
    (text) =>
      Number(text.entry.timestamp) >= from &&
      !excludedFilters.some(({ value }) => value === text.host) &&
      !unwanted.some((has) => has(text)) &&
      tests.every(({ relaxable, clauses }) => relaxable || clauses.some((has) => has(text))),
  );
  const plain = tests.filter(({ relaxable }) => relaxable);
  const byLevel = levelsOf({ groups: tests }).map(
    (level) => () =>
      allowed.filter(
        (text) =>
          plain.filter(({ clauses }) => clauses.some((has) => has(text))).length >= plainGroupsAt(level, plain.length),
      ),
  );
  const pagesOf = (found: readonly Text[]): number => new Set(found.map(({ entry }) => entry.urlkey)).size;
  return byLevel.reduce((found: Text[], find) => (pagesOf(found) >= MIN_MATCHES ? found : find()), []);
}

function featuresOf({ title, body }: Text, units: readonly (readonly string[])[]) {
  const occurrences = (words: readonly string[], from: number) =>
    words.map((word, at) => ({ position: from + at, unit: units.findIndex((terms) => terms.includes(word)) }));
  const all = [...occurrences(title, POSITIONS.title.from), ...occurrences(body, POSITIONS.body.from)];
  return positionFeatures(
    all.filter(({ unit }) => unit >= 0),
    units.length,
    title.length,
  );
}

function exhaustively(texts: readonly Text[], query: IndexQuery) {
  const visible = texts.filter((text) => isVisible(text, query.scopes));
  const units = query.groups.flat().flatMap(unitsOf);
  const hits = matchesOf(visible, query).map((text) => ({
    ...{ text, tie: text.tie },
    impacts: units.map((terms) => Math.max(...terms.map((term) => text.impacts.get(term) ?? 0))),
  }));
  type Hit = (typeof hits)[number];
  const pages = [...Map.groupBy(hits, ({ text }) => text.entry.urlkey).values()];
  const estimate = (some: readonly Text[]): number => countOf(sampleOf(new Uint32Array(some.map(({ tie }) => tie))));
  const frequencies = units.map((terms) =>
    estimate(visible.filter(({ impacts }) => terms.some((term) => impacts.has(term)))),
  );
  const statistics = { documents: estimate(visible), frequencies };
  const rough = ({ impacts, text }: Hit): number => roughScore(impacts, weightsOf(statistics)) * text.factor;
  const ranked = rankHits(
    pages.flatMap((page) => page.toSorted((a, b) => rough(b) - rough(a) || b.text.year - a.text.year).slice(0, 1)),
    statistics,
    {
      impacts: ({ impacts }) => impacts,
      factor: ({ text }) => text.factor,
      depth: ({ text }) => text.depth,
      tie: ({ tie }) => tie,
      key: ({ text }) => text.entry,
      positionFeatures: ({ text }) => featuresOf(text, units),
    },
  );
  const best = ranked.map(({ hit: { text }, score }) => ({ text, score, host: text.host, simhash: text.simhash }));
  const facet = (values: readonly string[], max: number) =>
    commonest(
      Array.from(Map.groupBy(values, String), ([value, { length }]) => ({ value, count: length })),
      max,
    );
  const ofPages = (name: "host" | "collection") =>
    facet(
      pages.map(([hit]) => hit?.text[name] ?? ""),
      COUNTED_VALUES,
    );
  return {
    total: pages.length,
    totalIsLowerBound: false,
    facets: {
      host: ofPages("host"),
      collection: ofPages("collection"),
      year: facet(
        hits.map(({ text }) => String(text.year)),
        SHOWN_YEARS,
      ),
    },
    hits: diversify(best, FIRST_TEN.limit)
      .slice(0, FIRST_TEN.limit)
      .map(({ text: { entry }, score }) => ({ url: entry.document?.url, timestamp: Number(entry.timestamp), score })),
  };
}

function queries(): fc.Arbitrary<IndexQuery> {
  const word = fc.oneof(fc.constantFrom("ka", "bo"), fc.constantFrom(...WORDS));
  const plain = word.map((text): Clause => ({ kind: "words", field: "any", text, exact: false, asWritten: false }));
  const clause = fc.oneof(
    { arbitrary: plain, weight: 9 },
    { arbitrary: plain.map((one): Clause => ({ ...one, field: "title" })), weight: 1 },
    { arbitrary: plain.map((one): Clause => ({ ...one, kind: "prefix", exact: true, asWritten: true })), weight: 1 },
    {
      arbitrary: fc.tuple(plain, word).map(([one, next]) => ({ ...one, text: `${one.text} ${next}`, exact: true })),
      weight: 2,
    },
  );
  const hidden = [
    { keyFrom: "example,site1)", keyTo: "example,site12", timeFrom: "00000000000000", timeTo: "99999999999999" },
    { keyFrom: "example,site3)", keyTo: "example,site33", timeFrom: "00000000000000", timeTo: "20171231000000" },
  ];
  const web = { name: "web", cutoff: undefined };
  const closed = { name: "closed", cutoff: undefined };
  const sometimes = <T>(value: fc.Arbitrary<T>, otherwise: T) =>
    fc.oneof({ arbitrary: fc.constant(otherwise), weight: 4 }, { arbitrary: value, weight: 1 });
  return fc.record({
    groups: fc.array(
      sometimes(fc.array(clause, { minLength: 2, maxLength: 2 }), undefined).chain((or) =>
        or === undefined ? fc.tuple(clause) : fc.constant(or),
      ),
      { minLength: 1, maxLength: 3 },
    ),
    excluded: sometimes<readonly Clause[]>(fc.tuple(clause), []),
    filters: fc.constant([]),
    excludedFilters: sometimes<IndexQuery["filters"]>(fc.constant([{ field: "host", value: "site7.example" }]), []),
    from: sometimes<number | undefined>(fc.constant(20_160_101_000_000), undefined),
    to: fc.constant(undefined),
    scopes: fc.constantFrom<readonly CollectionScope[]>(
      [web, closed],
      [web],
      [{ ...web, hidden }, closed],
      [web, { ...closed, cutoff: 20_170_601_000_000 }],
    ),
  });
}

test("totals, facets and the first ten hits are those of an exhaustive search", { timeout: TEST_MS }, async () => {
  await using dir = await tempDir("exhaustive");
  using database = openWriter(`${dir.path}/fulltext.db`);
  using reader = openReader(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const matcher = new Matcher(reader, () => 0);
  const files: (readonly Text[])[] = [];
  const add = (texts: readonly Text[]): void => {
    const sequence = files.push(texts);
    const blob = { sequence, hash: String(sequence), collection: texts[0]?.collection ?? "" };
    writer.commit(
      blob,
      texts.map(({ entry }) => entry),
    );
  };
  const compare = async (seed: number): Promise<void> => {
    const texts = files.flat();
    const isSame = fc.property(queries(), (query) => {
      expect(matcher.match(query, FIRST_TEN, 1)).toMatchObject(exhaustively(texts, query));
    });
    await fc.assert(isSame, { seed, numRuns: 50, endOnFailure: true });
  };
  for (let first = 0; first < PAGES; first += PAGES_PER_FILE) {
    add(Array.from({ length: PAGES_PER_FILE }, (_none, at) => makeText(first + at, 0)));
  }
  await compare(SEED);
  // Pages get a second text, and the file with some of these is withdrawn.
  add(Array.from({ length: 200 }, (_none, at) => makeText(7 * at + 1, 1)));
  const withdrawn = { sequence: 1, blob: files.length };
  add(Array.from({ length: 700 }, (_none, at) => makeText(7 * at, 1)));
  matcher.refresh();
  while (!writer.remove(withdrawn));
  while (writer.purgeWithdrawn() === undefined);
  files[withdrawn.blob - 1] = [];
  await compare(SEED + 1);
});
