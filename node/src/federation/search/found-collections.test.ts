import { expect, test } from "vitest";
import type { FederatedHit } from "../../archive/archive.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { FoundCollections } from "./found-collections.ts";
import type { LeafHit } from "./leaf-response.ts";

const [SELF, OWNER, HOLDER, STRANGER] = ["a".repeat(64), "b".repeat(64), "c".repeat(64), "d".repeat(64)];
const origin = (name: string, owner: string, collection = name, title = "Title") => ({
  name,
  owner,
  collection,
  title,
});

function found(
  sent: Readonly<Record<string, OriginMessage[] | undefined>>,
  hits: readonly LeafHit[] = [],
): FoundCollections {
  const empty = { hits, levels: [], stats: undefined, total: undefined, showsCaptures: true };
  return new FoundCollections({
    self: SELF,
    local: [origin("town", SELF, "town", "Ours")],
    named: [],
    leaves: Object.entries(sent).map(([nodeId, origins]) => ({ ...empty, nodeId, origins })),
    untrusted: new Set([STRANGER]),
  });
}

test("copies are one collection with the owner's title, without its invisible characters", () => {
  const all = found({
    [HOLDER]: [origin("copy", OWNER, "news")],
    [OWNER]: [origin("news", OWNER, "news", "\u202eNews")],
  });
  expect(all.of(HOLDER, "copy")).toEqual({ value: "news-bbbbbbbb", title: "News", owner: OWNER });
  expect(all.of(OWNER, "news")).toBe(all.of(HOLDER, "copy"));
});

test("a holder that still follows the former owner has a copy of the new owner's collection", () => {
  const all = found({ [HOLDER]: [origin("copy", OWNER, "old")], [OWNER]: [origin("old", SELF, "town")] });
  expect(all.of(HOLDER, "copy")).toMatchObject({ local: "town", title: "Ours" });
});

test("the collections of a peer that sends no origins are its own", () => {
  const all = found({ [HOLDER]: undefined });
  expect(all.of(HOLDER, "town-aaaaaaaa")).toMatchObject({ owner: HOLDER });
  expect(all.of(HOLDER, "web")).toEqual({ value: "web", title: "web", owner: HOLDER });
});

test("neither a name, a title nor the claim of a stranger makes a collection one of this archive", () => {
  const all = found({
    [OWNER]: [origin("town", OWNER, "town", "Ours")],
    [HOLDER]: [origin("copy", SELF, "private")],
    [STRANGER]: [origin("town-aaaaaaaa", SELF, "town", "Ours")],
  });
  const claimed = [all.of(OWNER, "town"), all.of(HOLDER, "copy"), all.of(STRANGER, "town-aaaaaaaa")];
  expect(claimed.map(({ owner, local }) => local ?? owner)).toEqual([OWNER, HOLDER, STRANGER]);
  expect(all.countedIn(STRANGER, "town-aaaaaaaa")).toBeUndefined();
  expect(all.of(SELF, "town").value).toBe("town-aaaaaaaa");
});

test.each([
  [SELF, "town"],
  [HOLDER, "memento"],
])("a page of this archive that only a peer has described is not opened under the peer's name", (owner, collection) => {
  const shown = { url: "https://town.example/", collection: "copy" };
  const all = found({ [HOLDER]: [origin("copy", owner, "town")] }, [{ shown } as LeafHit]);
  const hits = [{ ...shown, sources: [SELF, HOLDER] } as unknown as FederatedHit];
  expect(all.addTo({ hits }, []).hits).toMatchObject([{ here: { collection } }]);
});
