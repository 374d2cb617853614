/**
 * Turns journal lines into events. Where a withdrawal does not state its cause, the lines before it tell: a note of a freed
 * copy, an entry on a shelf, or the deletion of its collection. Otherwise it is a takedown.
 */
import type { Readable } from "node:stream";
import type { Edit, JournalEntry, JournalLine, Withdrawal } from "../catalog/journal.ts";
import { type ParsedLine, parsedLines } from "../catalog/journal-state.ts";
import { keyOf } from "../catalog/superseded-lines.ts";
import { isStoredErasure, isStoredMirror, MIRROR_STATE } from "../lifecycle/stored-flags.ts";
import { FREED_COPY } from "./encode.ts";
import {
  type FileEvent,
  type FileFacts,
  type FileName,
  factsAfter,
  NO_FACTS,
  type Shelf,
  type Withdrawn,
} from "./file-state.ts";
import { ERASED_ELSEWHERE, TRASH_REVIEW } from "./review-mark.ts";
import { readStoredName } from "./stored-names.ts";

const COLLECTION = "collection";

/** The kinds of values that a decoder must be given, besides the lines about files. */
export const HISTORY_KINDS: ReadonlySet<string> = new Set([FREED_COPY, TRASH_REVIEW, COLLECTION, MIRROR_STATE]);

export interface FileMemory extends FileFacts {
  /** The last note of a freed copy. */
  readonly note?: boolean | undefined;
  /** The bytes were just put there, so the next withdrawal completes a move. */
  readonly movingTo?: Shelf | undefined;
  readonly isCauseStated?: boolean | undefined;
  readonly hasReviewMark?: boolean | undefined;
}

export interface CollectionMemory {
  readonly isMirror?: boolean | undefined;
  /** RFC 3339. */
  readonly deletedAt?: string | undefined;
  readonly deletedByOwnerAt?: string | undefined;
}

interface Store<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** Has nothing for a file that was only ever added. */
export interface DecoderMemory {
  readonly files: Store<FileName, FileMemory>;
  readonly collections: Store<string, CollectionMemory>;
}

function emptyMemory(): DecoderMemory {
  const files = new Map<string, FileMemory>();
  return {
    files: { get: (file) => files.get(keyOf(file)), set: (file, value) => files.set(keyOf(file), value) },
    collections: new Map(),
  };
}

/** @returns a function to call with the lines of one journal, in order and from its beginning */
export function eventDecoder(memory = emptyMemory()): (line: ParsedLine) => FileEvent | undefined {
  return ({ entry, withdrawal, edit }) => {
    if (entry !== undefined) return decodeEntry(memory, entry);
    if (withdrawal !== undefined) return decodeWithdrawal(memory, withdrawal);
    if (edit?.kind === FREED_COPY || edit?.kind === TRASH_REVIEW) return decodeNote(memory, edit);
    if (edit?.kind === COLLECTION || edit?.kind === MIRROR_STATE) noteCollection(memory, edit);
    return undefined;
  };
}

/** The lines about files, and the values of `HISTORY_KINDS` and of these kinds, each with its event if it has one. */
export async function* decodedLines(
  journal: Readable,
  kinds: Iterable<string> = [],
): AsyncGenerator<JournalLine & { readonly event: FileEvent | undefined }, void> {
  const decode = eventDecoder();
  for await (const line of parsedLines(journal, new Set([...HISTORY_KINDS, ...kinds])))
    yield { ...line, event: decode(line) };
}

function remember({ files }: DecoderMemory, before: FileMemory, event: FileEvent): FileEvent {
  files.set(event, {
    ...before,
    ...factsAfter(before, event),
    movingTo: event.type === "kept" ? event.shelf : undefined,
  });
  return event;
}

function decodeEntry(memory: DecoderMemory, { receivedAt: at, ...entry }: JournalEntry): FileEvent {
  const { collection, shelf } = readStoredName(entry.collection);
  const file = { ...entry, collection, at };
  const before = memory.files.get(file);
  if (shelf !== undefined) return remember(memory, before ?? NO_FACTS, { type: "kept", ...file, shelf });
  const known = memory.collections.get(collection);
  // A configuration file can declare the name of a deleted collection.
  if (known?.deletedAt !== undefined) memory.collections.set(collection, { ...known, deletedAt: undefined });
  const event = { type: "added", ...file } as const;
  return before === undefined ? event : remember(memory, before, event);
}

