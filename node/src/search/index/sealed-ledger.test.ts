/** A ledger keeps its meaning under the file numbers of another catalog. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { Journal } from "../../archive/catalog/journal.ts";
import { MIGRATIONS } from "../../archive/catalog/schema.ts";
import { followJournal } from "../../archive/history/history-table.ts";
import { openForWriting } from "../../archive/storage/database.ts";
import { Ledger } from "./ledger.ts";
import { renewalStateIn, storeRenewalState } from "./renewal-state.ts";
import { openWriter } from "./schema.ts";
import { Scrubber } from "./scrubber.ts";
import { adoptLedger, checkLedger, sealLedger } from "./sealed-ledger.ts";

const OUTBOX = { encode: () => Buffer.from("{}"), onFlush: () => {} };
const FORMER = ["both", "twin", "gone", "reread", "revisit", "failed", "begun", "unlisted"];
/** It has read one file again, with other captures. */
const OWN = ["begun", "twin", "both", "unlisted", "revisit", "new", "failed", "reread"];

const blobIn = (names: readonly string[], hash: string) => ({
  sequence: names.indexOf(hash) + 1,
  hash,
  collection: "web",
});
const page = (name: string) => pageEntry(`https://${name}.example/`, { body: name });

function writeCatalog(file: string, names: readonly string[]): string {
  using database = openForWriting(file, MIGRATIONS);
  const journal = new Journal(`${file}.ndjson`);
  followJournal(database, journal, 0);
  journal.close();
  database.exec("INSERT INTO collections VALUES (1, 'web')");
  const add =
    database.prepare(`INSERT INTO blobs(collection, hash, size, format, compression, records, captures, damaged,
    received_at, first_id, last_id) VALUES (1, :hash, 1, 'warc', 'gzip', 1, :captures, '[]', '2026-01-01T00:00:00Z', 0, 0)`);
  for (const hash of names) add.run({ hash, captures: names === OWN && hash === "reread" ? 3 : 2 });
  return file;
}

function writeFormerLedger(file: string): void {
  using ledger = new Ledger(file, "former", OUTBOX);
  const { writer } = ledger;
  const blob = (name: string) => blobIn(FORMER, name);
  writer.list(FORMER.slice(0, -1).map(blob));
  const contents = {
    both: [page("both")],
    twin: [page("both"), page("twin")],
    gone: [page("gone")],
    reread: [page("reread")],
    revisit: [{ ...page("later"), bringsText: false, document: undefined }],
  };
  for (const [name, entries] of Object.entries(contents)) {
    writer.add(blob(name), entries);
    writer.finish(blob(name), entries.length);
  }
  writer.flush();
  writer.fail(blob("failed"), "unreadable", "1");
  ledger.acknowledge([...ledger.changes(100)]);
  ledger.published = { sequence: 6, withdrawn: 0 };
  writer.add(blob("begun"), [page("begun")]);
  writer.backlog.advance(blob("begun").sequence, 1);
  writer.flush();
}

/** For each change that OpenSearch has yet to get: the files of the document, or its id if it is removed. */
function exported(ledger: Ledger): readonly unknown[] {
  const changes = [...ledger.changes(100)];
  ledger.acknowledge(changes);
  return changes.map(({ doc, document }) => document?.sightings.map(({ file }) => file) ?? doc);
}

test("an adopted ledger continues with the files that wait, and removes those that the catalog lacks", async () => {
  await using dir = await tempDir("ledger");
  const file = join(dir.path, "opensearch.db");
  writeFormerLedger(file);
  {
    using database = openWriter(file);
    const state = renewalStateIn(database);
    if (state !== undefined) storeRenewalState(database, { ...state, done: 1, last: 5 });
    new Scrubber(database).step(OWN.length, () => 0);
  }
  const former = { file, catalog: writeCatalog(join(dir.path, "former.db"), FORMER) };
  const first = sealLedger(former);
  expect([first.hasBacklog, sealLedger(former)]).toEqual([true, first]);
  new Ledger(file, "former", OUTBOX)[Symbol.dispose]();
  expect(sealLedger(former).id).not.toBe(first.id);
  expect(checkLedger(file)).toMatchObject({ epoch: first.epoch, totals: { documents: 4 }, pending: [5] });

  adoptLedger({ file, catalog: writeCatalog(join(dir.path, "own.db"), OWN), source: "own", writer: "second" });
  using ledger = new Ledger(file, "own", OUTBOX);
  const { writer } = ledger;
  const blob = (name: string) => blobIn(OWN, name);
  expect(ledger.identity).toEqual({ source: "own", generation: first.generation, writer: "second" });
  const firstFiles = () => [...ledger.changes(100)].flatMap(({ document }) => document?.firstFile ?? []);
  expect(firstFiles()).toEqual([blobIn(FORMER, "begun").sequence]);
  expect(exported(ledger)).toEqual([["begun"], 3, 4]);
  const waiting = OWN.flatMap((name) => writer.backlog.get(blob(name).sequence)?.ordinal ?? "done");
  expect(waiting).toEqual([1, "done", "done", 0, "done", 0, "done", 0]);
  expect([writer.backlog.listed, ledger.published.sequence]).toEqual([OWN.length, 0]);
  expect(writer.setAside(10)).toMatchObject([{ sequence: blob("failed").sequence, hash: "failed" }]);
  expect(writer.scrubber.isDone(writer.withdrawn)).toBe(false);
  expect(writer.renewal.next()).toBe(blob("twin").sequence);

  writer.commit(blob("new"), [page("later")]);
  // Feeds show it before all pages of the former primary, although its file has a lower number than some of these had.
  expect(firstFiles()[0]).toBeGreaterThan(FORMER.length);
  expect(exported(ledger)).toEqual([["revisit", "new"]]);
  writer.remove({ sequence: 9, blob: blob("both").sequence });
  expect(exported(ledger)).toEqual([["twin"]]);
  writer.remove({ sequence: 10, blob: blob("twin").sequence });
  expect(exported(ledger)).toEqual([1, 2]);
});

test("a damaged ledger is refused, and so is one of an unknown version", async () => {
  await using dir = await tempDir("ledger");
  const [file, damaged] = [join(dir.path, "opensearch.db"), join(dir.path, "damaged.db")];
  writeFormerLedger(file);
  const bytes = readFileSync(file);
  const start = Math.floor(bytes.indexOf("https://both.example/") / 4_096) * 4_096;
  writeFileSync(damaged, bytes.fill(0, start, start + 4_096));
  expect(() => checkLedger(damaged)).toThrow("it is damaged");
  {
    using database = openWriter(file);
    database.exec("UPDATE meta SET value = '99' WHERE key = 'version'");
  }
  expect(() => checkLedger(file)).toThrow("another version has written it");
});
