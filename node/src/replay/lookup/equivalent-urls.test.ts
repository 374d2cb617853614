import { expect, test } from "vitest";
import { bareUrl, equivalentsAmong, plainUrl, withRules } from "./equivalent-urls.ts";

const SITE = "https://example.org/";
/** 1714979289 in Unix time. */
const CAPTURED = "20240506070809";

async function equivalents(asked: string, recorded: readonly string[]): Promise<readonly string[]> {
  const captures = recorded.map((query) => ({ url: `${SITE}?${query}`, timestamp: CAPTURED }));
  return (await equivalentsAmong(withRules(`${SITE}?${asked}`, "resource"), captures)).map(({ url }) =>
    url.slice(SITE.length + 1),
  );
}

test.each([
  ["draw=2&start=20&length=10", "draw=3&start=20&length=10", true],
  ["draw=3&start=30&length=10", "draw=3&start=20&length=10", false],
  ["draw=1234", "draw=1233", false],
  ["sEcho=2&iDisplayStart=20", "secho=3&idisplaystart=20", true],
  ["jsonrpc=2.0&method=list&id=4", "jsonrpc=2.0&method=list&id=1", true],
  ["jsonrpc=2.0&id=4&id.2_=1", "jsonrpc=2.0&id=5&id.2_=1", false],
  ["q=1&_=2", "q=1&_=1", true],
  ["q=1&c=__jp3", "q=1&c=__jp0", true],
  ["q=1&cb=done_2", "q=1&cb=done_1", true],
  ["id=7&_=1714979299999", "_=1500000000000&id=7", true],
  ["q=1&callback=jQuery9_5", "q=1&callback=jQuery1_1", true],
  ["t=1798000000000", "t=1714979288123", true],
  ["now=1714979290", "now=1714979289", true],
  ["0.12345678901234567", "0.9876543210987654", true],
  ["t=13", "t=12", false],
  ["id=4100999", "id=4100200", false],
  ["ean=4000000000024", "ean=4000000000017", false],
  ["r=site/contact", "r=site/about", false],
  ["ord=desc", "ord=asc", false],
  ["lat=0.1234567890123", "lat=0.9876543210987", false],
  // Frames of a weather radar.
  ["time=1714900000", "time=1714800000", false],
  ["time=1714900000", "time=1714979289", false],
  ["id=8&_=1714979299999", "id=7&_=1714979289000", false],
  ["_=1714979299999", "id=7&_=1714979289000", false],
])("?%s means the recorded ?%s: %s", async (asked, recorded, expected) => {
  expect(await equivalents(asked, [recorded])).toEqual(expected ? [recorded] : []);
});

test.each([
  ["page=3&seq=2", ["page=1&seq=1", "page=2&seq=2", "page=3&seq=3"], ["page=3&seq=3"]],
  ["q=b&requestId=9", ["q=a&requestId=0", "q=b&requestId=1"], ["q=b&requestId=1"]],
  ["board=news&seq=4", ["board=news&seq=1", "board=news&seq=2", "board=news&seq=3"], []],
  ["board=news&seq=1044", ["board=news&seq=1043", "board=events&seq=2210"], []],
  ["requestId=2&tab=a", ["requestId=1&tab=a", "requestId=1&tab=b"], []],
  ["id=3&tab=a", ["id=1&tab=a", "id=2&tab=b"], []],
])("other captures show whether ?%s has a counter", async (asked, recorded, expected) => {
  expect(await equivalents(asked, recorded)).toEqual(expected);
});

test.each([
  ["app.js?v=3.1", "app.js"],
  ["style.css?20240506", "style.css"],
  ["logo.png?t=1714979289000", "logo.png"],
  ["data?id=7&_=1714979289000", "data?id=7"],
  ["data.json?page=2&nocache=1", "data.json?page=2"],
  ["data.json?page=2", undefined],
  ["frame.jpg?t=13", undefined],
  ["photo.jpg?id=5&v=2", undefined],
  ["watch?v=3", undefined],
])("without what defeats caches, %s is %s", (url, expected) => {
  const ruled = withRules(SITE + url, "resource");
  expect(bareUrl(ruled)?.url ?? plainUrl(ruled)).toBe(SITE + (expected ?? url));
});
