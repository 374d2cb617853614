/**
 * A federation in a real cluster, while operators and pods are killed: two archives that peer, search and
 * copy, and others that are discovered, approved and blocked. The tests build on each other, in order.
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { applyArchives, OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { sampleWarcFiles } from "../../demo/samples/warc-files.mjs";
import type { FederatedResponse } from "../../node/src/archive/archive.ts";
import { output } from "../../tools/scripts/command.mjs";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { DEFAULT_COLLECTION, NodeArchive, sha256Of } from "../testkit/clients/uploads.ts";
import { e2eCluster, kubectl, machineAddress, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import {
  applyBranch,
  applyObjects,
  federationPeer,
  peerAt,
  searchRepeatedly,
  startCertified,
} from "../testkit/cluster/peering-in-cluster.ts";
import { type ScriptedPeer, scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { freePort } from "../testkit/free-port.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = "archive-e2e-federation";
/** The archive of a team whose only configured peer is the library. */
const BRANCH = { namespace: "archive-e2e-branch", name: "branch" };
const SHORT_ID = 8;
const SOON = { deadlineMs: 120_000, everyMs: 500 };
/** From the change of a FederationPeer until every pod refuses the peer. */
const BLOCKED_MS = 5_000;
const COLLECTION = "manuals";
const FILES = {
  library: sampleWarcFiles("town"),
  annex: sampleWarcFiles("history"),
  outside: sampleWarcFiles("nature"),
};
const READY_COMMAND =
  "kubectl -n $NAMESPACE wait anode/library anode/annex fpeer/library fpeer/annex spol/manuals --for=condition=Ready --timeout=180s";
const PENDING_COMMAND =
  "kubectl -n $NAMESPACE get fpeer -l archivestream.io/origin=discovered -o custom-columns=NAME:.metadata.name,ADMISSION:.spec.admission,NODEID:.spec.nodeID";

const cluster = e2eCluster();
let folder: TempDir;
let visitor: ScriptedPeer;
const partners = await testAuthority("partners");

const run = (command: string, namespace = NAMESPACE): Promise<string> =>
  output("bash", ["-c", command], { env: { ...cluster.env, NAMESPACE: namespace } });
const field = (object: string, path: string) => run(`kubectl -n $NAMESPACE get ${object} -o jsonpath='${path}'`);
const nodeIdOf = (name: string) => field(`anode/${name}`, "{.status.nodeID}");
const addressOf = async (name: string, port: string) =>
  `${await machineAddress(cluster)}:${await field(`service/${name}`, `{.spec.ports[?(@.name=="${port}")].nodePort}`)}`;
const federationUrl = async (name: string) => `https://${await addressOf(name, "federation")}`;
const webUrl = async (name: string) => `http://${await addressOf(name, "web")}`;
const tokenOf = async (name: string) => atob(await field(`secret/${name}-access`, "{.data.token}"));
const connect = async (name: string) =>
  new NodeArchive({ token: await tokenOf(name), client: nodeClient(await webUrl(name)) });
const searchesAt = async (name: string) => searchRepeatedly(await webUrl(name), await tokenOf(name));
const patch = (object: string, spec: object, namespace = NAMESPACE) =>
  run(`kubectl -n $NAMESPACE patch ${object} --type=merge -p '${JSON.stringify({ spec })}'`, namespace);
const deploymentArgs = ["-n", OPERATOR_NAMESPACE, "deployment", RELEASE];

async function fill(archive: NodeArchive, files: typeof FILES.library, collection: string): Promise<void> {
  for (const { name, bytes } of files) {
    await archive.upload(bytes, collection, `?filename=${name}`);
    await archive.searchable(sha256Of(bytes), collection);
  }
}

/** Without a login. */
async function search(q: string, limit = 100, archive = "library"): Promise<FederatedResponse> {
  const response = await fetch(`${await webUrl(archive)}/api/v1/search?q=${encodeURIComponent(q)}&limit=${limit}`);
  return (await response.json()) as FederatedResponse;
}

const hasHitsOf = async (nodeId: string) =>
  (await search("river")).hits.some(({ sources }) => sources.includes(nodeId));

/** Waits for the FederationPeer that discovery creates. */
async function discovered(nodeId: string, namespace = NAMESPACE): Promise<string> {
  const found = async () => (await run(PENDING_COMMAND, namespace)).split("\n").find((line) => line.includes(nodeId));
  return `fpeer/${(await waitUntil(`${nodeId} to be discovered`, found, SOON)).split(/\s+/)[0]}`;
}

