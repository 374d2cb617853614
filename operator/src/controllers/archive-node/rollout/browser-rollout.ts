/**
 * Rolls out the browser image of a new operator release in batches, as for archive pods. Only the image change is
 * delayed. The rest of the pod spec, such as the node id, belongs to the archive.
 */
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState, ObservedStatefulSet } from "../observed.ts";
import { hasBrowser } from "../resources/browser.ts";
import { type ChangeStage, type FleetRollout, servesWithItsImage } from "./fleet-rollout.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: Pick<ObservedState, "browser">;
}

/**
 * @param image - the image of this release
 * @returns the image that the browser pod should run now. A failing pod gets the new image immediately.
 */
export function browserImageNow(rollout: FleetRollout, { node, observed }: Archive, image: string): string {
  const set = observed.browser?.statefulSet;
  if (set === undefined || set.image === image || set.readyReplicas === 0 || !hasBrowser(node)) return image;
  const { namespace, name } = node;
  return rollout.begin({ namespace, name, image }) ? image : set.image;
}

/** @returns undefined if no browser pod should run, or it is left unchanged */
export function browserStage({ node, observed }: Archive, image: string): ChangeStage | undefined {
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
