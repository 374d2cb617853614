/** Checks that the table of attacks matches the code. `npm run attacks` checks that tests detect a missing guard. */
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { ATTACKS } from "./attacks.ts";

const ROOT = resolve(import.meta.dirname, "../..");

test.each(ATTACKS)("$name: guard and test exist", ({ guard, test: file }) => {
  expect(readFileSync(join(ROOT, guard.file), "utf8").split(guard.text)).toHaveLength(2);
  expect(existsSync(join(ROOT, file))).toBe(true);
});
