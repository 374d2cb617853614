import { expect, test } from "vitest";
import { compoundFile } from "../../../../test/testkit/compound-files.ts";
import { openCompoundFile } from "./compound-file.ts";

const bytesOf = (length: number): Buffer => Buffer.alloc(length, "a pattern of 23 letters");

test("streams of any size are read, but not those of embedded objects", () => {
  // The header cannot list all sectors of the table for the largest.
  const streams = { Small: bytesOf(100), Limit: bytesOf(4_096), Large: bytesOf(7_500_000) };
  const stream = openCompoundFile(compoundFile({ ...streams, "Object/Inner": bytesOf(5) }));
  for (const [name, bytes] of Object.entries(streams))
    expect(stream(name.toLowerCase())?.equals(bytes), name).toBe(true);
  expect([stream("Inner"), stream("Object")]).toEqual([undefined, undefined]);
});

test("a chain of sectors or a tree of entries that leads back to itself ends there", () => {
  const file = compoundFile({ Text: bytesOf(5_000) });
  const entry = file.indexOf("Text", 0, "utf16le");
  const sectorAt = (header: number): number => 512 * (1 + file.readUInt32LE(header));
  const first = file.readUInt32LE(entry + 0x74);
  file.writeUInt32LE(first, sectorAt(0x4c) + 4 * (first + 1));
  file.writeUInt32LE((entry - sectorAt(0x30)) / 128, entry + 0x44);
  expect(openCompoundFile(file)("Text")).toEqual(bytesOf(1_024));
});
