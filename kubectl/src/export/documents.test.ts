/** What an export contains, and what it leaves out. `test/integration/export.test.ts` applies one. */
import { API_VERSION, type ArchiveNode, type ArchiveNodeSpec } from "@archivestream/crds";
import {
  DEFAULT_CRAWL_LIMITS,
  DEFAULT_POLITENESS,
  SETTING_KINDS,
  type UserSetting,
  type UserValues,
} from "@archivestream/node/contract";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import type { KubeObject } from "../cluster.ts";
import { exportOf } from "./documents.ts";
import { comment, yamlOf } from "./yaml.ts";

const [SELF, CITY, TOWN] = ["a".repeat(64), "b".repeat(64), "c".repeat(64)];
const ALLOWED = "/etc/archive-node/allowed";
const NEWS = { name: "news", access: "Public" as const, embargoSeconds: 0, exclude: [] };
const CRAWL = {
  ...{ name: "requested-1", collection: "news", seeds: ["https://example.org/"], scope: "Host" as const },
  ...{ schedule: "0 3 * * *", networks: "public" as const, limits: DEFAULT_CRAWL_LIMITS, ...DEFAULT_POLITENESS },
};

const setting = <K extends keyof UserValues>(kind: K, key: string, value: UserValues[K]): UserSetting => ({
  kind,
  key,
  value,
});
const news = (fields: object = {}) => setting("collections", "news", { ...NEWS, ...fields });
const source = (name: string, from: UserValues["sources"]["from"]) =>
  setting("sources", name, { name, collection: "news", from });
const peerObject = (name: string, spec: object, metadata: object = {}): KubeObject => ({
  kind: "FederationPeer",
  metadata: { name, namespace: "web", ...metadata },
  spec: { ...spec },
});

function exported(settings: readonly UserSetting[], spec: ArchiveNodeSpec = {}, existing: readonly KubeObject[] = []) {
  const metadata = { name: "library", namespace: "web", uid: "uid" };
  const archive: ArchiveNode = {
    apiVersion: API_VERSION,
    kind: "ArchiveNode",
    metadata,
    spec,
    status: { nodeID: SELF },
  };
  const result = exportOf(archive, settings, existing);
  expect(exportOf(archive, settings.toReversed(), existing.toReversed())).toEqual(result);
  return {
    ...result,
    objects: parseAllDocuments(result.manifests).map((document) => document.toJS() as KubeObject),
    changes: parse(result.patch) as KubeObject,
    leftOut: result.warnings.filter((warning) => warning.startsWith("Left out")).join("\n"),
  };
}

test("a collection keeps all its rules, and the patch allows only what it needs", () => {
  const rules = { exclude: ["example.org/a"], visibilityRules: ["allow example.org/a/b"], networks: ["192.0.2.0/24"] };
  const custody = { custodians: [CITY], holders: [], copies: { minCopies: 2 }, group: "heritage" };
  const { objects, changes, warnings } = exported(
    [
      news({ ...rules, ...custody, access: "Private", embargoSeconds: 90_001, quota: 5e9, fullText: false }),
      source("disk", { folder: `${ALLOWED}/volumes/warcs/news` }),
      source("bucket", { s3: "http://minio:9000", bucket: "abc", credentials: `${ALLOWED}/credentials/keys` }),
    ],
    {
      allowInBrowser: { claimNames: ["warcs", "x"], credentialsRefs: [{ name: "keys" }], hosts: ["minio:9000", "x:1"] },
      allowInCollections: { names: ["maps"] },
    },
  );
  expect(objects.map(({ spec }) => spec)).toEqual([
    {
      ...{ nodeRef: { name: "library" }, collectionName: "news", access: "Private", embargo: "1d1h1s", quota: "5G" },
      ...{ ...rules, ...custody, custodians: [{ nodeID: CITY }], fullText: false },
      sources: [
        { name: "bucket", s3: { endpoint: "http://minio:9000", bucket: "abc", credentialsRef: { name: "keys" } } },
        { name: "disk", volume: { claimName: "warcs", path: "news" } },
      ],
    },
  ]);
  expect(changes.spec).toEqual({
    allowInCollections: {
      ...{ names: ["maps", "news"], peers: [CITY], groups: ["heritage"], hosts: ["minio:9000"] },
      volumes: [{ claimName: "warcs", path: "news", collections: ["news"] }],
      credentials: [{ secretRef: { name: "keys" }, collections: ["news"] }],
    },
  });
  expect(changes).not.toHaveProperty("apiVersion");
  expect(warnings[0]).toContain("name the pages that are hidden");
});

