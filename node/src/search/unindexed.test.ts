import { expect, test } from "vitest";
import { createUnindexed, GRACE_MS, type UnindexedDeps } from "./unindexed.ts";

const NOW_MS = Date.parse("2026-01-01T00:00:00Z");
const MIRRORS = ["copy"];

/** The catalog has one file, of the mirror. */
function unindexed(ageMs: number, indexer: Pick<UnindexedDeps, "listed" | "firstWaiting">, isBroken = false) {
  const read = async (call: string, { sequence }: { readonly sequence: number }) => {
    if (isBroken) throw new Error("the catalog is closed");
    if (sequence >= 1) return [];
    return call === "withFilesAfter" ? MIRRORS : [{ receivedAt: new Date(NOW_MS - ageMs).toISOString() }];
  };
  return createUnindexed({
    ...indexer,
    plan: { indexedMirrors: () => MIRRORS, reasonOf: (name) => (name === "off" ? "switched-off" : undefined) },
    catalog: { read } as unknown as UnindexedDeps["catalog"],
    nowMs: () => NOW_MS,
  })(["own", "off", "copy"], new AbortController().signal);
}

const DONE = { listed: () => 1, firstWaiting: () => undefined };
const WAITING = { listed: () => 1, firstWaiting: () => 1 };
const UNSEEN = { listed: () => 0, firstWaiting: () => undefined };

test.each([
  { mirror: "is indexed", ageMs: 2 * GRACE_MS, indexer: DONE, expected: ["off"] },
  { mirror: "has just received a file", ageMs: 1_000, indexer: WAITING, expected: ["off"] },
  { mirror: "has a file that is too new to be listed", ageMs: 1_000, indexer: UNSEEN, expected: ["off"] },
  { mirror: "is catching up", ageMs: 2 * GRACE_MS, indexer: WAITING, expected: ["off", "copy"] },
  { mirror: "has an indexer that does not run", ageMs: 2 * GRACE_MS, indexer: UNSEEN, expected: ["off", "copy"] },
])("a mirror that $mirror", async ({ ageMs, indexer, expected }) => {
  expect(await unindexed(ageMs, indexer)).toEqual(expected);
});

test("a mirror whose state is unknown answers for nobody", async () => {
  expect(await unindexed(0, DONE, true)).toEqual(["off", "copy"]);
});
