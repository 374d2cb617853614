import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { constants, createZstdCompress } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FrameBounds } from "./zstd-frame-bounds.ts";

/** They compress to RLE, raw and compressed blocks. */
const CONTENTS = [
  (size: number) => Buffer.alloc(size),
  (size: number) => createHash("shake128", { outputLength: size }).digest(),
  (size: number) => Buffer.alloc(size, "the ferns of the town "),
];

test("a frame ends where its encoder ended it, however its bytes arrive", async () => {
  const frames = fc.record({
    content: fc.constantFrom(...CONTENTS),
    size: fc.constantFrom(0, 1, 255, 256, 70_000, 400_000),
    hasChecksum: fc.boolean(),
    hasSize: fc.boolean(),
  });
  await fc.assert(
    fc.property(frames, fc.constantFrom(1, 2, 7, 2 ** 20), async ({ content, size, hasChecksum, hasSize }, step) => {
      const params = { [constants.ZSTD_c_checksumFlag]: Number(hasChecksum) };
      const encoder = createZstdCompress({ params, ...(hasSize && { pledgedSrcSize: size }) });
      const frame = await buffer(encoder.end(content(size)));
      const file = Buffer.concat([frame, frame]);
      const bounds = new FrameBounds();
      let length = 0;
      for (let at = 0; !bounds.isEnded && at < file.length; at += step)
        length += bounds.take(file.subarray(at, at + step)).length;
      expect([length, bounds.isEnded]).toEqual([frame.length, true]);
    }),
  );
});

test.each([
  [1, 1],
  [2, 2],
  [3, 4],
])("the flag %i announces a dictionary id of %i bytes", (flag, bytes) => {
  const frame = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, flag, 0, ...Buffer.alloc(bytes, 9), 1, 0, 0]);
  expect(new FrameBounds().take(Buffer.concat([frame, frame]))).toHaveLength(frame.length);
});
