import { expect, test } from "vitest";
import { ROOT } from "./dependencies.mjs";
import { anchors, missingLinks, missingMapPaths } from "./map-paths.mjs";

test("a missing path is reported, an existing one is not", () => {
  const text = "`test/run/all.mjs` and `test/run/gone.mjs`, `node/src/` and `npm test`";
  expect(missingMapPaths(text, ROOT)).toEqual(["test/run/gone.mjs"]);
});

test("a page without any path fails the check", () => {
  expect(missingMapPaths("no code spans here", ROOT)).toEqual(["(no path at all)"]);
});

test("links are resolved relative to their page; web links are not checked", () => {
  const text = "[a](all.mjs) [b](../run/gone.md#part) [c](https://example.org/x) [e](../../LICENSE) `[f](g)`";
  expect(missingLinks(text, "test/run/page.md", ROOT)).toEqual(["test/run/page.md -> test/run/gone.md#part"]);
});

test("the heading that a link names must be on the page", () => {
  const text = "# Here\n\n[a](#here) [b](#there) [c](../../CONTRIBUTING.md#set-up) [d](../../CONTRIBUTING.md#gone)";
  expect(missingLinks(text, "test/run/page.md", ROOT)).toEqual([
    "test/run/page.md -> test/run/page.md#there",
    "test/run/page.md -> CONTRIBUTING.md#gone",
  ]);
});

test("anchors are those of GitHub", () => {
  const text = [
    "# `spec.tls`: who may [read](x.md)?",
    "## A  b_c-d",
    "## Twice",
    "## Twice",
    "```sh\n# a comment\n```",
    '<a id="own"></a>',
  ];
  expect([...anchors(text.join("\n"))]).toEqual(["own", "spectls-who-may-read", "a--b_c-d", "twice", "twice-1"]);
});
