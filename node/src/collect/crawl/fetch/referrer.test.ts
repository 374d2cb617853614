import { expect, test } from "vitest";
import { refererFor, referrerPolicyOf } from "./referrer.ts";

const PAGE = "https://site.example/album?year=1";
const ORIGIN = "https://site.example/";

test.each([
  ["", [PAGE, ORIGIN, undefined]],
  ["no-referrer", [undefined, undefined, undefined]],
  ["origin, Same-Origin, unknown", [PAGE, undefined, undefined]],
  ["origin", [ORIGIN, ORIGIN, ORIGIN]],
  ["no-referrer-when-downgrade", [PAGE, PAGE, undefined]],
  ["unsafe-url", [PAGE, PAGE, PAGE]],
])("the policy %j", (header, expected) => {
  const source = { referrer: `${PAGE}#top`, policy: referrerPolicyOf(header) };
  const urls = ["https://site.example/a", "https://other.example/", "http://site.example/"];
  expect(urls.map((url) => refererFor(url, source))).toEqual(expected);
});
