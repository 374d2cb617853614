/**
 * The one merge of histories (docs/internals/histories.md). A history only gains knowledge: that a decision was made, and
 * that a later one has ended it. So the merge is a union, whose order and repetition cannot matter. What follows from a
 * history is in `merge-outcome.ts`. Pure.
 */
import { type Cause, type Decider, type FileEvent, type FileName, fileState, type Kept } from "./file-state.ts";

/** A file, the takedown of a page by its id, or with neither the collection itself. */
export interface Subject {
  readonly collection: string;
  readonly hash?: string | undefined;
  readonly page?: string | undefined;
}

interface Named extends Subject {
  /** Recognises the event in another history. It never orders events. */
  readonly at: string;
  /** Tells apart events that look alike, but came after the common beginning of two journals. */
  readonly branch?: string | undefined;
}

export interface Decision extends Named {
  readonly type: "withdrawn";
  readonly cause: Cause;
  readonly by: Decider;
  readonly successor?: string | undefined;
  readonly isDateUnknown?: boolean | undefined;
}

/** Ends the withdrawals before it, without bringing any bytes. */
interface Readmission extends Named {
  readonly type: "readmitted";
}

export type HistoryEvent = (FileEvent & Named) | Decision | Readmission;

/** The file `longer` of the same collection begins with the bytes of this one. */
export interface Growth extends FileName {
  readonly longer: string;
}

export interface KnownEvent {
  readonly id: string;
  readonly event: HistoryEvent;
  /** In some history, the opposite decision follows it. */
  readonly isEnded: boolean;
  /** Where the bytes wait after this withdrawal. */
  readonly kept?: Kept | undefined;
  /** They have been erased from there. */
  readonly isDiscarded?: true | undefined;
}

export interface History {
  /** By `subjectKey`, and sorted by id. */
  readonly events: ReadonlyMap<string, readonly KnownEvent[]>;
  /** By `subjectKey`: the files whose bytes are at hand. */
  readonly stored: ReadonlySet<string>;
  /** Pairs of `subjectKey`, the shorter file first, along which a withdrawal from another history spreads. */
  readonly versions: ReadonlyMap<string, readonly [string, string]>;
  /** By `deletionKey`: the files that were known to whoever deleted their collection. */
  readonly deletedWith: ReadonlySet<string>;
}

export const subjectKey = ({ collection, hash = "", page = "" }: Subject): string => [collection, hash, page].join("/");

export const deletionKey = ({ id }: KnownEvent, file: string): string => `${id} ${file}`;

export function mergeHistory(ours: History, theirs: History): History {
  const events = new Map(ours.events);
  for (const [key, known] of theirs.events) events.set(key, mergeEvents(events.get(key) ?? [], known));
  return {
    events,
    stored: new Set([...ours.stored, ...theirs.stored]),
    versions: new Map([...ours.versions, ...theirs.versions]),
    deletedWith: new Set([...ours.deletedWith, ...theirs.deletedWith]),
  };
}

function mergeEvents(ours: readonly KnownEvent[], theirs: readonly KnownEvent[]): readonly KnownEvent[] {
  if (ours.length === 0) return theirs;
  const merged = new Map(ours.map((known) => [known.id, known]));
  for (const one of theirs) {
    const other = merged.get(one.id) ?? one;
    merged.set(one.id, {
      id: one.id,
      event: either(one.event, other.event),
      isEnded: one.isEnded || other.isEnded,
      kept: one.kept && other.kept ? either(one.kept, other.kept) : (one.kept ?? other.kept),
      isDiscarded: one.isDiscarded ?? other.isDiscarded,
    });
  }
  return [...merged.values()].sort(byId);
}

/** Two records of one event can differ in details, such as a filename. The choice must not depend on their order. */
const either = <T>(one: T, other: T): T => (JSON.stringify(one) >= JSON.stringify(other) ? one : other);

const byId = (one: KnownEvent, other: KnownEvent): number => (one.id < other.id ? -1 : 1);

/**
 * @param events - in the order of their journal or feed
 * @param growths - without those in mirrors, whose owners decide about each file
 */
export function historyOf(events: Iterable<HistoryEvent>, growths: Iterable<Growth> = []): History {
  const known = new Map<string, readonly KnownEvent[]>();
  const stored = new Set<string>();
  for (const [key, sequence] of bySubject(events)) {
    const { hasBytes, kept } = fileState(sequence.filter(isFileEvent));
    known.set(key, knownEvents(sequence, kept.trash ?? kept.quarantine));
    if (hasBytes) stored.add(key);
  }
  return { events: known, stored, versions: openVersions(known, growths), deletedWith: deletedFiles(known) };
}