test("the implicit collection default is declared, unless the archive has none", () => {
  const declared = (spec: ArchiveNodeSpec) => exported([news()], spec).changes.spec?.["collections"];
  expect(declared({})).toEqual([{ name: "default", access: "Public" }]);
  expect(declared({ collections: [{ name: "maps", access: "Private" }] })).toBeUndefined();
  expect(declared({ allowInCollections: { names: ["maps"] } })).toBeUndefined();
});

test("names are valid and distinct", () => {
  const names = ["a_b", "a-b", "x".repeat(63), `${"x".repeat(62)}y`];
  const { objects } = exported(names.map((name) => setting("collections", name, { ...NEWS, name })));
  const valid = objects
    .map(({ metadata }) => metadata.name)
    .filter((name) => /^[a-z][-a-z\d]{0,61}[a-z\d]$/.test(name));
  expect(new Set(valid).size).toBe(names.length);
});

test.each<[string, UserSetting, RegExp]>([
  ["a rule of a later release", news({ curfew: true }), /no field spec.curfew/],
  ["more holders than the schema has", news({ holders: Array(65).fill(CITY) }), /spec.holders/],
  ["a handover", { ...news(), state: "changing" }, /handover/],
  ["a state of a later release", { ...news(), state: "frozen" as never }, /it is frozen/],
  ["a kind of a later release", { kind: "moods" as never, key: "a" }, /moods "a": .*upgrade/],
  ["a source of a declared collection", source("a", { urls: ["https://example.org/a"] }), /declared already/],
  ["a single crawl", setting("crawls", "a", { ...CRAWL, schedule: undefined as never }), /without a schedule/],
  ["a signed seed", setting("crawls", "a", { ...CRAWL, seeds: ["https://a.example/?X-Amz-Signature=1"] }), /secret/],
  ["an ignored robots.txt", setting("crawls", "a", { ...CRAWL, ignoreRobots: ["*"] }), /allowInCrawls.ignoreRobots/],
  ["a proxy", setting("crawls", "a", { ...CRAWL, proxy: { url: "http://proxy:1" } }), /proxy/],
  ["all private networks", setting("crawls", "a", { ...CRAWL, networks: "private" }), /allowInCrawls.networks/],
  ["a signed watch", setting("watches", "a", { name: "a", url: "https://a.example/?token=1" }), /secret/],
  ["an untrusted peer", setting("peers", CITY, { nodeID: CITY, trust: [] }), /not trusted/],
  ["a mirror without a peer", setting("mirrors", "a", { name: "a", peer: CITY, collection: "a" }), /no FederationPeer/],
  ["a policy for nobody", setting("policies", "a", { name: "a", peers: [], intervalSeconds: 60 }), /no peer/],
  ["a policy for a peer", setting("policies", "a", { name: "a", peers: [CITY], intervalSeconds: 60 }), /the label/],
  ["a name of a policy", setting("policies", "A b", { name: "A b", intervalSeconds: 60 }), /name is not valid/],
  ["a role without a login", setting("roles", "a", { role: "reader" }), /no spec.login/],
  ["a second destination", setting("notifications", "chat", { name: "chat" }), /named default/],
])("%s is left out, with the reason", (_what, one, reason) => {
  const { objects, changes, leftOut, manifests } = exported([one]);
  expect([objects, changes.spec]).toEqual([[], undefined]);
  expect(leftOut).toMatch(reason);
  expect(manifests).not.toMatch(/Signature=|token=/);
});

test("the plugin has a decision for every kind of entries", () => {
  const value = { ...NEWS, ...CRAWL, nodeID: CITY, id: "a", from: { folder: "/" } };
  const { leftOut } = exported(SETTING_KINDS.map((kind) => ({ kind, key: "a", value }) as UserSetting));
  // The archive reports this one as ineffective.
  expect(leftOut.match(/^.*upgrade the plugin/gm)).toEqual([expect.stringContaining("allowInBrowser")]);
});

test("a source that does not fit does not hold back its collection", () => {
  const { objects, leftOut } = exported([
    news(),
    source("old_files", { urls: ["https://example.org/a.warc"] }),
    source("outside", { folder: `${ALLOWED}/volumes/warcs/../other` }),
  ]);
  expect(objects.map(({ spec }) => spec)).toEqual([
    { nodeRef: { name: "library" }, collectionName: "news", access: "Public" },
  ]);
  expect(leftOut).toMatch(/"old_files": .*name.*\n.*"outside": .*not in a claim/);
});

