/** The operator of the last release in the cluster of the end-to-end tests, and the upgrade from it. */
import { spawnSync } from "node:child_process";
import { helmArguments } from "../../../demo/kubernetes/release.mjs";
import { clusterUp } from "../../../tools/cluster/kind.mjs";
import { provideReleased } from "../../../tools/cluster/released-images.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { waitUntil } from "../wait-until.ts";
import { CLUSTER_WAIT, type DeliveredArchives, kindName } from "./delivered-archives.ts";
import { type E2eCluster, helm, removeOperator } from "./e2e-cluster.ts";

/** The cluster may lack the browser's image, and a browser pod that cannot start stops the rollout. */
export const WITHOUT_BROWSER = { browser: { mode: "Never" } };

/** The images are built from the git history, which a shallow clone lacks, and are loaded into a kind cluster. */
export function canInstallReleased(cluster: E2eCluster): boolean {
  const found = spawnSync("git", ["cat-file", "-e", `${LAST_RELEASE}^{commit}`], { cwd: import.meta.dirname });
  return found.status === 0 && kindName(cluster) !== undefined;
}

/** Replaces the installed operator. @returns the image of that release's node */
export async function installReleased(cluster: E2eCluster): Promise<string> {
  const kind = await clusterUp(kindName(cluster));
  const [{ images, chart }] = await Promise.all([provideReleased(kind), removeOperator(cluster)]);
  // Browser pods would otherwise ask a registry for their image.
  await helm(cluster, [...helmArguments(images, chart), "--set", "nodeImage.pullPolicy=Never"]);
  return `${images.node.repository}:${LAST_RELEASE}`;
}

/** Waits until the pods are ready with the image that has this tag. */
export async function untilRunning(
  archives: DeliveredArchives,
  pods: readonly string[],
  tag: string | undefined,
): Promise<void> {
  for (const pod of pods) {
    const hasImage = async () =>
      (await archives.field(`pod/${pod}`, "{.spec.containers[0].image}")).endsWith(`:${tag}`);
    await waitUntil(`${pod} to run ${tag}`, hasImage, CLUSTER_WAIT);
  }
  await archives.ready(...pods.map((pod) => `pod/${pod}`));
}
