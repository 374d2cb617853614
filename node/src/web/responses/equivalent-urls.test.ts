import { expect, test } from "vitest";
import { isEquivalent, plainUrl } from "./equivalent-urls.ts";

const SITE = "https://example.org/";
/** 1714979289 in Unix time. */
const CAPTURED = "20240506070809";

test.each([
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
])("?%s means the recorded ?%s: %s", (asked, recorded, expected) => {
  expect(isEquivalent(`${SITE}?${asked}`, { url: `${SITE}?${recorded}`, timestamp: CAPTURED })).toBe(expected);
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
  expect(plainUrl(SITE + url)).toBe(expected && SITE + expected);
});
