/** Reads a journal as a history that can be merged. */
import type { Readable } from "node:stream";
import type { Edit } from "../catalog/journal.ts";
import { editKey } from "../catalog/journal-state.ts";
import { mirrorsAmong } from "../collections/mirror-states.ts";
import { LONGER_VERSION } from "../withdrawals/replacements.ts";
import { WITHDRAWN_PAGE } from "../withdrawals/withdrawn-pages.ts";
import { decodedLines } from "./decode.ts";
import { type Added, type FileEvent, type FileName, type FileState, fileState, type Kept } from "./file-state.ts";
import {
  bySubject,
  type Growth,
  type History,
  type HistoryEvent,
  historyOf,
  isFileEvent,
  mergeHistory,
  subjectKey,
} from "./merge.ts";
import { eventOfValue } from "./merge-values.ts";

interface Selection {
  /** Of the values to read besides those on which events depend. */
  readonly kinds?: Iterable<string>;
  /** Leaves out all other files, to save memory. */
  readonly hashes?: ReadonlySet<string>;
  /** The length of the beginning that it has in common with another journal, and a name for the rest. */
  readonly fork?: { readonly bytes: number; readonly branch: string };
  /** Is called with each value that a later one replaces. */
  readonly onReplaced?: (edit: Edit) => void;
}

export interface JournalHistory {
  readonly events: readonly HistoryEvent[];
  /** The last one of each key. */
  readonly values: readonly Edit[];
  readonly mirrors: ReadonlySet<string>;
  /** @param subjects - the `withdrawnSubjects` of all histories of a merge. The others have no outcome, and only take memory */
  readonly history: (subjects?: ReadonlySet<string>) => History;
  readonly eventsOf: (file: FileName) => readonly FileEvent[];
  readonly stateOf: (file: FileName) => FileState;
  /** The event that has put the bytes where they are; `undefined` if they are gone. */
  readonly copyOf: (file: FileName) => Added | Kept | undefined;
  readonly copies: () => readonly (Added | Kept)[];
  /** Of all files that it names. */
  readonly hashes: () => ReadonlySet<string>;
}

export async function readJournal(journal: Readable, selection: Selection = {}): Promise<JournalHistory> {
  const { kinds = [], onReplaced } = selection;
  const events: HistoryEvent[] = [];
  const values = new Map<string, Edit>();
  for await (const { event, edit, end } of decodedLines(journal, [...kinds, WITHDRAWN_PAGE, LONGER_VERSION])) {
    const found = event ? selected(event, end, selection) : edit && eventOfValue(edit);
    if (found !== undefined) events.push(found);
    if (edit === undefined) continue;
    const before = values.get(editKey(edit));
    if (before !== undefined) onReplaced?.(before);
    values.set(editKey(edit), edit);
  }
  return journalHistory(events, [...values.values()]);
}

function selected(event: FileEvent, end: number, { hashes, fork }: Selection): HistoryEvent | undefined {
  if (hashes?.has(event.hash) === false) return undefined;
  return fork !== undefined && end > fork.bytes ? { ...event, branch: fork.branch } : event;
}

export function journalHistory(events: readonly HistoryEvent[], values: readonly Edit[]): JournalHistory {
  const ofFiles = events.filter(isFileEvent);
  let grouped: ReadonlyMap<string, readonly FileEvent[]> | undefined;
  const files = () => (grouped ??= bySubject(ofFiles));
  const mirrors = new Set(mirrorsAmong(values));
  const eventsOf = (file: FileName) => files().get(subjectKey(file)) ?? [];
  return {
    events,
    values,
    eventsOf,
    mirrors,
    history: (subjects) =>
      historyOf(
        subjects === undefined ? events : events.filter((event) => isAmong(event, subjects)),
        growthsIn(ofFiles, values).filter(({ collection }) => !mirrors.has(collection)),
      ),
    stateOf: (file) => fileState(eventsOf(file)),
    copyOf: (file) => copyAfter(eventsOf(file)),
    copies: () => [...files().values()].flatMap((sequence) => copyAfter(sequence) ?? []),
    hashes: () =>
      new Set([
        ...ofFiles.map(({ hash }) => hash),
        ...growthsIn(ofFiles, values).flatMap(({ hash, longer }) => [hash, longer]),
      ]),
  };
}

/** By `subjectKey`: what these journals have ever withdrawn, and the files that have replaced some of it. */
export function withdrawnSubjects(...journals: readonly JournalHistory[]): Set<string> {
  const subjects = new Set<string>();
  for (const event of journals.flatMap(({ events }) => events.filter((one) => one.type === "withdrawn"))) {
    subjects.add(subjectKey(event));
    if (event.successor !== undefined) subjects.add(subjectKey({ ...event, hash: event.successor }));
  }
  return subjects;
}

const isAmong = (event: HistoryEvent, subjects: ReadonlySet<string>): boolean =>
  subjects.has(subjectKey(event)) || subjects.has(subjectKey({ collection: event.collection }));

export function mergeJournals(ours: JournalHistory, theirs: JournalHistory): History {
  const subjects = withdrawnSubjects(ours, theirs);
  return mergeHistory(ours.history(subjects), theirs.history(subjects));
}

function copyAfter(events: readonly FileEvent[]): Added | Kept | undefined {
  const { isHeld, kept } = fileState(events);
  return isHeld ? events.findLast((event) => event.type === "added") : (kept.trash ?? kept.quarantine);
}

function growthsIn(events: readonly FileEvent[], values: readonly Edit[]): readonly Growth[] {
  const replaced = events.flatMap((event) =>
    event.type === "withdrawn" && event.successor !== undefined ? { ...event, longer: event.successor } : [],
  );
  const noted = values.flatMap(({ kind, key, value: longer }) => {
    const [collection = "", hash = ""] = key.split("/");
    return kind === LONGER_VERSION && typeof longer === "string" ? { collection, hash, longer } : [];
  });
  return [...replaced, ...noted];
}
