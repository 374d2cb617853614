/** Keeps the blocks of captures (`block-table.ts`) up to date. Runs inside the writer's transactions. */

import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { mayBeAttached } from "../../captures/record-address.ts";
import { prepared } from "../../storage/database.ts";
import type { Moment } from "../stored-capture.ts";
import {
  blockAt,
  END,
  ENTRIES,
  IN_SPAN,
  isSameMoment,
  KIND,
  momentOf,
  spanParameters,
  talliesIn,
  talliesText,
} from "./block-table.ts";
import { type CaptureKind, changedTallies, type GroupTimes, sizeOf, type Tally } from "./tallies.ts";

type Row = Record<string, SQLOutputValue>;

/** A block is divided when it has twice as many captures. */
const BLOCK_CAPTURES = 1_500;
/** SQLite groups this many captures of a file in memory. */
const CAPTURES_AT_ONCE = 50_000;
/** The work of one step in the background, during which other writes wait. */
const STEP_MS = 100;

function groupOf({ collection, kind, earlier, times }: Row): GroupTimes {
  return {
    collection: Number(collection),
    kind: kind as CaptureKind,
    earlier: JSON.parse(String(earlier)) as number[],
    times: JSON.parse(String(times)) as number[],
  };
}

const GROUP = `f.collection, f.earlier, ${KIND} AS kind, json_group_array(t.timestamp) AS times`;
const GROUPS_OF_SPAN = `SELECT ${GROUP} ${ENTRIES} GROUP BY f.earlier, kind`;
const NTH = `SELECT urlkey, timestamp FROM captures t INDEXED BY captures_by_key WHERE ${IN_SPAN}
  ORDER BY urlkey, timestamp LIMIT 1 OFFSET :offset + 0`;

interface Piece {
  readonly to: Moment;
  readonly tallies: readonly Tally[];
}

/** Counts the beginning of a span, up to where one of the collections has `each` captures. */
function firstPiece(database: DatabaseSync, from: Moment, end: Moment, collections: number[], each: number): Piece {
  let to = end;
  for (const collection of collections) {
    const row = prepared(database, NTH).get({ ...spanParameters(from, to), collection, offset: each });
    if (row === undefined) continue;
    to = isSameMoment(momentOf(row), from) ? { ...from, timestamp: from.timestamp + 1 } : momentOf(row);
  }
  const groups = collections.flatMap((collection) =>
    prepared(database, GROUPS_OF_SPAN)
      .all({ ...spanParameters(from, to), collection })
      .map(groupOf),
  );
  const tallies = changedTallies([], groups, 1);
  const size = sizeOf(tallies);
  if (size < 2 * BLOCK_CAPTURES || each === 1) return { to, tallies };
  const largest = groups.reduce((most, { times }) => Math.max(most, times.length), 0);
  const fewer = Math.floor((Math.min(each, largest) * BLOCK_CAPTURES) / size);
  return firstPiece(database, from, to, collections, Math.max(1, fewer));
}

const BLOCK = "SELECT * FROM capture_blocks WHERE id = ?";
const NEXT_START = `SELECT urlkey, timestamp FROM capture_blocks WHERE (urlkey, timestamp) > (?, ?)
  ORDER BY urlkey, timestamp LIMIT 1`;
const SET_TALLIES = "UPDATE capture_blocks SET tallies = ? WHERE id = ?";
const ADD_BLOCK = "INSERT INTO capture_blocks (urlkey, timestamp) VALUES (?, ?) RETURNING *";

/**
 * Counts a block from the index. If it is too large, the rest becomes a new block.
 *
 * @param collections - all that may have captures in it
 * @returns the rest, which is not counted
 */
function countBlock(database: DatabaseSync, block: Row, collections: number[]): Row | undefined {
  const from = momentOf(block);
  const next = prepared(database, NEXT_START).get(from.urlkey, from.timestamp);
  const end = next === undefined ? END : momentOf(next);
  const { to, tallies } = firstPiece(database, from, end, collections, BLOCK_CAPTURES);
  prepared(database, SET_TALLIES).run(talliesText(tallies), Number(block["id"]));
  return isSameMoment(to, end) ? undefined : prepared(database, ADD_BLOCK).get(to.urlkey, to.timestamp);
}

