/**
 * The whole lifecycle in a dedicated cluster: cluster, chart, operator, ArchiveNode, pod, upload, search, a lost pod, a drained
 * machine, uninstalling, and cleanup of the machine. The tests build on each other, in order. Namespaces enforce the Pod Security
 * level `restricted`.
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { applyArchives, installOperator, OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { clusterWithImages } from "../../tools/cluster/images.mjs";
import { clusterDown } from "../../tools/cluster/kind.mjs";
import {
  type E2eCluster,
  givenCluster,
  helm,
  KINDS,
  kubectl,
  machineAddress,
  provideRestrictedNamespace,
} from "../testkit/cluster/e2e-cluster.ts";
import { containersOnMachine, without } from "../testkit/cluster/machine-state.ts";
import { gzipEach, pageRecord, warcinfo } from "../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** An external cluster is shared by all test files, which run one at a time. */
const given = givenCluster();
const CLUSTER = "archive-other";
const NAMESPACE = "archive-e2e-lifecycle";
const NAME = "shelf";
const COLLECTION = "letters";
const MANIFEST = `
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: ${NAME}
spec:
  storage:
    size: 1Gi
  collections:
    - name: ${COLLECTION}
      access: Public
  endpoint:
    service:
      type: NodePort
`;

const page = (title: string, text: string) => `<html><title>${title}</title><body><p>${text}</p></body></html>`;
const WARC = gzipEach([
  warcinfo(),
  pageRecord("http://letters.example/1", page("First letter", "The lighthouse keeper writes about fog.")),
  pageRecord("http://letters.example/2", page("Second letter", "A boat came with oranges.")),
]);

interface SearchReply {
  readonly total: number;
  readonly hits: readonly { readonly url: string; readonly title: string; readonly collection: string }[];
}

let cluster: E2eCluster;
let machineBefore: ReadonlySet<string>;
let folder: TempDir;
let uploaded: string;

const inNamespace = (...args: string[]) => kubectl(cluster, ["-n", NAMESPACE, ...args]);
const jsonpath = (object: string, path: string) => inNamespace("get", ...object.split(" "), "-o", `jsonpath=${path}`);

/** Address of the archive's Service from outside the cluster. */
async function archiveUrl(): Promise<string> {
  const port = await jsonpath(`service ${NAME}`, `{.spec.ports[?(@.name=="web")].nodePort}`);
  return `http://${await machineAddress(cluster)}:${port}`;
}

async function search(query: string): Promise<SearchReply> {
  const response = await fetch(`${await archiveUrl()}/api/v1/search?q=${encodeURIComponent(query)}`);
  expect(response.status).toBe(200);
  return (await response.json()) as SearchReply;
}

const findsTheLetter = () =>
  waitUntil(
    "the search to find the letter",
    async () => {
      const reply = await search("lighthouse fog");
      return reply.total > 0 && reply;
    },
    { deadlineMs: 60_000, everyMs: 250 },
  );

/** Another cluster beside the one of the other tests. */
async function startCluster(): Promise<E2eCluster> {
  await clusterDown(CLUSTER); // an interrupted run may have left it
  machineBefore = await containersOnMachine();
  const { cluster: own, images } = await clusterWithImages(CLUSTER);
  return { kubeconfig: own.kubeconfig, env: own.env, images };
}

beforeAll(async () => {
  folder = await tempDir("e2e");
  cluster = given ?? (await startCluster());
  if (given) await helm(cluster, ["uninstall", RELEASE, "-n", OPERATOR_NAMESPACE, "--wait"]);
  await provideRestrictedNamespace(cluster, OPERATOR_NAMESPACE);
  await provideRestrictedNamespace(cluster, NAMESPACE);
});

afterAll(async () => {
  await folder.remove();
  if (given) await installOperator(given, given.images);
  else await clusterDown(CLUSTER);
});

test("helm installs the operator with two pods, and our kinds", async () => {
  expect(await installOperator(cluster, cluster.images)).toBe("2 of 2 pods available");
  await kubectl(cluster, ["wait", "--for=condition=Established", "crd", ...KINDS, "--timeout=30s"]);
  const holder = await kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "get", "lease", "-o", "name"]);
  expect(holder.split("\n")).toHaveLength(1);
});

