import { expect, test } from "vitest";
import { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS, type Caller } from "../../archive/caller.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { shownNames, type TitleSources } from "./collection-names.ts";

type Described = Partial<CollectionConfig> & {
  readonly name: string;
  readonly title?: string;
  readonly isAdopted?: true;
};
const mirror = { owner: "b".repeat(64), collection: "news", custodians: [] };

function namesOf(described: readonly Described[], caller: Caller = ANONYMOUS): readonly string[] {
  const all = described.map((one) => ({
    access: "Public" as const,
    embargoSeconds: 0,
    exclude: [],
    title: "",
    ...one,
  }));
  const services = {
    collectionList: { all: () => all, descriptionOf: (name: string) => all.find((one) => one.name === name) },
    mirrorStates: { all: new Set(all.filter((one) => one.mirror ?? one.isAdopted).map(({ name }) => name)) },
  } as unknown as TitleSources;
  const nameOf = shownNames({ services, access: new AccessPolicy(all), peerName: () => "Museum" }, caller);
  return all.map(({ name }) => nameOf(name));
}

test.each<[Described, string]>([
  [{ name: "town", publicName: "ferndale", title: "Life in Ferndale" }, "Life in Ferndale"],
  [{ name: "town", publicName: "ferndale" }, "ferndale"],
  [{ name: "build-a0f09b88" }, "build-a0f09b88"],
  [{ name: "news-a0f09b88-2", mirror }, "news"],
  [{ name: "news-20240101-a0f09b88-32e00099", mirror }, "news-20240101"],
  [{ name: "news-32e00099", isAdopted: true }, "news"],
  [{ name: "news", title: "\u202eDaily\nNews", mirror }, "Daily News"],
])("%j is shown as %s", (described, shown) => expect(namesOf([described])).toEqual([shown]));

test("a mirror cannot pass for another collection, and does not reveal the title of a private one", () => {
  const both = [
    { name: "own", title: "News", access: "Private" },
    { name: "copy", title: "N\u0435ws", mirror },
  ] as const;
  expect(namesOf(both, { kind: "token" })).toEqual(["News", "N\u0435ws (Museum)"]);
  expect(namesOf(both)).toEqual(["own", "N\u0435ws"]);
});

test("collections of one owner with the same title can be told apart", () => {
  expect(namesOf(["a", "b"].map((name) => ({ name, title: "News" })))).toEqual(["News (a)", "News (b)"]);
});
