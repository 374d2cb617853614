import { expect, test } from "vitest";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { PlacedCopy } from "../../mirrors/follow/placed-mirrors.ts";
import type { HeldGroup } from "../interfaces.ts";
import { type Exit, exitsOf, giveConsents, type UpkeepParts } from "./copy-upkeep.ts";
import { type EvidenceParts, OtherCopies } from "./other-copies.ts";
import { OutdatedRequests } from "./outdated-requests.ts";
import { type Holding, planKeeping } from "./plan.ts";

const GROUP: HeldGroup = {
  ...{ setting: { name: "heritage", space: 1_000 }, state: "Member", successors: [], graceSeconds: 60 },
  members: [{ nodeId: "owner", addresses: [], isApproved: true, isBlocked: false, isRemoved: false }],
};
const placement = { copies: 2, holders: ["self", "other"], substitutes: [], bytes: 100, restricted: false };
const HOLDING: Holding = {
  ...{ key: "owner/news", ownerId: "owner", collection: "news", local: "news", self: "self", placement },
  ...{
    before: undefined,
    otherEntry: undefined,
    stored: 100,
    withdrawn: 0,
    storedAtOthers: 0,
    agreedCopies: 2,
    signedMembers: [],
  },
  ...{ isClosed: false, isDeleted: false, isErased: false, isReported: true, isSecured: false, isSizeKnown: true },
  ...{ lacksRoom: false, isShortageLasting: false, hasPart: false, lacksSignedFiles: false, isDamaged: false },
  owner: { isLost: false, isApproved: true, isRemoved: false },
  memberOf: () => ({ isGone: false, isApproved: false, isSource: false, state: "complete" }),
};
const empty = { placement: { ...placement, bytes: 0 }, stored: 0 };

test.for([
  ["with all bytes", "complete", {}],
  ["with a damaged file", "copying", { isDamaged: true }],
  ["of an empty collection", "complete", empty],
  ["that lacks signed files", "copying", { lacksSignedFiles: true }],
  ["that has its part of the signed files", "complete", { lacksSignedFiles: true, hasPart: true }],
] as const)("a copy %s is %s", ([, state, changes]) => {
  expect(planKeeping(GROUP, [{ ...HOLDING, ...changes }], 0).decisions).toMatchObject([{ state }]);
});

test.for([
  [100, true],
  [0, undefined],
] as const)("a substitute with %i bytes has a copy to show: %s", ([stored, wasHolder]) => {
  const holding = { ...HOLDING, stored, placement: { ...placement, holders: ["other"], substitutes: ["self"] } };
  const { copy } = planKeeping(GROUP, [holding], 0).decisions[0] ?? {};
  expect([copy?.role, copy?.wasHolder]).toEqual(["standby", wasHolder]);
});

test("an empty mirror that a later record has ended is created again only when its owner responds", () => {
  const outdated = new OutdatedRequests();
  const pass = (changes: Partial<Holding> = {}) => {
    const holdings = outdated.without("heritage", [{ ...HOLDING, stored: 0, isReported: false, ...changes }]);
    const { decisions } = planKeeping(GROUP, holdings, 0);
    outdated.note("heritage", decisions);
    return decisions[0]?.copy;
  };
  const before = pass();
  expect(before?.role).toBe("holder");
  expect(pass({ before, placement: { ...placement, holders: ["other"] } })).toBeUndefined();
  expect([pass(), pass(), pass({ isReported: true })?.role]).toEqual([undefined, undefined, "holder"]);
});

const KEEPING: MemberStatus = {
  ...{ space: 0, used: 0, available: 0, approved: [] },
  collections: [{ collection: "news", ...placement }],
  kept: [{ owner: "owner", collection: "news", state: "complete", bytes: 100 }],
};
const APPROVED: Holding = { ...HOLDING, memberOf: (nodeId) => ({ ...HOLDING.memberOf(nodeId), isApproved: true }) };

/**
 * The owner and the other holder have verified all files.
 *
 * @param now - what they respond when they are asked
 * @param changed - the group from then on
 */
function otherCopies(now: Readonly<Record<string, MemberStatus | undefined>> = {}, changed = GROUP): OtherCopies {
  const summary = { collection: "news", state: "Enough", isMirror: true, fewestCopies: 3, bytes: 100 } as const;
  let group = GROUP;
  const parts: EvidenceParts = {
    copyMap: { summaries: () => [summary], verifiedAmong: async (_name, nodeIds) => nodeIds.length },
    fetchStatus: async (member) => {
      group = changed;
      return member in now ? now[member] : KEEPING;
    },
    memberships: { get: () => group },
    presentId: (nodeId) => nodeId,
  };
  return new OtherCopies(parts, GROUP, new AbortController().signal);
}

