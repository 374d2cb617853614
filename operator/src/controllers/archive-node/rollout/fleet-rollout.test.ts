import { expect, test } from "vitest";
import { FleetRollout, type FleetRolloutDeps, type Member } from "./fleet-rollout.ts";

const NEW = "image 2";

/** A running archive that lacks the new image. */
function behind(name: string, parts: Partial<Member> = {}): Member {
  const usual = {
    namespace: "archives",
    wave: 0,
    activity: "running",
    verification: undefined,
    missingSecrets: [],
  } as const;
  return { ...usual, name, changes: [NEW], uses: ["image 1"], isReturning: false, hasNeverServed: false, ...parts };
}

const tried = (name: string, verification: Member["verification"], parts: Partial<Member> = {}) =>
  behind(name, { changes: [], uses: [NEW], verification, ...parts });

/** @param members - as a new leader finds them */
function fleetOf(members: readonly Member[], deps: Partial<FleetRolloutDeps> = {}) {
  const waves = ["canary", "staging", "others"];
  const fleet = new FleetRollout({ atOnce: 2, waves, isPaused: false, members: () => members, ...deps });
  const told: string[] = [];
  fleet.turns.listen(({ name }) => told.push(name));
  /** @returns those whose turn has come, and that have begun */
  const begin = (...some: readonly Member[]) =>
    some.flatMap((member) => {
      if (fleet.note(member) !== undefined) return [];
      fleet.note({ ...member, changes: [], uses: member.changes, verification: "Updating" });
      return member.name;
    });
  return { fleet, told, begin, reasonOf: (member: Member) => fleet.note(member)?.reason };
}

const [a, b, c, d] = [behind("a"), behind("b"), behind("c"), behind("d")];
const late = behind("late", { wave: 2 });

test("the first archive with an image is alone; then so many follow at a time, and the next is told", () => {
  const { fleet, told, begin } = fleetOf([a, b, c, d]);
  expect(begin(a, b, c, d)).toEqual(["a"]);
  fleet.note(tried("a", "Observing"));
  expect(told).toEqual(["b", "c"]);
  expect(begin(b, c, d)).toEqual(["b", "c"]);
  fleet.note(tried("b", "Passed"));
  expect(told.at(-1)).toBe("d");
});

test("an archive proves only what it uses, so the first with a new browser image is alone too", () => {
  const withBrowser = ["b", "c"].map((name) => behind(name, { changes: [NEW, "browser 2"] }));
  expect(fleetOf([tried("a", "Passed"), ...withBrowser]).begin(...withBrowser)).toEqual(["b"]);
});

test("what was begun before the operator led counts", () => {
  expect(fleetOf([tried("a", "Passed"), tried("b", "Updating"), c, d]).begin(c, d)).toEqual(["c"]);
});

test("a turn that is not taken goes to the next one", () => {
  const { fleet, told, begin } = fleetOf([a, b, c]);
  begin(a, b, c);
  fleet.forget(a);
  fleet.note({ ...b, activity: "suspended" });
  expect(told).toEqual(["b", "c"]);
});

test("a later wave does not go first although it is reconciled first, and waits for the waiting time", () => {
  const { fleet, told, reasonOf } = fleetOf([late, a]);
  expect(fleet.note(late)).toEqual({
    reason: "WaitsForWave",
    message: expect.stringContaining("wave canary") as unknown,
  });
  fleet.note(tried("a", "Observing", { observedUntil: "2026-11-24T01:00:00Z" }));
  expect(fleet.note(late)?.message).toContain("whose waiting time ends at 2026-11-24T01:00:00Z");
  told.length = 0;
  fleet.note(tried("a", "Passed"));
  expect([told, reasonOf(late)]).toEqual([["late"], undefined]);
});

test("a failure stops its own wave and the later ones, also while the failed archive is hibernated", () => {
  const { fleet, reasonOf } = fleetOf([
    tried("a", "Failed", { activity: "hibernated" }),
    tried("b", "Passed"),
    c,
    late,
  ]);
  expect(fleet.note(late)?.message).toContain("stopped in wave canary, because archive archives/a does not serve");
  expect([reasonOf(c), reasonOf(late)]).toEqual(["RolloutStopped", "RolloutStopped"]);
  fleet.note(tried("a", "Passed"));
  expect(reasonOf(c)).toBeUndefined();
});

test.each(["hibernated", "brokenOrManual", "suspended"] as const)(
  "an archive that is %s holds up no wave",
  (activity) => {
    const idle = behind("idle", { activity });
    const { begin } = fleetOf([idle, late, behind("later", { wave: 2 })]);
    expect(begin(idle, late, behind("later", { wave: 2 }))).toEqual(["late"]);
  },
);

test("a hibernated archive gets only what has passed, when its wave is complete", () => {
  const asleep = behind("asleep", { activity: "hibernated", wave: 1 });
  const mayBegin = (...others: readonly Member[]) => fleetOf([asleep, ...others]).reasonOf(asleep) === undefined;
  expect(mayBegin()).toBe(false);
  expect(mayBegin(tried("a", "Observing"))).toBe(false);
  expect(mayBegin(tried("a", "Passed"), behind("b", { wave: 1 }))).toBe(false);
  expect(mayBegin(tried("a", "Passed"), late)).toBe(true);
});

test("a broken archive waits for its wave and for a working archive to go first, unless there is none", () => {
  const broken = behind("broken", { activity: "brokenOrManual", wave: 1 });
  const reasonAmong = (...others: readonly Member[]) => fleetOf([broken, ...others]).reasonOf(broken);
  expect(reasonAmong(a)).toBe("WaitsForWave");
  expect(reasonAmong(late)).toBe("WaitsForTurn");
  expect(reasonAmong(tried("a", "Passed"), late)).toBeUndefined();
  expect(reasonAmong()).toBeUndefined();
});

test("an archive that lacks a Secret keeps its values, and later waves name it", () => {
  const lacking = behind("a", { missingSecrets: ["backups"] });
  const { fleet, reasonOf, begin } = fleetOf([lacking, b, late]);
  expect([reasonOf(lacking), begin(b)]).toEqual(["DefaultSecretMissing", ["b"]]);
  expect(fleet.note(late)?.message).toContain("archive archives/a lacks a Secret");
});

test("a pause holds back everything but repairs and returns", () => {
  const failed = behind("failed", { verification: "Failed", activity: "brokenOrManual" });
  const returning = behind("returning", { isReturning: true });
  const stillborn = behind("new", { activity: "brokenOrManual", hasNeverServed: true });
  const reasonOf = (member: Member) => fleetOf([member, tried("x", undefined)], { isPaused: true }).reasonOf(member);
  expect([a, failed, returning, stillborn].map(reasonOf)).toEqual(["RolloutPaused", undefined, undefined, undefined]);
});
