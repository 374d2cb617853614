import * as fc from "fast-check";
import { expect, test } from "vitest";
import { threadCpuMs } from "../../../search/index/thread-time.ts";
import { readHtml, styleLinks } from "./links.ts";

const PAGE = "https://example.org/docs/index.html";

test("links to pages are distinguished from embedded resources", () => {
  const html = `<base href="/manual/"><a href="one.html#top">1</a><a href="#here">2</a><a href="mailto:a@b.example">3</a>
    <link rel="stylesheet" href="main.css"><link rel="next" href="two.html"><link rel="preconnect" href="https://cdn.example">
    <meta http-equiv="refresh" content="5; url='three.html'">
    <img src="a.png" srcset="b.png, c,d.png 2x, e.png 3x"><video poster="f.png"><source src="g.webm"></video>
    <div style="background: url(h.png)"></div><style>@import "i.css"; p { background: url("j.png") }</style>`;
  const at = (...names: readonly string[]) => names.map((name) => `https://example.org/manual/${name}`);
  expect(readHtml(html, PAGE)).toMatchObject({
    pages: at("one.html", "two.html", "three.html"),
    embedded: at("main.css", "a.png", "b.png", "c,d.png", "e.png", "f.png", "g.webm", "h.png", "i.css", "j.png"),
  });
});

test.each([
  ["lazy picture", '<img src="data:," data-src="/i/a.png">', ["a.png"]],
  ["lazy candidates", '<img data-srcset="/i/a.png 1x, /i/b.png 2x" data-sizes="auto">', ["a.png", "b.png"]],
  ["address without an ending", '<img data-lazy-src="/i/show?id=4" data-lazy="true" data-id="4.5">', ["show?id=4"]],
  ["unknown attribute with a picture", '<a data-full-view="/i/a.webp?w=4" data-note="see /i/b.webp">', ["a.webp?w=4"]],
  ["lazy background", '<div data-bg="/i/a.png"></div><p data-bg="url(/i/b.png)">', ["a.png", "b.png"]],
  ["candidates of a background", '<div data-bgset="/i/a.jpg [--small] | /i/b.jpg"></div>', ["a.jpg", "b.jpg"]],
  ["lazy background without an ending", '<div data-lazy-background="/i/a"></div>', ["a"]],
  ["element of its own", '<amp-img src="/i/a.png" srcset="/i/b.png 2x"></amp-img>', ["a.png", "b.png"]],
  ["Flash", '<object><param name="Movie" value="/i/a.swf"><param name="quality" value="high"></object>', ["a.swf"]],
  ["Flash that a script writes", '<script>embedSWF("/i/a.swf?x=1", name + ".swf")</script>', ["a.swf?x=1"]],
  ["Flash in written markup", `<script>document.write('<embed src="/i/a.swf" width=9>')</script>`, ["a.swf"]],
  ["lazy frame", '<iframe data-src="/i/frame"></iframe>', ["frame"]],
  ["deferred style", '<link rel="stylesheet" data-href="/i/a.css">', ["a.css"]],
  ["page inside of an attribute", '<iframe srcdoc="&lt;img src=/i/a.png>"></iframe>', ["a.png"]],
  ["without scripts", '<img class="lazy"><noscript><img src="/i/a.png"></noscript>', ["a.png"]],
  ["preloaded candidates", '<link rel="preload" as="image" imagesrcset="/i/a.png 1x">', ["a.png"]],
  [
    "candidates of a style",
    `<style>p { background: image-set("/i/a.png" 1x, url(/i/b.png) 2x) } q { color: "/i/c" }</style>`,
    ["a.png", "b.png"],
  ],
  ["texts, templates and numbers", `<img data-src="{{url}}" data-title="a.png" data-image-id="12" data-src2="">`, []],
])("%s", (_name, html, expected) => {
  expect(readHtml(html, PAGE).embedded).toEqual(expected.map((name) => `https://example.org/i/${name}`));
});

const NOTE = "<p>You are being redirected. <a href='/x'>Click here</a></p>";
test.each([
  ["refresh", `<meta http-equiv="Refresh" content="0; URL='/en/'">${NOTE}`, "/en/"],
  ["assignment", `<script>window.location = "/en/"</script>${NOTE}`, "/en/"],
  ["part of the address", "<script>top.location.href = location.protocol + '//example.org/en/'</script>", "/en/"],
  ["call", `<script>setTimeout("location.replace('/en/')", 500)</script>`, "/en/"],
  ["variable", "<script>var to = '/en/'; window.location.assign(to);</script>", "/en/"],
  ["event", `<body onload="location.href='/en/'">`, "/en/"],
  ["itself", "<script>document.cookie = 'seen=1'; location.reload()</script>", "/docs/index.html"],
  ["history", "<script>document.cookie = 'seen=1'; history.go(0)</script>", "/docs/index.html"],
  ["a refresh without url=", `<meta http-equiv="refresh" content="0; /en/">`, "/en/"],
  ["a comparison", "<script>if (location.href == '/en/') start()</script>", undefined],
  ["something computed", "<script>location.href = next('/en/')</script>", undefined],
  ["a page to read", `<script>location.href = "/en/"</script>${"<p>Ferns grow on walls. </p>".repeat(30)}`, undefined],
  ["a page that shows the next one later", `<meta http-equiv="refresh" content="30; url=/en/">`, undefined],
])("client-side redirect: %s", (_name, html, expected) => {
  const { forward } = readHtml(html, PAGE);
  expect(forward?.url).toBe(expected === undefined ? undefined : `https://example.org${expected}`);
});

