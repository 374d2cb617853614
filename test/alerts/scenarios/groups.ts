/** Faults of groups. They also check what the status says. */
import type { FederationGroup } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { expect } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import type { Scenarios } from "./scenario.ts";

export const GROUP_FAULTS: Scenarios = {
  ArchiveGroupUnhealthy: async ({ alert, place }) => {
    const wanting = (minCopies: number) => ({
      collections: [{ name: "default", access: "Private" as const, group: "heritage", copies: { minCopies } }],
    });
    const reports = (type: string, status: string) =>
      place.eventually(`${type}=${status} of the group`, async () => {
        const group = await place.get<FederationGroup & KubeObject>("FederationGroup", "heritage");
        expect(group?.status?.collections?.total, JSON.stringify(group?.status)).toBe(1);
        expect(group?.status?.conditions, JSON.stringify(group?.status)).toContainEqual(
          expect.objectContaining({ type, status }),
        );
        return true;
      });
    const members = ["museum", "city"].map((name) => ({ nodeRef: { name }, space: "1Gi" }));
    await place.objects.group("heritage", { nodeRef: { name: "library" }, space: "1Gi", members });
    await Promise.all([place.archive("library", wanting(3)), place.archive("museum"), place.archive("city")]);
    await place.upload("library", sampleFile({ name: "first", pages: 1 }));
    for (const type of ["Ready", "MembersReady", "CopiesSufficient"]) await reports(type, "True");
    await alert.isSilent();
    await place.change("library", wanting(4));
    await reports("CopiesSufficient", "False");
    await alert.fires({ object: `${place.namespace}/heritage`, type: "CopiesSufficient" });
    await place.change("library", wanting(3));
    await reports("CopiesSufficient", "True");
    await alert.resolves();
  },
};
