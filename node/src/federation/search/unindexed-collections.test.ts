import { expect, test } from "vitest";
import { PROFILE, readProfile, withOrigins } from "../../protocol/profile.ts";
import { missingCollections, type PeerClaims, type SearchedCopies, unindexedAt } from "./unindexed-collections.ts";

const NEWS = { name: "their-news", owner: "owner", collection: "news", title: "News" };
const AT_OWNER = { ...NEWS, name: "news" };
const THEIRS = { filter: ["their-news"] };
const MAPS = { filter: ["maps"] };
const peer = (nodeId: string, claims: Partial<PeerClaims> = {}): PeerClaims => ({
  ...{ nodeId, isTrusted: true, hasAnswered: true, filter: undefined, unindexed: [], copies: [] },
  ...claims,
});
const holder = peer("holder", { unindexed: [NEWS] });
const stranger = { ...holder, isTrusted: false };
const ownerOff = peer("owner", { unindexed: [AT_OWNER] });

test.each<[string, Partial<SearchedCopies>, boolean]>([
  ["the owner answered", { withoutText: [NEWS], peers: [holder, peer("owner")] }, false],
  ["this archive is the owner", { self: "owner", withoutText: [AT_OWNER], peers: [holder] }, false],
  ["nobody was asked", { withoutText: [NEWS] }, true],
  ["the owner is away", { peers: [holder, peer("owner", { hasAnswered: false })] }, true],
  ["the owner has no index either", { peers: [holder, ownerOff] }, true],
  ["a holder of all files answered", { peers: [holder, peer("other", { copies: [NEWS] })] }, false],
  ["a holder of a part answered", { peers: [holder, peer("other")] }, true],
  [
    "a holder was asked for another name",
    { withoutText: [NEWS], peers: [peer("other", { copies: [NEWS], ...MAPS })] },
    true,
  ],
  ["a stranger claims a copy", { peers: [holder, peer("other", { copies: [NEWS], isTrusted: false })] }, true],
  ["the holder's summary is out of date", { peers: [{ ...holder, copies: [NEWS] }] }, true],
  ["this archive and a peer have no index", { withoutText: [NEWS], peers: [holder] }, true],
  ["the owner does not know the name", { peers: [{ ...holder, ...THEIRS }, peer("owner", THEIRS)] }, true],
  ["the owner was asked for its name", { withoutText: [NEWS], peers: [peer("owner", { filter: ["news"] })] }, false],
  ["this archive hides or has the collection", { peers: [holder], isDecidedHere: () => true }, false],
  ["only a stranger says so", { peers: [stranger] }, false],
  ["a stranger says so about a named collection", { peers: [{ ...stranger, ...THEIRS }] }, true],
  ["the search names another collection", { peers: [{ ...holder, ...MAPS }] }, false],
  ["only its owner has no index", { peers: [ownerOff] }, false],
  ["it is named, and its owner has no index", { peers: [{ ...ownerOff, filter: ["news"] }] }, true],
])("whether a collection is missing if %s", (_case, searched, isMissing) => {
  const missing = missingCollections({
    self: "self",
    withoutText: [],
    peers: [],
    isDecidedHere: () => false,
    ...searched,
  });
  expect(missing).toMatchObject(isMissing ? [{ title: "News", owner: "owner" }] : []);
});

test("a summary counts for the collections that the request to its peer left out", () => {
  expect(unindexedAt(undefined, [NEWS])).toEqual([NEWS]);
  expect(unindexedAt({ collections: ["maps"] }, [NEWS])).toEqual([NEWS]);
  expect(unindexedAt({ collections: ["their-news"] }, [NEWS])).toEqual([]);
  expect(unindexedAt({}, [NEWS])).toEqual([]);
});

test("a summary lists as many collections as fit into its size", () => {
  const text = JSON.stringify({ documents: 0, sample: "", filler: "x".repeat(PROFILE.bytes - 300) });
  const sent = withOrigins(
    text,
    "unindexed",
    Array.from({ length: 10 }, () => NEWS),
  );
  expect(sent.length).toBeLessThan(PROFILE.bytes);
  expect(readProfile(JSON.parse(sent), "")?.unindexed).toEqual([NEWS, NEWS, NEWS]);
});
