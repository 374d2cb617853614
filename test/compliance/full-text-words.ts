/** The contract of every full-text engine for the forms of words: quotes, prefixes and the rules of languages. */

import { expect, test } from "vitest";
import type { Clause } from "../../node/src/search/query/index-query.ts";
import { parseQuery } from "../../node/src/search/query-parser.ts";
import type { ListedCapture } from "../testkit/search/listed-captures.ts";
import type { FullTextUnderTest } from "./full-text-index.ts";

/** Enough of each language for it to be detected. */
const PROSE = {
  en: "We walked through the mountains for three days and slept under the open sky.",
  de: "Wir gingen zwischen den alten Häusern durch die Stadt und suchten einen Bäcker.",
  da: "Vi købte huset ved søen, fordi børnene gerne ville bade hver dag om sommeren.",
  he: "אנחנו הלכנו בין הבתים הישנים של העיר וחיפשנו מקום טוב לאכול בו ארוחת ערב.",
} as const;

const page = (path: string, words: string, language: keyof typeof PROSE = "en", title = "Notes"): ListedCapture => ({
  url: `https://example.org/${path}`,
  timestamp: "20200101000000",
  digest: path,
  text: `<html lang="${language}"><title>${title}</title><p>${PROSE[language]} ${words}`,
});

const rankedPaths = async (archive: FullTextUnderTest, q: string): Promise<readonly string[]> =>
  (await archive.ask(q)).hits.map(({ url }) => new URL(url).pathname.slice(1));

/** @param expected - for each query, the paths of its hits in alphabetical order */
async function expectHits(archive: FullTextUnderTest, expected: Readonly<Record<string, string>>): Promise<void> {
  const found: Record<string, string> = {};
  for (const q of Object.keys(expected)) found[q] = (await rankedPaths(archive, q)).toSorted().join(" ");
  expect(found).toEqual(expected);
}

async function marksOf(archive: FullTextUnderTest, q: string): Promise<readonly string[]> {
  const { hits } = await archive.ask(q);
  return hits.flatMap(({ snippet }) => Array.from(snippet.matchAll(/<mark>(.*?)<\/mark>/g), ([, word = ""]) => word));
}

const WEB = [{ name: "web", cutoff: undefined }];

async function candidatesOf(archive: FullTextUnderTest, q: string, more: Partial<Clause> = {}) {
  const query = parseQuery(q, {}, WEB);
  return archive.index.candidates(
    { ...query, groups: query.groups.map((group) => group.map((clause) => ({ ...clause, ...more }))) },
    { limit: 100, shown: 0, isRankedAgain: true, softMs: 60_000 },
    AbortSignal.timeout(60_000),
  );
}

