import * as fc from "fast-check";
import { expect, test } from "vitest";
import { jsonProblem } from "./strict-json.ts";

test("ordinary JSON is accepted, up to a depth of sixteen", async () => {
  const values = fc.jsonValue({ maxDepth: 15 });
  await fc.assert(fc.property(values, (value) => jsonProblem(JSON.stringify(value)) === undefined));
});

test.each([
  ['{"a":1,"b":{"a":2},"a":3}', '"a" twice'],
  ['[{"x":[{"b":0,"\\u0062":0}]}]', '"\\u0062" twice'],
  [`${"[".repeat(17)}${"]".repeat(17)}`, "more than 16 deep"],
])("%s is rejected", (text, why) => {
  expect(jsonProblem(text)).toContain(why);
});

test.each(['{"a":"\\"a\\":1,\\"a\\":2","b":"{[:"}', '[{"a":1},{"a":2}]', '"a"', "1"])("%s is accepted", (text) => {
  expect(jsonProblem(text)).toBeUndefined();
});
