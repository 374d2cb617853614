/** Follows the guide to Crawls as a team that may not change archives. What is fetched is counted at the web server. */
import { setTimeout as pause } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { API_VERSION, type CrawlSpec } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { inMachineNetwork } from "../../tools/cluster/kind.mjs";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { type CountedSites, countedSites, SITE_PATHS } from "../testkit/networks/counted-sites.ts";
import { machineOf, privateNetwork } from "../testkit/networks/network-namespace.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: 1_000 };
const address = (host: number) => `198.18.200.${host}`;
const seedOf = (host: number) => `http://${address(host)}/`;
/** Hosts 0 to 127. */
const NETWORKS = ["198.18.200.0/25"];
const SITES = { listed: 10, paused: 11, scheduled: 12, joined: 13, browsed: 14, alsoBrowsed: 15, forbidden: 200 };
const AS_TEAM = ["--as=ann", "--as-group=web-team"];

const cluster = e2eCluster();
const kind = kindName(cluster) ?? "";
const archives = new DeliveredArchives(cluster);
const cleanUp = new AsyncDisposableStack();
let web: CountedSites;

const asTeam = (...args: readonly string[]) => archives.kubectl(...AS_TEAM, ...args);
const shown = (name: string, path: string) => asTeam("get", `crawl/${name}`, "-o", `jsonpath=${path}`);
const until = (name: string, path: string, value: string) =>
  expect.poll(() => shown(name, path), { ...POLL, message: `${path} of ${name}` }).toBe(value);
const untilComplete = (...names: readonly string[]) =>
  asTeam("wait", ...names.map((name) => `crawl/${name}`), "--for=condition=Complete", "--timeout=240s");
const pagesAsked = (host: number) =>
  web.requests.flatMap(({ site, path }) => (site === address(host) && SITE_PATHS.includes(path) ? path : [])).sort();

async function apply(name: string, more: Partial<CrawlSpec>): Promise<void> {
  const spec = { ...(!more.nodeSelector && { nodes: [{ name: "library" }] }), collection: COLLECTION, ...more };
  const crawl = { apiVersion: API_VERSION, kind: "Crawl", metadata: { namespace: NAMESPACE, name }, spec };
  await kubectl(cluster, [...AS_TEAM, "apply", "-f", "-"], JSON.stringify(crawl));
}

