import { expect, test } from "vitest";
import { NodeState } from "./node-state.ts";

test("is degraded while any problem lasts, and reports each; a note does not degrade it", () => {
  const state = new NodeState();
  const volume = state.problem();
  const index = state.problem();
  const note = state.note();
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

test("draining is final", () => {
  const state = new NodeState();
  state.setPhase("Draining");
  state.setPhase("Serving");
  expect(state.phase).toBe("Draining");
});
