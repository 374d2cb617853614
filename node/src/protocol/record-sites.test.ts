import Value from "typebox/value";
import { expect, test } from "vitest";
import { RecordSitesSchema, recordSiteNotes, wireSites } from "./record-sites.ts";

const HOST = { host: "town.example", creator: "Town", subjects: ["Politics"] };
const CLUB = { host: "town.example", path: "/club/", unlisted: true };

test("only public fields travel, and released mirrors see no prefix", () => {
  const notes = [HOST, CLUB].map((note) => ({ collection: "town", ...note, privateNote: "call Ada" }));
  expect(wireSites(notes, "town")).toEqual({ sites: [HOST], more_sites: [CLUB] });
  expect(wireSites(notes, "other")).toEqual({});
});

test("a mirror drops unknown members, repetitions and paths that it cannot read", () => {
  const record = { sites: [{ ...HOST, frequency: "daily" }], more_sites: [CLUB, CLUB, { ...CLUB, path: "/A/../" }] };
  expect(recordSiteNotes(record, "copy")).toEqual([HOST, CLUB].map((note) => ({ collection: "copy", ...note })));
});

test.each([1, 2_000])("with descriptions of %i characters, what does not fit is counted", (length) => {
  const many = Array.from({ length: 3_000 }, (_, at) => ({ host: `s${at}.example`, description: "ä".repeat(length) }));
  const wire = wireSites(
    [...many, CLUB].map((note) => ({ collection: "town", ...note })),
    "town",
  );
  expect(Value.Check(RecordSitesSchema, wire)).toBe(true);
  expect(Buffer.byteLength(JSON.stringify(wire))).toBeLessThan(772 * 1024);
  expect(wire.more_sites?.[0]).toEqual(CLUB);
  expect(wire.omitted_sites).toBe(3_001 - recordSiteNotes(wire, "town").length);
});
