/** Values that people set, in an archive of the test's own: where they can be read, and what keeps them. */
import { generateKeyPairSync } from "node:crypto";
import { appendFile, readFile, rm } from "node:fs/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { sampleFile } from "../../../../test/testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../../../test/testkit/components/archive-in-process.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { catalogFiles } from "../catalog/calls.ts";
import { PreviousCatalog } from "../catalog/previous-catalog.ts";
import { MIGRATIONS } from "../catalog/schema.ts";
import { openForWriting } from "../storage/database.ts";

const signal = new AbortController().signal;
const WEB: NodeConfig["collections"] = [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }];

let dir: TempDir;
beforeEach(async () => {
  dir = await tempDir("edits");
});
afterEach(() => dir.remove());

async function opened(dataDir = dir.path) {
  const archive = await startedArchive(configOf(dataDir, WEB));
  return { archive, ...archive.services, [Symbol.asyncDispose]: () => archive.stop(signal) };
}

const note = (key: string, value: unknown) => ({ kind: "crawl-run", key, value, collection: "web", author: "Ada" });

test("the last value of a key wins, also after a restart and without the catalog", async () => {
  {
    await using archive = await opened();
    const { edits } = archive;
    await Promise.all([edits.write(note("a/1", { text: "first" })), edits.write(note("a/2", 2), note("b/1", [3]))]);
    await edits.write(note("a/1", { text: "second" }), note("a/2", null));
    await edits.write({ ...note("a/1", "of another kind"), kind: "peer-name" });
  }
  const check = async () => {
    await using archive = await opened();
    const { edits } = archive;
    expect(await edits.get("crawl-run", "a/1")).toMatchObject({
      value: { text: "second" },
      author: "Ada",
      collection: "web",
    });
    expect(await edits.get("crawl-run", "a/2")).toBeUndefined();
    const keys = async (input: object) =>
      (await edits.list({ kind: "crawl-run", limit: 9, ...input })).map(({ key }) => key);
    expect(await keys({})).toEqual(["a/1", "b/1"]);
    expect(await keys({ prefix: "b/" })).toEqual(["b/1"]);
    expect(await keys({ descending: true })).toEqual(["b/1", "a/1"]);
    expect(await keys({ after: "a/1" })).toEqual(["b/1"]);
    expect(await keys({ after: "b/1", descending: true })).toEqual(["a/1"]);
  };
  await check();
  const { catalog } = dataFiles(dir.path);
  for (const suffix of ["", "-wal", "-shm"]) await rm(`${catalog}${suffix}`, { force: true });
  await check();
});

test("cached values follow writes, on the primary and on a read replica", { tags: "system" }, async () => {
  await using primary = await opened();
  await using others = await tempDir("replica");
  await primary.edits.write(note("a", 1));
  const { openArchive } = await import("../../start/archive/open-archive.ts");
  const { createLogger } = await import("../../platform/observability/logging.ts");
  const { NodeState } = await import("../../platform/lifecycle/node-state.ts");
  const { Registry } = await import("prom-client");
  const replica = openArchive({
    config: configOf(others.path, WEB),
    entries: { collections: WEB },
    logger: createLogger("error", "test"),
    registry: new Registry(),
    state: new NodeState(),
    isReplica: true,
  });
  const kept = replica.services.edits.cached("crawl-run");
  let changes = 0;
  kept.onChange(() => {
    changes += 1;
  });
  await replica.start(signal);
  await using _stopped = { [Symbol.asyncDispose]: () => replica.stop(signal) };
  const follow = async () => {
    const place = await replica.services.journal.place(signal);
    const page = await primary.journal.page(place, signal);
    await replica.services.journal.take({ start: place.bytes, lines: page?.lines ?? new Uint8Array() }, noFile, signal);
  };
  await follow();
  expect(kept.all()).toMatchObject([{ key: "a", value: 1 }]);
  await primary.edits.write(note("a", null), note("b", 2));
  await follow();
  expect(kept.all()).toMatchObject([{ key: "b", value: 2 }]);
  expect(kept.get("a")).toBeUndefined();
  expect(changes).toBe(3);
  await expect(replica.services.edits.write(note("c", 3))).rejects.toThrow("read replica");
});
const noFile = async () => undefined;

test("values that an earlier version skipped are there after an upgrade, and files stay readable", {
  tags: "system",
}, async () => {
  const files = catalogFiles(dir.path);
  const file = sampleFile({ name: "page", pages: 1 });
  {
    await using archive = await opened();
    await storeFile(archive.archive, "web", file.bytes);
  }
  const line = { ...note("a", "skipped"), editedAt: "2026-01-02T03:04:05Z" };
  await appendFile(files.journal, `${JSON.stringify(line)}\n`);
  {
    // As the version before this table leaves it: it skips a line that it cannot read, and goes on behind it.
    using database = openForWriting(files.database, MIGRATIONS);
    const { length } = await readFile(files.journal);
    database.exec("DROP INDEX blobs_by_source");
    database.exec(
      "ALTER TABLE blobs DROP COLUMN origin; DROP TABLE edits; DELETE FROM meta WHERE name = 'skipped_edits'",
    );
    database.exec(`UPDATE meta SET value = '${length}' WHERE name = 'journal_bytes'; PRAGMA user_version = 8`);
  }
  await using archive = await opened();
  expect(await archive.edits.get("crawl-run", "a")).toMatchObject({ value: "skipped" });
  expect((await archive.holdings.heldOf("web", [file.sha256], signal)).size).toBe(1);
});

