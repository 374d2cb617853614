import { expect, test } from "vitest";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { HeldGroup } from "../interfaces.ts";
import { keepUp, type UpkeepParts } from "./copy-upkeep.ts";
import { type EvidenceParts, OtherCopies } from "./other-copies.ts";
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
  await keepUp(parts, group, { holding: HOLDING, copy: undefined, state: "complete" }, otherCopies());
  expect(given).toEqual(expected);
});
