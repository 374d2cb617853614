/** The stored list of the files that a restore has found in the bucket, but in no collection. */
import Type, { type Static } from "typebox";
import type { StoredObject } from "../../../archive/bucket/bucket.ts";
import type { FileState } from "../../../archive/history/file-state.ts";
import { isFileEvent } from "../../../archive/history/merge.ts";
import type { JournalHistory } from "../../../archive/history/merge-journal.ts";
import { Sha256Hex } from "../../../contract/cryptography/sha256.ts";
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
  /** Files whose takedown only the index snapshot knew. They are never offered. */
  withdrawn: Type.Immutable(Type.Array(Type.String())),
  /** Withdrawn files whose objects are deleted once they have left `files`, unless a collection has them then. */
  postponed: Type.Optional(Type.Immutable(Type.Array(Type.String()))),
  /** Files whose deletion was repeated after a rollback. An object that still exists belongs to a later upload. */
  repeated: Type.Optional(Type.Immutable(Type.Array(Type.String()))),
  /** The objects of a former primary are not listed yet. Replicas copy this, so that it outlasts a switchover. */
  isIncomplete: Type.Optional(Type.Boolean()),
});
export type UnknownList = Static<typeof ListSchema>;
export const EMPTY_LIST: UnknownList = { files: [], withdrawn: [] };

/** After any other withdrawal, a collection may have received the file in the part of the journal that is lost. */
export const isAccountedFor = ({ hasBytes, mayCopyElsewhere }: FileState): boolean => hasBytes || !mayCopyElsewhere;

/** Hashes of the files that a journal names, but does not account for. */
export function unaccountedIn({ events, stateOf }: JournalHistory): ReadonlySet<string> {
  const files = events.filter(isFileEvent);
  const hashes = new Set(files.flatMap(({ type, hash }) => (type === "added" ? [] : hash)));
  for (const file of files) if (hashes.has(file.hash) && isAccountedFor(stateOf(file))) hashes.delete(file.hash);
  return hashes;
}

export function unknownAmong(objects: ReadonlyMap<string, StoredObject>, known: ReadonlySet<string>): UnknownFile[] {
  return [...objects].flatMap(([hash, { key, sizeBytes }]) => (known.has(hash) ? [] : { hash, sizeBytes, key }));
}

export const writeUnknownList = (dataDir: string, list: UnknownList): Promise<void> =>
  writeDurably(dataFiles(dataDir).unknownFiles, JSON.stringify(list));

export async function readUnknownList(dataDir: string): Promise<UnknownList> {
  return parseReport(ListSchema, await readIfExists(dataFiles(dataDir).unknownFiles)) ?? EMPTY_LIST;
}
