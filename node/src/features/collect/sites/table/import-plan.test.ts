import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { effectOf, type SiteChange } from "../../../../archive/collections/site-changes.ts";
import { addressOfSite, parseSite } from "../../../../contract/collections/site-address.ts";
import { type SitePatch, type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { urlTablesOf } from "../../../../platform/url-lists/spreadsheets.ts";
import { csvLinesOf } from "./cells.ts";
import { planImport } from "./import-plan.ts";

const NOW = new Date(0);
const recordOf = (address: string, set: SitePatch) =>
  effectOf("town", { site: parseSite(address).site!, set }, undefined, NOW).after;

function imported(file: string | Buffer, records: readonly SiteRecord[] = []) {
  const plan = (all: readonly SiteChange[]) =>
    all.map((change) => {
      const before = records.find(({ address }) => address === addressOfSite(change.site));
      return { ...effectOf("town", change, before, NOW), problem: undefined };
    });
  const tables = urlTablesOf(Buffer.from(file), { unpackedBytes: 1e6, rows: 100 });
  const { report, changes } = planImport(tables, { frequency: "monthly" }, { records, plan });
  return { ...report, sites: plan(changes).map(({ after }) => after) };
}

test.each<[string, string | Buffer]>([
  ["commas", 'URL,Title,Frequency\nchoir.example,"Chöre, alt",weekly\nhttp://town.example/Club,#1 Club,\n'],
  [
    "German Excel",
    Buffer.from(
      "sep=;\r\nListe 2026;;\r\n;;\r\nName;Webseite;Häufigkeit\r\nChöre, alt;choir.example;Wöchentlich\r\n#1 Club;http://town.example/Club;\r\n;;\r\n",
      "utf8",
    ),
  ],
  [
    "Unicode text",
    Buffer.from(
      "\ufeffSeed URL\tdc:title\tHow often?\nchoir.example\tChöre, alt\tEvery week\nhttp://town.example/Club\t#1 Club",
      "utf16le",
    ),
  ],
  [
    "a postal address",
    "Site;Address;Homepage;Schedule\nChöre, alt;1 High St;choir.example;WEEKLY\n# later\n#1 Club;Mill Lane;http://town.example/Club;",
  ],
  // Written by openpyxl: the addresses are behind labels, a title has a link, and a second sheet is hidden.
  ["a workbook", readFileSync(new URL("../../../../../../test/testkit/samples/documents/sites.xlsx", import.meta.url))],
])("reads a list with %s", (_name, file) => {
  expect(imported(file)).toMatchObject({
    invalid: 0,
    sites: [
      { address: "choir.example", title: "Chöre, alt", frequency: "weekly" },
      { address: "town.example/club/", url: "http://town.example/Club", title: "#1 Club", frequency: "monthly" },
    ],
  });
});

test("names the ignored columns, joins subjects, and keeps remarks private", () => {
  const { columns, sites } = imported(
    "Name,URL,Title,Subject 1,Subject 2,Notes,Phone\nAnn,a.example,A,Art; Music,Youth,rude,123",
  );
  expect(columns.filter(({ field }) => !field)).toEqual([{ name: "Name" }, { name: "Phone" }]);
  expect(sites).toMatchObject([{ title: "A", subjects: ["Art", "Music", "Youth"], privateNote: "rude" }]);
  expect(imported("Town hall\ta.example\nChoir\tb.example")).toMatchObject({
    added: 2,
    columns: [{ name: "#1" }, { field: "url" }],
  });
  expect(imported("a.example\nb.example/x,y").sites).toMatchObject([{ host: "a.example" }, { path: "/x,y/" }]);
});

test.each([
  ["www.a.example/index.html,B,", "the same site as in line 2"],
  [",B,", "no address"],
  ["#REF!,B,", "not a URL"],
  ["tbd,B,", "not a URL"],
  ["b.example c.example.org,B,", "one address"],
  ["b.example/club (old),B,", "has a space"],
  ["b.example/a.pdf see b.pdf,B,", "has a space"],
  ["https://h.example/news see index.html,B,", "has a space"],
  ["h.example/news siehe Plan.pdf,B,", "has a space"],
  ["h.example/news index.html,B,", "has a space"],
  ["b.example/club/ see rules.pdf,B,", "has a space"],
  ["https://ann:secret@b.example,B,", "password"],
  ["b.example,B,fortnightly", 'frequency: "fortnightly" is not one of'],
  ["b.example,B, the club,weekly", "more cells"],
])("refuses the row %s", (row, problem) => {
  const { rows, sites } = imported(`URL,Title,Frequency\na.example,A,\n${row}`);
  expect([rows[1]?.line, rows[1]?.problem, sites.length]).toEqual([3, expect.stringContaining(problem), 1]);
  expect(JSON.stringify(rows)).not.toContain("secret");
});

test.each([
  ["the same row", "a.example,A,weekly,\na.example,A,weekly,", {}],
  ["another spelling", "a.example,A,weekly,\nhttp://www.a.example/index.html,A,Weekly,", {}],
  ["fewer values", "a.example,A,weekly,\na.example,,,", {}],
  ["more values", "a.example,,,\na.example,A,weekly,", {}],
  ["a private mark", "a.example,A,weekly,\na.example,A,weekly,private", { isOnTrial: true }],
  ["no private mark", "a.example,A,weekly,private\na.example,A,weekly,", { isOnTrial: true }],
])("of a site that is repeated with %s, the row that adds nothing is skipped", (_name, rows, more) => {
  expect(imported(`URL,Title,Frequency,Access\n${rows}`)).toMatchObject({
    ...{ added: 1, invalid: 0, unchanged: 0, repeated: 1 },
    sites: [{ address: "a.example", title: "A", frequency: "weekly", ...more }],
  });
});

test("the skipped rows are named, also one that a later row replaces", () => {
  const { repeatedRows } = imported("URL,Title\na.example,\nb.example,B\na.example,A\nb.example,B");
  expect(repeatedRows).toEqual([{ line: 2 }, { line: 5 }]);
});

test("a row whose query only begins like another is a site of its own", () => {
  expect(imported("URL\na.example/?id=1\na.example/?id=12")).toMatchObject({ added: 2, invalid: 0 });
});

test("a repeated row is invalid if each of the two has something of its own", () => {
  expect(imported("URL,Title,Access\na.example,A,\na.example,,private")).toMatchObject({ added: 1, invalid: 1 });
  const known = [recordOf("a.example", { title: "A" })];
  expect(imported("URL,Title\na.example,B\na.example,A", known)).toMatchObject({ changed: 1, invalid: 1 });
});

test.each([
  ["a.example/#/choir", "a.example/#/club", 1],
  ["a.example", "a.example/#/club", 1],
  ["a.example/Club", "a.example/club", 1],
  ["a.example/club.php?id=A", "a.example/club.php?id=a", 1],
  ["a.example/Club", "a.example/Club/index.html#top", 0],
])("the rows %s and %s have %i conflicts", (first, second, invalid) => {
  const { rows, ...counts } = imported(`URL\n${first}\n${second}`);
  expect(counts).toMatchObject({ added: 1, invalid });
  expect(rows[1]?.problem).toBe(invalid ? "the same site as in line 2, with other values" : undefined);
});

test.each([
  ["a.example/Haus am See.pdf", "https://a.example/Haus%20am%20See.pdf"],
  ["https://a.example/files/Annual Report 2020.pdf", "https://a.example/files/Annual%20Report%202020.pdf"],
  ["a.example/Our Files/Plan (new).docx", "https://a.example/Our%20Files/Plan%20(new).docx"],
  ["http://a.example/the choir.html?lang=de", "http://a.example/the%20choir.html?lang=de"],
  ["a.example/a%20b/c.pdf (old)", undefined],
])("the address %s", (typed, url) => {
  expect(imported(`URL,Title\n${typed},A`).sites.map(startUrlOf)).toEqual(url === undefined ? [] : [url]);
});

test("a first row without an address is not taken for the header", () => {
  const { rows, sites } = imported("Name;Website\nChoir;no website\nChess;chess.example.org");
  expect([rows[0]?.problem, sites[0]?.title]).toEqual(["not a URL", "Chess"]);
});

test("drops control characters, and reads whole numbers with a point", () => {
  expect(imported("url,title,depth\na.example,A\0,2.0").sites).toMatchObject([{ title: "A", depth: 2 }]);
});

test("an absent column keeps its field, an empty cell clears it, and a stopped site stays stopped", () => {
  const known = recordOf("a.example", {
    url: "http://a.example/",
    title: "A",
    privateNote: "asked",
    limits: { pages: 5 },
  });
  const { title: _title, ...kept } = known;
  expect(imported("url,title,frequency,max size\na.example,,,1MB", [known]).sites).toEqual([
    { ...kept, limits: { pages: 5, bytes: 1e6 } },
  ]);
  expect(imported("https://a.example", [known]).rows[0]?.changes).toEqual([
    { field: "url", from: "http://a.example/", to: "https://a.example/" },
  ]);
});

test("an export gives another collection the same records", () => {
  const records = [
    recordOf("www.a.example", {
      url: "http://www.a.example/News/",
      title: "=1+1",
      description: 'a\n"b"',
      featured: true,
      depth: 0,
    }),
    recordOf("bücher.example/c.php?id=7", {
      frequency: "daily",
      exclude: ["a;b", "-x$"],
      networks: ["10.0.0.0/8"],
      browser: true,
    }),
    recordOf("b.example", {
      limits: { pages: 2_000, bytes: 1_234_567, seconds: 5_400 },
      ignoreRobots: true,
      unlisted: true,
    }),
  ];
  expect(imported([...csvLinesOf(records)].join("")).sites).toEqual(records);
});

test("importing an export changes nothing, whatever the texts are", async () => {
  const unit = fc.constantFrom(..."a;,|\t\n\r\"'=#- é\u200f\u00ad\u2028".split(""), "https://x.example/", "URL");
  const text = fc.string({ unit, maxLength: 8 });
  const fields = fc.record({
    title: text,
    description: text,
    privateNote: text,
    subjects: fc.array(text, { maxLength: 2 }),
  });
  const property = fc.property(fc.array(fields, { maxLength: 3 }), (all) => {
    const records = all.map((set, at) => recordOf(`s${at}.example`, set));
    expect(imported([...csvLinesOf(records)].join(""), records)).toMatchObject({ rows: [], unchanged: all.length });
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test("refuses other files and long lists", () => {
  expect(() => imported("%PDF-1.4")).toThrow("neither CSV nor XLSX");
  expect(() => imported("a.example\n".repeat(2_000))).toThrow("more than 100 rows");
});

test("rows have the numbers that a spreadsheet program shows", () => {
  const { rows } = imported('URL;"Private\nnote"\r\na.example;"one\n\ntwo\n"\r\n;\r\nb.example;x\r\nb.example;y\r\n');
  expect(rows.map(({ line }) => line)).toEqual([2, 4, 5]);
  expect(rows[2]?.problem).toBe("the same site as in line 4, with other values");
});

test.each([
  ["title", "a b ".repeat(10_000), "title: the text is too long (39,999 characters)"],
  ["subjects", "ab;".repeat(31), "subjects: use at most 30 items"],
  ["private_networks", "10.0.0.0/8 ".repeat(101), "private_networks: use at most 100 items"],
  ["subjects", "ab; ;".repeat(30), undefined],
  ["unknown", "a b ".repeat(10_000), undefined],
])("checks the length of a long cell in the column %s first", (heading, cell, problem) => {
  expect(imported(`url,${heading}\nhttps://a.example/,"${cell}"`).rows.map((row) => row.problem)).toEqual([problem]);
});

test("reads an export of 10,000 sites with 150 exclusions each", () => {
  const file = `url,exclude\n${`https://a.example/,"${"/print/\n".repeat(150)}"\n`.repeat(10_000)}`;
  expect(urlTablesOf(Buffer.from(file), { unpackedBytes: 1e6, rows: 10_000 })[0]?.rows).toHaveLength(10_000);
});

test("refuses a list with millions of cells", () => {
  expect(() => imported(`url,title\n${`https://a.example/${",a".repeat(15_000)}\n`.repeat(270)}`)).toThrow(
    "too many cells",
  );
});

test.each([
  ["Access", "Private", "Public"],
  ["Publicly visible", "FALSE", "TRUE"],
  ["Visibility", "reading room only", ""],
  ["Private?", "x", "no"],
  ["Seed status", "Restricted", "Active"],
])("a site that the column %s marks as %s goes on trial", (heading, closed, open) => {
  const { sites, markedPrivate } = imported(`URL,${heading}\na.example,${closed}\nb.example,${open}`);
  expect([markedPrivate, ...sites.map(({ isOnTrial = false }) => isOnTrial)]).toEqual([1, true, false]);
});

test("an inactive seed gets no schedule", () => {
  const { sites } = imported("URL,Status,Frequency\na.example,Inactive,daily\nb.example,Active,daily");
  expect(sites.map(({ frequency = "never" }) => frequency)).toEqual(["never", "daily"]);
});
