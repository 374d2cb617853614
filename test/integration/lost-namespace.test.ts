/**
 * A namespace is deleted and created again from its manifests, with real nodes and a real bucket. The tests build on each
 * other.
 *
 * @module-tag system
 * @module-tag full
 */
import {
  ANNOTATIONS,
  API_VERSION,
  type ArchiveCollection,
  type Crawl,
  type FederationGroup,
  type FederationPeer,
} from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { restrictionsKey } from "../../node/src/buckets/backup/bucket-layout.ts";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { discoveredName } from "../../operator/src/model/generated-names.ts";
import { type MonitoredCluster, startMonitoredCluster } from "../alerts/monitored-cluster.ts";
import { type ScenarioNamespace, scenarioNamespace } from "../alerts/scenario-namespace.ts";
import { runNodeCommand } from "../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../testkit/clients/uploads.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { type S3Bucket, s3Bucket } from "../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { startWebsite, type Website } from "../testkit/servers/website.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";

const TEST_MS = 600_000;
const [APPROVED, BLOCKED, DELETED] = ["a".repeat(64), "b".repeat(64), "d".repeat(64)];
const RESTRICTIONS = { displayName: "Museum", trust: { expires: "2099-01-01T00:00:00Z" } };
const SPEC = {
  backup: { destinationRef: { name: "bucket" }, schedule: "0 0 29 2 *" },
  restoreFrom: { backupRef: { name: "bucket" }, ifPresent: true },
  allowInCrawls: { collections: ["default"], networks: ["127.0.0.1/32"] },
};

