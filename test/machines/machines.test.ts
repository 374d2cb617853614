/**
 * Takes archives through maintenance and faults of a cluster with two workers, while a client uses them. The client's log
 * must show that no two pods accepted writes at once, and that no acknowledged write is lost. Outages are only reported.
 * Each scenario also runs alone: see docs/internals/test-clusters.md.
 *
 * @module-tag system
 */
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { drain, freeze, kill, partition, repair, stopControlPlane } from "../../tools/cluster/faults.mjs";
import { runOnMachine } from "../../tools/cluster/machines.mjs";
import { givenCluster } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { countWarnings, isWrite, type LoggedRequest } from "../testkit/machines/client-log.ts";
import type { ClientPod } from "../testkit/machines/client-pod.ts";
import {
  type ArchiveKind,
  MachineArchives,
  type MachineCluster,
  machineCluster,
  NAMESPACE,
  PATIENCE,
} from "../testkit/machines/machine-archives.ts";
import { failedAtServices, judge, untilSecondPodsWrite } from "../testkit/machines/scenario.ts";
import { mistakeAndRevert, restart, upgrade } from "../testkit/machines/spec-changes.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const KINDS = {
  solo: { pods: ["solo-0"] },
  duo: { pods: ["duo-0", "duo-1"] },
  trio: { pods: ["trio-0", "trio-1", "trio-2"], isLocal: true },
};
const WITH_FAILOVER = ["duo", "trio"];
/** Shorter than a confirmation, so that only fencing keeps two primaries apart. */
const FAILOVER_DELAY = "10s";
const CHANGES_MS = 45 * 60_000;
const CONTROL_PLANE_OUTAGE_MS = 5 * 60_000;

const cleanUp = new AsyncDisposableStack();
let cluster: MachineCluster;
let archives: MachineArchives;
let first: string;
let second: string;

async function archiveInBucket(): Promise<ArchiveKind> {
  // Loading this module builds the S3 server.
  const { startBucketInCluster } = await import("../testkit/cluster/bucket-in-cluster.ts");
  const { endpoint, name, key, secret } = cleanUp.use(await startBucketInCluster(cluster, cluster.name));
  const metadata = { namespace: NAMESPACE, name: "bucket" };
  const stringData = { "access-key-id": key, "secret-access-key": secret };
  await applyObjects(cluster, { apiVersion: "v1", kind: "Secret", metadata, stringData });
  const objectStore = { endpoint, bucket: name, credentialsRef: { name: metadata.name } };
  return { pods: ["bucket-0", "bucket-reader-0"], storage: { objectStore } };
}

const judged = (scenario: string, events: (client: ClientPod) => Promise<void>) => judge(archives, scenario, events);

const isUnconfirmed = ({ failure }: LoggedRequest) => failure === "503 primary-unconfirmed";

const operatorLease = (field: string) =>
  archives.kubectl("-n", OPERATOR_NAMESPACE, "get", `lease/${RELEASE}`, "-o", `jsonpath={.spec.${field}}`);

async function arrange(operatorMachine: string): Promise<void> {
  await archives.arrange(operatorMachine);
  for (const name of WITH_FAILOVER) expect(await archives.untilSuccessor(name)).toBe(`${name}-1`);
}

const untilFailedOver = (client: ClientPod) => untilSecondPodsWrite(client, WITH_FAILOVER);

