/** Finds the revisits of a collection. No index has the type, so the captures of its files are read in pieces. */

import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { parseDigest, toBase32 } from "../warc/digest.ts";
import { isUnrepeated } from "./file-copies.ts";

/** The sequence of a file, and the last of its captures that was read. */
export type RevisitCursor = { readonly file: number; readonly id: number };

export interface RevisitsInput {
  readonly collection: string;
  /** If given, most revisits with other digests are left out. */
  readonly digests: readonly string[] | undefined;
  /** Also finds the captures that hold such content themselves. */
  readonly isAnyType?: boolean;
  readonly after: RevisitCursor | undefined;
  readonly limit: number;
}

const FILES = `SELECT sequence, first_id, last_id FROM blobs INDEXED BY blobs_by_collection
  WHERE collection = (SELECT id FROM collections WHERE name = ?) AND sequence >= ? AND ${isUnrepeated("sequence")}
  ORDER BY sequence`;
/** Reading the row of a file takes about as long as passing this many captures. */
const FILE_COST = 10;

/** The start of a digest, without its label and what differs between the variants of an encoding. */
const startOf = (digest: string): string =>
  `replace(replace(lower(substr(ltrim(substr(${digest}, instr(${digest}, ':') + 1), ' \t'), 1, 8)), '-', '+'), '_', '/')`;
const IN_PIECES = `SELECT t.blob AS file, t.id FROM json_each(:pieces) piece CROSS JOIN captures t NOT INDEXED
  ON t.id BETWEEN piece.value ->> 1 AND piece.value ->> 2 WHERE (:isAnyType OR t.type = 'revisit') AND t.blob = piece.value ->> 0
  AND (:digests IS NULL OR ${startOf("t.digest")} IN (SELECT ${startOf("value")} FROM json_each(:digests)))
  LIMIT :limit + 0`;

/** The catalog has digests as their records spell them. */
function spellingsOf(digest: string): readonly string[] {
  const parsed = parseDigest(digest);
  if (parsed === undefined) return [digest];
  const bytes = Buffer.from(parsed.bytes);
  return [toBase32(bytes), bytes.toString("hex"), bytes.toString("base64")];
}

export function revisitIds(
  database: DatabaseSync,
  { collection, digests, isAnyType = false, after, limit }: RevisitsInput,
  passedPerCall: number,
): { readonly ids: readonly number[]; readonly next: RevisitCursor | undefined } {
  const pieces: (readonly [file: number, first: number, last: number])[] = [];
  let left = passedPerCall;
  let end: RevisitCursor | undefined;
  for (const row of prepared(database, FILES).iterate(collection, after?.file ?? 0)) {
    const file = Number(row["sequence"]);
    const first = file === after?.file ? after.id + 1 : Number(row["first_id"]);
    const last = Math.min(Number(row["last_id"]), first + left - 1);
    if (last < first) continue;
    pieces.push([file, first, last]);
    left -= last - first + 1 + FILE_COST;
    if (left > 0) continue;
    end = { file, id: last };
    break;
  }
  const found = prepared(database, IN_PIECES).all({
    pieces: JSON.stringify(pieces),
    digests: digests === undefined ? null : JSON.stringify(digests.flatMap(spellingsOf)),
    isAnyType: Number(isAnyType),
    limit,
  }) as RevisitCursor[];
  return { ids: found.map(({ id }) => id), next: found[limit - 1] ?? end };
}
