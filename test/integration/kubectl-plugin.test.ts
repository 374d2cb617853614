/**
 * `kubectl archive` as a user calls it, against a real API server with the real operator.
 *
 * @module-tag system
 */

import { execFile } from "node:child_process";
import { createPublicKey } from "node:crypto";
import { readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import {
  ADMIN_PATHS,
  type AdminPolicies,
  type FederationDocument,
  KEY_FILES,
  parseSealingKeys,
} from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { importIdentity } from "../../node/src/federation/identity/identity-exports.ts";
import { localNodeId } from "../../node/src/federation/identity/local-identity.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { PodSimulator } from "../testkit/operator/pod-simulator.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("plugin");
const PROGRAM = join(import.meta.dirname, "../../kubectl/src/main.ts");
const NOT_RUNNING = /pod lost-0 cannot be reached: .*not running.*Pending; kubectl archive why lost/;
const PEER = "ab".repeat(32);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let standIn: PodSimulator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  ({ standIn } = await world.startOperator({ config: { leaderElection: true } }));
  standIn.objectStore = { isWell: false, message: "the bucket refuses" };
  await world.create("lost", { podTemplate: { nodeSelector: { disk: "sdd" } } });
  await world.ready("library");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

function archive(...args: readonly string[]): Promise<string> {
  return plugin(...args, "--kubeconfig", world.server.kubeconfigPath, "-n", NAMESPACE);
}

async function plugin(...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PATH: `${BIN}:${process.env["PATH"]}` };
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, ...args], { env });
  return stdout;
}

/** One line for each object. */
async function unwrappedStatus(): Promise<string> {
  return (await archive("status")).replaceAll(/\n +/g, " ");
}

test("status lists all objects, and why they are not ready", async () => {
  const lines = (await archive("status")).split("\n");
  expect(lines).toContainEqual(expect.stringMatching(/^archivenode\/library +True$/));
  expect(lines).toContainEqual(expect.stringMatching(/^archivenode\/lost +False +\w+ \(\w+: \w+\) /));
});

test("status shows the problems of an archive that is ready", async () => {
  await world.create("bucketless", {
    storage: { objectStore: { endpoint: "https://s3.example.org", bucket: "files" } },
  });
  const shows = async () =>
    /^archivenode\/bucketless +True +Problem \(ObjectStoreHealthy: Failed\) .*refuses/m.test(await unwrappedStatus());
  await waitUntil("the problem", shows, WAIT);
});

test("why names the pod behind an archive that is not ready, and why it cannot be scheduled", async () => {
  const cause = /archivenode\/lost\n.*→.*\n {2}pod\/lost-0\n {4}cannot be scheduled: .*node affinity\/selector/s;
  const saysWhy = async () => cause.test(await archive("why", "lost"));
  await waitUntil("the cause to be known", saysWhy, WAIT);
  expect(await archive("why", "archivenode/library")).toBe("archivenode/library\n  is ready\n");
});

test("why follows a collection to its archive", async () => {
  const collection = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "ArchiveCollection",
    metadata: { name: "maps" },
    spec: { nodeRef: { name: "lost" }, access: "Private" },
  };
  const kubectl = (input: string, ...args: readonly string[]) =>
    output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, "-n", NAMESPACE, ...args], { input });
  await kubectl(JSON.stringify(collection), "apply", "-f", "-");
  // The operator may replace this status; the collection is not ready either way.
  const conditions = [
    { type: "Ready", status: "False", reason: "Unavailable", message: "", lastTransitionTime: "2026-01-01T00:00:00Z" },
  ];
  const patch = JSON.stringify({ status: { observedGeneration: 1, conditions } });
  await kubectl("", "patch", "acol", "maps", "--subresource=status", "--type=merge", "--patch", patch);
  expect(await archive("why", "collection/maps")).toMatch(/^archivecollection\/maps\n.*→.*\n {2}archivenode\/lost\n/s);
  expect(await archive("status")).toMatch(/^archivecollection\/maps +False +Problem /m);
  await kubectl("", "delete", "acol", "maps");
});

test("why of a file names the archives that it cannot ask, and the cause", async () => {
  const output = await archive("why", "0".repeat(64));
  expect(output).toMatch(/^archivenode\/lost\n {2}its policies cannot be read: .*\n {2}pod\/lost-0/ms);
  expect(output).toContain("archivenode/library");
});

