/** Each due file is returned once, and small files are returned in batches. */
import { expect, test } from "vitest";
import type { DueItem } from "../wanted/calls.ts";
import { DueFiles } from "./target-files.ts";

const dueOf = (rows: readonly DueItem[]) =>
  new DueFiles({ due: async ({ after }) => rows.filter(({ hash }) => hash > (after?.hash ?? "")) }, 5, () => 0);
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

test("small files are grouped up to a size limit; large ones and those of unknown size are not", async () => {
  const mib = 1024 ** 2;
  const sizes = [1, 2, 2 * mib, 3, undefined, ...Array.from({ length: 9 }, () => mib)];
  const due = dueOf(sizes.map((size, at) => row(String.fromCharCode(97 + at), size)));
  const seen = [];
  for (let group = await due.next(true); group.length > 0; group = await due.next(true)) seen.push(group.length);
  expect(seen).toEqual([2, 1, 1, 1, 8, 1]);
  expect(await dueOf([row("a", 1), row("b", 1)]).next(false)).toHaveLength(1);
});

test("files that few peers list come first, and every file is returned", async () => {
  const due = dueOf([row("a", undefined, 3), row("b", undefined, 1), row("c", undefined, 2)]);
  const seen = [];
  for (let group = await due.next(true); group.length > 0; group = await due.next(true)) seen.push(group[0]?.hash);
  expect(seen).toEqual(["b", "c", "a"]);
});
