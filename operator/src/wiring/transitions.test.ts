/** Which changes of peers and policies result in Events. */
import type { Condition } from "@archivestream/crds";
import { expect, test } from "vitest";
import { notesOf, notesOfReport } from "./transitions.ts";

const notes = notesOfReport(["Conflicted"], ["Suspended"]);
const condition = (type: string, status: Condition["status"], reason = "Because"): Condition => ({
  type,
  status,
  reason,
  message: "the message",
  lastTransitionTime: "2026-11-24T00:00:00Z",
});
const noted = (before: readonly Condition[], ...after: readonly Condition[]) =>
  notes({ conditions: before }, { conditions: after }).map(({ type, note }) => `${type} ${note}`);

test("a mistake in a new object is reported at once, and so is its recovery", () => {
  const wrong = condition("Ready", "False", "NotResolved");
  expect(noted([], wrong)).toEqual(["Warning Ready: the message"]);
  expect(noted([wrong], wrong)).toEqual([]);
  expect(noted([wrong], condition("Ready", "True", "Ready"))).toEqual(["Normal Ready: the message"]);
});

test("intermediate and requested states get no Event", () => {
  expect(noted([], condition("Ready", "Unknown", "Pending"))).toEqual([]);
  expect(noted([], condition("Ready", "False", "NotProgrammed"), condition("Reconciling", "True"))).toEqual([]);
  expect(noted([condition("Ready", "True")], condition("Ready", "False", "Suspended"))).toEqual([]);
});

test("a condition that is bad when it is true warns", () => {
  expect(noted([], condition("Conflicted", "True"))).toEqual(["Warning Conflicted: the message"]);
  expect(noted([], condition("Conflicted", "False"))).toEqual(["Normal Conflicted: the message"]);
});

test("an Event does not quote the message of a condition that is unquoted", () => {
  const types = ["Accepted", "Ready"];
  const conditions = types.map((type) => ({
    type,
    status: "False" as const,
    reason: "Invalid",
    message: "a.example",
    lastTransitionTime: "",
  }));
  const announced = { types, badWhenTrue: new Set<string>(), isQuiet: () => false, unquoted: ["Accepted"] };
  const notes = notesOf(announced, undefined, { conditions }).map(({ note }) => note);
  expect(notes).toEqual(["see the Accepted condition", "Ready: a.example"]);
});
