import { expect, test } from "vitest";
import { restrictedEdits } from "../../../archive/edits/merge-edits.ts";
import { sameId } from "../../../contract/identity/present-id.ts";
import type { GroupSetting } from "../../../contract/settings/groups.ts";
import type { SignedGroupList } from "../../../protocol/group-list.ts";
import { firstFederationDocument, firstTrustDocument } from "../../identity/first-documents.ts";
import { effectiveDocuments } from "../../settings/effective-documents.ts";
import { planTargets } from "../../sync/policies/plan.ts";
import { type MemberRecord, SELF } from "./member-records.ts";
import { peersOf, rosterOf } from "./roster.ts";

const ENTRY: GroupSetting = { name: "heritage", space: 0, approveAll: true };
type Records = Readonly<Record<string, MemberRecord | null>>;

function roster(version: number, ids: readonly string[], records: Records) {
  const members = ["me", ...ids].map((node_id) => ({ node_id, name: "", addresses: [] }));
  const signed = { list: { version, founder: "me", terms: [], members } } as unknown as SignedGroupList;
  const stored = Object.entries(records).flatMap(([key, record]) => (record ? [[key, { key, record }] as const] : []));
  return rosterOf(ENTRY, { signed }, new Map(stored), { nodeId: "me", presentId: sameId });
}

/** The values of an older backup, with the restrictions of a later one. */
function restored<V>(kind: string, older: Readonly<Record<string, V>>, later: Readonly<Record<string, V>>) {
  const edits = (values: object, editedAt: string) =>
    Object.entries(values).map(([key, value]: [string, unknown]) => ({ kind, key, value, author: "", editedAt }));
  const changed = restrictedEdits(edits(older, "2030-01-01T00:00:00Z"), edits(later, "2030-02-01T00:00:00Z"));
  return { ...older, ...Object.fromEntries(changed.map(({ key, value }) => [key, value as V])) };
}

test("an older backup brings back no revoked approval and no removed member, also with approveAll", () => {
  const records = restored<Records[string]>(
    "group-member",
    { revoked: { approved: true }, removed: { approved: true } },
    {
      revoked: { approved: false },
      removed: { confirmedIn: 5 },
      deselected: { approved: false },
      new: { approved: true },
    },
  );
  expect(records).not.toHaveProperty("new");
  const { members } = roster(3, ["revoked", "removed", "deselected", "other"], records);
  expect(members.map(({ nodeId, isChosen }) => [nodeId, isChosen])).toEqual([
    ["revoked", false],
    ["deselected", false],
    ["other", true],
  ]);
  expect(roster(6, ["removed"], records).members).toMatchObject([{ nodeId: "removed" }]);
});

test("an older backup brings back no group that was left", () => {
  const records = restored<Records[string]>("group-member", { [SELF]: { epoch: "e" } }, { [SELF]: { confirmedIn: 5 } });
  expect(roster(3, ["other"], records)).toMatchObject({ hasLeft: true, members: [] });
  const older = { space: 1, approveAll: true, approve: ["a", "b"], consent: { opening: true } };
  const later = { space: 2, approve: ["b"], leave: { collections: "Keep" } };
  expect(restored<object | null>("group", { left: older, removed: older }, { left: later, removed: null })).toEqual({
    left: { ...later, space: 1, consent: {} },
    removed: null,
  });
});

test("no policy matches a member that is not approved, even one that names it", () => {
  const unapproved = { approved: false, endpoints: ["https://b.example.org/api/v1/federation"] };
  const derived = peersOf([roster(1, ["a", "b", "c"], { b: unapproved, c: { approved: false } })]);
  const base = { trust: firstTrustDocument("", new Date(0)), federation: firstFederationDocument("", new Date(0)) };
  for (const policy of [{ name: "all" }, { name: "named", peers: ["a", "b", "c"] }]) {
    const entries = { ...derived, policies: [policy], blocked: [], region: undefined, presentId: sameId };
    const { federation: document } = effectiveDocuments(base, entries);
    const collections = [{ name: "news", access: "Public" as const, embargoSeconds: 0, exclude: [] }];
    expect(planTargets({ document, nodeId: "me", collections }).map(({ peer }) => peer)).toEqual(["a"]);
  }
});

test("where certificates admit peers, a policy matches an unapproved member only while it has one", () => {
  const derived = peersOf([roster(1, ["a", "b", "c"], { b: { approved: false }, c: { approved: false } })]);
  const trust = { ...firstTrustDocument("", new Date(0)), require: "KeyOrCA" as const };
  const base = { trust, federation: firstFederationDocument("", new Date(0)) };
  const entries = { ...derived, blocked: [], region: undefined, presentId: sameId, vouched: ["c"] };
  const { federation } = effectiveDocuments(base, {
    ...entries,
    policies: [{ name: "named", peers: ["a", "b", "c"] }],
  });
  expect(federation.policies[0]?.peers).toEqual(["a", "c"]);
});
