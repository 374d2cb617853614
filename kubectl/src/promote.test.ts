/** Which promotions the plugin offers for an archive with a bucket. */
import { expect, onTestFinished, test, vi } from "vitest";
import { Cluster, type KubeObject } from "./cluster.ts";
import { promote } from "./promote.ts";

/** The answers of kubectl for an archive without `failover.promotableReplica`, whose primary is down. */
function clusterWith(primary: string, replica: string): Cluster {
  const archive = {
    metadata: { name: "library" },
    spec: { replicas: 2, storage: { objectStore: { endpoint: "https://s3.example.org", bucket: "library" } } },
    status: { primary: { pod: primary, term: 1, candidates: [{ pod: replica, risk: "changes may be missing" }] } },
  };
  const pods = [primary, replica].map((name) => ({ metadata: { name } }));
  const cluster = new Cluster([]);
  vi.spyOn(cluster, "get").mockResolvedValue(archive as unknown as KubeObject);
  vi.spyOn(cluster, "list").mockResolvedValue(pods as unknown as KubeObject[]);
  return cluster;
}

const DRY_RUN = { pod: undefined, isDryRun: true, isConfirmed: false };

test("after the field is removed, the first pod can replace a second one that has failed", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await promote(clusterWith("library-1", "library-0"), "library", DRY_RUN)).toBe(0);
  expect(write.mock.calls.join()).toContain("library-0 will replace library-1");
});

test("without the field, no pod can replace the first", async () => {
  const promotion = promote(clusterWith("library-0", "library-1"), "library", DRY_RUN);
  await expect(promotion).rejects.toThrow("no pod can be promoted");
});
