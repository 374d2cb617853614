import { expect, test } from "vitest";
import { originOf } from "./request-origin.ts";

const BROWSER = { "sec-fetch-site": "same-origin" };

test.each([
  ["archive.example.org", BROWSER, undefined, "https://archive.example.org"],
  ["archive.example.org", {}, undefined, "http://archive.example.org"],
  ["localhost:8480", BROWSER, undefined, "http://localhost:8480"],
  ["127.0.0.2:8480", BROWSER, undefined, "http://127.0.0.2:8480"],
  ["upstream:8480", {}, "https://archive.example.org", "https://archive.example.org"],
])("plain HTTP to %s with %j and the public address %s", (host, headers, publicUrl, origin) => {
  expect(originOf({ protocol: "http", host, headers, publicUrl })).toBe(origin);
});
