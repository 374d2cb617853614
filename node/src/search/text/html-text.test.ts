import { expect, test } from "vitest";
import { DEFAULT_CAPS } from "./extraction-caps.ts";
import { extractHtml } from "./html-text.ts";
import { extractText } from "./text-extractor.ts";

const still = (): number => 0;
const extract = (html: string, caps = DEFAULT_CAPS) => extractHtml(html, caps, still);

test("separates title, headings and body; skips scripts and styles, and moves boilerplate to the end", () => {
  const page = extract(`<!doctype html><html lang="de-CH"><head><title> Der
    See </title><style>p{}</style><script>var x = "hidden"</script><meta name="description" content="Ein Teich."></head>
    <body><nav>Start Impressum</nav><h1>Am <em>Ufer</em></h1><p>Ein<b>zel</b>wort</p><p>neu</p>
    <img alt="Ein Boot"><footer>unten</footer></body></html>`);
  expect(page).toMatchObject({ title: "Der See", headings: "Am Ufer", declaredLanguage: "de", complete: true });
  expect(page.body.split("\n")).toEqual([
    "Ein Teich.",
    "Am Ufer",
    "Einzelwort",
    "neu",
    "Ein Boot",
    "Start Impressum",
    "unten",
  ]);
});

test("entities are decoded in texts and attributes, also where the text is parsed in parts", () => {
  const long = "a&amp;b &eacute;t&eacute ".repeat(10_000);
  const page = extract(`<title>R&amp;D</title><p>${long}</p><p style="display&#58;none">seen by nobody</p>
    <img alt="caf&eacute; &copy=1"><a href="?a=1&b=2">x &lt;b&gt; &amp;amp;</a>`);
  expect(page.title).toBe("R&D");
  expect(page.body).toBe(`${"a&b été ".repeat(10_000).trim()}\ncafé &copy=1\nx <b> &amp;`);
  expect(page.concealed).toBe("seen by nobody");
});

test("the text of unclosed markup is extracted", () => {
  expect(extract("<title>T</title><p>one<p>two<div><b>three").body).toBe("one\ntwo\nthree");
});

test("a million nested elements stop at the depth limit, keeping the text before", () => {
  const page = extract(`<p>before</p>${"<div>".repeat(1_000_000)}after`);
  expect(page).toMatchObject({ body: "before", complete: false });
});

test("attributes of megabytes are not text", () => {
  const page = extract(`<p data-x="${"lake ".repeat(1_000_000)}" ${"a=b ".repeat(100_000)}>seen</p>`);
  expect(page).toMatchObject({ body: "seen", complete: true });
});

test("body, headings and title are truncated at their limits", () => {
  const caps = { ...DEFAULT_CAPS, bodyChars: 100, headingChars: 10, titleChars: 5 };
  const page = extract(`<title>${"t".repeat(50)}</title>${"<h1>head</h1>".repeat(20_000)}`, caps);
  expect(page.title).toBe("ttttt");
  expect(page.body.length).toBeLessThanOrEqual(100);
  // The heading that crosses the cap is kept whole.
  expect(page.headings.replaceAll("\n", "").length).toBeLessThan(10 + "head".length);
  expect(page.complete).toBe(false);
});

test("parsing ends at its deadline", () => {
  let nowMs = 0;
  const clock = (): number => {
    nowMs += 1_000;
    return nowMs;
  };
  const page = extractHtml(`<p>first</p>${"<p>word</p>".repeat(50_000)}<p>last</p>`, DEFAULT_CAPS, clock);
  expect(page).toMatchObject({ complete: false, omission: "too-slow" });
  expect(page.body).toMatch(/^first/);
  expect(page.body).not.toContain("last");
});

test("a page without a title takes its first heading, then the name of its file", () => {
  const of = (html: string) =>
    extractText(
      {
        url: "https://www.example.org/a/J%C3%A4ger.html?x=1",
        mime: "text/html",
        contentType: undefined,
        body: Buffer.from(html),
      },
      DEFAULT_CAPS,
      still,
    ).title;
  expect(of("<title>T</title><h1>H</h1>")).toBe("T");
  expect(of("<h1>H</h1><h2>I</h2>")).toBe("H");
  expect(of("<p>text</p>")).toBe("Jäger.html");
});

test("other types are indexed by their file name only", () => {
  const input = { url: "https://www.example.org/report.pdf", mime: "application/pdf", contentType: undefined };
  expect(extractText({ ...input, body: Buffer.from("%PDF") }, DEFAULT_CAPS, still)).toMatchObject({
    title: "report.pdf",
    body: "",
  });
});

test.each([
  ["application/vnd.wordperfect", "damaged"],
  ["application/x-mspublisher", "damaged"],
  ["application/vnd.stardivision.writer", "damaged"],
  ["application/zip", undefined],
])("a file of the type %s has the omission %s", (mime, omission) => {
  const input = { url: "http://a.example/", mime, contentType: undefined, body: Buffer.of(0xff, 0) };
  expect(extractText(input, DEFAULT_CAPS, still).omission).toBe(omission);
});

