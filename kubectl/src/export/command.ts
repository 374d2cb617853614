/** `kubectl archive export`: prints what was set in the browser, by command or by invitation as manifests. */

import { type ArchiveNode, type FederationPeer, GROUP, KINDS } from "@archivestream/crds";
import type { UserSetting } from "@archivestream/node/contract";
import { outputOf } from "../archive-command.ts";
import { type Cluster, isOutOfReach, type KubeObject } from "../cluster.ts";
import { exportOf } from "./documents.ts";
import { comment } from "./yaml.ts";

const ALL_KINDS = Object.values(KINDS).map(({ plural }) => `${plural}.${GROUP}`);

/** @param isPatch - prints the changes of the ArchiveNode instead @returns the exit code @throws {UserError} */
export async function exportManifests(cluster: Cluster, name: string, isPatch: boolean): Promise<number> {
  const archive = await cluster.get("archivenode", name);
  const settings = JSON.parse(await outputOf(cluster, archive, "settings", "--json")) as readonly UserSetting[];
  // After the settings: the operator creates the object of an invited peer before the archive drops its entry.
  const objects = await cluster.list(ALL_KINDS.join());
  const all = [...objects, ...(await referencedArchives(cluster, objects))];
  const { manifests, patch, warnings } = exportOf(archive as unknown as ArchiveNode, settings, all);
  process.stdout.write(isPatch ? patch : manifests);
  for (const warning of isPatch ? [] : warnings) process.stderr.write(comment(warning));
  return 0;
}

/** Those of other namespaces, as far as the user may read them. A mirror names its owner by the node id. */
async function referencedArchives(cluster: Cluster, objects: readonly KubeObject[]): Promise<readonly KubeObject[]> {
  const peers = objects.filter(({ kind }) => kind === "FederationPeer") as unknown as readonly FederationPeer[];
  const namespaces = new Set(peers.flatMap(({ spec }) => spec.nodeRef?.namespace ?? []));
  const lists = [...namespaces].map((namespace) =>
    cluster.list("archivenodes", `--namespace=${namespace}`).catch((error: unknown) => {
      if (!isOutOfReach(error)) throw error;
      return [];
    }),
  );
  return (await Promise.all(lists)).flat();
}
