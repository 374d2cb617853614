/**
 * Takes archives whose files are in a bucket through a drain and the failure of a machine. In addition to the checks of
 * `machines.test.ts`, the bucket must have every acknowledged file with its hash, and none that was taken down. One archive
 * has its full text only in OpenSearch, and its searches may be partial only if they say so. Outages are only reported.
 *
 * @module-tag system
 * @module-tag full
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { drain, freeze, kill } from "../../tools/cluster/faults.mjs";
import { createVolumes } from "../../tools/cluster/machines.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import type { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import { givenCluster, kubectl } from "../testkit/cluster/e2e-cluster.ts";
import { startOpenSearchInCluster } from "../testkit/cluster/opensearch-in-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { hasSucceeded, isWrite, searchesIn } from "../testkit/machines/client-log.ts";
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
import { hasOpenSearch } from "../testkit/servers/opensearch-server.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** Shorter than a confirmation, so that only fencing keeps two primaries apart. */
const FAILOVER_DELAY = "10s";
const STOCK_PAGES = 5_000;
const POLL = { timeout: PATIENCE.deadlineMs, interval: PATIENCE.everyMs };
const PLUGIN = join(import.meta.dirname, "../../kubectl/src/main.ts");
const DATA = ["--data", "/var/lib/archive-node"];
const UPLOAD = `const [, url, token] = process.argv;
const headers = { authorization: "Bearer " + token, "content-type": "application/warc" };
const response = await fetch(url, { method: "POST", headers, body: Buffer.from(fs.readFileSync(0, "utf8"), "base64") });
if (!response.ok) throw new Error(await response.text());`;

/** The check installs the server, which the gate must not wait for. */
const canSearch = process.env["ARCHIVE_TEST_FULL"] === "1" && (await hasOpenSearch(2));
const cleanUp = new AsyncDisposableStack();
let cluster: MachineCluster;
let bucket: Awaited<ReturnType<typeof startBucketInCluster>>;
let archives: MachineArchives;
let name: string;

const withBucket = () => ({
  storage: { objectStore: { endpoint: bucket.endpoint, bucket: bucket.name, credentialsRef: { name: "bucket" } } },
  failover: { promotableReplica: true },
});

async function create(archive: string, kind: ArchiveKind): Promise<void> {
  await kubectl(cluster, ["-n", NAMESPACE, "delete", "archivenodes", "--all", "--cascade=foreground", "--timeout=5m"]);
  name = archive;
  archives = new MachineArchives(cluster, { [name]: kind });
  await archives.create(FAILOVER_DELAY);
}

/** @returns the primary's machine. The successor and the operator are on the other one */
async function arrange(): Promise<string> {
  const [first, second] = cluster.workers;
  await archives.arrange(second);
  expect(await archives.untilSuccessor(name)).toBe(`${name}-1`);
  return first;
}

/** @returns those of the files whose objects are missing, or have other bytes */
async function absentFromBucket(files: readonly string[]): Promise<readonly string[]> {
  const found = await bucket.hashes(`warcs/${await archives.field(`archivenode/${name}`, "{.status.nodeID}")}/`, files);
  return files.filter((hash) => found.get(hash) !== hash);
}

async function judged(scenario: string, events: (client: ClientPod) => Promise<void>) {
  const requests = await judge(archives, `${name}-${scenario}`, events);
  const acknowledged = requests.filter(hasSucceeded).flatMap(({ sha256 }) => sha256 ?? []);
  expect(acknowledged).not.toEqual([]);
  await expect.poll(() => absentFromBucket(acknowledged), POLL).toEqual([]);
  await expect.poll(() => archives.field(`archivenode/${name}`, "{.status.primary.unmerged}"), POLL).toBe("");
  process.stdout.write(`The bucket has all ${acknowledged.length} acknowledged files with their hashes\n`);
  return requests;
}

/** Uploads a file that the client does not know, and returns its hash once the bucket has it. */
async function storeFile(title: string): Promise<string> {
  const { bytes, sha256: hash } = sampleFile({ name: title, pages: 1 });
  const token = atob(await archives.field(`secret/${name}-access`, "{.data.token}"));
  const url = `http://${name}.${NAMESPACE}.svc.cluster.local:8080/api/v1/collections/default/warcs`;
  const command = ["-n", NAMESPACE, "exec", "-i", "client", "--", "node", "-e", UPLOAD, "--", url, token];
  await kubectl(cluster, command, bytes.toString("base64"));
  await expect.poll(() => absentFromBucket([hash]), POLL).toEqual([]);
  return hash;
}

async function drainPrimary(client: ClientPod, machine: string): Promise<void> {
  await drain(cluster, machine);
  await untilSecondPodsWrite(client, [name]);
  await archives.kubectl("wait", `archivenode/${name}`, "--for=condition=Promoted", "--timeout=3m");
  expect(await conditionReason("Promoted")).toBe("Switchover");
}

const conditionReason = (type: string) =>
  archives.field(`archivenode/${name}`, `{.status.conditions[?(@.type=="${type}")].reason}`);