test("why says what to do about a peer that was suspended", async () => {
  const peer = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "FederationPeer",
    metadata: { name: "town", namespace: NAMESPACE },
    spec: { nodeID: PEER, endpoints: [{ name: "main", url: "https://town.example:8443" }], suspend: true },
  };
  const apply = ["--kubeconfig", world.server.kubeconfigPath, "apply", "-f", "-"];
  await output(join(BIN, "kubectl"), apply, { input: JSON.stringify(peer) });
  const decides = async () => (await archive("why", "peer/town")).includes("→ spec.suspend is true");
  await waitUntil("the remedy", decides, WAIT);
});

test("why tests the connection to a peer in the archives that select it, or says why it cannot", async () => {
  await world.create("selected", { podTemplate: { nodeSelector: { disk: "sdd" } } });
  const kubectl = (input: string, ...args: readonly string[]) =>
    output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, "-n", NAMESPACE, ...args], { input });
  await kubectl("", "label", "archivenode", "selected", "team=north");
  const matchExpressions = [
    { key: "team", operator: "NotIn", values: ["south", "west"] },
    { key: "retired", operator: "DoesNotExist" },
  ];
  const peer = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "FederationPeer",
    metadata: { name: "village" },
    spec: {
      nodeID: "cd".repeat(32),
      endpoints: [{ name: "main", url: "https://village.example:8443" }],
      nodeSelector: { matchLabels: { team: "north" }, matchExpressions },
    },
  };
  await kubectl(JSON.stringify(peer), "apply", "-f", "-");
  const cause =
    /\n {2}archivenode\/selected\n {4}the connection cannot be tested: pod selected-0 cannot be reached: .*Pending.*\n$/;
  await waitUntil("the test", async () => cause.test(await archive("why", "peer/village")), WAIT);
  expect(await archive("why", "peer/village")).not.toContain("archivenode/library");
});

test.each(["--help", "-h", "help", "upload --help"])("%s prints the commands", async (words) => {
  expect(await archive(...words.split(" "))).toContain("upload ARCHIVE FILE...");
});

test("mistakes are explained in a line", async () => {
  await expect(archive("why", "pod/library-0")).rejects.toThrow(
    "pod: expected archivenode, archivecollection, federationpeer, syncpolicy, crawl or federationgroup",
  );
  await expect(archive("why", "nobody")).rejects.toThrow('"nobody" not found');
  await expect(archive("status", "--everywhere")).rejects.toThrow("Unknown option '--everywhere'");
});

// Reaching the pod needs a kubelet: test/e2e/growing-archive.test.ts.
test("backups runs in the primary, and fails with the reason if that pod does not run", async () => {
  await waitUntil("the pod", () => world.get("Pod", "lost-0"), WAIT);
  await expect(archive("backups", "lost")).rejects.toThrow(NOT_RUNNING);
  await expect(archive("backups", "unknown")).rejects.toThrow('"unknown" not found');
  await expect(archive("backups")).rejects.toMatchObject({ code: 2 });
});

test("the copy map and mirrors are managed in the primary", async () => {
  await expect(archive("copies", "lost", "report", "news", "--format", "csv")).rejects.toThrow(NOT_RUNNING);
  await expect(archive("mirror")).rejects.toMatchObject({ code: 2 });
});

test("invitations are managed in the primary", async () => {
  await expect(archive("invite", "lost", "--expires", "1h", "--offer", "news")).rejects.toThrow(NOT_RUNNING);
  await expect(archive("revoke", "lost", "asfp-invite1.cut")).rejects.toThrow("expected an ID from");
});

test("promote says that an archive with a bucket has no promotion", async () => {
  const objectStore = { endpoint: "https://s3.example.org", bucket: "library" };
  await world.create("offloaded", { replicas: 2, storage: { objectStore } });
  await expect(archive("promote", "offloaded")).rejects.toThrow("so no pod can be promoted");
  expect(await archive("status")).toContain("primary: offloaded-0");
});

test("promote chooses the second pod of an archive with a bucket, and refuses a cache replica", async () => {
  await world.edit("ArchiveNode", "offloaded", { spec: { replicas: 3, failover: { promotableReplica: true } } });
  await expect
    .poll(() => archive("promote", "offloaded", "--dry-run"), { timeout: 60_000 })
    .toContain("offloaded-1 will replace offloaded-0");
  await expect(archive("promote", "offloaded", "offloaded-reader-0")).rejects.toThrow("is a cache replica");
});

