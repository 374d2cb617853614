import { compileFunction } from "node:vm";
import { expect, test } from "vitest";
import { rewriteSiteScript } from "./site-script.ts";

const JOINED = 'var name = location.hostname, root = location.protocol + "//" + name;';

test.each([
  "name += 1; ++name; name ||= 2; return name",
  "return [{ name }, { name: 1 }, ({ name } = { name: 2 })]",
  "return [[1].map(name => name), [2].map((name) => name), [3].map(function (name) { return name })]",
  'return ["name === 1", /name.x/, root.name]',
  "return {\n// ======\nname: 1 }",
  "return (function (a, // the value to return\nname) { return name })(1, 2)",
  `class \${name;} return Object.keys(new $)`,
  '{ const host = location.host; } return typeof host === "undefined"',
  "{ let[name] = [1]; } { const[name] = [2]; return { f(name) { return name } }.f(name) }",
  "name = { List: Array }; return new name.List(2)",
  "return[new URL(root).hostname, new globalThis.URL(root)?.port, typeof new URL(root).hostname]",
])("a rewritten script keeps its meaning in a worker: %s", (code) => {
  const run = (script: string): unknown =>
    (compileFunction(script, ["location"]) as (location: URL) => unknown)(new URL("https://town.example/"));
  const rewritten = rewriteSiteScript(JOINED + code, true);
  expect(rewritten).toContain("archivedHost");
  expect(run(rewritten)).toEqual(run(JOINED + code));
});

test.each([
  ["members", "ray.origin.add(node.host);"],
  ["variables", "var origin = ray.origin; origin.add(origin.x);"],
])("a library's unrelated %s do not change how the code after it is rewritten", (_kind, statement) => {
  const library = statement.repeat(1000);
  const code = 'if (location.host === "town.example") root = location.protocol + "//" + location.hostname;';
  expect(rewriteSiteScript(library + code, true).slice(library.length)).toBe(rewriteSiteScript(code, true));
});
