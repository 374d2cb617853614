import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { appendRequest } from "../captures/post-append.ts";
import { surt } from "../captures/surt.ts";
import { hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { isVisible } from "./access.ts";
import { ATTACHMENTS, storeAttachments } from "./attachments.ts";
import { filesWithCaptures } from "./files-with-captures.ts";
import { catalogQueries } from "./queries.ts";
import { RECORD_IDS, SETTLED } from "./record-ids.ts";
import { MIGRATIONS } from "./schema.ts";
import { extendTakedownIndex, TAKEDOWN_INDEX, takedownReads } from "./takedown-index.ts";

const TIME = 20_240_101_000_000;

/** A catalog with a file for each capture. */
function catalogOf(captures: Readonly<Record<string, { readonly url: string; readonly form?: string }>>): DatabaseSync {
  const database = new DatabaseSync(":memory:");
  for (const step of MIGRATIONS) database.exec(step);
  for (const addition of [ATTACHMENTS, RECORD_IDS, SETTLED]) database.exec(addition);
  database.exec(TAKEDOWN_INDEX);
  database.exec("INSERT INTO collections VALUES (1, 'web')");
  const file = database.prepare(
    `INSERT INTO blobs (sequence, collection, hash, size, format, compression, records, captures, damaged, received_at,
       first_id, last_id) VALUES (?1, 1, ?2, 1, 'warc', 'gzip', 1, 1, '[]', '', ?1, ?1)`,
  );
  const capture = database.prepare(
    `INSERT INTO captures (id, blob, collection, urlkey, timestamp, url, mime, digest, offset, length, skip, type, method)
     VALUES (?1, ?1, 1, ?2, ${TIME}, ?3, 'text/html', '-', 0, 1, 0, 'response', ?4)`,
  );
  for (const [at, [hash, { url, form }]] of Object.entries(captures).entries()) {
    const http = { method: "POST", headers: [["content-type", "application/x-www-form-urlencoded"]] } as never;
    const sent = form === undefined ? undefined : appendRequest(url, http, Buffer.from(form));
    file.run(at + 1, hash);
    capture.run(at + 1, surt(sent?.url ?? url), url, sent?.method ?? null);
  }
  return database;
}

test("files with records derived from a withdrawn page, or with responses to its forms, count as having captures of it", () => {
  const page = "http://example.org/people?name=ann";
  using database = catalogOf({
    page: { url: page },
    text: { url: `urn:text:${page}` },
    picture: { url: "urn:view:https://www.example.org/people?name=ann" },
    screenshot: { url: `screenshot:${page}` },
    form: { url: page, form: "a=1&z=2" },
    "other-page": { url: "http://example.org/people?name=bob" },
    "other-text": { url: "urn:text:http://example.org/people?name=bob" },
    "other-form": { url: "http://example.org/people?name=bob", form: "a=1" },
  });
  const hashes = ["page", "text", "picture", "screenshot", "form", "other-page", "other-text", "other-form", "unknown"];
  const found = (from: string) =>
    filesWithCaptures(database, { collection: "web", hashes, captures: hiddenCaptures({ address: page, from }) });
  expect(found("2024")).toEqual(["page", "text", "picture", "screenshot", "form"]);
  expect(found("2025")).toEqual([]);
});

test("a record that may be attached is hidden with any page until its file is read, and then only with its own", () => {
  const [ann, bob] = ["http://example.org/ann", "http://example.org/bob"];
  using database = catalogOf({ shot: { url: "file:///screenshot.png" }, lookup: { url: "dns:example.org" } });
  const hiddenWith = (address: string) => {
    const captures = hiddenCaptures({ address });
    const scope = { name: "web", cutoff: undefined, hidings: [hidingOf(captures)] };
    const rows = [1, 2].flatMap((sequence) => catalogQueries(database).blobCaptures({ sequence, skip: 0, limit: 1 }));
    const files = filesWithCaptures(database, { collection: "web", hashes: ["shot", "lookup"], captures });
    expect(rows.filter((row) => !isVisible(scope, row)).map(({ hash }) => hash)).toEqual(files);
    return files;
  };
  expect([ann, bob].map(hiddenWith)).toEqual([["shot"], ["shot"]]);
  const pages = [{ urlkey: surt(`${ann}?fbclid=1`), timestamp: String(TIME) }];
  storeAttachments(database, { sequence: 1, records: [{ offset: 0, skip: 0, pages }] });
  expect([ann, bob].map(hiddenWith)).toEqual([["shot"], []]);
  const ranges = hiddenCaptures({ address: ann });
  expect(catalogQueries(database).attachedRanges({ collection: "web", ranges })).toMatchObject([
    { keyFrom: "file:/screenshot.png", timeFrom: String(TIME), timeTo: String(TIME) },
  ]);
});

test("a file of which nothing could be read does not count as having every page", () => {
  using database = catalogOf({ broken: { url: "http://example.org/" } });
  database.exec("DELETE FROM captures; UPDATE blobs SET captures = 0, reason = 'too much memory'");
  const captures = hiddenCaptures({ address: "http://example.org/ann" });
  expect(filesWithCaptures(database, { collection: "web", hashes: ["broken"], captures })).toEqual([]);
});

test("the takedown index changes no result, however far it has come", () => {
  const pages = [
    "http://example.org/ann",
    "http://example.org/ann?id=1",
    "http://example.org/bob",
    "http://other.org/",
  ];
  const tracked = pages.map((page) => `${page}${page.includes("?") ? "&" : "?"}utm_source=mail`);
  const captures = [...pages, ...tracked].flatMap((url) => [{ url }, { url: `urn:text:${url}` }, { url, form: "a=1" }]);
  using database = catalogOf(Object.fromEntries(captures.map((capture, at) => [`file-${at}`, capture])));
  const hashes = captures.map((_capture, at) => `file-${at}`);
  const unrelated = Array.from({ length: 40 }, (_none, at) =>
    hiddenCaptures({ address: `http://third.org/${at}` }),
  ).flat();
  const hidden = [...pages, "http://example.org/a*", "http://example.org/*"]
    .map((address) => hiddenCaptures({ address }))
    .flatMap((ranges) => [ranges, [...ranges, ...unrelated]]);
  const found = () =>
    hidden.map((ranges) => filesWithCaptures(database, { collection: "web", hashes, captures: ranges }));
  const expected = found();
  expect(expected.every((files) => files.length >= 6 && files.length < hashes.length)).toBe(true);
  while (extendTakedownIndex(database, 20)) expect(found()).toEqual(expected);
  expect(takedownReads(database).takedownPosition().file).toBeGreaterThan(20);
});
