/** Which entries FederationGroups give an ArchiveNode, and whom they approve. */
import type { ArchiveNode, FederationGroup, FederationGroupSpec } from "@archivestream/crds";
import { keyText, parseKey } from "@archivestream/kube-runtime/client/objects.ts";
import { expect, test } from "vitest";
import { localNodesOf } from "./group-index.ts";
import { type Listing, listingOf } from "./group-listing.ts";
import { membershipsOf } from "./group-memberships.ts";

const id = (digit: string) => digit.repeat(64);
const IDS: Readonly<Record<string, string>> = {
  "a/library": id("1"),
  "a/museum": id("2"),
  "b/city": id("3"),
  "c/zoo": id("4"),
};
const JOIN = { groupRef: { namespace: "a", name: "heritage" } };
const [CITY, ZOO] = ["b/city", "c/zoo"].map((key) => ({ nodeRef: parseKey(key) })) as [Member, Member];
const MUSEUM = { nodeRef: { name: "museum" }, space: "1Ki" };

type Member = NonNullable<FederationGroupSpec["members"]>[number];

function group(key: string, node: string, spec: Partial<FederationGroupSpec> = {}, status = {}): FederationGroup {
  return {
    metadata: parseKey(key),
    spec: { nodeRef: { name: node }, space: "2Ki", ...spec },
    status,
  } as FederationGroup;
}

const founder = (...members: readonly Member[]) => group("a/heritage", "library", { members });
const agreed = (...names: readonly string[]) => ({
  listed: { source: "a/heritage", groupName: "heritage", archives: names.map((name) => ({ name, approved: true })) },
});

function at(
  node: string,
  groups: readonly FederationGroup[],
  ids: Readonly<Record<string, string | undefined>> = IDS,
  status = {},
) {
  return membershipsOf(parseKey(node), {
    node: (key) =>
      keyText(key) in ids
        ? ({ metadata: key, spec: {}, status: { ...status, nodeID: ids[keyText(key)] } } as ArchiveNode)
        : undefined,
    group: (key) => groups.find(({ metadata }) => keyText(metadata) === keyText(key)),
    at: (key) => groups.filter((one) => localNodesOf(one).some((named) => keyText(named) === keyText(key))),
    watches: (namespace) => namespace !== "unwatched",
    credentialsFolder: "/credentials",
  });
}

test("a founder cannot enrol an archive of another namespace, even with space", () => {
  const groups = [founder({ ...CITY, space: "1Gi" })];
  expect(at("b/city", groups)).toEqual([]);
  expect(at("a/library", groups)[0]?.entry).toEqual({ name: "heritage", space: 2_048 });
});

test("an archive that is not listed learns nothing of the founder, not even whether it exists", () => {
  const joiner = group("b/heritage", "city", { join: JOIN });
  const [unlisted] = at("b/city", [founder(ZOO), joiner]);
  expect(unlisted).toMatchObject({ refusal: { reason: "NotMutual" } });
  expect(unlisted?.entry).toBeUndefined();
  expect(at("b/city", [joiner])).toEqual([unlisted]);
  const far = group("b/heritage", "city", { join: { groupRef: { namespace: "unwatched", name: "heritage" } } });
  expect(at("b/city", [far])[0]?.refusal?.reason).toBe("NamespaceNotWatched");
});

test("a member never founds the group while the founder has no identity", () => {
  expect(at("a/museum", [founder(MUSEUM)], { ...IDS, "a/library": undefined })[0]?.entry).toBeUndefined();
});

test("an archive that was listed at the agreement is approved when it agrees later, and one that was not is not", () => {
  const zoo = group("c/heritage", "zoo", { join: JOIN });
  const approvedBy = (status: object) =>
    at("b/city", [founder(CITY, ZOO, MUSEUM), zoo, group("b/heritage", "city", { join: JOIN }, status)])[0]?.entry
      ?.approve;
  expect(approvedBy(agreed("a/library", "b/city", "c/zoo"))).toEqual([id("1"), id("2"), id("4")]);
  expect(approvedBy(agreed("a/library", "b/city"))).toEqual([id("1"), id("2")]);
});

test("a member that is not approved is nowhere in the entry, because `members` approves too", () => {
  const city = group("b/heritage", "city", { join: JOIN }, agreed("a/library", "b/city"));
  expect(JSON.stringify(at("b/city", [founder(CITY, { nodeID: id("9") }), city])[0]?.entry)).not.toContain(id("9"));
});