describe.runIf(kind !== "")("a team", { tags: "full" }, () => {
  beforeAll(async () => {
    await provideRestrictedNamespace(cluster, NAMESPACE);
    const network = cleanUp.use(await privateNetwork());
    await network.attach(machineOf(await inMachineNetwork(kind)), address(2));
    web = cleanUp.use(await countedSites(network, Object.values(SITES).map(address)));
    cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"])));
    await archives.applyArchive("library", {
      allowInCrawls: { collections: [COLLECTION], networks: NETWORKS, peers: ["museum"] },
      browser: { maxPods: 2, crawlsPerPod: 1, scaleDownDelay: "1s" },
    });
    await archives.applyArchive("museum", {
      allowInCrawls: { collections: ["joint"], networks: NETWORKS, peers: ["library"] },
    });
    const peers = ["library", "museum"].map((name) => federationPeer(NAMESPACE, name, { nodeRef: { name } }));
    await applyObjects(cluster, ...peers);
    const [role] = /[-\w]+-crawl-author$/m.exec(await kubectl(cluster, ["get", "clusterroles", "-o", "name"])) ?? [];
    await archives.kubectl("create", "rolebinding", "crawlers", "--group=web-team", `--clusterrole=${role}`);
    await archives.ready("archivenode/library", "archivenode/museum");
  });
  afterAll(() => cleanUp.disposeAsync());

  test("gets only the collections, logins and networks that the ArchiveNode lists", async () => {
    await expect(asTeam("get", "secrets")).rejects.toThrow(/forbidden/i);
    await expect(asTeam("label", "archivenode/library", "team=web")).rejects.toThrow(/forbidden/i);
    await apply("collection", { seeds: [seedOf(SITES.listed)], collection: "default" });
    await apply("login", { seeds: [seedOf(SITES.listed)], session: "newspaper" });
    await apply("network", { seeds: [seedOf(SITES.forbidden)] });
    for (const name of ["collection", "login"])
      await until(name, '{.status.conditions[?(@.type=="Accepted")].reason}', "NotAllowed");
    await until("network", "{.status.phase}", "Failed");
    expect(web.requests).toEqual([]);
  });

  test("crawls a compressed list at the archive that a selector matches", async () => {
    const binaryData = { seeds: gzipSync(seedOf(SITES.listed)).toString("base64") };
    const metadata = { namespace: NAMESPACE, name: "sites" };
    await applyObjects(cluster, { apiVersion: "v1", kind: "ConfigMap", metadata, binaryData });
    await apply("listed", { nodeSelector: { matchLabels: { archive: "library" } }, seedsRefs: [{ name: "sites" }] });
    await untilComplete("listed");
    expect(await asTeam("get", "crawl/listed")).toMatch(/listed +Complete +3 +[1-9]\d* +0 /);
    expect(pagesAsked(SITES.listed)).toEqual(SITE_PATHS);
  });

  test("suspends a running Crawl, which later continues where it was", async () => {
    const seeds = [seedOf(SITES.paused)];
    await apply("paused", { seeds, politeness: { delay: "10s" } });
    await expect.poll(() => pagesAsked(SITES.paused), POLL).toContain("/");
    await apply("paused", { seeds, politeness: { delay: "10s" }, suspend: true });
    await until("paused", "{.status.phase}", "Suspended");
    const requests = web.requests.length;
    await pause(12_000);
    expect(web.requests.length).toBe(requests);
    await apply("paused", { seeds });
    await untilComplete("paused");
    expect(pagesAsked(SITES.paused)).toEqual(SITE_PATHS);
  });

  test("sees the last and the next run of a Crawl with a schedule", async () => {
    await apply("scheduled", { seeds: [seedOf(SITES.scheduled)], schedule: "* * * * *" });
    await expect.poll(() => asTeam("get", "crawl/scheduled"), POLL).toMatch(/Scheduled +3 +\d+ +0 +20\d\d-\S+Z /);
    await expect.poll(() => pagesAsked(SITES.scheduled).length, POLL).toBeGreaterThan(SITE_PATHS.length);
    await asTeam("delete", "crawl/scheduled");
  });

  test("accepts a campaign in a manifest", async () => {
    await apply("offer", { seeds: [seedOf(SITES.joined)], invite: [{ name: "museum" }], capacity: 0 });
    const join = { peerRef: { name: "library" }, campaign: "k8s_offer", privateNetworks: true };
    await apply("joined", { nodes: [{ name: "museum" }], collection: "joint", join });
    await untilComplete("offer", "joined");
    for (const name of ["offer", "joined"]) await until(name, "{.status.sites.summary} {.status.pages}", "1/1 3");
    expect(pagesAsked(SITES.joined)).toEqual(SITE_PATHS);
  });

  test.skipIf(cluster.images?.browser === undefined)("gets two browser pods, only while it needs them", async () => {
    const pods = () => archives.kubectl("get", "pods", "-l", "app.kubernetes.io/name=archive-browser", "-o", "name");
    expect(await pods()).toBe("");
    const slow = { browser: true, politeness: { delay: "10s" } };
    await apply("first", { seeds: [seedOf(SITES.browsed)], ...slow });
    await apply("second", { seeds: [seedOf(SITES.alsoBrowsed)], ...slow });
    await expect.poll(pods, POLL).toContain("library-browser-1");
    await untilComplete("first", "second");
    for (const name of ["first", "second"]) expect(await shown(name, "{.status.pages} {.status.failures}")).toBe("3 0");
    await expect.poll(pods, POLL).toBe("");
  });
});
