/**
 * One `kubectl apply` makes a group of three ArchiveNodes in two namespaces and an archive outside the cluster, which keeps
 * three copies of public and private collections. The tests build on each other.
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { API_VERSION, type FederationGroup } from "@archivestream/crds";
import type { CopySummary } from "@archivestream/node/contract";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { nodeCommandJson } from "../testkit/clients/node-command.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { CLUSTER_WAIT, DeliveredArchives, kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { machineOf, networkNamespace, privateNetwork } from "../testkit/networks/network-namespace.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: 2_000 };
const BRANCH = "archive-e2e-branch";
const [MACHINE, PARTNER] = ["198.18.201.2", "198.18.201.3"];
const PARTNER_URL = `https://${PARTNER}:8443`;
const OWNED = [
  { owner: "library", name: "news", access: "Public" },
  { owner: "library", name: "minutes", access: "Private" },
  { owner: "museum", name: "letters", access: "Private" },
].map((collection) => ({ ...collection, file: sampleFile({ name: collection.name, pages: 3 }) }));

const cluster = e2eCluster();
const kind = kindName(cluster) ?? "";
const archives = new DeliveredArchives(cluster);
const plugin = pluginFor(cluster);
const cleanUp = new AsyncDisposableStack();
let partner: ArchiveNodeProcess;
let partnerConfig: string;

const object = (type: string, namespace: string, name: string, spec: object) => ({
  ...{ apiVersion: API_VERSION, kind: type },
  ...{ metadata: { namespace, name }, spec },
});

function archiveNode(namespace: string, archive: string) {
  const collections = OWNED.filter(({ owner }) => owner === archive).map(({ name, access }) => ({
    ...{ name, access },
    ...{ group: "heritage", copies: { minCopies: 3 } },
  }));
  return object("ArchiveNode", namespace, archive, {
    storage: { size: "1Gi" },
    resources: { requests: { cpu: "20m", memory: "256Mi" } },
    endpoint: { service: { type: "NodePort" } },
    ...(collections.length > 0 && { collections }),
  });
}

/** The groups come first, and the one that agrees comes before the founder's. */
const federation = () => [
  object("FederationGroup", BRANCH, "heritage", {
    ...{ nodeRef: { name: "records" }, space: "200Mi" },
    join: { groupRef: { namespace: NAMESPACE, name: "heritage" } },
  }),
  object("FederationGroup", NAMESPACE, "heritage", {
    ...{ nodeRef: { name: "library" }, space: "100Mi", gracePeriod: "45s" },
    members: [
      { nodeRef: { name: "museum" }, space: "100Mi" },
      { nodeRef: { namespace: BRANCH, name: "records" } },
      { nodeID: partner.nodeId, addresses: [PARTNER_URL] },
    ],
  }),
  // The partner's address is private, so the other namespace has to allow it itself.
  federationPeer(BRANCH, "partner", { nodeID: partner.nodeId, endpoints: [{ name: "main", url: PARTNER_URL }] }),
  ...[archiveNode(NAMESPACE, "library"), archiveNode(NAMESPACE, "museum"), archiveNode(BRANCH, "records")],
];

async function statusIn(namespace: string): Promise<FederationGroup["status"]> {
  const printed = await kubectl(cluster, ["-n", namespace, "get", "federationgroup/heritage", "-o", "json"]);
  return (JSON.parse(printed) as FederationGroup).status;
}

const untilCondition = (namespace: string, type: string) =>
  expect
    .poll(async () => (await statusIn(namespace))?.conditions?.find((one) => one.type === type), POLL)
    .toMatchObject({ status: "True" });

interface Copies {
  readonly collections: readonly { readonly summary: CopySummary }[];
}

async function copiesAt(archive: string): Promise<readonly CopySummary[]> {
  const { collections } =
    archive === "partner"
      ? await nodeCommandJson<Copies>("copies", "--data", partner.dataDir)
      : (JSON.parse(await plugin("copies", archive, "--json")) as Copies);
  return collections.map(({ summary }) => summary);
}

