import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { httpResponse, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { RestartPoints } from "./large-block.ts";
import { openPayload } from "./payload.ts";
import { readRecordAt } from "./record-reader.ts";

const MIB = 1024 ** 2;
const noise = createHash("shake128", { outputLength: 13 * MIB })
  .update("film")
  .digest();
/** Deflate stores the first as it is, and codes the second, with references to earlier bytes. */
const film = Buffer.concat([noise.subarray(0, 5 * MIB), Buffer.from(noise.subarray(5 * MIB).map((byte) => byte & 15))]);
const record = warcRecord({ uri: "https://example.org/film", block: httpResponse({ body: film }) });
const packed = gzipSync(record, { level: 1 });

function stored(bytes: Uint8Array, length = bytes.length) {
  const points = new RestartPoints();
  const file = {
    points,
    bytesRead: 0,
    async from(position: number): Promise<Buffer> {
      file.bytesRead = 0;
      const read = async (at: number, wanted: number) => {
        file.bytesRead += bytes.subarray(at, at + wanted).length;
        return bytes.subarray(at, at + wanted);
      };
      const place = { offset: 0, skip: 0, length };
      await using opened = await readRecordAt({ size: bytes.length, read }, place, undefined, points.of("file"));
      const { body } = await openPayload(opened.record);
      return Buffer.concat(await Array.fromAsync(body.from?.(position) ?? []));
    },
  };
  return file;
}

test("an uncompressed record is read from any position", async () => {
  const file = stored(record, record.length - 4);
  for (const at of [12 * MIB + 1, film.length - 1, 0]) {
    expect((await file.from(at)).equals(film.subarray(at))).toBe(true);
    expect(file.bytesRead).toBeLessThan(film.length - at + MIB);
  }
});

test("a gzip member is read from the last restart point that a reader has passed", async () => {
  const file = stored(packed);
  expect((await file.from(film.length - 1)).equals(film.subarray(-1))).toBe(true);
  for (const at of [12 * MIB + 5, 12 * MIB + 5, 8 * MIB - 1, 4 * MIB, 0])
    expect((await file.from(at)).equals(film.subarray(at)), String(at)).toBe(true);
  await file.from(12 * MIB + 5);
  expect(file.bytesRead).toBeLessThan(2 * MIB);
  file.points.clear();
  await file.from(12 * MIB + 5);
  expect(file.bytesRead).toBeGreaterThan(packed.length);
});

test("damage before a restart point still fails the checksum", async () => {
  const damaged = Buffer.from(packed);
  damaged.writeUInt8(damaged.readUInt8(MIB) ^ 1, MIB);
  const file = stored(damaged);
  for (const at of [0, 12 * MIB]) await expect(file.from(at)).rejects.toMatchObject({ code: "BLOCK_DAMAGED" });
});

test.each([
  ["an uncompressed", record],
  ["a gzip", packed],
])("%s file that is cut off fails", async (_name, bytes) => {
  const reading = stored(bytes.subarray(0, -1_000), bytes.length).from(12 * MIB);
  await expect(reading).rejects.toMatchObject({ code: "BLOCK_DAMAGED" });
});
