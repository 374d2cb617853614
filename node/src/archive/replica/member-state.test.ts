/** A replica answers searches only when its full-text index has reached its catalog. */
import { expect, test } from "vitest";
import { canAnswerFor, type MemberStateParts, trackMemberState } from "./member-state.ts";

const stateWith = (textGaps: string | undefined) => ({ content: "same", textGaps });

test.each([
  { replica: "", primary: "", searches: true },
  { replica: "", primary: undefined, searches: false },
  { replica: "file", primary: "file", searches: true },
  { replica: "file", primary: "", searches: false },
  { replica: undefined, primary: "", searches: false },
  { replica: undefined, primary: undefined, searches: false },
])("gaps $replica at the replica and $primary at the primary", ({ replica, primary, searches }) => {
  expect(canAnswerFor(stateWith(replica), stateWith(primary), true)).toBe(searches);
  expect(canAnswerFor(stateWith(replica), stateWith(primary), false)).toBe(true);
});

test("the state shows withdrawn text that is still indexed, and a file that is missing", async () => {
  const results = {
    journalPlace: { bytes: 100, mark: "mark" },
    count: { blobs: 2, captures: 2 },
    lastSequence: 2,
    withdrawnAfter: [{ sequence: 3 }],
  };
  let nextChange = Promise.resolve();
  const state = trackMemberState({
    catalog: { read: async (name: keyof typeof results) => results[name] } as MemberStateParts["catalog"],
    nextChange: () => nextChange,
    rules: () => "",
    text: { gapsUpTo: () => "", textRemovedUpTo: () => 0 },
    monotonicMs: () => 0,
  });
  await expect.poll(state).toMatchObject({ textGaps: undefined });
  results.withdrawnAfter = [];
  await expect.poll(state).toMatchObject({ textGaps: "" });
  const before = state()?.content;
  results.count = { blobs: 1, captures: 1 };
  nextChange = Promise.resolve();
  expect(state()).toBeUndefined();
  await expect.poll(state).toBeDefined();
  expect(state()?.content).not.toBe(before);
});
