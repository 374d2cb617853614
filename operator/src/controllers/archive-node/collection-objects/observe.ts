/** Collects what decides about the ArchiveCollections of an archive, and publishes the outcome for their status. */

import type { ArchiveCollection, ArchiveNode } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { childNames } from "../../../cluster/names.ts";
import { parseIssued } from "../../../documents/sequences.ts";
import type { CollectionDelivery } from "../../../model/collection-delivery.ts";
import { collectionNameOf } from "../../../model/collections.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import { policiesOf } from "../../../model/resolved-policies.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, primaryResponse, reportOf } from "../observed.ts";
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

interface Progress {
  /** The digest that pods report once they have the entries of `node`. */
  readonly settings: string | undefined;
  /** The Secret from which new pods get their settings has these. */
  readonly isStored: boolean;
}

export function publishDeliveries(context: Context, archive: Archive, settings: string | undefined): void {
  const { node } = archive;
  if (!context.collections.isComplete(node.namespace)) return;
  const objects = context.collections.of(node);
  const secret = context.caches.secrets.get({ namespace: node.namespace, name: childNames(node.name).settings });
  const stored = parseIssued(secret?.metadata.annotations?.[DOCUMENT_ANNOTATION]);
  const wanted = { settings, isStored: stored !== undefined && stored.digest === settings };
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
  const hasPrimary = observed.pods.some(({ name, ready }) => ready && name === primaryPod(node));
  const primary = hasPrimary ? primaryResponse(node, observed)?.status : undefined;
  const pods = podsOf(node, observed, wanted, primary !== undefined && reports === undefined);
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
    return [[one.metadata.uid, { ...decision, pods, ...ofCollection }] as const];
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
    const held = report.status.settings.document;
    return held !== undefined && held.digest === wanted.settings;
  });
  if (isCurrent && wanted.isStored) return "current";
  return isSuspended ? "suspended" : "behind";
}

function hibernationOf({ leavingPods }: ObservedState, { isStored }: Progress) {
  return isStored && leavingPods.length === 0 ? "hibernated" : "hibernating";
}