describe.skipIf(givenCluster())("files in a bucket", () => {
  beforeAll(async () => {
    cluster = await machineCluster();
    // Loading this module builds the S3 server.
    const { startBucketInCluster } = await import("../testkit/cluster/bucket-in-cluster.ts");
    bucket = cleanUp.use(await startBucketInCluster(cluster, cluster.name));
    // As a bucket claim of Rook writes it.
    const stringData = { AWS_ACCESS_KEY_ID: bucket.key, AWS_SECRET_ACCESS_KEY: bucket.secret };
    await applyObjects(cluster, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace: NAMESPACE, name: "bucket" },
      stringData,
    });
  });
  afterAll(() => cleanUp.disposeAsync());

  describe("beside a cache replica", () => {
    beforeAll(() => create("files", { pods: ["files-0", "files-1", "files-reader-0"], ...withBucket() }));

    test("drain: the second pod takes over, and no read fails", async () => {
      const machine = await arrange();
      const requests = await judged("drain", (client) => drainPrimary(client, machine));
      expect(failedAtServices(requests).filter((one) => !isWrite(one))).toEqual([]);
    });

    test.each([
      ["kill", kill],
      ["freeze", freeze],
    ])(
      "%s: a file that is taken down while the former primary is away stays out of the bucket",
      async (scenario, fail) => {
        const machine = await arrange();
        const takenDown: string[] = [];
        await judged(scenario, async (client) => {
          takenDown.push(await storeFile(scenario));
          await fail(cluster, machine);
          await untilSecondPodsWrite(client, [name]);
          await archives.kubectl(
            "exec",
            `${name}-1`,
            "--",
            "archive-node",
            "withdraw",
            ...takenDown,
            "--erase",
            "--collection",
            "default",
            ...DATA,
          );
          await expect.poll(() => absentFromBucket(takenDown), POLL).toEqual(takenDown);
        });
        expect(await absentFromBucket(takenDown)).toEqual(takenDown);
      },
    );
  });

  describe("changes of an archive that began with replicas on volumes", () => {
    beforeAll(async () => {
      await create("life", { pods: ["life-0", "life-1"] });
      await createVolumes(cluster, [{ namespace: NAMESPACE, name: "cache-life-reader-0" }]);
    });

    /** Waits until exactly these pods run with the change. */
    async function change(spec: object, pods: readonly string[]): Promise<void> {
      await archives.kubectl("patch", "archivenode/life", "--type=merge", "-p", JSON.stringify({ spec }));
      const generation = await archives.field("archivenode/life", "{.metadata.generation}");
      const state = async () => [
        await archives.field("archivenode/life", "{.status.observedGeneration}"),
        await conditionReason("Ready"),
        await conditionReason("Reconciling"),
        await archives.field("pods", "{.items[*].metadata.name}"),
      ];
      await expect.poll(state, POLL).toEqual([generation, "Ready", "", ["client", ...pods].join(" ")]);
    }

    test("add: the bucket arrives with a switchover, and no read fails", async () => {
      await arrange();
      const requests = await judged("add", () => change(withBucket(), ["life-0", "life-1"]));
      expect(await archives.primaryOf("life")).toBe("life-1");
      expect(failedAtServices(requests).filter((one) => !isWrite(one))).toEqual([]);
    });

    test("off-and-on: the role returns to the first pod, and the second catches up from its old volume", async () => {
      await judged("off-and-on", async (client) => {
        await change({ failover: { promotableReplica: false } }, ["life-0", "life-reader-0"]);
        expect(await archives.primaryOf("life")).toBe("life-0");
        await client.untilServed(["life"]);
        await change({ failover: { promotableReplica: true } }, ["life-0", "life-1"]);
      });
    });

    test("rebuild: both volumes get new indexes", async () => {
      const plugin = [PLUGIN, "rebuild", "life", "--yes", "-n", NAMESPACE];
      await judged("rebuild", async () => {
        const printed = await output(process.execPath, plugin, { env: cluster.env });
        for (const pod of ["life-0", "life-1"]) expect(printed).toContain(`data-${pod}: rebuilt`);
      });
    });
  });

  describe.runIf(canSearch)("with OpenSearch", () => {
    beforeAll(async () => {
      const { endpoint } = cleanUp.use(await startOpenSearchInCluster(cluster, cluster.name));
      const index = { openSearch: { enabled: true, endpoints: [endpoint], embeddedIndex: "Delete" } };
      await create("search", { pods: ["search-0", "search-1"], index, stock: STOCK_PAGES, ...withBucket() });
    });

    /** Waits until the primary has an index of its own, and a search has found every page since then. */
    async function untilSearchable(client: ClientPod): Promise<void> {
      await expect.poll(() => conditionReason("IndexMigrated"), POLL).toBe("EmbeddedIndexDeleted");
      const sinceMs = Date.now();
      const areComplete = async () => {
        const last = searchesIn(await client.log())
          .filter(({ sentMs }) => sentMs > sinceMs)
          .slice(-10);
        return last.length === 10 && last.every(({ outcome }) => outcome === "complete");
      };
      await waitUntil("ten complete searches", areComplete, PATIENCE);
    }

    const searchesWith = async (client: ClientPod, ...outcomes: readonly string[]) =>
      searchesIn(await client.log()).filter(({ outcome }) => outcomes.includes(outcome));

    test("drain: no search is partial", async () => {
      const machine = await arrange();
      await judged("drain", async (client) => {
        await untilSearchable(client);
        await drainPrimary(client, machine);
        await untilSearchable(client);
        expect(await searchesWith(client, "partial", "silent")).toEqual([]);
      });
    });

    test("kill: searches that lack pages say so, until the new primary has filled its index", async () => {
      const machine = await arrange();
      await judged("kill", async (client) => {
        await untilSearchable(client);
        await kill(cluster, machine);
        await untilSecondPodsWrite(client, [name]);
        await untilSearchable(client);
        expect(await searchesWith(client, "silent")).toEqual([]);
      });
    });
  });
});
