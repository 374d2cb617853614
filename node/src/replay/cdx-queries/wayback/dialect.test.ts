import { text } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../../../test/testkit/components/memory-captures.ts";
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import { openScope } from "../joined-captures.ts";
import { waybackResponse } from "./dialect.ts";

const at = (timestamp: string, fields: Partial<StoredCapture> = {}) =>
  captureOf({ urlkey: "com,example)/", timestamp, ...fields });

function setUp(captures: readonly StoredCapture[], maxRows = 100) {
  const deps = { captures: memoryCaptures(captures), scope: openScope("cdx"), now: new Date(0), maxRows };
  const ask = async (query: string) => {
    const answer = await waybackResponse(deps, new URLSearchParams(query), AbortSignal.timeout(20_000));
    return text(answer.lines);
  };
  const times = async (query: string) => (await ask(`${query}&fl=timestamp`)).split("\n").slice(0, -1);
  return { ask, times };
}

const YEARS = ["2001", "2002", "2003", "2004", "2005"].map((year) => `${year}0101000000`);
const yearly = YEARS.map((timestamp, index) => at(timestamp, { digest: `sha1:${"AABBC"[index]}` }));

test("columns and JSON are those of the Wayback Machine", async () => {
  const { ask } = setUp([at(YEARS[0] ?? "", { status: undefined, mime: "warc/revisit", digest: "sha1:ABC" })]);
  const row = ["com,example)/", "20010101000000", "http://example.com/", "warc/revisit", "-", "ABC", "100"];
  expect(await ask("url=example.com&gzip=false&_=1")).toBe(`${row.join(" ")}\n`);
  const columns = ["urlkey", "timestamp", "original", "mimetype", "statuscode", "digest", "length"];
  expect(JSON.parse(await ask("url=example.com&output=json"))).toEqual([columns, row]);
  expect(JSON.parse(await ask("url=example.com&output=json&fl=original,timestamp"))).toEqual([
    ["original", "timestamp"],
    ["http://example.com/", "20010101000000"],
  ]);
  expect([await ask("url=example.org"), await ask("url=example.org&output=json")]).toEqual(["", "[]\n"]);
});

describe("which rows", () => {
  test.each([
    ["limit=2", ["2001", "2002"]],
    ["limit=-2", ["2004", "2005"]],
    ["fastLatest=true", ["2005"]],
    ["fastLatest=true&limit=-3", ["2003", "2004", "2005"]],
    ["offset=3", ["2004", "2005"]],
    ["offset=1&limit=-2", ["2003", "2004"]],
    ["sort=reverse&limit=2", ["2005", "2004"]],
    ["closest=20031101&sort=closest&limit=2", ["2004", "2003"]],
    ["from=2002&to=2003", ["2002", "2003"]],
    ["filter=digest:A", ["2001", "2002"]],
    ["filter=!digest:A|B", ["2005"]],
    ["filter=timestamp:200", []],
    ["filter=1:200[13].*", ["2001", "2003"]],
    // Without a field, or with one that no row has, the whole line is compared.
    ["filter=.* 200[13]0101000000 http.*", ["2001", "2003"]],
    ["filter=!.* text/html 200 A 100", ["2003", "2004", "2005"]],
    ["filter=200", []],
    ["filter=nothing:.* 2002.*", ["2002"]],
    ["filter=~20040101", ["2004"]],
    ["filter=~!timestamp:20040101", ["2001", "2002", "2003", "2005"]],
    ["last=true", ["2005"]],
    ["last=true&limit=3", ["2005"]],
    ["collapseTime=3", ["2001"]],
    ["collapseTime=4", ["2001", "2002", "2003", "2004", "2005"]],
    ["collapse=digest", ["2001", "2003", "2005"]],
    ["collapse=timestamp:3", ["2001"]],
    ["collapse=digest&limit=-1", ["2005"]],
    ["collapse=digest&filter=!digest:B", ["2001", "2005"]],
  ])("%s", async (query, years) => {
    const { times } = setUp(yearly);
    expect((await times(`url=example.com&${query}`)).map((time) => time.slice(0, 4))).toEqual(years);
  });
});

test("collapseTime keeps a later row only for a better status", async () => {
  const statuses = [404, 500, 302, 200, 200, undefined];
  const { ask } = setUp(statuses.map((status, day) => at(`2001010${day + 1}000000`, { status })));
  expect(await ask("url=example.com&collapseTime=6&fl=statuscode")).toBe("404\n302\n200\n");
});

test("in reverse order, a response ends when the row limit has been read", async () => {
  const { times } = setUp(yearly, 4);
  expect(await times("url=example.com&sort=reverse&offset=2")).toEqual([YEARS[2], YEARS[1]]);
  expect(await times("url=example.com&offset=2")).toEqual(YEARS.slice(2));
});

/** Reads two rows at a time. */
async function inParts(ask: (query: string) => Promise<string>, query: string): Promise<string> {
  let joined = "";
  let key = "";
  do {
    const answer = await ask(`${query}&limit=2&showResumeKey=true&resumeKey=${key}`);
    const [rows = "", next = ""] = answer.split("\n\n");
    joined += next === "" ? rows : `${rows}\n`;
    key = next.trim();
  } while (key !== "");
  return joined;
}

test.each(["", "&collapse=digest", "&filter=!digest:A", "&collapse=digest&collapse=urlkey"])(
  "a response resumes where the previous one ended, whatever is skipped in between: %s",
  async (more) => {
    const same = at("20030101000000", { digest: "sha1:B", place: { offset: 7, length: 1, skip: 0 } });
    const pages = [...yearly, same, ...yearly.map((capture) => ({ ...capture, urlkey: "com,example)/a" }))];
    const { ask } = setUp(pages);
    for (const url of ["example.com", "example.com/*"]) {
      const query = `url=${url}&fl=urlkey,timestamp,digest${more}`;
      expect(await inParts(ask, query)).toBe(await ask(query));
    }
  },
);

test("the resume key is the last JSON row, after an empty one", async () => {
  const text = await setUp(yearly).ask("url=example.com&output=json&limit=1&showResumeKey=true");
  const answer = JSON.parse(text) as string[][];
  expect(answer.map(({ length }) => length)).toEqual([7, 7, 0, 1]);
  expect(answer[3]?.[0]).toMatch(/^[\w-]+$/);
});

test("pages are counted, and the one after the last is empty", async () => {
  const { ask, times } = setUp(yearly, 3_000);
  expect(await ask("url=example.com&showNumPages=true")).toBe("1\n");
  expect(await times("url=example.com&page=0")).toHaveLength(5);
  expect(await ask("url=example.com&page=1&output=json")).toBe("");
});

test.each([
  ["", "url"],
  ["url=a.org&limit=x", "limit"],
  ["url=a.org&filter=9:200", "filter"],
  ["url=a.org&filter=digest:(?=a)", "filter"],
  ["url=a.org&collapse=a b", "collapse"],
  ["url=a.org&resumeKey=abc", "resumeKey"],
  ["url=a.org&resumeKey=abc&sort=reverse", "resumeKey"],
  ["url=a.org&sort=reverse&offset=1000", "offset"],
  ["url=a.org&showDupeCount=true", "showDupeCount"],
])("%s is rejected, and the error names %s", async (query, parameter) => {
  await expect(setUp([]).ask(query)).rejects.toMatchObject({ code: "BAD_QUERY", details: { parameter } });
});
