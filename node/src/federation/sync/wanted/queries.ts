/** SQL queries for wanted files and for the cursors into peers' lists. */
import type { DatabaseSync, SQLInputValue, SQLOutputValue } from "node:sqlite";
import { inTransaction, type Migration, prepared } from "../../../archive/storage/database.ts";
import type { MissingReason } from "../../../contract/reports/federation-reports.ts";
import {
  type DueItem,
  NEVER_MS,
  type PairName,
  type ReasonCounts,
  type StoredPair,
  type WantedCalls,
} from "./calls.ts";
import {
  COPIED_MIGRATION,
  copiedQueries,
  PROMISES_MIGRATION,
  promiseQueries,
  recordCopied,
  removeHolder,
  SPARE_MIGRATION,
} from "./copy-queries.ts";
import { backlogQueries, ORIGINALS_MIGRATION, originalQueries } from "./mirror-queries.ts";

const QUOTA_MIGRATION: Migration =
  "CREATE TABLE fetched (policy TEXT PRIMARY KEY, day INTEGER NOT NULL, bytes INTEGER NOT NULL) WITHOUT ROWID";

function quotaQueries(database: DatabaseSync): Pick<WantedCalls, "fetched" | "noteFetched"> {
  return {
    fetched: ({ policy, day }) => {
      const row = prepared(database, "SELECT bytes FROM fetched WHERE policy = :policy AND day = :day").get({
        policy,
        day,
      });
      return Number(row?.["bytes"] ?? 0);
    },
    noteFetched: ({ policy, day, bytes }) =>
      void prepared(database, "INSERT OR REPLACE INTO fetched (policy, day, bytes) VALUES (:policy, :day, :bytes)").run(
        { policy, day, bytes },
      ),
  };
}

/** A file that is stored here has no row in `wanted`. It is only counted, in `held` of its pair. */
export const MIGRATIONS: readonly Migration[] = [
  `CREATE TABLE pairs (
     id INTEGER PRIMARY KEY, peer TEXT NOT NULL, collection TEXT NOT NULL, cursor TEXT, held INTEGER NOT NULL DEFAULT 0,
     UNIQUE (peer, collection));
   CREATE TABLE wanted (
     pair INTEGER NOT NULL, hash TEXT NOT NULL, size INTEGER, filename TEXT, reason TEXT NOT NULL,
     failures INTEGER NOT NULL DEFAULT 0, due INTEGER NOT NULL, PRIMARY KEY (pair, hash)) WITHOUT ROWID;
   CREATE INDEX wanted_by_due ON wanted (pair, due);
   CREATE INDEX wanted_by_hash ON wanted (hash)`,
  PROMISES_MIGRATION,
  SPARE_MIGRATION,
  QUOTA_MIGRATION,
  COPIED_MIGRATION,
  ORIGINALS_MIGRATION,
];

type Row = Record<string, SQLOutputValue>;

export function wantedQueries(database: DatabaseSync): WantedCalls {
  const run = (sql: string, ...values: SQLInputValue[]): void => void prepared(database, sql).run(...values);
  const all = (sql: string, ...values: SQLInputValue[]): Row[] => prepared(database, sql).all(...values);
  const counts = (pair: number): ReasonCounts =>
    Object.fromEntries(
      all("SELECT reason, count(*) AS count FROM wanted WHERE pair = ? GROUP BY reason", pair).map((row) => [
        String(row["reason"]),
        Number(row["count"]),
      ]),
    );
  return {
    load: (pairs) => {
      inTransaction(database, () => {
        keepOnly(database, pairs);
        retryUnsoundOnce(database);
      });
      return all("SELECT id, peer, collection, cursor, held FROM pairs").map((row) => toPair(row, counts));
    },
    reset: (pair) =>
      inTransaction(database, () => {
        const gone = all("DELETE FROM wanted WHERE pair = ? RETURNING hash", pair).map(({ hash }) => String(hash));
        scheduleRecount(database, pair, gone);
        run("UPDATE pairs SET cursor = NULL, held = 0 WHERE id = ?", pair);
      }),
    page: (input) => inTransaction(database, () => takePage(database, input)),
    replace: (input) => {
      inTransaction(database, () => replaceAll(database, input));
      return counts(input.pair);
    },
    recount: (input) => ({
      held: inTransaction(database, () => recount(database, input)),
      missing: counts(input.pair),
    }),
    due: ({ pair, nowMs, limit, after = { dueMs: -1, hash: "" } }) =>
      prepared(
        database,
        `SELECT hash, size, filename, reason, failures, due,
           (SELECT count(*) FROM wanted other INDEXED BY wanted_by_hash WHERE other.hash = wanted.hash) AS listed
         FROM wanted INDEXED BY wanted_by_due
         WHERE pair = :pair AND due <= :nowMs AND (due, hash) > (:afterDueMs, :afterHash) ORDER BY due, hash LIMIT :limit + 0`,
      )
        .all({ pair, nowMs, afterDueMs: after.dueMs, afterHash: after.hash, limit })
        .map(toDue),
    nextDue: (pair) => {
      const [row] = all("SELECT min(due) AS due FROM wanted INDEXED BY wanted_by_due WHERE pair = ?", pair);
      const due = row?.["due"];
      return due === null || due === undefined || Number(due) === NEVER_MS ? undefined : Number(due);
    },
    failed: ({ pair, hash, reason, failures, dueMs }) => {
      prepared(
        database,
        "UPDATE wanted SET reason = :reason, failures = :failures, due = :dueMs WHERE pair = :pair AND hash = :hash",
      ).run({ reason, failures, dueMs, pair, hash });
      if (GONE.has(reason)) scheduleRecount(database, pair, [hash]);
    },
    done: (input) => inTransaction(database, () => done(database, input)),
    drop: (input) => drop(database, input),
    limit: (input) => {
      inTransaction(database, () => limitTo(database, input));
      return counts(input.pair);
    },
    ...listings(database),
    ...placements(database),
    ...promiseQueries(database),
    ...quotaQueries(database),
    ...copiedQueries(database),
    ...backlogQueries(database),
    ...originalQueries(database),
  };
}

