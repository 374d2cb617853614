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
