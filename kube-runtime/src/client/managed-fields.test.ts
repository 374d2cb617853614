/** Removing managed fields from a text changes nothing else. */
import { expect, test } from "vitest";
import { withoutManagedFields } from "./managed-fields.ts";

const fieldsV1 = { "f:ports": { 'k:{"name":"a]"}': {}, 'v:"[\\"': {} } };
const managedFields = [
  { manager: 'a"]', fieldsV1 },
  { manager: "b\\", fieldsV1 },
];
const textOf = (metadata: object) => JSON.stringify({ metadata: { name: "a", ...metadata }, spec: { ports: [1] } });

test("only the managed fields are removed, whatever strings they and the annotations have", () => {
  const annotations = { copy: textOf({ managedFields }), managedFields: "[]" };
  expect(withoutManagedFields(textOf({ annotations, managedFields }))).toBe(textOf({ annotations }));
  const ofCustomKind = textOf({ managedFields: [{ apiVersion: "v1", fieldsV1 }], uid: "u" });
  expect(withoutManagedFields(ofCustomKind)).toBe(textOf({ uid: "u" }));
});

test.each([
  ["none", textOf({})],
  ["an inner list", textOf({ managedFields: [{ manager: "a", later: [1] }] })],
  ["indentation", JSON.stringify({ metadata: { name: "a", managedFields } }, undefined, 1)],
  ["no end", textOf({ managedFields: Array(5_000).fill(managedFields[0]) }).slice(0, -30)],
])("a text with %s stays as it is", (_case, text) => {
  expect(withoutManagedFields(text)).toBe(text);
});
