import { expect, test } from "vitest";
import { NodeState } from "./node-state.ts";

test("is degraded while any problem lasts, and reports each; a note does not degrade it", () => {
  const state = new NodeState();
  const volume = state.reporter("storage-unwritable");
  const index = state.reporter("index-damaged");
  const note = state.reporter("collection-undeclared");
  note("look at this");
  volume("full");
  expect([state.phase, state.message]).toEqual(["Starting", "look at this"]);
  state.setPhase("Serving");
  index("damaged");
  expect([state.phase, state.message]).toEqual(["Degraded", "full; damaged; look at this"]);
  volume(undefined);
  expect([state.phase, state.message]).toEqual(["Degraded", "damaged; look at this"]);
  index(undefined);
  note(undefined);
  expect([state.phase, state.message]).toEqual(["Serving", ""]);
});

test("a check that throws is a problem, and hides no other", () => {
  const state = new NodeState();
  state.check("source-failing", () => {
    throw new Error("the database is locked");
  });
  state.check("crawl-cannot-run", () => ["one", "two"]);
  expect(state.problems).toEqual([
    { code: "check-failed", cause: "cannot check for source-failing: the database is locked" },
    { code: "crawl-cannot-run", cause: "one" },
    { code: "crawl-cannot-run", cause: "two" },
  ]);
});

test("draining is final", () => {
  const state = new NodeState();
  state.setPhase("Draining");
  state.setPhase("Serving");
  expect(state.phase).toBe("Draining");
});
