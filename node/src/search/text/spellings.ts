/**
 * Finds alternative spellings of a text: simplified or traditional Chinese, Persian typed on an Arabic keyboard,
 * half-width katakana. Queries are expanded to all of them, so that indexes need no rules for them. Pure.
 */
import { HAN_VARIANTS } from "./han-variants.ts";

/**
 * A simplified character can stand for several traditional ones. Beyond these, only the usual ones are searched for.
 */
const MAX_SPELLINGS = 16;

const HAN = /\p{sc=Han}/u;
const KATAKANA = /[\u30a1-\u30fc\uff66-\uff9f]/;
const HALF_WIDTH = /[\uff61-\uff9f]+/g;
const FIRST_HALF = 0xff61;
const LAST_HALF = 0xff9f;
/** Yeh and kaf, each as Persian and as Arabic keyboards write them. Egyptians write yeh without dots at the end of a word. */
const PERSIAN_OR_ARABIC = /[\u06cc\u06a9\u064a\u0643\u0649]/;

/** @returns the text itself, then the others */
export function spellingsOf(text: string): readonly string[] {
  const spellings = new Set([text]);
  if (HAN.test(text)) for (const other of hanSpellings(text)) spellings.add(other);
  if (PERSIAN_OR_ARABIC.test(text)) for (const other of arabicSpellings(text)) spellings.add(other);
  if (KATAKANA.test(text)) {
    const full = text.replace(HALF_WIDTH, (run) => run.normalize("NFKC"));
    spellings.add(full).add(halfWidth(full));
  }
  return [...spellings];
}

interface HanVariants {
  readonly simplified: string;
  readonly traditional: readonly string[];
}

let variants: ReadonlyMap<string, HanVariants> | undefined;

/** Built on first use. */
function hanVariants(): ReadonlyMap<string, HanVariants> {
  if (variants !== undefined) return variants;
  const all = new Map<string, HanVariants>();
  for (const entry of HAN_VARIANTS.trim().split(/\s+/)) {
    const [usual = "", rare = ""] = entry.split("/");
    const [simplified = "", ...traditional] = usual;
    for (const character of [simplified, ...traditional, ...Array.from(rare)]) {
      // A character that is itself a simplified form stands for the character it was simplified from.
      if (character === simplified || !all.has(character)) all.set(character, { simplified, traditional });
    }
  }
  variants = all;
  return all;
}

function* hanSpellings(text: string): Generator<string, void> {
  const known = hanVariants();
  const characters = Array.from(text);
  yield characters.map((character) => known.get(character)?.simplified ?? character).join("");
  let traditional: readonly string[] = [""];
  for (const character of characters) {
    const ways = known.get(character)?.traditional ?? [character];
    const isRoom = traditional.length * ways.length <= MAX_SPELLINGS;
    const taken = isRoom ? ways : ways.slice(0, 1);
    traditional = traditional.flatMap((start) => taken.map((way) => start + way));
  }
  yield* traditional;
}

function* arabicSpellings(text: string): Generator<string, void> {
  const persian = text.replace(/[\u064a\u0649]/g, "\u06cc").replaceAll("\u0643", "\u06a9");
  const arabic = persian.replaceAll("\u06cc", "\u064a").replaceAll("\u06a9", "\u0643");
  yield persian;
  yield arabic;
  yield arabic.replace(/\u064a(?!\p{L})/gu, "\u0649");
}

let halves: ReadonlyMap<string, string> | undefined;

function halfWidth(text: string): string {
  halves ??= new Map(
    Array.from({ length: LAST_HALF - FIRST_HALF + 1 }, (_none, at) => {
      const half = String.fromCharCode(FIRST_HALF + at);
      return [half.normalize("NFKC"), half] as const;
    }),
  );
  const known = halves;
  // Voiced sounds are two characters in half width.
  return text.replace(/[\u30a1-\u30fc]/g, (character) =>
    Array.from(character.normalize("NFD"), (part) => known.get(part) ?? part).join(""),
  );
}
