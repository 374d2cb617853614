/** Reads the pods of archives, as far as the user's Kubernetes permissions allow. */
import { type ArchiveNode, LABELS, promotablePods } from "@archivestream/crds";
import { type Cluster, type KubeObject, UserError } from "../cluster.ts";
import { listAll } from "../listing.ts";

/** The pods that serve an ArchiveNode; undefined if they could not be read. */
export type PodsOf = (archive: KubeObject) => readonly KubeObject[] | undefined;

/**
 * The names of the pods that the archive should have, by the number of replicas in its status, but at most `spec.replicas`.
 * They are usually `NAME-0`, `NAME-1` and so on. If the archive's files are in a bucket or on a share, the cache replicas
 * are named `NAME-reader-0` and so on.
 */
export function wantedPods(archive: KubeObject): readonly string[] {
  const { metadata, spec, status } = archive as KubeObject & ArchiveNode;
  const promotable = promotablePods(spec);
  const length = Math.min(status?.effective?.replicas ?? 0, spec.replicas ?? 1);
  return Array.from(
    { length },
    (_none, at) => `${metadata.name}-${at < promotable ? at : `reader-${at - promotable}`}`,
  );
}

export function podsAmong(objects: readonly KubeObject[]): PodsOf {
  const pods = objects.filter(({ kind }) => kind === "Pod");
  const byName = new Map(pods.map((pod) => [`${pod.metadata.namespace}/${pod.metadata.name}`, pod]));
  return (archive) => wantedPods(archive).flatMap((name) => byName.get(`${archive.metadata.namespace}/${name}`) ?? []);
}

/**
 * Lists the pods of the ArchiveNodes among `objects`. If the user may not list pods, they are read by name instead, because a
 * curator may have only the Kubernetes permission `get`.
 */
export async function readPods(
  cluster: Pick<Cluster, "list" | "run">,
  objects: readonly KubeObject[],
  ...scope: readonly string[]
): Promise<PodsOf> {
  const archives = objects.filter((one) => one.kind === "ArchiveNode" && wantedPods(one).length > 0);
  if (archives.length === 0) return () => [];
  const listing = await listAll(cluster, ["pods"], `--selector=${LABELS.node}`, ...scope);
  if (listing.unread.length === 0) return podsAmong(listing.objects);
  if (listing.unread[0]?.reason !== "Forbidden") return () => undefined;
  const byNamespace = new Map<string | undefined, PodsOf>();
  for (const namespace of new Set(archives.map(({ metadata }) => metadata.namespace))) {
    const names = archives.filter(({ metadata }) => metadata.namespace === namespace).flatMap(wantedPods);
    try {
      const text = await cluster.run(
        "get",
        "pods",
        ...names,
        `--namespace=${namespace}`,
        "--ignore-not-found",
        "--output=json",
      );
      // kubectl prints nothing, one pod, or a list.
      const found = JSON.parse(text.trim() || "{}") as KubeObject & { readonly items?: readonly KubeObject[] };
      byNamespace.set(namespace, podsAmong(found.items ?? [found]));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }
  return (archive) => (wantedPods(archive).length === 0 ? [] : byNamespace.get(archive.metadata.namespace)?.(archive));
}
