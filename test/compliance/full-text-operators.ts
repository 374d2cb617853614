/** Every full-text engine finds for random queries with operators and brackets what a simple evaluator finds. */
import { expect, test } from "vitest";
import { surt } from "../../node/src/archive/captures/surt.ts";
import { SORT_ORDERS } from "../../node/src/model/search/search-results.ts";
import { plainFormOf } from "../../node/src/search/syntax/plain-form.ts";
import { understoodQuery } from "../../node/src/search/syntax/understood-query.ts";
import { randomFrom, testSeed } from "../testkit/seeded-random.ts";
import type { FullTextUnderTest, Rules } from "./full-text-index.ts";

const WORDS = ["otter", "heron", "badger", "swan", "newt"];
const QUERIES = 80;

/** One for each combination of the words. */
const PAGES = Array.from({ length: 2 ** WORDS.length }, (_none, n) => ({
  url: `https://${["north", "south", "west"][n % 3]}.example/${n}`,
  title: n % 5 === 0 ? "river" : "wood",
  text: ["page", ...WORDS.filter((_word, bit) => (n >> bit) % 2 === 1)].join(" "),
  isTagged: n % 7 < 3,
}));
type Page = (typeof PAGES)[number];

interface Query {
  readonly text: string;
  readonly finds: (page: Page) => boolean;
}

const PARTS: readonly Query[] = [
  ...WORDS.map((word) => ({ text: word, finds: ({ text }: Page) => text.includes(word) })),
  { text: '"otter badger"', finds: ({ text }) => text.includes("otter badger") },
  { text: "her*", finds: ({ text }) => text.includes("heron") },
  { text: "title:river", finds: ({ title }) => title === "river" },
  { text: "site:north.example", finds: ({ url }) => url.includes("north") },
  { text: "host:south.example", finds: ({ url }) => url.includes("south") },
  { text: "url:west.example/11", finds: ({ url }) => url.endsWith("/11") },
  { text: "tag:kept", finds: ({ isTagged }) => isTagged },
  { text: "unicorn", finds: () => false },
];

const pick = <T>(random: () => number, choices: readonly T[]): T => choices[Math.floor(random() * choices.length)]!;

function randomQuery(random: () => number, depth: number): Query {
  const operator = depth === 0 ? "part" : pick(random, ["part", "AND", "AND", "OR", "OR", "OR", "NOT", "-"]);
  if (operator === "part") return pick(random, PARTS);
  const [a, b] = [randomQuery(random, depth - 1), randomQuery(random, depth - 1)];
  if (operator === "-") return { text: `(${pick(random, ["-", "NOT "])}${a.text})`, finds: (page) => !a.finds(page) };
  const text = `(${a.text} ${operator === "NOT" ? pick(random, ["NOT", "AND NOT"]) : operator} ${b.text})`;
  if (operator === "OR") return { text, finds: (page) => a.finds(page) || b.finds(page) };
  return { text, finds: (page) => a.finds(page) && b.finds(page) === (operator === "AND") };
}

export function fullTextOperatorsCompliance(name: string, make: (rules?: Rules) => Promise<FullTextUnderTest>): void {
  test(`${name}: AND, OR, NOT and brackets find what a simple evaluator finds`, async () => {
    await using archive = await make({
      taggedKeys: () => PAGES.filter((page) => page.isTagged).map(({ url }) => surt(url)),
    });
    await archive.add(
      PAGES.map(({ url, title, text }) => ({
        url,
        timestamp: "20200101000000",
        digest: url,
        text: `<html lang=en><title>${title}</title><p>${text}`,
      })),
    );
    const random = randomFrom(testSeed());
    const forms = new Set<string>();
    for (let run = 0; run < QUERIES; run += 1) {
      const { text, finds } = randomQuery(random, 1 + (run % 4));
      // Every page has this word and this year. A query that only excludes would be refused.
      const q = `${text} AND ${pick(random, ["page", "year:2020"])}`;
      const expected = PAGES.filter(finds).map(({ url }) => url);
      const asked = pick(random, [q, understoodQuery(q).text]);
      const { hits, total } = await archive.ask(asked, {
        limit: PAGES.length,
        sort: pick(random, SORT_ORDERS),
      });
      expect([total, hits.map(({ url }) => url).sort()], asked).toEqual([expected.length, expected.sort()]);
      forms.add(plainFormOf(q).condition === undefined ? "plain" : "condition");
    }
    expect(forms.size).toBe(2);
  });
}
