/** Finds the files that may have captures of a period, from the times of their oldest and newest capture. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import type { CaptureRange } from "./stored-capture.ts";

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const FILES = `SELECT files FROM collection_totals WHERE ${OF_COLLECTION}`;
/** Each bound alone can match most files, so only their indexes are read. */
const OF_PERIOD = `SELECT sequence, captures FROM blobs NOT INDEXED WHERE sequence IN (
  SELECT sequence FROM blobs INDEXED BY blobs_by_last_time WHERE ${OF_COLLECTION} AND last_time >= :from
  INTERSECT SELECT sequence FROM blobs INDEXED BY blobs_by_first_time WHERE ${OF_COLLECTION} AND first_time <= :to)`;

/** @returns their sequences; `undefined` if the collection has more files than `most`, or these have more captures */
export function periodFiles(
  database: DatabaseSync,
  collection: string,
  { timeFrom, timeTo }: CaptureRange,
  most: number,
): readonly number[] | undefined {
  const period = { from: Number(timeFrom ?? 0), to: Number(timeTo ?? Number.MAX_SAFE_INTEGER) };
  // Any file may have captures with the time 0, which stands for a date that cannot be read.
  if (period.from === 0 || Number(prepared(database, FILES).get({ collection })?.["files"]) > most) return undefined;
  const files: number[] = [];
  let captures = 0;
  for (const row of prepared(database, OF_PERIOD).iterate({ collection, ...period })) {
    files.push(Number(row["sequence"]));
    captures += Number(row["captures"]);
    if (captures > most) return undefined;
  }
  return files;
}