describe.runIf(kind !== "")("a group", { tags: "full" }, () => {
  beforeAll(async () => {
    await buildProgram("kubectl");
    for (const namespace of [NAMESPACE, BRANCH]) await provideRestrictedNamespace(cluster, namespace);
    const network = cleanUp.use(await privateNetwork());
    await network.attach(machineOf(await inMachineNetwork(kind)), MACHINE);
    // It has no route to the pods, and cannot resolve their names.
    const outside = cleanUp.use(await networkNamespace());
    await network.attach(outside, PARTNER);
    partnerConfig = join(cleanUp.use(await tempDir("config")).path, "archive.yaml");
    await writeFile(partnerConfig, "{}");
    const options = { launcher: outside.launcher, host: PARTNER, port: 8443, args: ["--config", partnerConfig] };
    partner = cleanUp.use(await startArchiveNode(options));
    const remove = ["delete", "namespace", NAMESPACE, BRANCH, "--ignore-not-found", "--timeout=180s"];
    cleanUp.defer(async () => void (await kubectl(cluster, remove)));
  });
  afterAll(() => cleanUp.disposeAsync());

  test("starts with one kubectl apply, and the outside archive joins with one entry", async () => {
    await applyObjects(cluster, ...federation());
    await expect.poll(async () => (await statusIn(NAMESPACE))?.members?.total, POLL).toBe(4);
    const joins = { nodeID: (await statusIn(NAMESPACE))?.coordinator?.nodeID, group: "heritage" };
    await writeFile(partnerConfig, JSON.stringify({ groups: [{ name: "heritage", space: 2 ** 30, joins }] }));
    for (const namespace of [NAMESPACE, BRANCH]) {
      await untilCondition(namespace, "Ready");
      await untilCondition(namespace, "MembersReady");
      expect((await statusIn(namespace))?.members).toMatchObject({ summary: "4/4", unapproved: 0 });
    }
    const peers = () => archives.kubectl("get", "federationpeers", "--no-headers");
    await expect.poll(async () => (await peers()).match(/-member-.* Group +Approved .* True /g), POLL).toHaveLength(6);
  });

  test("keeps three verified copies of public and private collections", async () => {
    for (const { owner, name, file } of OWNED) {
      await using archive = await archives.connect(owner);
      const isStored = async () => [200, 201].includes((await archive.upload(file.bytes, name)).status);
      await waitUntil(`${owner} to store a file`, isStored, CLUSTER_WAIT);
    }
    for (const { owner, name } of OWNED) {
      const copies = async () => (await copiesAt(owner)).find(({ collection }) => collection === name);
      await expect.poll(copies, { ...POLL, message: name }).toMatchObject({ files: 1, fewestCopies: 3 });
    }
    for (const namespace of [NAMESPACE, BRANCH]) {
      await expect.poll(async () => (await statusIn(namespace))?.collections, POLL).toEqual({ total: 3, atRisk: 0 });
    }
    expect((await copiesAt("partner")).filter(({ files }) => files === 1)).not.toEqual([]);
    expect(await archives.kubectl("get", "fgroup")).toMatch(/heritage +library +True +Member +4\/4 .* 3 +0 /);
    expect(await plugin("status")).toMatch(/federationgroup\/heritage +True +members: 4\/4 connected/);
    expect(await plugin("group", "museum", "show", "heritage")).toContain("letters");
    expect(await plugin("group", "library", "invite", "heritage")).toMatch(/^asfp-invite1\.\S+\s*$/);
    const reachable = '{.status.conditions[?(@.type=="PeersReachable")].reason}';
    await expect.poll(() => archives.field("archivenode/museum", reachable), POLL).toBe("AllReachable");
  });

  test("returns to three copies after its coordinator, who owns collections, is destroyed", async () => {
    await archives.kubectl("delete", "archivenode/library", "--cascade=foreground");
    await archives.kubectl("delete", "pvc/data-library-0", "--ignore-not-found");
    await expect.poll(async () => (await statusIn(BRANCH))?.members?.lost, POLL).toBe(1);
    for (const archive of ["museum", "partner"]) {
      const kept = async () =>
        (await copiesAt(archive)).filter(({ files, fewestCopies }) => files === 1 && fewestCopies === 3);
      await expect.poll(kept, { ...POLL, message: archive }).toHaveLength(OWNED.length);
    }
    for (const namespace of [NAMESPACE, BRANCH]) await untilCondition(namespace, "CopiesSufficient");
  });

  test("does not hold up the deletion of a namespace", async () => {
    await kubectl(cluster, ["delete", "namespace", BRANCH, "--timeout=120s"]);
  });
});
