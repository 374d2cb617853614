/** Kustomize's list of references is complete, and agrees with the descriptions in the schemas. */
import { expect, test } from "vitest";
import type { KindDefinition } from "./kind.ts";
import { KINDS } from "./kinds.ts";
import { kustomizePath, nameReferences } from "./name-references.ts";
import { objectName } from "./schema/formats.ts";
import { type JsonSchema, walk } from "./schema/json-schema.ts";

const NEVER_RENAMED = /\.(namespaces\[]|csi\.driver)$/;

const kinds = Object.values<KindDefinition>(KINDS);
const { nameReference } = nameReferences(kinds);
const fields = kinds.flatMap(({ kind, spec }) =>
  walk(spec as JsonSchema).map(({ path, schema }, _index, all) => ({
    name: kind + path,
    schema,
    text: all.flatMap((one) => (one.path !== "" && path.startsWith(one.path) ? one.schema.description : [])).join(" "),
    targets: nameReference
      .filter(({ fieldSpecs }) => fieldSpecs.some((one) => one.kind === kind && one.path === kustomizePath(path)))
      .map((target) => target.kind),
  })),
);

test("every field that names an object has a target", () => {
  const { pattern } = objectName({ description: "" }) as unknown as JsonSchema;
  const names = fields.filter(({ name, schema }) => schema["pattern"] === pattern || /Refs?(\[])?\.name$/.test(name));
  expect(names.length).toBeGreaterThan(60);
  const missing = names.filter(({ name, targets }) => targets.length === 0 && !NEVER_RENAMED.test(name));
  expect(missing.map(({ name }) => name)).toEqual([]);
});

test.each(["Secret", "ConfigMap"])("the fields that follow a %s are described as naming one", (kind) => {
  const others = fields.filter(({ targets, text }) => targets.includes(kind) && !text.includes(kind));
  expect(others.map(({ name }) => name)).toEqual([]);
});
