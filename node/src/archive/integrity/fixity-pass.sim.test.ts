/** The fixity pass over months, with files that are only hashes and sizes. */
import { hash as digestOf } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { world } from "../../../../test/testkit/simulation/world.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { background } from "../../platform/scheduling/background.ts";
import { StorageError } from "../storage/errors.ts";
import { FixityPass, type FixityPassParts } from "./fixity-pass.ts";
import { type FixityProgress, isOverdue, NO_PROGRESS, pastFile, withNewPass } from "./fixity-progress.ts";

const TB = 1e12;
const hashOf = (number: number): string => digestOf("sha256", String(number));
const quiet = { info: () => {}, warn: () => {}, error: () => {} };

/** One timer cannot wait for a month. */
async function passDays(days: number): Promise<void> {
  for (let day = 0; day < days; day += 1) await world.pass("1d");
}

/** Its storage reads 100 MB/s. */
async function archiveOf(count: number, bytes: number) {
  const folder = await tempDir("fixity");
  const size = bytes / count;
  const file = join(folder.path, "fixity.json");
  const hashes = new Set(Array.from({ length: count }, (_, number) => hashOf(number)));
  const [checked, unreadable] = [[] as string[], new Set<string>()];
  const stored: FixityPassParts["stored"] = {
    inHashOrder: async ({ after, last, limit }) => {
      const within = [...hashes].filter((hash) => hash > after && hash <= last).sort();
      return within.slice(0, limit).map((hash) => ({ hash, size }));
    },
    total: async () => ({ files: hashes.size, bytes: hashes.size * size }),
    isSampled: async () => false,
    check: async (hash, signal) => {
      if (unreadable.has(hash)) throw new StorageError("BUCKET_FAILED", { hash, reason: "no response" });
      await background.pause(size / 100_000, { signal });
      checked.push(hash);
      return true;
    },
  };
  let pass = new FixityPass({ file, stored, copyMap: "kept", logger: quiet });
  await pass.start();
  return {
    file,
    hashes,
    checked,
    unreadable,
    pass: () => pass,
    restart: async (meanwhile?: () => Promise<unknown>, copyMap: FixityPassParts["copyMap"] = "kept") => {
      await pass.stop();
      await meanwhile?.();
      pass = new FixityPass({ file, stored, copyMap, logger: quiet });
      await pass.start();
    },
    [Symbol.asyncDispose]: () => pass.stop().then(() => folder.remove()),
  };
}

test.each([
  [30, 11],
  [120, 21],
])("%i TB are checked within %i days despite daily restarts, and again after 30", async (terabytes, days) => {
  await using archive = await archiveOf(600, terabytes * TB);
  for (let day = 1; day <= days; day += 1) {
    expect(archive.pass().completedMs, `day ${day}`).toBeUndefined();
    await world.pass("1d");
    await archive.restart();
  }
  expect(archive.pass().completedMs).toBeDefined();
  expect(archive.checked).toEqual([...archive.hashes].sort());
  await world.pass(`${30 - days}d`);
  expect(archive.checked).toHaveLength(600);
  await world.pass("1d");
  expect(archive.checked.length).toBeGreaterThan(600);
});

test("a crash repeats at most a minute of the pass", async () => {
  await using archive = await archiveOf(1_000, 0.1 * TB);
  await world.pass("30m");
  const onVolume = await readFile(archive.file);
  await archive.restart(() => writeFile(archive.file, onVolume));
  await world.pass("1h");
  expect(new Set(archive.checked)).toEqual(archive.hashes);
  // A file takes three seconds.
  expect(archive.checked.length).toBeLessThanOrEqual(1_021);
});

test("files that arrive or leave during a pass neither hold it up nor displace others", async () => {
  await using archive = await archiveOf(500, TB);
  await world.pass("4h");
  expect(archive.pass().checkedShare).toBeCloseTo(0.46, 1);
  for (let number = 0; number < 100; number += 1) archive.hashes.delete(hashOf(number));
  const staying = [...archive.hashes];
  for (let number = 500; number < 600; number += 1) archive.hashes.add(hashOf(number));
  await world.pass("6h");
  expect(archive.pass().checkedShare).toBe(1);
  expect(archive.checked).toEqual(expect.arrayContaining(staying));
  await passDays(31);
  expect(archive.checked.slice(-500)).toEqual([...archive.hashes].sort());
});

