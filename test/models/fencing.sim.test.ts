/**
 * The operator's decisions and the node's lease together: two members never may write at once, and writes resume.
 *
 * @module-tag gate
 */
import { setTimeout as delay } from "node:timers/promises";
import { ANNOTATIONS } from "@archivestream/crds";
import { expect, test } from "vitest";
import { randomFrom, testSeed } from "../testkit/seeded-random.ts";
import { Cluster } from "./fencing/cluster.ts";
import { ALL_FAULTS, type Fault, startFault } from "./fencing/faults.ts";
import type { Defect } from "./fencing/kubelet.ts";
import { API_SERVER, GUARDS, type Guard } from "./fencing/operator.ts";
import { reasonForPause } from "./fencing/safeguards.ts";

const SEEDS = 200;
const LONGEST_FAULT_MS = 150_000;
/** Long enough for a failover that has to wait for a new leader, and then for another. */
const JUDGED_AFTER_MS = 315_000;
/** The longest failover after its delay. One may begin at any time, because a failing primary can serve for a moment. */
const FAILOVER_MS = 75_000;

async function settled(seed: number, delayMs: number, without?: Guard): Promise<Cluster> {
  const random = randomFrom(seed);
  const cluster = new Cluster({ replicas: 2 + (seed % 2), failover: { delay: `${delayMs}ms` } }, random, without);
  await delay(10_000 + 10_000 * random());
  expect(cluster.record.fencing).toMatchObject({ successor: 1, acknowledgedBy: "pod-1" });
  return cluster;
}

async function within(limitMs: number, isMet: () => boolean): Promise<boolean> {
  for (const endMs = Date.now() + limitMs; !isMet() && Date.now() < endMs;) await delay(1_000);
  return isMet();
}

async function recovery(cluster: Cluster): Promise<boolean> {
  return (await resumption(cluster)) && (await within(600_000, () => cluster.isRolledOut)) && resumption(cluster);
}

function resumption(cluster: Cluster): Promise<boolean> {
  return within(180_000, () => {
    const { state, ordinal, fencing, unmerged } = cluster.record;
    const isSettled = state === "Active" && fencing?.acknowledgedBy !== undefined && unmerged === undefined;
    return isSettled && cluster.writers.includes(`alpha-${ordinal}`);
  });
}

async function throughFaults(seed: number, faults = ALL_FAULTS, without?: Guard) {
  using cluster = await settled(seed, seed % 3 === 0 ? 20_000 : 1, without);
  const { random } = cluster;
  for (let count = 0; count < 4; count += 1) {
    startFault(cluster, faults[Math.floor(random() * faults.length)] as Fault, LONGEST_FAULT_MS * Math.sqrt(random()));
    await delay(100_000 * random() ** 2);
  }
  await delay(LONGEST_FAULT_MS);
  const hasResumed = await recovery(cluster);
  return { conflict: cluster.conflict, hasResumed, record: cluster.record };
}

test("under random faults, two members never may write at once, and writes resume", {
  tags: "system",
  timeout: 600_000,
}, async () => {
  const first = testSeed();
  let failovers = 0;
  for (let seed = first; seed < first + SEEDS; seed += 1) {
    const { record, ...outcome } = await throughFaults(seed);
    expect(outcome, `seed ${seed}: ${JSON.stringify(record)}`).toEqual({ conflict: undefined, hasResumed: true });
    if (record.cause === "Failover") failovers += 1;
  }
  expect(failovers).toBeGreaterThan(SEEDS / 4);
});

