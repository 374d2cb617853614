import { expect, test } from "vitest";
import { readSessionState } from "./session-state.ts";

const LOGIN = {
  name: "sid",
  value: "s3cret",
  domain: ".example.org",
  path: "/",
  expires: 2_000_000_000,
  httpOnly: true,
};

test("cookies.txt is read as browsers and their extensions write it", () => {
  const text = [
    "# Netscape HTTP Cookie File",
    "# https://curl.se/docs/http-cookies.html",
    "",
    "#HttpOnly_.example.org\tTRUE\t/\tTRUE\t2000000000\tsid\ts3cret",
    "members.example.org\tFALSE\t/area\tFALSE\t0\ttheme\t",
  ].join("\r\n");
  const theme = { name: "theme", value: "", domain: "members.example.org", path: "/area", expires: -1 };
  expect(readSessionState(`\uFEFF${text}\r\n`)).toEqual({
    cookies: [
      { ...LOGIN, secure: true },
      { ...theme, httpOnly: false, secure: false },
    ],
    origins: [],
  });
  expect(readSessionState(text.replaceAll("\t", " ").replace("theme ", "theme")).cookies).toHaveLength(2);
});

test("the storage state of Playwright is read without what crawls do not need", () => {
  const cookie = { ...LOGIN, secure: true, sameSite: "Lax" };
  const origin = { origin: "https://example.org", localStorage: [{ name: "token", value: "t0ken" }] };
  const exported = { cookies: [{ ...cookie, partitionKey: "x" }], origins: [{ ...origin, indexedDB: [] }] };
  expect(readSessionState(JSON.stringify(exported))).toEqual({ cookies: [cookie], origins: [origin] });
});

const WRONG_PLACES = [
  "a b\tFALSE\t/\tFALSE\t0\tsid\ts3cret",
  '{"origins": [{"origin": "null", "localStorage": [{"name": "sid", "value": "s3cret"}]}]}',
];

test("an invalid export is rejected, and the message does not quote it", () => {
  for (const text of [
    "",
    "{}",
    '{"cookies": s3cret}',
    '{"cookies": [{"value": "s3cret"}]}',
    "Cookie: sid=s3cret",
    ...WRONG_PLACES,
  ]) {
    expect(() => readSessionState(text), text).toThrow(/^(?!.*s3cret).*cannot be read/);
  }
});

const { expires, ...UNDATED } = { ...LOGIN, secure: true };
const row = (...fields: readonly (string | number)[]) => fields.join("\t");

test.each([
  ["Cookie-Editor", [{ ...UNDATED, expirationDate: expires, hostOnly: false, sameSite: null, storeId: null }]],
  [
    "EditThisCookie",
    [{ ...UNDATED, domain: "example.org", hostOnly: false, expirationDate: expires, sameSite: "unspecified" }],
  ],
  ["Puppeteer", [{ ...UNDATED, expires, size: 9, session: false, priority: "Medium" }]],
  ["Selenium", [{ ...UNDATED, expiry: expires }]],
  [
    "an extension that counts milliseconds",
    { url: "https://example.org", cookies: [{ ...UNDATED, expires: expires * 1_000 }] },
  ],
  [
    "Cookie Quick Manager",
    [
      {
        "Host raw": "https://.example.org/",
        "Name raw": "sid",
        "Content raw": "s3cret",
        "Expires raw": String(expires),
        "Send for raw": "true",
        "HTTP only raw": "true",
        "This domain only raw": "false",
      },
    ],
  ],
  [
    "yt-dlp, with the time of Chromium",
    row("#HttpOnly_.example.org", "TRUE", "/", "TRUE", "13644473600000000", "sid", "s3cret"),
  ],
  ["developer tools", row("sid", "s3cret", ".example.org", "/", "2033-05-18T03:33:20.000Z", 9, "✓", "✓", "Lax")],
])("cookies of %s", (_tool, exported) => {
  const text = typeof exported === "string" ? exported : JSON.stringify(exported);
  expect(readSessionState(text).cookies).toEqual([{ ...LOGIN, secure: true }]);
});

test.each([
  ["Cookie: sid=s3cret; b=c=", "www.example.org"],
  ['"sid=s3cret; b=c="', "https://www.example.org/members"],
  ["GET / HTTP/1.1\r\nHost: www.example.org\r\nCookie: sid=s3cret; b=c=", undefined],
  ["curl 'https://www.example.org/a' \\\n  -H 'accept: */*' \\\n  -b $'sid=s3cr\\u0065t; b=c='", undefined],
  ['curl ^"https://www.example.org/a^" ^\n  -H ^"Cookie: sid=s3cret; b=c=^"', undefined],
])("the cookies of a header go to one host, and only over HTTPS (%#)", (text, site) => {
  const place = { domain: "www.example.org", path: "/", secure: true, expires: -1 };
  expect(readSessionState(text, site).cookies).toMatchObject([
    { name: "sid", value: "s3cret", ...place },
    { name: "b", value: "c=", ...place },
  ]);
});

test("wget writes the port after the host, and no mark for HttpOnly", () => {
  const text = `# HTTP Cookie File\n\n${row("www.example.org:8080", "FALSE", "/", "FALSE", expires, "sid", "s3cret")}\n`;
  expect(readSessionState(text).cookies).toEqual([
    { ...LOGIN, domain: "www.example.org", httpOnly: false, secure: false },
  ]);
});

test("the cookies.txt of Cookie Quick Manager says whether a cookie is for one host only", () => {
  const text = [
    row(".example.org", "false", "/", "true", expires, "wide", "1"),
    row("www.example.org", "true", "/", "true", 0, "narrow", "2"),
  ].join("\n");
  expect(readSessionState(text).cookies.map(({ domain }) => domain)).toEqual([".example.org", "www.example.org"]);
});
