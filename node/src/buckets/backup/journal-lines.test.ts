import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { PART_BYTES } from "../../archive/bucket/send-file.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { heldFiles, journalOfBackup, namesFiles, replacingFiles } from "./journal-lines.ts";

const first = "a".repeat(64);
const second = "b".repeat(64);
const line = (hash: string, filename: string) =>
  `${JSON.stringify({ collection: "default", hash, filename, size: 7, receivedAt: "2026-12-01T00:00:00Z" })}\n`;

test("files are found whatever characters their names have, and wherever the journal is split into chunks", async () => {
  const journal = Buffer.from(line(first, "a\u2028b\u2029c\u0085é.warc") + line(second, "plain.warc"));
  const pieces = Array.from(journal, (byte) => Buffer.from([byte]));
  for (const parts of [[journal], pieces]) {
    const found = await heldFiles(Readable.from(parts, { objectMode: false }));
    expect([...found]).toEqual([
      [first, 7],
      [second, 7],
    ]);
  }
});

test("of the lines written during a backup, it has withdrawals and moves, but no new files", async () => {
  const time = "2026-12-01T00:00:00Z";
  const added = (collection: string, hash = first) =>
    `${JSON.stringify({ collection, hash, size: 7, receivedAt: time })}\n`;
  const withdrawn = (collection: string) => `${JSON.stringify({ collection, hash: first, withdrawnAt: time })}\n`;
  const moves = added("withdrawn.web") + withdrawn("web") + added("web") + withdrawn("withdrawn.web");
  await using folder = await tempDir("journal");
  const path = join(folder.path, "journal.ndjson");
  await writeFile(path, added("web") + added("web", second) + added("other") + moves + withdrawn("web") + added("web"));
  expect(await text(journalOfBackup(path, added("web").length))).toBe(added("web") + moves + withdrawn("web"));
});

test("an archive with nothing but edits has no files to restore", async () => {
  const edit = { kind: "note", key: "a", value: 1, author: "Ada", editedAt: "2026-12-01T00:00:00Z" };
  const set = `${JSON.stringify(edit)}\n`;
  expect(await namesFiles(Readable.from([set, set]))).toBe(false);
  expect(await namesFiles(Readable.from([set, line(first, "a.warc")]))).toBe(true);
  expect([...(await heldFiles(Readable.from([line(first, "a.warc"), set])))]).toEqual([[first, 7]]);
});

test("a file that is replaced during a backup stays in it if it was copied, and else its latest version is added", async () => {
  const replaced = (hash: string, replacedBy: string) =>
    `${JSON.stringify({ collection: "default", hash, replacedBy, withdrawnAt: "2026-12-01T00:00:00Z" })}\n`;
  const third = "c".repeat(64);
  const before = line(first, "a.warc");
  const later = replaced(first, second) + line(third, "a.warc") + replaced(second, third);
  await using folder = await tempDir("journal");
  const path = join(folder.path, "journal.ndjson");
  await writeFile(path, before + line(second, "a.warc") + later);
  expect(await text(journalOfBackup(path, before.length))).toBe(before);
  const gone = new Set([first]);
  const longer = await replacingFiles(path, before.length, gone);
  expect(longer).toMatchObject([{ hash: third }]);
  const added = new Set(longer.map(keyOf));
  expect(await text(journalOfBackup(path, before.length, { gone, added }))).toBe(before + later);
});

test.each([0, 5])(
  "a long journal is complete if each part is used before the next but one is read (+%i)",
  async (more) => {
    const bytes = randomBytes(3 * PART_BYTES + more);
    await using folder = await tempDir("journal");
    const path = join(folder.path, "journal.ndjson");
    await writeFile(path, bytes);
    const parts: Buffer[] = [];
    for await (const part of journalOfBackup(path, bytes.length)) {
      const before = parts.pop();
      parts.push(...(before === undefined ? [] : [Buffer.from(before)]), part);
    }
    expect(parts.slice(0, 3).map(({ length }) => length)).toEqual([PART_BYTES, PART_BYTES, PART_BYTES]);
    expect(Buffer.concat(parts).equals(bytes)).toBe(true);
  },
);

test("a file is held until each of its collections has withdrawn it", async () => {
  const time = "2026-12-01T00:00:00Z";
  const added = (collection: string) => `${JSON.stringify({ collection, hash: first, size: 7, receivedAt: time })}\n`;
  const withdrawn = (collection: string) => `${JSON.stringify({ collection, hash: first, withdrawnAt: time })}\n`;
  const lines = [...["a", "b", "b", "c"].map(added), ...["b", "d", "a"].map(withdrawn)];
  expect([...(await heldFiles(Readable.from(lines)))]).toEqual([[first, 7]]);
  expect([...(await heldFiles(Readable.from([...lines, withdrawn("c")])))]).toEqual([]);
});
