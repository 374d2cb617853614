/** Nodes with the same information assign each site once, as nodes join and leave. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shareOf } from "./site-shares.ts";

const SITES = Array.from({ length: 40 }, (_none, at) => `site-${at}.example`);
const NONE = { done: [], open: [], takes_more: true };

/** What a node takes, one batch after the other, while the others are available but idle. */
function sharesOf(self: string, nodes: readonly string[]): readonly string[] {
  const partners = nodes.filter((node) => node !== self).map((nodeId) => ({ ...NONE, nodeId }));
  const done: string[] = [];
  for (;;) {
    const own = { ...NONE, done };
    const take = shareOf({ self, sites: SITES, own, partners, doneElsewhere: new Set() });
    if (take.length === 0) return done;
    expect(take.length).toBeLessThanOrEqual(8);
    done.push(...take);
  }
}

test("each site has one node, and sites move only to a node that joins", { tags: "system" }, async () => {
  const nodes = fc.uniqueArray(fc.string({ minLength: 8, maxLength: 8 }), { minLength: 2, maxLength: 9 });
  const property = fc.property(nodes, (all) => {
    const before = all.slice(1);
    expect(all.flatMap((self) => sharesOf(self, all)).toSorted()).toEqual(SITES.toSorted());
    for (const self of before) expect(sharesOf(self, before)).toEqual(expect.arrayContaining([...sharesOf(self, all)]));
  });
  await fc.assert(property);
});

test("a site that another node has started stays with it", () => {
  const sharing = { self: "a", sites: SITES, own: NONE, doneElsewhere: new Set<string>() };
  const partner = { nodeId: "b", open: SITES, takes_more: false };
  expect(shareOf({ ...sharing, partners: [partner] })).toEqual([]);
  expect(shareOf({ ...sharing, partners: [{ ...partner, open: SITES.slice(2) }] })).toEqual(SITES.slice(0, 2));
});

test("a node whose limit is reached takes no more sites", () => {
  const own = { ...NONE, takes_more: false };
  const sharing = { self: "a", sites: SITES, partners: [], doneElsewhere: new Set<string>() };
  expect(shareOf({ ...sharing, own })).toEqual([]);
});
