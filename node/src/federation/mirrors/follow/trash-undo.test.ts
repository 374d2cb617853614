import { expect, test } from "vitest";
import type { MirrorState } from "../../../archive/collections/mirror-states.ts";
import { ownersDeletion } from "../../../archive/lifecycle/stored-mirror.ts";
import { CLOSED_RULES, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { wireRules } from "../../../protocol/collection-record.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { termsInForce, termsOf } from "./consent.ts";
import { afterUndo, nextBeforeTrash } from "./trash-undo.ts";

interface Step {
  readonly record?: object;
  readonly notice?: object;
  readonly day?: number;
  readonly owner?: string;
}

const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const PRIVATE: CollectionRules = { ...OPEN, access: "Private" };
const EXCLUDING = { ...OPEN, exclude: ["a.org"] };
const NOTICE = { notice: { deleted: true, trashed: true } };
const live = (rules = OPEN, day = 0): Step => ({ record: { rules: wireRules(rules) }, day });
const trash = (former = OPEN, day = 0): Step => ({
  record: { trashed: true, rules: wireRules(CLOSED_RULES), former: { rules: wireRules(former) } },
  day,
});

function stateAfter(steps: readonly Step[]): MirrorState {
  let state: MirrorState = { owner: "library", collection: "news", version: 1, rules: OPEN, custodians: ["city"] };
  let record = { version: 1, custodians: ["city"], mirrors: [], ...live().record };
  for (const [at, { record: members, notice, day = 0, owner = state.owner }] of steps.entries()) {
    const [version, nowMs] = [at + 2, Date.UTC(2027, 0, 1 + day)];
    if (members) record = { version, custodians: ["city"], mirrors: [], ...members };
    const revokedBy = notice && { notice: { version, ...notice } };
    const stored = { record, revokedBy, isRevoked: notice !== undefined } as unknown as StoredRecord;
    const beforeTrash = nextBeforeTrash({ ...state, owner }, stored, String, nowMs);
    const base = afterUndo({ ...state, owner, beforeTrash } as MirrorState, stored, nowMs);
    const terms = termsInForce(base, termsOf(stored, String), new Set(), "self");
    state = { ...base, ...terms, version: record.version } as MirrorState;
  }
  return state;
}

test.each<[string, Step[], CollectionRules]>([
  ["on the last day", [trash(), live(OPEN, 30)], OPEN],
  ["after only a notice", [NOTICE, live()], OPEN],
  ["with a new restriction", [trash(), live(EXCLUDING)], EXCLUDING],
  ["with a restriction that only the trashed record showed", [trash(EXCLUDING), trash(), live()], EXCLUDING],
  ["of a private collection that claims to have been public", [live(PRIVATE), trash(), live()], PRIVATE],
  ["while an opening waits", [live(EXCLUDING), live(), trash(), live()], EXCLUDING],
  ["too late", [trash(), live(OPEN, 31)], CLOSED_RULES],
  ["too late, although the trashed record was renewed", [trash(), trash(OPEN, 29), live(OPEN, 31)], CLOSED_RULES],
  ["for a second time after a late one", [trash(), live(OPEN, 31), trash(OPEN, 1), live(OPEN, 1)], CLOSED_RULES],
  ["after a clock that was far ahead", [trash(OPEN, 400), live(OPEN, 90)], CLOSED_RULES],
  ["after an erasure", [trash(), { record: { deleted: true } }, trash(), live()], CLOSED_RULES],
  ["after the holder was shut out", [trash(), { notice: { trashed: true, only: [] } }, live()], PRIVATE],
  ["under another owner", [trash(), { ...live(), owner: "museum" }], CLOSED_RULES],
])("a return from the trash %s", (_name, steps, rules) => {
  expect(stateAfter(steps).rules).toEqual(rules);
});

test.each<[string, Step[], boolean]>([
  ["a trashed record", [trash()], true],
  ["only a notice", [NOTICE], true],
  ["a return", [trash(), live()], false],
  ["a return that waits for consent", [trash(), live(OPEN, 31)], false],
  ["a second deletion", [trash(), live(OPEN, 31), trash(OPEN, 32)], true],
  ["an erasure", [trash(), { record: { deleted: true } }], false],
])("the state tells whether the collection is in its owner's trash after %s", (_name, steps, isTrashed) => {
  expect(ownersDeletion(stateAfter(steps)) === "trashed").toBe(isTrashed);
});

test("the accepted custodians return, although a notice names none", () => {
  expect(stateAfter([NOTICE]).custodians).toEqual([]);
  expect(stateAfter([NOTICE, live()]).custodians).toEqual(["city"]);
});
