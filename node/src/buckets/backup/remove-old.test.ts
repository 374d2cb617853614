import { hash as digest } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { fileKey, journalKey, restrictionsKey, summaryKey } from "./bucket-layout.ts";
import { ExpiryGuard } from "./expiry-guard.ts";
import { OwnJournal } from "./own-journal.ts";
import { oldBackups, type Retention, removeOldBackups } from "./remove-old.ts";

const DAYS = [1, 2, 3, 4].map((day) => ({ at: `2026-12-0${day}T00:00:00Z` }));
const daysOf = (backups: readonly { readonly at: string }[]) => backups.map(({ at }) => Number(at.slice(8, 10)));

test.each([
  [{}, []],
  [{ copies: 3 }, [1]],
  [{ ageSeconds: 2.5 * 86_400 }, [1, 2]],
  [{ copies: 3, ageSeconds: 2.5 * 86_400 }, [1, 2]],
  // The newest stays, however old it is.
  [{ ageSeconds: 0 }, [1, 2, 3]],
])("of four backups, %j leaves out %j", (keep, old) => {
  expect(daysOf(oldBackups(DAYS, keep, Date.parse("2026-12-05T00:00:00Z")))).toEqual(old);
});

const NODE = "f".repeat(64);
const LOST = "a".repeat(64);
const FIRST = "b".repeat(64);
const LATER = "c".repeat(64);
const journalOf = (...hashes: readonly string[]) =>
  hashes
    .map((hash) => `${JSON.stringify({ collection: "default", hash, size: 1, receivedAt: "2026-12-01T00:00:00Z" })}\n`)
    .join("");

/**
 * @param own - the archive's journal. With it, the backups have summaries
 * @returns what is left of these backups, one a day; only the newest is to be kept, unless `keep` says otherwise
 */
async function leftOf(
  journals: readonly string[],
  at = `2026-12-0${journals.length}T00:00:00Z`,
  { keep, nowMs }: { readonly keep: Retention; readonly nowMs: number } = {
    keep: { copies: 1 },
    nowMs: Date.parse(at),
  },
  restrictionsOfFirst = "",
  own?: {
    readonly text: string;
    readonly unheld: readonly string[];
    readonly downloads: string[];
    readonly end?: number;
    /** A recovery begins once this object is deleted. */
    readonly heldAfter?: string;
  },
) {
  const files = [LOST, FIRST, LATER].map((hash) => [fileKey(NODE, hash), ""] as const);
  const backups = journals.map((text, day) => [journalKey(NODE, `2026-12-0${day + 1}T00:00:00Z`), text] as const);
  const objects = new Map([...files, ...backups]);
  if (restrictionsOfFirst !== "") objects.set(restrictionsKey(NODE, "2026-12-01T00:00:00Z"), restrictionsOfFirst);
  for (const [day, text] of own === undefined ? [] : journals.entries()) {
    const beginning = text.slice(0, own?.end);
    const copied = { bytes: beginning.length, sha256: digest("sha256", beginning) };
    objects.set(summaryKey(NODE, `2026-12-0${day + 1}T00:00:00Z`), JSON.stringify({ files: 1, copied }));
  }
  await using folder = await tempDir("remove-old");
  await writeFile(join(folder.path, "journal"), own?.text ?? "");
  const guard = new ExpiryGuard();
  guard.holdWhile(() => own?.heldAfter !== undefined && !objects.has(own.heldAfter));
  const known = {
    expire: guard.unlessHeld,
    ownJournal: new OwnJournal(join(folder.path, "journal")),
    unheld: own?.unheld ?? [LOST, FIRST, LATER],
  };
  const bucket = {
    list: async function* (beginning: string) {
      const keys = [...objects.keys()].filter((key) => key.startsWith(beginning));
      for (const key of keys) yield { key, sizeBytes: objects.get(key)?.length ?? 0, etag: "" };
    },
    read: ({ key }: { readonly key: string }) => {
      if (key.endsWith("/journal.ndjson")) own?.downloads.push(key);
      return Readable.from([Buffer.from(objects.get(key) ?? "")]);
    },
    delete: async (key: string) => void objects.delete(key),
  };
  await removeOldBackups({ bucket, archive: NODE, keep, at, nowMs, ...known }, new AbortController().signal);
  return {
    backups: backups.flatMap(([key], day) => (objects.has(key) ? [day + 1] : [])),
    files: [LOST, FIRST, LATER].filter((hash) => objects.has(fileKey(NODE, hash))),
  };
}

