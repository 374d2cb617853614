/** Real-world files: every record is read with its bytes, and defects are reported. */
import { randomBytes } from "node:crypto";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { readWhole } from "../../../../test/testkit/components/read-whole.ts";
import {
  arcHeader,
  arcRecord,
  httpResponse,
  pageRecord,
  warcinfo,
  warcRecord,
} from "../../../../test/testkit/samples/warc-builder.ts";

const arcLine = (date: string, block: string) =>
  `http://a.example/ 10.0.0.1 ${date} text/html ${block.length}\n${block}\n`;

test.each([
  ["2001010203", "20010102030000"],
  ["200101020304", "20010102030400"],
  ["200101020304051", "20010102030405"],
  ["2001010203040599", "20010102030405"],
  ["200101020304059912", "20010102030405"],
  ["20010102", "20010102000000"],
  ["2001jan02", "00000000000000"],
  ["", "00000000000000"],
])("an ARC record of %j is indexed at %s", async (date, expected) => {
  const block = "HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\nhello";
  const { rows, report } = await readWhole(Buffer.concat([arcHeader(), Buffer.from(arcLine(date, block))]));
  expect(rows.map(({ timestamp }) => timestamp)).toEqual([expected]);
  expect(report.damaged).toEqual([]);
  expect(report.remarks.length).toBe(expected.startsWith("0000") ? 1 : 0);
});

test("a WARC date with an offset is UTC, and an invalid one is reported, not guessed", async () => {
  const page = (date: string) => warcRecord({ uri: "http://a.example/", date, block: httpResponse() });
  const dates = ["2020-05-05T05:05:05+02:00", "Tue, 05 May 2020 05:05:05 GMT", "2020-44-62T00:00:00Z"];
  const { rows, report } = await readWhole(Buffer.concat(dates.map(page)));
  expect(rows.map(({ timestamp }) => timestamp)).toEqual(["20200505030505", "20200505050505", "00000000000000"]);
  expect(report.remarks).toMatchObject([
    { type: "response", uri: "http://a.example/", text: 'date cannot be read: "2020-44-62T00:00:00Z"' },
  ]);
});

const FORMS = { none: (bytes: Buffer) => bytes, gzip: gzipSync, zstd: zstdCompressSync } as const;
const LENGTHS = [-40, -7, -1, 1, 2, 4, 5, 12, 17, 40, 5_000, 1e12];

/** A record whose declared length is `extra` bytes too large. Without a digest only the end mark reveals this. */
function lying(extra: number | string, digest: boolean): Buffer {
  const block = httpResponse({ body: "the page" });
  const length = typeof extra === "string" ? extra : String(Math.max(0, block.length + extra));
  return warcRecord({ uri: "http://a.example/lying", block, digest, fields: { "Content-Length": length } });
}

test.each(
  LENGTHS.flatMap((extra) =>
    (["none", "gzip", "zstd"] as const).flatMap((form) =>
      [true, false].map((digest) => [extra, form, digest] as const),
    ),
  ),
)(
  "a record whose length is %i bytes too large is kept whole and flagged (%s, digest: %s)",
  async (extra, form, digest) => {
    const first = pageRecord("http://a.example/first");
    const last = pageRecord("http://a.example/last");
    const file = [first, lying(extra, digest), last].map((record) => FORMS[form](record));
    const { rows, report, bodies } = await readWhole(Buffer.concat(file));
    expect(rows.map(({ url }) => url.slice("http://a.example/".length))).toEqual(["first", "lying", "last"]);
    expect(bodies[1]).toBe("the page");
    expect(report.digests.mismatched).toBe(0);
    expect(report.damaged).toMatchObject([{ offset: file[0]?.length }]);
    expect(report.remarks).toMatchObject([
      { uri: "http://a.example/lying", text: expect.stringContaining("kept up to its real end") as string },
    ]);
  },
);

test.each([
  ...[2, 4, 5, 8, 12, 16].flatMap((extra) => (["none", "gzip", "zstd"] as const).map((form) => [extra, form] as const)),
  [5_000, "gzip"] as const,
])("a last record whose length is %i bytes too large is kept and flagged (%s)", async (extra, form) => {
  const file = [pageRecord("http://a.example/"), lying(extra, false)].map((record) => FORMS[form](record));
  const { rows, report, bodies } = await readWhole(Buffer.concat(file));
  expect(rows.map(({ url }) => url)).toEqual(["http://a.example/", "http://a.example/lying"]);
  expect(bodies[1]).toBe("the page");
  expect(report.damaged.length).toBe(1);
});