const GROUPS_OF_FILE = `SELECT ${blockAt("t.urlkey", "t.timestamp")} AS block, ${GROUP}
  FROM counted_files f CROSS JOIN captures t NOT INDEXED ON t.id BETWEEN :first AND :last
  WHERE f.first_id = :file GROUP BY block, kind`;
const ANY_COUNTED = "SELECT 1 FROM capture_blocks WHERE tallies IS NOT NULL LIMIT 1";

/** @returns the new tallies of the group's block; none if it has not been counted */
function changeBlock(database: DatabaseSync, group: Row, sign: 1 | -1): readonly Tally[] {
  const id = Number(group["block"]);
  const before = talliesIn(prepared(database, BLOCK).get(id) ?? {});
  if (before === undefined) return [];
  const tallies = changedTallies(before, [groupOf(group)], sign);
  prepared(database, SET_TALLIES).run(talliesText(tallies), id);
  if (tallies.length === 0) prepared(database, "DELETE FROM capture_blocks WHERE id = ? AND urlkey <> ''").run(id);
  return tallies;
}

function divideBlock(database: DatabaseSync, id: number): void {
  const block = prepared(database, BLOCK).get(id);
  const collections = [...new Set(talliesIn(block ?? {})?.map(({ collection }) => collection))];
  for (let rest = block; rest !== undefined;) rest = countBlock(database, rest, collections);
}

/** Adds the captures of a row of `counted_files` to their blocks, or removes them. */
function changeBlocks(database: DatabaseSync, counted: Row, sign: 1 | -1): void {
  if (prepared(database, ANY_COUNTED).get() === undefined) return;
  const [file, lastId] = [Number(counted["first_id"]), Number(counted["last_id"])];
  const oversized = new Set<number>();
  for (let first = file; first <= lastId; first += CAPTURES_AT_ONCE) {
    const last = Math.min(lastId, first + CAPTURES_AT_ONCE - 1);
    for (const group of prepared(database, GROUPS_OF_FILE).all({ file, first, last }))
      if (sizeOf(changeBlock(database, group, sign)) >= 2 * BLOCK_CAPTURES) oversized.add(Number(group["block"]));
  }
  // The captures of a file that is being removed are still in the index.
  if (sign > 0) for (const id of oversized) divideBlock(database, id);
}

const COUNTED = `SELECT f.* FROM blobs b CROSS JOIN counted_files f ON f.first_id = b.first_id AND f.blob = b.sequence
  WHERE b.sequence = ?`;

/** Call it before the captures of a file are deleted. */
export function uncountFile(database: DatabaseSync, sequence: number): void {
  const counted = prepared(database, COUNTED).get(sequence);
  if (counted === undefined) return;
  changeBlocks(database, counted, -1);
  prepared(database, "DELETE FROM counted_files WHERE first_id = ?").run(Number(counted["first_id"]));
}

const HOLDERS = `SELECT sequence, collection, captures, first_id, last_id, attached,
    sequence IN (SELECT copy FROM repeated_files) AS is_repeated
  FROM blobs INDEXED BY blobs_by_hash WHERE hash = ? AND captures > 0 ORDER BY sequence`;
const OTHER_URLS = `SELECT url FROM captures NOT INDEXED
  WHERE id BETWEEN ? AND ? AND url NOT GLOB 'http://[^/]*' AND url NOT GLOB 'https://[^/]*'`;
const COUNT_FILE = `INSERT INTO counted_files SELECT first_id, last_id, sequence, collection, :earlier, :shared, :irregular
  FROM blobs WHERE sequence = :sequence RETURNING *`;

