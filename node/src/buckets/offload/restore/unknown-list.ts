/** The stored list of the files that a restore has found in the bucket, but not in the journal. */
import Type, { type Static } from "typebox";
import type { StoredObject } from "../../../archive/bucket/bucket.ts";
import { Sha256Hex } from "../../../contract/sha256.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { parseReport } from "../../backup/requests.ts";

export const UnknownFileSchema = Type.Object({
  hash: Sha256Hex,
  sizeBytes: Type.Integer({ minimum: 0 }),
  key: Type.String({ description: "Of its object in the bucket of the files" }),
});
export type UnknownFile = Static<typeof UnknownFileSchema>;

const ListSchema = Type.Object({
  files: Type.Immutable(Type.Array(UnknownFileSchema)),
  /** Files whose withdrawal only the index snapshot knew. They are never offered. */
  withdrawn: Type.Immutable(Type.Array(Type.String())),
});
export type UnknownList = Static<typeof ListSchema>;
export const EMPTY_LIST: UnknownList = { files: [], withdrawn: [] };

export function unknownAmong(objects: ReadonlyMap<string, StoredObject>, known: ReadonlySet<string>): UnknownFile[] {
  return [...objects].flatMap(([hash, { key, sizeBytes }]) => (known.has(hash) ? [] : { hash, sizeBytes, key }));
}

export const writeUnknownList = (dataDir: string, list: UnknownList): Promise<void> =>
  writeDurably(dataFiles(dataDir).unknownFiles, JSON.stringify(list));

export async function readUnknownList(dataDir: string): Promise<UnknownList> {
  return parseReport(ListSchema, await readIfExists(dataFiles(dataDir).unknownFiles)) ?? EMPTY_LIST;
}