/** Queries for replication policies. */
function placements(
  database: DatabaseSync,
): Pick<WantedCalls, "copies" | "place" | "arrived" | "standingBy" | "standingByUntil" | "reconsider" | "limitWaits"> {
  return {
    arrived: (hashes) => {
      const update = "UPDATE wanted SET due = 0 WHERE due > 0 AND hash IN (SELECT value FROM json_each(?))";
      return Number(prepared(database, update).run(JSON.stringify(hashes)).changes);
    },
    standingBy: (input) =>
      prepared(
        database,
        `SELECT hash, size, filename, reason, failures, due, 0 AS listed FROM wanted
           WHERE pair = :pair AND hash > :after AND reason = 'standing-by' ORDER BY hash LIMIT :limit`,
      )
        .all(input)
        .map(toDue),
    copies: ({ collection, hashes }) =>
      prepared(
        database,
        `SELECT w.hash, p.peer FROM json_each(:hashes) asked CROSS JOIN wanted w INDEXED BY wanted_by_hash ON w.hash = asked.value
           JOIN pairs p ON p.id = w.pair WHERE p.collection = :collection AND ${IS_THERE}`,
      )
        .all({ hashes: JSON.stringify(hashes), collection })
        .map(({ hash, peer }) => ({ hash: String(hash), peer: String(peer) })),
    place: ({ pair, items }) =>
      inTransaction(database, () => {
        const update = prepared(
          database,
          "UPDATE wanted SET reason = :reason, due = :dueMs WHERE pair = :pair AND hash = :hash",
        );
        for (const { hash, reason, dueMs } of items) update.run({ reason, dueMs, pair, hash });
      }),
    standingByUntil: (beforeMs) => {
      // Files with a due time of 0 are about to be recounted.
      const row = prepared(
        database,
        `SELECT count(*) AS count FROM pairs p CROSS JOIN wanted w INDEXED BY wanted_by_due
           ON w.pair = p.id AND w.due > 0 AND w.due < ? WHERE w.reason = 'standing-by'`,
      ).get(beforeMs);
      return Number(row?.["count"] ?? 0);
    },
    limitWaits: ({ pair, latestMs }) => {
      const update = `UPDATE wanted INDEXED BY wanted_by_due SET due = 0
        WHERE pair = ? AND due > ? AND due < ? AND reason <> 'standing-by'`;
      prepared(database, update).run(pair, latestMs, NEVER_MS);
    },
    reconsider: () => database.exec("UPDATE wanted SET due = 0 WHERE reason = 'placed-elsewhere'"),
  };
}

/** Reasons after which a peer does not count as a holder of the file. */
const GONE: ReadonlySet<MissingReason> = new Set(["corrupt", "disputed", "no-holder", "refused"]);
const IS_THERE = `w.reason NOT IN (${[...GONE].map((reason) => `'${reason}'`).join()})`;

/** Makes `placed-elsewhere` files due again, because the pair's peer no longer has them. */
function scheduleRecount(database: DatabaseSync, pair: number, hashes: readonly string[]): void {
  removeHolder(database, pair, hashes);
  prepared(
    database,
    "UPDATE wanted SET due = 0 WHERE reason = 'placed-elsewhere' AND hash IN (SELECT value FROM json_each(?))",
  ).run(JSON.stringify(hashes));
}

