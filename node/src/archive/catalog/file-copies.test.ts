import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { storeEdit } from "./edits.ts";
import { COMPARED_FILE, FILE_COPIES, fileCopyReads } from "./file-copies.ts";
import { MIGRATIONS } from "./schema.ts";

const [ORIGINAL, COPY] = ["a".repeat(64), "b".repeat(64)];
const [EARLY, LATE] = ["2020-01-01T00:00:00Z", "2027-01-01T00:00:00Z"];

function catalog() {
  const database = new DatabaseSync(":memory:");
  for (const step of MIGRATIONS) database.exec(step);
  database.exec("INSERT INTO collections VALUES (1, 'web'), (2, 'other')");
  const add = (hash: string, records: number, receivedAt: string, collection = 1): void =>
    void database
      .prepare(`INSERT INTO blobs (collection, hash, size, format, compression, records, captures, damaged, received_at,
        first_id, last_id) VALUES (?, ?, 1, 'warc', 'gzip', ?, 0, '[]', ?, 1, 0)`)
      .run(collection, hash, records, receivedAt);
  const edit = { kind: COMPARED_FILE, key: `web/${ORIGINAL}`, collection: "web", author: "", editedAt: LATE };
  return {
    add,
    upgrade: () => database.exec(FILE_COPIES),
    remove: (hash: string) => database.prepare("DELETE FROM blobs WHERE hash = ?").run(hash),
    note: (added: readonly string[] = []) =>
      storeEdit(database, {
        ...edit,
        value: { copy: { hash: COPY, receivedAt: LATE, arrival: { heldSince: EARLY }, added } },
      }),
    forget: () => storeEdit(database, { ...edit, value: null }),
    age: (more = {}) => fileCopyReads(database).fileAges({ collection: "web", hashes: [COPY], ...more })[0],
    [Symbol.dispose]: () => database.close(),
  };
}

test.for(["tocn", "tnoc", "tcno", "ocnt", "ntco"])("a copy repeats its original in the order %s", (order) => {
  using files = catalog();
  const steps: Record<string, () => void> = {
    t: files.upgrade,
    o: () => files.add(ORIGINAL, 3, EARLY),
    c: () => files.add(COPY, 2, LATE),
    n: () => files.note(),
  };
  for (const step of order) steps[step]?.();
  expect(files.age()).toMatchObject({ isRepeated: true, heldSince: EARLY });
  files.add(COPY, 2, LATE, 2);
  expect(files.age({ collection: "other" })).toMatchObject({ isRepeated: false, heldSince: LATE });
  files.remove(ORIGINAL);
  expect(files.age()).toMatchObject({ isRepeated: false, heldSince: EARLY });
  files.forget();
  expect(files.age()).toMatchObject({ heldSince: LATE });
});

test("a file with records of its own is listed, and only its other records keep their date", () => {
  using files = catalog();
  files.upgrade();
  files.add(ORIGINAL, 3, EARLY);
  files.add(COPY, 2, LATE);
  files.note(["70 0"]);
  expect(files.age()).toMatchObject({ isRepeated: false, heldSince: LATE });
  expect(["0 0", "70 0"].map((place) => files.age({ place })?.heldSince)).toEqual([EARLY, LATE]);
});
