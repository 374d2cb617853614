/** What `kubectl archive status` says about an object apart from its problems. Pure. */
import type {
  ArchiveCollectionStatus,
  ArchiveNodeStatus,
  CrawlStatus,
  FederationGroupStatus,
} from "@archivestream/crds";
import { type ArchiveNode, hasPromotableReplica, mustBeApart, sharedMachineOf } from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";
import { progressText } from "../crawl-progress.ts";
import { primaryPod } from "../promote.ts";
import type { PodsOf } from "./archive-pods.ts";
import { machineOf } from "./pod-issues.ts";

export function notesOf(object: KubeObject, podsOf: PodsOf): readonly string[] {
  return [
    ...primaryOf(object),
    ...collectionOf(object),
    ...peerOf(object),
    ...crawlsOf(object),
    ...groupOf(object),
    ...podMachineOf(object, podsOf),
    ...copyMachinesOf(object),
  ];
}

/** The pods are more recent than the status, if they can be read. */
function podMachineOf(object: KubeObject, podsOf: PodsOf): readonly string[] {
  if (object.kind !== "ArchiveNode") return [];
  const archive = object as KubeObject & ArchiveNode;
  const pods = podsOf(object)?.filter(({ metadata }) => mustBeApart(archive, metadata.name));
  const { sharedMachine } = archive.status ?? {};
  const machine = pods === undefined ? sharedMachine : sharedMachineOf(pods.map(machineOf));
  if (machine === undefined) return [];
  if (hasPromotableReplica(archive.spec))
    return [`note: both pods that can be its primary run on machine ${machine}, so it cannot fail over`];
  return [`note: all its pods run on machine ${machine}, so none survives its failure`];
}

/** Collections with the same finding share a line. */
function copyMachinesOf({ kind, status = {} }: KubeObject): readonly string[] {
  const { copies, collectionName: name } = status as ArchiveCollectionStatus;
  const own = kind === "ArchiveCollection" && copies !== undefined ? [{ ...copies, name }] : [];
  const collections = kind === "ArchiveNode" ? ((status as ArchiveNodeStatus).collections ?? []) : own;
  const names = new Map<string, readonly (string | undefined)[]>();
  for (const { name, holders, sharedMachine, holdersOnSharedMachine: sharing } of collections) {
    if (sharedMachine === undefined) continue;
    const text = `machine ${sharedMachine} runs ${sharing}${holders === undefined ? "" : ` of the ${holders}`} holders`;
    names.set(text, [...(names.get(text) ?? []), name]);
  }
  return [...names].map(([text, all]) => `note: ${text} of ${all.join(", ")}`);
}

function collectionOf({ kind, status = {} }: KubeObject): readonly string[] {
  const { files, size } = status as ArchiveCollectionStatus;
  return kind !== "ArchiveCollection" || files === undefined ? [] : [`files: ${files}, size: ${size}`];
}

/** Its name, if the object has another one, and the route to it. */
function peerOf({ kind, metadata, status = {} }: KubeObject): readonly string[] {
  if (kind !== "FederationPeer") return [];
  const { displayName = metadata.name, route } = status as { readonly displayName?: string; readonly route?: string };
  const facts = [
    ...(displayName === metadata.name ? [] : [`name: ${JSON.stringify(displayName)}`]),
    ...(route === undefined ? [] : [`route: ${route}`]),
  ];
  return facts.length === 0 ? [] : [facts.join(", ")];
}

/** The progress of a Crawl, or of the entries of `spec.crawl`. */
function crawlsOf({ kind, status }: KubeObject): readonly string[] {
  if (status === undefined) return [];
  if (kind === "Crawl") return [progressText(status as CrawlStatus)];
  const { crawls = [] } = status as ArchiveNodeStatus;
  return crawls.map((one) => `crawl ${one.name}: ${progressText(one)}${one.message ? `; ${one.message}` : ""}`);
}

function groupOf({ kind, status = {} }: KubeObject): readonly string[] {
  if (kind !== "FederationGroup") return [];
  const { members, space, collections, leaving } = status as FederationGroupStatus;
  if (members === undefined) return [];
  return [
    `members: ${members.summary} connected, space: ${space?.summary}, collections: ${collections?.total}, at risk: ${collections?.atRisk}`,
    ...(leaving
      ? [`leaving: ${leaving.remaining} of ${leaving.collections} collections are not verified elsewhere yet`]
      : []),
  ];
}

/** Only an archive with several pods has a choice. */
function primaryOf(object: KubeObject): readonly string[] {
  const hasReplicas = object.kind === "ArchiveNode" && Number(object.spec?.["replicas"] ?? 1) > 1;
  const successor = (object.status as ArchiveNodeStatus | undefined)?.primary?.successor;
  return hasReplicas ? [`primary: ${primaryPod(object)}${successor ? `, successor: ${successor}` : ""}`] : [];
}
