/**
 * Events of an ArchiveNode report each change once, even while the cache still has the previous status.
 *
 * @module-tag system
 */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { NO_KUBE_METRICS } from "@archivestream/kube-runtime/client/metrics.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { createStatusWriter } from "@archivestream/kube-runtime/client/status.ts";
import { createEventRecorder, EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { transitionNotes } from "../../operator/src/controllers/archive-node/status/transitions.ts";
import { createAnnouncedStatus } from "../../operator/src/wiring/status-writer.ts";
import type { ApiServer } from "../testkit/api-server/api-server-handle.ts";
import { type ProxiedNamespace, proxiedNamespace } from "../testkit/api-server/proxied-namespace.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";
import { newNode } from "../testkit/operator/operator-installation.ts";

let server: ApiServer;

beforeAll(async () => {
  server = await sharedApiServer();
});

interface StoredEvent extends KubeObject {
  readonly note: string;
  readonly series?: { readonly count: number };
}

function announcing({ client, namespace, past, signal }: ProxiedNamespace) {
  const clock = systemClock;
  const recorder = { client, clock, log: SILENT, controller: "archivestream.io/operator", instance: "operator-0" };
  const writer = { client, clock, metrics: NO_KUBE_METRICS, resource: RESOURCES.ArchiveNode, fieldManager: "status" };
  return {
    write: createAnnouncedStatus({
      write: createStatusWriter({ ...writer, minIntervalMs: 0 }),
      announce: createEventRecorder(recorder),
      clock,
      notes: transitionNotes,
    }),
    told: async () => {
      const { items } = await past.list<StoredEvent>(EVENTS, { namespace }, signal);
      return items.map(({ note, series }) => (series === undefined ? note : `${note} (${series.count} times)`)).sort();
    },
  };
}

function ready(status: "True" | "False", message: string): ArchiveNodeStatus {
  const reason = status === "True" ? "Ready" : "NotAvailable";
  const lastTransitionTime = "2026-11-24T00:00:00Z";
  return {
    version: { current: "1.0.0" },
    conditions: [{ type: "Ready", status, reason, message, lastTransitionTime, observedGeneration: 1 }],
  };
}

test("a status is announced when it was written, and not again while the cache lags", async () => {
  await using world = await proxiedNamespace(server);
  const { past, namespace, signal } = world;
  const cached = await past.create(
    RESOURCES.ArchiveNode,
    newNode(namespace, "alpha") as ArchiveNode & KubeObject,
    signal,
  );
  const { write, told } = announcing(world);
  for (let look = 0; look < 3; look++) await write(cached, ready("True", "all is well"), signal);
  expect(await told()).toEqual(["Ready: all is well"]);
  await write(cached, ready("True", "all is very well"), signal);
  expect(await told()).toEqual(["Ready: all is well"]);
  for (let look = 0; look < 3; look++) await write(cached, ready("False", "0 of 1 pods ready"), signal);
  expect(await told()).toEqual(["Ready: 0 of 1 pods ready", "Ready: all is well"]);
});
