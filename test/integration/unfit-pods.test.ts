/**
 * Pods that cannot receive restrictions are stopped: those of a release that is too old, and those without a settings document.
 *
 * @module-tag system
 */
import { randomInt } from "node:crypto";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { releasedProgram } from "../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, RELEASES } from "../../tools/cluster/releases.mjs";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { startRealPod } from "../testkit/operator/real-pod.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const POLL = { timeout: WAIT.deadlineMs };
const NAMESPACE = freshName("unfit");
const REPOSITORY = "example.test/archive-node";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

const setOf = (name: string) => world.get<StatefulSetObject>("StatefulSet", name);
const uidOf = async (pod: string) => (await world.get("Pod", pod))?.metadata.uid;
const configOf = async (name: string) =>
  (await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", `${name}-config`))?.data["config.json"];

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
  operator.standIn.oldImages.add(`${REPOSITORY}:old`);
});
afterAll(() => cleanUp.disposeAsync());

test("a pinned archive that is too old is stopped, stays so in a new operator process, and starts with another image", async () => {
  await world.create("pinned", { image: { tag: "old" }, replicas: 2 });
  await world.reason("pinned", "Stalled", "ReleaseTooOld");
  expect((await world.condition("pinned", "Ready"))?.message).toContain(`image ${REPOSITORY}:old is too old`);
  await expect.poll(() => Promise.all(["pinned-0", "pinned-1"].map(uidOf)), POLL).toEqual([undefined, undefined]);
  await world.reason("pinned", "Available", "PodsNotCreated");
  const writes = await world.quiet();
  await operator.restart();
  expect(await world.quiet()).toBe(writes);
  expect((await setOf("pinned"))?.spec.replicas).toBe(0);

  await world.edit("ArchiveNode", "pinned", { spec: { image: { tag: "new" } } });
  await world.ready("pinned");
  expect((await setOf("pinned"))?.status?.readyReplicas).toBe(2);
});

test("a silent pod is never too old", async () => {
  operator.standIn.unreachable.add(`${NAMESPACE}/pinned-1`);
  await operator.restart();
  await world.reason("pinned", "TrustSynced", "PodsUnreachable");
  expect((await setOf("pinned"))?.spec.replicas).toBe(2);
  operator.standIn.unreachable.clear();
});

test("pods that take their entries from the file end before it loses them, even with OnDelete", async () => {
  const collections = [{ name: "news", access: "Private" }] as const;
  await world.create("filed", { collections, updateStrategy: { type: "OnDelete" } });
  await world.ready("filed");
  await world.edit("ArchiveNode", "filed", { spec: { suspend: true } });
  await world.until("filed", "Suspended", "True");
  // What the operator of the last release leaves: a template with the document, and a pod from before it.
  const { template } = (await setOf("filed"))?.spec ?? {};
  const withoutSettings = JSON.parse(JSON.stringify(template), (_key, value: unknown) =>
    Array.isArray(value) ? value.filter((one: { name?: string }) => one.name !== "settings") : value,
  ) as object;
  const withEntries = JSON.stringify({ ...JSON.parse((await configOf("filed")) ?? ""), collections });
  await world.edit("ConfigMap", "filed-config", { data: { "config.json": withEntries } });
  await world.edit("StatefulSet", "filed", { spec: { template: withoutSettings } });
  await waitUntil("the template", async () => (await setOf("filed"))?.status?.updatedReplicas !== 1, WAIT);
  const first = await uidOf("filed-0");
  await world.remove("Pod", "filed-0");
  await waitUntil("another pod", async () => ![undefined, first].includes(await uidOf("filed-0")), WAIT);
  await world.edit("StatefulSet", "filed", { spec: { template } });
  const unfit = await uidOf("filed-0");

  await world.edit("Pod", "filed-0", { metadata: { finalizers: ["example.test/terminating"] } });
  await world.edit("ArchiveNode", "filed", { spec: { suspend: null } });
  await waitUntil("it to stop", async () => (await world.get("Pod", "filed-0"))?.metadata.deletionTimestamp, WAIT);
  await world.quiet();
  expect(await configOf("filed")).toBe(withEntries);
  await world.edit("Pod", "filed-0", { metadata: { finalizers: null } });
  await waitUntil("a new pod", async () => ![undefined, unfit].includes(await uidOf("filed-0")), WAIT);
  await world.ready("filed");
  expect(operator.standIn.settingsOf(`${NAMESPACE}/filed-0`)?.entries.collections).toMatchObject(collections);
  expect(await configOf("filed")).not.toContain("news");
});

describe("with the released programs", { tags: "full" }, () => {
  async function runPod(archive: string, commit: string, readsEntriesFromFile = false) {
    const pod = `${archive}-0`;
    const program = await releasedProgram(commit);
    operator.standIn.held.add(`${NAMESPACE}/${pod}`);
    await world.create(archive, { image: { tag: commit }, collections: [{ name: "news", access: "Public" }] });
    const addresses = { [pod]: `127.${randomInt(1, 255)}.${randomInt(1, 255)}.1` };
    const { path: folder } = cleanUp.use(await tempDir("unfit"));
    const { adminPort } = operator;
    return startRealPod(world, { archive, pod, addresses, folder, adminPort, program, readsEntriesFromFile });
  }

  test("the last release is accepted, and gets restrictions", async () => {
    await using node = await runPod("last", LAST_RELEASE);
    await using client = nodeClient(node.url, { ca: node.caPem, servername: "last" });
    const shown = async () => JSON.stringify((await client.call("/api/v1/collections")).json);
    await world.reason("last", "TrustSynced", "Synced");
    expect(await shown()).toContain("news");
    await world.edit("ArchiveNode", "last", { spec: { collections: [{ name: "news", access: "Private" }] } });
    await expect.poll(shown, POLL).not.toContain("news");
  });

  test("without the settings document, it shows no collection", async () => {
    await using node = await runPod("bare", LAST_RELEASE, true);
    await using client = nodeClient(node.url, { ca: node.caPem, servername: "bare" });
    expect((await client.call("/api/v1/collections")).json).toMatchObject({ collections: [] });
  });

  test("the release before it is refused", async () => {
    await using _node = await runPod("before", RELEASES.at(-2) ?? "");
    await world.reason("before", "Stalled", "ReleaseTooOld");
    expect((await setOf("before"))?.spec.replicas).toBe(0);
  });
});

test("an archive without a pin gets the operator's image although the rollout is paused", async () => {
  await operator.restart({ nodeVersion: "previous" });
  await world.create("unpinned", { replicas: 2 });
  await world.ready("unpinned");
  operator.standIn.oldImages.add(`${REPOSITORY}:previous`);
  await operator.restart({ nodeVersion: "next", upgrade: { waves: [], waitingMs: 0, isPaused: true } });
  await expect.poll(async () => (await world.node("unpinned"))?.status?.version?.current, POLL).toBe("next");
  await world.ready("unpinned");
});
