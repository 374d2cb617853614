/**
 * One pass through what only a cluster can show: an upgrade, two archives that federate, a read replica, a restart, a
 * promotion, the guide to whitelists, and deletion.
 * This is the end-to-end test of `npm run test:system`, so it does independent steps concurrently. The tests build on each other, in order.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { helmArguments, OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import type { FederatedResponse } from "../../node/src/archive/archive.ts";
import { output } from "../../tools/scripts/command.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { CLUSTER_WAIT, COLLECTION, DeliveredArchives, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import {
  e2eCluster,
  helm,
  kubectl,
  provideRestrictedNamespace,
  reinstallOperator,
} from "../testkit/cluster/e2e-cluster.ts";
import { commandsBySection, runSections } from "../testkit/cluster/guide-in-cluster.ts";
import { type ClusterReader, readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import {
  canInstallReleased,
  installReleased,
  untilRunning,
  WITHOUT_BROWSER,
} from "../testkit/cluster/released-operator.ts";
import { freePort } from "../testkit/free-port.ts";
import { startWebsite } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const PODS = ["library-0", "library-1", "annex-0"];
const LIBRARY = { replicas: 2, deletion: { announce: "2m" } };
const PLUGIN = join(import.meta.dirname, "../../kubectl/src/main.ts");

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);
const copied = sampleFile({ name: "copied", pages: 2 });
const inOperatorNamespace = (...args: readonly string[]) => kubectl(cluster, ["-n", OPERATOR_NAMESPACE, ...args]);

/** Reads a page through the Service of all pods. */
const readPage = (name: string, image: string, page = copied.urls[0]) => {
  const url = `http://library-read.${NAMESPACE}.svc:8080/${COLLECTION}/2030id_/${page}`;
  return readInCluster(cluster, { namespace: NAMESPACE, image, url, name });
};

async function expectNoFailedRead(reader: ClusterReader): Promise<void> {
  const { answered } = await reader.soFar();
  await waitUntil("further reads", async () => (await reader.soFar()).answered > answered, CLUSTER_WAIT);
  expect((await reader.soFar()).failures).toEqual([]);
}

let reader: ClusterReader;

beforeAll(() => provideRestrictedNamespace(cluster, NAMESPACE));
afterAll(async () => {
  // Only then do other test files follow.
  if (process.env["ARCHIVE_TEST_FULL"]) await reinstallOperator(cluster);
});

test.runIf(canInstallReleased(cluster))(
  "an upgrade from the last release keeps files and identities, and no read fails meanwhile",
  async () => {
    const old = sampleFile({ name: "old", pages: 1 });
    const image = await installReleased(cluster);
    await provideRestrictedNamespace(cluster, NAMESPACE);
    await archives.applyPair(LIBRARY);
    for (const name of ["library", "annex"]) await archives.patch(name, WITHOUT_BROWSER);
    await archives.ready("archivenode/library", "archivenode/annex");
    await archives.upload("library", old);
    await archives.untilHeld("library-1", old);
    const nodeIDs = () => archives.field("archivenodes", "{.items[*].status.nodeID}");
    const identities = await nodeIDs();
    const during = await readPage("upgrade-reader", image, old.urls[0]);

    await helm(cluster, [...helmArguments(cluster.images), "--reuse-values"]);
    await untilRunning(archives, PODS, cluster.images?.node.tag);
    await Promise.all(PODS.map((pod) => archives.untilHeld(pod, old)));
    expect(await nodeIDs()).toBe(identities);
    await expectNoFailedRead(during);
    await archives.kubectl("delete", "pod", "upgrade-reader");
  },
  20 * 60_000,
);

test("the installed operator passes helm test, and makes archives, peers and a policy ready", async () => {
  const available = "jsonpath={.status.availableReplicas}";
  expect(await inOperatorNamespace("get", "deployment", RELEASE, "-o", available)).toBe("2");
  await archives.applyPair(LIBRARY);
  await archives.applyArchive("branch");
  await Promise.all([
    helm(cluster, ["test", RELEASE, "-n", OPERATOR_NAMESPACE, "--timeout", "5m"]),
    archives.ready("--all", "archivenodes,federationpeers,syncpolicies"),
  ]);
  expect(await archives.kubectl("get", "archivenode", "library")).toMatch(/^library +True +2 /m);
});

test("an uploaded file reaches the read replica and the peer", async () => {
  await archives.upload("library", copied);
  await Promise.all(PODS.map((pod) => archives.untilHeld(pod, copied)));
});

