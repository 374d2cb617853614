/** Finds the revisits of a collection by passing the captures of its files, or those of some keys, in parts. */

import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { parseDigest, toBase32 } from "../warc/digest.ts";
import { isUnrepeated } from "./file-copies.ts";
import { type FilePosition, nextPieces } from "./file-pieces.ts";

export type RevisitCursor = FilePosition;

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
  const files = prepared(database, FILES).iterate(collection, after?.file ?? 0);
  const { pieces, cost, end } = nextPieces(files, after, passedPerCall);
  const found = prepared(database, IN_PIECES).all({
    pieces: JSON.stringify(pieces),
    digests: digests === undefined ? null : JSON.stringify(digests.flatMap(spellingsOf)),
    isAnyType: Number(isAnyType),
    limit,
  }) as RevisitCursor[];
  return { ids: found.map(({ id }) => id), next: found[limit - 1] ?? (cost < passedPerCall ? undefined : end) };
}

/** `at` is the place of the key in the list. */
export type KeyPosition = { readonly at: number; readonly timestamp: number; readonly id: number };

export interface KeyRevisitsInput {
  readonly collection: string;
  readonly keys: readonly string[];
  readonly after: KeyPosition | undefined;
  /** How many captures are passed. */
  readonly limit: number;
}

const OF_KEY = `SELECT id, timestamp, type FROM captures INDEXED BY captures_by_key
  WHERE collection = (SELECT id FROM collections WHERE name = ?) AND urlkey = ? AND (timestamp, id) > (?, ?)
  ORDER BY timestamp, id LIMIT ? + 0`;

export function revisitIdsOfKeys(
  database: DatabaseSync,
  { collection, keys, after, limit }: KeyRevisitsInput,
): { readonly ids: readonly number[]; readonly next: KeyPosition | undefined } {
  const ids: number[] = [];
  let left = limit;
  for (const [at, key] of [...keys.entries()].slice(after?.at)) {
    const from = at === after?.at ? [after.timestamp, after.id] : [-1, 0];
    for (const { id, timestamp, type } of prepared(database, OF_KEY).all(collection, key, ...from, left)) {
      if (type === "revisit") ids.push(Number(id));
      if (--left === 0) return { ids, next: { at, timestamp: Number(timestamp), id: Number(id) } };
    }
  }
  return { ids, next: undefined };
}
