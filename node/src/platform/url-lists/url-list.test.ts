import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { officeFile } from "../../../../test/testkit/samples/document-builder.ts";
import { inUnicode } from "./list-encoding.ts";
import { AS_SEEDS, asWritten, readUrlFields, readUrlFile, readUrlList, skippedText } from "./url-list.ts";

const A = "https://example.org/a";
const B = "https://example.net/b";
const urlsOf = (text: string) => readUrlList(text).urls.map(asWritten);

test.each([
  ["CR line ends", `${A}\r${B}\r`],
  ["one line", `${A} ${B}`],
  ["commas", `${A},${B}`],
  ["semicolons and spaces", `${A}; ${B};`],
  ["quotes", `"${A}"\n„${B}“`],
  ["brackets", `<${A}>\n(${B}).`],
  ["remarks", `# sites\n${A} the town hall, formerly hall.org\n${B} # was https://example.com/`],
  ["prose", `See ${A}, and also ${B}.`],
  ["bullets", `1. ${A}\n• ${B}`],
  ["Markdown", `- [Town hall](${A})\n- [${B}](${B})`],
  ["a code fence", `\`\`\`csv\nurl,title\n${A},Hall\n${B},Library\n\`\`\``],
  ["invisible characters", `\u200b${A}\u00a0\n\ufeff${B}#top`],
  ["mistyped schemes", "https//example.org/a\nhttp://HTTPS://EXAMPLE.NET/b"],
  ["a header", `URL\n${A}\n${B}`],
  ["CSV", `url,title\n${A},Hall\n${B},"Library, ""old""\nbuilding"`],
  ["CSV without a header", `${A},Town hall\n${B},Library`],
  ["CSV with single words", `${A};Hall\n${B};Library`],
  ["Excel", `sep=;\nNr.;Titel;Adresse\n1;St.Gallen;${A}\n;;\n2;Example.com;${B}`],
  ["names under Site", `Site,URL\nSt.Pauli,${A}\nDr.House,${B}`],
  ["names under Site and hosts under URL", "Website;Seed URL\nSt.Pauli;example.org/a\nExample.com;example.net/b"],
  ["names beside a column with addresses", `Site name\tHomepage\nSt.Pauli\t${A}\nSt.Gallen\t${B}`],
  ["a name in the header", `St.Pauli,URL\nHall,${A}\nLibrary,${B}`],
  ["names without a header", "St.Pauli\texample.org/a\nSt.Gallen\texample.net/b"],
  ["a second column with URLs", `URL,Website\n${A},${B}`],
  ["pasted cells", `Hall\t${A}\t1.2.2024\nExample.com\t${B}\tme@example.org`],
  ["formulas", `=HYPERLINK("${A}","Hall")\n=HYPERLINK("${B}";"Library")`],
  [
    "bookmarks",
    `<!DOCTYPE NETSCAPE-Bookmark-file-1>\n<DL><p><DT><A HREF="${A}" ICON_URI="${A}.ico">a</A><DT><A HREF="${B}">`,
  ],
  ["bookmarks as JSON", JSON.stringify({ children: [{ uri: A, iconUri: `${A}.ico` }, { children: [{ url: B }] }] })],
  ["JSON lines", `{"url":"${A}","title":"a"}\n{"url":"${B}","title":"b"}`],
  ["OPML", `<?xml version="1.0"?><opml><outline text="all"><outline xmlUrl="${A}"/><outline xmlUrl="${B}"/></outline>`],
])("%s", (_name, text) => {
  expect(readUrlList(text)).toMatchObject({ urls: [{ url: A }, { url: B }], problems: 0 });
});

test.each([
  "https://example.org/Fern_(plant)",
  "https://example.org/Apple_Inc.",
  "https://example.org/;v=1,2",
  "https://example.org/7,114,9.html\nhttps://example.org/7,115,3.html",
  "https://example.org/Paris,_Texas",
  "https://example.org/web/2020/https://example.net/?to=https://example.com/",
  "example.org/web/https://example.net/",
  "http://[::1]:8080/",
])("%s is kept as it is", (text) => {
  expect(urlsOf(text)).toEqual(text.split("\n"));
});

test("spaces belong to a URL in quotes, in a file name, and in a field for one URL", () => {
  expect(urlsOf(`${A} report.pdf\n"${B} c"`)).toEqual([`${A}%20report.pdf`, `${B}%20c`]);
  expect(readUrlFields([`${A} b,`, `${A}, “${B}”`]).urls.map(asWritten)).toEqual([`${A}%20b,`, A, B]);
});

