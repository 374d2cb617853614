import { expect, test, vi } from "vitest";
import { checkLongest, type FileVersions, heldVersions, shorterVersions, type VersionState } from "./file-versions.ts";

const CHAIN = { short: "middle", middle: "long", other: "another" };

const versions = (states: Record<string, VersionState>, chain: Record<string, string> = CHAIN): FileVersions => ({
  collection: "web",
  replacements: async () => new Map(Object.entries(chain)),
  beginsWith: async () => true,
  stateOf: async (hash) => states[hash],
});

test("the withdrawal of a replaced file is refused with the longest version that has its captures", async () => {
  await expect(checkLongest(versions({ long: "shown" }), "short", false)).rejects.toThrow(/withdraw long\b/);
  await expect(checkLongest(versions({ middle: "shown", long: "shown" }), "short", true)).rejects.toMatchObject({
    code: "REPLACED",
    details: { longer: "long" },
  });
  await checkLongest(versions({ short: "shown", another: "shown" }), "short", true);
  await checkLongest(versions({ short: "shown", long: "shown" }), "long", true);
});

test("a longer version in the trash only refuses a withdrawal for good", async () => {
  await expect(checkLongest(versions({ long: "trashed" }), "short", true)).rejects.toThrow(/withdraw long\b/);
  await checkLongest(versions({ long: "trashed" }), "short", false);
});

test("a withdrawal covers the shorter versions, unless they came back after the file had gone", async () => {
  const held = versions({ short: "shown", middle: "trashed", long: "shown", other: "shown" });
  expect(await shorterVersions(held, "long", "shown")).toEqual(["short", "middle"]);
  expect(await shorterVersions(held, "middle", "shown")).toEqual(["short"]);
  expect(await shorterVersions(held, "long", "trashed")).toEqual(["middle"]);
  expect(await shorterVersions(held, "long", undefined)).toEqual([]);
});

test("a long chain of replacements, which a record can have, is followed only once", async () => {
  const hashes = Array.from({ length: 20_000 }, (_, at) => String(at));
  const chain = new Map(hashes.map((hash, at) => [hash, String(at + 1)]));
  const replacements = vi.fn(async () => chain);
  const long = { ...versions({ 0: "shown", 20000: "trashed" }), replacements };
  await checkLongest(long, "0", false);
  expect(replacements).toHaveBeenCalledTimes(2);
  expect(await heldVersions(long, hashes.slice(1))).toEqual(["20000", "0"]);
});

test("a cycle of replacements ends", async () => {
  const cycle = versions({ a: "shown" }, { a: "b", b: "a" });
  await checkLongest(cycle, "a", true);
  expect(await shorterVersions(cycle, "a", "shown")).toEqual([]);
});