test("an object that exists is never overwritten, but gets its patch", () => {
  const object = {
    kind: "ArchiveCollection",
    metadata: { name: "library-news" },
    spec: { nodeRef: { name: "library" } },
  };
  const { objects, changes, leftOut } = exported([news()], {}, [object]);
  expect([objects, changes.spec?.["allowInCollections"]]).toEqual([[], { names: ["news"] }]);
  expect(leftOut).toContain("exists already");
  expect(exported([news()], {}, [{ ...object, spec: { nodeRef: { name: "other" } } }]).changes.spec).toBeUndefined();
});

test("only decisions of people become peers, and blocks stay", () => {
  const invitedBy = { name: "library", nodeID: SELF, uid: "uid" };
  const byRule = { labels: { "archivestream.io/admitted-by": "rule" } };
  const discovered = (digit: string, admission?: string, metadata?: object) =>
    peerObject(`gp-${digit}`, { origin: "Discovered", nodeID: digit.repeat(64), admission }, metadata);
  const { objects, manifests } = exported([setting("blocks", CITY, true)], {}, [
    peerObject("invited", { origin: "Invited", admission: "Approved", nodeID: CITY, invitedBy }),
    peerObject("theirs", { origin: "Invited", nodeID: TOWN, invitedBy: { ...invitedBy, name: "museum" } }),
    ...[discovered("1", "Approved"), discovered("2", "Blocked"), discovered("3"), discovered("4", "Approved", byRule)],
  ]);
  expect(objects.map(({ metadata, spec = {} }) => [metadata.name, spec["admission"], spec["origin"]])).toEqual([
    [`peer-${"1".repeat(16)}`, "Approved", undefined],
    [`peer-${"2".repeat(16)}`, "Blocked", undefined],
    ["invited", "Blocked", "Invited"],
  ]);
  expect(manifests).not.toContain("uid");
});

test("a mirror and a policy select only this archive and their peers", () => {
  const mirror = { name: "theirs", collection: "news", rules: { access: "Private" as const, embargoSeconds: 60 } };
  const peerSelector = { matchExpressions: [{ key: "archivestream.io/peer", operator: "DoesNotExist" }] };
  const { objects } = exported(
    [
      setting("peers", CITY, { nodeID: CITY, endpoints: ["https://city.example"] }),
      setting("mirrors", "theirs", { ...mirror, peer: CITY, from: "201405", to: "20151231235959" }),
      setting("policies", "pull", { name: "pull", peers: [CITY], intervalSeconds: 300, maxBytesPerDay: 2 ** 30 }),
    ],
    {},
    [{ kind: "SyncPolicy", metadata: { name: "others" }, spec: { nodeSelector: {}, peerSelector } }],
  );
  const [peer, ...policies] = objects;
  const nodeName = "library";
  const matchExpressions = Object.entries(peer?.metadata.labels ?? {}).map(([key, value]) => ({
    key,
    operator: "In",
    values: [value],
  }));
  expect(peer?.spec).toMatchObject({ nodeID: CITY, nodeName: "library" });
  expect(policies.map(({ spec }) => spec)).toEqual([
    {
      nodeName,
      mirror: {
        ...{ ...mirror, peerRef: { name: peer?.metadata.name }, from: "2014-05", to: "2015-12-31" },
        rules: { access: "Private", embargo: "60s" },
      },
    },
    { nodeName, peerSelector: { matchExpressions }, interval: "5m", limits: { dailyQuota: "1Gi" } },
  ]);
});

test.each([{ nodeSelector: {} }, { nodeName: "library" }])("what would get more as an object is left out: %j", (at) => {
  const everyone = { kind: "SyncPolicy", metadata: { name: "all" }, spec: { ...at, peerSelector: {} } };
  const { objects, leftOut } = exported(
    [setting("peers", CITY, { nodeID: CITY }), setting("crawls", "a", CRAWL)],
    { allowInCrawls: { networks: ["10.0.0.0/8"] } },
    [everyone],
  );
  expect(objects).toEqual([]);
  expect(leftOut).toMatch(/limited to public addresses.*\n.*SyncPolicy all would select it/);
});

