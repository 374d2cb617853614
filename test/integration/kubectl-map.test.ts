/**
 * `kubectl archive map` for two real API servers with the real operator, and a context that never answers.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import type { FederationMap } from "../../kubectl/src/map/federation-map.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { dedicatedOperatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const PROGRAM = join(import.meta.dirname, "../../kubectl/src/main.ts");
const WAIT = { timeout: 120_000, interval: 1_000 };
const BOTH = ["-A", "--context=north", "--context=south", "--timeout=1m"];
const cleanUp = new AsyncDisposableStack();
let kubeconfig: string;
let north: Site;
let south: Site;

type Site = Awaited<ReturnType<typeof startSite>>;

async function startSite(name: string, archive: string) {
  const world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "archives", deadlineMs: WAIT.timeout }));
  const { standIn } = await world.startOperator({ config: { leaderElection: true } });
  await world.ready(archive);
  const { clusters, users } = parse(await readFile(world.server.kubeconfigPath, "utf8")) as Record<string, object[]>;
  const nodeID = (await world.node(archive))?.status?.nodeID ?? "";
  return { world, standIn, nodeID, archive, cluster: { ...clusters?.[0], name }, user: { ...users?.[0], name } };
}

function report({ standIn }: Site, { nodeID }: Site, state: "alive" | "dead"): void {
  standIn.reports.set(ADMIN_PATHS.peers, { peers: [{ nodeID, state, trust: "verified" }], addresses: [] });
}

async function connect(from: Site, to: Site): Promise<void> {
  const metadata = { namespace: "archives", name: to.archive };
  const spec = { nodeID: to.nodeID, endpoints: [{ name: "main", url: `https://${to.archive}.example` }] };
  const peer = { apiVersion: "archivestream.io/v1alpha1", kind: "FederationPeer", metadata, spec };
  await put(from.world.admin, peer as KubeObject, from.world.signal);
  report(from, to, "alive");
}

function plugin(...args: readonly string[]): Promise<{ code: number | null; stdout: string; stderr: string }> {
  const env = { ...process.env, PATH: `${BIN}:${process.env["PATH"]}`, KUBECONFIG: kubeconfig };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [PROGRAM, ...args], { env }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}

const mapped = async (...args: readonly string[]) =>
  JSON.parse((await plugin("map", ...args, "-o", "json")).stdout) as FederationMap;

beforeAll(async () => {
  north = await startSite("north", "library");
  south = await startSite("south", "museum");
  await Promise.all([connect(north, south), connect(south, north)]);
  const silent = cleanUp.use(createServer((socket) => socket.on("error", () => {}).resume()).listen(0, "127.0.0.1"));
  await once(silent, "listening");
  const server = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const clusters = [north.cluster, south.cluster, { name: "silent", cluster: { server } }];
  const users = [north.user, south.user, { name: "silent", user: {} }];
  const contexts = clusters.map(({ name }) => ({
    name,
    context: { cluster: name, user: name, namespace: "archives" },
  }));
  kubeconfig = join(cleanUp.use(await tempDir("map")).path, "kubeconfig");
  await writeFile(kubeconfig, JSON.stringify({ clusters, users, contexts, "current-context": "north" }));
}, 400_000);
afterAll(() => cleanUp.disposeAsync());

test("it matches the archives of two clusters, and names a cut route", async () => {
  const [library, museum] = ["north/archives/library", "south/archives/museum"];
  const routes = [
    { from: library, to: museum, state: "Connected" },
    { from: museum, to: library, state: "Connected" },
  ];
  await expect.poll(() => mapped(...BOTH), WAIT).toMatchObject({ ok: true, routes, notes: [] });
  expect((await plugin("map", ...BOTH, "--fail-on-problems")).code).toBe(0);
  expect((await mapped("--timeout=1m")).archives).toMatchObject([
    { id: library },
    { state: "Outside", nodeID: south.nodeID },
  ]);

  report(north, south, "dead");
  const cut = [{ ...routes[0], state: "Cut", reason: "DialFailed" }, routes[1]];
  await expect.poll(() => mapped(...BOTH), WAIT).toMatchObject({ ok: false, routes: cut });
  const named = expect.stringContaining("Cut (DialFailed): from library to museum") as string;
  expect(await plugin("map", ...BOTH, "--fail-on-problems")).toMatchObject({ code: 1, stdout: named });
  expect(await plugin("map", ...BOTH, "-o", "svg")).toMatchObject({ code: 0, stdout: named });
}, 400_000);

test("a context that does not answer, or does not exist, is unknown", async () => {
  const { ok, contexts } = await mapped("--context=north", "--context=silent", "--context=mistyped");
  expect([ok, contexts]).toEqual([
    false,
    [
      { name: "north" },
      { name: "silent", unknown: "no answer within 10s" },
      { name: "mistyped", unknown: expect.stringContaining("mistyped") as string },
    ],
  ]);
  expect((await plugin("map", "--context=silent", "--timeout=1s")).code).toBe(1);
}, 60_000);

test("it refuses what it does not know, and completes contexts", async () => {
  for (const args of [["library"], ["-o", "yaml"], ["--timeout=soon"], ["-l", "team=a"]])
    expect(await plugin("map", ...args)).toMatchObject({ code: 2, stdout: "" });
  expect((await plugin("__complete", "map", "--context", "s")).stdout).toBe("silent\nsouth\n:4\n");
}, 60_000);