test("a search finds a page that only the peer has", async () => {
  const remote = sampleFile({ name: "remote", pages: 1 });
  await archives.upload("annex", remote);
  const search = async () => {
    const response = await archives.get("library-0", `/api/v1/search?q=${remote.word}&timeout_ms=10000`);
    return (JSON.parse(response) as FederatedResponse).hits[0];
  };
  const sources = [await archives.field("archivenode/annex", "{.status.nodeID}")];
  expect(await waitUntil("a hit", search, CLUSTER_WAIT)).toMatchObject({ url: remote.urls[0], sources });
});

test("a deleted primary returns with its files and identity, and no read fails meanwhile", async () => {
  const identity = await archives.field("archivenode/library", "{.status.nodeID}");
  const image = await archives.field("pod/library-0", "{.spec.containers[0].image}");
  reader = await readPage("reader", image);
  const volume = () => archives.field("pvc/data-library-0", "{.spec.volumeName}");
  const volumeBefore = await volume();

  await archives.kubectl("delete", "pod", "library-0");
  await archives.untilHeld("library-0", copied);
  await archives.ready("pod/library-0", "archivenode/library");
  expect(await volume()).toBe(volumeBefore);
  expect(await archives.field("archivenode/library", "{.status.nodeID}")).toBe(identity);
  await expectNoFailedRead(reader);
});

test("a promoted replica accepts uploads, and no read fails meanwhile", async () => {
  const printed = await output(process.execPath, [PLUGIN, "promote", "library", "-n", NAMESPACE], { env: cluster.env });
  expect(printed).toContain("pod library-1 is the primary; nothing was lost");
  const later = sampleFile({ name: "later", pages: 1 });
  await archives.upload("library", later);
  await Promise.all(PODS.map((pod) => archives.untilHeld(pod, later)));
  await expectNoFailedRead(reader);
});

test("the guide to whitelists gives three archives that copy and search, until an id is removed", async () => {
  await using folder = await tempDir("whitelist");
  await using website = await startWebsite({ "/": "<title>Example</title><p>This domain is an example.</p>" });
  const ports = new Map<string, number>();
  for (const printed of ["8080", "8081", "9090", "9091"]) ports.set(printed, await freePort());
  const sections = [...(await commandsBySection("federate/whitelist.md", {})).values()].map((commands) =>
    commands
      .replaceAll("namespace federation", "namespace archive-e2e-whitelist")
      .replaceAll(/(?<=127\.0\.0\.1:)\d+|(?<= )\d+(?=:\d)/g, (port) => String(ports.get(port)))
      .replaceAll("https://example.org/", `${website.url}/`),
  );
  const [, listed, copy, searched, removed] = await runSections(cluster, sections, {
    folder: folder.path,
    deadlineMs: 9 * 60_000,
  });
  const responseIn = (printed = "") => JSON.parse(printed.match(/^\{.*/m)?.[0] ?? "") as FederatedResponse;

  for (const name of ["north", "south", "west"]) expect(listed).toMatch(new RegExp(` ${name} +Discovered +Approved `));
  expect(copy).toMatch(/^archivestream_sync_files_total\{.*"received".*\} 1$/m);
  expect(responseIn(searched).hits).toMatchObject([{ url: `${website.url}/`, collection: "news" }]);
  expect(searched).toMatch(/^archivestream_gossip_peers\{state="alive"\} [12]$/m);
  expect(searched).toMatch(/^archivestream_search_peers_asked_total\{status="ok"\} [1-9]/m);
  expect(removed).toMatch(/ west .* Discovered +Pending /);
  expect(removed).toMatch(/0 of 2 peers respond.*has not admitted this node/);
  expect(responseIn(removed)).toMatchObject({ hits: [], coverage: { peers: { answered: 0 } } });
});

test("helm uninstall leaves archives running, without a finalizer that would block their deletion", async () => {
  const finalizers = () => archives.field("archivenode/library", "{.metadata.finalizers}");
  expect(await finalizers()).toContain("announce-departure");
  await helm(cluster, ["uninstall", RELEASE, "-n", OPERATOR_NAMESPACE, "--wait"]);
  expect(await finalizers()).toBe("");
  expect(await kubectl(cluster, ["get", "clusterrole,clusterrolebinding", "-o", "name"])).not.toContain(RELEASE);
  await archives.untilHeld("library-0", copied);
});

test("a deleted archive leaves only its volumes and keys, and its namespace can be deleted", async () => {
  await archives.kubectl("delete", "archivenodes", "--all", "--timeout=60s");
  const kinds = "statefulset,pod,service,secret,configmap,persistentvolumeclaim";
  const remaining = async () =>
    (await archives.kubectl("get", kinds, "-l", "archivestream.io/node=library", "-o", "name")).split("\n").sort();
  await expect
    .poll(remaining, { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs })
    .toEqual([
      "persistentvolumeclaim/data-library-0",
      "persistentvolumeclaim/data-library-1",
      "secret/library-identity",
      "secret/library-recovery",
    ]);
  await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"]);
});
