import Type from "typebox";
import Value from "typebox/value";
import { expect, test } from "vitest";
import { schemaErrors } from "./schema-errors.ts";

const SCHEMA = Type.Object({
  sites: Type.Array(Type.Object({ subjects: Type.Array(Type.String(), { maxItems: 30 }) })),
});

test("a list that is far too long gets the usual error, and its items are not examined", () => {
  const [usual] = Value.Errors(SCHEMA, { sites: [{ subjects: Array(31).fill("a") }] });
  const errors = schemaErrors(SCHEMA, { sites: [{ subjects: Array(2_000).fill(0) }] });
  expect(errors).toEqual([{ ...usual, schemaPath: "#" }]);
});
