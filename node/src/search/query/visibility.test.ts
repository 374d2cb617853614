import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { hiddenKeys } from "../../../../test/testkit/search/hidden-keys.ts";
import { hiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { CaptureYears } from "./capture-years.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { IndexQuery } from "./index-query.ts";
import { ExcludedPages, Visibility } from "./visibility.ts";

const LOOK_UPS = 10_000;
const OLD = 20200101000000;
const ASKED = 20220101000000;
const NEW = 20240101000000;

test("beyond 10,000 look-ups a document counts as hidden and undecided, never as visible", () => {
  const docs = LOOK_UPS + 50;
  const database = new DatabaseSync(":memory:");
  database.exec("CREATE TABLE pages (id INTEGER PRIMARY KEY, collection TEXT, urlkey TEXT)");
  database.exec(
    "CREATE TABLE sightings (page INTEGER, timestamp INTEGER, doc INTEGER, PRIMARY KEY (page, timestamp, doc))",
  );
  const add = database.prepare("INSERT INTO sightings VALUES (?, ?, ?)");
  database.exec("BEGIN");
  // Each was captured before and after the requested period, so only a look-up finds the newest capture in it.
  for (let doc = 1; doc <= docs; doc += 1) for (const time of [OLD, NEW]) add.run(doc, time, doc);
  database.exec("COMMIT");
  const columns = {
    maxPage: docs,
    page: Uint32Array.from({ length: docs + 1 }, (_none, doc) => doc),
    firstOf: () => OLD,
    lastOf: () => NEW,
    years: new CaptureYears(),
  };
  const query: IndexQuery = {
    groups: [],
    excluded: [],
    filters: [],
    excludedFilters: [],
    from: undefined,
    to: ASKED,
    scopes: [{ name: "web", cutoff: undefined }],
  };
  const visibility = new Visibility(database, columns as unknown as DocColumns, query);
  const seen = Array.from({ length: docs }, (_none, index) => visibility.newest(index + 1));
  expect(seen.slice(0, LOOK_UPS).every((time) => time === OLD)).toBe(true);
  expect(seen.slice(LOOK_UPS)).toEqual(Array.from({ length: 50 }, () => 0));
  expect(visibility.undecided).toBe(50);
  // Look-ups are cached.
  expect(visibility.newest(1)).toBe(OLD);
  database.close();
});

test("form responses are hidden together with the URL that the form was sent to", () => {
  using database = new DatabaseSync(":memory:");
  database.exec(`CREATE TABLE pages (id INTEGER PRIMARY KEY, collection TEXT, urlkey TEXT);
    CREATE TABLE docs (page INTEGER, url TEXT);
    INSERT INTO pages VALUES (1, 'web', 'org,example)/list?id=7'), (2, 'web', 'org,example)/list?__wb_method=post&a=1&id=7'),
      (3, 'web', 'org,example)/list?__wb_method=post&a=1&id=8'), (4, 'web', 'org,example)/list');
    INSERT INTO docs VALUES (1, 'http://example.org/list?id=7'), (2, 'http://example.org/list?id=7'),
      (3, 'http://example.org/list?id=8'), (4, 'http://example.org/list')`);
  const hidden = (scope: { readonly exclude?: readonly string[]; readonly address?: string }) => {
    const withdrawn = scope.address === undefined ? [] : hiddenCaptures({ address: scope.address });
    const rules = { name: "web", cutoff: undefined, hidden: [...hiddenKeys(...(scope.exclude ?? [])), ...withdrawn] };
    return [...(new ExcludedPages(database, { maxPage: 4 }).of([rules])?.pages ?? [])];
  };
  expect(hidden({ address: "example.org/list?id=7" })).toEqual([0, 1, 1, 0, 0]);
  expect(hidden({ exclude: ["org,example)/list?id="] })).toEqual([0, 1, 1, 1, 0]);
});