test("under each pair of lasting faults, writes resume unless a safeguard applies and the status names it", {
  tags: "system",
  timeout: 600_000,
}, async () => {
  const pairs = ALL_FAULTS.flatMap((one, at) => ALL_FAULTS.slice(at).map((other) => [one, other] as const));
  const first = testSeed();
  for (let seed = first; seed < first + Math.max(SEEDS, pairs.length); seed += 1) {
    const delayMs = seed % 3 === 0 ? 1 : 20_000;
    using cluster = await settled(seed, delayMs);
    const pair = pairs[seed % pairs.length] ?? [];
    const faults = cluster.random() < 0.5 ? pair : pair.toReversed();
    const judgedMs = Date.now() + JUDGED_AFTER_MS;
    const endMs = judgedMs + delayMs + FAILOVER_MS + 5_000;
    for (const fault of faults) {
      startFault(cluster, fault, endMs - Date.now());
      await delay(60_000 * cluster.random() ** 2);
    }
    const state = () =>
      `seed ${seed}, ${faults.join(" and ")}: ${JSON.stringify([cluster.record, cluster.objects.promoted])}`;
    await delay(judgedMs - Date.now());
    const isFine = () => cluster.writers.length > 0 || reasonForPause(cluster) !== undefined;
    expect.soft(await within(delayMs + FAILOVER_MS, isFine), state()).toBe(true);
    await delay(endMs - Date.now());
    expect
      .soft({ hasResumed: await recovery(cluster), conflict: cluster.conflict }, state())
      .toEqual({ hasResumed: true });
  }
});

/** The faults that each guard is there for. Drawing from all would take many more seeds. */
const THREATS: Record<Guard, readonly Fault[]> = {
  "the wait": ["isolation", "partition", "brokenLinks"],
  "the proof of leadership": ["partition"],
  "the read of a new leader": ["staleNewLeader"],
  "the acknowledgement": ["isolationDuringChoice"],
  "the deletion of a pod that has not acknowledged": ["unreachablePodWithoutFencing"],
  "the copy on the claims": ["lostAnnotation", "isolation"],
};

test.each(GUARDS)("without %s, two members may write at once", { timeout: 600_000 }, async (guard) => {
  let conflict: string | undefined;
  for (let seed = 1; seed <= 5 * SEEDS && conflict === undefined; seed += 1) {
    ({ conflict } = await throughFaults(seed, THREATS[guard], guard));
  }
  expect(conflict).toBeDefined();
});

test.each<[string, (cluster: Cluster) => unknown]>([
  ["alone", () => {}],
  ["with the leader", (cluster) => cluster.powerOff(cluster.lease.holder)],
  ["and its pod is deleted", (cluster) => cluster.deletePod("alpha-0")],
  ["and is tainted", (cluster) => cluster.clock.after(60_000, () => cluster.replacePod("alpha-0"))],
  ["before a change with a wrong image", (cluster) => cluster.clock.after(16_000, () => cluster.change("lacksImage"))],
  [
    "during a planned promotion",
    (cluster) => cluster.annotate(ANNOTATIONS.promote, `${cluster.members.at(-1)?.name}@0`),
  ],
])("the successor writes within the delay and 75 s when the primary's machine dies %s", async (_case, also) => {
  for (const [seed, delayMs] of [1, 1, 30_000, 30_000, 90_000, 90_000].entries()) {
    using cluster = await settled(seed, delayMs);
    const diedMs = Date.now();
    cluster.powerOff("alpha-0");
    also(cluster);
    await within(delayMs + 75_000, () => cluster.writers.length > 0);
    expect(cluster.writers).toEqual(["alpha-1"]);
    expect(Date.now() - diedMs).toBeGreaterThan(delayMs);
  }
});

test.each([API_SERVER, "alpha-1"])("five minutes without %s pause no write", async (host) => {
  using cluster = await settled(0, 1);
  cluster.powerOff(host);
  expect(await within(300_000, () => cluster.writers.length === 0)).toBe(false);
});

test("writes pause without both the operator and the successor, and resume with the operator", async () => {
  using cluster = await settled(0, 1);
  for (const host of [API_SERVER, "alpha-1"]) cluster.powerOff(host);
  await delay(45_000);
  expect(cluster.writers).toEqual([]);
  cluster.network.off.delete(API_SERVER);
  await delay(5_000);
  expect(cluster.writers).toEqual(["alpha-0"]);
});

