import { expect, test } from "vitest";
import { hasMoved, seedsAfter } from "./moved-site.ts";
import { Scope } from "./scope.ts";

const OLD = "http://old.example";
const NEW = "https://new.example";

test.each([
  ["to https and www", `${OLD}/a`, "https://www.old.example/b", undefined, true],
  ["with all of its URLs", `${OLD}/docs/`, `${NEW}/docs/`, `${NEW}/robots.txt`, true],
  ["with its first page, which is all that is left", `${OLD}/`, `${NEW}/de/`, undefined, true],
  ["but only this page", `${OLD}/docs/`, `${NEW}/docs/`, undefined, false],
  ["but other pages stay", `${OLD}/`, `${NEW}/`, `${OLD}/robots.txt`, false],
  ["a short link", `${OLD}/x7`, `${NEW}/articles/ferns`, `${OLD}/robots.txt`, false],
  ["a name that is forwarded to a page", `${OLD}/`, `${NEW}/museum`, `${NEW}/museum`, false],
  ["a login", `${OLD}/`, `${NEW}/?return=http%3A%2F%2Fold.example`, undefined, false],
])("a site that redirects: %s", (_name, from, to, robots, expected) => {
  expect(hasMoved({ from, to, robots })).toBe(expected);
});

test.each([
  ["/choir", "/choir/", false],
  ["/choir", "/music/choir/dates", false],
  ["/choir/", "/choir", false],
  ["/choir", "/login/", true],
  ["/index.php", "/index.php/Start", true],
])("after a redirect from %s to %s, the whole site is below the prefix: %s", (from, to, expected) => {
  const seeds = [`${OLD}${from}`, ...seedsAfter({ from: `${OLD}${from}`, to: `${OLD}${to}`, robots: undefined })];
  // A resumed crawl reads them in another order.
  for (const { includes } of [new Scope("Prefix", seeds), new Scope("Prefix", seeds.toReversed())]) {
    expect([includes(`${OLD}/choir/songs`), includes(`${OLD}/law/`)]).toEqual([true, expected]);
  }
});
