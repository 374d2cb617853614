import { expect, test } from "vitest";
import { foldedWords } from "../../contract/text-words.ts";
import { blocksOfPage } from "./text-blocks.ts";
import { differenceOf } from "./text-difference.ts";

const read = (page: string) =>
  blocksOfPage({ url: "", mime: "text/html", contentType: "text/html; charset=utf-8", body: Buffer.from(page) });
const compare = (before: string, after: string) => differenceOf(read(before).blocks, read(after).blocks);
const MARKS = { same: ["", ""], added: ["[+", "]"], removed: ["[-", "]"] };
const marked = (before: string, after: string) =>
  compare(before, after).blocks.map(({ parts }) => parts.map(({ change, text }) => MARKS[change].join(text)).join(""));

test("keeps the order and structure of a page, without its scripts", () => {
  const page = `<title>Town</title><nav><ul><li>Home<li><a>News</a></ul></nav><h1>Open <b>ing</b></h1><script>x()</script>
<p>One<br>two <svg><title>icon</title><path/></svg>three<table><tr><th>Mon<td>9<tr><td><p>Layout</table><pre>a\nb</pre><div hidden>More`;
  expect(read(page).blocks.map(({ kind, text }) => `${kind}: ${text}`)).toEqual([
    "title: Town",
    "item: Home",
    "item: News",
    "h1: Open ing",
    "paragraph: One",
    "paragraph: two three",
    "row: Mon | 9",
    "paragraph: Layout",
    "code: a",
    "code: b",
    "paragraph: More",
  ]);
});

test("other markup and spacing are no change", () => {
  expect(compare("<p>A  b</p>", '<div class="x">A\n<i>b</i></div><!-- 1 -->').amount.share).toBe(0);
});

test("marks words in edited blocks, and whole blocks otherwise", () => {
  const before = "<h1>Pool</h1><p>Entry costs 4.50 euros on all days.<p>Dogs are welcome.<p>End";
  const after = "<h1>Pool</h1><p>New sauna<p>Entry costs 5.00 dollars on all days.<p>End";
  expect(marked(before, after)).toEqual([
    "Pool",
    "[+New sauna]",
    "Entry costs [-4.50 euros][+5.00 dollars] on all days.",
    "[-Dogs are welcome.]",
    "End",
  ]);
  expect(compare(before, after).amount).toMatchObject({ addedWords: 4, removedWords: 5 });
});

test("marks words of scripts without spaces", () => {
  expect(marked("会議は東京で開催されます。", "会議は大阪で開催されます。")).toEqual([
    "会議は[-東京][+大阪]で開催されます。",
  ]);
});

test("both texts can be read from a comparison that exceeds the limits", () => {
  const lines = (step: number) => Array.from({ length: 4_000 }, (_, at) => `<p>line ${(at * step) % 4_001}`).join("");
  const words = (step: number) => Array.from({ length: 20_000 }, (_, at) => `w${(at * step) % 97}`).join(" ");
  for (const make of [lines, words]) {
    const { blocks } = compare(make(1), make(7));
    const without = (other: string) =>
      blocks
        .map(({ parts }) => parts.map(({ change, text }) => (change === other ? "" : text)).join(""))
        .filter((text) => text !== "");
    expect(without("added")).toEqual(read(make(1)).blocks.map(({ text }) => text));
    expect(without("removed")).toEqual(read(make(7)).blocks.map(({ text }) => text));
  }
});

test.each([
  ["blocks", "<p>x".repeat(20_000)],
  ["characters", "word ".repeat(200_000)],
  ["nesting", "<div>".repeat(10_000)],
])("says that a page exceeds the limit of %s", (_limit, page) => {
  expect(read(page).isCut).toBe(true);
});

test("phrases match whole words, whatever their case and punctuation", () => {
  const text = foldedWords("Entry is FREE,\nfor “children”. 会議は東京で");
  expect(["free for children", "東京", "ＥＮＴＲＹ"].every((one) => text.includes(foldedWords(one)))).toBe(true);
  expect(text).not.toContain(foldedWords("child"));
});
