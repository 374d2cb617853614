/** Which files become due again when a policy is widened. */
import { expect, test } from "vitest";
import { openForWriting } from "../../../archive/storage/database.ts";
import { NEVER_MS } from "./calls.ts";
import { MIGRATIONS, wantedQueries } from "./queries.ts";

const UNSOUND = "a".repeat(64);
const OTHER = "b".repeat(64);

test("an unsound file is skipped while only sound ones are accepted, and is due when all are", () => {
  using database = openForWriting(":memory:", MIGRATIONS);
  const calls = wantedQueries(database);
  const [pair = 0] = calls.load([{ peer: "p", collection: "web" }]).map(({ id }) => id);
  const items = [UNSOUND, OTHER].map((hash) => ({ hash, size: 5, filename: undefined, reason: "queued" as const }));
  calls.page({ pair, cursor: "e:2", held: 0, items });
  calls.failed({ pair, hash: UNSOUND, reason: "unsound", failures: 1, dueMs: NEVER_MS });
  calls.failed({ pair, hash: OTHER, reason: "not-an-archive", failures: 1, dueMs: NEVER_MS });
  const due = () => calls.due({ pair, nowMs: 1, limit: 9, after: undefined }).map(({ hash }) => hash);
  expect(calls.limit({ pair, maxBytes: 9, onlySound: true })).toEqual({ unsound: 1, "not-an-archive": 1 });
  expect(due()).toEqual([]);
  expect(calls.limit({ pair, maxBytes: 9, onlySound: false })).toEqual({ queued: 1, "not-an-archive": 1 });
  expect(due()).toEqual([UNSOUND]);
});

test("files placed on other nodes wait until a peer appears or disappears, or the policy changes", () => {
  using database = openForWriting(":memory:", MIGRATIONS);
  const calls = wantedQueries(database);
  const [one = 0, other = 0] = calls.load(["p", "q"].map((peer) => ({ peer, collection: "web" }))).map(({ id }) => id);
  const items = [UNSOUND, OTHER].map((hash) => ({ hash, size: 5, filename: undefined, reason: "queued" as const }));
  calls.page({ pair: one, cursor: "e:2", held: 0, items });
  const due = () => calls.due({ pair: one, nowMs: 1, limit: 9, after: undefined }).map(({ hash }) => hash);
  const rest = { dueMs: 1_000 };
  calls.place({
    pair: one,
    items: [
      { hash: UNSOUND, reason: "placed-elsewhere", ...rest },
      { hash: OTHER, reason: "standing-by", ...rest },
    ],
  });
  expect([due(), calls.missingBytes(one)]).toEqual([[], 5]);
  expect([calls.standingByUntil(1_000), calls.standingByUntil(1_001)]).toEqual([0, 1]);
  calls.reconsider();
  expect(due()).toEqual([UNSOUND]);
  calls.page({ pair: other, cursor: "e:1", held: 0, items });
  expect(due()).toEqual([UNSOUND, OTHER]);
  expect(calls.standingByUntil(1_001)).toBe(0);
  expect(calls.copies({ collection: "web", hashes: [OTHER] }).map(({ peer }) => peer)).toEqual(["p", "q"]);
  expect(calls.limit({ pair: one, maxBytes: 9, onlySound: false })).toEqual({ queued: 2 });
});

test("a file that an earlier version found unsound is tried once more", () => {
  using database = openForWriting(":memory:", MIGRATIONS);
  database.exec(`INSERT INTO pairs (id, peer, collection) VALUES (1, 'p', 'web');
    INSERT INTO wanted (pair, hash, reason, due) VALUES (1, '${UNSOUND}', 'unsound', ${NEVER_MS})`);
  const calls = wantedQueries(database);
  const dueAfterStart = () => {
    calls.load([{ peer: "p", collection: "web" }]);
    return calls.due({ pair: 1, nowMs: 1, limit: 9, after: undefined });
  };
  expect(dueAfterStart()).toMatchObject([{ hash: UNSOUND }]);
  calls.failed({ pair: 1, hash: UNSOUND, reason: "unsound", failures: 2, dueMs: NEVER_MS });
  expect(dueAfterStart()).toEqual([]);
});

test("a retry that a wrong clock has planned becomes due, and an abandoned file does not", () => {
  using database = openForWriting(":memory:", MIGRATIONS);
  const calls = wantedQueries(database);
  const [pair = 0] = calls.load([{ peer: "p", collection: "web" }]).map(({ id }) => id);
  const items = [UNSOUND, OTHER].map((hash) => ({ hash, size: 5, filename: undefined, reason: "queued" as const }));
  calls.page({ pair, cursor: "e:2", held: 0, items });
  calls.failed({ pair, hash: UNSOUND, reason: "unsound", failures: 1, dueMs: NEVER_MS });
  calls.failed({ pair, hash: OTHER, reason: "holder-offline", failures: 1, dueMs: 1_000 });
  const dueWithin = (latestMs: number) => {
    calls.limitWaits({ pair, latestMs });
    return calls.due({ pair, nowMs: 1, limit: 9, after: undefined }).map(({ hash }) => hash);
  };
  expect([dueWithin(1_000), dueWithin(999)]).toEqual([[], [OTHER]]);
});
