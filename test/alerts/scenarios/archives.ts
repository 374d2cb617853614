/** Faults of an archive's pods, volumes and certificates. */
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { FIXITY_PACE } from "../../../node/src/archive/integrity/fixity-pass.ts";
import { REPAIR_AGAIN_MS } from "../../../node/src/federation/sync/sync.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { put } from "../../testkit/operator/operator-installation.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import type { MonitoredCluster } from "../monitored-cluster.ts";
import type { ScenarioContext, Scenarios } from "./scenario.ts";

function putStorageClass({ world }: MonitoredCluster, name: string, allowVolumeExpansion: boolean): Promise<void> {
  const storageClass = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name } };
  const settings = { provisioner: "example.test/none", allowVolumeExpansion };
  return put(world.admin, { ...storageClass, ...settings } as KubeObject, world.signal);
}

async function stoppedPod({ alert, place }: ScenarioContext): Promise<void> {
  await place.archive("alpha");
  await alert.isSilent();
  const pod = place.pod("alpha-0");
  pod.isDown = true;
  await pod.stop();
  await alert.fires({ namespace: place.namespace, node: `${place.namespace}/alpha` });
  pod.isDown = false;
  await place.becomes("alpha", "Ready", "True");
  await alert.resolves();
}

export const ARCHIVE_FAULTS: Scenarios = {
  ArchiveNodesStalled: async ({ alert, cluster, place }) => {
    await putStorageClass(cluster, "fixed", false);
    await place.archive("alpha", { storage: { size: "1Gi", className: "fixed" } });
    await alert.isSilent();
    await place.change("alpha", { storage: { size: "2Gi" } });
    await place.reason("alpha", "Stalled", "StorageNotExpandable");
    await alert.fires({ node: `${place.namespace}/alpha` });
    await putStorageClass(cluster, "fixed", true);
    await place.becomes("alpha", "Ready", "True");
    await alert.resolves();
  },

  ArchiveDown: stoppedPod,
  ArchiveNodesUnavailable: stoppedPod,
  ArchiveNodesNotReady: stoppedPod,

  ArchiveHttpErrors: async ({ alert, place }) => {
    await place.archive("alpha", { storage: { size: "1Gi" } });
    await using archive = await place.api("alpha");
    const upload = async () => void (await archive.upload(sampleFile({ name: crypto.randomUUID(), pages: 1 }).bytes));
    await alert.record(5, upload);
    await alert.isSilent();
    const removeBallast = await place.pod("alpha-0").volume.fill(2 ** 20);
    await alert.record(16, upload);
    await alert.firesByNow({ namespace: place.namespace, pod: "alpha-0" });
    await removeBallast();
    await alert.resolves();
  },

  ArchiveQuotaNearlyFull: async ({ alert, place }) => {
    const file = sampleFile({ name: "large", pages: 1 });
    const limited = (quota: number) => ({
      collections: [{ name: "default", access: "Private" as const, quota: String(quota) }],
    });
    await place.archive("alpha", limited(file.bytes.length + 1));
    await alert.isSilent();
    await place.upload("alpha", file);
    await alert.fires({ namespace: place.namespace, pod: "alpha-0", collection: "(others)" });
    await place.change("alpha", limited(2 * file.bytes.length));
    await alert.resolves();
  },

  ArchiveCollectionNotReady: async ({ alert, place }) => {
    await place.archive("alpha");
    await alert.isSilent();
    await place.objects.collection("news", { nodeRef: { name: "alpha" }, access: "Public" });
    await alert.fires({ namespace: place.namespace, object: `${place.namespace}/news` });
    await place.change("alpha", { allowInCollections: { names: ["news"] } });
    await alert.resolves();
  },

  ArchiveCrawlUnhealthy: async ({ alert, place }) => {
    await place.archive("alpha", { allowInCrawls: { collections: ["news"] } });
    await alert.isSilent();
    await place.objects.crawl("site", {
      nodes: [{ name: "alpha" }],
      collection: "default",
      seeds: ["http://localhost/"],
    });
    await alert.fires({ namespace: place.namespace, object: `${place.namespace}/site` });
    await place.remove("Crawl", "site");
    await alert.resolves();
  },

  ArchiveCertificatesInvalid: async ({ alert, place }) => {
    const authority = await testAuthority();
    const issue = async (days: number) => {
      const { cert, key } = await authority.issue({ commonName: "archive.example.org", usage: "serverAuth", days });
      await place.secret("web", { "tls.crt": cert, "tls.key": key }, "kubernetes.io/tls");
    };
    await issue(30);
    await place.archive("alpha", { tls: { secretRef: { name: "web" } } });
    await alert.isSilent();
    await issue(-1);
    await alert.fires({ node: `${place.namespace}/alpha` });
    await issue(30);
    await place.becomes("alpha", "CertificateValid", "True");
    await alert.resolves();
  },

  ArchiveReplicasNotFollowing: async ({ alert, place }) => {
    await place.archive("alpha", { replicas: 2 });
    const primary = place.pod("alpha-0");
    const replica = place.pod("alpha-1");
    const file = sampleFile({ name: "before", pages: 1 });
    await place.upload("alpha", file);
    await place.eventually("the replica to have the file", () => isStored(replica.volume.path, file.sha256));
    await place.becomes("alpha", "ReplicasSynced", "True");
    await alert.isSilent();

    // The primary would recover from the replica, unless it accepts other files while that is down.
    replica.isDown = true;
    await replica.stop();
    await primary.loseVolume();
    primary.isDown = false;
    await place.eventually("the primary to serve", () => primary.isReady());
    await place.upload("alpha", sampleFile({ name: "after", pages: 1 }));
    replica.isDown = false;
    await place.becomes("alpha", "ReplicasSynced", "False");
    await alert.fires({ node: `${place.namespace}/alpha` });

    await replica.loseVolume();
    replica.isDown = false;
    await place.becomes("alpha", "ReplicasSynced", "True");
    await alert.resolves();
  },

  ArchiveVolumeNearlyFull: async ({ alert, cluster, place }) => {
    await putStorageClass(cluster, "growing", true);
    await place.archive("alpha", { storage: { size: "1Gi", className: "growing" } });
    const { volume } = place.pod("alpha-0");
    const removeBallast = await volume.fill(0.12 * 2 ** 30);
    await alert.isSilent();
    await removeBallast();
    await volume.fill(0.08 * 2 ** 30);
    await alert.fires({ namespace: place.namespace, pod: "alpha-0" });
    await place.change("alpha", { storage: { size: "2Gi" } });
    await alert.resolves();
  },

  ArchiveCrawlsFailed: async ({ alert, place }) => {
    await using site = await startWebsite({ "/": "<p>a page</p>" });
    await place.archive("alpha");
    await alert.isSilent();
    await place.change("alpha", { crawl: [{ name: "moved", seeds: [`${site.url}/missing`] }] });
    await place.becomes("alpha", "CrawlsFailed", "True");
    await alert.fires({ node: `${place.namespace}/alpha` });
    await place.change("alpha", { crawl: [{ name: "site", seeds: [`${site.url}/`] }] });
    await place.reason("alpha", "Ready", "Ready");
    await alert.resolves();
  },

  ArchiveNeedsAttention: async ({ alert, place }) => {
    await using site = await startWebsite({ "/": "<p>a page</p>" });
    await place.archive("alpha");
    await place.becomes("alpha", "ProblemFree", "True");
    await alert.isSilent();
    await place.change("alpha", { crawl: [{ name: "moved", seeds: [`${site.url}/missing`] }] });
    await place.becomes("alpha", "ProblemFree", "False");
    await alert.fires({ node: `${place.namespace}/alpha`, code: "crawl-failed" });
    await place.change("alpha", { crawl: [{ name: "site", seeds: [`${site.url}/`] }] });
    await place.becomes("alpha", "ProblemFree", "True");
    await alert.resolves();
  },

  ArchiveFilesDamaged: async ({ alert, place }) => {
    await place.archive("alpha");
    const pod = place.pod("alpha-0");
    const file = sampleFile({ name: "precious", pages: 1 });
    await place.upload("alpha", file);
    await alert.isSilent();
    {
      await using stored = await open(storedPath(pod.volume.path, file.sha256), "r+");
      await stored.write("damage", 100);
    }
    await pod.skip(FIXITY_PACE.restMs);
    await alert.fires({ namespace: place.namespace, pod: "alpha-0" });
    await place.upload("alpha", file);
    await pod.skip(REPAIR_AGAIN_MS);
    await alert.resolves();
  },
};

function storedPath(dataDir: string, hash: string): string {
  return join(dataDir, "blobs", "sha256", hash.slice(0, 2), hash.slice(2, 4), hash);
}

async function isStored(dataDir: string, hash: string): Promise<boolean> {
  await using file = await open(storedPath(dataDir, hash));
  return (await file.stat()).isFile();
}
