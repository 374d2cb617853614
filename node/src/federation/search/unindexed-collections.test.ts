import { expect, test } from "vitest";
import { PROFILE, readProfile, withUnindexed } from "../../protocol/profile.ts";
import { missingCollections, type PeerClaims, type SearchedCopies } from "./unindexed-collections.ts";

const NEWS = { name: "their-news", owner: "owner", collection: "news", title: "News" };
const AT_OWNER = { ...NEWS, name: "news" };
const peer = (nodeId: string, claims: Partial<PeerClaims> = {}): PeerClaims => ({
  ...{ nodeId, isTrusted: true, hasAnswered: true, unindexed: [], origins: [] },
  ...claims,
});
const holder = peer("holder", { unindexed: [NEWS] });
const stranger = { ...holder, isTrusted: false };
const ownerOff = peer("owner", { unindexed: [AT_OWNER] });

test.each<[string, Partial<SearchedCopies>, boolean]>([
  ["the owner answered", { local: [NEWS], peers: [holder, peer("owner")] }, false],
  ["nobody was asked", { local: [NEWS] }, true],
  ["the owner is away", { peers: [holder, peer("owner", { hasAnswered: false })] }, true],
  ["the owner has no index either", { peers: [holder, ownerOff] }, true],
  ["another holder answered", { peers: [holder, peer("other", { origins: [NEWS] })] }, false],
  ["a holder of a part answered", { peers: [holder, peer("other", { origins: [{ ...NEWS, divided: true }] })] }, true],
  ["a stranger claims a copy", { peers: [holder, peer("other", { origins: [NEWS], isTrusted: false })] }, true],
  ["the holder sent the hits that it has so far", { peers: [{ ...holder, origins: [NEWS] }] }, true],
  ["this archive hides or has the collection", { peers: [holder], isDecidedHere: () => true }, false],
  ["only a stranger says so", { peers: [stranger] }, false],
  ["a stranger says so about a named collection", { peers: [stranger], named: ["their-news"] }, true],
  ["the search names another collection", { peers: [holder], named: ["maps"] }, false],
  ["only its owner has no index", { peers: [ownerOff] }, false],
  ["it is named, and its owner has no index", { peers: [ownerOff], named: ["news"] }, true],
])("whether a collection is missing if %s", (_case, searched, isMissing) => {
  const missing = missingCollections({ named: [], local: [], peers: [], isDecidedHere: () => false, ...searched });
  expect(missing).toMatchObject(isMissing ? [{ title: "News", owner: "owner" }] : []);
});

test("a summary lists as many collections as fit into its size", () => {
  const text = JSON.stringify({ documents: 0, sample: "", filler: "x".repeat(PROFILE.bytes - 300) });
  const sent = withUnindexed(
    text,
    Array.from({ length: 10 }, () => NEWS),
  );
  expect(sent.length).toBeLessThan(PROFILE.bytes);
  expect(readProfile(JSON.parse(sent), "")?.unindexed).toEqual([NEWS, NEWS, NEWS]);
});