test("an applied ArchiveNode becomes Ready", async () => {
  const file = join(folder.path, "shelf.yaml");
  await writeFile(file, MANIFEST);
  await applyArchives(cluster, { namespace: NAMESPACE, names: [NAME], file });
  expect(await jsonpath(`pod ${NAME}-0`, "{.status.phase}")).toBe("Running");
});

test("kubectl shows columns, conditions and Events", async () => {
  const [head = "", row = ""] = (await inNamespace("get", "archivenode", NAME)).split("\n");
  expect(head.split(/\s+/).join(" ")).toBe(
    "NAME READY REPLICAS VERSION PEERS TRUST PRIMARY AGE COPIES TRANSFER SIZE LASTBACKUP",
  );
  expect(row).toMatch(new RegExp(`^${NAME} +True +1 `));
  expect(await inNamespace("get", "archivenode", NAME, "-o", "wide")).toMatch(/[0-9a-f]{64} +https:\/\//);
  const described = () => inNamespace("describe", "archivenode", NAME);
  expect(await described()).toContain("every claim is bound");
  // An Event is written after the status that it reports.
  const hasEvent = async () => /Normal +Ready/.test(await described());
  await waitUntil("the Event that the node is ready", hasEvent, { deadlineMs: 30_000, everyMs: 250 });
});

test("a WARC uploaded through the Service is found by a search", async () => {
  // The node is ready as soon as its pod is; the Service routes to it a moment later.
  const isEmpty = async () => (await search("lighthouse fog")).total === 0;
  await waitUntil("the Service to route to the pod", isEmpty, { deadlineMs: 60_000, everyMs: 250 });
  const token = Buffer.from(await jsonpath(`secret ${NAME}-access`, "{.data.token}"), "base64").toString();
  const response = await fetch(
    `${await archiveUrl()}/api/v1/collections/${COLLECTION}/warcs?filename=letters.warc.gz`,
    {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/gzip" },
      body: WARC,
    },
  );
  const receipt = (await response.json()) as { hash: string; captures: number };
  expect([response.status, receipt.captures]).toEqual([201, 2]);
  uploaded = receipt.hash;
  const { hits } = await findsTheLetter();
  expect(hits[0]).toMatchObject({ url: "http://letters.example/1", title: "First letter", collection: COLLECTION });
});

test("a deleted pod comes back with its files and identity", async () => {
  const identity = await jsonpath(`archivenode ${NAME}`, "{.status.nodeID}");
  const before = await jsonpath(`pod ${NAME}-0`, "{.metadata.uid}");
  await inNamespace("delete", "pod", `${NAME}-0`);
  await waitUntil(
    "another pod that is ready",
    async () => {
      const path = `{.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}`;
      const [uid, ready] = (await jsonpath(`pod ${NAME}-0`, path)).split(" ");
      return uid !== before && ready === "True";
    },
    { deadlineMs: 120_000, everyMs: 500 },
  );
  expect((await findsTheLetter()).total).toBe(1);
  const content = await fetch(`${await archiveUrl()}/api/v1/collections/${COLLECTION}/warcs/${uploaded}/content`);
  expect(Buffer.from(await content.arrayBuffer()).equals(WARC)).toBe(true);
  await inNamespace("wait", `archivenode/${NAME}`, "--for=condition=Ready", "--timeout=60s");
  expect(await jsonpath(`archivenode ${NAME}`, "{.status.nodeID}")).toBe(identity);
});

test("a drain evicts the archive's pod at once and the operator's one by one; all recover afterwards", async () => {
  const machine = await kubectl(cluster, ["get", "node", "-o", "jsonpath={.items[0].metadata.name}"]);
  const inOperators = (...args: string[]) => kubectl(cluster, ["-n", OPERATOR_NAMESPACE, ...args]);
  const available = () => inOperators("get", "deployment", RELEASE, "-o", "jsonpath={.status.availableReplicas}");
  /** What `kubectl drain` asks for each pod, and repeats for a while when it is refused. */
  const evict = (name: string) => {
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { namespace: OPERATOR_NAMESPACE, name } };
    const path = `/api/v1/namespaces/${OPERATOR_NAMESPACE}/pods/${name}/eviction`;
    return kubectl(cluster, ["create", "--raw", path, "-f", "-"], JSON.stringify(eviction));
  };
  const identity = await jsonpath(`archivenode ${NAME}`, "{.status.nodeID}");
  try {
    // A node of one pod has no budget: it could only block the machine's maintenance.
    const ofArchive = ["--ignore-daemonsets", "--delete-emptydir-data", `--pod-selector=archivestream.io/node=${NAME}`];
    await kubectl(cluster, ["drain", machine, ...ofArchive, "--timeout=90s"]);
    await waitUntil(
      "the node to say why it is not available",
      async () => {
        const path = `{.status.conditions[?(@.type=="Available")].message}`;
        return (await jsonpath(`archivenode ${NAME}`, path)).includes("unschedulable");
      },
      { deadlineMs: 60_000, everyMs: 500 },
    );
    // There is no second machine for a successor, so the budget keeps the last operator where it is.
    const selector = ["-l", "app.kubernetes.io/name=archive-operator"];
    const pods = await inOperators("get", "pod", ...selector, "-o", "jsonpath={.items[*].metadata.name}");
    const [first = "", last = ""] = pods.split(" ");
    await evict(first);
    await expect(evict(last)).rejects.toThrow("violate the pod's disruption budget");
    await waitUntil("one operator to be left", async () => (await available()) === "1", { deadlineMs: 60_000 });
  } finally {
    await kubectl(cluster, ["uncordon", machine]);
  }
  await inNamespace("wait", `archivenode/${NAME}`, "--for=condition=Ready", "--timeout=120s");
  await waitUntil("both operators to be back", async () => (await available()) === "2", { deadlineMs: 120_000 });
  expect(await jsonpath(`archivenode ${NAME}`, "{.status.nodeID}")).toBe(identity);
  expect((await findsTheLetter()).total).toBe(1);
});

