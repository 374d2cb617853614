import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { type ClassifiedFields, classOf, IS_NOTE, type RecordClass } from "./record-class.ts";

const PAGE = { type: "response", url: "https://example.org/a", mime: "text/html", status: 200 };

test.each<[Partial<ClassifiedFields>, RecordClass]>([
  [{ mime: "TEXT/HTML" }, "page"],
  [{ mime: "application/pdf", status: 206 }, "page"],
  [{ type: "resource", url: "ftp://example.org/a", mime: "text/plain", status: undefined }, "page"],
  [{ url: "https://example.org/about/robots.txt" }, "page"],
  [{ url: "https://example.org/robots.txt" }, "resource"],
  [{ mime: "image/svg+xml" }, "resource"],
  [{ mime: "application/json" }, "resource"],
  [{ mime: "text/xml" }, "resource"],
  [{ status: 204 }, "resource"],
  [{ type: "revisit", mime: "warc/revisit", status: 304 }, "resource"],
  [{ type: "metadata", url: "metadata://gnu.org/wget.log", mime: "text/plain" }, "resource"],
  [{ status: 301 }, "error"],
  [{ status: 304 }, "error"],
  [{ mime: "image/png", status: 404 }, "error"],
  [{ type: "metadata", mime: "text/anvl", status: undefined }, "note"],
  [{ type: "metadata", url: "HTTP://example.org/" }, "note"],
])("a page with %j has the class %s", (change, expected) => {
  const record = { ...PAGE, ...change };
  expect(classOf(record)).toBe(expected);
  using database = new DatabaseSync(":memory:");
  const notes = database.prepare(`SELECT 1 FROM (SELECT ? AS type, ? AS url) WHERE ${IS_NOTE}`);
  expect(notes.get(record.type, record.url) !== undefined).toBe(expected === "note");
});
