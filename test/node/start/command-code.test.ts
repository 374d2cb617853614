/** A command that only calls an archive starts without the code of the server, which takes twice as long to load. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { ROOT } from "../../../tools/scripts/dependencies.mjs";

const PRINT_MODULES = `data:text/javascript,import { registerHooks } from "node:module";
  registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) });`;

/** The names of the bundle's files that the commands with this first word load. */
async function partsOf(word: string): Promise<readonly string[]> {
  const args = ["--import", PRINT_MODULES, join(ROOT, "node/dist/main.js"), word, "--help"];
  const { stderr } = await promisify(execFile)(process.execPath, args);
  return stderr.match(/[\w-]+(?=-[\w-]{8}\.js$)/gm) ?? [];
}

test.each(["peer", "collection", "campaign", "mirror", "upload"])("%s does not load the server", async (word) => {
  const parts = await partsOf(word);
  expect(parts).toContain("commands");
  expect(parts).not.toContain("http");
});
