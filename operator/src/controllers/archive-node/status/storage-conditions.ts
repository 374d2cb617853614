/** The conditions of a node's volumes: whether they match the spec, and whether files on them are damaged. Pure. */

import type { Condition } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { childNames, DATA_VOLUME, podName } from "../../../cluster/names.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedClaim, type ObservedState, primaryResponse } from "../observed.ts";
import { MOUNTS } from "../resources/mounts.ts";
import { fullClaims, type VolumeGrowth } from "../volumes/volume-growth.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface StorageInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly growth: VolumeGrowth;
}

export function storageCondition({ node, observed, growth }: StorageInput, before: readonly Condition[]): Decision {
  const size = node.storage.size;
  const loss = terminatingVerdict(observed) ?? emptyVerdict(node, observed, before);
  if (loss !== undefined) return loss;
  switch (growth.step) {
    case "rejected":
      return verdict("StorageReady", "False", "StorageShrinkRejected", shrinkMessage(size, growth.current));
    case "not-expandable":
      return verdict("StorageReady", "False", "StorageNotExpandable", growth.message);
    case "grow-claims":
    case "await-capacity":
      return verdict("StorageReady", "False", "Resizing", growingMessage(node, growth.claims));
    case "replace-stateful-set":
    case "await-removal":
      return verdict(
        "StorageReady",
        "False",
        "Resizing",
        "recreating the StatefulSet with the new volume claim template; its pods keep running",
      );
    case "none":
      return claimsCondition(node, observed);
  }
}

