/** When an apply is sent, given changes by other programs and a cache that lags. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { createApply } from "./apply.ts";
import type { KubeClient } from "./client.ts";
import { NO_KUBE_METRICS } from "./metrics.ts";
import type { KubeObject } from "./objects.ts";

type Deployment = KubeObject & { readonly spec: { readonly replicas: number; readonly paused: boolean } };

const resource = { group: "apps", version: "v1", kind: "Deployment", plural: "deployments", namespaced: true };
const WANTED: Deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "n", name: "d" },
  spec: { replicas: 1, paused: true },
};

test("a field that is left to another program hides no change of another field", async () => {
  let live: KubeObject | undefined;
  let version = 0;
  const store = (object: KubeObject) => {
    version += 1;
    live = { ...object, metadata: { ...object.metadata, resourceVersion: String(version) } };
    return live;
  };
  const apply = createApply({
    client: { patch: async (_target: unknown, body: KubeObject) => store(body) } as unknown as KubeClient,
    clock: createFakeClock(),
    metrics: NO_KUBE_METRICS,
    resourceOf: () => resource,
    cached: () => ({ object: live, metadataOnly: false }),
    drifted: (_object, field) => field === "spec.replicas",
  });
  const outcome = async (spec?: Deployment["spec"]) => {
    if (live !== undefined && spec !== undefined) store({ ...live, spec } as Deployment);
    return (await apply(WANTED, { fieldManager: "us" }, new AbortController().signal)).outcome;
  };
  expect(await outcome()).toBe("changed");
  expect(await outcome()).toBe("noop");
  expect(await outcome({ replicas: 3, paused: true })).toBe("left");
  expect(await outcome({ replicas: 3, paused: false })).toBe("changed");
  expect(live).toMatchObject({ spec: WANTED.spec });
});

test("a reverted document is written although a lagging cache still shows its earlier version", async () => {
  const stored: KubeObject[] = [];
  const apply = createApply({
    client: {
      patch: async (_target: unknown, body: KubeObject) => {
        const metadata = { ...body.metadata, resourceVersion: String(stored.length + 1) };
        stored.push({ ...body, metadata });
        return stored.at(-1);
      },
    } as unknown as KubeClient,
    clock: createFakeClock(),
    metrics: NO_KUBE_METRICS,
    resourceOf: () => resource,
    cached: () => ({ object: stored[0], metadataOnly: false }),
  });
  const outcome = async (replicas: number) => {
    const object = { ...WANTED, spec: { ...WANTED.spec, replicas } };
    return (await apply(object, { fieldManager: "us" }, new AbortController().signal)).outcome;
  };
  expect([await outcome(1), await outcome(2), await outcome(2), await outcome(1)]).toEqual([
    "changed",
    "changed",
    "noop",
    "changed",
  ]);
});
