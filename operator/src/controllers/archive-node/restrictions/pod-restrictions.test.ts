import type { ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedStatefulSet } from "../observed.ts";
import { nodeConfig } from "../resources/node-config.ts";
import { podRestrictions, RESTRICTIONS_CHANGED } from "./pod-restrictions.ts";
import { restrictionsDigest } from "./restricted-config.ts";

const PRIVATE: ArchiveNodeSpec = { collections: [{ name: "news", access: "Private" }] };
const PUBLIC: ArchiveNodeSpec = { collections: [{ name: "news", access: "Public" }] };
const digestOf = (spec: ArchiveNodeSpec) =>
  restrictionsDigest(nodeConfig(effectiveNode(archiveNode({ spec }), SETTINGS)));
const [ofPrivate, ofPublic] = [digestOf(PRIVATE), digestOf(PUBLIC)];
const ROLLING = { updateRevision: "2" };
const UPGRADING = { ...ROLLING, mountsSettings: true };

test.each<[string, ArchiveNodeSpec, Partial<ObservedStatefulSet>, boolean, boolean?]>([
  ["a new restriction", PRIVATE, { restrictionsDigest: ofPublic }, true],
  ["the same restriction", PRIVATE, { restrictionsDigest: ofPrivate }, false],
  ["the end of all restrictions", PUBLIC, { restrictionsDigest: ofPrivate }, false],
  ["its rollout", PRIVATE, { ...ROLLING, restrictionsDigest: ofPrivate, podRestrictions: RESTRICTIONS_CHANGED }, true],
  ["the end of that", PRIVATE, { restrictionsDigest: ofPrivate, podRestrictions: RESTRICTIONS_CHANGED }, false],
  ["pods with a settings document", PRIVATE, UPGRADING, false],
  ["an upgrade from released pods", PRIVATE, { ...UPGRADING, podRestrictions: ofPrivate }, false],
  ["a restriction during that upgrade", PRIVATE, { ...UPGRADING, podRestrictions: ofPublic }, true],
  ["a StatefulSet of an early release", PRIVATE, {}, false],
  ["an edit beside such a StatefulSet", PRIVATE, {}, true, true],
])("whether pods lack a restriction after %s", (_what, spec, set, expected, isEdited) => {
  const created = archiveNode({ spec });
  const metadata = { ...created.metadata, generation: isEdited ? 2 : 1 };
  const object = { ...created, metadata, status: { observedGeneration: 1 } };
  const observed = { ...RUNNING, statefulSet: { ...(RUNNING.statefulSet as ObservedStatefulSet), ...set } };
  const record = podRestrictions({ object, node: effectiveNode(object, SETTINGS), observed });
  expect(record === RESTRICTIONS_CHANGED).toBe(expected);
});
