/** Faults between archives: trust, identities and copies. */
import { randomBytes } from "node:crypto";
import type { FederationPeer, SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { PORTS } from "@archivestream/node/contract";
import { LATE_MS } from "../../../node/src/federation/sync/replication/placement.ts";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import type { ScenarioNamespace } from "../scenario-namespace.ts";
import { MINUTE_MS, type Scenarios } from "./scenario.ts";

const named = (...values: readonly string[]) => ({
  matchExpressions: [{ key: "name", operator: "In" as const, values: [...values] }],
});

/** Creates archives that trust and reach each other. */
async function federation(place: ScenarioNamespace, ...names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => place.archive(name)));
  // One object for each archive: of several for the same archive, only the first applies.
  for (const name of names) await place.objects.peer(name, { nodeRef: { name } }, { name });
  for (const name of names) await place.becomes(name, "PeersReachable", "True");
}

async function filesOf(place: ScenarioNamespace, name: string): Promise<number> {
  await using archive = await place.api(name);
  return (await archive.hashes()).length;
}

export const FEDERATION_FAULTS: Scenarios = {
  ArchiveTrustLagging: async ({ alert, place }) => {
    await place.objects.peer("revoked", { nodeID: "a".repeat(64) });
    await place.archive("alpha");
    await alert.isSilent();
    place.pod("alpha-0").signal("SIGSTOP");
    await place.edit("FederationPeer", "revoked", { spec: { admission: "Blocked" } });
    await alert.fires({ node: `${place.namespace}/alpha` });
    place.pod("alpha-0").signal("SIGCONT");
    await place.becomes("alpha", "TrustSynced", "True");
    await alert.resolves();
  },

  ArchivePeerUnhealthy: async ({ alert, place }) => {
    await place.archive("alpha");
    await alert.isSilent();
    await place.trust("alpha", "beta");
    await alert.fires({ namespace: place.namespace, object: `${place.namespace}/beta-for-alpha` });
    await place.archive("beta");
    await place.trust("beta", "alpha");
    await place.becomes("alpha", "PeersReachable", "True");
    await place.becomes("beta", "PeersReachable", "True");
    await alert.resolves();
  },

  ArchiveSyncPolicyNotReady: async ({ alert, place }) => {
    await federation(place, "alpha", "beta");
    await alert.isSilent();
    const policy = { nodeSelector: named("beta"), interval: "10s" };
    await place.objects.policy("copies", { ...policy, peerSelector: named("misspelt") });
    await alert.fires({ namespace: place.namespace, object: `${place.namespace}/copies` });
    await place.objects.policy("copies", { ...policy, peerSelector: named("alpha") });
    await alert.resolves();
  },

  ArchiveSyncPolicyStale: async ({ alert, place }) => {
    await federation(place, "alpha", "beta");
    const status = async () => (await place.get<SyncPolicy & KubeObject>("SyncPolicy", "copies"))?.status;
    await place.objects.policy("copies", {
      nodeSelector: named("beta"),
      peerSelector: named("alpha"),
      interval: "10s",
    });
    await place.eventually("a success", async () => (await status())?.peers?.[0]?.lastSuccessTime);
    await alert.isSilent();
    place.pod("alpha-0").isDown = true;
    await place.pod("alpha-0").stop();
    await place.eventually("a failure", async () => (await status())?.lastRun?.result === "Failed");
    await place.pod("beta-0").skip(6 * MINUTE_MS);
    await alert.fires({ namespace: place.namespace, object: `${place.namespace}/copies` });
    place.pod("alpha-0").isDown = false;
    await place.eventually("a new success", async () => (await status())?.lastRun?.result === "Succeeded");
    await alert.resolves();
  },

  ArchivePeersWaitForApproval: async ({ alert, cluster: { world }, place }) => {
    await Promise.all([place.archive("alpha", { discovery: { mode: "Propose" } }), place.archive("beta")]);
    await alert.isSilent();
    await place.trust("beta", "alpha");
    const { metadata } = await place.eventually("a discovered peer", async () => {
      const scope = { namespace: place.namespace };
      const peers = await world.admin.list<FederationPeer & KubeObject>(RESOURCES.FederationPeer, scope, world.signal);
      return peers.items.find(({ spec }) => spec.origin === "Discovered");
    });
    await alert.fires();
    await place.edit("FederationPeer", metadata.name, { spec: { admission: "Approved" } });
    await alert.resolves();
  },

  ArchivePeerIsNotWhoItShouldBe: async ({ alert, place }) => {
    await Promise.all([place.archive("alpha"), place.archive("beta")]);
    await place.trust("beta", "alpha");
    await alert.isSilent();
    const endpoints = [{ name: "main", url: `https://beta.${place.namespace}.svc:${PORTS.federation}` }];
    await place.objects.peer("mistaken", { nodeID: "a".repeat(64), endpoints, nodeSelector: named("alpha") });
    await alert.fires({ namespace: place.namespace, pod: "alpha-0" });
    await place.remove("FederationPeer", "mistaken");
    await place.trust("alpha", "beta");
    await place.becomes("alpha", "PeersReachable", "True");
    await alert.resolves();
  },

  ArchiveFilesNotCopied: async ({ alert, place }) => {
    await federation(place, "alpha", "beta");
    const policy = { nodeSelector: named("beta"), peerSelector: named("alpha"), interval: "10s" };
    await place.upload("alpha", sampleFile({ name: "small", pages: 1 }));
    await place.objects.policy("copies", { ...policy, limits: { maxItemSize: "1Mi" } });
    await place.eventually("the small file", async () => (await filesOf(place, "beta")) === 1);
    await alert.isSilent();
    await place.upload("alpha", sampleFile({ name: "large", pages: 1, padding: randomBytes(2 ** 21) }));
    await alert.fires({ namespace: place.namespace, pod: "beta-0", reason: "too-large" });
    await place.objects.policy("copies", { ...policy, limits: { maxItemSize: "1Gi" } });
    await place.eventually("the large file", async () => (await filesOf(place, "beta")) === 2);
    await alert.resolves();
  },

  ArchiveCopiesTooFew: async ({ alert, place }) => {
    const names = ["alpha", "beta", "gamma"];
    await federation(place, ...names);
    // Enough files that some are assigned to gamma, which has no policy yet.
    const files = Array.from({ length: 24 }, (_none, number) => sampleFile({ name: `file${number}`, pages: 1 }));
    await place.upload("alpha", ...files);
    const replication = { minCopies: 2, targetCopies: 2, maxCopies: 3 };
    const policy = { peerSelector: {}, interval: "10s", replication };
    await place.objects.policy("copies", { ...policy, nodeSelector: named("beta") });
    const standingBy = /^archivestream_sync_missing_files\{reason="standing-by"/;
    await place.eventually("beta to wait for gamma", async () =>
      [...(await place.scrape())].some(([series, value]) => standingBy.test(series) && value !== "0"),
    );
    // Waiting for another node is normal for a while.
    await alert.isSilent();
    await Promise.all(names.map((name) => place.pod(`${name}-0`).skip(LATE_MS + MINUTE_MS)));
    await alert.fires({ namespace: place.namespace, pod: "beta-0" });
    await place.objects.policy("copies", { ...policy, nodeSelector: named("beta", "gamma") });
    const copies = async () => (await filesOf(place, "beta")) + (await filesOf(place, "gamma"));
    await place.eventually("a second copy of each file", async () => (await copies()) >= files.length);
    await alert.resolves();
  },
};
