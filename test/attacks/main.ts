/**
 * `npm run attacks [-- WORD]`: in a copy of the sources, removes the guard against each attack (or those whose name
 * contains the word) and runs the test that must then fail.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ATTACKS, type Attack } from "./attacks.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const PARTS = [
  "build",
  "charts",
  "crds",
  "demo",
  "node",
  "operator",
  "test",
  "tools",
  "package.json",
  "tsconfig.json",
  "vitest.config.ts",
];

function isNoticed({ guard, test }: Attack, copy: string): boolean {
  const file = join(copy, guard.file);
  const source = readFileSync(file, "utf8");
  writeFileSync(file, source.replace(guard.text, guard.replacement));
  const run = spawnSync("vitest", ["run", test], { cwd: copy, encoding: "utf8" });
  writeFileSync(file, source);
  // A file that cannot be loaded fails too, and proves nothing.
  return run.status !== 0 && /Tests .*\d+ failed/.test(run.stdout);
}

const copy = mkdtempSync(join(tmpdir(), "archive-attacks-"));
process.once("exit", () => rmSync(copy, { recursive: true, force: true }));
for (const part of PARTS) cpSync(join(ROOT, part), join(copy, part), { recursive: true, verbatimSymlinks: true });
symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
const [, , word = ""] = process.argv;
for (const attack of ATTACKS.filter(({ name }) => name.includes(word))) {
  const noticed = isNoticed(attack, copy);
  if (!noticed) process.exitCode = 1;
  console.log(`${noticed ? "noticed" : "MISSED "}  ${attack.name}: ${attack.test}`);
}
