/**
 * Tracks whether outdated pods lack a restriction. That concerns pods which read their entries from the configuration
 * file when they start. They do not report their restrictions, so the StatefulSet has a record of them. Pure.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { nodeConfig } from "../resources/node-config.ts";
import { isSettled } from "../rollout/pod-order.ts";
import { hasRestrictions, restrictionsDigest } from "./restricted-config.ts";

/** The restrictions have changed since a pod started. The record keeps this value until all pods are replaced. */
export const RESTRICTIONS_CHANGED = "changed";

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns the digest of the restrictions of all such pods, or {@link RESTRICTIONS_CHANGED}; empty if there are none */
export function podRestrictions({ object, node, observed }: Archive): string {
  const { statefulSet: set } = observed;
  if (set === undefined) return "";
  const recorded = (isSettled(observed) ? undefined : set.podRestrictions) || undefined;
  if (recorded === undefined && set.mountsSettings === true) return "";
  const config = nodeConfig({ ...node, entriesIn: "file" });
  const wanted = restrictionsDigest(config);
  // Early releases stored no digest. Their pods have the restrictions of the spec, unless that was edited since.
  const isEdited = object.metadata.generation !== object.status?.observedGeneration;
  const held = recorded ?? set.restrictionsDigest ?? (isEdited ? RESTRICTIONS_CHANGED : wanted);
  if (held === wanted || !hasRestrictions(config)) return wanted;
  return RESTRICTIONS_CHANGED;
}