test("a member whose ArchiveNode is gone stays listed until the manifest drops it", () => {
  const listed = { listed: { archives: [{ name: "a/museum", nodeID: id("2"), approved: true }] } };
  const membersWith = (...members: readonly Member[]) =>
    at("a/library", [group("a/heritage", "library", { members }, listed)], { "a/library": id("1") })[0]?.entry?.members;
  expect(membersWith(MUSEUM)).toMatchObject([{ nodeID: id("2") }]);
  expect(membersWith()).toBeUndefined();
});

test("an object of the member's own replaces its item in the founder's manifest", () => {
  const own = group("a/museum-heritage", "museum", { groupName: "heritage", space: "5Ki", join: JOIN });
  expect(at("a/museum", [founder(MUSEUM), own])).toMatchObject([{ entry: { name: "heritage", space: 5_120 } }]);
});

test("the founder and repeated archives are listed once", () => {
  const groups = [founder(MUSEUM, MUSEUM, { nodeID: id("2") }, { nodeID: id("1") }, { nodeRef: { name: "library" } })];
  expect(at("a/library", groups)).toMatchObject([{ entry: { members: [{ nodeID: id("2") }], approve: [id("2")] } }]);
});

test("the older of two groups with one name applies, and an archive is in 16 groups at most", () => {
  const twice = at("a/library", [founder(), group("a/other", "library", { groupName: "heritage" })]);
  expect(twice.map(({ refusal }) => refusal?.reason)).toEqual([undefined, "NameTaken"]);
  const many = at(
    "a/library",
    Array.from({ length: 17 }, (_, index) => group(`a/g${index}`, "library")),
  );
  expect(many.slice(15).map(({ refusal }) => refusal?.reason)).toEqual([undefined, "NoRoom"]);
});

test("an archive stays in the group while the new owner of its collections is unknown", () => {
  const leave = { collections: "HandOver", to: { nodeRef: { name: "typo" } } } as const;
  const [membership] = at("a/museum", [founder({ ...MUSEUM, leave })]);
  expect(membership).toMatchObject({ entry: { joins: { nodeID: id("1") } }, refusal: { reason: "InvalidSpec" } });
  expect(membership?.entry?.leave).toBeUndefined();
});

test("an archive joins an outside founder by its node id", () => {
  const join = { nodeID: id("A"), groupName: "theirs", addresses: ["https://archive.example"] };
  expect(at("b/city", [group("b/heritage", "city", { join, approveAll: true })])[0]?.entry).toEqual({
    ...{ name: "heritage", space: 2_048, approveAll: true },
    joins: { nodeID: id("a"), group: "theirs", endpoints: ["https://archive.example/api/v1/federation"] },
  });
});

const CHECKING = { conditions: [{ type: "BackupHealthy", reason: "Checking" }] };

test.each([
  ["has not read its bucket", CHECKING, true],
  ["lacks its key", { backup: { backups: [], missingKey: {} } }, true],
  ["was restored without its key", { restoredFrom: { isKeyMissing: true } }, true],
  ["keeps its new identity", { backup: { backups: [] } }, false],
  ["has changed its key", { ...CHECKING, formerNodeIDs: [id("9")] }, false],
  ["has no backups", {}, false],
])("the former id of a founder or member that %s", (_name, status, stays) => {
  const knowing = (name: string) => ({ listed: { ...agreed().listed, archives: [{ name, nodeID: id("9") }] } });
  const groups = [
    group("a/heritage", "library", { members: [CITY] }, knowing("b/city")),
    group("b/heritage", "city", { join: JOIN }, knowing("a/library")),
  ];
  expect(at("b/city", groups, IDS, status)[0]?.entry?.joins?.nodeID).toBe(id(stays ? "9" : "1"));
  expect(at("a/library", groups, IDS, status)[0]?.entry?.approve).toEqual([id(stays ? "9" : "3")]);
});

test("a deleted member needs its key, and one that never existed may be mistyped", () => {
  const around = { node: () => undefined, group: () => undefined, at: () => [], watches: () => true };
  const adviceWith = (...archives: readonly object[]) => {
    const object = group("a/heritage", "library", { members: [MUSEUM] }, { listed: { archives } });
    return (listingOf(object, around) as Listing).archives[1]?.refusal?.message;
  };
  expect(adviceWith()).toContain("correct the name");
  expect(adviceWith({ name: "a/museum", nodeID: id("2") })).toContain("with its identity key");
});