test("helm test creates an archive, waits until it is Ready, and removes it", async () => {
  await helm(cluster, ["test", RELEASE, "-n", OPERATOR_NAMESPACE, "--timeout", "5m", "--logs"]);
  await kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "delete", "pod", `${RELEASE}-test`]);
  const left = ["-n", OPERATOR_NAMESPACE, "get", "archivenode,pod,serviceaccount", "-o", "name"];
  await waitUntil("nothing to be left", async () => !(await kubectl(cluster, left)).includes("test"), {
    deadlineMs: 60_000,
  });
});

test("helm uninstall leaves the archive running; deleting it retains its volume, identity and recovery key", async () => {
  await helm(cluster, ["uninstall", RELEASE, "-n", OPERATOR_NAMESPACE, "--wait"]);
  const pods = ["pod", "-l", "app.kubernetes.io/name=archive-operator"];
  await kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "wait", "--for=delete", ...pods, "--timeout=60s"]);
  expect((await findsTheLetter()).total).toBe(1);
  await inNamespace("delete", "archivenode", NAME, "--timeout=60s");
  const kinds = "statefulset,pod,service,secret,configmap,persistentvolumeclaim";
  await waitUntil(
    "the garbage collector to remove the rest",
    async () => {
      const left = await inNamespace("get", kinds, "-l", `archivestream.io/node=${NAME}`, "-o", "name");
      const names = left.split("\n").sort().join(" ");
      if (names === `persistentvolumeclaim/data-${NAME}-0 secret/${NAME}-identity secret/${NAME}-recovery`) return true;
      throw new Error(`there are ${names}`);
    },
    { deadlineMs: 120_000, everyMs: 500 },
  );
});

test.skipIf(given)("a deleted cluster leaves nothing on the machine", async () => {
  const added = without(await containersOnMachine(), machineBefore);
  for (const kind of [/^mount /m, /conmon/, /libpod/, /^-A /m]) expect(added.join("\n")).toMatch(kind);
  await clusterDown(CLUSTER);
  const isClean = async () => {
    const left = without(await containersOnMachine(), machineBefore);
    if (left.length > 0) throw new Error(`there are\n${left.join("\n")}`);
    return true;
  };
  await waitUntil("nothing of the cluster to be left", isClean, { deadlineMs: 60_000, everyMs: 500 });
  await expect(readFile(cluster.kubeconfig)).rejects.toThrow("ENOENT");
});
