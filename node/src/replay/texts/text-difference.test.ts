import { expect, test } from "vitest";
import type { TextDifference } from "../../archive/services/capture-text-service.ts";
import { foldedWords } from "../../model/search/text-words.ts";
import { blocksOfLines, blocksOfPage } from "./text-blocks.ts";
import { differenceOf } from "./text-difference.ts";

const read = (page: string) =>
  blocksOfPage({
    url: "http://town.example/news/",
    mime: "text/html",
    contentType: "text/html; charset=utf-8",
    body: Buffer.from(page),
  });
const compare = (before: string, after: string) => differenceOf(read(before), read(after));
const MARKS = { same: ["", ""], added: ["[+", "]"], removed: ["[-", "]"] };
const linesOf = ({ blocks }: TextDifference) =>
  blocks.map(({ parts }) => parts.map(({ change, text }) => MARKS[change].join(text)).join(""));
const marked = (before: string, after: string) => linesOf(compare(before, after));
const printed = (before: string, after: string) =>
  differenceOf(blocksOfLines(before, "printed"), blocksOfLines(after, "printed"));
const wrapped = (text: string, width: number) => text.replace(new RegExp(`(.{1,${width}})(?: |$)`, "g"), "$1\n");

test("keeps the order and structure of a page, without its scripts", () => {
  const page = `<title>Town</title><nav><ul><li>Home<li><a>News</a></ul></nav><h1>Open <b>ing</b></h1><script>x()</script>
<p>One<br>two <svg><title>icon</title><path/></svg>three<table><tr><th>Mon<td>9<tr><td><p>Layout</table><pre>a\nb</pre><details>More`;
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

test("both texts can be read from a comparison that exceeds the limits", { tags: "system" }, () => {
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
  ["links", "<a href=x:></a>".repeat(31_000)],
  ["nesting", "<div>".repeat(10_000)],
  ["frames in frames", [1, 2, 3, 4, 5].reduce((inner) => `<iframe src="data:text/html;base64,${btoa(inner)}">`, "x")],
  ["readable frames", '<embed src="data:application/pdf,x">'],
])("says that a page exceeds the limit of %s", (_limit, page) => {
  expect(read(page).isCut).toBe(true);
});

test("phrases match whole words, whatever their case and punctuation", () => {
  const text = foldedWords("Entry is FREE,\nfor “children”. 会議は東京で");
  expect(["free for children", "東京", "ＥＮＴＲＹ"].every((one) => text.includes(foldedWords(one)))).toBe(true);
  expect(text).not.toContain(foldedWords("child"));
});

test.each([
  ["a comment", "<!-- 1 -->"],
  ["a hidden frame, and a counter", '<iframe hidden srcdoc=1></iframe><iframe width=0 src="/?1"></iframe>'],
  ["an icon of a style sheet", '<style>b::before{content:"\\f101"} b{font-family:"A1";--x:"1"}</style>'],
  ["a template", "<template><p>1</template>"],
  ["a hidden element", "<div hidden><p>1 <a href=/1><img alt=1></a></div>"],
  ["a hidden field", "<input type=hidden value=1>"],
  ["an inline style", '<span style="display: none">1</span><b style="visibility:hidden">1</b>'],
  ["text without a size", '<div style="font-size:0"><b>1</b></div>'],
  ["a style sheet", "<style>/* a */ b.a, #b { display: none }</style><b class='x a'>1</b><i id=b>1</i>"],
  ["text beyond the screen", '<b style="position:absolute;left:-9999px">1</b>'],
  ["what inherits being hidden", '<style>.a{display:block}</style><b style="visibility:hidden"><i class=a>1</i></b>'],
  [
    "a class among other rules",
    "<style>b,*{display:inline}.b .c{display:block}.a{display:none}</style><b class=a>1</b>",
  ],
  ["a fallback", "<noscript>1</noscript><video>1</video><dialog>1</dialog>"],
  ["invisible characters", "&shy;&#x200b;&#x200c;&#x200e;&#x202a;&#x2066;&#xfeff;&#xfe0f;&#xe0041;\u0001"],
])("%s is no change", (_what, markup) => {
  expect(compare("<li>Hours <b>today</b>", `<li>Hours ${markup}<b>today</b>`).amount.share).toBe(0);
});

test.each([
  ["a folded section", "<button aria-controls=more></button><div id=more hidden>"],
  ["a tab", '<div role=tabpanel style="display:none">'],
  ["what a script puts in place", '<script>$RC("B:0","S:0")</script><div hidden id="S:0">'],
  ["what fades in", '<script src=a.js></script><div style="opacity:0">'],
  ["a column in a row without gaps", '<div style="font-size:0"><div class=column>'],
  ["what only a phone hides", "<style>@media (max-width: 9em) { .a { display: none } }</style><div class=a>"],
  ["a menu", "<style>.a { display: none } li:hover .a { display: block }</style><div class=a>"],
  ["what a later declaration shows", '<div style="display:none;display:block">'],
  ["what an escaped declaration shows", '<div style="display:none;displa\\79:block">'],
  ["what only a string hides", `<div style="content:';display:none;'">`],
  ["`hidden` with a style", '<div hidden style="display:block">'],
  ["`hidden` with a rule", "<style>.a{display:flex}</style><div class=a hidden>"],
  ["what an important rule shows", '<style>div{display:block!important}</style><div style="display:none">'],
  ["what a rule of its parent shows", "<style>.a{display:none}.b>*{display:block}</style><div class=b><p class=a>"],
  ["what an escaped class shows", '<style>.a{display:none}.md\\:b{display:block}</style><div class="a md:b">'],
  ["what a nested rule shows", "<style>.a{display:none;&:hover{display:block}}</style><div class=a>"],
  ["what an inner element shows", '<div style="visibility:hidden"><p style="visibility:visible">'],
  ["what has a colour of its own", '<div style="color:#fff;background:#fff"><p style="color:red">'],
  ["inherited colours", '<div style="color:inherit;background:inherit">'],
  ["letters with a gradient", '<h1 style="color:transparent;-webkit-background-clip:text">'],
  ["an offset without a position", '<div style="left:-9999px">'],
  ["a large clip", '<div style="position:absolute;clip:rect(0,900px,900px,0)">'],
  ["a frame with padding", '<div style="height:0;overflow:hidden;padding-bottom:56%">'],
  ["an animation", "<style>.a{opacity:0;animation:in 1s forwards}</style><div class=a>"],
  ["what is hidden without scripts", "<noscript><style>.a{display:none}</style></noscript><div class=a>"],
  ["what a sheet for phones hides", '<style media="(max-width:9em)">.a{display:none}</style><div class=a>'],
  ["what follows a hidden paragraph", "<p hidden><span>1<div>"],
  ["the text of a drawing", "<svg><desc>1</desc><text>"],
  ["a shadow tree", "<div><template shadowrootmode=open>"],
  ["an option", "<select><option>"],
  ["a page that waits for its scripts", "<body hidden>"],
  ["what follows a false CDATA section", "<![CDATA[ >"],
  ["a CDATA section in a drawing", "<svg><text><![CDATA["],
  ["what follows a comment in a fallback", "<noscript><!--</noscript>"],
  ["what follows markup in a script", "<script><!--<script></script><div hidden></script>"],
  ["what a browser moves out of a table", "<table hidden>"],
  ["what follows an ignored tag", "<tr hidden>"],
  ["what breaks out of a drawing", "<svg><style><p>"],
  ["`hidden` in a drawing", "<svg><text hidden>"],
  ["a description that is none", "<svg><foreignObject><desc>"],
  ["a script that a rule displays", "<style>script{display:block}</style><body><script type=x>"],
  ["what an invalid rule hides", "<style>.a,:x{display:none}</style><div class=a>"],
  ["what an invalid declaration hides", '<div style="display:none!x;opacity:0px;visibility:&nbsp;hidden">'],
  [
    "what a forbidden style hides",
    `<meta http-equiv=Content-Security-Policy content="style-src 'none'"><p style=display:none>`,
  ],
  ["what a rule cannot reach", "<style>.a{display:none}</style><div><template shadowrootmode=open><p class=a>"],
  ["what a sheet in an address shows", '<link rel=stylesheet href="data:text/css,p{display:block}"><p hidden>'],
])("%s is compared", (_what, markup) => {
  expect(marked(`${markup}Entry is 4 euros`, `${markup}Entry is 5 euros`)).toEqual(["Entry is [-4][+5] euros"]);
});

test.each([
  '<iframe srcdoc="<p>TEXT"></iframe>',
  `<iframe srcdoc="<iframe srcdoc='TEXT'></iframe>"></iframe>`,
  '<iframe sandbox srcdoc="<noscript>TEXT</noscript>"></iframe>',
  '<frameset><frame src="data:text/html,<p>TEXT">',
  '<object data="data:image/svg+xml,<svg><text>TEXT</text></svg>"></object>',
  '<embed src="data:,TEXT">',
  '<input readonly value="TEXT">',
  '<textarea placeholder="TEXT"></textarea>',
  '<select><option label="TEXT"></select>',
  '<style>p::after{content:"TEXT"}</style><p>',
  `<style>p::after{content:var(--a)}</style><p style="--a:'TEXT'">`,
  '<style>p::after{content:attr(data-a)}</style><p data-a="TEXT">',
])("the text in %s is compared", (page) => {
  const withPrice = (price: number) => page.replace("TEXT", `Entry is ${price} euros`);
  expect(marked(withPrice(4), withPrice(5))).toEqual(["Entry is [-4][+5] euros"]);
});

test.each([
  "<iframe src=/PATH></iframe>",
  "<form action=/PATH><button>Pay</button></form>",
  '<meta http-equiv=refresh content="0; url=/PATH">',
  "<svg><a xlink:href=/PATH><text>rules",
  "<a href=x>rules</a><base href=/PATH/>",
  '<a href=/PATH style="visibility:hidden"><b style="visibility:visible">rules',
])("the target in %s is compared", (page) => {
  expect(compare(page.replace("PATH", "a"), page.replace("PATH", "b")).amount.changedLinks).toBe(1);
});

test.each([
  ["<p>Dogs are welcome here.", "<p>Dogs are<br>welcome here."],
  ["<p>Dogs are welcome. Cats too.", "<p>Dogs are welcome.<p>Cats too."],
  ["<pre>a b\nc d\ne</pre>", "<pre>a\nb c d e</pre>"],
  ["<p>会議は東京で開催されます。", "<p>会議は東<br>京で開\n催されます。"],
  ['<p>See the <a href="a">new rules</a> here', '<p>See the <a href="a">new<br>rules</a> here'],
])("other line breaks are no change: %s", (before, after) => {
  expect([compare(before, after).amount.share, compare(after, before).amount.share]).toEqual([0, 0]);
});

test("the label of a button and reversed text are compared", () => {
  expect(marked("<input type=submit value=Join>", "<input type=submit value=Pay>")).toEqual(["[-Join]", "[+Pay]"]);
  expect(compare("Entry is 19 euros", "Entry is &#x202e;19&#x202c; euros").amount.share).toBeGreaterThan(0);
});

test("of a document whose lines break elsewhere, only the changed words are marked", () => {
  const rules = "Anglers need a permit for all lakes. It is sold at the town hall. ".repeat(40);
  const later = `${rules.replace("a permit", "a stamped yellow permit")}Boats are welcome.`.replace(
    "town hall",
    "harbour",
  );
  for (const width of [12, 40, 67]) {
    const difference = printed(wrapped(`${rules}Boats are not welcome.`, 40), wrapped(later, width));
    const words = (change: string) =>
      difference.blocks.flatMap(({ parts }) =>
        parts.flatMap((part) => (part.change === change ? part.text.trim() : [])),
      );
    expect([words("added").join(" "), words("removed").join(" ")]).toEqual(["stamped yellow harbour", "town hall not"]);
  }
  expect(linesOf(printed("a b c\nd e f\ng h", "a b\nX c d\nf g h"))).toEqual(["a b", "[+X] c d[- e]", "f g h"]);
});

test("hyphens at the ends of lines are no change, but others are", () => {
  expect(printed("a wellknown rule\nof Baden-\nBaden", "a well-known\nrule of Baden-Baden").amount.share).toBe(0);
  const share = (before: string, after: string) =>
    differenceOf(blocksOfLines(before, "lines"), blocksOfLines(after, "lines")).amount.share;
  expect(share("die Fische-\nrei ruht", "die Fischerei ruht")).toBe(0);
  expect(share("they will re-sign", "they will resign")).toBeGreaterThan(0);
});

test("marks the targets of links in unchanged text", () => {
  const page = (first: string, second: string) =>
    `<table><tr><td>Get<td><a href=${first}>rules</a> or <a href=${second}>fees</a>.`;
  expect(marked(page("a", "b"), page("/c", "b"))).toEqual([
    "Get | rules[- <http://town.example/news/a>][+ <http://town.example/c>] or fees.",
  ]);
  expect(compare(page("a", "b"), page("/c", "b")).amount).toMatchObject({ changedLinks: 1, addedWords: 0 });
  for (const [before, after] of [
    [page("a", "b"), page("b", "a")],
    [page("a?id=1", "b"), page("a?id=2", "b")],
    [page("#/a", "b"), page("#/c", "b")],
    [page("mailto:a@town.example", "b"), page("mailto:b@town.example", "b")],
    [page("a", "b"), `<base href=/old/>${page("a", "b")}`],
    ["<p>rules", "<p><a href=a>rules</a>"],
    ["<a href=a><img></a>", "<a href=b><img></a>"],
  ] as const)
    expect(compare(before, after).amount.changedLinks, after).toBeGreaterThan(0);
});

test.each([
  ["a", "https://www.town.example/news/a/"],
  ["a?x=1&y=2", "a?y=2&utm_source=feed&x=1&PHPSESSID=12&_wpnonce=3"],
  ["/~ann/ä", "/%7Eann/%c3%a4"],
  ["#tab-12", "#tab-34"],
  ["/cdn-cgi/l/email-protection#12", "/cdn-cgi/l/email-protection#34"],
  ["javascript:go(1)", "javascript:go(2)"],
])("%s and %s are the same target", (before, after) => {
  expect(compare(`<a href="${before}">rules</a>`, `<a href="${after}">rules</a>`).amount.share).toBe(0);
});

test("what lies beyond the end of a cut text is neither added nor removed", () => {
  const whole = read("<p>Entry is free.<p>Dogs are welcome.<p>Cats too.");
  const cut = (page: string) => ({ ...read(page), isCut: true });
  expect(differenceOf(whole, cut("<p>Entry is free.<p>Dogs are wel")).amount).toMatchObject({ share: 0, isCut: true });
  expect(linesOf(differenceOf(cut("<p>Entry is dear.<p>Do"), whole))).toEqual(["Entry is [-dear][+free]."]);
  expect(marked(`<img alt="${"a ".repeat(500)}b">`, `<img alt="${"a ".repeat(500)}c">`).join()).toContain("[-b][+c]");
});

test("a page that is parsed in pieces has the same text wherever a piece ends", () => {
  const ending = "<p>a&amp;\u{1F600}\r\n<i>b</i>";
  for (const before of [1, 6, 9, 11, 14]) {
    const { blocks, isCut } = read(`<!--${"x".repeat(500_000 - 7 - before)}-->${ending}`);
    expect([blocks.map(({ text }) => text), isCut]).toEqual([["a&\u{1F600} b"], false]);
  }
});

test.each([
  ["Concert today", "<s>Concert</s> today"],
  ["<del>4</del> 5", "4 <del>5</del>"],
  ["<input type=checkbox>Done", "<input type=checkbox checked>Done"],
])("striking and ticking are changes: %s", (before, after) => {
  expect(compare(before, after).amount.share).toBeGreaterThan(0);
});

test.each([
  ["<s class=icon></s>Home", ["Home"]],
  ["<s><del>4</del></s> 5", ["~~4~~ 5"]],
  ["<del><p>One</p><p>Two</p></del>Three", ["~~One~~", "~~Two~~", "Three"]],
])("only text is marked as struck, once in each block: %s", (page, lines) => {
  expect(read(page).blocks.map(({ text }) => text)).toEqual(lines);
});
