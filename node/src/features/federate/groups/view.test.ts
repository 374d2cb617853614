import Value from "typebox/value";
import { expect, test } from "vitest";
import {
  type DescribedMember,
  describedGroup,
  memberId,
} from "../../../../../test/testkit/components/described-group.ts";
import { GroupViewSchema } from "../../../contract/reports/group-view.ts";
import { summariesOf } from "../../operate/status/problem-summaries.ts";
import { problemsAmong } from "../../operate/status/problems.ts";
import { riskOf } from "./finding-items.ts";
import { groupProblems } from "./task-items.ts";
import { approvalsOf, groupViewOf, keptStatesOf } from "./view.ts";
import { whatIfOf } from "./what-if.ts";

type Described = Parameters<typeof describedGroup>;

const five = (changes: Readonly<Record<number, DescribedMember>> = {}) =>
  [0, 1, 2, 3, 4].map((at) => changes[at] ?? {});
const viewOf = (...described: Described) => groupViewOf(describedGroup(...described));
const codesOf = (...described: Described) => groupProblems(viewOf(...described), "en").map(({ level }) => level);

function without(member: number, ...described: Described) {
  const facts = describedGroup(...described);
  return whatIfOf(groupViewOf(facts), approvalsOf(facts), memberId(member), keptStatesOf(facts));
}

test("the count of an owner that responds is verified", () => {
  const view = viewOf(five(), [{ owner: 1, holders: [2, 3] }]);
  expect(view.collections).toMatchObject([{ verifiedCopies: 3, reportedCopies: 3, isAtRisk: false }]);
  expect(view.space).toEqual({ offered: 5_000, used: 200, missing: 0 });
  expect(groupProblems(view, "en")).toEqual([]);
});

test.for([
  ["its owner is away", { 1: { health: "away" } }, 2],
  ["its owner has not been asked yet", { 1: { health: "unknown" } }, 3],
  ["its owner is lost", { 1: { health: "lost" } }, 2],
  ["a holder is lost", { 2: { health: "lost" } }, 2],
  ["a holder is blocked", { 2: { isBlocked: true } }, 2],
] as const)("a count is not verified if %s", ([, changes, reportedCopies]) => {
  const { collections } = viewOf(five(changes), [{ owner: 1, holders: [2, 3] }]);
  expect(collections).toMatchObject([{ verifiedCopies: undefined, reportedCopies, isAtRisk: true }]);
});

test("an own collection does not count a lost holder", () => {
  const { collections } = viewOf(five({ 2: { health: "lost" } }), [{ owner: 0, holders: [2, 3] }]);
  expect(collections).toMatchObject([{ verifiedCopies: 2, isAtRisk: true }]);
});

test("without the owner, substitutes that have stepped in are holders, and a holder counts for itself", () => {
  const lost = five({ 1: { health: "lost" } });
  const facts = describedGroup(lost, [{ owner: 1, holders: [0, 2], substitutes: [3, 4], states: { 3: "complete" } }]);
  expect(groupViewOf({ ...facts, verifiedHere: () => 3 }).collections).toMatchObject([
    { verifiedCopies: 3, isAtRisk: false, substitutes: [memberId(4)], missingBytes: 0 },
  ]);
  expect(codesOf(lost, [{ owner: 1, holders: [0, 2] }])).toEqual([
    "collection-orphaned",
    "group-copies-too-few",
    "group-space-missing",
    "group-coordinator-lost",
  ]);
});

test.for([
  [false, {}, { substitutes: [4] }],
  [true, {}, {}],
  [true, {}, { substitutes: [4], states: { 4: "declined" } }],
  [true, { 4: { space: 50 } }, { substitutes: [4] }],
  [true, { 4: { health: "lost" } }, { substitutes: [4] }],
] as const)("a holder without its owner warns that no substitute is left: %s", ([warns, changes, placed]) => {
  const codes = codesOf(five({ 1: { health: "lost" }, ...changes }), [{ owner: 1, holders: [0, 2, 3], ...placed }]);
  expect(codes.includes("group-substitutes-missing")).toBe(warns);
});

