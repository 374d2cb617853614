import CFB from "cfb";
import { expect, test, vi } from "vitest";
import { compoundFile } from "../../../../test/testkit/samples/compound-files.ts";
import { openCompoundFile, writeCompoundFile } from "./compound-file.ts";

const bytesOf = (length: number): Buffer => Buffer.alloc(length, "a pattern of 23 letters");

test("streams of any size are read, apart from those of embedded objects", () => {
  // The header cannot list all sectors of the table for the largest.
  const streams = { Small: bytesOf(100), Limit: bytesOf(4_096), Large: bytesOf(7_500_000) };
  const root = openCompoundFile(compoundFile({ ...streams, "Object/Inner": bytesOf(5) }), expect.unreachable);
  const stream = (name: string) => root.streams.get(name.toUpperCase())?.();
  for (const [name, bytes] of Object.entries(streams)) expect(stream(name)?.equals(bytes), name).toBe(true);
  expect([stream("Inner"), stream("Object")]).toEqual([undefined, undefined]);
  expect(root.storages.get("OBJECT")?.streams.get("INNER")?.()).toEqual(bytesOf(5));
});

test("a chain of sectors or a tree of entries that leads back to itself ends there", () => {
  const file = compoundFile({ Text: bytesOf(5_000) });
  const entry = file.indexOf("Text", 0, "utf16le");
  const sectorAt = (header: number): number => 512 * (1 + file.readUInt32LE(header));
  const first = file.readUInt32LE(entry + 0x74);
  file.writeUInt32LE(first, sectorAt(0x4c) + 4 * (first + 1));
  file.writeUInt32LE((entry - sectorAt(0x30)) / 128, entry + 0x44);
  const onDamage = vi.fn();
  expect(openCompoundFile(file, onDamage).streams.get("TEXT")?.()).toEqual(bytesOf(1_024));
  expect(onDamage).toHaveBeenCalledTimes(2);
});

test("streams that share their sectors do not multiply the size of a file", () => {
  const file = compoundFile({ One: bytesOf(5_000), Two: bytesOf(5_000) });
  const startOf = (name: string): number => file.indexOf(name, 0, "utf16le") + 0x74;
  file.writeUInt32LE(file.readUInt32LE(startOf("One")), startOf("Two"));
  const onDamage = vi.fn();
  const { streams } = openCompoundFile(file, onDamage);
  expect(["ONE", "TWO", "ONE"].map((name) => streams.get(name)?.().length)).toEqual([5_000, 0, 5_000]);
  expect(onDamage).toHaveBeenCalledOnce();
});

test("another library reads a written file whose table has several sectors", () => {
  const streams = { LARGE: bytesOf(4_200_000), NEXT: bytesOf(4_097) };
  const written = CFB.parse(writeCompoundFile(streams));
  for (const [name, bytes] of Object.entries(streams))
    expect(bytes.equals(Buffer.from(CFB.find(written, name)?.content ?? [])), name).toBe(true);
});
