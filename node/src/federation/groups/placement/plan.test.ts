import { describe, expect, it } from "vitest";
import { randomFrom, testSeed } from "../../../../../test/testkit/seeded-random.ts";
import type { KeptState } from "../../../contract/reports/group-view.ts";
import type { Assignment, CollectionFacts, GroupFacts, MemberFacts } from "./facts.ts";
import { planPlacements } from "./plan.ts";
import { Refusals } from "./refusals.ts";
import { releasesOf, withReleased } from "./releases.ts";

const EVERYONE = new Set(["self", ..."abcdefghij".split("")]);

function groupOf(members: Readonly<Record<string, Partial<MemberFacts>>>): GroupFacts {
  const usual = {
    standing: "present",
    isApproved: true,
    approves: EVERYONE,
    site: undefined,
    available: 1_000,
  } as const;
  const all = Object.entries(members).map(([nodeId, facts]) => [nodeId, { ...usual, ...facts }] as const);
  return { self: "self", site: "home", members: new Map(all) };
}

function collectionOf(facts: Partial<CollectionFacts> = {}): CollectionFacts {
  const none = { admitted: undefined, before: undefined, mirrors: new Set<string>(), unwilling: new Set<string>() };
  return { name: "news", bytes: 100, copies: 3, isRestricted: false, kept: new Map(), ...none, ...facts };
}

function kept(states: Readonly<Record<string, KeptState | readonly [KeptState, number]>>): CollectionFacts["kept"] {
  return new Map(
    Object.entries(states).map(([nodeId, one]) => {
      const [state, bytes] = typeof one === "string" ? [one, one === "complete" ? 100 : 0] : one;
      return [nodeId, { state, bytes }];
    }),
  );
}

function plan(group: GroupFacts, facts?: Partial<CollectionFacts>): Assignment & { readonly missingBytes: number } {
  const [planned] = planPlacements(group, [collectionOf(facts)]);
  if (planned === undefined) throw new Error("nothing was planned");
  return { ...planned.assignment, missingBytes: planned.missingBytes };
}

const FOUR = { a: { available: 900 }, b: { available: 800 }, c: { available: 700 }, d: { available: 600 } };
const PLACED = {
  before: { copies: 3, holders: ["a", "b"], substitutes: ["c", "d"] },
  kept: kept({ a: "complete", b: "complete", c: "standby", d: "standby" }),
};

describe("the first placement", () => {
  it("chooses by free space, less what it has just placed", () => {
    const collections = ["one", "two"].map((name) => collectionOf({ name, bytes: 500 }));
    const [one, two] = planPlacements(groupOf(FOUR), collections).map(({ assignment }) => assignment);
    expect(one).toMatchObject({ holders: ["a", "b"], substitutes: [] });
    expect(two).toMatchObject({ holders: ["c", "d"] });
    expect(plan(groupOf(FOUR))).toMatchObject({ ...PLACED.before, custodians: ["a", "b", "c", "d"], missingBytes: 0 });
  });

  it.for([2, 3, 4])("names a substitute for each of %i copies", (copies) => {
    const group = groupOf({ ...FOUR, e: {}, f: {}, g: {}, h: {} });
    expect(plan(group, { copies }).substitutes).toHaveLength(copies);
  });

  it("prefers existing mirrors, then approved members, then other sites", () => {
    const sites = { a: { site: "home" }, b: { site: "x" }, c: { site: "x" }, d: { site: "y", available: 200 } };
    expect(plan(groupOf(sites)).holders).toEqual(["b", "d"]);
    const result = plan(groupOf({ ...FOUR, a: { isApproved: false }, e: { available: 0 } }), { mirrors: new Set("e") });
    expect(result).toMatchObject({ holders: ["e", "b"], substitutes: ["c", "d", "a"] });
  });

  it("gives a restricted collection to members that approve the owner and each other", () => {
    const group = groupOf({
      a: { isApproved: false },
      b: { approves: new Set("acde") },
      c: { approves: new Set(["self"]) },
      d: { available: 200 },
      e: { available: 100 },
    });
    expect(plan(group, { isRestricted: true })).toMatchObject({ holders: ["d", "e"], substitutes: ["c"] });
  });

  it("respects the list of holders, and reports what has no place", () => {
    const result = plan(groupOf(FOUR), { admitted: new Set("d") });
    expect(result).toEqual({ copies: 3, holders: ["d"], substitutes: [], custodians: ["d"], missingBytes: 100 });
  });

  it("divides a collection that fits nowhere among the fewest members", () => {
    const result = plan(groupOf({ ...FOUR, e: { available: 10 } }), { bytes: 1_000 });
    expect(result).toMatchObject({ divided: true, holders: ["a", "b", "c"], substitutes: [], missingBytes: 0 });
    expect(plan(groupOf(FOUR), { bytes: 2_500 })).toMatchObject({ divided: true, missingBytes: 2_000 });
    expect(plan(groupOf(FOUR), { bytes: 4_000 })).toMatchObject({ holders: [], missingBytes: 8_000 });
  });

  it("does not divide while a member with room is away", () => {
    const group = groupOf({ ...FOUR, e: { standing: "waiting", available: 5_000 } });
    expect(plan(group, { bytes: 1_000, copies: 2 })).toMatchObject({ holders: [], missingBytes: 1_000 });
  });
});

