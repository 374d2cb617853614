/**
 * The manifest of the guide to autoscaling, with the HorizontalPodAutoscaler controller of kube-controller-manager.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { metricsApi, type PodUsage } from "../testkit/operator/metrics-api.ts";
import { dedicatedOperatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const GUIDE = new URL("../../docs/reference/autoscaling.md", import.meta.url);
const WAIT = { deadlineMs: 120_000 };
const NAME = "library";
const FLAGS = ["--controllers=horizontal-pod-autoscaler-controller", "--horizontal-pod-autoscaler-sync-period=1s"];

interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec: { readonly containers: readonly { readonly name: string }[] };
}

/** Applies the manifest without its stabilization windows. The pods share `load.milliCores` evenly. */
async function autoscaledArchive(stack: AsyncDisposableStack, hasBucket: boolean) {
  const world = stack.use(await dedicatedOperatorEnv({ namespace: "scaled", controllerManagerFlags: FLAGS, ...WAIT }));
  const { standIn } = await world.startOperator();
  const kubectl = (args: readonly string[], input = ""): Promise<string> =>
    output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, "-n", world.namespace, ...args], {
      input,
    });
  const apply = (text: string) => kubectl(["apply", "--server-side", "-f", "-"], text);
  const podsOf = async (selector = "") => {
    const path = `/api/v1/namespaces/${world.namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
    return (JSON.parse(await kubectl(["get", "--raw", path])) as { readonly items: readonly Pod[] }).items;
  };
  const load = { milliCores: 100 };
  const usageOf = async (selector: string): Promise<readonly PodUsage[]> => {
    const pods = await podsOf(selector);
    const usage = { cpu: `${Math.floor(load.milliCores / pods.length)}m` };
    return pods.map(({ metadata, spec }) => ({
      metadata,
      containers: spec.containers.map(({ name }) => ({ name, usage })),
    }));
  };
  const { manifests } = stack.use(await metricsApi(world.namespace, usageOf));
  await apply(JSON.stringify({ apiVersion: "v1", kind: "List", items: manifests }));
  const [, written = ""] = /```yaml\n(.*?)```/s.exec(await readFile(GUIDE, "utf8")) ?? [];
  const bucket = "  storage: { objectStore: { endpoint: 'https://s3.example.org', bucket: library } }\n";
  const manifest = written.replace(/(WindowSeconds:) \d+/g, "$1 0").replace("spec:\n", `$&${hasBucket ? bucket : ""}`);
  if (hasBucket) standIn.objectStore = { isWell: true };
  await apply(manifest);
  /** @returns the uid of each pod */
  const settledAt = async (count: number): Promise<Record<string, string>> => {
    const isSettled = async () => {
      const { spec, status } = (await world.node(NAME)) ?? {};
      return [spec?.replicas, status?.replicas, status?.readyReplicas].every((one) => one === count);
    };
    await waitUntil(`${count} pods`, isSettled, WAIT);
    return Object.fromEntries((await podsOf()).map(({ metadata }) => [metadata.name, metadata.uid]));
  };
  return { world, load, settledAt, applyAgain: () => apply(manifest) };
}

test("the autoscaler adds and removes replicas, restarts no pod, and a promoted primary hands over first", async () => {
  await using stack = new AsyncDisposableStack();
  const { world, load, settledAt, applyAgain } = await autoscaledArchive(stack, false);
  const first = await settledAt(2);
  load.milliCores = 2_000;
  expect(await settledAt(3)).toMatchObject(first);
  const generation = (await world.node(NAME))?.metadata.generation;
  await applyAgain();
  expect(await world.node(NAME)).toMatchObject({ metadata: { generation }, spec: { replicas: 3 } });

  await world.reason(NAME, "ReplicasSynced", "Synced");
  await world.edit("ArchiveNode", NAME, { metadata: { annotations: { "archivestream.io/promote": "library-2@0" } } });
  const primary = async () => (await world.node(NAME))?.status?.primary?.pod;
  await waitUntil("the promotion", async () => (await primary()) === "library-2", WAIT);
  load.milliCores = 100;
  expect(await settledAt(2)).toEqual(first);
  await world.reason(NAME, "Promoted", "ScaleDown");
  expect(Object.keys(first)).toContain(await primary());
}, 400_000);

test("with a bucket, it adds and removes readers", { tags: ["full"], timeout: 400_000 }, async () => {
  await using stack = new AsyncDisposableStack();
  const { load, settledAt } = await autoscaledArchive(stack, true);
  const first = await settledAt(2);
  load.milliCores = 2_000;
  expect(await settledAt(3)).toEqual({ ...first, "library-reader-1": expect.any(String) as unknown });
  load.milliCores = 100;
  expect(await settledAt(2)).toEqual(first);
});
