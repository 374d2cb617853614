/** The operator of a released commit in the cluster of the end-to-end tests, and the upgrade from it. */
import { spawnSync } from "node:child_process";
import { helmArguments } from "../../../demo/kubernetes/release.mjs";
import { clusterUp } from "../../../tools/cluster/kind.mjs";
import { provideReleased } from "../../../tools/cluster/released-images.mjs";
import { waitUntil } from "../wait-until.ts";
import { CLUSTER_WAIT, type DeliveredArchives, kindName } from "./delivered-archives.ts";
import { type E2eCluster, helm, removeOperator } from "./e2e-cluster.ts";

/** The last release with an older storage format. The smoke test upgrades from it, and `upgrade.test.ts` from all releases. */
export const UPGRADED_RELEASE = "d9011c4e";

/** The images are built from the git history, which a shallow clone lacks, and are loaded into a kind cluster. */
export function canInstallReleased(cluster: E2eCluster, commit: string): boolean {
  const found = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: import.meta.dirname });
  return found.status === 0 && kindName(cluster) !== undefined;
}

/** Replaces the installed operator. @returns the image of that release's node */
export async function installReleased(cluster: E2eCluster, commit: string, values: readonly string[]): Promise<string> {
  const kind = await clusterUp(kindName(cluster));
  const [{ images, chart }] = await Promise.all([provideReleased(kind, commit), removeOperator(cluster)]);
  await helm(cluster, [...helmArguments(images, chart), ...values]);
  return `${images.node.repository}:${commit}`;
}

export async function untilUpgraded(
  cluster: E2eCluster,
  archives: DeliveredArchives,
  pods: readonly string[],
): Promise<void> {
  for (const pod of pods) {
    const isNew = async () =>
      (await archives.field(`pod/${pod}`, "{.spec.containers[0].image}")).endsWith(`:${cluster.images?.node.tag}`);
    await waitUntil(`${pod} to run the new image`, isNew, CLUSTER_WAIT);
  }
  await archives.ready(...pods.map((pod) => `pod/${pod}`));
}
