/**
 * Adds the readers to the plan of an archive, and orders changes of the two StatefulSets so that some pod always
 * serves. Pure.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { type Child, childMetadata } from "../../../cluster/ownership.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import { type EffectiveNode, MIN_STORAGE_SIZE } from "../effective.ts";
import type { ClaimTemplate, ObservedState, ObservedStatefulSet } from "../observed.ts";
import { podResponses } from "../observed.ts";
import type { Plan } from "../plan.ts";
import { readersStatefulSet } from "../resources/readers.ts";
import { readersName } from "./reader-names.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

export interface CacheResize {
  readonly size: string;
  /** Claims that are smaller than requested. */
  readonly claims: readonly string[];
  /** Its claim template cannot change, so it is deleted without its pods and created again. */
  readonly replaced: ObservedStatefulSet | undefined;
}

/** A reader whose place a promotable replica takes stays until that one is ready. */
export function withKeptReaders(node: EffectiveNode, { readers, pods }: ObservedState): EffectiveNode {
  const lacking = (node.spec.replicas ?? 1) - Math.max(1, pods.filter(({ ready }) => ready).length);
  const kept = Math.min(lacking, readers?.statefulSet?.specReplicas ?? 0);
  return kept > node.readers ? { ...node, readers: kept } : node;
}

export function withReaders(planned: Plan, archive: Archive): Plan {
  const { node, observed } = archive;
  const { pods: primary } = planned;
  if (node.readers === 0) {
    const metadata = childMetadata(node, readersName(node.name));
    const left = observed.readers === undefined ? [] : [{ apiVersion: "apps/v1", kind: "StatefulSet", metadata }];
    return { ...planned, remove: [...planned.remove, ...left] };
  }
  if (primary === undefined) return planned;
  const set = observed.readers?.statefulSet;
  const readers = readersStatefulSet({ node, primary, claim: set?.claim ?? cacheTemplate(node) });
  // Without a snapshot of a primary that uses the bucket, a new reader would copy every file.
  const mayExist = observed.readers !== undefined || primaryStatus(observed)?.objectStore !== undefined;
  const isReplaced = set?.terminating === true || planCacheResize(archive).replaced !== undefined;
  const areReady = isRolledOut(set, readers) && (set?.readyReplicas ?? 0) >= node.readers;
  return {
    ...planned,
    apply: mayExist && !isReplaced && !mustKeepReaders(readers, archive) ? [...planned.apply, readers] : planned.apply,
    pods: areReady ? primary : untilReadersServe(primary, archive),
  };
}

export function planCacheResize({ node, observed: { readers } }: Archive): CacheResize {
  const { size } = cacheTemplate(node);
  const set = readers?.statefulSet;
  if (readers === undefined || node.readers === 0) return { size, claims: [], replaced: undefined };
  const smaller = readers.claims.filter(
    ({ bound, requested }) => bound && quantityBytes(requested) < quantityBytes(size),
  );
  const isOutdated =
    set !== undefined &&
    !set.terminating &&
    (quantityBytes(set.claim.size) !== quantityBytes(size) || set.claim.metadata !== node.storage.metadata);
  return { size, claims: smaller.map(({ name }) => name), replaced: isOutdated ? set : undefined };
}

function cacheTemplate({
  spec,
  storage: { size: ofPrimary, className, accessMode, metadata },
}: EffectiveNode): ClaimTemplate {
  const size = String(spec.readers?.cacheSize ?? ofPrimary);
  return {
    size: quantityBytes(size) < quantityBytes(MIN_STORAGE_SIZE) ? MIN_STORAGE_SIZE : size,
    className,
    accessMode,
    metadata,
  };
}

const podsHashOf = ({ metadata }: Child): string | undefined => metadata.annotations?.[ANNOTATIONS.podsHash];

function isRolledOut(set: ObservedStatefulSet | undefined, wanted: Child): boolean {
  return set?.upToDate === true && set.podsHash === podsHashOf(wanted) && set.updatedReplicas >= set.specReplicas;
}

/**
 * Readers keep their pods while a pod of the primary's StatefulSet is down or being replaced, as after two changes in quick
 * succession. To change their number, only the primary is needed.
 */
function mustKeepReaders(wanted: Child, { node, observed: { statefulSet: set, readers, pods } }: Archive): boolean {
  if ((readers?.statefulSet?.readyReplicas ?? 0) === 0 || node.updateStrategy === "OnDelete") return false;
  if (readers?.statefulSet?.podsHash === podsHashOf(wanted))
    return !pods.some(({ name, ready }) => ready && name === primaryPod(node));
  const isSettled = set?.upToDate === true && set.updatedReplicas >= set.specReplicas;
  return !(isSettled && pods.length > 0 && pods.every(({ ready }) => ready));
}

/** @returns undefined while the primary keeps its pod */
function untilReadersServe(primary: Child, { node, observed }: Archive): Child | undefined {
  const { statefulSet: set, readers, pods } = observed;
  // Replicas that the spec no longer asks for, as after a bucket was added, stay until the readers can take over.
  const replicas = Math.min(set?.specReplicas ?? pods.length, node.replicas + node.readers);
  if (replicas > node.replicas) return { ...primary, spec: { ...(primary["spec"] as object), replicas } };
  // The primary is updated last, unless it is failing: readers may be waiting for it, and the update may be the repair.
  const isHealthy =
    pods.length > 0 && pods.every(({ ready }) => ready) && primaryStatus(observed)?.objectStore?.isWell !== false;
  const wouldRestart = set !== undefined && set.podsHash !== podsHashOf(primary) && node.updateStrategy !== "OnDelete";
  return readers !== undefined && wouldRestart && isHealthy ? undefined : primary;
}

function primaryStatus(observed: ObservedState) {
  return podResponses(observed).find(({ report }) => report.status.member === "primary")?.report.status;
}