test.each(["bu\u0308cher.example.org", "भारत.भारत", "ที่นี่.ไทย"])("the host %s may have combining marks", (host) => {
  expect(urlsOf(host)).toEqual([`${new URL(`https://${host}`).host}/`]);
});

test("a missing scheme is noted", () => {
  expect(
    urlsOf("Example.org, münchen.de\nwiki.intern/a\n127.0.0.1:81\nexample.net:80\nHall: www.example.com."),
  ).toEqual([
    "example.org/",
    "xn--mnchen-3ya.de/",
    "wiki.intern/a",
    "127.0.0.1:81/",
    "http://example.net/",
    "www.example.com/",
  ]);
});

test("what is skipped is listed with its line and reason, and without passwords", () => {
  const rows = [
    "url,note",
    "report.pdf,",
    "ftp://example.org/,",
    "https://me:s3cret@example.org/,",
    `${A},1,2`,
    `${A},${B}`,
  ];
  const { urls, skipped, problems } = readUrlList(rows.join("\n"));
  expect([urls.length, problems]).toEqual([1, 5]);
  expect(skipped.map(skippedText)).toEqual([
    'line 1: "url,note" (header)',
    'line 2: "report.pdf," (not a URL)',
    'line 3: "ftp://example.org/" (not an http or https URL)',
    'line 4: "https://…@example.org/" (contains a user name or password)',
    `line 5: "${A},1,2" (unclear where the URL ends: put it in quotes)`,
    `line 6: "${B}" (not in a column of URLs)`,
  ]);
});

test("credentials are taken out of seeds", () => {
  const url = "https://me:s3,c%40ret@example.org/a";
  const expected = { urls: [{ url: A, hasScheme: true }], skipped: [], problems: 0 };
  const credentials = { "https://example.org": "me:s3,c%40ret" };
  expect(readUrlFields([url], AS_SEEDS)).toEqual({ ...expected, credentials });
  expect(readUrlList(`url,title\n"${url}",Hall`, AS_SEEDS)).toMatchObject({ urls: expected.urls, credentials });
});

test("a line that may be a URL with a comma, or two cells, is skipped", () => {
  expect(readUrlList(`${A},Town hall\n${B}`)).toMatchObject({ urls: [{ url: B }], skipped: [{ reason: "ambiguous" }] });
});

const TEXT = "https://example.org/müller\r\n";
test.each([
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16", Buffer.from(`\ufeff${TEXT}`, "utf16le")],
  ["gzip", gzipSync(TEXT)],
])("a file in %s", (_name, bytes) => {
  expect(readUrlFile(bytes).urls).toEqual([{ url: "https://example.org/m%C3%BCller", hasScheme: true }]);
});

test.each([
  ["utf-16be", Buffer.from(TEXT, "utf16le").swap16(), "https://example.org/m%C3%BCller"],
  ["windows-1252", Buffer.from(`\x93${TEXT.trim()}\x94`, "latin1"), "https://example.org/m%C3%BCller"],
  ["windows-1251", Buffer.from("\xf5\xee\xf0.\xf0\xf4/", "latin1"), "https://хор.рф/"],
  ["windows-1251", gzipSync(Buffer.from("\xf5\xee\xf0.\xf0\xf4/", "latin1")), "https://хор.рф/"],
])("a file in %s is read only if that is named", (encoding, bytes, url) => {
  expect(() => readUrlFile(bytes)).toThrow("--encoding");
  expect(readUrlFile(inUnicode(bytes, encoding)).urls).toMatchObject([{ url: new URL(url).href }]);
});

test("a named encoding does not overrule UTF-8, and a wrong or unknown one is refused", () => {
  expect(readUrlFile(inUnicode(Buffer.from(TEXT), "windows-1251"))).toEqual(readUrlFile(Buffer.from(TEXT)));
  expect(() => inUnicode(Buffer.from(TEXT, "latin1"), "utf-8")).toThrow("not in the encoding utf-8");
  expect(() => inUnicode(Buffer.from(TEXT), "ansi")).toThrow('"ansi" is no encoding');
});

const RELATIONS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const relations = (...all: readonly (readonly [type: string, target: string])[]) =>
  all.map(([type, to], at) => `<Relationship Id="r${at}" Type="${RELATIONS}/${type}" Target="${to}"/>`).join("");
const row = (...texts: readonly string[]) =>
  `<row>${texts.map((text) => `<c t="inlineStr"><is><t>${text}</t></is></c>`).join("")}</row>`;

function workbook(rows: string, { strings = "", links = "", forceZip64Format = false } = {}): Promise<Buffer> {
  const parts = {
    "_rels/.rels": relations(["officeDocument", "xl/workbook.xml"]),
    "xl/workbook.xml": '<sheet name="Seeds" r:id="r0"/><sheet name="Old" state="hidden" r:id="r0"/>',
    "xl/_rels/workbook.xml.rels": relations(["worksheet", "/xl/worksheets/a.xml"], ["sharedStrings", "strings.xml"]),
    "xl/strings.xml": strings,
    "xl/worksheets/a.xml": `<sheetData>${rows}</sheetData>${links}`,
    "xl/worksheets/_rels/a.xml.rels": relations(
      ["hyperlink", A],
      ["hyperlink", B],
      ["hyperlink", "https://old.example/"],
    ),
  };
  return officeFile(parts, { isPacked: true, forceZip64Format });
}

const link = (cell: string, id: number) => `<hyperlink ref="${cell}" r:id="r${id}"/>`;
test.each([
  ["a column of URLs", row("Site", "URL") + row("St.Pauli", A) + row("Library", `<![CDATA[${B}]]>`), {}],
  ["one column, in ZIP64", row("URL") + row(A) + row(B), { forceZip64Format: true }],
  [
    "shared texts in runs",
    '<x:row r="3"><x:c r="C3" t="s"><x:v>1</x:v></x:c></x:row><row r="9"><c r="A9"/><c r="C9" t="s"><v>0</v></c></row>',
    {
      strings: `<si><t>${B}</t><rPh><t>x</t></rPh></si><si><r><t>https:&#47;/</t></r><r><t>example.org/a_x000D_</t></r></si>`,
    },
  ],
  ["labels with links", row("Hall") + row("Library"), { links: link("A1", 0) + link("A2", 1) }],
  [
    "outdated links",
    row("Name", "Link") + row("Hall", A) + row("Library", "open"),
    { links: link("A2", 2) + link("B2", 2) + link("B3", 1) },
  ],
  ["formulas", `${row(A)}<row><c t="str"><f>HYPERLINK(&quot;${B}&quot;,"x")</f><v>x</v></c></row>`, {}],
])("a workbook with %s", async (_name, rows, options) => {
  const { urls, skipped, problems } = readUrlFile(await workbook(rows, options));
  expect(urls.map(asWritten)).toEqual([A, B]);
  expect([problems, skipped.map(skippedText).at(-1)]).toEqual([1, '"Old" (a hidden sheet)']);
});

test.each([
  ["a large part", " ".repeat(2_000_000), ""],
  ["a long text in many cells", '<c t="s"><v>0</v></c>'.repeat(100), `<si><t>${"a".repeat(100_000)}</t></si>`],
  ["distant cells", Array.from({ length: 100 }, (_none, at) => `<c r="XFD${at + 1}"><v>1</v></c>`).join(""), ""],
])("a workbook with %s exceeds its limit", async (_name, rows, strings) => {
  const bytes = await workbook(rows, { strings });
  expect(() => readUrlFile(bytes, 1_000_000)).toThrow("the workbook is too large");
});

test.each(["<", "<c ", '<c r="', "<![CDATA[", "<row>", " a", "&#"])("a hostile workbook ends (%#)", async (part) => {
  expect(readUrlFile(await workbook(`<c ${part.repeat(200_000 / part.length)}>`)).urls).toEqual([]);
});

test("another binary file is refused with advice", () => {
  expect(readUrlFile(Buffer.from("PK\x03\x04\x14\0\0\0 example.org")).skipped.map(skippedText)).toEqual([
    "not a text file: save it as CSV",
  ]);
});

test.each(['"', ",", ',"a', " ", "\n", "(", "a.", "<a ", `${"a".repeat(4_000)} `])(
  "hostile input ends (%#)",
  { tags: "system" },
  (part) => {
    const text = part.repeat(200_000 / part.length);
    for (const start of ["", "<html>"]) expect(readUrlList(`${start}${text}`).skipped.length).toBeLessThan(1_001);
  },
);

test("plain addresses are read like those that need the parser", { tags: "system" }, async () => {
  const part = (...choices: readonly string[]) => fc.constantFrom(...choices);
  const host = part("a.org", "www.a-b.co.uk", "a.pdf", "a.lan", "xn--a.org", "1.2.3.org", "a-.org", "a.b.0x");
  const path = fc.array(part(..."/ / . .. a ? = & % %2e ~ + _ - .pdf https".split(" ")), { maxLength: 6 });
  await fc.assert(
    fc.property(part("", "http://", "https://"), host, path, part("", "7\t"), (scheme, name, parts, cell) => {
      const rest = parts.length === 0 ? "" : `/${parts.join("")}`;
      const [plain, parsed] = [name, name.replace(/[a-z]$/, (last) => last.toUpperCase())].map((written) => [
        readUrlList(`${cell}${scheme}${written}${rest}`).urls,
        readUrlFields([`${scheme}${written}${rest}`]).urls,
      ]);
      expect(plain).toEqual(parsed);
    }),
    { numRuns: 2_000, seed: 1 },
  );
});

test.each(["utf8", "utf16le"] as const)("rows in %s continue across the pieces of a long file", (encoding) => {
  const rows = Array.from({ length: 1_500 }, (_, at) => `"Łódź\r\n${"x".repeat(500)}\r\n,${B}",${A}${at}\r\n`);
  const { urls, skipped } = readUrlFile(gzipSync(Buffer.from(`\ufefftitle,url\r\n${rows.join("")}end`, encoding)));
  expect(urls.map(asWritten)).toEqual(rows.map((_, at) => `${A}${at}`));
  expect(skipped.at(-1)).toMatchObject({ line: 2 + 3 * (skipped.length - 2) });
});

test.each(["Access", "Public/Private"])("a row that the column %s marks as private is skipped", (heading) => {
  const list = readUrlList(
    `URL,${heading}\nhttps://a.example/,Public\nhttps://b.example/,Private\nhttps://c.example/,`,
  );
  expect(list.urls.map(({ url }) => url)).toEqual(["https://a.example/", "https://c.example/"]);
  expect(list.skipped).toContainEqual({ line: 3, text: "https://b.example/", reason: "private" });
});
