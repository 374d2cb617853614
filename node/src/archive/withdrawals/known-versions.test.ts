import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { finalState } from "../catalog/journal-state.ts";
import { grownFromTakedowns } from "./known-versions.ts";

const AT = "2026-12-01T00:00:00Z";
const [SHORT, MIDDLE, LONG] = ["a".repeat(64), "b".repeat(64), "c".repeat(64)];
const gone = (hash: string, replacedBy?: string) => ({ collection: "web", hash, replacedBy, withdrawnAt: AT });
const BESIDE = {
  kind: "longer-version",
  key: `web/${SHORT}`,
  value: LONG,
  collection: "web",
  author: "",
  editedAt: AT,
};

test.each<[string, readonly object[], boolean]>([
  ["has replaced a taken-down one in two steps stays out", [gone(SHORT, MIDDLE), gone(MIDDLE, LONG)], true],
  ["was added beside a taken-down one stays out", [BESIDE], true],
  ["has replaced another one comes in", [gone(MIDDLE, LONG)], false],
  ["was added despite the takedown comes in", [BESIDE, gone(SHORT)], false],
])("a file of another history that %s", async (_, lines, staysOut) => {
  const all = [{ collection: "web", hash: LONG, size: 1, receivedAt: AT }, ...lines];
  const state = await finalState(Readable.from(all.map((line) => `${JSON.stringify(line)}\n`)));
  const grown = await grownFromTakedowns(state, async ({ hash }) => hash === SHORT);
  expect(grown.size).toBe(Number(staysOut));
});
