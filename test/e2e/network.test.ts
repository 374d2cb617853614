/**
 * Operator and archives in a dual-stack cluster that enforces NetworkPolicies and Pod Security `restricted`, and gives every pod an
 * arbitrary user as OpenShift does. The tests build on each other, in order.
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { helmArguments, OPERATOR_NAMESPACE, provideNamespace } from "../../demo/kubernetes/release.mjs";
import { compiledProgram } from "../../tools/cluster/go-programs.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { clusterWithImages } from "../../tools/cluster/images.mjs";
import { CLUSTERS, clusterDown, containersOf, inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { startServer } from "../testkit/api-server/server-process.ts";
import { type SampleFile, sampleFile } from "../testkit/clients/uploads.ts";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import {
  type E2eCluster,
  givenCluster,
  helm,
  kubectl,
  provideRestrictedNamespace,
  reinstallOperator,
  removeOperator,
} from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const SETUP_MS = 30 * 60_000;
const CLUSTER = "archive-network";
/** From a range that OpenShift gives to a namespace. */
const USER = 1_000_680_000;
const SITES = "archive-e2e-site";
const SITE_PORT = 8099;

const given = givenCluster();
const canRun = async () => (given === undefined ? (await containersOf(CLUSTER)).offline : kindName(given) === CLUSTER);
const cleanUp = new AsyncDisposableStack();
let cluster: E2eCluster;
let archives: DeliveredArchives;

async function provideCluster(): Promise<E2eCluster> {
  if (given !== undefined) {
    cleanUp.defer(() => reinstallOperator(given));
    await removeOperator(given);
    return given;
  }
  cleanUp.defer(() => clusterDown(CLUSTER));
  const { cluster: own, images } = await clusterWithImages(CLUSTER);
  return { kubeconfig: own.kubeconfig, env: own.env, images };
}

async function enforceNetworkPolicies(): Promise<void> {
  await installPackages(["ipset", "iptables"]);
  const server = await kubectl(cluster, [
    "get",
    "endpointslice",
    "kubernetes",
    "-o",
    "jsonpath={.endpoints[0].addresses[0]}",
  ]);
  const args = [
    ...(await inMachineNetwork(CLUSTER)),
    await compiledProgram("network-policies"),
    `--kubeconfig=${cluster.kubeconfig}`,
    `--master=https://${server}:6443`,
    `--hostname-override=${CLUSTER}-control-plane`,
    `--service-cluster-ip-range=${CLUSTERS[CLUSTER].services}`,
  ];
  const logPath = join(cleanUp.use(await tempDir("network-policies")).path, "log");
  const controller = await startServer({ name: "network policies", program: "env", args, logPath });
  cleanUp.defer(() => controller.stop(0));
}

/** What the SCC `restricted-v2` does to a pod that names no user. A pod that names one keeps it, and fails the test. */
async function assignUsersAsOpenShift(): Promise<void> {
  const apiVersion = "admissionregistration.k8s.io/v1beta1";
  const metadata = { name: "arbitrary-user" };
  const namespaces = { key: "kubernetes.io/metadata.name", operator: "In", values: [OPERATOR_NAMESPACE, NAMESPACE] };
  const expression = `Object{spec: Object.spec{securityContext: Object.spec.securityContext{runAsUser: ${USER}, fsGroup: ${USER}}}}`;
  const spec = {
    matchConstraints: {
      namespaceSelector: { matchExpressions: [namespaces] },
      resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    },
    matchConditions: [{ name: "no-user", expression: "!has(object.spec.securityContext.runAsUser)" }],
    reinvocationPolicy: "Never",
    mutations: [{ patchType: "ApplyConfiguration", applyConfiguration: { expression } }],
  };
  await applyObjects(
    cluster,
    { apiVersion, kind: "MutatingAdmissionPolicy", metadata, spec },
    { apiVersion, kind: "MutatingAdmissionPolicyBinding", metadata, spec: { policyName: metadata.name } },
  );
  cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "mutatingadmissionpolicy", metadata.name])));
}

/** A pod that serves one file, behind a Service of one address family. @returns URL of the file */
async function serve(name: string, family: "IPv4" | "IPv6", { bytes }: SampleFile): Promise<string> {
  const program = `http.createServer((_, response) => response.end(Buffer.from("${bytes.toString("base64")}", "base64"))).listen(${SITE_PORT}, "::")`;
  const image = `${cluster.images?.node.repository}:${cluster.images?.node.tag}`;
  const metadata = { namespace: SITES, name, labels: { site: name } };
  const readinessProbe = { tcpSocket: { port: SITE_PORT }, periodSeconds: 1 };
  const containers = [{ name, image, command: ["node", "-e", program], readinessProbe }];
  const service = { ipFamilies: [family], selector: metadata.labels, ports: [{ port: SITE_PORT }] };
  await provideNamespace(cluster, SITES);
  await applyObjects(
    cluster,
    { apiVersion: "v1", kind: "Service", metadata, spec: service },
    { apiVersion: "v1", kind: "Pod", metadata, spec: { terminationGracePeriodSeconds: 0, containers } },
  );
  await kubectl(cluster, ["-n", SITES, "wait", `pod/${name}`, "--for=condition=Ready", "--timeout=120s"]);
  return `http://${name}.${SITES}.svc:${SITE_PORT}/${name}.warc.gz`;
}

const evaluate = (namespace: string, target: string, program: string) =>
  kubectl(cluster, ["-n", namespace, "exec", target, "--", "node", "-e", program]);

