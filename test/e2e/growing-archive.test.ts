/**
 * An archive with a read replica moves its files to a bucket and its full text to OpenSearch, while a client keeps reading. The tests
 * build on each other, in order.
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { output } from "../../tools/scripts/command.mjs";
import { type SampleFile, sampleFile } from "../testkit/clients/uploads.ts";
import { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { startOpenSearchInCluster } from "../testkit/cluster/opensearch-in-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { type ClusterReader, readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import { hasOpenSearch } from "../testkit/servers/opensearch-server.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const PLUGIN = join(import.meta.dirname, "../../kubectl/src/main.ts");
const READERS = ["library-reader-0", "library-reader-1"];
const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };

const cluster = e2eCluster();
const name = kindName(cluster) ?? "";
const canSearch = await hasOpenSearch(2);
const archives = new DeliveredArchives(cluster);
const cleanUp = new AsyncDisposableStack();
const first = sampleFile({ name: "first", pages: 3 });
const second = sampleFile({ name: "second", pages: 1 });
let bucket: Awaited<ReturnType<typeof startBucketInCluster>>;
let client: ClusterReader;

const names = (kind: string) => archives.field(kind, "{.items[*].metadata.name}");
const reasonOf = (type: string) =>
  archives.field("archivenode/library", `{.status.conditions[?(@.type=="${type}")].reason}`);
const plugin = (command: string) =>
  output(process.execPath, [PLUGIN, command, "library", "-n", NAMESPACE], { env: cluster.env });

async function untilFound(pod: string, { word, urls }: SampleFile): Promise<void> {
  const isFound = async () =>
    (await archives.get(pod, `/api/v1/search?q=${word}&collapse=none&scope=local`)).includes(urls[0] ?? "");
  await waitUntil(`${pod} to find ${word}`, isFound, CLUSTER_WAIT);
}

async function metric(pod: string, series: string): Promise<number> {
  const text = await kubectl(cluster, [
    "get",
    "--raw",
    `/api/v1/namespaces/${NAMESPACE}/pods/${pod}:9090/proxy/metrics`,
  ]);
  const line = text.split("\n").find((one) => one.startsWith(`${series} `));
  return Number(line?.slice(series.length) ?? 0);
}

async function expectNoFailedRead(): Promise<void> {
  const { answered } = await client.soFar();
  await waitUntil("more reads", async () => (await client.soFar()).answered > answered, CLUSTER_WAIT);
  expect((await client.soFar()).failures).toEqual([]);
}

describe.runIf(name !== "" && S3_PROGRAM !== undefined)("an archive that keeps serving", () => {
  beforeAll(async () => {
    await provideRestrictedNamespace(cluster, NAMESPACE);
    await archives.applyArchive("library", { replicas: 2 });
    bucket = cleanUp.use(await startBucketInCluster(cluster, name));
    cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"])));
    await archives.ready("archivenode/library");
    await archives.upload("library", first);
    await archives.untilHeld("library-1", first);
    const image = await archives.field("pod/library-0", "{.spec.containers[0].image}");
    const url = `http://library-read.${NAMESPACE}.svc:8080/${COLLECTION}/2030id_/${first.urls[0]}`;
    client = await readInCluster(cluster, { namespace: NAMESPACE, image, url });
  });
  afterAll(() => cleanUp.disposeAsync());

  test("gets a bucket, and a reader with a cache volume replaces its read replica", async () => {
    const { endpoint, key, secret } = bucket;
    const stringData = { endpoint, bucket: bucket.name, "access-key-id": key, "secret-access-key": secret };
    const reference = { name: "bucket" };
    await applyObjects(cluster, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...reference, namespace: NAMESPACE },
      stringData,
    });
    await archives.patch("library", {
      storage: { objectStore: { endpoint, bucket: bucket.name, prefix: "files/", credentialsRef: reference } },
      readers: { cacheSize: "600Mi" },
      // Set now, because it would restart the pods once more.
      backup: { schedule: "0 0 1 1 *", destinationRef: reference },
    });

    await expect.poll(() => names("pods"), POLL).toBe("library-0 library-reader-0 reader");
    await archives.ready("archivenode/library");
    await expect.poll(() => reasonOf("ObjectStoreHealthy"), POLL).toBe("Storing");
    expect(await archives.field("pvc/cache-library-reader-0", "{.spec.resources.requests.storage}")).toBe("600Mi");
    await archives.untilHeld("library-reader-0", first);
    await expectNoFailedRead();
  });

  test("adds a reader without restarting a pod, and deletes its cache when it is removed", async () => {
    const containers = () =>
      archives.kubectl(
        "get",
        "pod",
        "library-0",
        "library-reader-0",
        "-o",
        "jsonpath={..containerStatuses[*].containerID}",
      );
    const before = await containers();
    await archives.patch("library", { replicas: 3 });
    await archives.upload("library", second);
    for (const pod of READERS) {
      for (const file of [first, second]) await archives.untilHeld(pod, file);
      await untilFound(pod, first);
    }

    await archives.patch("library", { replicas: 2 });
    await expect.poll(() => names("pvc"), POLL).toBe("cache-library-reader-0 data-library-0 data-library-1");
    expect(await containers()).toBe(before);
    await expectNoFailedRead();
  });

  test("lists the backup that kubectl archive has made", async () => {
    const [, time = "no time"] = /^backed up at (\S+)$/.exec(await plugin("backup")) ?? [];
    const nodeId = await archives.field("archivenode/library", "{.status.nodeID}");
    const rows = (await plugin("backups")).split("\n").map((line) => line.split(/ +/));
    expect(rows[0]).toEqual(["BACKUP", "ARCHIVE", "FILES", "NOTE"]);
    expect(rows).toContainEqual([time, nodeId, expect.stringMatching(/^[1-9]\d*$/), "default"]);
  });

  test.runIf(canSearch)(
    "moves its full text to OpenSearch, back, and there again, and serves all searches",
    async () => {
      await using server = await startOpenSearchInCluster(cluster, name);
      const image = await archives.field("pod/library-0", "{.spec.containers[0].image}");
      const url = `http://library-read.${NAMESPACE}.svc:8080/api/v1/search?q=${first.word}`;
      const searcher = await readInCluster(cluster, { namespace: NAMESPACE, image, url, name: "searcher" });
      const configure = async (openSearch: object) => {
        await archives.patch("library", { index: { openSearch: { endpoints: [server.endpoint], ...openSearch } } });
        await archives.ready("archivenode/library");
      };
      await configure({ enabled: true });
      await expect.poll(() => reasonOf("IndexMigrated"), POLL).toBe("EmbeddedIndexKept");
      await configure({ enabled: false });
      await expect.poll(() => reasonOf("IndexMigrated"), POLL).toBe("");

      await configure({ enabled: true, embeddedIndex: "Delete" });
      await expect.poll(() => reasonOf("IndexMigrated"), POLL).toBe("EmbeddedIndexDeleted");
      await expect.poll(() => reasonOf("OpenSearchHealthy"), POLL).toBe("Healthy");

      const third = sampleFile({ name: "third", pages: 1 });
      await archives.upload("library", third);
      for (const pod of ["library-0", "library-reader-0"]) {
        const usesOpenSearch = async () => {
          for (const file of [first, third]) await untilFound(pod, file);
          return (await metric(pod, 'archivestream_opensearch_searches_total{engine="opensearch"}')) > 0;
        };
        await waitUntil(`${pod} to search in OpenSearch`, usesOpenSearch, CLUSTER_WAIT);
      }
      const { count } = await server.call<{ count: number }>("GET", `/archive_${NAMESPACE}_library.search/_count`);
      expect(count).toBeGreaterThanOrEqual(first.urls.length + third.urls.length);
      await archives.ready("archivenode/library");
      await expectNoFailedRead();
      const searches = await searcher.soFar();
      expect([searches.answered > 0, searches.failures]).toEqual([true, []]);
    },
  );
});
