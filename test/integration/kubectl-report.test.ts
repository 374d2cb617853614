/**
 * `kubectl archive report` against a real API server with the real operator. Everything that must not be in the bundle
 * contains the word "canary", or is listed in `PLAIN`.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = "web";
const PROGRAM = join(import.meta.dirname, "../../kubectl/src/main.ts");
const WRAPPER = join(import.meta.dirname, "../testkit/clients/kubectl-with-pods.mjs");
const PLAIN = { address: "198.51.100.77", ipv6: "2001:db8::77", typed: "open the archive", search: "lost private key" };
const HOSTILE = `cannot fetch https://canary:canary@canary.example/canary?X-Amz-Signature=canary or canary.example/a for ${PLAIN.address} and ${PLAIN.ipv6}, Bearer canary asfp-invite1.canary, type ${PLAIN.typed}, search "${PLAIN.search}"`;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let folder: string;
let token: string;

const kubectl = (input: object | undefined, ...args: readonly string[]) =>
  output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, ...args], {
    input: JSON.stringify(input) ?? "",
  });

/** On the client, so that the manifest is also in an annotation. */
function apply(kind: string, name: string, fields: object, metadata: object = {}): Promise<string> {
  const apiVersion = /^(Pod|Secret|Event|Namespace)$/.test(kind) ? "v1" : "archivestream.io/v1alpha1";
  const own = { name, namespace: NAMESPACE, labels: { site: "canary" }, annotations: { note: "canary" }, ...metadata };
  return kubectl({ apiVersion, kind, metadata: own, ...fields }, "apply", "-f", "-");
}

function report(...args: readonly string[]) {
  const env = { ...process.env, PATH: `${folder}:${process.env["PATH"]}`, KUBECONFIG: world.server.kubeconfigPath };
  const options = { cwd: folder, env: { ...env, ARCHIVE_TOKEN: "canary" } };
  return promisify(execFile)(process.execPath, [PROGRAM, "report", ...args], options);
}

/** The contents of a new bundle, by path. */
async function unpacked(...args: readonly string[]): Promise<Readonly<Record<string, string>>> {
  await writeFile(join(folder, "calls"), "");
  const file = join(folder, (await report(...args)).stdout.trim());
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  await using target = await tempDir("unpacked");
  await output("tar", ["-xzf", file, "--strip-components=1", "-C", target.path]);
  const paths = (await readdir(target.path, { recursive: true })).filter((path) => /\.(json|txt|log)$/.test(path));
  const read = async (path: string) => [path, await readFile(join(target.path, path), "utf8")] as const;
  const files = Object.fromEntries(await Promise.all(paths.map(read)));
  const forbidden = ["canary", btoa("canary"), "last-applied", "managedFields", token, ...Object.values(PLAIN)];
  const lines = Object.entries(files).flatMap(([path, text]) => text.split("\n").map((line) => `${path}: ${line}`));
  expect(lines.filter((line) => forbidden.some((text) => line.includes(text)))).toEqual([]);
  return files;
}

