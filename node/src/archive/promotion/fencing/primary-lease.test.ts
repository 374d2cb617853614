import { expect, test } from "vitest";
import { CONFIRMATION_MS } from "../../../contract/admin/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/admin/primary-assignment.ts";
import { PrimaryLease } from "./primary-lease.ts";
import { Successor } from "./successor.ts";

const fencing = { choice: 1, successor: { name: "library-1", url: "https://library-1" } };
const UNFENCED: PrimaryAssignment = { term: 3, state: "Active", name: "library-0", url: "https://library-0" };
const FENCED = { ...UNFENCED, fencing };
const REVOKED = { ...UNFENCED, fencing: { ...fencing, isRevoked: true } };

function started(assignment: PrimaryAssignment = FENCED) {
  const clock = { monotonicMs: 0, wallMs: 0 };
  const pass = (monotonicMs: number, wallMs = monotonicMs) => {
    clock.monotonicMs += monotonicMs;
    clock.wallMs += wallMs;
  };
  return { lease: new PrimaryLease(assignment, () => ({ ...clock })), pass };
}

test("naming a successor pauses nothing, but changing it confirms nothing", () => {
  const { lease, pass } = started(UNFENCED);
  pass(10 * CONFIRMATION_MS);
  lease.assign(FENCED);
  expect(lease.mayWrite).toBe(true);
  pass(CONFIRMATION_MS);
  lease.assign({ ...FENCED, fencing: { ...fencing, choice: 2 } });
  expect(lease.mayWrite).toBe(false);
  lease.assign(UNFENCED);
  expect(lease.mayWrite).toBe(true);
});

test.each(["operator", "successor"])("a delayed confirmation of the %s extends nothing", (who) => {
  const { lease, pass } = started();
  const [askedAt, { ticket }] = [lease.now(), lease.fromOperator({ term: 3 })];
  expect(lease.mayWrite).toBe(false);
  pass(CONFIRMATION_MS - 1);
  if (who === "operator") expect(lease.fromOperator({ term: 3, ticket }).isNeeded).toBe(true);
  else lease.fromSuccessor("confirmed", askedAt);
  expect(lease.mayWrite).toBe(true);
  pass(1);
  expect(lease.mayWrite).toBe(false);
});

test("a ticket of another process or term confirms nothing", () => {
  const { lease } = started();
  const { ticket } = lease.fromOperator({ term: 3, ticket: started().lease.fromOperator({ term: 3 }).ticket });
  lease.fromOperator({ term: 4, ticket });
  expect(lease.standing).toBe("unconfirmed");
});

test.each([
  ["the machine was suspended", 0, CONFIRMATION_MS],
  ["the wall clock was set back", CONFIRMATION_MS, -CONFIRMATION_MS],
])("a confirmation expires although %s", (_case, monotonicMs, wallMs) => {
  const { lease, pass } = started();
  lease.fromSuccessor("confirmed", lease.now());
  pass(monotonicMs, wallMs);
  expect(lease.mayWrite).toBe(false);
});

test("an administrator's confirmation lasts until the next regular one", () => {
  const { lease, pass } = started();
  lease.override();
  pass(10 * CONFIRMATION_MS);
  expect(lease.mayWrite).toBe(true);
  lease.fromSuccessor("confirmed", lease.now());
  lease.override();
  pass(CONFIRMATION_MS);
  expect(lease.mayWrite).toBe(false);
});

test.each<[string, (lease: PrimaryLease) => void]>([
  ["a revocation", (lease) => lease.assign(REVOKED)],
  ["a later term without a successor", (lease) => lease.assign({ ...UNFENCED, term: 4 })],
  ["the successor's refusal", (lease) => lease.fromSuccessor("replaced", lease.now())],
])("nobody can confirm a primary after %s", (_case, replace) => {
  const { lease } = started();
  lease.override();
  replace(lease);
  expect(lease.mayWrite).toBe(false);
  lease.fromOperator({ term: 3, ticket: lease.fromOperator({ term: 3 }).ticket });
  expect(lease.mayWrite).toBe(false);
});

test.each([
  [FENCED, 3, "library-1", "confirmed"],
  [UNFENCED, 3, "library-1", "confirmed"],
  [FENCED, 3, "library-2", "unknown"],
  [FENCED, 4, "library-1", "unknown"],
  [FENCED, 2, "library-1", "replaced"],
  [REVOKED, 3, "library-1", "replaced"],
])("answer %# of the successor", (assignment, term, successor, expected) => {
  const member = new Successor({ self: "library-1", assignment: () => assignment, monotonicMs: () => 0 });
  expect(member.answer({ term, successor })).toBe(expected);
});
