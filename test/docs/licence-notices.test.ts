/** The third-party notices of bundles include the code that packages contain from other projects. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { noticesOf } from "../../build/licences.mjs";
import { tempDir } from "../testkit/temp-dir.ts";

const installed = (path: string) => join(import.meta.dirname, "../../node_modules", path);

test("every package that is inlined into Playwright has a notice", async () => {
  const bundle = installed("playwright-core/lib/utilsBundle.js");
  const listed = [...(await readFile(`${bundle}.LICENSE`, "utf8")).matchAll(/^- (\S+)@(\S+) \(/gm)];
  const notices = noticesOf([bundle]);
  expect(listed.length).toBeGreaterThan(50);
  expect(listed.filter(([, name, version]) => !notices.includes(`-\n${name} ${version} (`))).toEqual([]);
});

test.each([
  ["playwright-core/lib/coreBundle.js", "Max Ogden"],
  ["@embedpdf/pdfium/dist/pdfium.wasm", "PDFium Authors"],
  ["@embedpdf/pdfium/dist/pdfium.wasm", "The FreeType Project"],
  ["@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm", "wasm-bindgen"],
  ["abstract-logging/index.js", "Permission is hereby granted"],
])("the notice for %s contains %j", (path, text) => {
  expect(noticesOf([installed(path)])).toContain(text);
});

test("a package whose licence text is unknown stops the build", async () => {
  await using folder = await tempDir("notices");
  const manifest = join(folder.path, "node_modules/fern/package.json");
  await mkdir(join(manifest, ".."), { recursive: true });
  await writeFile(manifest, JSON.stringify({ name: "fern", version: "1.0.0", license: "Zlib" }));
  expect(() => noticesOf([manifest])).toThrow("fern has no licence text");
});