/** A deletion cannot be undone, so this comes before all other messages. It says what will be lost, and when. */
function terminatingVerdict({ leavingClaims }: ObservedState): Decision | undefined {
  const bound = leavingClaims.filter(({ volume }) => volume !== undefined);
  if (bound.length === 0) return undefined;
  const claims = bound.map(({ name }) => name);
  const pods = claims.map((name) => name.slice(DATA_VOLUME.length + 1)).join(" ");
  const keep = `kubectl patch pv ${bound.map(({ volume }) => volume).join(" ")} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
  const message = `claim ${claims.join(", ")} was deleted, which cannot be undone: its files are lost when pod ${pods} terminates or restarts; to keep them, first run ${keep} and download what you need; then kubectl delete pod ${pods} to start with an empty volume`;
  return verdict("StorageReady", "False", "ClaimTerminating", message);
}

/** It stays until a primary that serves says otherwise. */
function emptyVerdict(
  node: EffectiveNode,
  observed: ObservedState,
  before: readonly Condition[],
): Decision | undefined {
  const status = primaryResponse(node, observed)?.status;
  const isKnown = status !== undefined && status.phase !== "Starting";
  const wasEmpty = before.some(({ type, reason }) => type === "StorageReady" && reason === "StartedEmpty");
  if (!(isKnown ? status.isVolumeLost === true : wasEmpty)) return undefined;
  const message = `the archive had files, and has started on an empty volume, so its policies other than mirrors copy nothing, and its holders are told nothing; restore a backup, or rebuild it with kubectl archive collection ${node.name} restore ADDRESS; to go on without the files and their takedowns, dismiss volume-lost, which kubectl archive decision ${node.name} list shows`;
  return verdict("StorageReady", "False", "StartedEmpty", message);
}

/** Most volumes grow within seconds. The file system of some grows only while a pod uses the volume. */
function growingMessage({ storage, replicas }: EffectiveNode, claims: readonly string[]): string {
  const next =
    replicas === 0
      ? "the volume may wait for a pod: raise spec.replicas to wake the node"
      : `kubectl describe pvc ${claims.join(" ")} says what it waits for`;
  return `growing ${claims.join(", ")} to ${storage.size}; ${next}`;
}

function claimsCondition(node: EffectiveNode, observed: ObservedState): Decision {
  const expected = Array.from(
    { length: node.replicas - node.readers },
    (_, ordinal) => `${DATA_VOLUME}-${podName(childNames(node.name).statefulSet, ordinal)}`,
  );
  const bound = new Set(observed.claims.filter((claim) => claim.bound).map((claim) => claim.name));
  const missing = expected.filter((name) => !bound.has(name));
  if (missing.length === 0) return boundCondition(node, observed);
  const lost = observed.claims.filter((claim) => claim.lost).map((claim) => claim.name);
  if (lost.length > 0) return verdict("StorageReady", "False", "VolumeLost", lostMessage(lost));
  const existing = observed.claims.filter((claim) => missing.includes(claim.name));
  const message =
    existing.length === 0
      ? `${missing.join(", ")} will be created with its pod; see the Available condition`
      : unboundMessage(node, existing);
  return verdict("StorageReady", "False", "Pending", message);
}

function boundCondition({ spec }: EffectiveNode, observed: ObservedState): Decision {
  const limit = spec.storage?.autoGrow?.limit;
  const full =
    limit === undefined ? undefined : fullClaims(observed).find(({ bytes }) => bytes >= quantityBytes(limit));
  if (full === undefined) return verdict("StorageReady", "True", "Bound", "every claim is bound");
  const message = `claim ${full.name} is nearly full and has reached spec.storage.autoGrow.limit (${limit}); raise it`;
  return verdict("StorageReady", "True", "LimitReached", message);
}

function unboundMessage(node: EffectiveNode, claims: readonly ObservedClaim[]): string {
  const names = claims.map((claim) => claim.name);
  const unbound = `not bound yet: ${names.join(", ")}`;
  const isOther = (claim: ObservedClaim) =>
    differs(claim, node.storage) || quantityBytes(claim.requested) !== quantityBytes(node.storage.size);
  if (!claims.some(isOther))
    return `${unbound}; check that ${storageClassText(node)} exists and provisions volumes: kubectl describe pvc ${names.join(" ")}`;
  const both = names.map((name) => `pvc/${name} pod/${name.slice(DATA_VOLUME.length + 1)}`);
  return `${unbound}, and created before spec.storage was changed; kubectl delete ${both.join(" ")} recreates them from the current spec`;
}

function lostMessage(claims: readonly string[]): string {
  const names = claims.join(" ");
  return `${names} lost its volume and all data on it: restore the volume from a backup, or kubectl delete pvc ${names} and its pod to start with an empty one`;
}

function storageClassText({ storage }: EffectiveNode): string {
  return storage.className === undefined ? "a default StorageClass" : `StorageClass ${storage.className}`;
}

export function shrinkMessage(wanted: string, current: string): string {
  return `spec.storage.size is ${wanted} but the volume has ${current} and volumes only grow; set spec.storage.size to ${current} or more`;
}

/** Reports a class or access mode in the spec that differs from a volume's, because these are immutable. */
export function immutableSettingsMessage({ storage }: EffectiveNode, { claims }: ObservedState): string | undefined {
  const kept = claims.find((claim) => claim.bound && differs(claim, storage));
  if (kept === undefined) return undefined;
  const { name, className = "no class", accessModes } = kept;
  const [field, wanted, actual] =
    storage.className === undefined || storage.className === className
      ? ["spec.storage.accessMode", storage.accessMode, accessModes.join(", ")]
      : ["spec.storage.className", storage.className, className];
  return `${field} is ${wanted}, but volume ${name} was created with ${actual}, which cannot change; to change it, create a new ArchiveNode and copy the files`;
}

function differs(claim: ObservedClaim, { className, accessMode }: EffectiveNode["storage"]): boolean {
  return (className !== undefined && className !== claim.className) || !claim.accessModes.includes(accessMode);
}

const SIZE_UNITS = ["Mi", "Gi", "Ti", "Pi"] as const;

/** Two digits, and whole mebibytes, so that few uploads change the status. */
export function roundedSize(bytes: number): string {
  let amount = Math.ceil(bytes / 2 ** 20);
  let unit = 0;
  for (; amount >= 995 && unit < SIZE_UNITS.length - 1; unit++) amount /= 1024;
  return bytes === 0 ? "0" : `${Number(amount.toPrecision(2))}${SIZE_UNITS[unit]}`;
}

/** Capacity of the smallest volume, as the cluster writes it: every pod has at least that much. */
export function smallestCapacity(observed: ObservedState): string | undefined {
  const capacities = observed.claims.flatMap(({ capacity, isSpare }) =>
    capacity === undefined || isSpare === true ? [] : [capacity],
  );
  return capacities.sort((a, b) => quantityBytes(a) - quantityBytes(b))[0];
}

/**
 * @param before - the stored conditions: the stored verdict is kept while the pod that checks for damage does not
 *   respond
 * @returns undefined when no damage is known
 */
export function damageCondition(
  { node, observed }: Omit<StorageInput, "growth">,
  before: readonly Condition[],
): Decision | undefined {
  const report = primaryResponse(node, observed);
  if (report === undefined)
    return before.some(({ type }) => type === "FilesDamaged")
      ? storedOrPending("FilesDamaged", "waiting for the pod to report")
      : undefined;
  const { damaged } = report.status;
  if (damaged === undefined) return undefined;
  const pod = primaryPod(node);
  const list = `kubectl exec ${pod} -- cat ${MOUNTS.data}/damaged-files.txt`;
  const message = `${damaged.files} stored files of pod ${pod} are missing or damaged, such as ${damaged.example}, and no peer has supplied an intact copy yet; upload them again, or restore them from a backup; ${list} lists them all`;
  return verdict("FilesDamaged", "True", "NotRepaired", message);
}
