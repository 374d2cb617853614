/** The last status always reaches the server, whichever earlier version the cache shows. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import type { KubeClient } from "./client.ts";
import { NO_KUBE_METRICS } from "./metrics.ts";
import type { KubeObject } from "./objects.ts";
import { createStatusWriter } from "./status.ts";

type Stored = KubeObject & { readonly status?: object };

const RESOURCE = { group: "", version: "v1", kind: "Pod", plural: "pods", namespaced: true };
const ready = (status: string) => ({ conditions: [{ type: "Ready", status }] });

function setUp() {
  const metadata = { namespace: "archives", name: "alpha", uid: "u" };
  const stored = (version: number, status: object): Stored => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, resourceVersion: String(version) },
    status,
  });
  const server = { versions: [stored(0, ready("Unknown"))], losesResponses: false };
  const patch = async (_target: unknown, { status = {} }: Stored) => {
    server.versions.push(stored(server.versions.length, status));
    if (server.losesResponses) throw new Error("timed out");
    return server.versions.at(-1);
  };
  const write = createStatusWriter<Stored, object>({
    client: { patch } as unknown as KubeClient,
    clock: createFakeClock(),
    metrics: NO_KUBE_METRICS,
    resource: RESOURCE,
    fieldManager: "test",
  });
  const report = async (status: string, { cached }: { readonly cached: number }) =>
    (await write(server.versions[cached]!, ready(status), new AbortController().signal)).outcome;
  return { server, report };
}

test("a status that returns is written although the cache still shows its first write", async () => {
  const { server, report } = setUp();
  await report("True", { cached: 0 });
  await report("False", { cached: 0 });
  expect(await report("True", { cached: 1 })).toBe("written");
  expect(server.versions.at(-1)?.status).toEqual(ready("True"));
  expect(await report("True", { cached: 3 })).toBe("unchanged");
});

test("a status that returns is written after a write whose response was lost", async () => {
  const { server, report } = setUp();
  await report("True", { cached: 0 });
  server.losesResponses = true;
  await expect(report("False", { cached: 1 })).rejects.toThrow("timed out");
  server.losesResponses = false;
  expect(await report("True", { cached: 1 })).toBe("written");
  expect(await report("True", { cached: 3 })).toBe("unchanged");
});
