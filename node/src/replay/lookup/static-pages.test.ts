import { expect, test } from "vitest";
import { isStaticPage, mayBeStaticPage } from "./static-pages.ts";

const NOW = "Mon, 06 May 2024 07:08:09 GMT";
const EARLIER = "Mon, 06 May 2024 07:04:00 GMT";
const LATER = "Mon, 06 May 2024 07:13:09 GMT";
const SERVERS = {
  nginx: { Date: NOW, "Last-Modified": EARLIER, ETag: '"1"' },
  "GitHub Pages": { Date: NOW, "Last-Modified": EARLIER, ETag: '"1"', Expires: LATER, "Cache-Control": "max-age=300" },
  "a cache that has just got the file": { Date: NOW, "Last-Modified": NOW, ETag: '"1"' },
  "a server with only Last-Modified": { Date: NOW, "Last-Modified": EARLIER },
  "a server without validators": {},
  "a program": { Date: NOW, "Last-Modified": NOW },
  "a program without Date": { "Last-Modified": NOW },
  "cgit's cache": { Date: NOW, "Last-Modified": EARLIER, Expires: LATER },
  "cgit's plain view": { Date: NOW, "Last-Modified": NOW, Expires: LATER, ETag: '"1"' },
};

test.each<[keyof typeof SERVERS, string, boolean]>([
  ["nginx", "/search.html?q=ferns&check_keywords=yes&area=default", true],
  ["nginx", "/guide/?tab=linux", true],
  ["nginx", "/guide/?page=2", false],
  ["GitHub Pages", "/?q=ferns", true],
  ["GitHub Pages", "/guide/?h=ferns", true],
  ["a cache that has just got the file", "/search?q=ferns", true],
  ["a server with only Last-Modified", "/search/?s=ferns", true],
  ["a server with only Last-Modified", "/guide/?h=ferns", true],
  ["a server with only Last-Modified", "/wiki/Ferns/?action=history", false],
  ["a server with only Last-Modified", "/repo/?p=a.git;a=commit;h=186505eb", false],
  ["a server without validators", "/search.html?q=186505eb", true],
  ["a server without validators", "/blob/index.html?id=186505eb", false],
  ["a server without validators", "/blob/index.html?branch=draft", false],
  ["a program", "/diff/?branch=draft", false],
  ["a program", "/diff/?id=186505ebe437a28f2bbce44dd3b4f7941dc8e309", false],
  ["a program", "/diff/?h=draft", false],
  ["a program", "/log/?qt=grep&q=ferns", false],
  ["a program without Date", "/tree/index.html?h=draft", false],
  ["cgit's cache", "/log/index.html?h=draft&qt=grep&q=ferns", false],
  ["cgit's cache", "/log/?h=draft", false],
  ["cgit's plain view", "/plain/index.html?h=draft", false],
])("the page of %s answers %s: %s", (server, path, expected) => {
  const requested = `https://town.example${path}`;
  const headers = Object.entries({ "Content-Type": "text/html", ...SERVERS[server] });
  const page = { url: requested.replace(/\?.*/, ""), timestamp: "20240506070809", status: 200, headers };
  expect(mayBeStaticPage(requested) && isStaticPage(page, requested)).toBe(expected);
});
