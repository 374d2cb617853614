/** The routes and operations are two large files of the bundle. Importing one module of them loads the whole file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../../tools/scripts/dependencies.mjs";

const read = (file: string) => readFileSync(join(ROOT, "node/dist", file), "utf8");
const { files } = JSON.parse(read("build.json")) as { files: string[] };
const nameOf = (file: string) => file.replace(/-[\w-]{8}\.js$/, "");

/** The names of the files that those with this name load. */
function loadedBy(name: string): readonly string[] {
  const loaded = new Set(files.filter((file) => nameOf(file) === name));
  for (const file of loaded) {
    for (const [imported] of read(file).matchAll(/(?<=(?:from|import)"\.\/)[^"]+/g)) loaded.add(imported);
  }
  return [...loaded].map(nameOf);
}

test("pages load the routes and the operations", () => {
  expect(loadedBy("feature-routes")).toEqual(expect.arrayContaining(["feature-routes", "feature-operations"]));
});

test.each(["serve", "problems", "create-groups", "task-items", "read-evidence"])("%s loads neither", (name) => {
  expect(loadedBy(name)).toContain(name);
  expect(loadedBy(name)).not.toContain("feature-routes");
  expect(loadedBy(name)).not.toContain("feature-operations");
});