async function writePodOutputs(): Promise<void> {
  const stack = `Error: ${HOSTILE}\n    at run (file:///app/node/src/main.js:12:3)\n    at https://canary.example/a.js:1:1`;
  const err = { type: "Error", code: "ECONNREFUSED", message: HOSTILE, stack, details: { url: "canary" } };
  const fields = { url: "https://canary.example/", query: PLAIN.search, proxy: PLAIN.address, canary: 1, err };
  const line = JSON.stringify({ level: "warn", msg: "the backup failed", crawl: "canary", reason: HOSTILE, ...fields });
  const ofOperator = (namespace: string, name: string) =>
    JSON.stringify({ level: "info", kind: "Crawl", namespace, name, msg: "changed" });
  const problem = { code: "crawl-failed", severity: "error", subject: "canary", message: HOSTILE, command: "canary" };
  const outputs = {
    "library-0.log": `${line}\n${line.slice(0, 200)}\n${HOSTILE}\n`,
    "library-0.previous.log": `archive-node: the volume is full\n${stack}\n`,
    "operator-0.log": `${ofOperator(NAMESPACE, "canary-example-x7k2p")}\n${ofOperator("other-team", "canary")}\n`,
    "other-0.log": `${line}\n`.repeat(4_000),
    "exec.out": JSON.stringify({ name: "canary", version: "0.1.0", files: 7, problems: [problem] }),
  };
  for (const [name, text] of Object.entries(outputs)) await writeFile(join(folder, name), text);
  const script = `#!/bin/sh\nexec "${process.execPath}" "${WRAPPER}" "${folder}" "${join(BIN, "kubectl")}" "$@"\n`;
  await writeFile(join(folder, "kubectl"), script, { mode: 0o755 });
}

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: NAMESPACE, ...WAIT }));
  folder = cleanUp.use(await tempDir("report")).path;
  const { standIn } = await world.startOperator();
  standIn.objectStore = { isWell: false, message: HOSTILE };
  const seeds = ["https://canary.example/seed"];
  const steps = [{ url: "https://canary.example/", do: [{ type: PLAIN.typed, into: "#canary" }] }];
  const env = [{ name: "PASSWORD", value: "canary" }];
  await apply("ArchiveNode", "library", {
    spec: {
      collections: [
        { name: "news", access: "Private", exclude: ["canary.example/excluded"], networks: [`${PLAIN.address}/32`] },
      ],
      crawl: [{ name: "canary", seeds, headers: { "X-Key": "canary" }, browser: true, steps }],
      storage: { objectStore: { endpoint: "https://canary.example", bucket: "canary" } },
      podTemplate: { env, sidecars: [{ name: "proxy", image: "proxy:1", args: ["--password=canary"], env }] },
    },
  });
  await apply("ArchiveCollection", "maps", {
    spec: {
      nodeRef: { name: "other" },
      access: "Public",
      exclude: ["canary.example/map"],
      description: { text: "canary" },
    },
  });
  await apply("Crawl", "canary-example-x7k2p", { spec: { collection: "news", nodes: [{ name: "library" }], seeds } });
  await apply("Secret", "invitation", { stringData: { invitation: "asfp-invite1.canary" } });
  await apply("FederationPeer", "town", { spec: { invitationRef: { name: "invitation" } } });
  const involvedObject = { kind: "Pod", namespace: NAMESPACE, name: "library-0" };
  await apply("Event", "canary", { involvedObject, type: "Warning", reason: "BackOff", message: HOSTILE });
  const containers = [{ name: "operator", image: "archive-operator:0.1.0", env }];
  const { namespace } = world.installation;
  await kubectl(undefined, "create", "serviceaccount", "report", "-n", namespace);
  const labels = { "app.kubernetes.io/name": "archive-operator" };
  await apply("Pod", "operator-0", { spec: { serviceAccountName: "report", containers } }, { namespace, labels });
  cleanUp.defer(async () => void (await kubectl(undefined, "delete", "pod", "operator-0", "-n", namespace, "--force")));
  await world.ready("library", "other");
  await world.until("library", "ObjectStoreHealthy", "False");
  const lastState = { terminated: { exitCode: 1, reason: "Error", message: HOSTILE } };
  const container = { name: "archive-node", image: "x", imageID: "", ready: true, restartCount: 1, lastState };
  const patch = JSON.stringify({ status: { containerStatuses: [container] } });
  await kubectl(undefined, "patch", "pod", "library-0", "-n", NAMESPACE, "--subresource=status", "--patch", patch);
  const access = await world.get<KubeObject & { data: { token: string } }>("Secret", "library-access");
  token = atob(access?.data.token ?? "").trim();
  await writePodOutputs();
});
afterAll(() => cleanUp.disposeAsync());

