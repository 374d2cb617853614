/** The condition `ProblemFree`, with pods of this release and of older ones. */
import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { transitionNotes } from "./transitions.ts";

const HIDDEN = { code: "collection-undeclared", severity: "error", message: "some files are not visible" };
const WATCH = { code: "watch-failing", severity: "warning", message: "a watch fails" };
const reporting = (...problems: (typeof HIDDEN)[]) => ({
  observed: { facts: nodeFacts({ problems, message: problems[0]?.message ?? "" }) },
});

test("an error makes it False, with an Event, and leaves Available and Ready alone", () => {
  const [well, status] = [statusOf(reporting()), statusOf(reporting(HIDDEN, WATCH))];
  expect(condition(well, "ProblemFree")).toMatchObject({ status: "True", reason: "NoProblems" });
  expect(condition(status, "ProblemFree")).toMatchObject({ status: "False", reason: "ProblemsFound" });
  expect(condition(status, "ProblemFree")?.message).toMatch(
    /^collection-undeclared in pod alpha-0: some .*watch-failing/,
  );
  for (const type of ["Available", "Ready"] as const) expect(condition(status, type)).toEqual(condition(well, type));
  expect(transitionNotes(well, status)).toMatchObject([{ type: "Warning", reason: "ProblemsFound" }]);
  const later = statusOf({ status, ...reporting(WATCH) });
  expect(condition(later, "ProblemFree")).toMatchObject({ status: "True", reason: "OnlyWarnings" });
});

test("the status stays the same in a steady state, and through a restart of the operator", () => {
  const status = statusOf(reporting(HIDDEN));
  expect(statusOf({ status, ...reporting(HIDDEN) })).toEqual(status);
  const unheard = statusOf({ status, observed: { facts: { ...nodeFacts(), pods: new Map() } } });
  expect(condition(unheard, "ProblemFree")).toEqual(condition(status, "ProblemFree"));
});

test("a pod that does not respond or is starting is not free of problems", () => {
  const status = statusOf(reporting());
  const pods = new Map([["alpha-0", { state: "unreachable", podUid: "p", message: "does not respond" } as const]]);
  for (const facts of [{ ...nodeFacts(), pods }, nodeFacts({ phase: "Starting" })])
    expect(condition(statusOf({ status, observed: { facts } }), "ProblemFree")?.status).toBe("Unknown");
});

test("the message of a primary without a list of problems is in Available", () => {
  const facts = nodeFacts({ message: HIDDEN.message });
  const status = statusOf({ status: statusOf(reporting(HIDDEN)), observed: { facts } });
  expect(condition(status, "ProblemFree")?.reason).toBe("NotReported");
  expect(condition(status, "Available")?.message).toContain(HIDDEN.message);
});

test("unknown codes and severities of a newer pod count as errors, in a message of bounded size", () => {
  const many = Array.from({ length: 128 }, (_, at) => ({
    code: `new-${at}`,
    severity: "grave",
    message: "x".repeat(512),
  }));
  const { status, message = "" } = condition(statusOf(reporting(...many)), "ProblemFree") ?? {};
  expect([status, message.includes("; new-30;"), message.length <= 1_024]).toEqual(["False", true, true]);
});
