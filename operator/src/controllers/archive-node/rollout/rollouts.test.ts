import type { ArchiveNode, ArchiveNodeSpec } from "@archivestream/crds";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NOW, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { fleetValuesOf } from "./fleet-values.ts";
import { Rollouts } from "./rollouts.ts";

type Context = ConstructorParameters<typeof Rollouts>[0];

/** An archive that has passed its verification of these values. */
function passed(name: string, nodeVersion: string, spec: ArchiveNodeSpec): ArchiveNode {
  const values = JSON.stringify(fleetValuesOf({ ...SETTINGS, nodeVersion }));
  const verification = { state: "Passed", since: "2026-11-24T00:00:00Z" } as const;
  const object = archiveNode({ spec, status: { rollout: { state: "Current", values, verification } } });
  return { ...object, metadata: { ...object.metadata, name, uid: name } };
}

/** @returns the release that a hibernated archive has after the chart's became 2, and the other one had these specs */
async function releaseAfter(...specs: readonly ArchiveNodeSpec[]): Promise<string> {
  const caches = { archiveNodes: { list: () => [] }, statefulSets: { get: () => undefined } };
  const context = { caches, isOurs: () => true, now: () => NOW, ownNodesChanged: new Topic() } as unknown as Context;
  const rollouts = new Rollouts(context, { ...SETTINGS, nodeVersion: "2" }, { missingSecrets: async () => [] });
  const { signal } = new AbortController();
  for (const spec of specs) await rollouts.begin(passed("other", "2", spec), signal);
  return (await rollouts.begin(passed("asleep", "1", { replicas: 0 }), signal)).settings.nodeVersion;
}

test("an archive proves the image of its verification, and none that an edit brings later", async () => {
  expect(await releaseAfter({}, { replicas: 2 })).toBe("2");
  expect(await releaseAfter({ version: "1" }, { version: "2" })).toBe("1");
  expect(await releaseAfter({ version: "1" }, {})).toBe("1");
});