test.each([
  ['<img nitro-lazy-src="/a.png">', ["/a.png"]],
  ['<img data_src="/a">', ["/a"]],
  ['<img lowsrc="/a.gif">', ["/a.gif"]],
  ['<img data-url="/image?id=1">', ["/image?id=1"]],
  ['<img data-src="/my fern.jpg">', ["/my%20fern.jpg"]],
  ['<div data-image="a.jpg">', ["/docs/a.jpg"]],
  [`<div data-settings='{"slides":[{"url":"\\/a.jpg","title":"A fern"}]}'>`, ["/a.jpg"]],
  ['<img data-interchange="[/s.jpg, small], [/l.jpg, large]">', ["/s.jpg", "/l.jpg"]],
  ['<input data-url="/cart/add"><img data-src="{{ item.url }}"><track srclang="en.us">', []],
])("lazy loading: %s", (html, paths) => {
  expect(readHtml(html, PAGE).embedded).toEqual(paths.map((path) => `https://example.org${path}`));
});

test("scripted menus and buttons yield links, and a query is encoded in the charset of its page", () => {
  const html = `<select onchange="location=this.value"><option value="/a.html">a<option value="b.php?x=1">b<option value="3">c</select>
    <td onclick="window.location.href='/c'">c</td><button onclick="count()">d</button><a href="/\u041f?q=\u041f#\u041f">e</a>`;
  expect(readHtml(html, "https://site.example/", "windows-1251").pages).toEqual([
    "https://site.example/a.html",
    "https://site.example/b.php?x=1",
    "https://site.example/c",
    "https://site.example/%D0%9F?q=%CF",
  ]);
});

test("links in a style sheet are relative to the style sheet", () => {
  expect(styleLinks("a { src: url( 'x.woff2' ) } b { src: url(data:font/woff;base64,AA) }", PAGE)).toEqual([
    "https://example.org/docs/x.woff2",
  ]);
});

test("any input yields only web URLs without a fragment", async () => {
  const piece = fc.constantFrom(
    "<a href=",
    '"',
    "'",
    ">",
    "<img srcset=",
    ",",
    " ",
    "2x",
    "url(",
    ")",
    "//a.example",
    "#",
    "x",
    "<style>",
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 60 }), (pieces) => {
      const { pages, embedded } = readHtml(pieces.join(""), PAGE);
      for (const link of [...pages, ...embedded]) expect(link).toMatch(/^https?:\/\/[^#]+$/);
    }),
  );
});

test.each([
  ["spaces in srcset", `<img srcset="${" ".repeat(200_000)}">`],
  ["spaces in a refresh", `<meta http-equiv="refresh" content="1${" ".repeat(200_000)}x">`],
  ["unfinished URLs in styles", `<style>${"url(".repeat(100_000)}</style>`],
  ["unfinished sets of pictures", `<style>${"image-set(".repeat(100_000)}</style>`],
  ["unfinished texts in scripts", `<script>${"location = '".repeat(5_000)}</script>`],
  ["spaces in scripts", `<script>location${" ".repeat(60_000)}.${" ".repeat(60_000)}</script>`],
  ["variables in scripts", `<script>${"location = a + ".repeat(4_000)}</script>`],
  ["a million open elements", "<b>".repeat(1_000_000)],
])("%s do not keep the crawler busy", (_name, html) => {
  const begunMs = threadCpuMs();
  readHtml(html, "https://example.org/");
  expect(threadCpuMs() - begunMs).toBeLessThan(4_000);
});

const needs = (html: string) => readHtml(html, "https://site.example/").needsBrowser;

test("pages with scripts, frames or media need a browser", () => {
  for (const html of [
    '<script src="/app.js"></script>',
    "<SCRIPT>start()</SCRIPT>",
    '<script type="module">start()</script>',
    "<script type=text/javascript>start()</script>",
    '<iframe src="https://maps.example/"></iframe>',
    "<video src=film.mp4></video>",
    '<body class="a" onload="start()">',
  ])
    expect(needs(html), html).toBe(true);
});

test("pages with only text, images and data need no browser", () => {
  for (const html of [
    '<link rel="stylesheet" href="a.css"><p>text <img src="a.png"></p>',
    '<script type="application/ld+json">{"@type": "Article"}</script>',
    '<!-- <script src="/old.js"></script> --><p>text',
    "<p>about the &lt;script> element",
  ])
    expect(needs(html), html).toBe(false);
});

test("pages with unterminated comments, tags or elements are parsed quickly", () => {
  const begunMs = threadCpuMs();
  expect(needs("<!--".repeat(200_000))).toBe(false);
  expect(needs("<script ".repeat(200_000))).toBe(false);
  expect(needs(`${"<b>".repeat(500_000)}${"</i>".repeat(500_000)}`)).toBe(false);
  expect(threadCpuMs() - begunMs).toBeLessThan(5_000);
});