/** @returns `open`, or the code of the error */
const connect = (namespace: string, pod: string, host: string, port: number) =>
  evaluate(
    namespace,
    pod,
    `const end = (result) => { console.log(result); process.exit(); };
     net.connect(${port}, "${host}", () => end("open")).on("error", ({ code }) => end(code));`,
  );

describe.runIf(await canRun())("a restrictive dual-stack cluster", () => {
  const four = sampleFile({ name: "four", pages: 1 });
  let urlOfFour: string;

  beforeAll(async () => {
    cluster = await provideCluster();
    archives = new DeliveredArchives(cluster);
    await enforceNetworkPolicies();
    await assignUsersAsOpenShift();
    urlOfFour = await serve("four", "IPv4", four);
    for (const namespace of [OPERATOR_NAMESPACE, NAMESPACE]) await provideRestrictedNamespace(cluster, namespace);
    await helm(cluster, [...helmArguments(cluster.images), "--set", "podUser=Platform,replicas=1"]);
  }, SETUP_MS);
  afterAll(() => cleanUp.disposeAsync());

  test("a file reaches a read replica and a peer", async () => {
    await archives.applyPair({ replicas: 2 });
    await archives.ready("--all", "archivenodes,federationpeers,syncpolicies");
    const file = sampleFile({ name: "uploaded", pages: 1 });
    await archives.upload("library", file);
    for (const pod of ["library-0", "library-1", "annex-0"]) await archives.untilHeld(pod, file);
  });

  test("operator and archives run as the assigned user, with group 0", async () => {
    const program = "console.log(process.getuid() + ':' + process.getgid())";
    expect(await evaluate(OPERATOR_NAMESPACE, "deployment/archive-operator", program)).toBe(`${USER}:0`);
    expect(await evaluate(NAMESPACE, "library-0", program)).toBe(`${USER}:0`);
  });

  test("other pods reach the web port of an archive, but not its admin port", async () => {
    const address = await archives.field("pod/library-0", "{.status.podIP}");
    expect(await connect(SITES, "four", address, 8080)).toBe("open");
    expect(await connect(SITES, "four", address, 8444)).toBe("ECONNREFUSED");
  });

  test("networkPolicy.from admits only the named readers, peers and collectors of metrics", async () => {
    const address = await archives.field("pod/library-0", "{.status.podIP}");
    const open = async () => {
      const results = await Promise.all([8080, 8443, 9090].map((port) => connect(SITES, "four", address, port)));
      return results.map((result) => result === "open");
    };
    const poll = { timeout: CLUSTER_WAIT.deadlineMs };
    const sites = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": SITES } } }];
    const ownNamespace = [{ podSelector: {} }];
    await archives.patch("library", { networkPolicy: { from: { readers: sites, peers: ownNamespace, metrics: [] } } });
    // Readers may also use the port for peers.
    await expect.poll(open, poll).toEqual([true, true, false]);
    await archives.patch("library", { networkPolicy: { from: { readers: [], metrics: sites } } });
    await expect.poll(open, poll).toEqual([false, false, true]);
    expect(await connect(NAMESPACE, "annex-0", address, 8443)).toBe("open");
    await archives.ready("archivenode/library");
    await archives.patch("library", { networkPolicy: null });
    await expect.poll(open, poll).toEqual([true, true, true]);
  });

  test("an archive's pod reaches an unusual port only once its spec names a source there, by IPv4 and by IPv6", async () => {
    expect(await connect(NAMESPACE, "annex-0", new URL(urlOfFour).hostname, SITE_PORT)).toBe("ECONNREFUSED");
    const six = sampleFile({ name: "six", pages: 1 });
    const urls = [urlOfFour, await serve("six", "IPv6", six)];
    const hasIPv6 = async () => (await archives.field("pod/annex-0", "{.status.podIPs[1].ip}")).startsWith("2001:2:");
    await waitUntil("an IPv6 address", hasIPv6, CLUSTER_WAIT);
    await archives.applyArchive("annex", {
      ingest: [{ name: "sites", collection: COLLECTION, http: { urls }, schedule: "* * * * *" }],
    });
    // The node itself would also need these private addresses to be allowed.
    for (const { hostname } of urls.map((url) => new URL(url))) {
      const isOpen = async () => (await connect(NAMESPACE, "annex-0", hostname, SITE_PORT)) === "open";
      await waitUntil(`a connection to ${hostname}`, isOpen, CLUSTER_WAIT);
    }
  });

  test("ipFamilyPolicy adds an IPv6 address to the Services of a running archive, and removes it again", async () => {
    const addresses = async () =>
      (await archives.kubectl("get", "service", "library", "library-read", "-o", "jsonpath={..clusterIPs[*]}")).split(
        " ",
      );
    const setPolicy = async (ipFamilyPolicy: string, count: number) => {
      await archives.patch("library", { endpoint: { service: { ipFamilyPolicy } } });
      await waitUntil(`${count} addresses`, async () => (await addresses()).length === count, CLUSTER_WAIT);
    };
    const before = await addresses();
    expect(before).toHaveLength(2);

    await setPolicy("PreferDualStack", 4);
    for (const address of await addresses()) {
      const isOpen = async () => (await connect(SITES, "four", address, 8080)) === "open";
      await waitUntil(`a connection to ${address}`, isOpen, CLUSTER_WAIT);
    }
    await setPolicy("SingleStack", 2);
    expect(await addresses()).toEqual(before);
  });
});