describe("a placed collection", () => {
  it("keeps a holder that is gone until its replacement is verified", () => {
    const group = groupOf({ ...FOUR, a: { standing: "gone" }, e: {} });
    const result = plan(group, PLACED);
    expect(result).toMatchObject({ holders: ["a", "b", "c"], replaced: ["a"], substitutes: ["d", "e"] });
    const among = ["self", "b", "c"];
    expect(releasesOf(group, result)).toEqual([{ holders: ["a"], needs: Array(2).fill({ copies: 3, among }) }]);
    const after = plan(group, { ...PLACED, before: withReleased(result, ["a"]) });
    expect(after).toMatchObject({ holders: ["b", "c"], released: ["a"], substitutes: ["d", "e"] });
  });

  it("does not release an approved holder for an unapproved one", () => {
    const group = groupOf({ a: { standing: "gone" }, b: {}, c: { isApproved: false } });
    const result = plan(group, PLACED);
    expect(result).toMatchObject({ holders: ["a", "b", "c"], replaced: ["a"], custodians: ["a", "b"] });
    expect(releasesOf(group, result)).toEqual([]);
  });

  it("drops at once a holder that declines, or that may no longer have it", () => {
    const declined = plan(groupOf(FOUR), { ...PLACED, kept: kept({ a: "declined", b: "full" }) });
    expect(declined).toMatchObject({ holders: ["c", "d"], substitutes: [] });
    const restricted = plan(groupOf({ ...FOUR, a: { isApproved: false } }), { ...PLACED, isRestricted: true });
    expect(restricted).toMatchObject({ holders: ["b", "c"], released: ["a"], custodians: ["b", "c", "d"] });
  });

  it("replaces a holder that has become full, or else divides the files", () => {
    const grown = { ...PLACED, kept: kept({ a: ["full", 100], b: ["copying", 100] }) };
    expect(plan(groupOf(FOUR), { ...grown, bytes: 200 })).toMatchObject({ holders: ["a", "b", "c"], replaced: ["a"] });
    const divided = plan(groupOf(FOUR), { ...grown, bytes: 750 });
    expect(divided).toMatchObject({ holders: ["a", "b", "c"], divided: true, missingBytes: 0 });
    expect(divided.replaced).toBeUndefined();
  });

  it("releases the unapproved holder when fewer copies are wanted, unless that is reverted", () => {
    const group = groupOf({ ...FOUR, a: { isApproved: false } });
    const fewer = plan(group, { ...PLACED, copies: 2 });
    expect(fewer.replaced).toEqual(["a"]);
    expect(plan(group, { ...PLACED, copies: 2, before: fewer }).replaced).toEqual(["a"]);
    const reverted = plan(group, { ...PLACED, before: fewer });
    expect([reverted.holders, reverted.replaced]).toEqual([["a", "b"], undefined]);
  });

  it("adopts the substitutes that have stepped in", () => {
    const group = groupOf({ ...FOUR, a: { standing: "gone" } });
    const result = plan(group, { ...PLACED, kept: kept({ b: "complete", c: "standby", d: "copying" }) });
    expect(result).toMatchObject({ holders: ["a", "b", "d"], substitutes: ["c"] });
  });
});

describe("refusals", () => {
  const response = { nodeId: "a", role: "holder", state: undefined, terms: "" } as const;

  it("gives up a holder that does not respond", () => {
    const refusals = new Refusals();
    const { unwilling, dueMs } = refusals.update([response], 0);
    expect(unwilling.size).toBe(0);
    expect([...refusals.update([response], dueMs).unwilling]).toEqual(["a"]);
    expect(refusals.update([{ ...response, state: "copying" }], dueMs).unwilling.size).toBe(0);
  });

  it("asks again ever less often, and at once when the terms change", () => {
    const refusals = new Refusals();
    const refuse = (nowMs: number): number => {
      refusals.update([{ ...response, state: "declined" }], nowMs);
      const { unwilling, dueMs } = refusals.update([{ ...response, role: undefined }], nowMs);
      expect([...unwilling]).toEqual(["a"]);
      return dueMs - nowMs;
    };
    const firstMs = refuse(0);
    expect(refusals.update([{ ...response, role: undefined }], firstMs).unwilling.size).toBe(0);
    expect(refuse(firstMs)).toBe(2 * firstMs);
    expect(refusals.update([{ ...response, role: undefined, terms: "more" }], firstMs).unwilling.size).toBe(0);
  });
});

