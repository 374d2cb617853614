/** The configuration snippets in the manual are valid. `crds.test.ts` checks its examples of our custom resources. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Value } from "typebox/value";
import { expect, it } from "vitest";
import { NodeConfigSchema } from "../../node/src/contract/config/config-schema.ts";
import { SourceConfigSchema } from "../../node/src/contract/settings/sources.ts";
import { withFileNames } from "../../node/src/platform/config/archive-node-names.ts";
import { withDefaults } from "../../node/src/platform/config/config-file.ts";
import { coerceToSchema } from "../../node/src/platform/config/read-handwritten.ts";

const DOCS = join(import.meta.dirname, "../../docs");

const pages = readdirSync(DOCS, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".md"));
const blocks = pages.flatMap((page) =>
  [...readFileSync(join(DOCS, page), "utf8").matchAll(/```json\n(.*?)```/gs)].map(
    ([, block = ""]) => [page, JSON.parse(block) as object] as const,
  ),
);

/** The role of `s3-service.ts` has the IAM policy. */
const configurations = blocks.filter(([, shown]) => !("Statement" in shown));

it.each(configurations)("%s", (_page, shown) => {
  if ("from" in shown) {
    expect(Value.Errors(SourceConfigSchema, shown)).toEqual([]);
    return;
  }
  expect(Object.keys(shown).filter((member) => !(member in NodeConfigSchema.properties))).toEqual([]);
  // As the node reads a file: members that are left out have their defaults.
  const { config } = withFileNames(withDefaults({ ...shown }, "/data"));
  expect(Value.Errors(NodeConfigSchema, coerceToSchema(NodeConfigSchema, config))).toEqual([]);
});
