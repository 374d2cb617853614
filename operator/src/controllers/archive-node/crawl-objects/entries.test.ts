/** A Crawl sets headers, a user agent, exceptions from robots.txt and a proxy only where each archive allows it. */
import type { ArchiveNode, Crawl } from "@archivestream/crds";
import { expect, test } from "vitest";
import { type Around, type Member, placeCrawl } from "../../../model/crawl-placement.ts";
import { ownerEntry, participationEntry, restricted } from "./entries.ts";

type Allowed = ArchiveNode["spec"]["allowInCrawls"];

const nodeOf = (name: string, allowed: Allowed) =>
  ({ metadata: { name }, spec: { allowInCrawls: { collections: ["news"], ...allowed } } }) as unknown as ArchiveNode;

function place(fields: Partial<Crawl["spec"]>, ...allowed: readonly Allowed[]) {
  const nodes = allowed.map((one, index) => nodeOf(`n${index}`, one));
  const named = nodes.map(({ metadata: { name } }) => ({ name }));
  const spec = { collection: "news", seeds: ["https://example.org/"], nodes: named, ...fields };
  const crawl = { metadata: { name: "a", uid: "1" }, spec } as unknown as Crawl;
  const node: Around["node"] = (_namespace, name) => nodes.find(({ metadata }) => metadata.name === name);
  const placement = placeCrawl(crawl, { node } as Around);
  return { crawl, placement, owner: placement.owner as Member };
}

const PROXY = { name: "abroad", url: "http://proxy.example:3128", credentialsRef: { name: "login" } };

test.each<[Partial<Crawl["spec"]>, Allowed, string | undefined]>([
  [{ headers: { "Accept-Language": "de" } }, {}, "allowInCrawls.headers"],
  [{ headers: { "Accept-Language": "de" } }, { headers: ["accept-language"] }, undefined],
  [{ headers: { DNT: "1", Authorization: "a" } }, { headers: ["DNT"] }, "does not list Authorization"],
  [{ headers: { fROM: "me@example.org" } }, { headers: ["From"], contact: "we@example.org" }, "would replace"],
  [{ userAgent: "Googlebot" }, { userAgents: ["library/1.0"] }, "allowInCrawls.userAgents"],
  [{ userAgent: "*" }, {}, "allowInCrawls.userAgents"],
  [{ userAgent: "Googlebot" }, { userAgents: ["*"] }, undefined],
  [{ ignoreRobots: ["a.Example.org", "*.b.example.org"] }, { ignoreRobots: ["*.example.org"] }, undefined],
  [{ ignoreRobots: ["*.example.org"] }, { ignoreRobots: ["example.org"] }, "allowInCrawls.ignoreRobots"],
  [{ ignoreRobots: ["*"] }, { ignoreRobots: ["*.org"] }, "allowInCrawls.ignoreRobots"],
  [{ proxy: "other" }, { proxies: [PROXY] }, "allowInCrawls.proxies"],
  [{ proxy: "abroad" }, { proxies: [PROXY] }, undefined],
])("%j where %j is allowed: %s", (fields, allowed, refusal) => {
  expect(place(fields, allowed).owner.refusal?.message).toEqual(refusal && expect.stringContaining(refusal));
});

const USES = { headers: { DNT: "1" }, userAgent: "library/1.0", ignoreRobots: ["example.org"] };
const ALL = { headers: ["DNT"], userAgents: ["*"], ignoreRobots: ["*"], proxies: [PROXY], contact: "we@example.org" };

test("each archive of a campaign decides for itself, and uses its own proxy", () => {
  const ownProxy = { proxies: [{ name: "abroad", url: "http://other.example:8080" }] };
  const { crawl, placement } = place({ ...USES, proxy: "abroad" }, ALL, { ...ALL, ...ownProxy }, ownProxy);
  expect(placement.others.map(({ refusal }) => refusal?.reason)).toEqual([undefined, "NotAllowed"]);
  const entry = participationEntry(crawl, placement, placement.others[0] as Member, "a".repeat(64));
  expect([entry, entry.proxy]).toEqual([expect.objectContaining(USES), { url: "http://other.example:8080" }]);
});

test.each<Allowed>([
  { headers: [] },
  { userAgents: [] },
  { ignoreRobots: [] },
  { proxies: [] },
  { proxies: [{ name: PROXY.name, url: PROXY.url }] },
])("an entry that was delivered is suspended after a change to %j", (change) => {
  const { crawl, placement, owner } = place({ ...USES, proxy: "abroad" }, ALL);
  const entry = restricted(ownerEntry(crawl, placement, owner), nodeOf("n0", ALL));
  expect(entry).toMatchObject({ ...USES, contact: ALL.contact, networks: [], proxy: { url: PROXY.url } });
  expect([entry.suspend, restricted(entry, nodeOf("n0", { ...ALL, ...change })).suspend]).toEqual([undefined, true]);
});

test("the archives of a Crawl accept its own steps, but not those of a campaign that it joins", () => {
  const { crawl, placement, owner } = place({}, {}, {});
  const accepts = (fields: Partial<Crawl["spec"]>) =>
    participationEntry({ ...crawl, spec: { ...crawl.spec, ...fields } }, placement, owner, "a".repeat(64)).acceptSteps;
  expect(accepts({ steps: [{ url: "https://example.org/", do: [{ click: "a" }] }] })).toBe(true);
  expect(accepts({ join: { peerRef: { name: "b" }, campaign: "c", acceptChanges: true } })).toBeUndefined();
});

test("the archive gets the title of a Crawl", () => {
  const { crawl, placement, owner } = place({ title: "Clubs" }, {});
  expect(ownerEntry(crawl, placement, owner).title).toBe("Clubs");
});
