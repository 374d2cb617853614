/** Decides when an archive may replace its pods and its browser pod, by the turns of all archives of this operator. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { childNames, podName } from "../../../cluster/names.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import { type EffectiveNode, effectiveNode, type OperatorSettings } from "../effective.ts";
import { observedBrowser, observedStatefulSet } from "../observe.ts";
import type { ObservedState, ObservedStatefulSet } from "../observed.ts";
import { hasBrowser } from "../resources/browser.ts";
import { hasImagePullFailure } from "../status/pod-problems.ts";
import {
  type ChangeStage,
  FleetRollout,
  type FoundArchive,
  rolloutsInProgress,
  servesWithItsImage,
  stageOf,
  waitsForTurn,
} from "./fleet-rollout.ts";

type Context = Pick<ControllerContext, "caches" | "isOurs">;

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

interface Outcome {
  /** Hash of the desired pods; undefined if there should be none, or they are left unchanged. */
  readonly podsHash?: string | undefined;
  readonly blocked: object | undefined;
  readonly waitsForTurn: boolean;
}

export class Rollouts {
  readonly archives: FleetRollout;
  readonly browsers: FleetRollout;
  readonly #browserImage: string;

  constructor(context: Context, settings: OperatorSettings) {
    const atOnce = settings.archivesAtOnce;
    this.archives = new FleetRollout({ atOnce, underWay: () => archivesInProgress(context, settings) });
    this.browsers = new FleetRollout({ atOnce, underWay: () => browsersInProgress(context, settings) });
    this.#browserImage = settings.browserImage;
  }

  /** The image that the browser pod of the archive should run now. */
  browserImage(archive: Archive): string {
    return browserImageNow(this.browsers, archive, this.#browserImage);
  }

  /** Whether the archive keeps its pods until its turn comes. */
  mustWait(archive: Archive, podsHash: string | undefined): boolean {
    return podsHash !== undefined && waitsForTurn(this.archives, { ...archive, podsHash });
  }

  /** A blocked archive keeps its current pods, so it does not hold up other rollouts. */
  record(archive: Archive, outcome: Outcome, status: ArchiveNodeStatus): void {
    const { node, observed } = archive;
    const isBlocked = outcome.blocked !== undefined;
    if (!outcome.waitsForTurn) this.archives.leave(node);
    this.archives.note(node, isBlocked ? undefined : stageOf({ node, observed, podsHash: outcome.podsHash }, status));

    const stage = isBlocked ? undefined : browserStage(archive, this.#browserImage);
    if (stage !== "changing") this.browsers.leave(node);
    this.browsers.note({ namespace: node.namespace, name: node.name, image: this.#browserImage }, stage);
  }

  forget(key: ObjectKey): void {
    this.archives.forget(key);
    this.browsers.forget(key);
  }
}

function archivesInProgress({ caches, isOurs }: Context, settings: OperatorSettings): readonly ObjectKey[] {
  const found = (object: KubeObject & ArchiveNode): FoundArchive => {
    const { namespace, name } = object.metadata;
    const set = caches.statefulSets.get({ namespace, name: childNames(name).statefulSet });
    const node = effectiveNode(object, settings);
    const pods = Array.from({ length: node.replicas }, (_, ordinal) => podName(name, ordinal));
    return {
      node,
      status: object.status,
      statefulSet: set && observedStatefulSet(set),
      lacksImage: pods.some((pod) => hasImagePullFailure(caches.pods.get({ namespace, name: pod })?.status ?? {})),
    };
  };
  return rolloutsInProgress(caches.archiveNodes.list().filter(isOurs).map(found));
}

function browsersInProgress({ caches, isOurs }: Context, settings: OperatorSettings): readonly ObjectKey[] {
  const found = ({ metadata }: KubeObject & ArchiveNode) => ({
    node: metadata,
    statefulSet: observedBrowser(metadata, caches)?.statefulSet,
  });
  return browserRolloutsInProgress(caches.archiveNodes.list().filter(isOurs).map(found), settings.browserImage);
}

interface BrowserArchive {
  readonly node: EffectiveNode;
  readonly observed: Pick<ObservedState, "browser">;
}

/**
 * Only the change of the image waits for its turn. The rest of the pod spec, such as the node id, belongs to the archive.
 *
 * @param image - the image of this release
 * @returns the image that the browser pod should run now. A failing pod gets the new image immediately.
 */
export function browserImageNow(rollout: FleetRollout, { node, observed }: BrowserArchive, image: string): string {
  const set = observed.browser?.statefulSet;
  if (set === undefined || set.image === image || set.readyReplicas === 0 || !hasBrowser(node)) return image;
  const { namespace, name } = node;
  return rollout.begin({ namespace, name, image }) ? image : set.image;
}

/** @returns undefined if no browser pod should run, or it is left unchanged */
export function browserStage({ node, observed }: BrowserArchive, image: string): ChangeStage | undefined {
  if (!hasBrowser(node) || node.replicas === 0 || node.spec.suspend === true) return undefined;
  const set = observed.browser?.statefulSet;
  return set?.image === image && servesWithItsImage(set) ? "done" : "changing";
}

interface FoundBrowser {
  readonly node: ObjectKey;
  readonly statefulSet: ObservedStatefulSet | undefined;
}

/**
 * Archives whose browser pods were the first to get the image when the operator became leader. The image may not exist.
 */
export function browserRolloutsInProgress(found: readonly FoundBrowser[], image: string): readonly ObjectKey[] {
  const changed = found.filter(({ statefulSet: set }) => set?.image === image && set.specReplicas > 0);
  return changed.some(({ statefulSet }) => servesWithItsImage(statefulSet)) ? [] : changed.map(({ node }) => node);
}
