/** Finds the revisits of a collection by passing the captures of its files in parts. */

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
  /** With `digests`: those with these URL keys are not left out. */
  readonly urlkeys?: readonly string[];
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
  AND (:digests IS NULL OR ${startOf("t.digest")} IN (SELECT ${startOf("value")} FROM json_each(:digests))
    OR t.urlkey IN (SELECT value FROM json_each(:urlkeys)))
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
  { collection, digests, urlkeys = [], isAnyType = false, after, limit }: RevisitsInput,
  passedPerCall: number,
): { readonly ids: readonly number[]; readonly next: RevisitCursor | undefined } {
  const files = prepared(database, FILES).iterate(collection, after?.file ?? 0);
  const { pieces, cost, end } = nextPieces(files, after, passedPerCall);
  const found = prepared(database, IN_PIECES).all({
    pieces: JSON.stringify(pieces),
    digests: digests === undefined ? null : JSON.stringify(digests.flatMap(spellingsOf)),
    urlkeys: JSON.stringify(urlkeys),
    isAnyType: Number(isAnyType),
    limit,
  }) as RevisitCursor[];
  return { ids: found.map(({ id }) => id), next: found[limit - 1] ?? (cost < passedPerCall ? undefined : end) };
}