/** Read-only queries. */
function listings(
  database: DatabaseSync,
): Pick<WantedCalls, "missing" | "missingBytes" | "wanted" | "holders" | "sizes"> {
  const all = (sql: string, values: Record<string, SQLInputValue>): Row[] => prepared(database, sql).all(values);
  return {
    missing: ({ pair, limit }) =>
      all("SELECT hash, reason FROM wanted WHERE pair = :pair ORDER BY reason = 'queued', hash LIMIT :limit", {
        pair,
        limit,
      }).map((row) => ({
        hash: String(row["hash"]),
        reason: reasonOf(row),
      })),
    wanted: (hashes) =>
      all("SELECT DISTINCT hash FROM wanted WHERE hash IN (SELECT value FROM json_each(:hashes))", {
        hashes: JSON.stringify(hashes),
      }).map((row) => String(row["hash"])),
    holders: ({ collection, hash }) =>
      all(
        `SELECT p.peer, w.size FROM wanted w INDEXED BY wanted_by_hash JOIN pairs p ON p.id = w.pair
         WHERE w.hash = :hash AND p.collection = :collection AND ${IS_THERE}`,
        { hash, collection },
      ).map(({ peer, size }) => ({ peer: String(peer), size: size === null ? undefined : Number(size) })),
    sizes: ({ collection, hash }) =>
      all(
        `SELECT DISTINCT w.size FROM wanted w INDEXED BY wanted_by_hash JOIN pairs p ON p.id = w.pair
         WHERE w.hash = :hash AND p.collection = :collection AND w.size IS NOT NULL AND w.reason NOT IN ('no-holder', 'refused')`,
        { hash, collection },
      ).map((row) => Number(row["size"])),
    missingBytes: (pair) => {
      const [row] = all(
        "SELECT sum(size) AS bytes FROM wanted WHERE pair = :pair AND due < :neverMs AND reason <> 'placed-elsewhere'",
        { pair, neverMs: NEVER_MS },
      );
      return Number(row?.["bytes"] ?? 0);
    },
  };
}

function done(database: DatabaseSync, { pair, hashes, copied, spare }: Parameters<WantedCalls["done"]>[0]): void {
  const named = "hash IN (SELECT value FROM json_each(:hashes))";
  const { changes } = prepared(database, `DELETE FROM wanted WHERE pair = :pair AND ${named}`).run({
    pair,
    hashes: JSON.stringify(hashes),
  });
  const row = prepared(database, "UPDATE pairs SET held = held + :changes WHERE id = :pair RETURNING collection").get({
    changes,
    pair,
  });
  if (row === undefined) return;
  const collection = String(row["collection"]);
  prepared(database, `DELETE FROM freed WHERE collection = :collection AND ${named}`).run({
    collection,
    hashes: JSON.stringify(hashes),
  });
  recordCopied(database, { collection, copied, spare });
}

/** @returns the number of held files */
function recount(database: DatabaseSync, { pair, lost, regained }: Parameters<WantedCalls["recount"]>[0]): number {
  const items = lost.map((item) => ({ ...item, reason: "queued" as const }));
  const { queued = 0 } = takePage(database, { pair, cursor: undefined, held: 0, items });
  const { changes } = prepared(
    database,
    "DELETE FROM wanted WHERE pair = :pair AND hash IN (SELECT value FROM json_each(:hashes))",
  ).run({ pair, hashes: JSON.stringify(regained) });
  const row = prepared(database, "UPDATE pairs SET held = max(0, held + :change) WHERE id = :pair RETURNING held").get({
    change: Number(changes) - queued,
    pair,
  });
  return Number(row?.["held"] ?? 0);
}

function drop(database: DatabaseSync, { pair, hashes, areGone }: Parameters<WantedCalls["drop"]>[0]): ReasonCounts {
  const gone = new Map<MissingReason, number>();
  const rows = prepared(
    database,
    "DELETE FROM wanted WHERE pair = :pair AND hash IN (SELECT value FROM json_each(:hashes)) RETURNING reason",
  ).all({ pair, hashes: JSON.stringify(hashes) });
  for (const row of rows) gone.set(reasonOf(row), (gone.get(reasonOf(row)) ?? 0) + 1);
  if (areGone) scheduleRecount(database, pair, hashes);
  return Object.fromEntries(gone);
}

/**
 * Earlier versions also called a file unsound if they were paused while they read it. An empty table records the retry,
 * because a migration would prevent a rollback.
 */
function retryUnsoundOnce(database: DatabaseSync): void {
  if (prepared(database, "SELECT 1 FROM sqlite_schema WHERE name = 'unsound_retried'").get() !== undefined) return;
  database.exec(`UPDATE wanted SET reason = 'queued', due = 0 WHERE reason = 'unsound';
    CREATE TABLE unsound_retried (unused INTEGER)`);
}

