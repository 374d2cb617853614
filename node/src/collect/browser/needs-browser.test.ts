import { expect, test } from "vitest";
import { readHtml } from "../crawl/links.ts";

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
  const begunMs = performance.now();
  expect(needs("<!--".repeat(200_000))).toBe(false);
  expect(needs("<script ".repeat(200_000))).toBe(false);
  expect(needs(`${"<b>".repeat(500_000)}${"</i>".repeat(500_000)}`)).toBe(false);
  expect(performance.now() - begunMs).toBeLessThan(5_000);
});