describe.skipIf(givenCluster())("archives on several machines", () => {
  beforeAll(async () => {
    cluster = await machineCluster();
    [first, second] = cluster.workers;
    const isFull = process.env["ARCHIVE_TEST_FULL"] === "1";
    archives = new MachineArchives(cluster, isFull ? { ...KINDS, bucket: await archiveInBucket() } : KINDS);
    await archives.create(FAILOVER_DELAY);
  });
  afterAll(() => cleanUp.disposeAsync());

  test("drain: each worker in turn", async () => {
    const promotions: string[] = [];
    const requests = await judged("drain", async (client) => {
      for (const worker of cluster.workers) {
        await archives.untilReady();
        await drain(cluster, worker);
        // The local volume of the former primary cannot return yet.
        await client.untilServed(["trio"]);
        await archives.kubectl("wait", "archivenode/trio", "--for=condition=Promoted", "--timeout=3m");
        promotions.push(await archives.field("archivenode/trio", '{.status.conditions[?(@.type=="Promoted")].reason}'));
        await archives.kubectl("uncordon", worker);
      }
    });
    expect(promotions).toEqual(["Switchover", "Switchover"]);
    expect(failedAtServices(requests).filter((one) => !isWrite(one) && WITH_FAILOVER.includes(one.archive))).toEqual(
      [],
    );
  });

  test("eviction: a primary and its successor together", async () => {
    await archives.untilReady();
    const requests = await judged("eviction", async () => {
      const pods = [await archives.primaryOf("trio"), await archives.untilSuccessor("trio")];
      await archives.kubectl("wait", "pdb/trio", "--for=jsonpath={.status.disruptionsAllowed}=2", "--timeout=2m");
      await Promise.all(pods.map((pod) => archives.evict(pod)));
    });
    expect(failedAtServices(requests).filter((one) => !isWrite(one))).toEqual([]);
  });

  test("freeze: the primaries' machine stands still, and continues after the failover", { tags: "full" }, async () => {
    await arrange(second);
    await judged("freeze", async (client) => {
      await freeze(cluster, first);
      await untilFailedOver(client);
    });
  });

  test("partition: only the client still reaches the primaries", { tags: "full" }, async () => {
    await arrange(second);
    await judged("partition", async (client) => {
      await partition(cluster, first, [client.address]);
      await untilFailedOver(client);
      for (const kind of ["upload", "takedown"])
        await client.untilNext(`a refused ${kind}`, WITH_FAILOVER, (one) => one.kind === kind && isUnconfirmed(one));
    });
  });

  test("kill: the primaries' machine dies", { tags: "full" }, async () => {
    await arrange(second);
    await judged("kill", async (client) => {
      await kill(cluster, first);
      await untilFailedOver(client);
    });
  });

  test("changes: after a failover, mistakes and upgrades with the primary on each pod", {
    tags: "full",
    timeout: CHANGES_MS,
  }, async () => {
    await arrange(second);
    await judged("changes-failover", async (client) => {
      await kill(cluster, first);
      await untilFailedOver(client);
    });
    const healthy = await judged("changes-none", () => delay(20_000));
    expect(countWarnings(healthy)).toBe(0);
    const inEach = (change: (name: string) => Promise<void>) => Promise.all(WITH_FAILOVER.map(change));
    for (const [round, ordinal] of [1, 0, 2].entries()) {
      await inEach((name) => archives.promote(name, archives.podsOf(name)[ordinal] ?? `${name}-1`));
      await archives.untilReady();
      const mistakes = await judged(`changes-mistakes-${round}`, async () => {
        for (const field of ["image", "resources"] as const)
          await inEach((name) => mistakeAndRevert(archives, name, field));
      });
      expect(failedAtServices(mistakes)).toEqual([]);
      await judged(`changes-upgrade-${round}`, async () => {
        for (const name of WITH_FAILOVER) await upgrade(archives, name, `round-${round}`);
      });
    }
  });

  test("restart: kubectl follows its own rollout, with the primary on each pod", {
    tags: "full",
    timeout: CHANGES_MS,
  }, async () => {
    await arrange(second);
    for (const ordinal of [0, 1, 2]) {
      for (const name of WITH_FAILOVER) await archives.promote(name, archives.podsOf(name)[ordinal] ?? `${name}-1`);
      await archives.untilReady();
      await judged(`restart-${ordinal}`, async () => {
        for (const name of WITH_FAILOVER) await restart(archives, name);
      });
    }
  });

  test("crash-loop: the primaries are killed at every start", { tags: "full" }, async () => {
    await arrange(second);
    await judged("crash-loop", async (client) => {
      const filters = WITH_FAILOVER.map(
        (name) => `'labels."io.kubernetes.pod.name"==${name}-0,labels."io.kubernetes.container.name"==archive-node'`,
      );
      const killAll = `for id in $(ctr -n k8s.io containers ls -q ${filters.join(" ")}); do ctr -n k8s.io tasks kill -s KILL $id || true; done`;
      const hasFailedOver = untilFailedOver(client).then(() => true);
      do await runOnMachine(cluster, first, [killAll]);
      while (!(await Promise.race([hasFailedOver, delay(1_000, false)])));
    });
  });

  test("operator-and-primary: their machine dies", { tags: "full" }, async () => {
    await arrange(first);
    const leader = () => operatorLease("holderIdentity");
    await judged("operator-and-primary", async (client) => {
      const killedMs = Date.now();
      await kill(cluster, first);
      const former = await leader();
      await waitUntil("another operator pod to lead", async () => (await leader()) !== former, PATIENCE);
      process.stdout.write(`No operator for ${Math.round((Date.now() - killedMs) / 1_000)} s\n`);
      await untilFailedOver(client);
    });
  });

  test("operator-and-successor: writes pause until a person or an operator confirms", { tags: "full" }, async () => {
    await arrange(second);
    await judged("operator-and-successor", async (client) => {
      await archives.kubectl("cordon", first);
      await kill(cluster, second);
      await client.untilNext("a refused write", WITH_FAILOVER, isUnconfirmed);
      const confirm = ["archive-node", "primary", "confirm", "--data", "/var/lib/archive-node"];
      await archives.kubectl("exec", "duo-0", "--", ...confirm);
      await client.untilServed(["solo", "duo"]);
      await client.untilNext("a refused write", ["trio"], isUnconfirmed);
      await archives.kubectl("uncordon", first);
      await client.untilServed(["trio"]);
    });
  });

  test("control-plane: no request fails in five minutes without it", { tags: "full" }, async () => {
    await arrange(second);
    const requests = await judged("control-plane", async () => {
      await stopControlPlane(cluster);
      await delay(CONTROL_PLANE_OUTAGE_MS);
      await repair(cluster);
      // An operator that returns must not take the long silence for a failure of the primaries.
      const settledMs = Date.now() + 45_000;
      const hasLed = async () => Date.parse(await operatorLease("renewTime")) > settledMs;
      await waitUntil("an operator to lead again", hasLed, PATIENCE);
    });
    expect(failedAtServices(requests)).toEqual([]);
  });
});
