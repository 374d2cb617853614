/** Phrase queries across several segments and among thousands of positions. */
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type IndexInProcess, openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { analyse } from "../text/analyzer.ts";
import { urlWords } from "../text/url-words.ts";

/** The first is on nearly every page and many times, so that its positions are stored in chunks. */
const WORDS = ["ka", "ka", "ka", "ka", "ka", "ka", "bo", "bo", "bo", "mi", "tu"];
const PAGES = 900;
const LONGEST = 120;
/** In the order in which all of them fit on one page of hits. */
const MOST = 1_000;

let dir: TempDir;
let index: IndexInProcess;
const texts: { readonly title: string; readonly body: string }[] = [];

beforeAll(async () => {
  dir = await tempDir("phrases");
  index = openIndexInProcess(join(dir.path, "fulltext.db"));
  const words = (length: number, from: number): string =>
    Array.from({ length }, (_none, at) => WORDS[((from + at) * 7_919 + ((from * at) % 101)) % WORDS.length]).join(" ");
  for (let n = 0; n < PAGES; n += 1) texts.push({ title: words(n % 4, n), body: words(n % LONGEST, 3 * n) });
  const entries = texts.map((text, n) => pageEntry(`https://example.org/${n}`, { ...text, language: "xx" }));
  for (let from = 0; from < PAGES; from += 300) index.add(entries.slice(from, from + 300));
});
afterAll(async () => {
  index[Symbol.dispose]();
  await dir[Symbol.asyncDispose]();
});

async function found(q: string, { search }: IndexInProcess = index): Promise<readonly string[]> {
  const request = { q, collections: ["web"], limit: MOST, offset: 0, from: undefined, to: undefined };
  const { hits } = await search.search(request, new AbortController().signal);
  return hits.map(({ url }) => url).sort();
}

test("a phrase is found in exactly the pages that contain it", { tags: "system" }, async () => {
  const phrase = fc.array(fc.constantFrom(...new Set(WORDS)), { minLength: 2, maxLength: 5 });
  const asked = fc.property(phrase, fc.boolean(), async (words, isInTitle) => {
    const wanted = ` ${words.join(" ")} `;
    const has = (text: string): boolean => ` ${text} `.includes(wanted);
    const pages = texts.flatMap(({ title, body }, n) =>
      has(title) || (!isInTitle && has(body)) ? [`https://example.org/${n}`] : [],
    );
    expect(await found(`${isInTitle ? "title:" : ""}"${words.join(" ")}"`)).toEqual(pages.sort());
  });
  await fc.assert(asked, { numRuns: 60 });
});

test("adjacent words are found as written in quotes, and otherwise in any form, but not across title, text and URL", async () => {
  const words = (most: number) =>
    fc.array(fc.constantFrom("boat", "boats", "sail", "sails", "sailing", "red"), { maxLength: most });
  const pages = fc.array(fc.record({ title: words(4), body: words(12), path: words(3) }), { maxLength: 12 });
  const phrases = fc.array(words(4), { minLength: 1, maxLength: 8 });
  let run = 0;
  const asked = fc.property(pages, phrases, async (made, wanted) => {
    run += 1;
    using own = openIndexInProcess(join(dir.path, `${run}.db`));
    const read = made.map(({ title, body, path }, n) => {
      const url = `https://example.org/${n}/${path.join("-")}`;
      const entry = pageEntry(url, { title: title.join(" "), body: body.join(" "), language: "en" });
      own.add([entry]);
      const language = entry.document?.language;
      return { url, language, fields: [title.join(" "), body.join(" "), urlWords(url)] };
    });
    for (const phrase of wanted.filter(({ length }) => length > 1)) {
      const pagesWith = (isStemmed: boolean) =>
        read
          .filter(({ fields, language }) => {
            const spaced = (text: string) => ` ${analyse(text, isStemmed ? language : undefined).join(" ")} `;
            return fields.some((field) => spaced(field).includes(spaced(phrase.join(" "))));
          })
          .map(({ url }) => url)
          .sort();
      expect(await found(`"${phrase.join(" ")}"`, own), phrase.join(" ")).toEqual(pagesWith(false));
      expect(await found(phrase.join("-"), own), phrase.join("-")).toEqual(pagesWith(true));
    }
  });
  await fc.assert(asked, { numRuns: 40 });
});
