import { expect, test } from "vitest";
import { isIgnored, isUrlInRecycleBin } from "./ignored-paths.ts";

test.each([
  "#recycle",
  "share/@Recycle",
  ".recycle/ada",
  ".Recycle.Bin",
  "$RECYCLE.BIN/S-1-5",
  ".Trash-1000/files",
  ".Trashes",
  "ada/.local/share/Trash",
  "Network Recycle Bin 1",
  "~snapshot",
  ".snapshots",
  "#snapshot",
  ".zfs",
  "@Recently-Snapshot",
  "@GMT-2026.01.01-00.00.00",
  ".stversions",
  "@eaDir",
])("files in %s are left out", (folder) => {
  expect(isIgnored(`${folder}/a.warc`)).toBe(true);
});

test.each(["recycle", "trash", "snapshots", "#recycled-art", "www.recycle", "www.snap", ".hidden"])(
  "files in %s are read",
  (folder) => {
    expect(isIgnored(`${folder}/a.warc`)).toBe(false);
  },
);

test("the path of a URL is decoded, even if a part of it is malformed", () => {
  expect(isUrlInRecycleBin("https://nas.example/%E4%/%23recycle/a.warc")).toBe(true);
  expect(isUrlInRecycleBin("https://trashbox/a.warc?from=/@Recycle/")).toBe(false);
});
