import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { inheritedNames } from "../defaults.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { missingClaims, withoutSourcesOn } from "../references/source-claims.ts";
import { nodeConfig } from "./node-config.ts";
import { podTemplate } from "./pod-template.ts";

const volume = { claimName: "share" };
const folder = "/var/lib/archive-folders/share";
const spec = { storage: { filesVolume: volume }, backup: { volume }, restoreFrom: { volume, ifPresent: true } };
const config = { objectStore: { folder }, backup: { destination: { folder } }, restoreFrom: { folder } };
const claimsOf = (node: EffectiveNode) =>
  podTemplate(node, "").spec.volumes.filter((one) => "persistentVolumeClaim" in one);

test("one claim for files, backups, a restore and a source is one volume, which only the source cannot write", () => {
  const ingest = [{ name: "old", collection: "default", volume: { ...volume, path: "old" } }];
  const node = effectiveNode(archiveNode({ spec: { ...spec, ingest, replicas: 3 } }), SETTINGS);
  expect(nodeConfig(node)).toMatchObject(config);
  expect(claimsOf(node)).toEqual([{ name: "claim-0", persistentVolumeClaim: volume }]);
  expect(podTemplate(node, "").spec.containers[0]?.volumeMounts).toEqual(
    expect.arrayContaining([
      { name: "claim-0", mountPath: folder },
      { name: "claim-0", mountPath: "/etc/archive-node/volumes/share", readOnly: true },
    ]),
  );
  expect([node.replicas, node.readers]).toEqual([1, 2]);
  expect(inheritedNames(node.spec)).not.toContain("backup");
});

test("a claim that is only restored from is read-only", () => {
  const restoreFrom = { volume: { ...volume, archive: "A".repeat(64) } };
  const node = effectiveNode(archiveNode({ spec: { restoreFrom } }), SETTINGS);
  expect(nodeConfig(node).restoreFrom).toEqual({ folder, archive: "a".repeat(64) });
  expect(claimsOf(node)).toEqual([{ name: "folder-0", persistentVolumeClaim: { ...volume, readOnly: true } }]);
});

test("a missing claim is not mounted but stays configured, and one that is being deleted stays mounted", async () => {
  const object = archiveNode({ spec });
  const { signal } = new AbortController();
  const missing = await missingClaims(object, async () => undefined, signal);
  const node = withoutSourcesOn(missing, effectiveNode(object, SETTINGS));
  expect(claimsOf(node)).toEqual([]);
  expect(nodeConfig(node)).toMatchObject(config);
  const deleted = { ...object, metadata: { ...object.metadata, deletionTimestamp: "2026-12-20T02:30:00Z" } };
  expect(await missingClaims(object, async () => deleted, signal)).toEqual([]);
});