test("the patch keeps the items that its lists have, and refers to Secrets", () => {
  const login = { issuer: "https://login.example", clientID: "a", roles: [{ role: "reader" as const }] };
  const email = { from: "a@example.org", to: ["b@example.org"] };
  const { changes, patch } = exported(
    [
      setting("roles", "a", { role: "administrator", group: "staff", issuer: login.issuer }),
      setting("watches", "new", { name: "new", query: "fern" }),
      setting("notifications", "default", { name: "default", email }),
      setting("appearance", "termsUrl", { termsUrl: "https://example.org/terms" }),
      setting("appearance", "name", { name: "Library" }),
    ],
    { login, watches: [{ name: "old", query: "moss" }] },
  );
  expect(changes.spec).toEqual({
    login: { roles: [{ role: "reader" }, { role: "administrator", group: "staff" }] },
    watches: [
      { name: "old", query: "moss" },
      { name: "new", query: "fern" },
    ],
    notifications: { email: { ...email, secretRef: { name: "library-mail" } } },
    appearance: { name: "Library", termsURL: "https://example.org/terms" },
  });
  expect(patch).toContain("create the Secret library-mail");
});

test("any text stays text, in values, keys and comments", async () => {
  const tricky = fc.constantFrom(
    ...'\n|\r|\u0085|\u2028|\u202e|\u{e0041}|---|: | #|no|1e3|22:00|*a|!!x|"|\\'.split("|"),
  );
  const text = fc.array(fc.oneof(tricky, fc.string({ unit: "binary", maxLength: 3 }))).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(text, (one) => {
      const value = { list: [one, { [one]: one }] };
      const written = comment(one) + yamlOf(value);
      expect(written).not.toMatch(/[^\n\P{C}]|[\u2028\u2029]/u);
      for (const version of ["1.1", "1.2"] as const) expect(parse(written, { version })).toEqual(value);
    }),
  );
});

function siteRecord(host: string, note: object, care: object = {}): readonly UserSetting[] {
  const [key, site] = [`news/${host}`, { collection: "news", host }];
  return [setting("sites", key, { ...site, ...note }), setting("siteCare", key, { ...site, addedAt: "2026", ...care })];
}

test("site records are exported with the allowance to crawl, but with no wider one", () => {
  const { objects, changes, leftOut } = exported([
    news(),
    ...siteRecord("a.example", { title: "A" }),
    ...siteRecord("b.example", { path: "/b/", creator: "B" }, { frequency: "weekly", limits: { seconds: 60 } }),
    ...siteRecord("c.example", {}, { frequency: "daily", networks: "private" }),
    ...siteRecord("d.example", {}, { frequency: "daily", ignoreRobots: true }),
  ]);
  expect(objects[0]?.spec).toMatchObject({
    sites: [{ host: "a.example", title: "A" }, { host: "c.example" }, { host: "d.example" }],
    siteRecords: [{ address: "b.example/b/", creator: "B", frequency: "Weekly", limits: { duration: "1m" } }],
  });
  expect(changes.spec).toMatchObject({ allowInCollections: { crawls: ["news"] } });
  expect(changes.spec).not.toHaveProperty("allowInCrawls");
  expect(leftOut).toMatch(/c\.example.*allowInCrawls\.networks.*\n.*d\.example.*ignoreRobots/);
});

test("a site that continues elsewhere is exported without its relation, which the archive keeps", () => {
  const continuesAt = { address: "c.example", collection: "secret" };
  const { objects, manifests, leftOut } = exported([
    news(),
    ...siteRecord("a.example", { title: "A", continuesAt }),
    ...siteRecord("b.example", { creator: "B", continuesAt }, { frequency: "weekly" }),
  ]);
  expect(objects[0]?.spec).toMatchObject({
    sites: [{ host: "a.example", title: "A" }],
    siteRecords: [{ address: "b.example", creator: "B", frequency: "Weekly" }],
  });
  expect(leftOut).not.toContain("example");
  expect(manifests).not.toMatch(/c\.example|continuesAt/);
});

test("a long list of sites does not make its collection too large to apply", () => {
  const sites = Array.from({ length: 300 }, (_, at) =>
    siteRecord(`s${at}.example`, { description: "a".repeat(2_000) }),
  );
  const { objects, leftOut } = exported([news(), ...sites.flat()]);
  expect(JSON.stringify(objects[0]).length).toBeLessThan(256 * 1024);
  expect(leftOut).toContain("the list of sites is too long");
});

test("a policy with an empty list of windows does not become a SyncPolicy that transfers at any time", () => {
  const policy = { name: "pull", intervalSeconds: 300, windows: [] };
  const { objects, leftOut } = exported([setting("policies", "pull", policy)]);
  expect(objects).toEqual([]);
  expect(leftOut).toContain("no window");
});

test("a policy that takes copies becomes a SyncPolicy that does", () => {
  const policy = { name: "pull", intervalSeconds: 300, includeCopies: true };
  expect(exported([setting("policies", "pull", policy)]).objects).toMatchObject([{ spec: { includeCopies: true } }]);
});
