/** Collects what decides about the ArchiveCollections of an archive, and publishes the outcome for their status. */

import type { ArchiveCollection, ArchiveNode } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminStatus } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { parseIssued } from "../../../documents/sequences.ts";
import type { CollectionDelivery } from "../../../model/collection-delivery.ts";
import { collectionNameOf } from "../../../model/collections.ts";
import { predatesGroups } from "../../../model/group-reports.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import { policiesOf } from "../../../model/resolved-policies.ts";
import { ignoredOptions, unknownOptions } from "../../../model/unknown-options.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses, primaryResponse, reportOf } from "../observed.ts";
import { combinedArchive } from "../readers/combined-archive.ts";
import { DOCUMENT_ANNOTATION } from "../resources/stored-documents.ts";
import type { PeerIds } from "../settings/collections.ts";
import type { ObjectsInput } from "./with-objects.ts";

type Context = Pick<ControllerContext, "caches" | "collections" | "facts" | "neighbourhoods">;

export function observeObjects(
  context: Context,
  node: ArchiveNode,
  observed: ObservedState,
  peerIds: PeerIds,
): ObjectsInput {
  const { namespace } = node.metadata;
  const objects = context.collections.isComplete(namespace) ? context.collections.of(node.metadata) : undefined;
  if (objects?.length === 0) return { objects, peerIds, mirrors: new Set(), wantedMirrors: new Set() };
  const wanted = policiesOf(node, context.neighbourhoods.of(namespace).policies)
    .flatMap(({ object }) => object.spec.mirror ?? [])
    .filter(({ takeOver }) => takeOver !== true);
  const reported = reportsOf(observed)?.filter(({ owner }) => owner === "peer");
  const mirrors = reported?.map(({ name }) => name) ?? storedMirrors(node, objects ?? []);
  return { objects, peerIds, mirrors: new Set(mirrors), wantedMirrors: new Set(wanted.map(({ name }) => name)) };
}

function reportsOf({ facts }: ObservedState) {
  return facts.reports?.find(({ collections }) => collections)?.collections?.collections;
}

/** Until the primary has reported. */
function storedMirrors({ status }: ArchiveNode, objects: readonly ArchiveCollection[]): readonly string[] {
  const isRefused = (one: ArchiveCollection) => one.status?.conditions?.some(({ reason }) => reason === "NameTaken");
  const listed = (status?.collections ?? []).filter(({ mirror }) => mirror).map(({ name }) => name);
  return [...listed, ...objects.filter(isRefused).map(collectionNameOf)];
}

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** The digests that pods report once they have the entries of `node`. */
interface Wanted {
  readonly settings: string | undefined;
  readonly configDigest: string | undefined;
}

interface Progress extends Wanted {
  /** The Secret from which new pods get their settings has these. */
  readonly isStored: boolean;
}

export function publishDeliveries(context: Context, archive: Archive, digests: Wanted): void {
  const { node } = archive;
  if (!context.collections.isComplete(node.namespace)) return;
  const objects = context.collections.of(node);
  const secret = context.caches.secrets.get({ namespace: node.namespace, name: childNames(node.name).settings });
  const stored = parseIssued(secret?.metadata.annotations?.[DOCUMENT_ANNOTATION]);
  const wanted = { ...digests, isStored: stored !== undefined && stored.digest === digests.settings };
  const deliveries = objects.length === 0 ? [] : deliveriesOf(objects, archive, wanted);
  const fact = deliveries.length === 0 ? undefined : Object.fromEntries(deliveries);
  context.facts.put("collections", keyText(node), "archive-node", fact);
}

function deliveriesOf(
  objects: readonly ArchiveCollection[],
  archive: Archive,
  wanted: Progress,
): (readonly [uid: string, CollectionDelivery])[] {
  const { node, observed } = combinedArchive(archive);
  const reports = reportsOf(observed);
  const statuses = podResponses(observed).map(({ report }) => report.status);
  const hasPrimary = observed.pods.some(({ name, ready }) => ready && name === primaryPod(node));
  const primary = hasPrimary ? primaryResponse(node, observed)?.status : undefined;
  const expectsReport = primary === undefined || !predatesGroups(primary);
  const pods = podsOf(node, observed, wanted, primary !== undefined && expectsReport && reports === undefined);
  const byName = new Map(primary && reports?.map((report) => [report.name, report]));
  const reportedSources = primary?.phase === "Starting" ? undefined : primary && (primary.sources ?? []);
  const sourcesOf = Map.groupBy(node.objects?.sources ?? [], ({ collection }) => collection);
  return objects.flatMap((one) => {
    const decision = node.objects?.decisions.get(one.metadata.uid);
    if (decision === undefined) return [];
    const name = collectionNameOf(one);
    const sources = reportedSources?.filter((report) => sourcesOf.get(name)?.some((own) => own.name === report.name));
    const machine = observed.facts.sharedMachines?.[name];
    const ofCollection = decision.isApplied && { report: byName.get(name), sources, machine };
    const ignored = [...new Set(statuses.flatMap((status) => ignoredBy(status, one, decision.quotaBytes)))];
    return [[one.metadata.uid, { ...decision, pods, ignored, expectsReport, ...ofCollection }] as const];
  });
}

export function podsOf(node: EffectiveNode, observed: ObservedState, wanted: Progress, awaitsReport: boolean) {
  const isSuspended = node.spec.suspend === true;
  const states = observed.pods.filter(({ ready }) => ready).map((pod) => reportOf(observed, pod)?.state);
  if (node.replicas === 0 && observed.pods.length === 0)
    return isSuspended ? "suspended" : hibernationOf(observed, wanted);
  if (states.length === 0 || states.includes("unreachable")) return "unavailable";
  if (states.includes(undefined) || awaitsReport) return "unpolled";
  // A pod that is not ready may become so with the rules that it has. One without a machine has never run.
  const isCurrent = observed.pods.every((pod) => {
    const report = reportOf(observed, pod);
    if (report?.state !== "answered") return pod.isUnscheduled === true;
    const { status } = report;
    const held = status.settings?.document;
    return held === undefined ? status.configDigest === wanted.configDigest : held.digest === wanted.settings;
  });
  if (isCurrent && wanted.isStored) return "current";
  return isSuspended ? "suspended" : "behind";
}

function hibernationOf({ leavingPods }: ObservedState, { isStored }: Progress) {
  return isStored && leavingPods.length === 0 ? "hibernated" : "hibernating";
}

const NOT_IN_FILE = ["sources", "visibilityRules", "custodians", "holders", "copies", "fullText", "sites"] as const;

function ignoredBy(pod: AdminStatus, { spec }: ArchiveCollection, quota: number | undefined): readonly string[] {
  const fields = [
    ...(pod.settings?.document === undefined ? NOT_IN_FILE : []),
    ...(pod.settings?.hasSiteRecords === true ? [] : (["siteRecords"] as const)),
    ...(predatesGroups(pod) ? (["sources", "group", "quota"] as const) : []),
  ];
  const options = fields.includes("siteRecords")
    ? []
    : ignoredOptions(unknownOptions([pod.settings]), spec.siteRecords);
  return [
    ...fields.filter((field) => (field === "quota" ? quota : spec[field]) !== undefined),
    ...options.map((name) => `siteRecords[].${name}`),
  ];
}
