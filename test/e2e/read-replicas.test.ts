/**
 * An archive of three pods in a real cluster keeps serving reads: while the primary is gone, and while all of them
 * are replaced. The tests build on each other, in order.
 */
import { beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../node/src/platform/config/data-files.ts";
import { inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { kindName } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, machineAddress, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { type ClusterReader, readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import { machineOf } from "../testkit/networks/network-namespace.ts";
import { gzipEach, pageRecord, warcinfo } from "../testkit/samples/warc-builder.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = "archive-e2e-replicas";
const NAME = "trio";
const COLLECTION = "letters";
const PODS = [0, 1, 2].map((ordinal) => `${NAME}-${ordinal}`);
const SOON = { deadlineMs: 180_000, everyMs: 500 };
const READY = ["--for=condition=Ready", "--timeout=300s"];

const cluster = e2eCluster();
let archive: NodeArchive;
let reader: ClusterReader;

const inNamespace = (...args: string[]) => kubectl(cluster, ["-n", NAMESPACE, ...args]);
const field = (object: string, path: string) => inNamespace("get", ...object.split(" "), "-o", `jsonpath=${path}`);
const letter = (word: string) =>
  gzipEach([
    warcinfo(),
    pageRecord(`http://letters.example/${word}`, `<html><body>A letter about ${word}.</body></html>`),
  ]);

/** Retries, because the Service routes to the primary a moment after it is ready. */
const uploaded = (word: string) =>
  waitUntil(
    `the letter about ${word} to be stored`,
    async () => {
      const response = await archive.upload(letter(word), COLLECTION).catch(() => undefined);
      return response?.status === 201 || response?.status === 200;
    },
    SOON,
  );

/** How many pages a pod itself finds, bypassing the Services. */
async function foundBy(pod: string, word: string): Promise<number> {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods/${pod}:8080/proxy/api/v1/search?q=${word}`;
  return (JSON.parse(await kubectl(cluster, ["get", "--raw", path])) as { readonly total: number }).total;
}

const everyPodFinds = (word: string) =>
  waitUntil(
    `every pod to find the letter about ${word}`,
    async () => (await Promise.all(PODS.map((pod) => foundBy(pod, word)))).every((total) => total === 1),
    SOON,
  );

async function startReader(): Promise<ClusterReader> {
  const url = `http://${NAME}-read.${NAMESPACE}.svc:8080/api/v1/search?q=lighthouses`;
  const image = await field(`pod ${NAME}-0`, "{.spec.containers[0].image}");
  return readInCluster(cluster, { namespace: NAMESPACE, image, url });
}

/** Reads continued, and all succeeded. */
async function expectNoFailedRead(since: number): Promise<void> {
  await waitUntil("more reads", async () => (await reader.soFar()).answered > since, SOON);
  expect((await reader.soFar()).failures).toEqual([]);
}

beforeAll(() => provideRestrictedNamespace(cluster, NAMESPACE));

test("a file uploaded to the primary is found on every pod", async () => {
  await applyObjects(cluster, {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "ArchiveNode",
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      replicas: 3,
      trust: { mode: "Public" },
      storage: { size: "1Gi" },
      collections: [{ name: COLLECTION, access: "Public" }],
      endpoint: { service: { type: "NodePort" } },
    },
  });
  await inNamespace("wait", `archivenode/${NAME}`, ...READY);
  const host = await machineAddress(cluster);
  const port = await field(`service ${NAME}`, `{.spec.ports[?(@.name=="web")].nodePort}`);
  const token = Buffer.from(await field(`secret ${NAME}-access`, "{.data.token}"), "base64").toString();
  archive = new NodeArchive({ token, client: nodeClient(`http://${host}:${port}`) });
  await uploaded("lighthouses");
  await everyPodFinds("lighthouses");
});

test("the primary finds both replicas, and they answer requests at its port for peers", async () => {
  const get = (target: string, path: string) =>
    kubectl(cluster, ["get", "--raw", `/api/v1/namespaces/${NAMESPACE}/pods/${target}/proxy${path}`]);
  for (const pod of PODS.slice(1)) {
    const hasAnswered = async () => {
      const path = "/api/v1/federation/captures?url=http://letters.example/lighthouses";
      expect(await get(`https:${NAME}-0:8443`, path)).toContain("lighthouses");
      return (await get(`${pod}:9090`, "/metrics")).includes('archivestream_peer_reads_total{kind="list"}');
    };
    await waitUntil(`${pod} to answer`, hasAnswered, SOON);
  }
});

test.runIf(kindName(cluster))("a stale replica gets no readers until it has caught up", async () => {
  const [primary, stale] = [`${NAME}-0`, `${NAME}-2`];
  const addressOf = (pod: string) => field(`pod ${pod}`, "{.status.podIP}");
  const machine = machineOf(await inMachineNetwork(kindName(cluster) ?? ""));
  const rule = ["PREROUTING", "-t", "raw", "-s", await addressOf(stale), "-d", await addressOf(primary), "-j", "DROP"];
  const inStalePod = (program: string) => inNamespace("exec", stale, "--", "node", "-e", program);
  const serving = async () => {
    const path = "{.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}";
    return (await field(`endpointslices -l kubernetes.io/service-name=${NAME}-read`, path)).split(" ").sort();
  };
  const poll = { timeout: SOON.deadlineMs, interval: SOON.everyMs };
  const { absence } = dataFiles("/var/lib/archive-node");
  {
    await using cut = new AsyncDisposableStack();
    await machine.run(["iptables", "-A", ...rule]);
    cut.defer(async () => void (await machine.run(["iptables", "-D", ...rule])));
    // An absence that cannot be read counts as long.
    await inStalePod(`fs.rmSync("${absence}"); fs.mkdirSync("${absence}"); process.kill(1)`);
    await expect.poll(() => field(`archivenode ${NAME}`, "{.status}"), poll).toContain("replica-stale");
    expect(await serving()).toEqual(PODS.slice(0, 2));
    reader = await startReader();
    await expectNoFailedRead(60);
    await inStalePod(`fs.rmdirSync("${absence}")`);
  }
  await expect.poll(serving, poll).toEqual(PODS);
  await expectNoFailedRead((await reader.soFar()).answered);
});

test("no read fails while the primary is gone, and it then accepts uploads again", async () => {
  reader ??= await startReader();
  await expectNoFailedRead(0);
  const before = await field(`pod ${NAME}-0`, "{.metadata.uid}");
  await inNamespace("delete", "pod", `${NAME}-0`);
  const { answered } = await reader.soFar();
  await waitUntil(
    "another pod in its place",
    async () => (await inNamespace("get", "pod", "-o", "jsonpath={.items[*].metadata.uid}")).includes(before) === false,
    SOON,
  );
  await inNamespace("wait", `pod/${NAME}-0`, ...READY);
  await uploaded("oranges");
  await everyPodFinds("oranges");
  await expectNoFailedRead(answered);
});

test("an update replaces the pods one after the other, the primary last, and no read fails", async () => {
  const uids = async () =>
    (await inNamespace("get", "pod", ...PODS, "-o", "jsonpath={.items[*].metadata.uid}")).split(" ");
  const [before, { answered }] = await Promise.all([uids(), reader.soFar()]);
  await inNamespace(
    "patch",
    "archivenode",
    NAME,
    "--type=merge",
    "-p",
    JSON.stringify({ spec: { podTemplate: { metadata: { annotations: { "example.org/updated": "yes" } } } } }),
  );
  await waitUntil(
    "three other pods",
    async () => {
      const now = await uids().catch(() => []);
      return now.length === PODS.length && now.every((uid) => !before.includes(uid));
    },
    { ...SOON, deadlineMs: 400_000 },
  );
  await inNamespace("wait", `archivenode/${NAME}`, ...READY);
  const started = await Promise.all(PODS.map((pod) => field(`pod ${pod}`, "{.metadata.creationTimestamp}")));
  expect(started).toEqual([...started].sort().reverse());
  await everyPodFinds("oranges");
  await expectNoFailedRead(answered);
});
