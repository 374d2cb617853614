import { expect, test } from "vitest";
import type { StoredRecord } from "../../mirrors/records/interfaces.ts";
import { StoredCopies } from "./stored-copies.ts";

const { signal } = new AbortController();

/** A mirror whose record lists three files, of which the last is withdrawn. */
function mirror() {
  const held = new Set(["a"]);
  const archive = { reads: 0, change: Promise.resolve() };
  const bytesOf = async () => {
    archive.reads += 1;
    return held.size;
  };
  const copies = new StoredCopies({
    services: {
      intake: { room: { bytesOf } },
      holdings: {
        nextChange: () => archive.change,
        heldOf: async (_name, all) => new Set(all.filter((hash) => held.has(hash))),
      },
      mirrorStates: { all: new Map([["news", { owner: "owner", collection: "news" }]]) },
    },
    records: {
      get: () => ({ record: { feed: { head: "head" } }, isRevoked: false }) as StoredRecord,
      async *listedFiles() {
        yield* [["a"], ["b", "c"]];
      },
      signedFiles: async (_ref, hashes) => new Set(hashes.filter((hash) => hash !== "c")),
    },
  });
  const add = (hash: string): void => {
    held.add(hash);
    archive.change = Promise.resolve();
  };
  return { copies, archive, add };
}

test("a size is read again only after a file has changed", async () => {
  const { copies, archive, add } = mirror();
  expect([await copies.bytesOf("news"), await copies.bytesOf("news"), archive.reads]).toEqual([1, 1, 1]);
  add("b");
  expect([await copies.bytesOf("news"), archive.reads]).toEqual([2, 2]);
});

test("a mirror has its files only if it has all that the owner has signed", async () => {
  const { copies, add } = mirror();
  expect(await copies.hasSignedFiles("news", signal)).toBe(false);
  add("b");
  expect(await copies.hasSignedFiles("news", signal)).toBe(true);
  expect(await copies.hasSignedFiles("without-record", signal)).toBe(false);
});