test.each([
  ["harbour<sup>1</sup> wall", "harbour 1 wall", "harbour1"],
  ['harbour<a href="#n"><sup>a</sup></a>', "harbour a", "harboura"],
  ['harbour<a href="#n">12</a>', "harbour 12", "harbour12"],
  ["harbour<span class=note>1</span>", "harbour1", "harbour"],
  ["harbour¹", "harbour ¹", "harbour¹"],
  ["in 1999<sup>3</sup>", "in 1999 3", "19993"],
  ["<sup>1</sup>Department", "1 Department", "1Department"],
  ["the UN<sup>1</sup>", "the UN1", "UN"],
  ["H<sub>2</sub>O, 1<sup>st</sup>, m<sup>2</sup>, <sup>14</sup>C, Ein<b>zel</b>n", "H2O, 1st, m2, 14C, Einzeln", ""],
  ["XIX<sup>e</sup> siècle", "XIXe siècle", "XIX"],
  ["<a href=a>Home</a><a href=b>About</a>", "Home About", ""],
  ["harbour<sup>never closed", "harbour never closed", ""],
])("%s is read as %j, and also matches %j", (html, body, variants) => {
  const input = {
    url: "http://a.example/",
    mime: "text/html",
    contentType: undefined,
    body: Buffer.from(`<p>${html}`),
  };
  expect(extractText(input, DEFAULT_CAPS, still)).toMatchObject({ body, variants, concealed: "" });
});

test.each([
  '<div role="navigation"><h3>Menu</h3></div><p>Text',
  '<div class="navheader"><table><tr><th>Menu</table></div><p>Text',
  '<div class="has-sidebar"><ul id="main-menu"><li>Menu</ul><p>Text</div>',
  "<header>Menu</header><article><header>Text</header></article>",
  "<div>Menu</div><main>Text</main>",
  "<div class=sidebar><main>Text</main></div><div>Menu</div>",
  "<p><a href=a>Menu</a></p><p><a name=a>Text</a>",
  "<p>Text<p><a href=a>Menu</a>",
])("the menu of %s follows the main text", (html) => {
  expect(extract(html)).toMatchObject({ body: "Text\nMenu", mainChars: 4 });
});

test("long menus, hidden texts and descriptions are kept, and a page says which limit it has reached", () => {
  const caps = { ...DEFAULT_CAPS, bodyChars: 1_000 };
  const words = (count: number) => `${"word ".repeat(count)}last`;
  for (const html of [`<nav>${words(100)}`, `<p hidden>${words(100)}`, `<img alt="${words(100)}">`]) {
    const { body, concealed, omission } = extract(html, caps);
    expect([`${body} ${concealed}`.includes("last"), omission]).toEqual([true, undefined]);
  }
  for (const tag of ["<p>", "<nav>", "<p hidden>"]) expect(extract(tag + words(300), caps).omission).toBe("too-long");
  expect(extract("<div>".repeat(3_000)).omission).toBe("too-deep");
});

test("headings count wherever the page has them, except in its nav and footer", () => {
  const html = "<header><h1>Town</h1></header><div class=sidebar><h3>News</h3></div><nav><h2>Menu</h2></nav><main>Text";
  expect(extract(html)).toMatchObject({ headings: "Town\nNews", mainChars: 4 });
});

test.each([
  "<div><template shadowrootmode=open><p>otters</template></div>",
  '<iframe srcdoc="<html lang=de><title>otters</title>"></iframe><script>',
  `<iframe srcdoc="<iframe srcdoc='&lt;main>otters'></iframe>"></iframe>`,
  `<title>${"long ".repeat(300)}otters</title>`,
])("shadow trees, frames and the end of a long title are searchable (%#)", (markup) => {
  const page = extract(`<html lang=en><p>river</p>${markup}`);
  expect(page).toMatchObject({ body: "river", declaredLanguage: "en", complete: true });
  expect(page.concealed).toMatch(/\botters$/);
});

test("frames in frames end at a limit", () => {
  const framed = (inner: string) => `<iframe srcdoc="${inner.replaceAll("&", "&amp;").replaceAll('"', "&quot;")}">`;
  expect(extract([1, 2, 3, 4, 5].reduce(framed, "otters")).omission).toBe("too-deep");
});

test.each([
  ['<meta property="og:title" content=" Quay &amp; pier "><h1>Menu</h1>', "Quay & pier"],
  ['<title> </title><meta name="twitter:title" content=""><META NAME="DC.Title" CONTENT="Quay">', "Quay"],
  ['<meta property="og:title" content="Quay"><title>Own</title>', "Own"],
  ['<template><meta name="title" content="Quay"></template><meta property="og:image:title" content="Pier">', ""],
])("the title of %s is %j", (html, title) => {
  expect(extractHtml(html, DEFAULT_CAPS, () => 0).title).toBe(title);
});
