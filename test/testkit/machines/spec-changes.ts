/** Changes that replace an archive's pods: two mistakes in its spec, each with its revert, an upgrade, and a restart. */
import { expect } from "vitest";
import { runOnMachine } from "../../../tools/cluster/machines.mjs";
import { waitUntil } from "../wait-until.ts";
import { type MachineArchives, PATIENCE } from "./machine-archives.ts";

const MISTAKES = {
  image: { spec: { tag: "no-such-tag" }, symptom: /ErrImageNeverPull/ },
  resources: { spec: { limits: { memory: "24Mi" }, requests: { memory: "24Mi" } }, symptom: /OOMKilled|CrashLoop/ },
};

const patch = (archives: MachineArchives, name: string, spec: object) =>
  archives.kubectl("patch", `archivenode/${name}`, "--type=merge", "-p", JSON.stringify({ spec }));

/** Waits until every pod is ready, and has the spec that the operator wants. */
async function untilRolledOut(archives: MachineArchives, name: string): Promise<void> {
  const isDone = async () => {
    const generations = await archives.field(
      `archivenode/${name}`,
      "{.metadata.generation} {.status.observedGeneration}",
    );
    const wanted = await archives.field(`statefulset/${name}`, "{.status.updateRevision}");
    const pods = archives
      .podsOf(name)
      .map((pod) => archives.field(`pod/${pod}`, "{.metadata.labels.controller-revision-hash}"));
    return new Set(generations.split(" ")).size === 1 && (await Promise.all(pods)).every((one) => one === wanted);
  };
  await waitUntil(`the rollout of ${name}`, isDone, PATIENCE);
  await archives.untilReady();
}

/** The mistake must stop at a replica, and the status must name that pod. The revert needs no other step. */
export async function mistakeAndRevert(
  archives: MachineArchives,
  name: string,
  field: keyof typeof MISTAKES,
): Promise<void> {
  const { spec, symptom } = MISTAKES[field];
  const primary = await archives.primaryOf(name);
  const processOfPrimary = () =>
    archives.field(`pod/${primary}`, "{.metadata.uid} {.status.containerStatuses[0].restartCount}");
  const before = await processOfPrimary();
  const former = JSON.parse((await archives.field(`archivenode/${name}`, `{.spec.${field}}`)) || "null") as unknown;
  await patch(archives, name, { [field]: spec });
  const failing = async () => {
    for (const pod of archives.podsOf(name))
      if (symptom.test(await archives.field(`pod/${pod}`, "{.status.containerStatuses}").catch(() => ""))) return pod;
    return undefined;
  };
  const pod = await waitUntil(`a pod of ${name} to fail`, failing, PATIENCE);
  const messages = () =>
    archives.field(
      `archivenode/${name}`,
      '{.status.conditions[?(@.type=="Reconciling")].message}{.status.conditions[?(@.type=="Stalled")].message}',
    );
  await expect.poll(messages, { timeout: 60_000, interval: PATIENCE.everyMs }).toContain(pod);
  await patch(archives, name, { [field]: former });
  await untilRolledOut(archives, name);
  expect([await archives.primaryOf(name), await processOfPrimary()]).toEqual([primary, before]);
}

/** To the same program under another tag. */
export async function upgrade(archives: MachineArchives, name: string, tag: string): Promise<void> {
  const { cluster } = archives;
  const { repository, tag: present } = cluster.images.node;
  for (const worker of cluster.workers)
    await runOnMachine(cluster, worker, [
      `ctr -n k8s.io images tag --force ${repository}:${present} ${repository}:${tag}`,
    ]);
  await patch(archives, name, { image: { tag } });
  await untilRolledOut(archives, name);
}

/** As a script does it. When `kubectl rollout status` returns, every pod must be new and ready. */
export async function restart(archives: MachineArchives, name: string): Promise<void> {
  const path =
    '{range .items[*]}{.metadata.uid}={.metadata.deletionTimestamp}{.status.conditions[?(@.type=="Ready")].status} {end}';
  const states = async () =>
    (await archives.kubectl("get", "pods", ...archives.podsOf(name), "-o", `jsonpath=${path}`)).trim().split(" ");
  const before = await states();
  await archives.kubectl("rollout", "restart", `statefulset/${name}`);
  await archives.kubectl("rollout", "status", `statefulset/${name}`, "--timeout=7m");
  const replaced = (await states()).filter((state) => state.endsWith("=True") && !before.includes(state));
  expect(replaced).toHaveLength(archives.podsOf(name).length);
}