test("the claims of members cannot make the view invalid", () => {
  const most = Number.MAX_SAFE_INTEGER;
  const view = viewOf(five({ 1: { space: most, health: "lost" }, 2: { space: most }, 3: { space: most } }), [
    { owner: 1, holders: [1, 9, 9], bytes: most, copies: 100 },
  ]);
  expect(Value.Errors(GroupViewSchema, JSON.parse(JSON.stringify(view)))).toEqual([]);
  expect(view.collections).toMatchObject([{ reportedCopies: 0 }]);
});

test("only an undecided member waits for approval", () => {
  expect(codesOf(five({ 4: { isApproved: false } }), [])).toEqual(["group-member-waiting"]);
  expect(codesOf(five({ 4: { isApproved: false, isDeclined: true } }), [])).toEqual([]);
  expect(codesOf(five({ 4: { isApproved: false, isRemoved: true } }), [])).toEqual(["group-removal-unconfirmed"]);
});

test("an approval is missing only among those who keep a restricted collection", () => {
  const members = five({ 2: { distrusts: [3, 4] } });
  const placed = { owner: 0, holders: [1, 2], substitutes: [3] };
  expect(viewOf(members, [placed]).missingApprovals).toEqual([]);
  const restricted = [{ ...placed, restricted: true }];
  expect(viewOf(members, restricted).missingApprovals).toEqual([{ by: memberId(2), of: memberId(3), collections: 1 }]);
  expect(codesOf(members, restricted)).toEqual(["group-approval-missing"]);
});

test.for([
  ["its owner has not approved a member", { isApproved: false, isDeclined: true }, 0, ["group-approval-missing"]],
  ["its owner has not decided on a member", { isApproved: false }, 0, ["group-member-waiting"]],
  ["a member has not approved its owner", { distrusts: [0] }, 0, ["group-approval-missing"]],
  ["that member has no room either", { distrusts: [0], space: 50 }, 100, ["group-space-missing"]],
] as const)("a restricted collection lacks an approval or space: %s", ([, member, missing, codes]) => {
  const placed = [{ owner: 0, holders: [1], restricted: true, missing_bytes: 100 }];
  expect(viewOf([{}, {}, member], placed).space.missing).toBe(missing);
  expect(codesOf([{}, {}, member], placed)).toEqual(codes);
});

test.for([
  ["unreachable", 0, [{ health: "away" }]],
  ["unreachable", 0, [{ health: "unknown" }]],
  ["no-space", 100, [{ space: 50 }]],
  ["no-space", 100, [{ health: "away", space: 50 }]],
  ["too-few-holders", 100, []],
  ["too-few-holders", 100, [{ health: "lost" }]],
] as const)("a copy without a place asks for space only if that would help: %s", ([cause, missing, further]) => {
  const view = viewOf([{}, {}, ...further], [{ owner: 0, holders: [1], missing_bytes: 100 }]);
  expect(view).toMatchObject({ space: { missing }, collections: [{ safety: { state: "at-risk", cause } }] });
  expect(JSON.stringify(groupProblems(view, "en")).includes("Offer more space")).toBe(cause === "no-space");
});

test("a holder is not told to adopt what another member has adopted", () => {
  const facts = describedGroup(five({ 1: { health: "lost" } }), [{ owner: 1, holders: [0, 2] }]);
  const orphan = { owner: memberId(1), collection: "c0", local: "kept-c0", state: "open", isRestored: false } as const;
  const view = groupViewOf({ ...facts, orphans: [{ ...orphan, title: "News", adopters: [memberId(2)] }] });
  expect(view.collections).toMatchObject([{ safety: { state: "orphaned", cause: "adoption-pending" } }]);
});

test("collections that are being adopted count once, whether they are still listed or not", () => {
  const facts = describedGroup(five({ 1: { health: "lost" } }), [{ owner: 1, holders: [0, 2] }]);
  const orphan = { owner: memberId(1), title: "News", state: "adopting", adopters: [], isRestored: false } as const;
  const orphans = ["c0", "c1"].map((collection) => ({ ...orphan, collection, local: `kept-${collection}` }));
  const risk = riskOf(groupViewOf({ ...facts, orphans }), "en");
  expect(risk?.level).toBe("waiting");
  expect(risk?.text).toContain("2 of 2");
});