async function sealingKeysOf(name: string): Promise<readonly Buffer[]> {
  const secret = await world.get<KubeObject & { data: Record<string, string> }>("Secret", `${name}-keys`);
  return parseSealingKeys(Buffer.from(secret?.data[KEY_FILES.sealingKeys] ?? "", "base64").toString());
}

test("identity create makes the Secret and the recovery key of a new archive, and replaces neither", async () => {
  await using folder = await tempDir("plugin");
  const file = join(folder.path, "recovery.key");
  const nodeID = (await archive("identity", "create", "keyed", file)).trim();
  await expect(archive("identity", "create", "keyed", `${file}.2`)).rejects.toThrow("never replaced");
  await expect(archive("identity", "create", "unkeyed", file)).rejects.toThrow("cannot be created");
  expect(await world.get("Secret", "unkeyed-identity")).toBeUndefined();
  expect((await stat(file)).mode & 0o077).toBe(0);
  const recovery = createPublicKey(await readFile(file)).export({ type: "spki", format: "pem" });
  const secret = await world.get("Secret", "keyed-identity");
  expect(secret).toMatchObject({ data: { "recovery.pub": btoa(recovery.toString()) } });
  expect(secret?.metadata.annotations).toBeUndefined();
  await world.ready("keyed");
  expect(await world.get("ArchiveNode", "keyed")).toMatchObject({ status: { nodeID } });
});

test("a mirrored archive asks for an export of its key, from which a new archive gets the identity", async () => {
  const folder = await tempDir("plugin");
  cleanUp.defer(() => folder.remove());
  const [file = "", passphraseFile = "", keys = ""] = ["key.pem", "words", "keys"].map((one) => join(folder.path, one));
  const identity = (...args: readonly string[]) => archive("identity", ...args, "--passphrase-file", passphraseFile);
  const secretOf = async (name: string) =>
    (await world.get<KubeObject & { data: Record<string, string> }>("Secret", `${name}-identity`))?.data;
  await writeFile(passphraseFile, "correct horse battery\n");
  standIn.overrides.set("mirrored-0", () => ({ isMirrored: true }));
  await world.ready("mirrored");
  await world.until("mirrored", "IdentityNotExported", "True");
  expect(await unwrappedStatus()).toMatch(/^archivenode\/mirrored +True .*\(IdentityNotExported: .*identity export/m);

  const nodeID = (await identity("export", "mirrored", file)).trim();
  await waitUntil("the warning to end", async () => !(await world.condition("mirrored", "IdentityNotExported")), WAIT);
  await importIdentity(keys, await readFile(file, "utf8"), "correct horse battery", new Date());
  expect(await localNodeId(keys)).toBe(nodeID);
  await expect(identity("export", "library", file)).rejects.toThrow("cannot be created");
  await expect(identity("import", "library", file)).rejects.toThrow("holds another identity");

  await identity("import", "rebuilt", file);
  standIn.overrides.set("rebuilt-0", () => ({ isMirrored: true }));
  await world.ready("rebuilt");
  expect(await world.get("ArchiveNode", "rebuilt")).toMatchObject({ status: { nodeID } });
  expect((await secretOf("rebuilt"))?.["recovery.pub"]).toBe((await secretOf("mirrored"))?.["recovery.pub"]);
  expect(await world.condition("rebuilt", "IdentityNotExported")).toBeUndefined();

  await world.edit("ArchiveNode", "rebuilt", { spec: { identity: { rotation: "next" } } });
  await world.until("rebuilt", "IdentityNotExported", "True");

  // After a rotation, the export also opens the secrets in older backups. PowerShell saves it as UTF-16.
  const rotated = join(folder.path, "rotated.pem");
  await identity("export", "rebuilt", rotated);
  await writeFile(rotated, `\ufeff${await readFile(rotated, "utf8")}`, "utf16le");
  await identity("import", "third", rotated);
  await world.ready("third");
  expect(await sealingKeysOf("third")).toEqual([expect.any(Buffer), ...(await sealingKeysOf("mirrored"))]);
});

test("a user who may only use Crawls creates one, follows it, and sees it in the status", async () => {
  // No operator watches this namespace: the test writes the status.
  const namespace = freshName("team");
  const admin = (...args: readonly string[]) =>
    output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, "-n", namespace, ...args]);
  await admin("create", "namespace", namespace);
  await admin("create", "role", "team", "--verb=create,get,list", "--resource=crawls.archivestream.io");
  await admin("create", "rolebinding", "team", "--role=team", "--user=team");
  const folder = await tempDir("plugin");
  cleanUp.defer(() => folder.remove());
  const config = parse(await readFile(world.server.kubeconfigPath, "utf8")) as { users: { user: object }[] };
  const users = config.users.map((one) => ({ ...one, user: { ...one.user, as: "team" } }));
  const kubeconfig = join(folder.path, "kubeconfig");
  await writeFile(kubeconfig, JSON.stringify({ ...config, users }));
  const asTeam = (...args: readonly string[]) => plugin(...args, "--kubeconfig", kubeconfig, "-n", namespace);
  await waitUntil(
    "the role to apply",
    () => admin("get", "crawls.archivestream.io", "--as=team").then(() => true),
    WAIT,
  );

  const followed = asTeam("crawl", "example.org", "--archive", "library", "-c", "news", "--follow");
  const name = await waitUntil(
    "the Crawl",
    async () => (await admin("get", "crawls", "-o", "name")).trim() || undefined,
    WAIT,
  );
  const complete = { type: "Complete", status: "True", reason: "Finished", message: "" };
  const conditions = [complete, { ...complete, type: "Ready", reason: "Ready" }].map((one) => ({
    ...one,
    lastTransitionTime: "2026-01-01T00:00:00Z",
  }));
  const status = { observedGeneration: 1, phase: "Complete", pages: 3, bytes: 2_000, failures: 0, conditions };
  await admin("patch", name, "--subresource=status", "--type=merge", "--patch", JSON.stringify({ status }));
  expect(await followed).toMatch(/^crawl\/example-org-\w{5} created\n.*Complete: 3 pages, 2.0 kB, 0 failures\n$/s);
  expect(await asTeam("status")).toMatch(/^crawl\/example-org-\w{5} +True +Complete: 3 pages/);
});

