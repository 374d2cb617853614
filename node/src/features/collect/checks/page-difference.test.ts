import { PNG } from "pngjs";
import { expect, test } from "vitest";
import { screenshotDifference, textDifference } from "./page-difference.ts";

const WIDTH = 640;
const HEIGHT = 480;
type Box = readonly [top: number, height: number];

/** A white page with black boxes on it. */
function picture(boxes: readonly Box[]): Buffer {
  const png = new PNG({ width: WIDTH, height: HEIGHT });
  png.data.fill(255);
  for (const [top, height] of boxes) {
    for (let y = top; y < top + height; y += 1) {
      for (let x = 100; x < 500; x += 1) png.data.fill(0, (y * WIDTH + x) * 4, (y * WIDTH + x) * 4 + 3);
    }
  }
  return PNG.sync.write(png);
}

const PAGE: readonly Box[] = [
  [100, 40],
  [200, 80],
  [330, 20],
];

test("a page that moved differs less than one that lacks a part", () => {
  const recorded = picture(PAGE);
  expect(screenshotDifference(recorded, recorded)).toBe(0);
  const moved = screenshotDifference(recorded, picture(PAGE.map(([top, height]) => [top + 24, height]))) ?? 1;
  const lacking = screenshotDifference(recorded, picture(PAGE.slice(0, 1))) ?? 0;
  expect(moved).toBeGreaterThan(0);
  expect(moved).toBeLessThan(0.05);
  expect(lacking).toBeGreaterThan(0.1);
  expect(screenshotDifference(recorded, Buffer.from("no picture, though it is long enough"))).toBeUndefined();
});

test("texts differ by the words that only one of them has", () => {
  expect(textDifference("Moss and ferns", "ferns, and MOSS")).toBe(0);
  expect(textDifference("one two three four", "one two")).toBeCloseTo(1 / 3);
  expect([textDifference("", ""), textDifference("moss", "")]).toEqual([0, 1]);
});
