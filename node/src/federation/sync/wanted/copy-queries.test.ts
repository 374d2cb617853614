/** Which copies can be released when a policy requires fewer. */
import { expect, test } from "vitest";
import { openForWriting } from "../../../archive/storage/database.ts";
import { MIGRATIONS, wantedQueries } from "./queries.ts";

const SENT = "a".repeat(64);
const COPIED = "b".repeat(64);
const collection = "web";
const freed = { size: 5, atMs: 1, holders: ["p"], onlyCopy: true };

function copying() {
  const database = openForWriting(":memory:", MIGRATIONS);
  const calls = wantedQueries(database);
  const [pair = 0] = calls.load([{ peer: "p", collection }]).map(({ id }) => id);
  const hashes = [SENT, COPIED];
  return {
    calls,
    done: (spare: readonly string[] = []) => calls.done({ pair, hashes, copied: hashes, spare }),
    spare: () => calls.listSpare(9).map(({ hash }) => hash),
    [Symbol.dispose]: () => database.close(),
  };
}

test("a copied file that is also uploaded here never counts as an excess copy", () => {
  using copies = copying();
  const { calls, done, spare } = copies;
  done([SENT]);
  expect(spare()).toEqual([SENT]);
  calls.own({ collection, hashes: [SENT] });
  expect(spare()).toEqual([]);
  expect(calls.beginCount(collection)).toBe(true);
  for (let peers = 0; peers < 3; peers += 1) calls.countListed({ collection, hashes: [SENT, COPIED] });
  calls.endCount({ collection, maxCopies: 1 });
  expect(spare()).toEqual([COPIED]);
  expect([SENT, COPIED].map((hash) => calls.freed({ ...freed, collection, hash }))).toEqual([false, true]);
  expect(calls.beginCount(collection)).toBe(false);
});

test("a file that is sent here while a policy copies it stays", () => {
  using copies = copying();
  const { calls, done, spare } = copies;
  calls.own({ collection, hashes: [SENT] });
  done([SENT, COPIED]);
  expect(spare()).toEqual([COPIED]);
});

test("an explicit request may free a file that was uploaded here", () => {
  using copies = copying();
  copies.calls.own({ collection, hashes: [SENT] });
  expect(copies.calls.freed({ ...freed, collection, hash: SENT, onlyCopy: false })).toBe(true);
});