test("the results of spec.crawl are in the status of the archive, and in its Events", async () => {
  const begun = "2026-01-01T00:00:00Z";
  const report = { name: "news", phase: "Complete", result: "Finished", pages: 2, bytes: 30, failures: 1 } as const;
  standIn.crawls = () => ({ crawls: [{ ...report, begun, ended: begun }] });
  await world.create("crawling", { crawl: [{ name: "news", seeds: ["https://news.example/"] }] });
  const events = ["--kubeconfig", world.server.kubeconfigPath, "-n", NAMESPACE, "events", "--for=archivenode/crawling"];
  const isAnnounced = async () => (await output(join(BIN, "kubectl"), events)).includes("CrawlCompleted");
  await waitUntil("the Event", isAnnounced, WAIT);
  expect(await archive("status")).toContain("crawl news: Complete: 2 pages, 30 B, 1 failure");
});

test("sync waits for the run that it has requested, and says why there is none", async () => {
  const objects = federationObjects(world);
  const peer = "12".repeat(32);
  await objects.peer("source", { nodeID: peer, endpoints: [{ name: "main", url: "https://source.example" }] });
  await objects.policy("nightly", { nodeName: "library", peerIDs: [peer], schedule: "@daily" });
  const report = (runsOf: (uid: string, request: string) => Pick<AdminPolicies, "runs">) =>
    standIn.reports.set(ADMIN_PATHS.policies, ({ policies }: FederationDocument) => {
      const { uid = "", request = "" } = policies.find(({ name }) => name === "nightly") ?? {};
      return { policies: [], ...runsOf(uid, request) };
    });
  const answer = (policy: string, request: string, ...reasons: readonly string[]) => {
    const failures = reasons.map((reason) => ({ peer, collection: "default", reason }));
    return { runs: [{ policy, peers: [{ peer }], peersOmitted: 0, requested: { request, failures } }] };
  };
  const fails = (text: string, ...args: readonly string[]) =>
    expect(archive("sync", "nightly", ...args)).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining(text) as unknown,
    });
  report(() => ({}));
  await fails("runs an earlier release");
  report((uid, request) => answer(uid, request, "window-closed"));
  await waitUntil(
    "the new release",
    async () => {
      const policy = await world.get<KubeObject & { status?: { peers?: object } }>("SyncPolicy", "nightly");
      return policy?.status?.peers;
    },
    WAIT,
  );
  await fails("no transfer window");
  report(answer);
  expect(await archive("sync", "nightly")).toContain("syncpolicy/nightly has succeeded");
  report((uid) => answer(uid, "an earlier request"));
  await fails("SYNC_TIMEOUT", "--timeout=2s", "--json");
  await world.edit("SyncPolicy", "nightly", { spec: { suspend: true } });
  await fails("it is suspended");
});
