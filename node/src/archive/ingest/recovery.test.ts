import { expect, test } from "vitest";
import type { UnappliedLine } from "../catalog/calls.ts";
import { type RecoveryDeps, recover } from "./recovery.ts";

const TIME = "2026-12-01T00:00:00Z";
const file = (hash: string, size = 1, isSuperseded = false): Partial<UnappliedLine> => ({
  entry: { collection: "web", hash, filename: undefined, size, receivedAt: TIME },
  isSuperseded,
});
const WITHDRAWAL = { withdrawal: { collection: "web", hash: "old", withdrawnAt: TIME } };
const EDIT = { edit: { kind: "note", key: "a", value: 1, author: "", editedAt: TIME } };

/** The writes, with the offsets up to which they apply the journal, and the problems. */
async function replayed(some: readonly Partial<UnappliedLine>[]): Promise<readonly string[]> {
  const done: string[] = [];
  const blank = { entry: undefined, withdrawal: undefined, isSuperseded: false };
  const lines = some.map((line, at) => ({ ...blank, ...line, end: at + 1 }));
  const deps: RecoveryDeps = {
    unsettled: async () => [],
    holds: async () => true,
    unread: async () => lines.splice(0),
    lists: async ({ hash }) => hash === "listed",
    exists: async (hash) => hash !== "absent",
    restore: async (files) => {
      if (files.some(({ entry }) => entry.hash === "failing")) throw new Error("the bucket failed");
      done.push(`${files.length} files to ${files.at(-1)?.journalEnd}`);
      return files.map(({ entry }) => (entry.hash === "unreachable" ? "no answer" : undefined));
    },
    withdraw: async (_withdrawal, end) => void done.push(`withdrawal to ${end}`),
    edit: async (edits, end) => void done.push(`${edits.length} values to ${end}`),
    skip: async (end) => void done.push(`skip to ${end}`),
    report: (event) => {
      if (event.kind === "lost" || event.kind === "missing") done.push(`${event.kind} ${event.hash}`);
    },
  };
  await recover(deps, new AbortController().signal).catch((error: Error) => done.push(error.message));
  return done;
}

test("small files share a transaction, which passes no withdrawal, value or large file", async () => {
  const [small, large] = [file("small"), file("large", 1024 ** 3)];
  expect(await replayed([small, small, WITHDRAWAL, small, EDIT, EDIT, {}, small, large, small])).toEqual([
    ...["2 files to 2", "withdrawal to 3", "1 files to 4", "2 values to 6", "skip to 7"],
    ...["1 files to 8", "1 files to 9", "1 files to 10"],
  ]);
  expect(await replayed(Array.from({ length: 65 }, () => small))).toEqual(["64 files to 64", "1 files to 65"]);
});

test("files that are missing or withdrawn later are left out of a transaction, and only the former are reported", async () => {
  const lines = [file("absent"), file("a"), file("old", 1, true), file("unreachable"), file("absent", 1, true)];
  expect(await replayed(lines)).toEqual(["2 files to 4", "lost unreachable", "skip to 5", "missing absent"]);
});

test("the lines before a file that fails are applied, and none after it", async () => {
  expect(await replayed([file("a"), file("absent"), file("failing"), file("b"), WITHDRAWAL])).toEqual([
    ...["1 files to 1", "skip to 2", "missing absent"],
    "the bucket failed",
  ]);
});

test("files that the catalog lists already cost no transactions of their own", async () => {
  const listed = file("listed", 1024 ** 3);
  expect(await replayed([listed, listed, file("a"), listed, listed])).toEqual(["1 files to 3", "skip to 5"]);
});
