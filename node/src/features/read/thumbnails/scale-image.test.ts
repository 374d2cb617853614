import jpeg from "jpeg-js";
import { expect, test } from "vitest";
import { pngImage } from "../../../../../test/testkit/samples/png-image.ts";
import { thumbnailOf } from "./scale-image.ts";

const SMALL = pngImage(16, 10);
const HEADER_END = 33;

test("a thumbnail shows the top of a tall screenshot", () => {
  const whiteAboveBlack = Buffer.alloc(160 * 400).fill(255, 0, 160 * 100);
  const { width, height, data } = jpeg.decode(thumbnailOf(pngImage(160, 400, whiteAboveBlack)) ?? []);
  expect([width, height]).toEqual([560, 350]);
  expect(data.every((value) => value > 250)).toBe(true);
});

test("nothing that is hidden in a JPEG reaches the thumbnail", () => {
  const image = jpeg.encode({ width: 8, height: 8, data: Buffer.alloc(256), comments: ["<script>"] }).data;
  expect(image.includes("<script>")).toBe(true);
  expect(Buffer.from(thumbnailOf(image) ?? "<script>").includes("<script>")).toBe(false);
});

test.each([
  ["nothing", Buffer.alloc(0)],
  ["SVG", Buffer.from('<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>')],
  ["a truncated PNG", SMALL.subarray(0, 45)],
  ["a truncated JPEG", Buffer.from([0xff, 0xd8, 0xff, 0xe0, 0, 16])],
  ["too many pixels", pngImage(4_000, 3_000)],
  ["a second header", Buffer.concat([SMALL.subarray(0, HEADER_END), pngImage(32, 32).subarray(8)])],
])("%s gives no thumbnail", (_name, image) => {
  expect(thumbnailOf(image)).toBeUndefined();
});
