/** A search thread has the same attributes as the rows, whichever blocks are stored and however far it was behind. */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { DocColumns } from "../query/doc-columns.ts";
import { AttributeReader } from "./attribute-blocks.ts";
import { IndexWriter } from "./index-writer.ts";
import { BLOCK_DOCS, openWriter } from "./schema.ts";

const ROWS = `SELECT d.id, page, host, collection, class, first, last, tie, coalesce(arrival, d.id) AS arrival,
    (SELECT json_group_array(DISTINCT timestamp / 10000000000 ORDER BY timestamp) FROM sightings s WHERE s.doc = d.id) AS years,
    (SELECT min(blob) FROM sightings s WHERE s.doc = d.id) AS file,
    (SELECT count(*) = 1 FROM docs o WHERE o.page = d.page) AS isOnly
  FROM docs d JOIN pages p ON p.id = page LEFT JOIN arrivals ON doc = d.id ORDER BY d.id`;

function expectRows(database: DatabaseSync, columns = new DocColumns()): DocColumns {
  columns.refresh(database);
  const ids = [...columns.page.keys()].filter((id) => columns.page[id] !== 0);
  const loaded = ids.map((id) => ({
    id,
    page: columns.page[id],
    host: columns.hosts.value(columns.host[id] ?? 0),
    collection: columns.collections.value(columns.kindOf(id).collection),
    class: columns.kindOf(id).class,
    first: columns.firstOf(id),
    last: columns.years.lastUntil(id, columns.lastOf(id)) ?? columns.lastOf(id),
    tie: columns.tie[id],
    arrival: columns.arrivals.of(id),
    file: columns.arrivals.fileOf(id),
    years: JSON.stringify(columns.yearSets.years[columns.kindOf(id).yearSet]),
    isOnly: Number(columns.hasOneText(columns.page[id] ?? 0)),
  }));
  expect(loaded).toEqual(database.prepare(ROWS).all());
  expect([columns.count, columns.kinds.reduce((sum, { count }) => sum + count, 0)]).toEqual([ids.length, ids.length]);
  return columns;
}

/** The files 1 to 4 have a block each. Block 0 is empty, and the last one is open. */
function packedIndex(database: DatabaseSync, pages = 2) {
  const writer = new IndexWriter(database);
  const add = (sequence: number, site: number, timestamp: string, digest = "a"): void => {
    const entries = Array.from({ length: pages }, (_none, page) => ({
      ...pageEntry(`https://site${site}.example/${page}`, { body: "", timestamp }),
      digest,
    }));
    writer.commit({ sequence, hash: String(sequence), collection: `c${site % 2}` }, entries);
  };
  database.exec("INSERT INTO sqlite_sequence VALUES ('docs', 0)");
  for (const site of [1, 2, 3, 4]) {
    database.exec(`UPDATE sqlite_sequence SET seq = ${site * BLOCK_DOCS - 1} WHERE name = 'docs'`);
    add(site, site, site === 3 ? "99999999999999" : "20201231235959");
  }
  add(5, 1, "20220101000000");
  database.exec(`INSERT INTO arrivals VALUES (${BLOCK_DOCS}, 7)`);
  writer.packAttributes();
  const withdraw = (blob: number): void => {
    while (!writer.remove({ sequence: blob, blob }));
    while (writer.purgeWithdrawn() === undefined);
  };
  const stored = () =>
    database
      .prepare("SELECT block FROM attribute_blocks")
      .all()
      .map((row) => row["block"]);
  return { writer, add, withdraw, stored };
}

test("stored blocks are read instead of rows, unless they are damaged or an earlier program wrote the index", () => {
  using database = openWriter(":memory:");
  expect(packedIndex(database).stored()).toEqual([0, 1, 2, 3]);
  expectRows(database);
  database.exec("UPDATE docs SET host = 'from-row'");
  const columns = new DocColumns();
  columns.refresh(database);
  expect(columns.hosts.values).toEqual(["site1.example", "site2.example", "site3.example", "from-row"]);
  database.exec("UPDATE attribute_blocks SET numbers = zeroblob(length(numbers))");
  expectRows(database);
  database.exec("DROP TABLE attribute_blocks; DROP TABLE changed_docs");
  expectRows(database);
});