test("the bundle of an archive explains its problems, without secrets or addresses", async () => {
  const files = await unpacked("library", "-n", NAMESPACE);
  const fileOf = (path: string) => files[`${NAMESPACE}/${path}`] ?? "";
  expect(JSON.parse(fileOf("archivenode/library.json"))).toMatchObject({
    spec: { collections: [{ name: "news", exclude: ["[1 withheld]"] }], podTemplate: { env: [{ name: "PASSWORD" }] } },
  });
  expect(files["status.txt"]).toMatch(
    /archivenode\/library +True .*\(ObjectStoreHealthy: Failed\).*crawl\/crawl-\w{8} /s,
  );
  expect(files["versions.json"]).toMatch(/"serverVersion": \{\s+"gitVersion": "v1\..*archive-operator:0\.1\.0/s);
  expect(files["events.json"]).toMatch(/cannot fetch \[withheld\].*"BackOff"/s);
  expect(fileOf("statefulset/library.json")).toContain('"replicas": 1');
  expect(fileOf("pod/library-0.log")).toMatch(/"the backup failed".*"ECONNREFUSED".*"node\/src\/main.js:12"/);
  expect(fileOf("pod/library-0.previous.log")).toContain("archive-node: the volume is full");
  expect(fileOf("archivenode/library.problems.json")).toContain('"crawl-failed"');
  expect(files[`${world.installation.namespace}/pod/operator-0.log`]).toMatch(/^\{.*"name":"crawl-\w{8}".*\}\n$/);
  expect(files["not-collected.txt"]).toContain("container proxy: the logs of sidecars are never collected");
  expect(Object.keys(files).filter((path) => /\/other[-.]/.test(path))).toEqual([]);
  expect(await readFile(join(folder, "calls"), "utf8")).not.toMatch(/secret|configmap/);
});

test("the bundle of a namespace has bounded logs, and its archives do not get the user's token", async () => {
  const files = await unpacked("-n", NAMESPACE, "-o", "namespace.tar.gz");
  expect(files[`${NAMESPACE}/pod/other-0.log`]?.length).toBeLessThan(2 * 2 ** 20);
  expect(files["not-collected.txt"]).toContain("other-0.log: its last lines exceed the limit of size");
  expect(await readFile(join(folder, "calls"), "utf8")).toContain("get secret other-access");
});

test("the bundle of the cluster has all namespaces", async () => {
  await (await world.beside("museum")).create("asleep", { replicas: 0 });
  const files = await unpacked("-A", "-o", "cluster.tar.gz");
  expect(files["status.txt"]).toMatch(/^museum\/archivenode\/asleep /m);
  expect(files).toHaveProperty([`${NAMESPACE}/archivenode/library.problems.json`]);
  expect(files["not-collected.txt"]).not.toContain("asleep");
});

test("the bundle lists what the user may not read", async () => {
  const admin = (...args: readonly string[]) => kubectl(undefined, "-n", NAMESPACE, ...args);
  await admin("create", "role", "few", "--verb=list", "--resource=archivenodes.archivestream.io");
  await admin("create", "rolebinding", "few", "--role=few", `--user=${NAMESPACE}`);
  await waitUntil("the role to apply", () => admin("get", "archivenodes", `--as=${NAMESPACE}`).then(() => true), WAIT);
  const kubeconfig = await world.server.userKubeconfig(NAMESPACE, []);
  const files = await unpacked("-n", NAMESPACE, "--kubeconfig", kubeconfig, "-o", "few.tar.gz");
  expect(files).toHaveProperty([`${NAMESPACE}/archivenode/library.json`]);
  for (const part of [/^crawls\S*: .*Forbidden/m, /^events: /m, /^pods: /m, /^log of the operator/m, /problems.json: /])
    expect(files["not-collected.txt"]).toMatch(part);
});

test("mistakes write nothing", async () => {
  await writeFile(join(folder, "taken"), "mine");
  await expect(report("-n", NAMESPACE, "-o", "taken")).rejects.toThrow("taken exists already");
  expect(await readFile(join(folder, "taken"), "utf8")).toBe("mine");
  await expect(report("nobody", "-n", NAMESPACE)).rejects.toThrow('"nobody" not found');
  await expect(report("library", "-A")).rejects.toThrow("either ARCHIVE or --all-namespaces");
  await expect(report("-l", "team=north")).rejects.toThrow("report has no");
});
