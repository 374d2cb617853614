/**
 * Stops an archive for a rebuild, by setting `spec.suspend` of its ArchiveNode and scaling its StatefulSet to 0, and starts it
 * again. `spec.replicas` of the ArchiveNode stays as it is, because GitOps tools and autoscalers own that field. While an
 * archive is suspended, the operator does not make a replica the primary.
 */
import { ANNOTATIONS, LABELS } from "@archivestream/crds";
import { type Cluster, type KubeObject, UserError } from "../cluster.ts";
import { conditionOf, isOutdated } from "../conditions.ts";
import type { StoppedArchive } from "./volume-pod.ts";
import { waitFor } from "./wait.ts";

/**
 * The name under which Kubernetes records who has set the patched fields. It must not begin with `kubectl`, because the GitOps
 * tool Flux removes fields that were set under such a name.
 */
const MANAGER = "--field-manager=archivestream-rebuild";

export const isSuspended = ({ spec }: KubeObject): boolean => spec?.["suspend"] === true;
export const isSuspendedByUser = (archive: KubeObject): boolean =>
  isSuspended(archive) && archive.metadata.annotations?.[ANNOTATIONS.rebuild] === undefined;

async function patch(cluster: Cluster, target: string, change: object): Promise<void> {
  await cluster.run("patch", target, MANAGER, "--type=merge", `--patch=${JSON.stringify(change)}`);
}

/**
 * Lists the pods of one StatefulSet of an archive.
 *
 * @param set - the StatefulSet's name: by default the archive's name, or `NAME-reader` for the cache replicas
 */
export async function podsOf(cluster: Cluster, archive: string, set = archive): Promise<readonly KubeObject[]> {
  const pods = await cluster.list("pods", `--selector=${LABELS.node}=${archive}`);
  return pods.filter(({ metadata }) => metadata.name.replace(/-\d+$/, "") === set);
}

/**
 * Suspends the archive, and waits until the pods of its main StatefulSet are gone. Changes nothing if the archive is stopped
 * already.
 *
 * @throws {UserError}
 */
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
  // Wait until the operator has seen `spec.suspend`. Otherwise it would begin to make a replica the primary as soon as the
  // primary's pod stops.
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

/**
 * Removes `spec.suspend` if this command has set it, so that the operator scales the StatefulSet up again. An archive that a
 * user had suspended stays suspended.
 */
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

/**
 * Deletes the pod and volume of a cache replica, and waits until its new pod is ready. With an empty volume, the replica takes
 * the rebuilt indexes from the primary.
 *
 * @throws {UserError}
 */
export async function replaceCache(cluster: Cluster, pod: string): Promise<void> {
  await cluster.run("delete", ...cacheObjects(pod), "--ignore-not-found", "--timeout=10m");
  await waitFor(async () => {
    const found = await cluster.find("pod", pod);
    return found && conditionOf(found, "Ready")?.status === "True" ? undefined : `${pod} to start with a new cache`;
  });
}
