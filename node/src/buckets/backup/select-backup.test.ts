import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { StoredBackup } from "./bucket-layout.ts";
import { laterWithdrawals, selectBackup } from "./select-backup.ts";

function backup(archive: string, day: number, sizeBytes = 9): StoredBackup {
  return { archive, at: `2026-12-0${day}T00:00:00Z`, journal: { key: "", etag: "", sizeBytes } };
}
const BACKUPS = [backup("a", 1), backup("a", 2), backup("b", 3)];
const unnamed = (own: string) => ({ named: undefined, own });

test("an archive selects its own newest backup, or that of the only other one", () => {
  expect(selectBackup(BACKUPS, unnamed("a"), "bucket")).toEqual(BACKUPS[1]);
  expect(selectBackup(BACKUPS.slice(0, 2), unnamed("c"), "bucket")).toEqual(BACKUPS[1]);
});

test("an explicitly named archive is selected, with no fallback to another", () => {
  expect(selectBackup(BACKUPS, { named: "b", own: "a" }, "bucket")).toEqual(BACKUPS[2]);
  expect(() => selectBackup(BACKUPS.slice(0, 2), { named: "c", own: "a" }, "bucket")).toThrow(
    /other archives only.*\(a\)/,
  );
});

test("no backup is selected if several other archives have one", () => {
  expect(() => selectBackup(BACKUPS, unnamed("c"), "bucket")).toThrow(/other archives only.*\(a, b\)/);
  expect(() => selectBackup([], unnamed("c"), "bucket")).toThrow("holds no backup");
});

test("an empty archive is restored only when there never was another", () => {
  const empty = backup("a", 4, 0);
  expect(selectBackup([...BACKUPS, empty], unnamed("a"), "bucket")).toEqual(BACKUPS[1]);
  expect(selectBackup([empty], unnamed("a"), "bucket")).toEqual(empty);
});

test("the withdrawal of a copy that an older backup knows as freed applies to that backup", async () => {
  const older = backup("a", 1);
  const newer = backup("a", 2);
  const edit = { kind: "freed-copy", key: "web/a", value: false, author: "", editedAt: "2026-01-02T00:00:00Z" };
  const line = `${JSON.stringify(edit)}\n`;
  const read = () => Readable.from([Buffer.from(line)], { objectMode: false });
  expect(await laterWithdrawals(older, [older, newer], read)).toBe(line);
});