/** Whether a file has records whose pages are unknown (`../attachments.ts`), which any restriction hides. */
function hasUnknownPages(database: DatabaseSync, { attached, first_id: first = 0, last_id: last = 0 }: Row): boolean {
  if (attached !== null) return false;
  for (const { url } of prepared(database, OTHER_URLS).iterate(first, last))
    if (mayBeAttached(String(url))) return true;
  return false;
}

const ANY_DIFFERENT = `SELECT 1 FROM captures t NOT INDEXED CROSS JOIN captures o ON o.id = t.id - :first + :other
  WHERE t.id BETWEEN :first AND :last
    AND (t.urlkey, t.timestamp, t.offset, t.skip) <> (o.urlkey, o.timestamp, o.offset, o.skip) LIMIT 1`;

/** The same bytes give other captures if a reading ended early, or if another release has read them. */
function isReadAlike(database: DatabaseSync, one: Row, other: Row): boolean {
  const ids = { first: Number(one["first_id"]), last: Number(one["last_id"]), other: Number(other["first_id"]) };
  return one["captures"] === other["captures"] && prepared(database, ANY_DIFFERENT).get(ids) === undefined;
}

/** Counts a file for each collection that shows it. */
function countFile(database: DatabaseSync, hash: string): void {
  const all = prepared(database, HOLDERS).all(hash);
  for (const { sequence } of all.filter((one) => one["is_repeated"] === 1)) uncountFile(database, Number(sequence));
  const holders = all.filter((holder) => holder["is_repeated"] === 0);
  const [oldest = {}, ...later] = holders;
  const shared = later.length > 0 ? Number(oldest["sequence"]) : null;
  const differs = later.some((holder) => !isReadAlike(database, holder, oldest));
  const irregular = Number(differs || holders.some((holder) => hasUnknownPages(database, holder)));
  for (const [at, holder] of holders.entries()) {
    const sequence = Number(holder["sequence"]);
    const earlier = JSON.stringify(holders.slice(0, at).map(({ collection }) => collection));
    const counted = prepared(database, COUNTED).get(sequence);
    if (counted?.["earlier"] === earlier && counted["is_irregular"] === irregular) {
      prepared(database, "UPDATE counted_files SET shared = ? WHERE first_id = ?").run(shared, holder["first_id"] ?? 0);
      continue;
    }
    uncountFile(database, sequence);
    changeBlocks(database, prepared(database, COUNT_FILE).get({ sequence, earlier, shared, irregular }) ?? {}, 1);
  }
}

/** Runs a write, and counts the files that it has changed. Those that were waiting before are left to `countInBackground`. */
export function keepingBlocks<T>(database: DatabaseSync, write: () => T): T {
  const waiting = Number(prepared(database, "SELECT max(id) AS id FROM changed_files").get()?.["id"] ?? 0);
  const result = write();
  const changed = prepared(database, "DELETE FROM changed_files WHERE id > ? RETURNING hash").all(waiting);
  for (const hash of new Set(changed.map((row) => String(row["hash"])))) countFile(database, hash);
  return result;
}

const TAKE_WAITING = "DELETE FROM changed_files WHERE id = (SELECT min(id) FROM changed_files) RETURNING hash";
const UNCOUNTED = "SELECT * FROM capture_blocks INDEXED BY blocks_uncounted WHERE tallies IS NULL LIMIT 1";
const WITH_CAPTURES = "SELECT collection FROM collection_totals WHERE captures > 0";

/** Does a short part of the counting that an earlier release or a rewind has left. @returns whether all is counted */
export function countInBackground(database: DatabaseSync): boolean {
  const collections = prepared(database, WITH_CAPTURES)
    .all()
    .map(({ collection }) => Number(collection));
  for (const endMs = performance.now() + STEP_MS; performance.now() < endMs;) {
    const file = prepared(database, TAKE_WAITING).get();
    if (file !== undefined) {
      countFile(database, String(file["hash"]));
      continue;
    }
    const block = prepared(database, UNCOUNTED).get();
    if (block === undefined) return true;
    countBlock(database, block, collections);
  }
  return false;
}