test("the operator is not told the titles of adopted collections", () => {
  const orphan = { owner: memberId(0), collection: "c0", local: "c0", state: "open", isRestored: false } as const;
  const orphans = [{ ...orphan, title: "Diaries", adopters: [memberId(2)] }];
  const view = groupViewOf({ ...describedGroup(five(), []), orphans });
  const problems = problemsAmong(groupProblems(view, "en"));
  expect(JSON.stringify(problems)).toContain("Diaries");
  expect(JSON.stringify(summariesOf(problems))).not.toContain("Diaries");
});

test("the group is not called safe while this archive adopts a collection", () => {
  const facts = describedGroup(five({ 1: { health: "lost" } }), [{ owner: 0, holders: [2, 3] }]);
  const orphan = { owner: memberId(1), collection: "news", local: "news", title: "News", isRestored: false };
  const view = groupViewOf({ ...facts, orphans: [{ ...orphan, state: "adopting", adopters: [] }] });
  expect(riskOf(view, "en")?.text).toBe("1 of 2 collections lacks verified copies.");
});

test("a member whose address is refused has never told its space, and is the cause", () => {
  const facts = describedGroup([{}, {}, { health: "away" }], [{ owner: 0, holders: [1], missing_bytes: 100 }]);
  const view = groupViewOf({ ...facts, statusOf: (id) => (id === memberId(2) ? undefined : facts.statusOf(id)) });
  expect(view.collections).toMatchObject([
    { missingBytes: 0, safety: { cause: "unreachable", actor: { name: "m2" } } },
  ]);
});

test.for([
  [{ state: "copying" }, {}, 1, 0],
  [{ cause: "stalled" }, {}, 1, 3_600_000],
  [{ cause: "no-verified-copy" }, {}, 0, 0],
  [{ cause: "unreachable" }, { 1: { health: "away" } }, 3, 0],
  [{ state: "unknown" }, { 1: { health: "unknown" } }, 3, 0],
  [{ state: "orphaned" }, { 1: { health: "lost" } }, 3, 0],
  [{ cause: "holder-lost" }, { 2: { health: "lost" } }, 2, 0],
] as const)("a member that keeps no copy judges by the reports: %j", ([safety, changes, verified, stalledMs]) => {
  const facts = describedGroup(five(changes), [{ owner: 1, holders: [2, 3], verified }]);
  expect(groupViewOf({ ...facts, stalledMs: () => stalledMs }).collections).toMatchObject([{ safety }]);
});

test("an archive that has left does not judge the collections whose files it still has", () => {
  const facts = describedGroup(five(), [{ owner: 1, holders: [0, 2] }]);
  const view = groupViewOf({ ...facts, held: { ...facts.held, state: "Left", members: [] } });
  expect(view).toMatchObject({ collections: [], space: { missing: 0 } });
});

test("what if: repairs share the free space", () => {
  const placed = { owner: 0, holders: [1, 2], substitutes: [3] };
  const result = without(1, five({ 3: { space: 150 }, 4: { space: 50 } }), [placed, placed]);
  expect(result.collections).toMatchObject([
    { outcome: "no-space", remainingCopies: 2, repairedBy: [] },
    { outcome: "repaired", remainingCopies: 2, repairedBy: [memberId(3)] },
  ]);
  expect(result.missingBytes).toBe(100);
});

test("what if: a holder whose copy is verified has it, although it has not reported that yet", () => {
  const placed = [{ owner: 0, holders: [1, 2], substitutes: [3], states: { 1: "copying", 2: "copying" } }] as const;
  expect(without(1, five(), placed).collections).toMatchObject([{ remainingCopies: 2, repairedBy: [memberId(3)] }]);
});

test.for([
  ["the only holder is away", 0, 1, { owner: 0, holders: [1], copies: 2, verified: 1 }, 0, "lost"],
  ["the owner has not noticed that", 0, 1, { owner: 0, holders: [1], copies: 2 }, 0, "lost"],
  ["the owner is away", 2, 1, { owner: 1, holders: [2], copies: 2 }, 0, "lost"],
  ["a holder fails audits", 0, 4, { owner: 0, holders: [1], copies: 2, verified: 1 }, 0, "lost"],
  ["the substitute is away", 1, 3, { owner: 0, holders: [1, 2], substitutes: [3] }, 2, "no-member"],
  ["the member itself is away", 1, 1, { owner: 0, holders: [1, 2], copies: 2, verified: 2 }, 2, "enough"],
] as const)("what if: only good evidence counts: %s", ([, member, away, placed, remainingCopies, outcome]) => {
  const { collections } = without(member, five({ [away]: { health: "away" } }), [placed]);
  expect(collections).toMatchObject([{ remainingCopies, outcome }]);
});

