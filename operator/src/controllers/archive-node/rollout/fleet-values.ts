/**
 * The operator's settings that are rolled out, and the record of those that one archive has. An archive is rendered from
 * its record, so that an edit of its spec brings no new image or default with it. Pure.
 */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { canonicalJson } from "@archivestream/node/contract";
import { inheritedNames, type LiveDefaults } from "../defaults.ts";
import { effectiveImage, type OperatorSettings } from "../effective.ts";
import type { ObservedStatefulSet } from "../observed.ts";

type Spec = ArchiveNode["spec"];
type RolloutStatus = NonNullable<ArchiveNodeStatus["rollout"]>;
type Image = Pick<OperatorSettings, "nodeRepository" | "nodeVersion" | "nodeDigest">;

export interface FleetValues
  extends Image,
    Pick<OperatorSettings, "nodePullPolicy" | "nodePullSecrets" | "browserImage" | "podUser"> {
  readonly defaults: LiveDefaults;
  /** Digest of what else decides the pod template. That cannot be rendered as it was, so the pods are left alone. */
  readonly template: string;
}

export interface RolloutRecord {
  readonly values: FleetValues;
  readonly verification?: RolloutStatus["verification"] | undefined;
  readonly previous?: RolloutStatus["previous"] | undefined;
}

export interface StatefulSets {
  readonly archive: ObservedStatefulSet | undefined;
  readonly browser: ObservedStatefulSet | undefined;
}

export function fleetValuesOf(settings: OperatorSettings): FleetValues {
  const { nodeRepository, nodeVersion, nodeDigest, nodePullPolicy, nodePullSecrets, browserImage, podUser } = settings;
  const { storage: _storage, ...defaults } = settings.defaults ?? {};
  const template = documentDigest({ release: settings.release, outgoing: settings.outgoing });
  const image = { nodeRepository, nodeVersion, nodeDigest };
  return { ...image, nodePullPolicy, nodePullSecrets, browserImage, podUser, defaults, template };
}

/**
 * The record according to the cluster. The StatefulSet corrects a status that was not written, or was restored.
 *
 * @param since - RFC 3339: now
 */
export function storedRecord(
  { status }: ArchiveNode,
  { archive: set, browser }: StatefulSets,
  target: FleetValues,
  since: string,
): RolloutRecord {
  const { values: text, verification, previous } = status?.rollout ?? {};
  const record = text === undefined ? undefined : { values: parsedValues(text, target), verification, previous };
  if (set === undefined) return record ?? { values: target };
  if (set.valuesHash === documentDigest(target) && text !== canonicalJson(target)) {
    const before = record ?? ofEarlierRelease(status, target);
    return before === undefined ? { values: target } : adopted(before, target, since);
  }
  // Earlier releases remove the annotation, and keep a status that they do not know.
  if (record !== undefined && (set.valuesHash !== undefined || isUnfinished(record))) return record;
  return { values: runningValues(set, browser, target) };
}

/** Its status has conditions, but no record. */
function ofEarlierRelease(status: ArchiveNodeStatus | undefined, target: FleetValues): RolloutRecord | undefined {
  return status?.conditions && { values: { ...target, template: "" } };
}

function runningValues(set: ObservedStatefulSet, browser: StatefulSets["browser"], target: FleetValues): FleetValues {
  const browserImage = browser?.image ?? target.browserImage;
  // Earlier releases had no defaults. An archive that has lost its status must not lose its backups or its login too.
  const defaults = set.valuesHash === undefined ? {} : target.defaults;
  return { ...target, ...imageOf(set.image), browserImage, defaults, template: "" };
}

function parsedValues(text: string, target: FleetValues): FleetValues {
  try {
    return { ...target, nodeDigest: undefined, ...(JSON.parse(text) as Partial<FleetValues>) };
  } catch {
    return target;
  }
}

function imageOf(reference: string): Partial<Image> {
  const [, nodeRepository, tag, nodeDigest] = /^(.+?)(?::([^:/@]+))?(?:@(.+))?$/.exec(reference) ?? [];
  return nodeRepository === undefined ? {} : { nodeRepository, nodeDigest, ...(tag && { nodeVersion: tag }) };
}

function isUnfinished({ verification }: Pick<RolloutRecord, "verification">): boolean {
  return verification !== undefined && verification.state !== "Passed";
}

/**
 * An archive gets the new image before its turn if it was pinned to that image and the pin is removed, or if its own
 * image is refused.
 */
export function withEarlyImage(record: RolloutRecord, spec: Spec, sets: StatefulSets, target: FleetValues) {
  const { image } = effectiveImage({}, target);
  const own = effectiveImage(spec, record.values).image;
  if (own === image || (sets.archive?.image !== image && sets.archive?.refusedImage !== own)) return record;
  const { nodeRepository, nodeVersion, nodeDigest } = target;
  return { ...record, values: { ...record.values, nodeRepository, nodeVersion, nodeDigest } };
}

/** @param since - RFC 3339: the start of its verification; undefined if it has none */
export function adopted(record: RolloutRecord, target: FleetValues, since: string | undefined): RolloutRecord {
  const verification = since === undefined ? undefined : ({ state: "Updating", since } as const);
  if (record.previous?.digest === identify(target, record.values).digest) return { values: target, verification };
  // Values that never passed are nothing to return to.
  const kept = isUnfinished(record) || isReturn(record, target) ? record.previous : undefined;
  return { values: target, verification, previous: kept ?? identify(record.values, target) };
}

/** Whether the chart has gone back to the values that the archive had before, or to that image without new defaults. */
export function isReturn({ values, previous }: RolloutRecord, target: FleetValues): boolean {
  const { digest, image } = identify(target, values);
  if (previous?.digest === digest) return true;
  const isImageBack = previous?.image === image && effectiveImage({}, values).image !== image;
  return isImageBack && canonicalJson(values.defaults) === canonicalJson(target.defaults);
}

/** The template counts only if nothing else differs from `other`, so that values can go back without the operator. */
function identify(values: FleetValues, other: FleetValues): NonNullable<RolloutStatus["previous"]> {
  const digest = documentDigest({ ...values, template: "" });
  const isAlike = digest === documentDigest({ ...other, template: "" });
  return { digest: isAlike ? documentDigest(values) : digest, image: effectiveImage({}, values).image };
}

/** What an archive uses of the values. Archives that use the same thing have the same text for it. */
export function usedParts(spec: Spec, values: FleetValues, hasBrowser: boolean): readonly string[] {
  const { template, nodePullPolicy, nodePullSecrets, podUser, browserImage, defaults } = values;
  return [
    `pods ${template} ${nodePullPolicy} ${nodePullSecrets.join()} ${podUser}`,
    `image ${effectiveImage(spec, values).image}`,
    ...(hasBrowser ? [`browserImage ${browserImage}`] : []),
    ...inheritedNames(spec).map(
      (name) => `${name} ${defaults[name] === undefined ? "none" : documentDigest(defaults[name])}`,
    ),
  ];
}