/** @returns the longest time without a writer, until the condition is met */
async function longestPauseMs(cluster: Cluster, isOver: () => boolean): Promise<number> {
  let [longestMs, wroteMs] = [0, Date.now()];
  for (const endMs = Date.now() + 600_000; !isOver() && Date.now() < endMs;) {
    await delay(500);
    if (cluster.writers.length > 0) wroteMs = Date.now();
    longestMs = Math.max(longestMs, Date.now() - wroteMs);
  }
  return longestMs;
}

test.each<Defect>(["lacksImage", "crashes"])(
  "a change after which a pod %s pauses no write, wherever the primary is, and its revert heals the archive",
  async (defect) => {
    for (let seed = 0; seed < 6; seed += 1) {
      using cluster = await settled(seed, 20_000);
      cluster.annotate(ANNOTATIONS.promote, `alpha-${seed % cluster.members.length}@0`);
      await delay(60_000);
      const revert = cluster.change(defect);
      expect(await longestPauseMs(cluster, () => false), `seed ${seed}`).toBe(0);
      revert();
      expect(await longestPauseMs(cluster, () => cluster.isRolledOut), `seed ${seed}`).toBe(0);
      expect(cluster.isRolledOut).toBe(true);
    }
  },
);

test("each good change reaches all pods with one switchover, and then nothing is written", async () => {
  for (const seed of [0, 1]) {
    using cluster = await settled(seed, 120_000);
    for (const term of [1, 2, 3]) {
      cluster.change();
      expect(await longestPauseMs(cluster, () => cluster.isRolledOut)).toBeLessThan(10_000);
      expect([cluster.isRolledOut, cluster.record]).toMatchObject([true, { term, isSwitchover: true }]);
    }
    await delay(120_000);
    const { objects } = cluster;
    expect(objects.set.strategy).toEqual({ type: "RollingUpdate", partition: 0 });
    await delay(600_000);
    expect(cluster.objects).toBe(objects);
  }
});

test("Kubernetes carries out a restart with switchovers, wherever the primary is", async () => {
  for (let seed = 0; seed < 6; seed += 1) {
    using cluster = await settled(seed, 120_000);
    cluster.annotate(ANNOTATIONS.promote, `alpha-${seed % cluster.members.length}@0`);
    await delay(60_000);
    cluster.restart();
    const { set } = cluster.objects;
    expect(await longestPauseMs(cluster, () => cluster.isRolledOut), `seed ${seed}`).toBeLessThan(10_000);
    expect([cluster.isRolledOut, cluster.record]).toMatchObject([true, { isSwitchover: true }]);
    expect(cluster.objects.set).toBe(set);
  }
});

test("a primary that is told to stop hands its role over, although its pod is not deleted", async () => {
  using cluster = await settled(1, 120_000);
  cluster.tellToStop("alpha-0");
  expect(await longestPauseMs(cluster, () => false)).toBeLessThan(10_000);
  expect(cluster.record).toMatchObject({ term: 1, isSwitchover: true });
});

function afflict(cluster: Cluster, defect: Defect, pod = "alpha-0"): void {
  cluster.defects.add({ defect, affects: ({ name }) => name === pod });
}

test.each<[string, (cluster: Cluster) => unknown]>([
  ["keeps crashing", (cluster) => afflict(cluster, "crashes")],
  [
    "gets a new pod during the delay, which waits for its disk",
    (cluster) => {
      cluster.powerOff("alpha-0");
      afflict(cluster, "waitsForDisk");
      cluster.clock.after(80_000, () => {
        cluster.replacePod("alpha-0");
        cluster.network.off.delete("alpha-0");
      });
    },
  ],
  [
    "is dead, and the annotation is lost at every step",
    (cluster) => {
      cluster.powerOff("alpha-0");
      cluster.clock.every(3_000, () => cluster.annotate(ANNOTATIONS.primary, undefined));
    },
  ],
])("the successor writes within the delay and 75 s when the primary %s", async (_case, fail) => {
  using cluster = await settled(1, 90_000);
  const failedMs = Date.now();
  fail(cluster);
  expect(await within(165_000, () => cluster.writers.includes("alpha-1"))).toBe(true);
  expect(Date.now() - failedMs).toBeGreaterThan(90_000);
  expect(cluster.conflict).toBeUndefined();
});