/** Most files have one event, for which `Map.groupBy` would reserve room for 17. */
export function bySubject<E extends Subject>(events: Iterable<E>): ReadonlyMap<string, readonly E[]> {
  const groups = new Map<string, E[]>();
  for (const event of events) {
    const key = subjectKey(event);
    if (groups.get(key)?.push(event) === undefined) groups.set(key, [event]);
  }
  return groups;
}

export const isFileEvent = (event: HistoryEvent): event is FileEvent => event.hash !== undefined;

/** @param kept - at the end of the sequence */
function knownEvents(sequence: readonly HistoryEvent[], kept: Kept | undefined): readonly KnownEvent[] {
  const known = new Map<string, KnownEvent>();
  let open: KnownEvent[] = [];
  const isWithdrawn = (): boolean => open[0]?.event.type === "withdrawn";
  for (const event of sequence) {
    if (event.type === "discarded" && isWithdrawn() && !kept) open = open.map((one) => ({ ...one, isDiscarded: true }));
    if (!isDecisive(event)) continue;
    if (isWithdrawn() !== (event.type === "withdrawn"))
      for (const one of open.splice(0)) known.set(one.id, { ...one, isEnded: true });
    open.push({ id: idOf(event, known), event, isEnded: false });
  }
  for (const one of open) known.set(one.id, withKept(one, kept));
  return [...known.values()].sort(byId);
}

const withKept = (known: KnownEvent, kept: Kept | undefined): KnownEvent => (kept ? { ...known, kept } : known);

/** Where an archive keeps the bytes, or that it has freed them, decides nothing about the content. */
function isDecisive(event: HistoryEvent): boolean {
  return event.type === "withdrawn" ? event.cause !== "freed" : event.type === "added" || event.type === "readmitted";
}

/** A decision that is made again after it has ended is a new one, even within the same second. */
function idOf(event: HistoryEvent, ended: ReadonlyMap<string, KnownEvent>): string {
  const what = event.type === "withdrawn" ? [event.cause, event.by, event.successor] : [];
  let id = [event.at, event.branch, ...what].join(" ");
  while (ended.has(id)) id += "+";
  return id;
}

export type Standing = KnownEvent & { readonly event: Decision };

/** The withdrawals that no history has ended. */
export function standingAmong(known: readonly KnownEvent[] = []): readonly Standing[] {
  return known.filter((one): one is Standing => !one.isEnded && one.event.type === "withdrawn");
}

/** A history that has withdrawn one version and still has another has kept that on purpose. */
function openVersions(events: History["events"], growths: Iterable<Growth>): History["versions"] {
  const gone = new Set([...events.keys()].filter((key) => standingAmong(events.get(key)).some(hidesContent)));
  const replaced = replacedFiles(events);
  for (const key of gone) for (const shorter of replaced.get(key) ?? []) gone.add(subjectKey(shorter));
  const pairs = Array.from(growths, (one) => [subjectKey(one), subjectKey({ ...one, hash: one.longer })] as const);
  return new Map(pairs.filter((pair) => !pair.some((key) => gone.has(key))).map((pair) => [pair.join(" "), pair]));
}

export const hidesContent = ({ event }: Standing): boolean => event.cause !== "replaced";

/** The standing replacements, by `subjectKey` of the longer file. */
export function replacedFiles(events: History["events"]): ReadonlyMap<string, readonly Decision[]> {
  const standing = [...events.values()].flatMap((known) => standingAmong(known).map(({ event }) => event));
  const replacements = standing.filter(({ cause, successor }) => cause === "replaced" && successor !== undefined);
  return Map.groupBy(replacements, ({ collection, successor }) => subjectKey({ collection, hash: successor }));
}

function deletedFiles(events: History["events"]): ReadonlySet<string> {
  const deletionsOf = (key: string) => standingAmong(events.get(subjectKey({ collection: collectionIn(key) })));
  return new Set([...events.keys()].flatMap((key) => deletionsOf(key).map((deletion) => deletionKey(deletion, key))));
}

export const collectionIn = (key: string): string => key.slice(0, key.indexOf("/"));

/** Selects what a history hides, and what it knew when it did. Merging that brings no file, and ends no withdrawal. */
export function onlyRestrictions(history: History): History {
  const events = new Map<string, readonly KnownEvent[]>();
  for (const [key, known] of history.events) {
    const selected = known.filter(({ event, isEnded }) => (event.type === "withdrawn") !== isEnded);
    if (standingAmong(selected).length > 0) events.set(key, selected);
  }
  return { ...history, events, stored: new Set() };
}