test.each([true, false])("threads see further captures and withdrawals; packed again: %s", (isPacked) => {
  using database = openWriter(":memory:");
  const { writer, add, withdraw, stored } = packedIndex(database);
  const [following, behind] = [expectRows(database), expectRows(database)];
  const changes = [
    () => add(6, 1, "20180101000000"),
    () => withdraw(5),
    () => add(7, 2, "20230101000000", "b"),
    () => withdraw(2),
    () => withdraw(4),
    () => withdraw(7),
  ];
  for (const change of changes) {
    change();
    if (isPacked) writer.packAttributes();
    expectRows(database, following);
    expectRows(database);
  }
  expect(stored()).toEqual(isPacked ? [0, 1, 2, 3] : [0, 1, 3]);
  expect(database.prepare("SELECT 1 FROM attribute_blocks WHERE instr(names, 'site2')").all()).toEqual([]);
  // As by a program that knows no blocks, after many changes.
  database.exec(`UPDATE docs SET class = 'error', rev = 1000000 WHERE id = ${3 * BLOCK_DOCS}`);
  expectRows(database, behind);
});

test("a block with many changed documents is packed again", () => {
  using database = openWriter(":memory:");
  const { writer, add, stored } = packedIndex(database, 260);
  add(6, 2, "20240101000000");
  expect([stored(), database.prepare("SELECT doc FROM changed_docs").all()]).toEqual([[0, 1, 3], []]);
  writer.packAttributes();
  expect(stored()).toEqual([0, 1, 2, 3]);
});

test("changed documents are merged into their block, without reading the rows of the others", () => {
  using database = openWriter(":memory:");
  const { writer } = packedIndex(database, 60);
  const [following, changed] = [expectRows(database), database.prepare("SELECT doc FROM changed_docs")];
  const revisit = (sequence: number, from: number, count: number): void => {
    const entries = Array.from({ length: count }, (_none, at) => ({
      ...pageEntry(`https://site1.example/${from + at}`, { body: "", timestamp: "20240101000000" }),
      digest: "a",
    }));
    writer.commit({ sequence, hash: String(sequence), collection: "c1" }, entries);
    writer.packAttributes();
  };
  revisit(6, 5, 10);
  expect(changed.all()).toHaveLength(10);
  const setHost = (host: string) => database.prepare("UPDATE docs SET host = ? WHERE id = ?").run(host, BLOCK_DOCS);
  setHost("from-row");
  revisit(7, 20, 30);
  setHost("site1.example");
  expect(changed.all()).toEqual([]);
  expectRows(database, following);
  expectRows(database);
  const reader = new AttributeReader(database);
  expect(reader.update(1, 0).whole).toEqual(reader.fromRows(1));
});

test("a thread keeps nothing of removed documents once many ids are unused", () => {
  using database = openWriter(":memory:");
  const { add, withdraw } = packedIndex(database);
  const columns = expectRows(database);
  const removed = 2 * BLOCK_DOCS;
  expect(columns.tie[removed]).not.toBe(0);
  withdraw(2);
  database.exec(`UPDATE sqlite_sequence SET seq = ${9 * BLOCK_DOCS} WHERE name = 'docs'`);
  add(6, 6, "20240101000000");
  expectRows(database, columns);
  expect([columns.tie[removed], columns.usedRanges.map(([from]) => from / BLOCK_DOCS)]).toEqual([0, [1, 3, 4, 9]]);
});

test("the blocks of a released program are read, although they lack the files", () => {
  using database = openWriter(":memory:");
  packedIndex(database);
  const row = database.prepare("SELECT names, numbers, spans FROM attribute_blocks WHERE block = 2").get() ?? {};
  const names = String(row["names"]).replace(',"fields":10', "").replace("site2", "stored");
  const numbers = (row["numbers"] as Uint8Array).filter((_byte, at) => at % 40 < 36);
  database
    .prepare("UPDATE attribute_blocks SET names = :names, numbers = :numbers, checksum = :checksum WHERE block = 2")
    .run({ names, numbers, checksum: crc32(names) ^ crc32(numbers) ^ crc32(row["spans"] as Uint8Array) });
  const columns = new DocColumns();
  columns.refresh(database);
  const docs = [2 * BLOCK_DOCS, 2 * BLOCK_DOCS + 1];
  const loaded = docs.map((doc) => [columns.hosts.value(columns.host[doc] ?? 0), columns.arrivals.fileOf(doc)]);
  expect(loaded).toEqual(docs.map(() => ["stored.example", 0]));
});