test("a failover waits for the first start, also under a new leader, and not for the second", async () => {
  using cluster = await settled(1, 20_000);
  afflict(cluster, "opensSlowly");
  cluster.kill("alpha-0");
  await delay(100_000);
  cluster.kill(cluster.lease.holder);
  await delay(200_000);
  expect([cluster.record.state, reasonForPause(cluster)]).toEqual(["Active", "PrimaryStarting"]);
  cluster.kill("alpha-0");
  expect(await within(60_000, () => cluster.writers.includes("alpha-1"))).toBe(true);
});

test("after two failovers for crashes, the role stays until a person moves it", async () => {
  using cluster = await settled(1, 20_000);
  for (const term of [0, 1, 2]) {
    expect(cluster.record).toMatchObject({ term, state: "Active" });
    cluster.defects.clear();
    await recovery(cluster);
    afflict(cluster, "crashes", `alpha-${cluster.record.ordinal}`);
    await delay(200_000);
  }
  await delay(3_600_000);
  expect([cluster.record.term, reasonForPause(cluster)]).toEqual([2, "RepeatedCrashes"]);
  cluster.annotate(ANNOTATIONS.promote, `alpha-${cluster.record.fencing?.successor}@2`);
  await delay(60_000);
  expect(cluster.writers).toHaveLength(1);
  expect(cluster.record.crashFailovers).toBeUndefined();
});

test("the time in which all pods were stopped does not count", async () => {
  using cluster = await settled(0, 90_000);
  for (const pod of ["alpha-0", "alpha-1"]) cluster.powerOff(pod);
  await delay(600_000);
  cluster.network.off.delete("alpha-1");
  await delay(80_000);
  expect(cluster.objects.promoted?.reason).toBe("FailoverPending");
  expect(await within(75_000, () => cluster.writers.includes("alpha-1"))).toBe(true);
});

test("a restart of the only replica interrupts the delay, and does not begin it again", async () => {
  using cluster = await settled(0, 300_000);
  cluster.powerOff("alpha-0");
  await delay(250_000);
  cluster.deletePod("alpha-1");
  expect(await within(50_000 + 75_000, () => cluster.writers.includes("alpha-1"))).toBe(true);
});

test("a switchover whose pods both become unavailable names the successor that is missing", async () => {
  using cluster = await settled(0, 20_000);
  cluster.powerOff("alpha-1");
  afflict(cluster, "waitsForDisk");
  cluster.deletePod("alpha-0");
  await delay(200_000);
  expect([cluster.record.isSwitchover, reasonForPause(cluster)]).toEqual([true, "WaitingForReplica"]);
});

test("a restart of the successor changes neither the record nor the document", async () => {
  using cluster = await settled(1, 1);
  const { archive, document } = cluster.objects;
  cluster.deletePod("alpha-1");
  await delay(300_000);
  expect(cluster.objects.archive).toBe(archive);
  expect(cluster.objects.document).toBe(document);
});

test("a successor that dies during the wait is not promoted, and the returning primary gets its role back", async () => {
  using cluster = await settled(1, 1);
  cluster.powerOff("alpha-0");
  await within(60_000, () => cluster.record.state === "Released");
  await delay(30_000);
  cluster.powerOff("alpha-1");
  await delay(120_000);
  expect(cluster.record).toMatchObject({ term: 0, fencing: { isRevoked: true } });
  cluster.network.off.delete("alpha-0");
  await delay(30_000);
  expect(cluster.writers).toEqual(["alpha-0"]);
});
