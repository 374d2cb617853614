/** Decides when an archive may replace its pods and its browser pod, by the turns of all archives of this operator. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { childNames, podName } from "../../../cluster/names.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import { type EffectiveNode, effectiveNode, type OperatorSettings } from "../effective.ts";
import { observedBrowser, observedStatefulSet } from "../observe.ts";
import type { ObservedState } from "../observed.ts";
import { hasImagePullFailure } from "../status/pod-problems.ts";
import { browserImageNow, browserRolloutsInProgress, browserStage } from "./browser-rollout.ts";
import { FleetRollout, type FoundArchive, rolloutsInProgress, stageOf, waitsForTurn } from "./fleet-rollout.ts";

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
