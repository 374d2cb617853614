/** The reference pages hide nothing: samples, field names. `npm run check` follows their links. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { KINDS, type KindName } from "./kinds.ts";
import { referencePages } from "./reference.ts";
import { SELECTIONS } from "./reference-selection.ts";
import { type JsonSchema, walk } from "./schema/json-schema.ts";

const pages = referencePages();

it("links every sample", () => {
  const links = [...(pages["crds.md"] ?? "").matchAll(/\]\(\.\.\/\.\.\/crds\/samples\/([^)]+)\)/g)].map(
    ([, name = ""]) => name,
  );
  expect(links.toSorted()).toEqual(readdirSync(join(import.meta.dirname, "../samples")).toSorted());
});

describe.each(Object.keys(KINDS) as KindName[])("%s", (kind) => {
  const section = pages[`${kind.toLowerCase()}.md`] ?? "";

  it("begins with at most a dozen fields, which include the required ones, and with Ready", () => {
    const [, first = ""] = section.split("\n## ");
    const { required = [] } = KINDS[kind].spec as unknown as JsonSchema;
    for (const name of [...required, "Ready"]) expect(first).toContain(`| \`${name}\` |`);
    expect(first.match(/^\| `[a-z]/gm)?.length).toBeLessThanOrEqual(12);
  });

  it("marks each older spelling once", () => {
    expect(section.match(/Older spelling/g) ?? []).toHaveLength(Object.keys(SELECTIONS[kind].older ?? {}).length);
  });

  it("names every field of the spec", () => {
    const paths = walk(KINDS[kind].spec as unknown as JsonSchema, "spec").map(({ path }) => path);
    const names = paths
      .filter((path) => !/elector\.|\[\*\]|\[\]$/.test(path))
      .map((path) => path.split(".").at(-1) ?? "");
    const missing = names.filter(
      (name) => name !== "spec" && !new RegExp(`^\\| \`([^\`]*\\.)?${name}\``, "m").test(section),
    );
    expect(missing).toEqual([]);
  });
});
