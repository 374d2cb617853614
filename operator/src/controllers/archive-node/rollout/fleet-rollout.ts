/**
 * Limits how many archives are rolled out concurrently when their spec has not changed, as after an operator upgrade
 * with a new default image. The first archive with an image is rolled out alone, because the image may not exist. While
 * one archive fails to become ready, no further rollout starts.
 */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { isRolledOut } from "../status/status.ts";

/** `late`: its new pods should be ready by now. `done`: they serve. */
export type ChangeStage = "changing" | "late" | "done";

/** An archive, and the image that its pods should have. */
interface Turn extends ObjectKey {
  readonly image: string;
}

export interface FleetRolloutDeps {
  /** Maximum number of concurrent rollouts. */
  readonly atOnce: number;
  /** Archives whose rollout began before this process became leader; called once. */
  readonly underWay: () => Iterable<ObjectKey>;
}

export class FleetRollout {
  /** Emits the archives whose turn has come. */
  readonly turns = new Topic<ObjectKey>();
  readonly #deps: FleetRolloutDeps;
  readonly #waiting = new Map<string, Turn>();
  /** Images that at least one archive runs successfully. */
  readonly #proven = new Set<string>();
  #begun: Map<string, ChangeStage> | undefined;

  constructor(deps: FleetRolloutDeps) {
    this.#deps = deps;
  }

  /** @returns whether the archive may roll out now; if not, it is notified when its turn comes */
  begin({ namespace, name, image }: Turn): boolean {
    const id = keyText({ namespace, name });
    this.#begun ??= new Map<string, ChangeStage>(
      Array.from(this.#deps.underWay(), (key) => [keyText(key), "changing"]),
    );
    if (this.#begun.has(id)) return true;
    if (this.#free(image) === 0) {
      this.#waiting.set(id, { namespace, name, image });
      return false;
    }
    this.#waiting.delete(id);
    this.#begun.set(id, "changing");
    return true;
  }

  /** Records an archive's rollout stage; `undefined` means that its pods are not being managed. */
  note(node: Turn, stage: ChangeStage | undefined): void {
    const id = keyText(node);
    const before = this.#begun?.get(id);
    const isProven = this.#proven.has(node.image);
    if (stage === "done") this.#proven.add(node.image);
    if (stage === undefined || stage === "done") this.#begun?.delete(id);
    else if (before !== undefined) this.#begun?.set(id, stage);
    if (before !== this.#begun?.get(id) || isProven !== this.#proven.has(node.image)) this.#callNext();
  }

  /** Called when the archive is deleted. */
  forget(node: ObjectKey): void {
    this.leave(node);
    if (this.#begun?.delete(keyText(node)) === true) this.#callNext();
  }

  /** Removes the archive from the queue: it is paused or blocked, or its spec changed. */
  leave(node: ObjectKey): void {
    if (this.#waiting.delete(keyText(node))) this.#callNext();
  }

  /** How many further archives may begin with this image. */
  #free(image: string): number {
    const stages = [...(this.#begun?.values() ?? [])];
    const atOnce = this.#proven.has(image) ? this.#deps.atOnce : 1;
    return stages.includes("late") ? 0 : Math.max(0, atOnce - stages.length);
  }

  #callNext(): void {
    const next = [...this.#waiting.values()].filter((turn, place) => place < this.#free(turn.image));
    for (const { namespace, name } of next) this.turns.publish({ namespace, name });
  }
}

interface Change {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Hash of the desired pods; undefined while the pods are not being managed. */
  readonly podsHash: string | undefined;
}

/** Whether the archive keeps its pods until its turn comes. An archive with missing pods does not wait. */
export function waitsForTurn(rollout: FleetRollout, { object, node, observed, podsHash }: Change): boolean {
  const { metadata, status } = object;
  const isSame = observed.statefulSet === undefined || observed.statefulSet.podsHash === podsHash;
  const isSpecChange = metadata.generation !== status?.observedGeneration;
  if (isSame || isSpecChange || !replacesPods(node) || !allServe(node, observed, status)) return false;
  return !rollout.begin(node);
}

function replacesPods(node: EffectiveNode): boolean {
  return node.replicas > 0 && node.updateStrategy !== "OnDelete" && node.spec.suspend !== true;
}

/**
 * Whether every pod is serving. An archive may lack other things indefinitely, such as an address or a Secret. That is
 * unrelated to its pods and must not block other rollouts.
 */
function allServe(node: EffectiveNode, { statefulSet }: ObservedState, status: ArchiveNodeStatus = {}): boolean {
  const isAvailable = status.conditions?.some(({ type, status: is }) => type === "Available" && is === "True") ?? false;
  return isAvailable && (statefulSet?.readyReplicas ?? 0) >= node.replicas;
}

/** @returns undefined when its pods are not being managed */
export function stageOf(
  { node, observed, podsHash }: Omit<Change, "object">,
  status: ArchiveNodeStatus,
): ChangeStage | undefined {
  if (!replacesPods(node)) return undefined;
  const areNew = podsHash !== undefined && observed.statefulSet?.podsHash === podsHash && isRolledOut(node, observed);
  return areNew && allServe(node, observed, status) ? "done" : lateness(status);
}

/** The state of an archive when the operator becomes leader. */
export interface FoundArchive {
  readonly node: EffectiveNode;
  readonly status: ArchiveNodeStatus | undefined;
  readonly statefulSet: ObservedState["statefulSet"];
  /** The image of one of its pods cannot be pulled. */
  readonly lacksImage: boolean;
}

/**
 * Rollouts that are already in progress count first. So do archives that cannot pull the default image, so that no
 * other archive gets it. But if some archive serves with that image, it exists, and the others have a problem of their
 * own, such as a missing pull Secret.
 */
export function rolloutsInProgress(found: readonly FoundArchive[]): readonly ObjectKey[] {
  const serving = new Set(found.flatMap(({ statefulSet: set }) => (servesWithItsImage(set) ? [set?.image] : [])));
  const isInProgress = ({ node, status, statefulSet, lacksImage }: FoundArchive): boolean => {
    const image = statefulSet?.image;
    const hasDefault = image === node.image && node.spec.image === undefined && node.spec.version === undefined;
    const mayNotExist = hasDefault && lacksImage && !serving.has(image) && replacesPods(node);
    return mayNotExist || wasChanging(node, image, status);
  };
  return found.filter(isInProgress).map(({ node: { namespace, name } }) => ({ namespace, name }));
}

/** Whether all pods have the latest StatefulSet revision, and one of them is ready. */
export function servesWithItsImage(set: ObservedState["statefulSet"]): boolean {
  return set?.upToDate === true && set.readyReplicas > 0 && set.updatedReplicas >= set.replicas;
}

/**
 * Whether an archive was rolling out when the operator became leader: its StatefulSet has the target version, but its
 * pods never reported running it. An archive that is already late may have been broken long before, and does not count.
 */
function wasChanging(node: EffectiveNode, image: string | undefined, status: ArchiveNodeStatus = {}): boolean {
  const current = status.version?.current;
  if (image !== node.image || current === undefined || current === node.version) return false;
  return replacesPods(node) && lateness(status) === "changing";
}

function lateness({ conditions = [] }: ArchiveNodeStatus): ChangeStage {
  const isLate = conditions.some(({ type, reason }) => type === "Stalled" || reason === "TakesLong");
  return isLate ? "late" : "changing";
}
