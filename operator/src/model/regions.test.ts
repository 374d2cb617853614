/** Which of a peer's addresses a node calls first, and the region of the peer. */
import type { FederationPeer } from "@archivestream/crds";
import { expect, test } from "vitest";
import { inDialOrder, regionOfPeer } from "./regions.ts";

const endpoints = [
  { name: "a", url: "https://a", region: "east" },
  { name: "b", url: "https://b", region: "west" },
  { name: "c", url: "https://c", priority: 1, region: "north" },
];
const names = (own: string | undefined) => inDialOrder(endpoints, own).map(({ name }) => name);

test("an address of the same region comes first among those of its priority", () => {
  expect([names(undefined), names("west"), names("north")]).toEqual([
    ["a", "b", "c"],
    ["b", "a", "c"],
    ["a", "b", "c"],
  ]);
});

test("a peer is where its first address is", () => {
  expect(regionOfPeer({ spec: { endpoints } } as unknown as FederationPeer, undefined)).toBe("east");
});