describe.skipIf(!canMount() || S3_PROGRAM === undefined)("with real nodes (needs root)", { timeout: TEST_MS }, () => {
  const cleanUp = new AsyncDisposableStack();
  let cluster: MonitoredCluster;
  let east: ScenarioNamespace;
  let west: ScenarioNamespace;
  let s3: S3Bucket;
  let site: Website;
  let invited: string;

  function apply(apiVersion: string, kind: string, name: string, content: object): Promise<void> {
    const object = { apiVersion, kind, metadata: { namespace: east.namespace, name }, ...content };
    return put(cluster.world.admin, object, cluster.world.signal);
  }
  /** As the controller that the test server does not run. */
  const publishRootCa = () => apply("v1", "ConfigMap", "kube-root-ca.crt", {});
  const applyCrawl = () =>
    apply(API_VERSION, "Crawl", "town", {
      spec: { nodes: [{ name: "library" }], collection: "default", seeds: [`${site.url}/`] },
    });
  const applyMirror = () =>
    east.objects.policy("theirs", {
      nodeSelector: {},
      mirror: { name: "theirs", peerRef: { name: invited }, collection: "default" },
    });

  async function command(place: ScenarioNamespace, ...args: readonly string[]): Promise<string> {
    const { stdout, stderr, exitCode } = await runNodeCommand(...args, "--data", place.pod("library-0").volume.path);
    if (exitCode !== 0) throw new Error(stderr);
    return stdout;
  }
  async function peers(): Promise<readonly FederationPeer[]> {
    const { admin, signal } = cluster.world;
    return (
      await admin.list<FederationPeer & KubeObject>(RESOURCES.FederationPeer, { namespace: east.namespace }, signal)
    ).items;
  }
  async function visitsWhenComplete(): Promise<number> {
    const isComplete = async () => (await east.get<Crawl & KubeObject>("Crawl", "town"))?.status?.phase === "Complete";
    await east.eventually("the Crawl to be complete", isComplete);
    return site.asked.filter((path) => path === "/").length;
  }
  async function untilMirrored(file: SampleFile): Promise<void> {
    await west.upload("library", file);
    await using api = await east.api("library");
    await east.eventually(
      "the mirror to show the file",
      async () => (await api.cdx(file.urls[0] ?? "", "theirs")).length === 1,
    );
  }

  async function loseNamespace(): Promise<void> {
    const { admin, signal } = cluster.world;
    const path = `/api/v1/namespaces/${east.namespace}`;
    await admin.request({ method: "DELETE", path }, signal);
    await east.eventually("the namespace to be gone", () =>
      admin.request({ method: "GET", path }, signal).then(
        () => false,
        () => true,
      ),
    );
    await east.pod("library-0").loseVolume();
    east.pod("library-0").isDown = false;

    await cluster.world.beside(east.namespace);
    await publishRootCa();
  }

  beforeAll(async () => {
    s3 = cleanUp.use(await s3Bucket());
    site = cleanUp.use(await startWebsite({ "/": "<title>Town</title><p>News from the town hall" }));
    cluster = cleanUp.use(await startMonitoredCluster());
    [east, west] = [await scenarioNamespace(cluster), await scenarioNamespace(cluster)];
    for (const place of [east, west]) await place.secretFrom("bucket", s3.secrets.all);
    await publishRootCa();
    await applyCrawl();
    await east.archive("library", SPEC);
  }, TEST_MS);
  afterAll(() => cleanUp.disposeAsync());

  test("an archive does not take the backup of a namesake in another namespace", async () => {
    expect(await visitsWhenComplete()).toBe(1);
    await command(east, "backup");
    await west.archive("library", SPEC);
    await using api = await west.api("library");
    expect(await api.hashes()).toEqual([]);
    expect((await west.node("library"))?.status?.restoredFrom).toBeUndefined();
  });

  test("deleting or blocking a peer is recorded in the bucket", async () => {
    await command(east, "peer", "accept", (await command(west, "peer", "invite")).trim());
    invited = await east.eventually("the invited peer", async () => (await peers())[0]?.metadata.name);
    await east.edit("FederationPeer", invited, { metadata: { labels: { tier: "gold" } }, spec: RESTRICTIONS });
    for (const nodeID of [APPROVED, BLOCKED, DELETED]) {
      await east.objects.peer(discoveredName(nodeID), { nodeID, origin: "Discovered", admission: "Approved" });
    }
    await applyMirror();
    await untilMirrored(sampleFile({ name: "before", pages: 1 }));
    for (const place of [east, west]) await command(place, "backup");

    await east.remove("FederationPeer", discoveredName(DELETED));
    await east.edit("FederationPeer", discoveredName(BLOCKED), { spec: { admission: "Blocked" } });
    const recorded = await east.eventually("the deletion in the bucket", async () => {
      const { nodeID = "", backup } = (await east.node("library"))?.status ?? {};
      if (backup?.available?.length !== 2) return false;
      const restrictions = String(await s3.get(restrictionsKey(nodeID, backup.available[0] ?? "")));
      return (
        restrictions.split("\n").some((line) => line.includes(DELETED) && line.includes('"value":null')) && restrictions
      );
    });
    expect(recorded).toContain(BLOCKED);
  });

  test("the restored archive names its backup, and gets its peers back before it is ready", async () => {
    const { admin, signal } = cluster.world;
    const { status: before } = (await east.node("library")) ?? {};
    const identity = await east.get<KubeObject & { readonly data: object }>("Secret", "library-identity");
    await loseNamespace();
    await apply("v1", "Secret", "library-identity", { data: identity?.data });
    await east.secretFrom("bucket", s3.secrets.all);
    await applyCrawl();
    await applyMirror();
    await east.archive("library", SPEC);

    expect((await east.node("library"))?.status?.restoredFrom).toMatchObject({
      archive: before?.nodeID,
      backup: before?.backup?.available?.[0],
      name: `${east.namespace}/library`,
    });
    expect(await peers()).toMatchObject([
      { metadata: { name: discoveredName(APPROVED) }, spec: { admission: "Approved", invitedBy: { name: "library" } } },
      { metadata: { name: invited, labels: { tier: "gold" } }, spec: RESTRICTIONS },
    ]);
    expect(await command(east, "peer", "list")).toMatch(/bbbbbbbb.*blocked/i);
    const events = await admin.list<KubeObject & { readonly reason: string }>(
      EVENTS,
      { namespace: east.namespace },
      signal,
    );
    expect(events.items.map(({ reason }) => reason)).toEqual(
      expect.arrayContaining(["RestoredFromBackup", "PeerRestored"]),
    );
  });

  test("its mirror continues, and its finished Crawl runs again only when it is created again", async () => {
    await untilMirrored(sampleFile({ name: "after", pages: 1 }));
    expect(await visitsWhenComplete()).toBe(1);
    await east.remove("Crawl", "town");
    await applyCrawl();
    expect(await visitsWhenComplete()).toBe(2);
  });

  test("a peer that is deleted while the ArchiveNode is absent stays deleted", async () => {
    await east.remove("ArchiveNode", "library");
    await east.eventually("the pod to stop", async () => !east.pod("library-0").isRunning);
    await east.remove("FederationPeer", discoveredName(APPROVED));
    await east.archive("library", SPEC);
    expect((await east.node("library"))?.metadata.annotations).toHaveProperty([ANNOTATIONS.takenOver]);
    expect(await peers()).toMatchObject([{ metadata: { name: invited } }]);
    expect(await visitsWhenComplete()).toBe(2);
  });

  test("the operator then writes nothing", async () => {
    let last = { writes: -1, rounds: 0 };
    // Each round skips five seconds of the operator's time.
    await east.eventually("two minutes without a write", async () => {
      const isWrite = (series: string) => /^rest_client_requests_total.*method="(?!GET)/.test(series);
      const writes = [...(await east.scrape())].reduce(
        (sum, [series, count]) => sum + (isWrite(series) ? Number(count) : 0),
        0,
      );
      last = { writes, rounds: writes === last.writes ? last.rounds + 1 : 0 };
      return last.rounds >= 24;
    });
    expect(last.writes).toBeGreaterThan(0);
  });

  test("without its key it stays in its group and nothing counts as safe; with it, a rule that Git lacks stays", async () => {
    const { admin, signal } = cluster.world;
    const nodeRef = { name: "library" };
    const allowInCollections = { names: ["news"], groups: ["heritage"] };
    const file = sampleFile({ name: "news", pages: 2 });
    const applyObjects = async (exclude: readonly string[] = []) => {
      const members = [{ nodeRef: { ...nodeRef, namespace: west.namespace } }];
      await apply(API_VERSION, "FederationGroup", "heritage", { spec: { nodeRef, space: "1Mi", members } });
      await apply(API_VERSION, "ArchiveCollection", "news", {
        spec: { nodeRef, access: "Public", exclude, group: "heritage", copies: { minCopies: 2 } },
      });
    };
    const news = async () => (await east.get<ArchiveCollection & KubeObject>("ArchiveCollection", "news"))?.status;
    const group = async (place = west) =>
      (await place.get<FederationGroup & KubeObject>("FederationGroup", "heritage"))?.status;
    const until = (status: typeof news | typeof group, type: string, text: string) =>
      east.eventually(
        `${type} with ${text}`,
        async () =>
          (await status())?.conditions?.some(
            (one) => one.type === type && `${one.reason} ${one.message}`.includes(text),
          ) === true,
      );
    const collections = [{ name: "default", access: "Public" }];
    const comeBack = async (spec: object) => {
      await loseNamespace();
      await east.secretFrom("bucket", s3.secrets.all);
      await applyObjects();
      await apply(API_VERSION, "ArchiveNode", "library", {
        spec: { ...original?.spec, allowInCollections, collections, ...spec },
      });
    };
    const original = await east.node("library");
    const identity = await east.get<KubeObject & { readonly data: object }>("Secret", "library-identity");
    await east.edit("ArchiveNode", "library", { spec: { allowInCollections, collections } });
    await applyObjects(file.urls.slice(1));
    const spec = { nodeRef, space: "1Mi", join: { groupRef: { namespace: east.namespace, name: "heritage" } } };
    const joiner = {
      apiVersion: API_VERSION,
      kind: "FederationGroup",
      metadata: { namespace: west.namespace, name: "heritage" },
      spec,
    };
    await put(admin, joiner, signal);
    await until(group, "Ready", "Member");
    await until(news, "Ready", "all pods enforce");
    {
      await using api = await east.api("library");
      await api.upload(file.bytes, "news");
    }
    await east.eventually("the copy", async () => ((await group())?.keptBytes ?? 0) > 0);
    await command(east, "backup");
    const { groupID, listed } = (await group()) ?? {};

    await comeBack({ restoreFrom: undefined });
    await until(news, "Ready", "RestoreNeeded");
    for (const status of [news, group, () => group(east)])
      await until(status, "CopiesSufficient", "lacks the identity key");
    expect(await group()).toMatchObject({ groupID, listed, state: "Member" });

    await comeBack({ identity: { secretRef: { name: "library-identity" } } });
    await apply("v1", "Secret", "library-identity", { data: identity?.data });
    await until(news, "Restricted", "removed exclusions: 1");
    for (const status of [news, group]) await until(status, "CopiesSufficient", "Enough");
    expect(await group()).toMatchObject({ groupID, listed });
    await using api = await east.api("library");
    expect(await api.cdx(file.urls[1] ?? "", "news")).toEqual([]);
    expect(await command(east, "collection", "lift", "news")).toContain("removed exclusions: 1");
    expect(await api.cdx(file.urls[1] ?? "", "news")).toHaveLength(1);
  });
});
