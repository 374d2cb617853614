/** @module-tag system */
import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { loadLanguageModel } from "./language-model.ts";
import { appendByte } from "./part-table.ts";

const ofEld = createRequire(import.meta.resolve("eld/small"));

test("the scanned model has every n-gram and score that eld's file has when it is evaluated", async () => {
  const { ngramsData } = ofEld("../ngrams/small.js") as {
    ngramsData: { ngrams: Record<string, object>; languages: object };
  };
  const { dictionary } = ofEld("../dictionary.js") as { dictionary: string[] };
  const byteOf = new Map([...dictionary.map((character, byte) => [character, byte] as const), [" ", 0x20]]);
  const { codes, table, ends, languages, scores } = await loadLanguageModel();
  const differing = Object.entries<object>(ngramsData.ngrams).filter(([ngram, expected]) => {
    const number = table.find(
      ngram.split("").reduce((part, character) => appendByte(part, byteOf.get(character) ?? 0), 0),
    );
    const scanned: Record<number, number> = {};
    for (let at = ends[number - 1] ?? 0; at < (ends[number] ?? 0); at += 1)
      scanned[languages[at] ?? 0] = (scores[at] ?? 0) - 53;
    return JSON.stringify(scanned) !== JSON.stringify(expected);
  });
  expect(differing.slice(0, 5)).toEqual([]);
  expect(table.size).toBe(Object.keys(ngramsData.ngrams).length);
  expect(codes).toEqual(Object.values(ngramsData.languages));
});
