import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fileState } from "./file-state.ts";
import { type HistoryEvent, historyOf, isFileEvent, mergeHistory, onlyRestrictions, subjectKey } from "./merge.ts";
import { outcomesOf } from "./merge-outcome.ts";
import { CAUSES } from "./withdrawal-cause.ts";

type Journal = readonly HistoryEvent[];

const RUNS = { seed: Number(process.env["ARCHIVE_TEST_SEED"] ?? 1), numRuns: 300 };
const [collection, HASHES] = ["web", ["a", "b", "c"]];
const one = fc.constantFrom;

/** Few times, so that many events look alike. Replacements may form cycles. */
const step = fc
  .record({
    kind: one("add", "add", "withdraw", "replace", "shelve", "discard", "readmit", "hide", "lift"),
    hash: one(...HASHES),
    successor: one(...HASHES),
    page: one("p", undefined),
    cause: one(...CAUSES.filter((cause) => cause !== "replaced")),
    by: one("archive", "owner"),
    at: one("1", "2", "3"),
  })
  .map(({ kind, hash, successor, page, cause, by, at }): Journal => {
    const file = { collection, hash, at };
    const [copy, withdrawal] = [{ ...file, filename: by, size: 1 }, { ...file, type: "withdrawn", cause, by } as const];
    const steps: Record<typeof kind, Journal> = {
      add: [{ ...copy, type: "added" }],
      withdraw: [withdrawal],
      replace: [{ ...withdrawal, cause: "replaced", successor }],
      shelve: [{ ...copy, type: "kept", shelf: "trash" }, withdrawal],
      discard: [{ ...file, type: "discarded", shelf: "trash" }],
      readmit: [{ ...file, type: "readmitted" }],
      hide: [{ collection, page, at, type: "withdrawn", cause: page ? "takedown" : "deleted", by }],
      lift: [{ collection, page, at, type: "readmitted" }],
    };
    return steps[kind];
  });
const journal = fc.array(step, { maxLength: 8 }).map((steps): Journal => steps.flat());

function read(...parts: readonly Journal[]) {
  const events = parts.flat();
  const growths = events
    .filter(isFileEvent)
    .flatMap((event) => (event.type === "withdrawn" && event.successor ? { ...event, longer: event.successor } : []));
  return historyOf(events, growths);
}

const on = (branch: string, events: Journal): Journal => events.map((event) => ({ ...event, branch }));
const about = (key: string, events: Journal): Journal => events.filter((event) => subjectKey(event) === key);
const opens = ({ type }: HistoryEvent): boolean => type === "added" || type === "readmitted";
const forked = (common: Journal, ours: Journal, theirs: Journal) =>
  mergeHistory(read(common, on("ours", ours)), read(common, on("theirs", theirs)));

function law(name: string, check: (common: Journal, ours: Journal, theirs: Journal, third: Journal) => void): void {
  test(name, () => fc.assert(fc.property(journal, journal, journal, journal, check), RUNS));
}

law("the merge is commutative, associative and idempotent", (common, ours, theirs, third) => {
  const [a, b, c] = [read(common, ours), read(common, theirs), read(third)];
  const merged = mergeHistory(a, b);
  expect(mergeHistory(b, a)).toEqual(merged);
  expect(outcomesOf(mergeHistory(b, a))).toEqual(outcomesOf(merged));
  expect(mergeHistory(merged, c)).toEqual(mergeHistory(a, mergeHistory(b, c)));
  expect([mergeHistory(a, a), mergeHistory(merged, b)]).toEqual([a, merged]);
});

law("a takedown stands unless a history that has it has ended it", (common, ours, theirs) => {
  const outcomes = outcomesOf(forked(common, ours, theirs));
  const all = [...common, ...ours];
  for (const [index, event] of all.entries()) {
    const later = about(subjectKey(event), [...all.slice(index), ...(index < common.length ? theirs : [])]);
    if (event.type === "withdrawn" && event.cause === "takedown" && !later.some(opens))
      expect(outcomes.get(subjectKey(event))?.decision.cause).toBe("takedown");
  }
});

law("only this archive's staff can erase a file that the other history has added", (common, ours, theirs) => {
  const outcomes = outcomesOf(forked(common, ours, theirs));
  const byStaff = (event: HistoryEvent) =>
    event.type === "withdrawn" && event.by === "archive" && ["takedown", "deleted"].includes(event.cause);
  for (const [key, { state, decision }] of outcomes) {
    if (state === "erased" && fileState(about(key, ours).filter(isFileEvent)).isHeld)
      expect(about(subjectKey(decision), [...common, ...ours, ...theirs]).some(byStaff)).toBe(true);
  }
});

law("a file is replaced only by one that is at hand and stays", (common, ours, theirs) => {
  const merged = forked(common, ours, theirs);
  const outcomes = outcomesOf(merged);
  const longer = (key: string): string => {
    const { state, decision } = outcomes.get(key) ?? {};
    return state === "replaced" ? longer(subjectKey({ collection, hash: decision?.successor })) : key;
  };
  for (const key of [...outcomes.keys()].filter((shorter) => longer(shorter) !== shorter).map(longer))
    expect([merged.stored.has(key), outcomes.get(key)]).toEqual([true, undefined]);
});

law("clocks do not decide what is shown or erased", (common, ours, theirs) => {
  const reversed = (events: Journal): Journal =>
    events.map((event) => ({ ...event, at: String(9 - Number(event.at)) }));
  const states = (...parts: Parameters<typeof forked>) =>
    new Map(Array.from(outcomesOf(forked(...parts)), ([key, { state }]) => [key, state]));
  expect(states(reversed(common), reversed(ours), theirs)).toEqual(states(common, ours, theirs));
});

law("a journal wins over its own beginning, and agrees with the state of each file", (common, later) => {
  const all = [...common, ...later];
  const outcomes = outcomesOf(mergeHistory(historyOf(common), historyOf(all)));
  for (const key of HASHES.map((hash) => subjectKey({ collection, hash }))) {
    const { cause = "freed" } = fileState(about(key, all).filter(isFileEvent));
    if (cause !== "replaced") expect(outcomes.get(key)?.decision.cause ?? "freed").toBe(cause);
  }
});

law("the restrictions of a history show nothing again", (common, ours, theirs) => {
  const before = read(common, ours);
  const after = outcomesOf(mergeHistory(before, onlyRestrictions(read(common, theirs))));
  for (const [key, { state }] of outcomesOf(before))
    if (state !== "replaced") expect(after.get(key)?.state).toBeOneOf(["hidden", "erased"]);
});
