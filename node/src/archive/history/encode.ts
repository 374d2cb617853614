/** Turns events into journal lines that every release understands. The cause is a further member, which they skip. Pure. */
import type { Edit, JournalEntry, Withdrawal } from "../catalog/journal.ts";
import {
  type Added,
  type Discarded,
  type FileEvent,
  type FileFacts,
  factsAfter,
  type Kept,
  NO_FACTS,
  type Withdrawn,
} from "./file-state.ts";
import { storedName } from "./stored-names.ts";

/** Tells releases without causes that a withdrawal only freed a copy (`true`), or no longer does (`false`). */
export const FREED_COPY = "freed-copy";

type Line = JournalEntry | Withdrawal | Edit;

/**
 * An event without effect gets no line, because releases without causes would let it weaken a takedown.
 *
 * @param events - of one file in one collection
 * @param before - its state in the journal to which the lines are appended
 */
export function encodeEvents(events: readonly FileEvent[], before: FileFacts = NO_FACTS): readonly Line[] {
  const lines: Line[] = [];
  let facts = before;
  for (const event of events) {
    const after = factsAfter(facts, event);
    if (after !== facts) lines.push(...linesOf(event, facts));
    facts = after;
  }
  return lines;
}

function linesOf(event: FileEvent, { wasFreed }: FileFacts): readonly Line[] {
  if (event.type === "added" || event.type === "kept") return [entryLine(event)];
  if (event.type === "readmitted") return [freedNote(event, true)];
  const line = withdrawalLine(event);
  if (event.type === "discarded") return [line];
  if (event.cause === "freed") return [freedNote(event, true), line];
  // Before the line, the note would be read as a takedown.
  return wasFreed ? [line, freedNote(event, false)] : [line];
}

function entryLine(event: Added | Kept): JournalEntry {
  const { hash, filename, size, origin, at: receivedAt } = event;
  const collection = event.type === "kept" ? storedName(event.collection, event.shelf) : event.collection;
  return { collection, hash, filename, size, ...(origin && { origin }), receivedAt };
}

export function withdrawalLine(event: Withdrawn | Discarded): Withdrawal {
  const { collection, hash, at: withdrawnAt } = event;
  if (event.type === "discarded") return { collection: storedName(collection, event.shelf), hash, withdrawnAt };
  const { cause, by, successor, isDateUnknown } = event;
  const replacement = cause === "replaced" && { replacedBy: successor };
  return { collection, hash, ...replacement, cause, by, ...(isDateUnknown && { isDateUnknown }), withdrawnAt };
}

export function freedNote(
  { collection, hash, at }: Pick<FileEvent, "collection" | "hash" | "at">,
  value: boolean,
): Edit {
  return { kind: FREED_COPY, key: `${collection}/${hash}`, value, collection, author: "", editedAt: at };
}

export const isFreeingNote = ({ kind, value }: Edit): boolean => kind === FREED_COPY && value === true;
