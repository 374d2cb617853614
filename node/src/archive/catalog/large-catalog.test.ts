/** The queries that avoid a pass over all files or collections give the same results as such a pass. */
import { hash as digestOf } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { followJournal } from "../history/history-table.ts";
import { digestKey, toBase32 } from "../warc/digest.ts";
import { otherCollections } from "../withdrawals/other-collections.ts";
import { otherFiles } from "../withdrawals/other-files.ts";
import { addLookups } from "./additions.ts";
import type { ScanInput } from "./calls.ts";
import type { CaptureIndex } from "./capture-index.ts";
import type { Journal } from "./journal.ts";
import { keysBeginning, onlyKey } from "./key-ranges.ts";
import { countNotes, indexNotes } from "./notes.ts";
import { catalogQueries } from "./queries.ts";
import { type ScanSource, scanRange } from "./range-scan.ts";
import type { RevisitCursor } from "./revisits.ts";
import type { FormerCursor } from "./same-captures.ts";
import { MIGRATIONS, UPDATE_TIMES } from "./schema.ts";
import type { CaptureRange } from "./stored-capture.ts";
import { deleteBlob, recordWithdrawal } from "./withdrawal.ts";

const TIME = 20_240_101_000_000;
const RUNS = { numRuns: 25 };
type Capture = { readonly urlkey?: string; readonly second?: number; readonly type?: string; readonly digest?: string };

/** Without the additions. Collections are named after their ids, and the hash of a file is its sequence. */
function earlierCatalog(passedPerCall?: number) {
  const database = new DatabaseSync(":memory:");
  for (const step of MIGRATIONS) database.exec(step);
  indexNotes(database);
  followJournal(database, {} as Journal, 0);
  const insert =
    database.prepare(`INSERT INTO captures (blob, collection, urlkey, timestamp, type, digest, url, mime, offset, length, skip)
    VALUES (?, ?, ?, ?, ?, ?, 'http://a.org/', '-', 0, 1, 0)`);
  const add = (collection: number, captures: readonly Capture[]): number => {
    const count = captures.length;
    database.exec(`INSERT OR IGNORE INTO collections VALUES (${collection}, ${collection})`);
    const sql = `INSERT INTO blobs (collection, hash, size, format, compression, records, captures, damaged, received_at, first_id, last_id)
      SELECT ${collection}, '', 7, 'warc', 'gzip', 1, ${count}, '[]', '', ifnull(max(id), 0) + 1, ifnull(max(id), 0) + ${count} FROM captures`;
    const file = Number(database.prepare(sql).run().lastInsertRowid);
    for (const { urlkey = "a", second = 0, type = "response", digest = "-" } of captures)
      insert.run(file, collection, urlkey, TIME + second, type, digest);
    database.exec(`${UPDATE_TIMES}, hash = sequence WHERE sequence = ${file}`);
    countNotes(database);
    return file;
  };
  const withdraw = (file: number): void =>
    deleteBlob(
      database,
      file,
      recordWithdrawal(database, 1, { collection: "1", hash: `${file}`, withdrawnAt: "" }, file),
    );
  return {
    database,
    add,
    withdraw,
    queries: catalogQueries(database, passedPerCall),
    [Symbol.dispose]: () => database.close(),
  };
}

test("totals equal the sums over all files, whenever the catalog was upgraded", async () => {
  const captures = fc.array(fc.record({ second: fc.nat(59), type: fc.constantFrom("response", "metadata") }));
  const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 3 }), captures, fc.nat(12)), { minLength: 5 });
  const sums = `SELECT '' || collection AS collection, count(*) AS files, sum(captures - notes) AS captures, sum(size) AS bytes,
    '' || min(first_time) AS firstTime, '' || max(last_time) AS lastTime FROM blobs GROUP BY 1`;
  const property = fc.property(steps, fc.nat(4), (all, upgradeAt) => {
    using catalog = earlierCatalog();
    for (const [at, [collection, rows, gone]] of all.entries()) {
      if (at >= upgradeAt) addLookups(catalog.database);
      catalog.add(collection, rows);
      catalog.withdraw(gone);
    }
    const totals = catalog.queries
      .totals()
      .map((one) => ({ ...one, firstTime: one.firstTime ?? null, lastTime: one.lastTime ?? null }));
    expect(totals).toEqual(catalog.database.prepare(sums).all());
  });
  await fc.assert(property, RUNS);
});

test("exactly the collections with a key in the ranges are candidates", async () => {
  const key = fc.stringMatching(/^[abc]{0,4}$/);
  const ranges = fc.array(fc.oneof(key.map(onlyKey), key.map(keysBeginning)), { maxLength: 4 });
  const property = fc.property(fc.array(fc.array(key, { maxLength: 4 })), ranges, (all, asked) => {
    using catalog = earlierCatalog();
    const collections = all.map(
      (keys, at) =>
        `${catalog.add(
          at + 1,
          keys.map((urlkey) => ({ urlkey })),
        )}`,
    );
    const isAsked = (one: string) => asked.some(({ keyFrom, keyTo }) => one >= keyFrom && one < keyTo);
    expect(catalog.queries.mayHaveKeys({ collections, ranges: asked })).toEqual(
      collections.filter((_name, at) => all[at]?.some(isAsked)),
    );
  });
  await fc.assert(property, RUNS);
});

