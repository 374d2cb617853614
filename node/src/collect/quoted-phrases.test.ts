import { expect, test } from "vitest";
import { phrasesOf } from "./quoted-phrases.ts";

test.each([
  ["the name of the site is left out", "Ann leaves the club | Fell Runners of Town", "", ["Ann leaves the club"]],
  ["short titles and sentences occur by chance", "Ann", "Read more. Back to the top", []],
  ["a long sentence gives its beginning", "", "a b c d e f g h i j.", ["a b c d e f g h"]],
  ["quotation marks would end the phrase", "", 'She said "no" to Ann’s club.', ["She said  no  to Ann’s club"]],
  ["the index lacks very long words", "", `The key is here now ${"x".repeat(65)}`, []],
  ["words need no spaces", "", "彼女は去年の冬に病気の治療を受けました。", [expect.stringMatching(/^彼女は去年の冬/)]],
])("%s", (_name, title, body, phrases) => {
  expect(phrasesOf({ title, body })).toEqual(phrases);
});

test("a long page gives its first sentences and some of all later parts, but no menus", () => {
  const main = Array.from({ length: 100 }, (_, at) => `This is the sentence ${at}.`).join(" ");
  const phrases = phrasesOf({ title: "", body: `${main}\nAll rights are reserved by us`, mainChars: main.length });
  expect(phrases.map((phrase) => Number(phrase.split(" ").at(-1)))).toEqual([
    0, 1, 2, 3, 4, 16, 28, 40, 52, 64, 76, 88,
  ]);
});
