/**
 * Stops an archive by suspending it and scaling its StatefulSet to 0, and starts it again. `spec.replicas` stays as it
 * is, because GitOps tools and autoscalers own that field. The operator promotes no pod of a suspended archive.
 */
import { ANNOTATIONS, LABELS } from "@archivestream/crds";
import { type Cluster, type KubeObject, UserError } from "../cluster.ts";
import { conditionOf, isOutdated } from "../conditions.ts";
import type { StoppedArchive } from "./volume-pod.ts";
import { waitFor } from "./wait.ts";

/** The name must not begin with `kubectl`, because Flux removes the fields of such managers. */
const MANAGER = "--field-manager=archivestream-rebuild";

export const isSuspended = ({ spec }: KubeObject): boolean => spec?.["suspend"] === true;
export const isSuspendedByUser = (archive: KubeObject): boolean =>
  isSuspended(archive) && archive.metadata.annotations?.[ANNOTATIONS.rebuild] === undefined;

async function patch(cluster: Cluster, target: string, change: object): Promise<void> {
  await cluster.run("patch", target, MANAGER, "--type=merge", `--patch=${JSON.stringify(change)}`);
}

/** @param set - the name of one of the archive's StatefulSets */
export async function podsOf(cluster: Cluster, archive: string, set = archive): Promise<readonly KubeObject[]> {
  const pods = await cluster.list("pods", `--selector=${LABELS.node}=${archive}`);
  return pods.filter(({ metadata }) => metadata.name.replace(/-\d+$/, "") === set);
}

/** Changes nothing if the archive is stopped already. @throws {UserError} */
export async function stopArchive(cluster: Cluster, found: KubeObject): Promise<StoppedArchive> {
  const { name } = found.metadata;
  if (!isSuspended(found)) {
    const annotations = { [ANNOTATIONS.rebuild]: new Date().toISOString() };
    await patch(cluster, `archivenode/${name}`, { metadata: { annotations }, spec: { suspend: true } });
  }
  const suspended = async (): Promise<KubeObject> => {
    const archive = await cluster.get("archivenode", name);
    if (isSuspended(archive)) return archive;
    throw new UserError(`spec.suspend of ${name} was reverted. If its manifest in Git sets that field, remove it`);
  };
  // An operator that has not seen the suspension would begin a switchover when the primary stops.
  await waitFor(async () => {
    const archive = await suspended();
    const isSeen = !isOutdated(archive) && conditionOf(archive, "Suspended")?.status === "True";
    return isSeen ? undefined : `the operator to suspend ${name}`;
  });
  await patch(cluster, `statefulset/${name}`, { spec: { replicas: 0 } });
  const statefulSet = await cluster.get("statefulset", name);
  await waitFor(async () => {
    await suspended();
    const names = (await podsOf(cluster, name)).map(({ metadata }) => metadata.name);
    return names.length === 0 ? undefined : `${names.join(", ")} to stop`;
  });
  return { archive: await suspended(), statefulSet };
}

/** Ends a suspension that the plugin has begun. The operator then scales the StatefulSet up. */
export async function resumeArchive(cluster: Cluster, archive: KubeObject): Promise<void> {
  if (isSuspendedByUser(archive)) return;
  const change = { metadata: { annotations: { [ANNOTATIONS.rebuild]: null } }, spec: { suspend: null } };
  await patch(cluster, `archivenode/${archive.metadata.name}`, change);
}

/** @throws {UserError} */
export function waitUntilServing(cluster: Cluster, name: string): Promise<void> {
  return waitFor(async () => {
    const { spec, status } = await cluster.get("statefulset", name);
    const isReady = spec?.["replicas"] !== 0 && status?.["readyReplicas"] === spec?.["replicas"];
    return isReady ? undefined : `the pods to become ready; kubectl archive why ${name} shows their state`;
  });
}

export const cacheObjects = (pod: string): readonly string[] => [`pvc/cache-${pod}`, `pod/${pod}`];

/** A cache replica with a new volume takes its indexes from the primary. @throws {UserError} */
export async function replaceCache(cluster: Cluster, pod: string): Promise<void> {
  await cluster.run("delete", ...cacheObjects(pod), "--ignore-not-found", "--timeout=10m");
  await waitFor(async () => {
    const found = await cluster.find("pod", pod);
    return found && conditionOf(found, "Ready")?.status === "True" ? undefined : `${pod} to start with a new cache`;
  });
}
