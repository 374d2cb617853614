import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { siteHeaders } from "../../features/read/replay-hosts/site-headers.ts";
import { recordedResponse } from "../../federation/captures/recorded-response.ts";
import { replayHeaders } from "./capture-headers.ts";

function capture(headers: RawCapture["headers"], url = "http://example.org/a/b"): RawCapture {
  return {
    url,
    timestamp: "20240203040506",
    status: 200,
    headers,
    length: 0,
    body: (async function* () {})(),
    [Symbol.asyncDispose]: async () => {},
  };
}

const sent = (headers: RawCapture["headers"], url?: string) =>
  replayHeaders(capture(headers, url), { collection: "main", purpose: "id" }).map(
    ([name, value]) => `${name}: ${value}`,
  );

test("text beyond Latin-1 is sent as UTF-8, and redirects lead to it, also through a peer", () => {
  const bytes = (text: string) => Buffer.from(text).toString("latin1");
  const recorded: RawCapture["headers"] = [
    ["Location", "/статья"],
    ["Content-Disposition", 'attachment; filename="報告.pdf"'],
  ];
  const expected = [
    `X-Archive-Orig-Location: ${bytes("/статья")}`,
    "Location: /main/20240203040506id_/http://example.org/%D1%81%D1%82%D0%B0%D1%82%D1%8C%D1%8F",
    `Content-Disposition: attachment; filename="${bytes("報告")}.pdf"`,
  ];
  expect(sent(recorded).slice(0, 3)).toEqual(expected);
  const ofPeer = replayHeaders(capture(recorded), { collection: "main", purpose: "id" });
  const headers = Object.fromEntries(ofPeer.map(([name, value]) => [name.toLowerCase(), value]));
  expect(sent(recordedResponse({ status: 302, headers })?.headers ?? [])).toContain(expected[1]);
});

test("a read replica gets a redirect whose target is too long to be sent twice", () => {
  const target = `http://example.org/${"x".repeat(2_500)}`;
  const moved = { ...capture([["Location", target]]), status: 302 };
  const ofPrimary = replayHeaders(moved, { collection: "main", purpose: "id" });
  const headers = Object.fromEntries(ofPrimary.map(([name, value]) => [name.toLowerCase(), value]));
  expect(recordedResponse({ status: 302, headers })?.headers).toEqual([["location", target]]);
});

test("headers that describe the body keep their names, all others come back under the prefix", () => {
  const headers = sent([
    ["Content-Type", "text/html; charset=koi8-r"],
    ["content-encoding", "br"],
    ["Set-Cookie", "id=1"],
    ["Transfer-Encoding", "chunked"],
    ["Strict-Transport-Security", "max-age=1"],
  ]);
  expect(headers.slice(0, 5)).toEqual([
    "Content-Type: text/html; charset=koi8-r",
    "content-encoding: br",
    "X-Archive-Orig-Set-Cookie: id=1",
    "X-Archive-Orig-Transfer-Encoding: chunked",
    "X-Archive-Orig-Strict-Transport-Security: max-age=1",
  ]);
});

test("the service worker of a site gets no content coding that Node cannot send", () => {
  const space = {
    scheme: "http:",
    domain: "localhost:8080",
    archive: "http://localhost:8080",
    pathPrefix: "",
  } as const;
  expect(siteHeaders(capture([["Content-Encoding", "gz\u0000ip\u2028"]]), space)).toContainEqual([
    "Content-Encoding",
    "gzip",
  ]);
});

test("Memento's headers name the time and the original", () => {
  expect(sent([])).toEqual(
    expect.arrayContaining([
      "Memento-Datetime: Sat, 03 Feb 2024 04:05:06 GMT",
      expect.stringContaining(
        'Link: <http://example.org/a/b>; rel="original", </main/timegate/http://example.org/a/b>;',
      ),
      "Content-Security-Policy: sandbox",
    ]),
  );
});

test.each([
  ["/c", "/main/20240203040506id_/http://example.org/c"],
  ["//other.example/x", "/main/20240203040506id_/http://other.example/x"],
  ["https://other.example/x?y=1", "/main/20240203040506id_/https://other.example/x?y=1"],
])("a redirect to %s stays in the archive", (location, expected) => {
  expect(sent([["Location", location]])).toContain(`Location: ${expected}`);
});

test("a year before 100 is not mapped to the 1900s", () => {
  const early = { ...capture([]), timestamp: "00990203040506" };
  expect(replayHeaders(early, { collection: "main", purpose: "id" })).toContainEqual([
    "Memento-Datetime",
    "Tue, 03 Feb 0099 04:05:06 GMT",
  ]);
});

test.each([
  ["3; URL='next'", "3;url=/main/20240203040506mp_/http://example.org/a/next"],
  ["0,//other.example/x", "0;url=/main/20240203040506mp_/http://other.example/x"],
  ["; /c", ";url=/main/20240203040506mp_/http://example.org/c"],
  // Peers may send untrimmed whitespace.
  [`${"\u00a0".repeat(1_000_000)}x`, undefined],
])("a Refresh header leads to another archived page", (value, expected) => {
  const headers = replayHeaders(capture([["Refresh", value]]), { collection: "main", purpose: "mp" });
  expect(headers.find(([name]) => name === "Refresh")?.[1]).toBe(expected);
});

test("a redirect to a script leads nowhere", () => {
  expect(sent([["Location", "javascript:alert(1)"]]).filter((line) => line.startsWith("Location"))).toEqual([]);
});

test("no recorded header can set a cookie or a policy, or break the framing of the response", async () => {
  const header = fc.tuple(fc.string(), fc.string({ unit: "binary" }));
  await fc.assert(
    fc.property(fc.array(header), fc.webUrl(), (headers, url) => {
      for (const [name, value] of replayHeaders(capture(headers, url), { collection: "main", purpose: "id" })) {
        expect(name).toMatch(/^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/);
        expect(value).not.toMatch(/[\r\n\0]/);
        expect(name.toLowerCase()).not.toBe("set-cookie");
      }
    }),
  );
});