test("a withdrawal makes no calls for unrelated collections", async () => {
  using catalog = earlierCatalog();
  addLookups(catalog.database);
  const names = Array.from({ length: 50 }, (_none, at) => `${catalog.add(at + 1, [{ urlkey: `k${at % 49}` }])}`);
  catalog.database.exec(`INSERT INTO former_files (collection, hash, successor) VALUES ('2', '1', 'x'), ('3', 'x', '1');
    INSERT INTO edits VALUES ('longer-version', '4/1', '"x"', '4', '', ''), ('longer-version', '5/x', '"1"', '5', '', '');
    UPDATE collections SET name = 'trash.6' WHERE id = 6; UPDATE blobs SET hash = '1' WHERE sequence = 6`);
  const calls: string[] = [];
  const read = async (name: keyof typeof catalog.queries, input: never) => {
    calls.push(name);
    return catalog.queries[name](input);
  };
  const index = { read } as unknown as CaptureIndex;
  const scopes = names.map((name) => ({ name, cutoff: undefined, exclude: [] }));
  expect(await otherFiles(index, { hash: "1", scopes })).toEqual({
    files: [{ collection: "50", hash: "50" }],
    isCut: false,
  });
  const others = otherCollections({ captures: index, withdrawnIn: () => [], holds: async () => true });
  expect(await others.holding("1", "1", scopes, new AbortController().signal)).toEqual(["2", "3", "4", "5", "6"]);
  expect(calls.length).toBeLessThan(10);
});

test.each([
  [1, 5],
  [3, 1],
  [25, 2],
])("revisits are found by any spelling of a digest, passing %d captures for %d a call", (passed, limit) => {
  using catalog = earlierCatalog(passed);
  addLookups(catalog.database);
  const bytes = digestOf("sha1", "a", "buffer").fill(0xfb, 0, 3);
  const encoded = (["hex", "base64", "base64url"] as const).map((as) => `SHA-1: ${bytes.toString(as)}`);
  const spellings = [...encoded, toBase32(bytes).toLowerCase(), "unknown:x"];
  const rows = [...spellings, "other"].flatMap((digest) => [{ digest }, { digest, type: "revisit" }]);
  for (const collection of [1, 2, 1]) for (const some of [rows, []]) catalog.add(collection, some);
  const found = (digests: readonly string[] | undefined, after?: RevisitCursor): string[] => {
    const { captures, next } = catalog.queries.revisits({ collection: "1", digests, after, limit });
    return [...captures.map(({ digest }) => digest), ...(next ? found(digests, next) : [])];
  };
  expect(found(spellings.map(digestKey))).toEqual([...spellings, ...spellings]);
  expect(found(undefined)).toEqual([...spellings, "other", ...spellings, "other"]);
});

test("the captures of a withdrawn file are found without reading those of other sites", () => {
  using catalog = earlierCatalog();
  const keysOf = (site: string) => Array.from({ length: 1_100 }, (_none, at) => `${site}${1_000 + at}`);
  const withdrawn = (site: string) => {
    const file = catalog.add(
      1,
      keysOf(site).map((urlkey) => ({ urlkey })),
    );
    catalog.withdraw(file);
    return `${file}`;
  };
  const before = withdrawn("a");
  addLookups(catalog.database);
  const [later, other] = [withdrawn("a"), withdrawn("b")];
  const pages = (hash: string, after?: FormerCursor): string[][] => {
    const { captures, next } = catalog.queries.formerCaptures({ hash, after });
    return [captures.map(({ urlkey }) => urlkey), ...(next ? pages(hash, next) : [])];
  };
  for (const hash of [before, later]) expect(pages(hash).flat()).toEqual(keysOf("a"));
  expect(pages(other)).toEqual([keysOf("b")]);
  const captures = [{ ...onlyKey("b2099"), timeFrom: `${TIME}`, timeTo: `${TIME}` }];
  expect(catalog.queries.filesThatMayHave({ collection: "1", hashes: [before, other, "x"], captures })).toEqual([
    other,
    "x",
  ]);
});