test("deleting an old backup deletes the files that no other one needs", async () => {
  const withdrawn = `${JSON.stringify({ collection: "default", hash: FIRST, withdrawnAt: "2026-12-02T00:00:00Z" })}\n`;
  const journals = ["", journalOf(FIRST), journalOf(FIRST, LATER) + withdrawn];
  expect(await leftOf(journals)).toEqual({ backups: [3], files: [LATER] });
});

test.each([
  ["is empty", ""],
  ["holds other files", journalOf(LATER)],
  ["has an older state", journalOf(FIRST)],
])("backups of lost files are kept when the node %s", async (_name, next) => {
  const { backups, files } = await leftOf([journalOf(FIRST, LOST), next, next]);
  expect(backups).toEqual([1, 3]);
  expect(files).toContain(LOST);
});

test("a backup is kept until the newest has the withdrawals that were added to it", async () => {
  const withdrawn = `${JSON.stringify({ collection: "default", hash: FIRST, withdrawnAt: "2026-12-02T00:00:00Z" })}\n`;
  const left = async (newest: string) =>
    (await leftOf([journalOf(FIRST), newest], undefined, undefined, journalOf(LATER) + withdrawn)).backups;
  expect(await left(journalOf(FIRST))).toEqual([1, 2]);
  expect(await left(journalOf(FIRST) + withdrawn)).toEqual([2]);
});

test("nothing is deleted if the listing lacks the new backup", async () => {
  const { backups, files } = await leftOf([journalOf(FIRST), journalOf(FIRST)], "2026-12-03T00:00:00Z");
  expect({ backups, files: files.length }).toEqual({ backups: [1, 2], files: 3 });
});

test("a backup dated in the future does not make the others expire", async () => {
  const journals = [journalOf(FIRST), journalOf(FIRST), journalOf(FIRST)];
  const now = { keep: { ageSeconds: 86_400 }, nowMs: Date.parse("2026-12-01T06:00:00Z") };
  expect((await leftOf(journals, undefined, now)).backups).toEqual([1, 2, 3]);
});

const WITHDRAWN = `${JSON.stringify({ collection: "default", hash: FIRST, withdrawnAt: "2026-12-02T00:00:00Z" })}\n`;

test.each([
  [2, { backups: [2, 3], files: [FIRST, LATER] }],
  [1, { backups: [3], files: [LATER] }],
])("with %i copies of the archive's own journal, none is downloaded, and needed files stay", async (copies, left) => {
  const text = journalOf(FIRST, LATER) + WITHDRAWN;
  const own = { text, unheld: [LOST, FIRST], downloads: [] };
  const journals = [journalOf(FIRST), journalOf(FIRST, LATER), text];
  expect(await leftOf(journals, undefined, { keep: { copies }, nowMs: 0 }, WITHDRAWN, own)).toEqual(left);
  expect(own.downloads).toEqual([]);
});

test("a longer file that was added during the backup stays, although the bucket had it before", async () => {
  const before = journalOf(FIRST);
  const text = before + journalOf(LATER) + WITHDRAWN.replace("{", `{"replacedBy":"${LATER}",`);
  const own = { text, end: before.length, unheld: [LOST, LATER], downloads: [] };
  expect(await leftOf([before, text], undefined, undefined, "", own)).toEqual({ backups: [2], files: [FIRST, LATER] });
});

const LONG = journalOf(...Array.from({ length: 100 }, () => FIRST));

test.each([
  ["is damaged far from its end", journalOf(LOST) + LONG, journalOf(LOST).replace("{", "?") + LONG, ""],
  ["was rolled back, and has grown again", journalOf(FIRST, LOST), journalOf(FIRST, LATER, FIRST), ""],
  ["lacks a later withdrawal", journalOf(FIRST), journalOf(FIRST, LATER), WITHDRAWN],
])("a backup is kept if the archive's own journal %s", async (_name, before, text, restrictions) => {
  const own = { text, unheld: [LOST], downloads: [] };
  const { backups, files } = await leftOf([before, text], undefined, undefined, restrictions, own);
  expect({ backups, files }).toEqual({ backups: [1, 2], files: [LOST, FIRST, LATER] });
});

test.each([
  [journalKey(NODE, "2026-12-01T00:00:00Z"), { backups: [2, 3], files: [LOST, FIRST, LATER] }],
  [fileKey(NODE, LOST), { backups: [3], files: [FIRST, LATER] }],
])("a recovery stops an expiry that has already deleted %s", async (heldAfter, left) => {
  const text = journalOf(FIRST, LATER) + WITHDRAWN;
  const own = { text, unheld: [LOST, FIRST], downloads: [], heldAfter };
  expect(await leftOf(["", journalOf(FIRST), text], undefined, undefined, "", own)).toEqual(left);
});
