import type { ArchiveCollectionSpec, ArchiveNodeSpec } from "@archivestream/crds";
import type { SettingsDocument } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { condition, SETTINGS, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { withLastCollections } from "../settings/default-collections.ts";
import { SettingsIssuer } from "../settings/settings-issuer.ts";
import { withValidEntries } from "../settings/valid-entries.ts";
import type { DeclaredObject } from "./declared.ts";
import { withObjects, withUnknownObjects } from "./with-objects.ts";

const [CITY, STRANGER] = ["a".repeat(64), "b".repeat(64)];
const ANY = { allowInCollections: { names: ["*"] } };
const FILES = { http: { urls: ["https://files.example/a.warc.gz"] } };
const peerIds = (name: string) => (name === "city" ? CITY : undefined);

function object(name: string, spec: Partial<ArchiveCollectionSpec> = {}): DeclaredObject {
  return { metadata: { name, uid: name }, spec: { nodeRef: { name: "alpha" }, access: "Public", ...spec } };
}

interface Circumstances {
  readonly previous?: SettingsDocument;
  readonly mirrors?: readonly string[];
  readonly wantedMirrors?: readonly string[];
}

function apply(spec: ArchiveNodeSpec, objects: readonly DeclaredObject[] | undefined, around: Circumstances = {}) {
  const { previous, mirrors, wantedMirrors } = around;
  const wanted = withLastCollections(effectiveNode(archiveNode({ spec }), SETTINGS, peerIds), previous);
  const input = { objects, peerIds, mirrors: new Set(mirrors), wantedMirrors: new Set(wantedMirrors) };
  const node = withObjects(withValidEntries(wanted, previous), input, previous);
  const files = { credentials: {}, seedLists: {}, seedContents: new Map<string, string>() };
  const history = { annotation: undefined, held: [], createdAt: "2026-11-23T00:00:00Z", now: new Date(0) };
  const document = JSON.parse(new SettingsIssuer().issue(node, files, history).text) as SettingsDocument;
  const reasons = (uid: string) => node.objects?.decisions.get(uid)?.refusals.map(({ reason }) => reason);
  return { node, previous: document, entries: document.entries, reasons };
}

test("only allowed names apply, and an object that is not allowed restricts nothing", () => {
  const collections = [{ name: "papers", access: "Public" }] as const;
  const objects = [object("papers", { access: "Private" }), object("team-news")];
  expect(apply({ collections }, objects).entries.collections).toMatchObject(collections);
  const { entries, reasons } = apply({ collections, allowInCollections: { names: ["team-*"] } }, objects);
  expect(entries.collections).toMatchObject([...collections, { name: "team-news" }]);
  expect([reasons("papers"), reasons("team-news")]).toEqual([["NameNotAllowed"], []]);
});

test("a public name must be among the allowed names", () => {
  const objects = [object("team-news", { publicName: "team-town" }), object("team-maps", { publicName: "maps" })];
  const { entries, reasons } = apply({ allowInCollections: { names: ["team-*"] } }, objects);
  expect(entries.collections).toMatchObject([
    { publicName: "team-town" },
    expect.not.objectContaining({ publicName: "maps" }),
  ]);
  expect([reasons("team-news"), reasons("team-maps")]).toEqual([[], ["NotAllowed"]]);
});

test("an object that asks for too much keeps its restrictions and what is allowed", () => {
  const allowInCollections = { names: ["*"], maxQuota: 1_000, peers: ["city"], groups: ["heritage"] };
  const custodians = [{ nodeID: CITY.toUpperCase() }, { nodeID: STRANGER }];
  const greedy = object("news", {
    access: "Private",
    exclude: ["a.example"],
    quota: "1Gi",
    custodians,
    group: "other",
  });
  const { entries, reasons } = apply({ allowInCollections }, [greedy, object("maps", { group: "heritage" })]);
  expect(entries.collections).toEqual([
    { name: "news", access: "Private", embargoSeconds: 0, exclude: ["a.example"], quota: 1_000, custodians: [CITY] },
    { name: "maps", access: "Public", embargoSeconds: 0, exclude: [], quota: 1_000, group: "heritage" },
  ]);
  expect([reasons("news"), reasons("maps")]).toEqual([["NotAllowed", "NotAllowed", "NotAllowed"], []]);
});

test("a group that is not allowed leaves the collection in its present one, while that is allowed", () => {
  const allowing = (...groups: string[]) => ({ allowInCollections: { names: ["*"], groups } });
  const before = apply(allowing("heritage"), [object("news", { group: "heritage" })]);
  const mistyped = [object("news", { group: "heritag" })];
  const { entries, reasons } = apply(allowing("heritage"), mistyped, before);
  expect([entries.collections, reasons("news")]).toMatchObject([[{ group: "heritage" }], ["NotAllowed"]]);
  expect(apply(allowing(), mistyped, before).entries.collections[0]).not.toHaveProperty("group");
});

test("the mistakes of an object are not those of the ArchiveNode", () => {
  const spec = { ...ANY, collections: [{ name: "news", access: "Public" }] } as const;
  const { node, previous } = apply(spec, [object("news", { exclude: ["secret.example/a…"] }), object("maps")]);
  expect(condition(statusOf({ spec, input: { node } }), "Accepted")?.reason).toBe("Accepted");
  expect(previous.objectCollections).toEqual(["maps"]);
});

test("the stricter of all declarations applies, and the first has the description, the sources and its group", () => {
  const inline = {
    name: "news",
    access: "Public",
    embargo: "1h",
    group: "g",
    description: { title: "Inline" },
  } as const;
  const sources = [{ name: "files", ...FILES }];
  const objects = [
    object("news", { exclude: ["a.example"], group: "g", description: { title: "Object" }, sources }),
    object("again", { collectionName: "news", access: "Federation", group: "g", quota: 5 }),
  ];
  const { entries, node } = apply({ ...ANY, collections: [inline] }, objects);
  const rules = { access: "Federation", embargoSeconds: 3_600, exclude: ["a.example"] };
  expect(entries.collections).toEqual([
    { name: "news", ...rules, group: "g", quota: 5, description: { title: "Inline" } },
  ]);
  expect(entries.confinedSources).toBeUndefined();
  expect(node.objects?.decisions.get("news")?.rivals).toHaveLength(2);
});

test("an invalid object adds its restrictions and lifts none, and one that has never been valid is private", () => {
  const sources = [{ name: "files", ...FILES }];
  const before = apply(ANY, [object("news", { embargo: "1h", sources })]);
  const invalid = { exclude: ["a.example", "private"], sources: [{ name: "files", ...FILES, schedule: "0 0 31 2 *" }] };
  const { entries, reasons } = apply(ANY, [object("news", invalid), object("maps", { exclude: ["private"] })], before);
  expect(entries.collections).toMatchObject([
    { access: "Public", embargoSeconds: 3_600, exclude: ["a.example"] },
    { access: "Private" },
  ]);
  expect(entries.confinedSources).toEqual(before.entries.confinedSources);
  expect(reasons("news")).toEqual(["InvalidSpec", "InvalidSpec"]);
});

test("while the objects cannot be read, those of the last document apply, within the present allowance", () => {
  const spec = { ...ANY, collections: [{ name: "news", access: "Public" }] } as const;
  const before = apply(spec, [
    object("news", { access: "Private" }),
    object("maps", { sources: [{ name: "a", ...FILES }] }),
  ]);
  expect(apply(spec, undefined, before).previous).toEqual(before.previous);
  const narrower = apply({ ...spec, allowInCollections: { names: ["news"] } }, undefined, before);
  expect(narrower.entries.collections).toMatchObject([{ name: "news", access: "Private" }]);
  expect(withUnknownObjects(apply(spec, undefined).node, { objects: undefined }, undefined).collections).toMatchObject([
    { access: "Private" },
  ]);
});

test("there is no public default before the objects exist, nor after one has declared it", () => {
  const empty = apply(ANY, []);
  expect(empty.entries.collections).toEqual([]);
  const reverted = apply({}, [], apply(ANY, [object("default", { access: "Private" })]));
  expect([reverted.entries.collections, apply({}, [], reverted).entries.collections]).toEqual([[], []]);
});

test("an item without a collection follows its collection into an object, and never gets another one", () => {
  const ingest = [{ name: "old", ...FILES }];
  const before = apply({ collections: [{ name: "news", access: "Public" }], ingest }, []);
  const spec = { ...ANY, ingest: [...ingest, { name: "new", ...FILES }] };
  const { entries, node } = apply(spec, [object("default"), object("news")], before);
  expect(entries.sources).toMatchObject([{ name: "old", collection: "news" }]);
  expect(node.invalidEntries).toMatchObject([{ path: "/sources/1/collection" }]);
});

test("an object takes no mirror, and a policy that comes later displaces no object", () => {
  const objects = [object("news", { access: "Private" })];
  for (const around of [{ mirrors: ["news"] }, { wantedMirrors: ["news"] }]) {
    const { entries, reasons } = apply(ANY, objects, around);
    expect([entries.collections, reasons("news")]).toEqual([[], ["NameTaken"]]);
  }
  expect(apply(ANY, objects, { ...apply(ANY, objects), wantedMirrors: ["news"] }).reasons("news")).toEqual([]);
});

test("an older object takes neither the paths nor the source names of other collections", () => {
  const spec = { ...ANY, collections: [{ name: "papers", access: "Public", aliases: ["/Old"] }] } as const;
  const younger = object("maps", { aliases: ["/Maps/a"], sources: [{ name: "files", ...FILES }] });
  const before = apply(spec, [object("news"), younger]);
  const aliases = ["/papers", "/maps/b", "/Old", "/Old/b", "/Maps", "/Maps/a", "/Older"];
  const sources = ["files", "inline", "own"].map((name) => ({ name, ...FILES }));
  const ingest = [{ name: "inline", ...FILES }];
  const { entries } = apply({ ...spec, ingest }, [object("news", { aliases, sources }), younger], before);
  expect(entries.collections).toMatchObject([{}, { aliases: ["/Older"] }, { aliases: ["/Maps/a"] }]);
  expect(entries.confinedSources).toMatchObject([
    { name: "own", collection: "news" },
    { name: "files", collection: "maps" },
  ]);
});

test("a source gets only the folder and the Secret that its collection may use", () => {
  const allowInCollections = {
    names: ["*"],
    volumes: [
      { claimName: "deposits", path: "news" },
      { claimName: "deposits", path: "maps", collections: ["maps"] },
    ],
    credentials: [{ secretRef: { name: "ours" } }, { secretRef: { name: "theirs" }, collections: ["maps"] }],
    hosts: ["minio.storage.svc:9000"],
  };
  const folders = ["news/2020", "news/../maps", "newspapers", ""].map((path, index) => ({
    name: `folder-${index}`,
    volume: { claimName: "deposits", path },
  }));
  const buckets = ["ours", "theirs", "backup"].map((name) => ({
    name,
    s3: { endpoint: "https://s3.example", bucket: "abc", credentialsRef: { name } },
  }));
  const { entries, reasons } = apply({ allowInCollections }, [object("news", { sources: [...folders, ...buckets] })]);
  expect(entries.confinedSources).toMatchObject([
    { name: "folder-0", confinedTo: { folders: ["/etc/archive-node/volumes/deposits/news"] } },
    {
      name: "ours",
      confinedTo: { credentials: ["/run/archive-node/credentials/ours"], hosts: allowInCollections.hosts },
    },
  ]);
  expect([entries.sources, reasons("news")?.length]).toEqual([[], 5]);
});

test("the largest objects show nothing when there is no room, and an archive has 256 collections", () => {
  const exclude = Array.from({ length: 600 }, (_, index) => `a.example/${index}/${"x".repeat(1_000)}`);
  const others = Array.from({ length: 256 }, (_, index) => object(`small-${index}`, { exclude: ["b.example"] }));
  const { entries, reasons } = apply(ANY, [object("large", { exclude }), ...others]);
  expect(entries.collections).toHaveLength(256);
  expect(entries.collections[0]).toMatchObject({ access: "Private", visibilityRules: ["exclude *"], exclude: [] });
  expect(["large", "small-254", "small-255"].map(reasons)).toEqual([["NoRoom"], [], ["NoRoom"]]);
});

test("a site that is listed twice does not make the entries of the archive invalid", () => {
  const { entries } = apply(ANY, [object("news", { sites: [{ host: "a.example" }, { host: "www.a.example" }] })]);
  expect(entries.sites).toEqual([{ collection: "news", host: "a.example" }]);
});

const CHOIR = { address: "http://town.example/Choir", title: "Choir", frequency: "Weekly" } as const;
const CHOIR_ID = { collection: "news", host: "town.example", path: "/choir/" };
const MAY_CRAWL = { allowInCollections: { names: ["*"], crawls: ["news"] } };

test("sites are crawled within the archive's bounds, and released pods get no prefix among the hosts", () => {
  const allowInCrawls = { networks: ["10.1.0.0/16"], maxBytes: "1Mi", minDelay: "5s", contact: "web@town.example" };
  const siteRecords = [CHOIR, { address: "a.example", creator: "A" }, { address: "b.example", privateNetworks: true }];
  const { entries, reasons } = apply({ ...MAY_CRAWL, allowInCrawls }, [object("news", { siteRecords })]);
  expect(reasons("news")).toEqual([]);
  expect(entries.sites).toMatchObject([{ host: "a.example", creator: "A" }, { host: "b.example" }]);
  expect(entries.sitePrefixes).toEqual([{ ...CHOIR_ID, title: "Choir" }]);
  const bounds = {
    limits: expect.objectContaining({ bytes: 2 ** 20 }) as unknown,
    delayMs: 5_000,
    contact: "web@town.example",
  };
  expect(entries.siteCare).toEqual([
    { ...CHOIR_ID, url: CHOIR.address, frequency: "weekly", ...bounds },
    expect.objectContaining({ host: "b.example", networks: ["10.1.0.0/16"] }),
  ]);
});

test.each<[string, ArchiveNodeSpec, object]>([
  ["allowInCollections.crawls", { ...ANY, allowInCrawls: { collections: ["news"] } }, {}],
  ["capabilities", { ...MAY_CRAWL, capabilities: ["search"] }, {}],
  ["allowInCrawls.networks", MAY_CRAWL, { privateNetworks: true }],
  ["allowInCrawls.ignoreRobots", MAY_CRAWL, { ignoreRobots: true, frequency: "Never" }],
  ["siteRecords[0].exclude[0]", MAY_CRAWL, { exclude: ["("] }],
  ["siteRecords[0].url", MAY_CRAWL, { url: "http://other.example/" }],
])("a site is described but not crawled, because of %s", (field, spec, more) => {
  const { entries, node } = apply(spec, [object("news", { siteRecords: [{ ...CHOIR, ...more }] })]);
  expect(node.objects?.decisions.get("news")?.refusals).toMatchObject([
    { message: expect.stringContaining(field) as unknown },
  ]);
  expect([entries.sitePrefixes, entries.siteCare]).toEqual([[{ ...CHOIR_ID, title: "Choir" }], [CHOIR_ID]]);
});

test("a repeated or unreadable address is reported, and holds back no other site", () => {
  const siteRecords = [{ address: "Town choir" }, CHOIR, { address: "www.town.example/choir/" }];
  const { entries, reasons } = apply(MAY_CRAWL, [object("news", { siteRecords })]);
  expect(reasons("news")).toEqual(["InvalidSpec", "InvalidSpec"]);
  expect(entries.sitePrefixes).toEqual([{ ...CHOIR_ID, title: "Choir" }]);
});