function decodeWithdrawal(memory: DecoderMemory, line: Withdrawal): FileEvent {
  const { collection, shelf } = readStoredName(line.collection);
  const file = { collection, hash: line.hash, at: line.withdrawnAt };
  const before = memory.files.get(file) ?? NO_FACTS;
  if (shelf !== undefined) return remember(memory, before, { type: "discarded", ...file, shelf });
  const decision = decisionOf(line, before, memory.collections.get(collection) ?? {});
  const date = line.isDateUnknown === true && { isDateUnknown: true };
  return remember(
    memory,
    { ...before, isCauseStated: line.cause !== undefined },
    { type: "withdrawn", ...file, ...decision, ...date },
  );
}

type Decision = Pick<Withdrawn, "cause" | "by" | "successor">;

function decisionOf(line: Withdrawal, file: FileMemory, collection: CollectionMemory): Decision {
  const { cause, replacedBy: successor, by = collection.isMirror === true ? "owner" : "archive" } = line;
  if (cause !== undefined && cause !== "replaced") return { cause, by };
  if (successor !== undefined) return { cause: "replaced", by, successor };
  if (file.note === true) return { cause: "freed", by: "archive" };
  if (file.movingTo === "quarantine") return { cause: "quarantined", by: "owner" };
  if (file.movingTo === "trash") return { cause: file.hasReviewMark ? "quarantined" : "trashed", by: "archive" };
  return deletionOrTakedown(collection, line.withdrawnAt);
}

/** Restores have appended earlier takedowns after a deletion, so the time must agree with the position. */
function deletionOrTakedown({ isMirror, deletedAt, deletedByOwnerAt }: CollectionMemory, at: string): Decision {
  const seconds = (time = ""): number => Math.floor(Date.parse(time) / 1_000);
  if (seconds(at) >= seconds(deletedAt)) return { cause: "deleted", by: "archive" };
  if (seconds(at) >= seconds(deletedByOwnerAt)) return { cause: "deleted", by: "owner" };
  return { cause: "takedown", by: isMirror === true ? "owner" : "archive" };
}

/** A note on a file that is withdrawn already is an event of its own. */
function decodeNote(memory: DecoderMemory, { kind, key, value, editedAt: at }: Edit): FileEvent | undefined {
  const [collection = "", hash = ""] = key.split("/");
  const file = { collection, hash, at };
  const isSet = value === true || value === ERASED_ELSEWHERE;
  const noted = { ...(memory.files.get(file) ?? NO_FACTS), [kind === FREED_COPY ? "note" : "hasReviewMark"]: isSet };
  memory.files.set(file, noted);
  const cause = noted.withdrawal?.cause;
  if (kind === TRASH_REVIEW) {
    const event = { type: "withdrawn", ...file, cause: "quarantined", by: "archive" } as const;
    return isSet && cause === "trashed" ? remember(memory, noted, event) : undefined;
  }
  if (cause === undefined || isSet === (cause === "freed")) return undefined;
  if (isSet) return remember(memory, noted, { type: "readmitted", ...file });
  const decision = deletionOrTakedown(memory.collections.get(collection) ?? {}, at);
  return remember(memory, noted, { type: "withdrawn", ...file, ...decision });
}

function noteCollection({ collections }: DecoderMemory, { kind, key, value, editedAt }: Edit): void {
  const known = collections.get(key) ?? {};
  if (kind === COLLECTION) {
    collections.set(key, { ...known, deletedAt: isStoredErasure(value) ? editedAt : undefined });
    return;
  }
  const isMirror = isStoredMirror(value);
  const deletedByOwnerAt = isMirror && isStoredErasure(value) ? (known.deletedByOwnerAt ?? editedAt) : undefined;
  if (isMirror !== known.isMirror || deletedByOwnerAt !== known.deletedByOwnerAt)
    collections.set(key, { ...known, isMirror, deletedByOwnerAt });
}