export function fullTextWordsCompliance(name: string, make: () => Promise<FullTextUnderTest>): void {
  test(`${name}: quoted words match only as written, apart from case and accents`, async () => {
    await using archive = await make();
    await archive.add([
      page("a", "The centre studies Communism and AIDS", "en", "Theories"),
      page("b", "The community centre teaches first aid in its café", "en", "Theory"),
    ]);
    await expectHits(archive, {
      communism: "a b",
      '"communism"': "a",
      '"aids"': "a",
      '"AID"': "b",
      '"cafe"': "b",
      '"commun"': "",
      '"community centre"': "b",
      '"communities centre"': "",
      "communities-centres": "b",
      'title:"theories"': "a",
      "title:theories": "a b",
      "centre -communism": "b",
      "centre -commun*": "",
      'centre -"communism"': "b",
      'centre AND NOT ("communism" AND studies)': "b",
      'centre AND NOT ("communism" AND studied)': "a b",
      "communities AND studied": "a",
    });
    expect((await candidatesOf(archive, '"aids"')).isInexact).not.toBe(true);
  });

  test(`${name}: the typed form ranks above other forms, and snippets mark the forms that match`, async () => {
    await using archive = await make();
    await archive.add([page("a", "communism"), page("b", "community")]);
    expect(await rankedPaths(archive, "communism")).toEqual(["a", "b"]);
    expect(await rankedPaths(archive, "community")).toEqual(["b", "a"]);
    await archive.add([page("c", "Schools teach, and a school learns from schooling")]);
    expect(await marksOf(archive, "school")).toEqual(["Schools", "school", "schooling"]);
    expect(await marksOf(archive, '"schools"')).toEqual(["Schools"]);
    expect(await marksOf(archive, "schooli*")).toEqual(["schooling"]);
  });

  test(`${name}: a prefix matches the words that are written with it, and no others`, async () => {
    await using archive = await make();
    await archive.add([
      page("a", "Education of immigrants", "en", "Happiness"),
      page("b", "They educate happy people"),
      page("c", "A run"),
    ]);
    await expectHits(archive, {
      "educat*": "a b",
      "educati*": "a",
      "immigra*": "a",
      "happi*": "a",
      "title:happin*": "a",
      "running*": "",
      "mountains -educat*": "c",
    });
  });

  test(`${name}: a prefix with hundreds of forms finds every page, also for peers`, async () => {
    await using archive = await make();
    const common = Array.from({ length: 300 }, (_none, at) => `zork${at}`).join(" ");
    await archive.add([page("a", common), page("b", common), page("c", "zorkmids")]);
    await expectHits(archive, { "zork*": "a b c" });
    expect(await marksOf(archive, "zork* url:example.org/c")).toEqual(["zorkmids"]);
    const { candidates, isPrefixCut } = await candidatesOf(archive, "zork*");
    expect([candidates.length, isPrefixCut === true]).toEqual([3, false]);
  });

  test(`${name}: the rules of a language apply only to its own pages`, async () => {
    await using archive = await make();
    await archive.add([page("a", "Add to cart"), page("b", "President Carter")]);
    await archive.add([
      page("c", "Die Kinder spielen", "de"),
      page("d", "Hunden sover", "da"),
      page("e", "A kind man"),
    ]);
    await expectHits(archive, {
      Carter: "b",
      Kinder: "c",
      kind: "c e",
      Haus: "c",
      hund: "d",
      "add -Carter": "a",
      "to-Carter": "",
    });
    expect(await marksOf(archive, "Carter OR add")).not.toContain("cart");
  });

  test(`${name}: a Hebrew word is found with attached prefixes, unless it is quoted`, async () => {
    await using archive = await make();
    await archive.add([
      page("a", "ירושלים", "he"),
      page("b", "בירושלים", "he"),
      page("c", "וכשבירושלים", "he"),
      page("d", `${PROSE.en} ${PROSE.en} לירושלים`),
    ]);
    await expectHits(archive, { ירושלים: "a b c", '"ירושלים"': "a", בירושלים: "b c", "ארוחת -ירושלים": "b c" });
    expect((await rankedPaths(archive, "ירושלים"))[0]).toBe("a");
    expect((await marksOf(archive, "ירושלים")).toSorted()).toEqual(["בירושלים", "וכשבירושלים", "ירושלים"]);
  });

  test(`${name}: a query can have the most words in several languages`, async () => {
    await using archive = await make();
    await archive.add([page("a", "", "he"), page("b", "", "de"), page("c", "", "da"), page("d", "")]);
    const hebrew = PROSE.he.replace(".", "").split(" ");
    const q = [...hebrew, ...hebrew, "Häusern", "børnene", "mountains", "walked"].join(" ");
    expect(await rankedPaths(archive, q)).toHaveLength(4);
  });

  test(`${name}: peers that know only stems get the matches of stems`, async () => {
    await using archive = await make();
    await archive.add([page("a", "communism and education"), page("b", "community and recreation")]);
    const count = async (q: string) => (await candidatesOf(archive, q, { byStems: true })).candidates.length;
    expect([await count('"communism"'), await count("edu*"), await count("educat*")]).toEqual([2, 1, 0]);
    const { candidates } = await candidatesOf(archive, "community", { byStems: true });
    expect(new Set(candidates.map(({ impacts }) => impacts[0])).size).toBe(1);
  });
}