test("a pass is complete only once the files of an outage are checked, also across a restart", async () => {
  await using archive = await archiveOf(100, TB);
  for (const number of [3, 30, 31]) archive.unreadable.add(hashOf(number));
  await world.pass("3d");
  expect([archive.checked.length, archive.pass().completedMs]).toEqual([97, undefined]);
  await archive.restart(async () => archive.unreadable.clear());
  await world.pass("2h");
  expect(archive.pass().completedMs).toBeDefined();
  expect(archive.checked.toSorted()).toEqual([...archive.hashes].sort());
});

test("a file that stays unreadable raises the problem after 60 days, and the others are still checked", async () => {
  await using archive = await archiveOf(10, 1e9);
  await world.pass("1h");
  const { completedMs } = archive.pass();
  archive.unreadable.add(hashOf(1));
  await passDays(59);
  expect(archive.pass().overdue).toBeUndefined();
  for (let day = 0; day < 6; day += 1) {
    await world.pass("1d");
    expect(archive.pass().completedMs).toBe(completedMs);
    expect(archive.pass().overdue).toContain("60 days");
  }
  expect(archive.checked.filter((hash) => hash === hashOf(2))).toHaveLength(3);
  archive.unreadable.clear();
  await world.pass("49h");
  expect(archive.pass().overdue).toBeUndefined();
});

test("more unreadable files than the progress can list are all left for the next round", () => {
  const hashes = Array.from({ length: 2_100 }, (_, number) => hashOf(number)).sort();
  const { skipped } = hashes.reduce(
    (at, hash, index) => pastFile(at, hash, index % 2 === 0),
    withNewPass(NO_PROGRESS, 0),
  );
  const isLeft = (hash: string) => skipped.some(({ after, last }) => hash > after && hash <= last);
  expect(skipped).toHaveLength(1_000);
  expect(hashes.filter((hash, index) => index % 2 === 1 && !isLeft(hash))).toEqual([]);
});

const changed = (change: (progress: FixityProgress) => object) => async (file: string) =>
  writeFile(file, JSON.stringify(change(JSON.parse(await readFile(file, "utf8")) as FixityProgress)));
const inAYear = () => Date.now() + 365 * DAY_MS;

test.each<[string, (file: string) => Promise<unknown>, FixityPassParts["copyMap"]]>([
  ["a truncated file", (file) => writeFile(file, '{"pending":['), "kept"],
  ["an invalid place", changed((one) => ({ ...one, pending: [{ after: "z", last: "g" }] })), "kept"],
  ["dates in the future", changed((one) => ({ ...one, startedMs: inAYear(), completedMs: inAYear() })), "kept"],
  ["a year without running", () => world.skip("365d"), "kept"],
  ["the loss of the copy map", async () => {}, "lost"],
])("after %s, a whole pass follows without a false alarm", async (_name, meanwhile, copyMap) => {
  await using archive = await archiveOf(10, 0.1 * TB);
  await world.pass("2h");
  await archive.restart(() => meanwhile(archive.file), copyMap);
  await archive.restart();
  await world.pass("20m");
  expect(archive.pass().overdue).toBeUndefined();
  await world.pass("2h");
  expect(archive.checked.slice(10)).toEqual([...archive.hashes].sort());
  expect(Date.now() - (archive.pass().completedMs ?? 0)).toBeLessThan(DAY_MS);
});

test("a promoted replica finishes its pass, and begins another one for the copy map", async () => {
  await using archive = await archiveOf(10, 0.1 * TB);
  await archive.restart(undefined, "none");
  await world.pass("30m");
  await archive.restart();
  await world.pass("3h");
  await archive.restart();
  await world.pass("3h");
  const all = [...archive.hashes].sort();
  expect(archive.checked).toEqual([...all, ...all]);
});

test("the pass goes on while its progress can be neither read nor written", async () => {
  await using archive = await archiveOf(10, 0.1 * TB);
  await archive.restart(() => mkdir(archive.file));
  await world.pass("1d");
  expect(archive.checked).toEqual([...archive.hashes].sort());
});

test.each([
  ["before the first pass", undefined, undefined, false],
  ["during a long first pass", undefined, 59, false],
  ["a first pass that never ends", undefined, 61, true],
  ["an archive that has grown since a short pass", 52, 22, false],
  ["just after a long stop", 400, 0.5, false],
  ["a day after a long stop", 400, 1.5, true],
  ["a last pass with a date in the future", -400, 61, true],
])("the problem: %s", (_name, completedDays, triedDays, expected) => {
  const progress = {
    ...NO_PROGRESS,
    ...(completedDays && { completedMs: -completedDays * DAY_MS }),
    ...(triedDays && { triedSinceMs: -triedDays * DAY_MS }),
  };
  expect(isOverdue(progress, 0)).toBe(expected);
});
