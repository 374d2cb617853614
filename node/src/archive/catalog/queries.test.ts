/** Reading a range in batches of any size, in either direction, equals sorting and filtering all captures. */

import { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ATTACHMENTS } from "./attachments.ts";
import type { ScanPosition } from "./calls.ts";
import { FILE_COPIES } from "./file-copies.ts";
import { indexNotes } from "./notes.ts";
import { catalogQueries } from "./queries.ts";
import { RECORD_IDS, SETTLED } from "./record-ids.ts";
import { MIGRATIONS } from "./schema.ts";
import type { CaptureRange } from "./stored-capture.ts";

interface Row {
  readonly id: number;
  readonly urlkey: string;
  readonly timestamp: number;
}

const FIRST_TIME = 20_240_101_000_000;
const KEYS = ["org,a)/", "org,a)/1", "org,a)/2", "org,b)/", "org,b,sub)/"];
const time = fc.integer({ min: FIRST_TIME, max: FIRST_TIME + 5 });
const captures = fc.array(fc.record({ urlkey: fc.constantFrom(...KEYS), timestamp: time }), {
  maxLength: 40,
  size: "max",
});
const bound = fc.option(time.map(String), { nil: undefined });
const range: fc.Arbitrary<CaptureRange> = fc.record({
  keyFrom: fc.constantFrom(...KEYS),
  keyTo: fc.constantFrom(undefined, "org,a*", "org,b)/1", "org-"),
  timeFrom: bound,
  timeTo: bound,
  descending: fc.boolean(),
});

function catalogOf(rows: readonly Row[]): DatabaseSync {
  const database = new DatabaseSync(":memory:");
  for (const step of MIGRATIONS) database.exec(step);
  database.exec(FILE_COPIES);
  database.exec(`INSERT INTO collections VALUES (1, 'web'), (2, 'other');
    INSERT INTO blobs VALUES (1, 1, 'hash', NULL, 1, 'warc', 'gzip', 1, 1, '[]', NULL, '2026-01-01T00:00:00Z', 1, 100, 0, 0, NULL, NULL, NULL, NULL, NULL)`);
  const insert = database.prepare(
    `INSERT INTO captures (id, blob, collection, urlkey, timestamp, url, mime, digest, offset, length, skip, type)
     VALUES (?, 1, ?, ?, ?, '', 'text/html', '-', ?, 1, 0, 'response')`,
  );
  for (const { id, urlkey, timestamp } of rows) insert.run(id, 1, urlkey, timestamp, id);
  // In another collection: never part of a result.
  for (const urlkey of KEYS) insert.run(null, 2, urlkey, FIRST_TIME, 0);
  indexNotes(database);
  for (const addition of [ATTACHMENTS, RECORD_IDS, SETTLED]) database.exec(addition);
  database.exec("UPDATE blobs SET attached = 0");
  return database;
}

function wanted(rows: readonly Row[], { keyFrom, keyTo, timeFrom, timeTo, descending }: CaptureRange): number[] {
  const order = (a: Row, b: Row): number =>
    a.urlkey < b.urlkey ? -1 : a.urlkey > b.urlkey ? 1 : a.timestamp - b.timestamp || a.id - b.id;
  const found = rows
    .filter(({ urlkey }) => (keyTo === undefined ? urlkey === keyFrom : urlkey >= keyFrom && urlkey < keyTo))
    .filter(({ timestamp }) => timestamp >= Number(timeFrom ?? 0) && timestamp <= Number(timeTo ?? Infinity))
    .toSorted(order)
    .map(({ id }) => id);
  return descending ? found.reverse() : found;
}

test("the batches of a range add up to the whole range", async () => {
  const limits = fc.record({ limit: fc.integer({ min: 1, max: 7 }), passed: fc.integer({ min: 1, max: 9 }) });
  await fc.assert(
    fc.property(captures, range, limits, (made, query, { limit, passed }) => {
      const rows = made.map((row, at) => ({ ...row, id: at + 1 }));
      using database = catalogOf(rows);
      const queries = catalogQueries(database, passed);
      const found: number[] = [];
      let after: ScanPosition | undefined;
      do {
        const batch = queries.scan({ collection: "web", range: query, after, limit });
        expect(batch.captures.length).toBeLessThanOrEqual(limit);
        // The offset is the row's id here.
        found.push(...batch.captures.map(({ place }) => place.offset));
        after = batch.next;
      } while (after !== undefined);
      expect(found).toEqual(wanted(rows, query));
    }),
    { numRuns: 150 },
  );
});