function limitTo(database: DatabaseSync, { pair, maxBytes, onlySound }: Parameters<WantedCalls["limit"]>[0]): void {
  // This always writes something, so that a target finds out at its start whether the store can be written.
  prepared(database, "UPDATE pairs SET held = held WHERE id = ?").run(pair);
  // A new policy may place files differently.
  const placed = "('placed-elsewhere', 'standing-by', 'not-selected', 'unsigned')";
  prepared(database, `UPDATE wanted SET reason = 'queued', due = 0 WHERE pair = ? AND reason IN ${placed}`).run(pair);
  if (!onlySound) {
    prepared(database, "UPDATE wanted SET reason = 'queued', due = 0 WHERE pair = ? AND reason = 'unsound'").run(pair);
  }
  prepared(
    database,
    "UPDATE wanted SET reason = 'queued', due = 0 WHERE pair = :pair AND reason = 'too-large' AND size <= :maxBytes",
  ).run({ pair, maxBytes });
  prepared(
    database,
    `UPDATE wanted SET reason = 'too-large', due = :dueMs
       WHERE pair = :pair AND reason <> 'too-large' AND size > :maxBytes`,
  ).run({ dueMs: NEVER_MS, pair, maxBytes });
}

function keepOnly(database: DatabaseSync, pairs: readonly PairName[]): void {
  const named = JSON.stringify(pairs.map(({ peer, collection }) => [peer, collection]));
  const kept =
    "SELECT p.id FROM pairs p JOIN json_each(?) n ON p.peer = n.value ->> 0 AND p.collection = n.value ->> 1";
  prepared(database, `DELETE FROM wanted WHERE pair NOT IN (${kept})`).run(named);
  prepared(database, `DELETE FROM pairs WHERE id NOT IN (${kept})`).run(named);
  const insert = prepared(database, "INSERT OR IGNORE INTO pairs (peer, collection) VALUES (:peer, :collection)");
  for (const { peer, collection } of pairs) insert.run({ peer, collection });
}

function takePage(
  database: DatabaseSync,
  { pair, cursor, held, items }: Parameters<WantedCalls["page"]>[0],
): ReasonCounts {
  const insert = prepared(
    database,
    `INSERT OR IGNORE INTO wanted (pair, hash, size, filename, reason, due)
     VALUES (:pair, :hash, :size, :filename, :reason, :due)`,
  );
  const added = new Map<MissingReason, number>();
  for (const { hash, size, filename, reason } of items) {
    const due = reason === "queued" ? 0 : NEVER_MS;
    const { changes } = insert.run({ pair, hash, size: size ?? null, filename: filename ?? null, reason, due });
    if (changes > 0) added.set(reason, (added.get(reason) ?? 0) + 1);
  }
  if (added.size > 0) {
    // One more peer has these files, so their copies must be recounted.
    prepared(
      database,
      "UPDATE wanted SET due = 0 WHERE reason = 'standing-by' AND hash IN (SELECT value FROM json_each(?))",
    ).run(JSON.stringify(items.map(({ hash }) => hash)));
  }
  if (cursor !== undefined) {
    prepared(database, "UPDATE pairs SET cursor = :cursor, held = held + :held WHERE id = :pair").run({
      cursor,
      held,
      pair,
    });
  }
  return Object.fromEntries(added);
}

/** Files that are still wanted keep their state, such as their failure count. */
function replaceAll(database: DatabaseSync, input: Parameters<WantedCalls["replace"]>[0]): void {
  const listed = input.items.map(({ hash }) => hash);
  const others =
    "DELETE FROM wanted WHERE pair = :pair AND hash NOT IN (SELECT value FROM json_each(:listed)) RETURNING hash";
  const gone = prepared(database, others).all({ pair: input.pair, listed: JSON.stringify(listed) });
  const left = removeHolder(database, input.pair, listed, "others");
  scheduleRecount(database, input.pair, [...gone.map(({ hash }) => String(hash)), ...left]);
  prepared(database, "UPDATE pairs SET held = 0 WHERE id = ?").run(input.pair);
  takePage(database, input);
}

function toPair(row: Row, counts: (pair: number) => ReasonCounts): StoredPair {
  const { id, peer, collection, cursor, held } = row;
  return {
    id: Number(id),
    peer: String(peer),
    collection: String(collection),
    cursor: typeof cursor === "string" ? cursor : undefined,
    held: Number(held),
    missing: counts(Number(id)),
  };
}

function toDue(row: Row): DueItem {
  const { hash, size, filename, failures, due, listed } = row;
  return {
    hash: String(hash),
    size: size === null ? undefined : Number(size),
    filename: typeof filename === "string" ? filename : undefined,
    reason: reasonOf(row),
    failures: Number(failures),
    dueMs: Number(due),
    listedBy: Number(listed),
  };
}

function reasonOf(row: Row): MissingReason {
  return String(row["reason"]) as MissingReason;
}
