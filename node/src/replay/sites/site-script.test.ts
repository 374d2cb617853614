import { compileFunction } from "node:vm";
import { expect, test } from "vitest";
import { rewriteSiteScript } from "./site-script.ts";

const JOINED = 'var name = location.hostname, root = location.protocol + "//" + name;';

test.each([
  "name += 1; ++name; name ||= 2; return name",
  "return [{ name }, { name: 1 }, ({ name } = { name: 2 })]",
  "return [[1].map(name => name), [2].map((name) => name), [3].map(function (name) { return name })]",
  'return ["name === 1", /name.x/, root.name]',
  "name = { List: Array }; return new name.List(2)",
  "return[new URL(root).hostname, new globalThis.URL(root)?.port, typeof new URL(root).hostname]",
])("a rewritten script keeps its meaning in a worker: %s", (code) => {
  const run = (script: string): unknown =>
    (compileFunction(script, ["location"]) as (location: URL) => unknown)(new URL("https://town.example/"));
  const rewritten = rewriteSiteScript(JOINED + code, true);
  expect(rewritten).toContain("archivedHost");
  expect(run(rewritten)).toEqual(run(JOINED + code));
});