test.for([
  ["the other holder is not approved", { memberOf: HOLDING.memberOf }],
  ["the owner wants only its own copy", { placement: { ...placement, copies: 1, holders: [] }, isSecured: true }],
  ["the owner has withdrawn files", { withdrawn: 1 }],
] as const)("an archive may leave, but not delete its copy, if %s", async ([, changes]) => {
  const holding = { ...APPROVED, ...changes } as Holding;
  expect(await otherCopies().areConfirmed(holding, "leave")).toBe(true);
  expect(await otherCopies().areConfirmed(holding, "delete")).toBe(false);
});

test.for<[string, Record<string, MemberStatus | undefined>]>([
  ["has just begun to leave", { other: { ...KEEPING, departure: "leaving" } }],
  ["has just given its copy up", { other: { ...KEEPING, kept: [] } }],
  ["does not respond", { other: undefined }],
  ["owns it, and has just left", { owner: { ...KEEPING, departure: "left" } }],
])("the copy of a member that %s does not count", async ([, now]) => {
  expect(await otherCopies().areConfirmed(APPROVED, "delete")).toBe(true);
  expect(await otherCopies(now).areVerified(APPROVED, "delete")).toBe(true);
  expect(await otherCopies(now).areConfirmed(APPROVED, "leave")).toBe(false);
});

test.for<[string, Partial<HeldGroup>]>([
  ["the group's entry", { setting: { ...GROUP.setting, consent: {} } }],
  ["an approval", { members: GROUP.members.map((member) => ({ ...member, isApproved: false })) }],
])("no copy is deleted if %s changes while the members are asked", async ([, changes]) => {
  expect(await otherCopies({}, { ...GROUP, ...changes }).areConfirmed(APPROVED, "delete")).toBe(false);
});

test.for([
  [false, ["change"]],
  [true, []],
] as const)("a consent in advance is used unless a withdrawal may be outdated: %s", async ([isDoubtful, expected]) => {
  const group = { ...GROUP, setting: { ...GROUP.setting, consent: { deletions: true } } };
  const copy = { role: "holder", sinceMs: 0, delayed: { change: 0 } };
  const given: string[] = [];
  const parts = {
    placed: { all: new Map([["news", copy]]) },
    mirrors: {
      pendingOf: () => [{ kind: "deletions", id: "change" }],
      hasDoubtfulWithdrawals: async () => isDoubtful,
      consent: async (_name: string, id: string) => void given.push(id),
    },
  } as unknown as UpkeepParts;
  await giveConsents(parts, group, HOLDING);
  expect(given).toEqual(expected);
});

test("after the requests, only the members that were asked count", async () => {
  const [asked, unasked] = [otherCopies(), otherCopies()];
  await asked.areConfirmed(APPROVED, "delete");
  for (const others of [asked, unasked]) others.stopAsking();
  expect(await asked.areConfirmed(APPROVED, "delete")).toBe(true);
  expect(await unasked.areConfirmed(APPROVED, "delete")).toBe(false);
});

const CONSENTS = { consent: { fewerCopies: true } };
const LEAVES = { leave: { collections: "Keep" } } as const;
const DELETES = { leave: { ...LEAVES.leave, deleteCopies: true } };

test.for<[PlacedCopy["role"], days: number, Partial<HeldGroup["setting"]>, Partial<Holding>, Exit[]]>([
  ["released", 30, CONSENTS, {}, ["delete"]],
  ["released", 29, CONSENTS, {}, []],
  ["released", 30, {}, {}, []],
  ["released", 30, CONSENTS, { owner: { ...HOLDING.owner, isLost: true } }, []],
  ["holder", 30, CONSENTS, {}, []],
  ["holder", 0, LEAVES, {}, ["leave"]],
  ["holder", 0, LEAVES, { isSecured: true }, ["leave-at-once"]],
  ["holder", 0, DELETES, { isSecured: true }, ["delete"]],
  ["holder", 0, DELETES, { withdrawn: 1 }, ["delete", "leave"]],
  ["holder", 0, DELETES, { otherEntry: "fit" }, []],
  ["replaced", 0, DELETES, {}, ["delete"]],
  ["replaced", 0, LEAVES, {}, []],
])("a copy with the role %s for %i days, %j and %j can be given up by %j", ([role, days, setting, changes, exits]) => {
  const group: HeldGroup = {
    ...GROUP,
    setting: { ...GROUP.setting, ...setting },
    state: setting.leave ? "Leaving" : "Member",
  };
  const copy = { group: "heritage", owner: "owner", collection: "news", role, sinceMs: 0, quota: 0, approved: [] };
  const state = role === "holder" ? "complete" : "released";
  expect(exitsOf(group, { holding: { ...HOLDING, ...changes }, copy, state }, days * 86_400_000)).toEqual(exits);
});
