import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ListedCapture } from "../../archive/archive.ts";
import { mergeLists, withUntrusted } from "./merge-lists.ts";

const at = (second: number, digest: string): ListedCapture => ({
  collection: "web",
  url: "http://example.org/",
  mime: "text/html",
  status: 200,
  digest,
  timestamp: String(20200101000000 + second),
});
/** An archive's response to a request for a part of its list. */
const part = (list: readonly ListedCapture[], from: string | undefined, limit: number) =>
  list.filter(({ timestamp }) => from === undefined || timestamp >= from).slice(0, limit);

test("lists that follow each other have every capture once, however the archives share them", async () => {
  const capture = fc.tuple(fc.integer({ min: 0, max: 59 }), fc.constantFrom("a", "b"));
  await fc.assert(
    fc.property(fc.array(fc.array(capture, { maxLength: 30 }), { maxLength: 4 }), (contents) => {
      const archives = contents.map((list) =>
        // An archive has no duplicate captures.
        [...new Map(list.map(([second, digest]) => [`${second} ${digest}`, at(second, digest)])).values()].toSorted(
          (a, b) => Number(a.timestamp) - Number(b.timestamp),
        ),
      );
      const found: string[] = [];
      let next: string | undefined;
      do {
        const page = mergeLists(
          archives.map((list) => part(list, next, 7)),
          7,
        );
        found.push(...page.captures.map(({ timestamp, digest }) => `${timestamp} ${digest}`));
        next = page.next;
      } while (next !== undefined);
      const all = new Set(archives.flat().map(({ timestamp, digest }) => `${timestamp} ${digest}`));
      expect(found.toSorted()).toEqual([...all].toSorted());
    }),
  );
});

test("paging continues past a second whose captures fill a whole page", () => {
  const crowd = ["a", "b", "c", "d"].map((digest) => at(0, digest));
  const { captures, next } = mergeLists([part([...crowd, at(1, "z")], undefined, 3)], 3);
  expect([captures.length, next]).toEqual([3, "20200101000001"]);
});

test("however much an untrusted peer lists, the captures of others stay in the list", () => {
  const flood = ["a", "b", "c", "d"].map((digest) => at(0, digest));
  const known = mergeLists([[at(1, "y"), at(2, "z")]], 3);
  expect(withUntrusted(known, [flood], 3)).toEqual({ captures: [at(0, "a"), at(1, "y"), at(2, "z")], next: undefined });
  const cut = mergeLists([["x", "y", "z"].map((digest, second) => at(second, digest))], 3);
  expect(withUntrusted(cut, [[at(0, "x"), at(1, "a"), at(5, "b")]], 3)).toEqual({
    captures: [at(0, "x"), at(1, "y"), at(1, "a")],
    next: at(2, "").timestamp,
  });
  expect(withUntrusted(mergeLists([[]], 3), [flood], 3)).toEqual(mergeLists([flood], 3));
});
