import { appendFileSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { randomFrom, testSeed } from "../../../../test/testkit/seeded-random.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { Journal } from "../catalog/journal.ts";
import { digestsPath } from "../catalog/journal-digests.ts";
import { inspectJournal } from "./inspect-journal.ts";
import { acceptLines, repairLines } from "./repair-lines.ts";

const { signal } = new AbortController();
const edit = (key: string) => ({ kind: "note", key, value: "größer", author: "", editedAt: "2026-01-01T00:00:00Z" });
const text = (...keys: string[]) => keys.map((key) => `${JSON.stringify(edit(key))}\n`).join("");
const LINE_BYTES = Buffer.byteLength(text("a"));

/** Opens the journal as a start does, appends lines, and checks it. */
function start(path: string, ...keys: string[]) {
  const journal = new Journal(path, { keepsDigests: true });
  if (keys.length > 0) journal.append(...keys.map(edit));
  journal.close();
  return inspectJournal({ journal: path, database: `${path}.absent`, kinds: new Set() });
}

const flipped = (bytes: Buffer, at: number, bit: number) =>
  bytes.map((byte, index) => (index === at ? byte ^ (1 << bit) : byte));

test("a changed bit in any byte is reported for its line alone, or has no effect", async () => {
  await using dir = await tempDir("journal");
  const [path, seed] = [`${dir.path}/journal`, testSeed()];
  const random = randomFrom(seed);
  start(path, "a", "b", "c");
  const intact = readFileSync(path);
  for (const at of intact.keys()) {
    writeFileSync(path, flipped(intact, at, Math.floor(random() * 8)));
    const { damaged } = start(path);
    // A start puts the last line feed back.
    const expected = at === intact.length - 1 ? [] : [at - (at % LINE_BYTES)];
    expect(
      damaged.map((line) => line.start),
      `seed ${seed}, byte ${at}`,
    ).toEqual(expected);
    await repairLines(path, damaged, [], signal);
    expect(readFileSync(path, "hex")).toBe(intact.toString("hex"));
  }
});

test("a damaged or cut file of digests raises no alarm, and later damage is still found", async () => {
  await using dir = await tempDir("journal");
  const path = `${dir.path}/journal`;
  start(path, "a", "b", "c");
  const intact = readFileSync(digestsPath(path));
  for (const digests of [...intact.keys()].flatMap((at) => [flipped(intact, at, at % 8), intact.subarray(0, at)])) {
    writeFileSync(path, text("a", "b", "c"));
    writeFileSync(digestsPath(path), digests);
    const { damaged, unverifiedBytes } = start(path);
    expect(damaged).toEqual([]);
    expect(unverifiedBytes).toBeGreaterThanOrEqual(LINE_BYTES);
    writeFileSync(path, text("x", "y", "z"));
    expect(start(path).damaged).toHaveLength(3);
  }
});

test.each<[string, (path: string) => void, number]>([
  ["a crash between a line and its digest", (path) => appendFileSync(path, text("x")), 1],
  ["a crash within a line", (path) => appendFileSync(path, '{"ki'), 0],
  ["zeros after a power cut", (path) => appendFileSync(digestsPath(path), Buffer.alloc(100)), 0],
  ["a journal that was copied before its digests", (path) => truncateSync(path, LINE_BYTES + 5), 0],
  ["deleted digests", (path) => rmSync(digestsPath(path)), 2],
])("no damage: %s", async (_name, change, unverifiedLines) => {
  await using dir = await tempDir("journal");
  const path = `${dir.path}/journal`;
  start(path, "a", "b");
  change(path);
  expect(start(path, "c", "d")).toMatchObject({ damaged: [], unverifiedBytes: unverifiedLines * LINE_BYTES });
});

test("a copy of another history repairs nothing, and accepting a run of zeros keeps the next line", async () => {
  await using dir = await tempDir("journal");
  const path = `${dir.path}/journal`;
  start(path, "a", "b", "c");
  writeFileSync(path, readFileSync(path).fill(0, 9, 2 * LINE_BYTES));
  const { damaged } = start(path);
  async function* other() {
    yield { name: "other", read: async () => Buffer.from(text("x", "y", "c")) };
  }
  expect((await repairLines(path, damaged, [other], signal)).repaired).toEqual([]);
  acceptLines(path, damaged);
  expect(readFileSync(path, "utf8")).toBe(`${" ".repeat(2 * LINE_BYTES - 1)}\n${text("c")}`);
  expect(start(path).damaged).toEqual([]);
});