test("what if: a substitute repairs a restricted collection only from members that it has approved", () => {
  const placed = [{ owner: 1, holders: [2, 3], substitutes: [4], restricted: true }] as const;
  expect(without(1, five({ 4: { distrusts: [2, 3] } }), placed).collections).toMatchObject([
    { outcome: "no-approval" },
  ]);
});

test.for([
  ["lost", { holders: [2], states: { 2: "copying" }, verified: 1 }],
  ["no-member", { holders: [2, 3] }],
  ["no-approval", { holders: [2, 3], substitutes: [4], restricted: true }],
  ["repaired", { holders: [2, 3], substitutes: [4] }],
  ["enough", { holders: [2, 3, 4] }],
] as const)("what if the owner disappeared: %s", ([outcome, placed]) => {
  const members = five({ 2: { distrusts: [4] }, 3: { distrusts: [4] } });
  expect(without(1, members, [{ owner: 1, ...placed }]).collections).toMatchObject([{ outcome }]);
});

test.for([
  ["no-member", { substitutes: [] }],
  ["no-member", { substitutes: [3], states: { 3: "declined" } }],
  ["no-space", { substitutes: [3, 4], states: { 3: "full", 4: "full" } }],
  ["repaired", { substitutes: [3, 4], states: { 3: "declined" } }],
] as const)("what if: only willing substitutes are counted on: %s", ([outcome, placed]) => {
  expect(without(1, five(), [{ owner: 0, holders: [1, 2], ...placed }]).collections).toMatchObject([{ outcome }]);
});

test("a released copy is offered for deletion only while the collection has its copies without it", () => {
  const placed = { owner: 1, holders: [2], substitutes: [0], states: { 0: "released" } } as const;
  expect(viewOf(five(), [placed]).released).toEqual([]);
  expect(viewOf(five(), [{ ...placed, secured: true }]).released).toMatchObject([{ local: "kept-c0", isSpare: false }]);
  expect(viewOf(five({ 1: { health: "lost" } }), [{ ...placed, copies: 1 }]).released).toEqual([]);
});

function messageOf(state: "Leaving" | "Left", ...described: Described) {
  const { held, kept, ...facts } = describedGroup(...described);
  const setting = { ...held.setting, leave: { collections: "Keep", deleteCopies: true } } as const;
  const awaited = kept.map((copy) => ({ ...copy, isAwaited: true }));
  return groupViewOf({ ...facts, held: { ...held, state, setting }, kept: awaited }).message;
}

test.for([
  ["no further member has room and may keep it", { holders: [0, 2], missing_bytes: 100 }],
  ["m3 lacks files", { holders: [0, 2, 3], states: { 3: "copying" } }],
  ["m4 is not approved here: run archive-node group approve heritage 04040404", { holders: [0, 2, 4] }],
  ["some files lack verified copies at the other members", { holders: [0, 2, 3] }],
  [
    "m3 has an older copy, and may have to consent to the handover",
    { holders: [0, 2, 3], states: { 3: "released" }, handovers: [] as never[] },
  ],
] as const)("an archive that leaves says why it waits: %s", ([reason, placed]) => {
  const members = five({ 4: { isApproved: false } });
  expect(messageOf("Leaving", members, [{ owner: 1, ...placed }])).toBe(`waiting for kept-c0 (${reason})`);
});

test("an archive that has left says how to delete the copies that remain", () => {
  expect(messageOf("Left", five(), [{ owner: 1, holders: [0, 2] }])).toMatch(
    /kept-c0 stay, because other copies can no longer be checked; .*mirror remove/,
  );
  const { held, kept, ...facts } = describedGroup(five(), [{ owner: 1, holders: [0, 2] }]);
  const setting = { ...held.setting, leave: { collections: "Keep", deleteCopies: true } } as const;
  const undecided = kept.map((copy) => ({ ...copy, lacksConsent: true }));
  const { message } = groupViewOf({ ...facts, held: { ...held, state: "Left", setting }, kept: undecided });
  expect(message).toContain("kept-c0 stay, because you have not consented");
});
