/** Claims about a title, compared with the page itself. */
import { expect, test } from "vitest";
import type { ScoredPage } from "../../search/query/score-page.ts";
import { claimHolds, hasOtherReading } from "./claims.ts";

const LINE = "Roses, and a pond with a small boat on it";
const SEARCHED = { words: ["boat"], languages: ["en"] };
/** A page that has the word in its text, but not in its title. */
const PAGE: ScoredPage = {
  title: "A garden",
  text: `${LINE}.\nOpen on Sundays.`,
  hit: {
    doc: 1,
    page: 1,
    urlkey: "example,garden)/",
    digest: "",
    host: "garden.example",
    score: 1,
    simhash: [0, 0],
    level: 0,
    impacts: [100],
    depth: 0,
    class: "page",
    positionFeatures: { proximity: 0, title: { units: [], length: 2 } },
  },
};

test.each([
  ["the title of the page", PAGE.title, [], true],
  ["a title that the page does not have", "Boats for sale", [], false],
  ["a line of the page, which another version may use as the title", LINE, [0], true],
  ["a query word in a title that does not have it", PAGE.title, [0], false],
])("claiming %s", (_name, title, units, expected) => {
  const features = {
    level: 0 as const,
    impacts: [100],
    depth: 0,
    class: "page",
    simhash: "0".repeat(16),
    title: { units, length: 10 },
  };
  expect(claimHolds({ url: "https://garden.example/", title, features }, SEARCHED, PAGE)).toBe(expected);
});

test.each([
  ["a whole page", { mime: "text/html", variants: "pond1" }, false],
  ["a page that was not read to its end", { omission: "too-deep" }, true],
  ["a document with the word", { mime: "application/pdf" }, true],
  ["a document without it", { mime: "application/pdf", hit: undefined }, false],
] as const)("whether another version can score %s otherwise", (_name, found, expected) => {
  expect(hasOtherReading(SEARCHED, { ...PAGE, ...found })).toBe(expected);
});
