import * as fc from "fast-check";
import { expect, test } from "vitest";
import { pngImage } from "../../../../test/testkit/samples/png-image.ts";
import { checkImage } from "./raster-image.ts";

/** Written by Pillow, one pixel high, by width. The JPEG files are cut after their frame header. */
const SAMPLES = {
  4096: {
    lossy:
      "UklGRqoAAABXRUJQVlA4IJ4AAADwEACdASoAEAEAP/3+/3+/uzayICgD8D+JaW7hdrEbQAnsA99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk4UAA/v8UMAAAAAAAAAAAAA==",
    lossless: "UklGRiAAAABXRUJQVlA4TBQAAAAv/w8AAAcQEf0PAAnh/3stov+pHw==",
    extended:
      "UklGRtQAAABXRUJQVlA4WAoAAAAQAAAA/w8AAAAAQUxQSA8AAAABBxAREQASwv/3WkT/Uz8AVlA4IJ4AAADwEACdASoAEAEAP/3+/3+/uzayICgD8D+JaW7hdrEbQAnsA99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk4UAA/v8UMAAAAAAAAAAAAA==",
    jpeg: "/9j/4AAQSkZJRgABAQAAAQABAAD/2wBDAAgGBgcGBQgHBwcJCQgKDBQNDAsLDBkSEw8UHRofHh0aHBwgJC4nICIsIxwcKDcpLDAxNDQ0Hyc5PTgyPC4zNDL/wgALCAABEAABAREA/8QAFQAB",
  },
  4097: {
    lossy:
      "UklGRqoAAABXRUJQVlA4IJ4AAAAQEQCdASoBEAEAP/3+/3+/uzayICgD8D+JaW7hd2EbQAnsA99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk4/gAAP7/ihgAAAAAAAAAAA==",
    lossless: "UklGRiAAAABXRUJQVlA4TBQAAAAvABAAAAcQEf0PAAnh/3stov/pHw==",
    extended:
      "UklGRtQAAABXRUJQVlA4WAoAAAAQAAAAABAAAAAAQUxQSA8AAAABBxAREQASwv/3WkT/0z8AVlA4IJ4AAAAQEQCdASoBEAEAP/3+/3+/uzayICgD8D+JaW7hd2EbQAnsA99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk5D32ych77ZOQ99snIe+2TkPfbJyHvtk4/gAAP7/ihgAAAAAAAAAAA==",
    jpeg: "/9j/4AAQSkZJRgABAQAAAQABAAD/2wBDAAgGBgcGBQgHBwcJCQgKDBQNDAsLDBkSEw8UHRofHh0aHBwgJC4nICIsIxwcKDcpLDAxNDQ0Hyc5PTgyPC4zNDL/wgALCAABEAEBAREA/8QAFQAB",
  },
};

const samples = (width: keyof typeof SAMPLES): readonly Buffer[] => [
  ...Object.values(SAMPLES[width]).map((text) => Buffer.from(text, "base64")),
  pngImage(width, 1),
];

test("PNG, JPEG and the three kinds of WebP are accepted up to the pixel limit", () => {
  const types = ["webp", "webp", "webp", "jpeg", "png"].map((type) => ({ type: `image/${type}` }));
  expect(samples(4096).map(checkImage)).toMatchObject(types);
  for (const bytes of [...samples(4097), pngImage(1, 4097)]) expect(checkImage(bytes)).toEqual({ problem: "size" });
});

test.each(["", "<svg/>", "<!doctype html>", "GIF89a", "RIFF0000WAVEfmt 0000000000000000"])("%j is rejected", (text) => {
  expect(checkImage(Buffer.from(text))).toEqual({ problem: "type" });
});

test("truncated and corrupted headers never throw", async () => {
  const damaged = fc.property(
    fc.constantFrom(...samples(4096)),
    fc.nat(110),
    fc.uint8Array(),
    (sample, length, rest) => {
      expect(checkImage(Buffer.concat([sample.subarray(0, length), rest]))).toBeDefined();
    },
  );
  await fc.assert(damaged, { numRuns: 2_000 });
});
