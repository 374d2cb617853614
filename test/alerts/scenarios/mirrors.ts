/** Faults of mirrors and of the number of copies. They also check what the status says. */
import type { ArchiveNodeSpec, SyncPolicy, SyncPolicySpec } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { expect } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import type { ScenarioNamespace } from "../scenario-namespace.ts";
import type { Scenarios } from "./scenario.ts";

type Collection = NonNullable<ArchiveNodeSpec["collections"]>[number];

const AT_HOLDER = { matchLabels: { name: "holder" } };
const CUSTODIANS = [{ peerRef: { name: "holder-for-owner" } }];
const collections = (fields: Partial<Collection>) => ({
  collections: [{ name: "default", access: "Public" as const, ...fields }],
});
const mirror = (fields: Partial<NonNullable<SyncPolicySpec["mirror"]>> = {}): SyncPolicySpec => ({
  nodeSelector: AT_HOLDER,
  mirror: { name: "theirs", peerRef: { name: "owner-for-holder" }, collection: "default", ...fields },
});

/** Two archives that trust each other. The owner has one file. */
async function ownerAndHolder(place: ScenarioNamespace, fields: Partial<Collection>): Promise<void> {
  await Promise.all([place.archive("owner", collections(fields)), place.archive("holder")]);
  await place.trust("owner", "holder");
  await place.trust("holder", "owner");
  await place.upload("owner", sampleFile({ name: "first", pages: 1 }));
}

/** Waits until the status of the SyncPolicy has these fields. */
async function policySays(place: ScenarioNamespace, expected: object): Promise<void> {
  await place.eventually("the status of the policy", async () => {
    const { status } = (await place.get<SyncPolicy & KubeObject>("SyncPolicy", "copies")) ?? {};
    expect(status, JSON.stringify(status)).toMatchObject(expected);
    return true;
  });
}

const holding = (files: number) => ({ targets: [{ state: "Synced", mirror: { state: "Following", files } }] });
const withCondition = (type: string, status: string) => ({
  conditions: expect.arrayContaining([expect.objectContaining({ type, status })]) as unknown,
});

export const MIRROR_FAULTS: Scenarios = {
  ArchiveCollectionAtRisk: async ({ alert, place }) => {
    await ownerAndHolder(place, { access: "Private", custodians: CUSTODIANS, copies: { minCopies: 2 } });
    await place.objects.policy("copies", mirror());
    await place.becomes("owner", "CopiesSufficient", "True");
    await policySays(place, { targets: [{ mirror: { state: "Following", files: 1, dark: true } }] });
    await alert.isSilent();
    await place.edit("SyncPolicy", "copies", { spec: { suspend: true } });
    await policySays(place, withCondition("Suspended", "True"));
    await place.becomes("holder", "ConfigSynced", "True");
    await place.upload("owner", sampleFile({ name: "second", pages: 1 }));
    await alert.fires({ namespace: place.namespace, pod: "owner-0", collection: "default" });
    // Only the alert's hour is simulated. For the archive, the new file is still being copied.
    await place.becomes("owner", "CopiesSufficient", "Unknown");
    await place.edit("SyncPolicy", "copies", { spec: { suspend: false } });
    await policySays(place, holding(2));
    await alert.resolves();
  },

  ArchiveCollectionLacksHolders: async ({ alert, place }) => {
    await ownerAndHolder(place, {});
    await alert.isSilent();
    const policy = { nodeSelector: {}, peerSelector: {}, interval: "10s" };
    await place.objects.policy("copies", { ...policy, replication: { minCopies: 3 } });
    await alert.fires({ namespace: place.namespace, pod: "owner-0", collection: "default" });
    await policySays(place, withCondition("CopiesSufficient", "False"));
    for (const name of ["owner", "holder"]) await place.becomes(name, "CopiesSufficient", "False");
    await place.objects.policy("copies", { ...policy, replication: { minCopies: 2 } });
    await policySays(place, withCondition("CopiesSufficient", "True"));
    await alert.resolves();
  },

  ArchiveCopyingStopped: async ({ alert, place }) => {
    await ownerAndHolder(place, {});
    await place.objects.policy("copies", { nodeSelector: AT_HOLDER, peerSelector: {}, interval: "10s" });
    await policySays(place, { targets: [{ state: "Synced" }] });
    await alert.isSilent();
    await place.change("owner", collections({ embargo: "24h" }));
    await alert.fires({ node: `${place.namespace}/owner` });
    await policySays(place, withCondition("CopyingStopped", "True"));
    await place.change("owner", collections({ embargo: "24h", custodians: CUSTODIANS }));
    const converted = { ...mirror({ name: "default", takeOver: true }), peerSelector: null, interval: null };
    await place.edit("SyncPolicy", "copies", { spec: converted });
    await policySays(place, holding(1));
    await alert.resolves();
  },

  ArchiveMirrorAwaitsConsent: async ({ alert, place }) => {
    await ownerAndHolder(place, { access: "Private", custodians: CUSTODIANS });
    await place.objects.policy("copies", mirror());
    await policySays(place, holding(1));
    await alert.isSilent();
    await place.change("owner", collections({ custodians: CUSTODIANS }));
    await alert.fires({ node: `${place.namespace}/holder` });
    await policySays(place, withCondition("ConsentPending", "True"));
    await place.objects.policy("copies", mirror({ consent: { opening: true } }));
    await alert.resolves();
  },
};
