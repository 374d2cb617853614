/** Independent decisions yield the number of copies that a policy requires, and a short outage adds none. */
import { hash } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type CopyCounts, GRACE_MS, type OtherSite, type Presence, placementOf } from "./placement.ts";

const FILE = hash("sha256", "a file");
const counts = fc.tuple(fc.integer({ min: 1, max: 6 }), fc.nat(3), fc.nat(3)).map(([minCopies, more, most]) => ({
  minCopies,
  targetCopies: minCopies + more,
  maxCopies: minCopies + more + most,
}));

const site = (name: string, { presence = "here" as Presence, group = name, freeBytes = 1_000 } = {}): OtherSite => ({
  nodeId: hash("sha256", name),
  freeBytes,
  group,
  presence,
  isTrusted: true,
});
const sites = (groups: number) =>
  fc
    .array(fc.record({ freeBytes: fc.integer({ min: 1, max: 1_000_000 }), group: fc.nat(groups) }), {
      minLength: 2,
      maxLength: 14,
    })
    .map((all) => all.map(({ group, freeBytes }, at) => site(`node ${at}`, { freeBytes, group: `group ${group}` })));

/** The decision of each node that lacks the file. The given number of nodes, from the first, have it. */
function decisions(all: readonly OtherSite[], holding: number, asked: CopyCounts, hasStoodBy = false) {
  const holders = new Set(all.slice(0, holding).map(({ nodeId }) => nodeId));
  return all
    .filter(({ nodeId, presence }) => !holders.has(nodeId) && presence === "here")
    .map((self) => {
      const others = all.filter((other) => other !== self);
      return { self, ...placementOf({ hash: FILE, self, others, holders, hasStoodBy }, asked) };
    });
}
const copying = (made: ReturnType<typeof decisions>) => made.filter(({ kind }) => kind === "copy");

test("nodes with the same view make as many copies as are missing, never more", async () => {
  const property = fc.property(sites(20), fc.nat(13), counts, (all, held, asked) => {
    const holding = 1 + (held % (all.length - 1));
    const missing = Math.min(all.length - holding, Math.max(0, asked.targetCopies - holding));
    expect(copying(decisions(all, holding, asked))).toHaveLength(missing);
  });
  await fc.assert(property);
});

test("the minimum number of copies is spread over as many owners as possible", async () => {
  const property = fc.property(sites(4), counts, (all, asked) => {
    const groups = [all[0], ...copying(decisions(all, 1, asked)).map(({ self }) => self)].map((one) => one?.group);
    const owners = new Set(all.map(({ group }) => group)).size;
    expect(new Set(groups).size).toBeGreaterThanOrEqual(Math.min(asked.minCopies, owners));
  });
  await fc.assert(property);
});

const FIVE = ["a", "b", "c", "d", "e"];
const USUAL = { minCopies: 2, targetCopies: 3, maxCopies: 5 };

test.each([
  ["away, with enough others: nothing is copied", "away", 0],
  ["gone: one copy is made", "gone", 1],
] as const)("one of three holders is %s", (_, presence, made) => {
  const all = FIVE.map((name) => site(name, name === "a" ? { presence } : {}));
  expect(copying(decisions(all, 3, USUAL))).toHaveLength(made);
});

test("with too few holders within reach copies are made at once, and the next node stands by for the first", () => {
  const all = FIVE.map((name) => site(name, name === "a" || name === "b" ? { presence: "away" } : {}));
  const counting = { ...USUAL, maxCopies: 3 };
  const made = decisions(all, 3, counting);
  // Two more would be too many once the absent nodes return.
  expect(made.map(({ kind }) => kind).sort()).toEqual(["copy", "stand-by"]);
  expect(made).toContainEqual(expect.objectContaining({ kind: "stand-by", waitMs: GRACE_MS }));
  expect(copying(decisions(all, 3, counting, true))).toHaveLength(2);
  expect(copying(decisions(all, 3, USUAL))).toHaveLength(2);
});
