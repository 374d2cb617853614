/** Each due file is returned once, and small files are returned in batches. */
import { expect, test } from "vitest";
import { BLOB_BATCH } from "../../../protocol/blob-batch.ts";
import { COPY } from "../replication/placement.ts";
import type { DueItem } from "../wanted/calls.ts";
import { DueFiles, type DueFilesParts } from "./due-files.ts";

const dueOf = (rows: readonly DueItem[], decide?: DueFilesParts["decide"]) =>
  new DueFiles({
    files: {
      due: async ({ after, limit }) => rows.filter(({ hash }) => hash > (after?.hash ?? "")).slice(0, limit),
      place: async () => undefined,
    },
    decide,
    nowMs: () => 5,
    random: () => 0,
  });
const row = (hash: string, size: number | undefined, listedBy = 1): DueItem => ({
  hash,
  size,
  filename: undefined,
  reason: "queued",
  failures: 0,
  dueMs: 0,
  listedBy,
});

test("after the last file there is none, although those that are being fetched are still due", async () => {
  const due = dueOf(["a", "b"].map((hash) => row(hash, undefined)));
  const seen = [];
  for (let asked = 0; asked < 5; asked += 1) seen.push((await due.next(true)).map(({ hash }) => hash).join());
  expect(seen).toEqual(["a", "b", "", "", ""]);
});

test("small files are grouped up to a size limit, past large ones and those of unknown size", async () => {
  const mib = 1024 ** 2;
  const sizes = [1, 2, 2 * mib, 3, undefined, ...Array.from({ length: 9 }, () => mib)];
  const due = dueOf(sizes.map((size, at) => row(String.fromCharCode(97 + at), size)));
  const seen = [];
  for (let group = await due.next(true); group.length > 0; group = await due.next(true)) seen.push(group.length);
  expect(seen).toEqual([6, 1, 1, 4, 2]);
  expect(await dueOf([row("a", 1), row("b", 1)]).next(false)).toHaveLength(1);
});

test.for([
  ["a policy", undefined],
  ["a mirror", async (items: readonly DueItem[]) => items.map(() => COPY)],
] as const)("%s gets every file once, and never more than one request may name", async ([, decide]) => {
  const rows = Array.from({ length: 1_300 }, (_, at) => row(String(at).padStart(4, "0"), 100));
  const due = dueOf(rows, decide);
  const groups = [];
  for (let group = await due.next(true); group.length > 0; group = await due.next(true)) groups.push(group);
  expect(Math.max(...groups.map(({ length }) => length))).toBe(BLOB_BATCH.files);
  expect(groups.flat().map(({ hash }) => hash)).toEqual(rows.map(({ hash }) => hash));
});

test("files that few peers list come first, and every file is returned", async () => {
  const due = dueOf([row("a", undefined, 3), row("b", undefined, 1), row("c", undefined, 2)]);
  const seen = [];
  for (let group = await due.next(true); group.length > 0; group = await due.next(true)) seen.push(group[0]?.hash);
  expect(seen).toEqual(["b", "c", "a"]);
});