describe("random groups", () => {
  const random = randomFrom(testSeed());
  const below = (limit: number) => Math.floor(random() * limit);
  const some = (share: number) => new Set([...EVERYONE].filter(() => random() < share));
  const memberOf = (): MemberFacts => ({
    standing: (["gone", "waiting"] as const)[below(8)] ?? "present",
    isApproved: random() < 0.7,
    approves: some(0.8),
    site: ["home", "x", "y"][below(5)],
    available: below(1_500),
  });
  const randomGroup = () =>
    groupOf(
      Object.fromEntries(
        "abcdefghi"
          .split("")
          .slice(below(9))
          .map((id) => [id, memberOf()]),
      ),
    );
  const randomCollections = () =>
    Array.from({ length: 1 + below(4) }, (_, at) =>
      collectionOf({
        ...{ name: `c${at}`, bytes: below(4) * below(500), copies: 1 + below(4), isRestricted: random() < 0.4 },
        admitted: random() < 0.2 ? some(0.6) : undefined,
      }),
    );
  const again = (planned: ReturnType<typeof planPlacements>) =>
    planned.map(({ collection, assignment }) => ({ ...collection, before: assignment }));

  it("name only members that may hold a collection, and promise no space twice", () => {
    for (let round = 0; round < 2_000; round += 1) {
      const group = randomGroup();
      const planned = planPlacements(group, randomCollections());
      for (const { collection, assignment, missingBytes } of planned) {
        const { holders, substitutes, custodians = [], divided } = assignment;
        const named = [...holders, ...substitutes];
        const isAllowed = (nodeId: string) => {
          const { standing, isApproved, approves } = group.members.get(nodeId) ?? {};
          const isMutual = isApproved === true && approves?.has("self") === true;
          return (
            standing === "present" &&
            (isMutual || !collection.isRestricted) &&
            collection.admitted?.has(nodeId) !== false
          );
        };
        expect([...new Set(named)].filter(isAllowed)).toEqual(named);
        expect(custodians).toEqual(named.filter((nodeId) => group.members.get(nodeId)?.isApproved).toSorted());
        if (divided !== true) expect(missingBytes).toBe((collection.copies - 1 - holders.length) * collection.bytes);
      }
      const whole = planned.filter(({ assignment }) => assignment.divided !== true);
      for (const [nodeId, { available }] of group.members) {
        const held = whole.filter(({ assignment }) => assignment.holders.includes(nodeId));
        expect(held.reduce((sum, { collection }) => sum + collection.bytes, 0)).toBeLessThanOrEqual(available);
      }
    }
  });

  it("come to rest, and a new member moves no copy", { tags: "system" }, () => {
    for (let round = 0; round < 2_000; round += 1) {
      const group = randomGroup();
      const second = planPlacements(group, again(planPlacements(group, randomCollections())));
      const third = planPlacements(group, again(second));
      expect(planPlacements(group, again(third)).map((one) => one.assignment)).toEqual(
        third.map((one) => one.assignment),
      );
      const larger = { ...group, members: new Map([...group.members, ["j", memberOf()]]) };
      for (const { collection, assignment } of planPlacements(larger, again(third))) {
        const { holders = [] } = collection.before ?? {};
        expect(assignment.holders.slice(0, holders.length)).toEqual(holders);
        expect(releasesOf(larger, assignment)).toEqual([]);
      }
    }
  });

  it("drop no holder that may keep a collection, whatever happens to the members", () => {
    for (let round = 0; round < 2_000; round += 1) {
      const first = planPlacements(randomGroup(), randomCollections());
      const group = randomGroup();
      for (const { collection, assignment } of planPlacements(group, again(first))) {
        const mayKeep = (id: string) => !collection.isRestricted || group.members.get(id)?.isApproved === true;
        expect(assignment.holders).toEqual(expect.arrayContaining(collection.before?.holders.filter(mayKeep) ?? []));
        expect([...assignment.holders, ...assignment.substitutes].every(mayKeep)).toBe(true);
        for (const { holders, needs } of releasesOf(group, assignment))
          expect(needs.flatMap(({ among }) => among).filter((nodeId) => holders.includes(nodeId))).toEqual([]);
      }
    }
  });
});
