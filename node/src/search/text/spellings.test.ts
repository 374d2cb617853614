import { expect, test } from "vitest";
import { queryForms } from "./analyzer.ts";
import { spellingsOf } from "./spellings.ts";

/** Pairs of spellings, each of which must find the other. */
const PAIRS: readonly (readonly [string, string, string])[] = [
  ["simplified and traditional Chinese", "图书馆", "圖書館"],
  ["a character with several traditional ones", "头发", "頭髮"],
  ["another of these", "发展", "發展"],
  ["the usual and the official name of Taiwan", "台湾", "臺灣"],
  ["and as people write it there", "台湾", "台灣"],
  ["a character that is both", "皇后", "皇后"],
  ["characters of Hong Kong", "里面", "裏面"],
  ["Persian with Arabic letters", "کتابخانه ملی", "كتابخانه ملي"],
  ["Persian with an Egyptian yeh", "ملی", "ملى"],
  ["half-width katakana", "ガイドブック", "ｶﾞｲﾄﾞﾌﾞｯｸ"],
  ["half-width katakana without voiced sounds", "テキスト", "ﾃｷｽﾄ"],
  ["half-width katakana with a long vowel", "データ", "ﾃﾞｰﾀ"],
];

test.each(PAIRS)("%s find each other", (_name, one, other) => {
  expect(spellingsOf(one)).toContain(other);
  expect(spellingsOf(other)).toContain(one);
  const indexed = (text: string) => queryForms(text, [])[0];
  expect(queryForms(one, ["en", "ar"])).toContainEqual(indexed(other));
  expect(queryForms(other, ["en", "ar"])).toContainEqual(indexed(one));
});

test("other texts have only one spelling", () => {
  for (const text of ["library", "Bücherei", "библиотека", "도서관", "ห้องสมุด"])
    expect(spellingsOf(text)).toEqual([text]);
});

test("a long text has few spellings", () => {
  expect(spellingsOf("里".repeat(500)).length).toBeLessThan(20);
});
