/** Parts are gathered by name, so one with the name of another would replace it silently. */
import { expect, test } from "vitest";
import { partsOf } from "./parts.ts";

const repeated = (names: readonly string[]) => names.filter((name, index) => names.indexOf(name) !== index);

test.each(["decisions", "problems", "operations", "apis"] as const)("no two %s of features share a name", (kind) => {
  expect(repeated(partsOf(kind).map(({ name }) => name))).toEqual([]);
});

test("no operation is in two lists", async () => {
  const lists = await Promise.all(partsOf("operations").map(({ part }) => part()));
  expect(repeated(lists.flatMap((list) => Object.keys(list)))).toEqual([]);
});
