/** Adds the ArchiveCollections of an archive to the valid entries of its spec. Pure. */
import {
  CLOSED_RULES,
  type CollectionConfig,
  DEFAULT_COLLECTION,
  type SettingsDocument,
} from "@archivestream/node/contract";
import type { CollectionDecision, CollectionRefusal } from "../../../model/collection-delivery.ts";
import { collectionNameOf, matchesName } from "../../../model/collections.ts";
import type { EffectiveNode } from "../effective.ts";
import type { PeerIds } from "../settings/collections.ts";
import { type AdmissionInput, type Admitted, admit, TOO_LARGE } from "./admission.ts";
import { type DeclaredObject, rememberedIn } from "./declared.ts";
import { objectEntry, stricterEntry } from "./entry.ts";
import { Paths } from "./paths.ts";
import { type ObjectSites, objectSites } from "./sites.ts";
import { ObjectSources } from "./sources.ts";

export interface ObjectsInput extends Pick<AdmissionInput, "mirrors" | "wantedMirrors"> {
  /** The oldest first. Undefined while they cannot be read. */
  readonly objects: readonly DeclaredObject[] | undefined;
  readonly peerIds: PeerIds;
}

export function withObjects(
  wanted: EffectiveNode,
  input: ObjectsInput,
  previous: SettingsDocument | undefined,
): EffectiveNode {
  const { collectionObjects: before = [], hadDefaultObject } = rememberedIn(previous);
  const hadDefault = hadDefaultObject ?? before.some((one) => collectionNameOf(one) === DEFAULT_COLLECTION.name);
  const withoutDefault = hadDefault && wanted.spec.collections === undefined;
  const objects = input.objects ?? before;
  if (objects.length === 0 && !withoutDefault) return wanted;
  const node = withoutDefault ? { ...wanted, collections: [] } : wanted;
  const { admitted, refused } = admit(node, { ...input, objects, before });
  const { entries, sources, outcomes } = combine(node, admitted, input.peerIds, previous);
  const decisions = decisionsOf(node, refused, outcomes, entries);
  // Without the generation, so that an edit without effect issues no document.
  const collectionObjects = outcomes.map(({ object: { metadata, spec } }) => ({
    metadata: { name: metadata.name, uid: metadata.uid },
    spec,
  }));
  const remembered = {
    ...(collectionObjects.length > 0 && { collectionObjects }),
    ...(withoutDefault && { hadDefaultObject: true as const }),
  };
  const sites = outcomes.flatMap((one) => one.sites?.notes ?? []);
  const siteCare = outcomes.flatMap((one) => one.sites?.care ?? []);
  const names = outcomes.flatMap(({ name, isFirst }) => (isFirst ? name : []));
  return {
    ...node,
    collections: [...entries.values()],
    objects: { remembered, names, sources, decisions, sites, siteCare },
  };
}

function decisionsOf(
  node: EffectiveNode,
  refused: ReadonlyMap<DeclaredObject, CollectionRefusal>,
  outcomes: readonly Outcome[],
  entries: ReadonlyMap<string, CollectionConfig>,
): ReadonlyMap<string, CollectionDecision> {
  const decisions = new Map<string, CollectionDecision>();
  for (const [{ metadata }, refusal] of refused)
    decisions.set(metadata.uid, {
      generation: metadata.generation ?? 0,
      isApplied: false,
      refusals: [refusal],
      rivals: [],
    });
  const byName = Map.groupBy(outcomes, ({ name }) => name);
  for (const { object, name, refusals } of outcomes) {
    const { uid, generation = 0 } = object.metadata;
    const others = (byName.get(name) ?? []).filter((one) => one.object.metadata.uid !== uid);
    const rivals = [
      ...(node.collections.some((one) => one.name === name) ? [`spec.collections of ArchiveNode ${node.name}`] : []),
      ...others.map((one) => `ArchiveCollection ${one.object.metadata.name}`),
    ];
    decisions.set(uid, { generation, isApplied: true, refusals, rivals, quotaBytes: entries.get(name)?.quota });
  }
  return decisions;
}

interface Outcome extends Admitted {
  /** A later declaration of a collection only restricts it. */
  readonly isFirst: boolean;
  readonly sites?: ObjectSites;
  readonly refusals: readonly CollectionRefusal[];
}

function combine(node: EffectiveNode, admitted: readonly Admitted[], peerIds: PeerIds, previous?: SettingsDocument) {
  const lastEntries = (previous?.entries.collections ?? []) as readonly CollectionConfig[];
  const before = new Map(lastEntries.map((one) => [one.name, one]));
  const converted = admitted.map((one) => ({ ...one, ...objectEntry(one, { node, peerIds, before }) }));
  const entries = new Map(node.collections.map((one) => [one.name, one]));
  const paths = new Paths(
    node.collections,
    converted.map(({ entry }) => entry),
    before,
  );
  const sources = new ObjectSources(node, admitted, rememberedIn(previous).collectionObjects ?? []);
  const outcomes = converted.map(({ entry, ...one }): Outcome => {
    const first = entries.get(one.name);
    const refusals = [...(one.isTooLarge ? [TOO_LARGE] : []), ...one.refusals];
    const { sources: _written, ...spec } = one.object.spec;
    if (first !== undefined) {
      entries.set(one.name, stricterEntry(first, entry));
      return { ...one, object: { ...one.object, spec }, isFirst: false, refusals };
    }
    const [ofPaths, ofSources] = [paths.claim(entry), sources.add(one)];
    entries.set(one.name, ofPaths.entry);
    const object = { ...one.object, spec: { ...spec, sources: ofSources.sources } };
    const sites = objectSites(node, one.name, object);
    refusals.push(...ofPaths.refusals, ...ofSources.refusals, ...sites.refusals);
    return { ...one, object, sites, isFirst: true, refusals };
  });
  return { entries, sources: sources.entries, outcomes };
}

/** For when neither the objects nor the previous document can be read: an object may restrict any of these items. */
export function withUnknownObjects(
  node: EffectiveNode,
  { objects }: Pick<ObjectsInput, "objects">,
  previous: SettingsDocument | undefined,
): EffectiveNode {
  if ((objects ?? previous) !== undefined) return node;
  const collections = node.collections.map((one) =>
    matchesName(node.spec.allowInCollections?.names, one.name)
      ? stricterEntry(one, { ...one, ...CLOSED_RULES, networks: [] })
      : one,
  );
  return { ...node, collections };
}