test("queries for some files read no others, however many there are", () => {
  using database = catalogOf([]);
  const queries = catalogQueries(database);
  const prepare = database.prepare.bind(database);
  const plans: string[] = [];
  database.prepare = (sql) => {
    plans.push(
      ...prepare(`EXPLAIN QUERY PLAN ${sql}`)
        .all()
        .map(({ detail }) => String(detail)),
    );
    return prepare(sql);
  };
  const query = { collection: "web", hashes: ["hash", "none"] };
  expect(queries.heldOf(query)).toEqual(["hash"]);
  expect(queries.withdrawnOf(query)).toEqual([]);
  expect(queries.filesOf(query.hashes)).toMatchObject([{ collection: "web", hash: "hash" }]);
  const searches = plans.filter((detail) => /^SEARCH [bw] /.test(detail));
  expect(searches).toHaveLength(4);
  for (const search of searches) expect(search).toContain("hash=?");
});

test.each([
  ["a range of keys", { keyTo: "org,z", descending: false }],
  ["a range of keys, last first", { keyTo: "org,z", descending: true }],
  ["one key", { keyTo: undefined, descending: false }],
  ["one key, last first", { keyTo: undefined, descending: true }],
])("resuming in %s starts at the cursor, not at the beginning of the range", (_name, part) => {
  using database = catalogOf([]);
  const query: string[] = [];
  const prepare = database.prepare.bind(database);
  database.prepare = (sql: string) => {
    query.push(sql);
    return prepare(sql);
  };
  const after = { urlkey: "org,a)/", timestamp: FIRST_TIME, id: 1 };
  const read: CaptureRange = { keyFrom: "org,a)/", timeFrom: undefined, timeTo: undefined, ...part };
  catalogQueries(database).scan({ collection: "web", range: read, after, limit: 10 });
  const plan = prepare(`EXPLAIN QUERY PLAN ${query.at(-1)}`).all() as { detail: string }[];
  const used = part.keyTo === undefined ? /urlkey=\? AND timestamp[<>]\?/ : /\(urlkey,timestamp\)[<>]\(\?,\?\)/;
  expect(plan[0]?.detail).toMatch(used);
});

test("each key of a call gets its own first times", async () => {
  await fc.assert(
    fc.property(captures, fc.integer({ min: 1, max: 7 }), (made, limit) => {
      using database = catalogOf(made.map((row, at) => ({ ...row, id: at + 1 })));
      const keys = [
        ["org,absent)/", -1],
        ...made.map((row, at) => [row.urlkey, row.timestamp - (at % 2)] as const),
      ] as const;
      const expected = keys.map(([urlkey, after]) => {
        const times = made.flatMap((row) => (row.urlkey === urlkey && row.timestamp > after ? row.timestamp : []));
        return [...new Set(times)].sort((a, b) => a - b).slice(0, limit);
      });
      expect(catalogQueries(database).captureTimes({ collection: "web", keys, limit })).toEqual(expected);
    }),
  );
});

test("the pages of the times of a key add up to one time for each capture", async () => {
  await fc.assert(
    fc.property(captures, fc.integer({ min: 1, max: 7 }), (made, limit) => {
      using database = catalogOf(made.map((row, at) => ({ ...row, id: at + 1 })));
      const { allTimes } = catalogQueries(database);
      const urlkey = "org,a)/";
      const found: number[] = [];
      for (let length = limit; length >= limit;) {
        const page = allTimes({ collection: "web", urlkey, after: found.at(-1) ?? -1, limit });
        found.push(...page);
        length = page.length;
      }
      expect(found).toEqual(made.flatMap((row) => (row.urlkey === urlkey ? row.timestamp : [])).sort((a, b) => a - b));
    }),
  );
});