test("frequent queries read neither all files nor all withdrawals of a collection", () => {
  using catalog = earlierCatalog();
  const { database, queries } = catalog;
  addLookups(database);
  const prepare = database.prepare.bind(database);
  let plans = "";
  database.prepare = (sql) => {
    plans += JSON.stringify(prepare(`EXPLAIN QUERY PLAN ${sql}`).all());
    return prepare(sql);
  };
  for (const query of [queries.totals, queries.count, queries.bytes, queries.mayHaveFile]) query("1");
  for (const query of [queries.withdrawn, queries.sequenceOf]) query({ collection: "1", hash: "1" });
  queries.hasSize({ collection: "1", sizeBytes: 1 });
  queries.unfinishedAfter({ sequence: 0, limit: 1 });
  expect(plans).not.toMatch(/SCAN (b|blobs|w|withdrawn|former_files)\b|_by_collection|PRIMARY KEY \(rowid>/);
});

type Catalog = ReturnType<typeof earlierCatalog>;

/** @param beforeCall - gets the name of each query */
async function scanned({ queries }: Catalog, part: Partial<CaptureRange>, beforeCall: (name: string) => void) {
  const read = (async (name: "scan", input: never) => {
    beforeCall(name);
    return queries[name](input);
  }) as ScanSource["read"];
  const range = { keyFrom: "", keyTo: "z", timeFrom: undefined, timeTo: undefined, descending: false, ...part };
  const source: ScanSource = { read, batch: (input) => read("scan", input) };
  const lines: string[] = [];
  for await (const batch of scanRange(source, { collection: "1", range }, new AbortController().signal))
    lines.push(...batch.map(({ urlkey, timestamp, hash }) => `${urlkey} ${timestamp} ${hash}`));
  return lines;
}

test("a scan for a period finds the same captures in its files as in the index", async () => {
  const capture = fc.record({
    urlkey: fc.constantFrom("a", "b", "c", "d", "e", "f"),
    second: fc.oneof(fc.nat(9), fc.constant(-TIME)),
  });
  const files = fc.array(fc.tuple(fc.integer({ min: 1, max: 2 }), fc.array(capture, { maxLength: 4 })), {
    minLength: 6,
  });
  const time = fc.option(
    fc.nat(9).map((second) => String(TIME + second)),
    { nil: undefined },
  );
  const keys = { keyFrom: fc.constantFrom("", "b"), keyTo: fc.constantFrom("f", "z") };
  const ranges = fc.record({ ...keys, timeFrom: time, timeTo: time, descending: fc.boolean() });
  const calls = new Set<string>();
  const property = fc.property(files, fc.array(ranges, { minLength: 10 }), async (all, asked) => {
    using catalog = earlierCatalog(3);
    addLookups(catalog.database);
    for (const [collection, rows] of all) catalog.add(collection, rows);
    for (const { timeFrom, timeTo, ...range } of asked) {
      const isInPeriod = (line: string) =>
        line.slice(2, 16) >= (timeFrom ?? "") && line.slice(2, 16) <= (timeTo ?? ":");
      const expected = (await scanned(catalog, range, () => {})).filter(isInPeriod);
      expect(await scanned(catalog, { ...range, timeFrom, timeTo }, (name) => calls.add(name))).toEqual(expected);
    }
  });
  await fc.assert(property, RUNS);
  expect(calls).toContain("capturesOf");
});

const LATER = { timeFrom: String(TIME + 1), timeTo: String(TIME + 1) };
const laterOf = (keys: string): Capture[] => Array.from(keys, (urlkey) => ({ urlkey, second: 1 }));

function catalogWithEarlierCaptures(): Catalog {
  const catalog = earlierCatalog(10);
  addLookups(catalog.database);
  catalog.add(1, Array<Capture>(1_000).fill({}));
  return catalog;
}

test("a scan for a period does not pass the captures of other files", async () => {
  using catalog = catalogWithEarlierCaptures();
  catalog.add(1, laterOf("bc".repeat(15)));
  const calls: string[] = [];
  expect(await scanned(catalog, LATER, (name) => calls.push(name))).toHaveLength(30);
  expect(calls.filter((name) => name === "scan")).toHaveLength(4);
});

test("a scan for a period stays complete and in order when a file is replaced, and its ids are used again", async () => {
  using catalog = catalogWithEarlierCaptures();
  const file = catalog.add(1, laterOf("bc"));
  const found = await scanned(catalog, LATER, (name) => {
    if (name !== "capturesOf" || catalog.queries.lastSequence() !== file) return;
    catalog.withdraw(file);
    catalog.add(1, laterOf("cb"));
  });
  expect(found).toEqual(["b", "c"].map((key) => `${key} ${TIME + 1} ${file + 2}`));
});

test("a scan that ends early has read less than twice the captures that it needed", async () => {
  using catalog = catalogWithEarlierCaptures();
  let read = 0;
  const batch = async (input: ScanInput) => {
    read += input.limit;
    return catalog.queries.scan(input);
  };
  const range = { keyFrom: "a", keyTo: undefined, timeFrom: undefined, timeTo: undefined, descending: true };
  let found = 0;
  for await (const { length } of scanRange(
    { batch } as ScanSource,
    { collection: "1", range },
    new AbortController().signal,
  )) {
    found += length;
    if (found >= 200) break;
  }
  expect([found >= 200, read < 400]).toEqual([true, true]);
});