async function approve(peer: string, namespace = NAMESPACE): Promise<void> {
  await patch(peer, { admission: "Approved" }, namespace);
  await run(`kubectl -n $NAMESPACE wait ${peer} --for=condition=Ready --timeout=120s`, namespace);
}

beforeAll(async () => {
  folder = await tempDir("e2e-federation");
  await provideRestrictedNamespace(cluster, NAMESPACE);
  visitor = await scriptedPeer();
});

afterAll(async () => {
  await visitor[Symbol.asyncDispose]();
  await folder.remove();
});

test("one file creates two connected archives", async () => {
  const file = join(import.meta.dirname, "federation.yaml");
  await applyBranch(cluster, BRANCH.namespace, BRANCH.name);
  await applyArchives(cluster, { namespace: NAMESPACE, names: ["library", "annex"], file });
  await run(READY_COMMAND);
  const shown = await run("kubectl -n $NAMESPACE get anode,fpeer,spol");
  expect(shown).toMatch(/fpeer|federationpeer/);
  expect(shown).toMatch(/syncpolicy.*\/manuals +True +1 +1 /);
  // Applied now, so that gossip for the later tests proceeds meanwhile.
  const [library, branch] = await Promise.all(
    [{ namespace: NAMESPACE, name: "library" }, BRANCH].map((place) => peerAt(cluster, place)),
  );
  const ofLibrary = { matchLabels: { role: "source" } };
  const certificate = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name: "partners" } };
  await applyObjects(
    cluster,
    federationPeer(BRANCH.namespace, "library", { ...library }),
    federationPeer(NAMESPACE, BRANCH.name, { ...branch, roles: ["store"], nodeSelector: ofLibrary }),
    federationPeer(NAMESPACE, "visitor", { nodeID: visitor.nodeId, roles: ["store"] }),
    { ...certificate, stringData: { "ca.crt": partners.ca } },
  );
  const discovery = { mode: "AutoAdmit", admitSelector: {} };
  await patch("anode/library", { discovery, trust: { caBundleRefs: [{ name: "partners" }] } });
});

test("a search on one archive covers both", async () => {
  for (const name of ["library", "annex"] as const) {
    await using archive = await connect(name);
    await fill(archive, FILES[name], COLLECTION);
  }
  const both = await Promise.all(["library", "annex"].map(nodeIdOf));
  await waitUntil("hits of both archives", async () => (await Promise.all(both.map(hasHitsOf))).every(Boolean), SOON);
  for (const query of ["flood", "river bridge", '"the river"']) {
    // On a busy machine the peer's part may come too late at first.
    await expect
      .poll(() => search(query, 3), { timeout: SOON.deadlineMs, interval: SOON.everyMs })
      .toMatchObject({ coverage: { peers: { selected: 1, answered: 1 } }, hits: [{}, {}, {}] });
  }
  await using library = await connect("library");
  expect(await library.cdx("council.example/about", COLLECTION)).toHaveLength(FILES.library.length);
});

test("an archive that a third one knows by gossip alone is approved there by a patch", async () => {
  const peer = await discovered(await nodeIdOf("annex"), BRANCH.namespace);
  await patch("fpeer/branch", { nodeSelector: null });
  await approve(peer, BRANCH.namespace);
});

test("a peer that is blocked is refused by the last pod within five seconds", async () => {
  await run("kubectl -n $NAMESPACE wait fpeer/visitor --for=condition=Trusted --timeout=60s");
  const urls = await Promise.all(["library", "annex"].map(federationUrl));
  const sessions = await Promise.all(
    urls.map(async (url) => {
      const { status, body } = await visitor.handshake(url, null);
      expect(status).toBe(200);
      return { url, authorization: `ASFP ${(body["session"] as { token: string }).token}` };
    }),
  );
  const ask = async ({ url, authorization }: (typeof sessions)[number]) =>
    (await (await visitor.connect(url)).get("/collections", { authorization })).status;
  expect(await Promise.all(sessions.map(ask))).toEqual([200, 200]);
  await patch("fpeer/visitor", { admission: "Blocked" });
  const isRefused = async () => (await Promise.all(sessions.map(ask))).every((status) => status === 401);
  await waitUntil("both archives to refuse it", isRefused, { deadlineMs: BLOCKED_MS });
});

