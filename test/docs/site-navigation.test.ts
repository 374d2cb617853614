/** The navigation of the documentation site, without building the site. */
import { expect, test } from "vitest";
import { ROOT } from "../../build/build-once.mjs";
import { contentsOf } from "../../build/site/contents.ts";
import { type Entry, navigationOf } from "../../build/site/navigation.ts";

const outline = (entries: readonly Entry[] = []): string[] =>
  entries.flatMap(({ text, items }) => [text, ...outline(items).map((line) => `  ${line}`)]);
const links = (entries: readonly Entry[] = []): string[] =>
  entries.flatMap(({ link, items }) => [...(link === undefined ? [] : [link]), ...links(items)]);

test("follows the table of contents, and puts other pages below their overview", () => {
  const pages = {
    "README.md": "# Home",
    "docs/README.md": "# Manual\r\n## Contents\r\n### Start\r\n- [a](a.md)\r\n- [b](b.md)\r\n",
    "docs/a.md": "# A <name>\n[two](two.md)",
    "docs/b.md": "# B\n[one](one.md), [two](two.md), [home](../README.md), [contents](README.md)",
    "docs/one.md": "# One\n[back](b.md)",
    "docs/two.md": "# Two",
    "docs/alone.md": "# Alone",
  };
  expect(outline(navigationOf(new Map(Object.entries(pages))))).toEqual([
    "Start",
    "  A &lt;name>",
    "  B",
    "    One",
    "    Two",
    "More",
    "  Manual",
    "  Alone",
  ]);
});

test("names the missing table", () => {
  expect(() => navigationOf(new Map([["README.md", "# Home"]]))).toThrow("needs headings with lists of pages");
});

test("has each page of the manual once", { tags: "system" }, () => {
  const { pages } = contentsOf(ROOT);
  const expected = [...pages.keys()].slice(1).map((path) => `/${path.replace(/\.md$/, ".html")}`);
  expect(links(navigationOf(pages)).toSorted()).toEqual(expected.toSorted());
});