test.each(["", "+5", "5, 6", "-1", "five", "99999999999999999999"])(
  "a record whose length is %j is kept up to the next one",
  async (length) => {
    for (const compress of Object.values(FORMS)) {
      const file = [lying(length, false), pageRecord("http://a.example/last")].map((record) => compress(record));
      const { rows, bodies } = await readWhole(Buffer.concat(file));
      expect([rows.length, bodies[0]]).toEqual([2, "the page"]);
    }
  },
);

test("all records of a member are read although one claims to continue into the next member", async () => {
  const records = [pageRecord("http://a.example/1"), lying(40, false), pageRecord("http://a.example/3")];
  const { rows, bodies } = await readWhole(gzipSync(Buffer.concat(records)));
  expect([rows.length, bodies[1]]).toEqual([3, "the page"]);
});

test.each([
  ["zeros", Buffer.alloc(600)],
  ["words without a line end", Buffer.from("stray words")],
  ["a byte order mark", Buffer.from([0xef, 0xbb, 0xbf])],
])("%s before a record do not hide it", async (_name, padding) => {
  const first = pageRecord("http://a.example/1");
  const second = pageRecord("http://a.example/2");
  const { rows, report } = await readWhole(Buffer.concat([padding, first, padding, second]));
  expect(rows.length).toBe(2);
  expect(report.damaged.length).toBe(2);
});

test("members without a record, and line ends between members, are not damage", async () => {
  const first = pageRecord("http://a.example/1");
  const second = pageRecord("http://a.example/2");
  const members = [
    gzipSync(first.subarray(0, -4)),
    gzipSync("\r\n\r\n"),
    gzipSync(""),
    Buffer.from("\r\n"),
    gzipSync(second),
  ];
  const { rows, report } = await readWhole(Buffer.concat(members));
  expect([rows.length, report.damaged]).toEqual([2, []]);
});

const PAGES = ["one", "two", "three", "four"].map((name) => `http://a.example/${name}`);
const BODIES = PAGES.map((_page, at) => `${at} `.repeat(500 * (at + 1)));
const ALL = Buffer.concat([warcinfo(), ...PAGES.map((page, at) => pageRecord(page, BODIES[at]))]);

/** The whole file as gzip members of the given size. */
function gzipEvery(bytes: Uint8Array, memberBytes: number): Buffer {
  const members: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += memberBytes) members.push(gzipSync(bytes.subarray(at, at + memberBytes)));
  return Buffer.concat(members);
}

test.each([7, 100, 333, 1_000, 2_500, 4_000, 7_000])(
  "gzip members of %i bytes, wherever records end, lose nothing",
  async (memberBytes) => {
    const { rows, report, bodies } = await readWhole(gzipEvery(ALL, memberBytes));
    expect(rows.map(({ url }) => url)).toEqual(PAGES);
    expect(bodies).toEqual(BODIES);
    expect(report).toMatchObject({ damaged: [], digests: { mismatched: 0 } });
  },
);

test("records too large to hold over several members lose nothing", async () => {
  const large = randomBytes(3 << 20).toString("latin1");
  const records = [pageRecord(PAGES[0] ?? "", Buffer.from(large, "latin1")), pageRecord(PAGES[1] ?? "", "small")];
  const { rows, bodies, report } = await readWhole(gzipEvery(Buffer.concat(records), 1_300_000));
  expect(rows.map(({ url }) => url)).toEqual(PAGES.slice(0, 2));
  expect(bodies[0] === large).toBe(true);
  expect(bodies[1]).toBe("small");
  expect(report).toMatchObject({ damaged: [], digests: { mismatched: 0 } });
});

test("a member cut inside a record loses that record but not the following ones", async () => {
  const [first, second, third] = PAGES.map((page, at) => pageRecord(page, BODIES[at]));
  const members = [first?.subarray(0, 700), second, third].map((bytes) => gzipSync(bytes ?? ""));
  const { rows, report } = await readWhole(Buffer.concat(members));
  expect(rows.map(({ url }) => url)).toEqual(PAGES.slice(1, 3));
  expect(report.damaged).toMatchObject([{ offset: 0, length: members[0]?.length }]);
});

