/** The texts that fill the applications: the same in every run, and different for each article. */
import { createHash } from "node:crypto";

export interface Article {
  readonly title: string;
  readonly category: string;
  readonly tags: readonly string[];
  /** The titles that it links to. The articles form a binary tree, so most are far from the first. */
  readonly links: readonly string[];
  /** Oldest first. */
  readonly versions: readonly string[];
  readonly comments: readonly string[];
  /** ISO 8601. Articles are nine days apart. */
  readonly date: string;
}

const PLACES = "Harbour Meadow Quarry Orchard Valley Market Castle River Forest Island Village".split(" ");
const THINGS = "bridge school mill choir ferry library garden railway bakery museum festival".split(" ");
const CATEGORIES = "Buildings Customs Landscape People Trade Transport".split(" ");
const WORDS = `the a of and in was were built opened closed moved repaired by after before during council family
  workers visitors flood winter summer stone timber road letter map record year century north south old new small
  large first last known named sold bought near beyond`.split(/\s+/);
const NINE_DAYS_MS = 9 * 86_400_000;

const pick = (list: readonly string[], index: number) => list[index % list.length] ?? "";
const titleOf = (index: number) => `${pick(PLACES, index)} ${pick(THINGS, Math.floor(index / PLACES.length))}`;

function prose(seed: string, words: number): string {
  const bytes = createHash("shake256", { outputLength: words }).update(seed).digest();
  return `It ${[...bytes].map((byte) => pick(WORDS, byte)).join(" ")}.`;
}

/** @param count at most 121 */
export function articles(count: number): Article[] {
  return Array.from({ length: count }, (_, index) => {
    const paragraphs = [0, 1, 2].map((part) => prose(`text ${index} ${part}`, 50));
    return {
      title: titleOf(index),
      category: pick(CATEGORIES, index),
      tags: [pick(THINGS, index), pick(PLACES, index * 3).toLowerCase()],
      links: [2 * index + 1, 2 * index + 2].filter((child) => child < count).map(titleOf),
      versions: paragraphs.map((_text, last) => paragraphs.slice(0, last + 1).join("\n\n")),
      comments: Array.from({ length: index % 7 }, (_none, number) => prose(`comment ${index} ${number}`, 20)),
      date: new Date(Date.UTC(2022, 0, 3, 12) + index * NINE_DAYS_MS).toISOString(),
    };
  });
}
