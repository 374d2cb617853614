/** Who wins in a merged history: what is shown, what is hidden, and what is erased (docs/internals/histories.md). Pure. */
import { type Kept, strictness } from "./file-state.ts";
import {
  collectionIn,
  type Decision,
  deletionKey,
  type History,
  hidesContent,
  type KnownEvent,
  replacedFiles,
  type Standing,
  type Subject,
  standingAmong,
  subjectKey,
} from "./merge.ts";

export interface Outcome {
  /** `hidden` keeps the bytes. With `replaced`, a longer file has them. */
  readonly state: "replaced" | "hidden" | "erased";
  /** The strictest withdrawal that stands. It may be that of another version of the file. */
  readonly decision: Decision;
  /** The decision was made without knowing that another history has added the file, or files to the collection. */
  readonly isDisputed: boolean;
  /** Where a history has put the bytes. */
  readonly kept?: Kept | undefined;
  /** Set if the file only follows the longer one that has replaced it. */
  readonly replacement?: Decision | undefined;
}

/** By `subjectKey`. What has no outcome is shown. */
export type Outcomes = ReadonlyMap<string, Outcome>;

export function outcomesOf(history: History): Outcomes {
  const outcomes = new Map<string, Outcome>();
  const stored = Map.groupBy(history.stored, collectionIn);
  const withdrawn = [...history.events].filter(([, known]) => standingAmong(known).some(hidesContent));
  // Sorted, because the first outcome that reaches another version stays.
  for (const [key, known] of withdrawn.sort(([one], [other]) => (one < other ? -1 : 1))) {
    const collection = collectionIn(key);
    const isCollection = key === subjectKey({ collection });
    outcomes.set(key, isCollection ? ofCollection(history, known, stored.get(collection) ?? []) : ofContent(known));
  }
  const replaced = replacedFiles(history.events);
  followSuccessors(outcomes, replaced);
  hideVersions(outcomes, [...history.versions.values()]);
  for (const key of [...replaced.keys()].sort())
    if (history.stored.has(key) && !outcomes.has(key)) replaceShorter(outcomes, replaced, key);
  return outcomes;
}

/** Whether a file is hidden only because another history has withdrawn a version of it, which it did not know as such. */
export function isOtherVersion({ hash }: Subject, { decision, replacement }: Outcome): boolean {
  return decision.hash !== hash && replacement === undefined;
}

function strictest(standing: readonly Standing[]): Decision {
  const decisions = standing.map(({ event }): Decision => event);
  return decisions.reduce((one, other) => (strictness(other) >= strictness(one) ? other : one));
}

const isForGood = ({ cause }: Decision): boolean => cause === "takedown" || cause === "deleted";

const hasErased = ({ event, kept, isDiscarded }: Standing): boolean => isDiscarded ?? (isForGood(event) && !kept);

function ofContent(known: readonly KnownEvent[]): Outcome {
  const standing = standingAmong(known).filter(hidesContent);
  const decision = strictest(standing);
  const isDisputed = known.some(({ event, isEnded }) => !isEnded && event.type !== "withdrawn");
  const isErasedByStaff = standing.some((one) => hasErased(one) && one.event.by === "archive" && isForGood(one.event));
  const isErased = isErasedByStaff || (!isDisputed && standing.every(hasErased));
  if (isErased && decision.page === undefined) return { state: "erased", decision, isDisputed };
  return { state: "hidden", decision, isDisputed, kept: standing.findLast((one) => one.kept && !hasErased(one))?.kept };
}

/** Whoever deleted a collection without knowing all of its files did not mean these. */
function ofCollection({ deletedWith }: History, known: readonly KnownEvent[], files: readonly string[]): Outcome {
  const standing = standingAmong(known);
  const informed = standing.filter((deletion) => files.every((file) => deletedWith.has(deletionKey(deletion, file))));
  if (informed.length === 0) return { state: "hidden", decision: strictest(standing), isDisputed: true };
  const decision = strictest(informed);
  return { state: isForGood(decision) ? "erased" : "hidden", decision, isDisputed: false };
}

type Replaced = ReturnType<typeof replacedFiles>;

/** A replaced file has no captures of its own, so it shares the fate of the longer one. Only staff erase it that way. */
function followSuccessors(outcomes: Map<string, Outcome>, replaced: Replaced): void {
  for (const [key, outcome] of outcomes) {
    const state = outcome.decision.by === "archive" && isForGood(outcome.decision) ? outcome.state : "hidden";
    for (const replacement of replaced.get(key) ?? [])
      if (!outcomes.has(subjectKey(replacement)))
        outcomes.set(subjectKey(replacement), { ...outcome, state, replacement });
  }
}

/** The other versions have withdrawn captures, but nobody has asked to erase them. */
function hideVersions(outcomes: Map<string, Outcome>, pairs: readonly (readonly [string, string])[]): void {
  const withdrawn = [...outcomes].sort(([one], [other]) => (one < other ? -1 : 1));
  for (const [from, to] of [[0, 1] as const, [1, 0] as const]) {
    const next = Map.groupBy(pairs, (pair) => pair[from]);
    const reached = new Map(withdrawn);
    for (const [key, { decision }] of reached) {
      const outcome = { state: "hidden", decision, isDisputed: true } as const;
      if (!outcomes.has(key)) outcomes.set(key, outcome);
      for (const pair of next.get(key) ?? []) reached.set(pair[to], reached.get(pair[to]) ?? outcome);
    }
  }
}

/** @param longest - is at hand and shown. It stays even if forged replacements form a cycle */
function replaceShorter(outcomes: Map<string, Outcome>, replaced: Replaced, longest: string): void {
  const chain = [longest];
  for (const key of chain) {
    for (const replacement of replaced.get(key) ?? []) {
      const shorter = subjectKey(replacement);
      if (shorter === longest || outcomes.has(shorter)) continue;
      outcomes.set(shorter, { state: "replaced", decision: replacement, isDisputed: false, replacement });
      chain.push(shorter);
    }
  }
}