test("an archive moves to a new identity while the operators are killed, and no federated search fails", async () => {
  const before = await nodeIdOf("annex");
  const library = await nodeIdOf("library");
  // The tests before have just changed the peers.
  for (const name of ["library", "annex"]) {
    const missing = async () =>
      (await search("river", 1, name)).peers.filter(({ status }) => !["ok", "covered"].includes(status));
    await expect.poll(missing, { timeout: SOON.deadlineMs, interval: SOON.everyMs }).toEqual([]);
  }
  await using toLibrary = await searchesAt("library");
  await using toAnnex = await searchesAt("annex");
  await waitUntil("responses from both", () => toLibrary.answered.has(before) && toAnnex.answered.has(library), SOON);
  // A different value on a retry, because the first attempt may have rotated it already.
  await patch("anode/annex", { identity: { rotation: before.slice(0, SHORT_ID) } });
  const operators = ["-l", "app.kubernetes.io/name=archive-operator", "--grace-period=0", "--force"];
  await kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "delete", "pod", ...operators]);
  const hasMoved = async () => {
    // The kubelet refreshes the Secrets of a pod once a minute, and immediately when the pod changes.
    await run("kubectl -n $NAMESPACE annotate pod annex-0 --overwrite refreshed=$RANDOM");
    const after = await nodeIdOf("annex");
    return after !== before && toLibrary.answered.has(after);
  };
  await waitUntil("responses from the new identity", hasMoved, { ...SOON, everyMs: 2_000 });
  expect([...toLibrary.failures, ...toAnnex.failures]).toEqual([]);
});

test("the policy continues while the operator is down and the copying pod is killed", async () => {
  await kubectl(cluster, ["scale", ...deploymentArgs, "--replicas=0"]);
  try {
    await run("kubectl -n $NAMESPACE delete pod annex-0 --grace-period=0 --force");
    await run("kubectl -n $NAMESPACE rollout status statefulset/annex --timeout=120s");
    await using annex = await connect("annex");
    const wanted = [...FILES.library, ...FILES.annex];
    for (const { bytes } of wanted) await annex.searchable(sha256Of(bytes), COLLECTION);
    const { blobs } = (await annex.get(`/api/v1/collections/${COLLECTION}/warcs`)).json as {
      blobs: { filename: string }[];
    };
    expect(new Set(blobs.map(({ filename }) => filename))).toEqual(new Set(wanted.map(({ name }) => name)));
    for (const name of ["library", "annex"]) {
      expect((await visitor.handshake(await federationUrl(name), null)).status, "of a blocked peer").toBe(403);
    }
  } finally {
    // Other test files need it, too.
    await kubectl(cluster, ["scale", ...deploymentArgs, "--replicas=2"]);
  }
  await kubectl(cluster, ["rollout", "status", `deployment/${RELEASE}`, "-n", OPERATOR_NAMESPACE, "--timeout=120s"]);
  await run(READY_COMMAND);
});

test("an archive outside the cluster is discovered, approved by a patch, and searched", async () => {
  // The address of this machine in the cluster's network.
  const [, host = ""] = / src (\S+)/.exec(await output("ip", ["route", "get", await machineAddress(cluster)])) ?? [];
  const port = await freePort();
  const args = ["--advertise", `https://${host}:${port}`, "--seed", await federationUrl("library")];
  await using outside = await startArchiveNode({ host, port, web: true, args });
  await using archive = new NodeArchive({ token: outside.token, client: nodeClient(outside.webUrl ?? "") });
  await fill(archive, FILES.outside, DEFAULT_COLLECTION);
  const peer = await discovered(outside.nodeId);
  expect(await field(peer, "{.spec.origin}")).toBe("Discovered");
  expect(await field(peer, `{.status.conditions[?(@.type=="Ready")].reason}`)).toBe("AdmissionPending");
  await approve(peer);
  await waitUntil("pages of the archive outside", () => hasHitsOf(outside.nodeId), SOON);
  await patch(peer, { admission: "Blocked" });
  await waitUntil("no page of a blocked archive", async () => !(await hasHitsOf(outside.nodeId)), SOON);
});

test("an outside archive with a certificate from a CA that the library trusts is approved automatically", async () => {
  const partner = await startCertified(join(folder.path, "partner"), partners, await federationUrl("library"));
  try {
    const isApproved = async () =>
      (await run(PENDING_COMMAND)).split("\n").some((line) => /Approved/.test(line) && line.includes(partner.nodeId));
    await waitUntil("the operator's approval", isApproved, SOON);
  } finally {
    await partner.stop();
  }
});

test("a stopped archive is reported as unreachable by its peer", async () => {
  await run("kubectl -n $NAMESPACE scale anode/annex --replicas=0");
  await waitUntil(
    "the peer to be unreachable",
    async () => (await field("fpeer/annex", `{.status.conditions[?(@.type=="Reachable")].status}`)) !== "True",
    { deadlineMs: 180_000, everyMs: 1_000 },
  );
  expect((await search("flood", 3)).coverage.peers.answered).toBe(0);
});
