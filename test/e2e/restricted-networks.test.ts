/**
 * An ArchiveNode with a read replica, whose only entrance is nginx in the role of an Ingress controller, works with two
 * archives behind a proxy. The tests build on each other.
 */
import { spawn } from "node:child_process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { helmArguments, OPERATOR_NAMESPACE } from "../../demo/kubernetes/release.mjs";
import { inMachineNetwork } from "../../tools/cluster/kind.mjs";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, helm, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { connectArchives, fillArchives, searchAndCopy } from "../testkit/federation/three-institutions.ts";
import { machineOf } from "../testkit/networks/network-namespace.ts";
import {
  canRestrictNetworks,
  LIBRARY_URL,
  PROXY_CREDENTIALS,
  PROXY_URL,
  type RestrictedNetworks,
  restrictedNetworks,
  SITE_HOST,
} from "../testkit/networks/restricted-networks.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };
const SITE = `require("node:http").createServer((_, response) => response.end("only through the proxy")).listen(80)`;

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);
const kind = kindName(cluster);

describe.skipIf(kind === undefined || !canRestrictNetworks())("in restricted networks", { tags: "full" }, () => {
  const cleanUp = new AsyncDisposableStack();
  let networks: RestrictedNetworks;

  async function setProxyInChart(): Promise<void> {
    const secret = ["--namespace", OPERATOR_NAMESPACE, "secret"];
    const keys = Object.entries(PROXY_CREDENTIALS).map(([key, value]) => `--from-literal=${key}=${value}`);
    await kubectl(cluster, ["create", ...secret, "generic", "proxy", ...keys]);
    cleanUp.defer(async () => {
      await helm(cluster, [...helmArguments(cluster.images), "--reset-values"]);
      await kubectl(cluster, ["delete", ...secret, "proxy"]);
    });
    const values = `outgoingProxy.url=${PROXY_URL},outgoingProxy.credentialsSecret=proxy`;
    await helm(cluster, [...helmArguments(cluster.images), "--set", values]);
  }

  beforeAll(async () => {
    await Promise.all([buildProgram("kubectl"), setProxyInChart(), provideRestrictedNamespace(cluster, NAMESPACE)]);
    cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"])));
    const spec = { replicas: 2, endpoint: { publicURL: LIBRARY_URL }, relay: { mode: "Enabled" } };
    await archives.applyArchive("library", spec);
    await archives.ready("archivenode/library");
    // Ingress controllers connect to the pods of a Service. All requests go to the replica, which is the harder case.
    const replica = await archives.field("pod/library-1", "{.status.podIP}");
    const machine = machineOf(await inMachineNetwork(kind ?? ""));
    networks = cleanUp.use(await restrictedNetworks(machine, `http://${replica}:8080`));
  });
  afterAll(() => cleanUp.disposeAsync());

  test("invitations of kubectl archive connect the three, which search and copy from each other", async () => {
    const token = Buffer.from(await archives.field("secret/library-access", "{.data.token}"), "base64").toString();
    const at = await fillArchives(networks, token);
    await connectArchives(at, (name) => pluginFor(cluster)("invite", "library", "--name", name));
    // The operator's entries replace those of the archive, and must keep the connections.
    const invited = async () => (await archives.field("federationpeers", "{.items[*].spec.nodeID}")).split(" ").sort();
    await expect.poll(invited, POLL).toEqual([networks.museum.nodeId, networks.school.nodeId].sort());
    await archives.ready("--all", "federationpeers");
    await searchAndCopy(at, networks);
  });

  test("a crawl fetches a site that only the chart's proxy can reach", async () => {
    const site = spawn("env", [...networks.proxyMachine.launcher, process.execPath, "-e", SITE], { stdio: "ignore" });
    cleanUp.defer(() => void site.kill());
    const seed = `http://${SITE_HOST}/`;
    const isUp = ["curl", "--silent", "--fail", "--noproxy", "*", seed];
    await expect.poll(() => networks.proxyMachine.run(isUp), POLL).toContain("proxy");
    await archives.patch("library", { crawl: [{ name: "site", seeds: [seed] }] });
    const archived = () => archives.get("library-0", `/${COLLECTION}/2030id_/${seed}`);
    await expect.poll(archived, POLL).toContain("only through the proxy");
  });
});