test.each([
  ["gzip, then plain", [true, true, false, false]],
  ["plain, then gzip", [false, false, true, true]],
  ["one and the other in turn", [true, false, true, false]],
])("%s: all records are read", async (_name, zipped) => {
  const records = PAGES.map((page, at) => pageRecord(page, BODIES[at]));
  const { rows, report, bodies } = await readWhole(
    Buffer.concat(records.map((record, at) => (zipped[at] === true ? gzipSync(record) : record))),
  );
  expect(rows.map(({ url }) => url)).toEqual(PAGES);
  expect(bodies).toEqual(BODIES);
  expect(report.damaged).toEqual([]);
});

test.each([
  ["doubled carriage returns", "HTTP/1.1 200 OK\r\r\nContent-Type: text/html\r\r\n\r\r\nhello"],
  ["a 100 before", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\nhello"],
  [
    "a 103 and a 100 before",
    "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\nhello",
  ],
  ["an empty line before", "\r\nHTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\nhello"],
  [
    "two empty lines behind a 100",
    "HTTP/1.1 100 Continue\r\n\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\nhello",
  ],
  [
    "a proxy's answer before",
    "HTTP/1.1 200 Connection established\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\nhello",
  ],
  ["carriage returns alone", "HTTP/1.1 200 OK\rContent-Type: text/html\r\rhello"],
  ["a blank in its empty line", "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n \r\nhello"],
  ["a type sent twice", "HTTP/2 200\r\ncontent-type: text/html, text/html\r\n\r\nhello"],
  ["a version of its own", "HTTP/1.10 200 OK\r\nContent-Type: 'text/html'\r\n\r\nhello"],
  [
    "transfer codings in two fields",
    "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nTransfer-Encoding: identity\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
  ],
])("an HTTP head with %s is read", async (_name, block) => {
  const { rows, bodies } = await readWhole(warcRecord({ uri: "http://a.example/", block }));
  expect(rows).toMatchObject([{ status: 200, mime: "text/html" }]);
  expect(bodies).toEqual(["hello"]);
});

test("a record without a type has that of its message, and is flagged", async () => {
  const record = pageRecord("http://a.example/").toString("latin1").replace("WARC-Type: response\r\n", "");
  const { rows, report } = await readWhole(Buffer.from(record, "latin1"));
  expect(rows.length).toBe(1);
  expect(report.remarks).toMatchObject([{ text: "has no WARC-Type; taken for: response" }]);
});

test("a version line in lower case is accepted", async () => {
  const lower = (record: Buffer) => Buffer.from(record.toString("latin1").replace(/^WARC/, "warc"), "latin1");
  const records = PAGES.map((page, at) => lower(pageRecord(page, BODIES[at])));
  expect((await readWhole(Buffer.concat(records))).rows.map(({ url }) => url)).toEqual(PAGES);
  expect((await readWhole(gzipSync(Buffer.concat(records)))).rows.map(({ url }) => url)).toEqual(PAGES);
});

test.each(["<html><title>t</title>", "GET it while it lasts", "HELLO world"])(
  "an ARC record without an HTTP head has the type of its line, and all its bytes: %s",
  async (body) => {
    const { rows, bodies } = await readWhole(Buffer.concat([arcHeader(), arcRecord("http://a.example/", body)]));
    expect(rows).toMatchObject([{ mime: "text/html", status: undefined }]);
    expect(bodies).toEqual([body]);
  },
);

test("white space and controls in a URL are escaped, as a browser does", async () => {
  const { rows } = await readWhole(warcRecord({ uri: "http://a.example/a b\u0001\tc ", block: httpResponse() }));
  expect(rows).toMatchObject([{ url: "http://a.example/a%20b%01c" }]);
});

test("every digest that does not match or cannot be checked names its record", async () => {
  const wrong = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
  const unknown = { "WARC-Payload-Digest": "blake9:00" };
  const page = (uri: string, fields: Readonly<Record<string, string>>) =>
    warcRecord({ uri, block: httpResponse(), fields });
  const { report } = await readWhole(
    Buffer.concat([page("http://a.example/wrong", wrong), page("http://a.example/unknown", unknown)]),
  );
  expect(report.remarks).toMatchObject([
    { uri: "http://a.example/wrong", text: "payload digest does not match" },
    { uri: "http://a.example/unknown", text: expect.stringContaining("payload digest blake9:00") as string },
  ]);
});