test("a rebuild reads values that the journal lost from the previous catalog", async () => {
  const files = catalogFiles(dir.path);
  {
    await using archive = await opened();
    await archive.edits.write(note("a", 1), note("b", 2), { ...note("a", 3), kind: "peer-name" });
  }
  using former = new PreviousCatalog([files.database]);
  expect([...former.edits()].map(({ kind, key, value }) => [kind, key, value])).toEqual([
    ["crawl-run", "a", 1],
    ["crawl-run", "b", 2],
    ["peer-name", "a", 3],
  ]);
  using none = new PreviousCatalog([`${files.database}.none`]);
  expect([...none.edits()]).toEqual([]);
});

test("a value that is too large is refused, and others are stored", async () => {
  await using archive = await opened();
  const { edits } = archive;
  await expect(edits.write(note("a", "x".repeat(256 * 1024)))).rejects.toMatchObject({ code: "TOO_LARGE" });
  await expect(edits.write(note("x".repeat(1_025), 1))).rejects.toMatchObject({ code: "TOO_LARGE" });
  await edits.write(note("a", "x".repeat(255 * 1024)));
  expect(await edits.get("crawl-run", "a")).toMatchObject({ value: expect.stringMatching(/^x{261120}$/) as string });
});

test("a kind that is not declared cannot be written, but is accepted from a former primary", async () => {
  await using archive = await opened();
  const edit = { ...note("a", 1), kind: "of-a-newer-release", editedAt: "2026-01-01T00:00:00Z" };
  await expect(archive.edits.write(edit)).rejects.toThrow("declare the kind");
  await archive.edits.writeReturned([edit]);
  expect(await archive.edits.get(edit.kind, "a")).toEqual(edit);
});

test("a former primary does not bring back a peer that was removed since", async () => {
  await using archive = await opened();
  const peer = (day: number, value: unknown) => {
    return { kind: "peer", key: "ab".repeat(32), value, author: "", editedAt: `2026-01-0${day}T00:00:00Z` };
  };
  await archive.edits.write(peer(1, {}), peer(3, null));
  await archive.edits.writeReturned([peer(2, { region: "north" })]);
  expect(await archive.edits.list({ kind: "peer", limit: 1 })).toEqual([]);
  await archive.edits.writeReturned([peer(4, {})]);
  expect(await archive.edits.list({ kind: "peer", limit: 1 })).toHaveLength(1);
});

test("returned edits read the journal once, and respect the removals before and after that", {
  tags: "system",
}, async () => {
  const token = (key: string, day: number, value: unknown) => {
    return { kind: "token", key, value, author: "", editedAt: `2026-01-0${day}T00:00:00Z` };
  };
  {
    await using earlier = await opened();
    await earlier.edits.write(token("before", 2, null));
  }
  await using archive = await opened();
  await archive.edits.writeReturned([token("kept", 1, {})]);
  await archive.edits.write(token("after", 2, null));
  await rm(dataFiles(dir.path).journal);
  await archive.edits.writeReturned([token("before", 1, {}), token("after", 1, {})]);
  expect(await archive.edits.list({ kind: "token", limit: 9 })).toMatchObject([{ key: "kept" }]);
});

test("a custodian stays if a former primary has saved it under its new id, also after a restart", {
  tags: "system",
}, async () => {
  const newKey = () => generateKeyPairSync("ed25519").privateKey;
  const move = signSuccession(newKey(), newKey(), 1);
  const { old, new: next } = move.succession;
  const rules = (day: number, custodians: readonly string[]) => {
    const value = { access: "Private", embargoSeconds: 0, exclude: [], custodians };
    return { kind: "collection", key: "papers", value, author: "", editedAt: `2026-01-0${day}T00:00:00Z` };
  };
  {
    await using archive = await opened();
    await archive.edits.write(rules(1, [old]));
    await archive.edits.writeReturned([
      rules(2, [next, "c".repeat(64)]),
      { ...rules(2, []), kind: "identity-move", key: old, value: move },
    ]);
    expect((await archive.edits.get("collection", "papers"))?.value).toMatchObject({ custodians: [next] });
  }
  await using archive = await opened();
  await archive.edits.writeReturned([rules(1, [old])]);
  expect((await archive.edits.get("collection", "papers"))?.value).toMatchObject({ custodians: [next] });
});
