/** Real OpenSearch servers on loopback, alone or as a cluster, for tests and benchmarks. */
import { cp, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { openSearchProgram } from "../../../tools/cluster/opensearch-program.mjs";
import { type ServerProcess, startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";

export interface OpenSearchServer extends AsyncDisposable {
  readonly url: string;
  /** `undefined` for a server that was given by its URL. */
  readonly pid: number | undefined;
  /** Sends a request that must succeed, and returns the parsed response. */
  readonly call: <T = unknown>(method: string, path: string, body?: unknown) => Promise<T>;
}

const READY_MS = 240_000;
/** Without the optimizing compiler, and without verifying thousands of classes. */
const SHORT_LIVED_JAVA = [
  "-XX:TieredStopAtLevel=1",
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
];
const SHORT_LIVED_SERVER = [
  "-XX:ReservedCodeCacheSize=128m",
  "-XX:-UseG1GC",
  "-XX:+UseSerialGC",
  "-XX:-AlwaysPreTouch",
];

/** On a busy machine, a cluster with the default timeouts elects no manager. A killed server is noticed by its closed connections. */
const PATIENT_CLUSTER = {
  "cluster.election.duration": "20s",
  "cluster.fault_detection.follower_check.timeout": "60s",
  "cluster.fault_detection.leader_check.timeout": "60s",
  "cluster.follower_lag.timeout": "600s",
  "cluster.publish.timeout": "120s",
  "discovery.probe.connect_timeout": "60s",
  "discovery.probe.handshake_timeout": "60s",
  "discovery.request_peers_timeout": "60s",
};

/** Whether this version can be installed on this machine. Tests that need it are skipped otherwise. */
export async function hasOpenSearch(major: 2 | 3): Promise<boolean> {
  return (await openSearchProgram(major).catch(() => undefined)) !== undefined;
}

export interface OpenSearchOptions {
  readonly heapMb?: number;
  /** A folder for the indexes that is kept. Otherwise they are temporary. */
  readonly dataDir?: string;
  /** Saves processor time in the first minutes, and is slower later. Not for benchmarks. */
  readonly isShortLived?: boolean;
}

/** Starts a server, unless `ARCHIVE_TEST_OPENSEARCH` names one that is running. */
export async function startOpenSearch(major: 2 | 3, options: OpenSearchOptions = {}): Promise<OpenSearchServer> {
  const given = process.env["ARCHIVE_TEST_OPENSEARCH"];
  if (given !== undefined) return { ...requestsTo(given), pid: undefined, [Symbol.asyncDispose]: async () => {} };
  const alone = { "node.name": "test", "transport.port": await freePort(), "discovery.type": "single-node" };
  const server = await launch(major, options, alone);
  await untilGreen([server]);
  return server;
}

export interface ClusterMember extends OpenSearchServer {
  readonly name: string;
  readonly pid: number;
  readonly process: ServerProcess;
}

export interface OpenSearchCluster extends AsyncDisposable {
  readonly members: readonly [ClusterMember, ...ClusterMember[]];
}

/** Starts three servers, which keep their data in subfolders of `dataDir`. */
export async function startOpenSearchCluster(major: 2 | 3, options: OpenSearchOptions): Promise<OpenSearchCluster> {
  await using started = new AsyncDisposableStack();
  const ports = { a: await freePort(), b: await freePort(), c: await freePort() };
  const member = async (name: keyof typeof ports): Promise<ClusterMember> => {
    const settings = {
      ...PATIENT_CLUSTER,
      "node.name": name,
      "transport.port": ports[name],
      "discovery.seed_hosts": Object.values(ports)
        .map((port) => `127.0.0.1:${port}`)
        .join(),
      "cluster.initial_cluster_manager_nodes": Object.keys(ports).join(),
    };
    const dataDir = options.dataDir === undefined ? {} : { dataDir: join(options.dataDir, name) };
    return started.use(await launch(major, { ...options, ...dataDir }, settings));
  };
  const members = [await member("a"), await member("b"), await member("c")] as const;
  await untilGreen(members);
  const running = started.move();
  return { members, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Waits until all these servers have joined, and all copies of all shards are in place. */
export async function untilGreen([first, ...others]: OpenSearchCluster["members"]): Promise<void> {
  const wanted = `wait_for_status=green&wait_for_nodes=${others.length + 1}&wait_for_no_relocating_shards=true`;
  const isReady = () =>
    first.call("GET", `/_cluster/health?${wanted}`).then(
      () => true,
      () => false,
    );
  await untilReady([first.process, ...others.map((other) => other.process)], isReady, {
    deadlineMs: READY_MS * (others.length + 1),
  });
}

async function launch(
  major: 2 | 3,
  { heapMb = 512, dataDir, isShortLived = false }: OpenSearchOptions,
  membership: { readonly "node.name": string },
): Promise<ClusterMember> {
  const program = await openSearchProgram(major);
  if (program === undefined)
    throw new Error("OpenSearch needs Maven and Java: node tools/cluster/opensearch-program.mjs");
  const folder = await tempDir("opensearch");
  const at = (name: string) => join(folder.path, name);
  await cp(join(program.home, "config"), at("config"), { recursive: true });
  await mkdir(at("tmp"));
  const port = await freePort();
  const settings = {
    "network.host": "127.0.0.1",
    "http.port": port,
    ...membership,
    "cluster.routing.allocation.disk.threshold_enabled": false,
    // The serial collector lets garbage fill the heap, which this breaker would take for an overload.
    "indices.breaker.total.use_real_memory": !isShortLived,
    "path.data": dataDir ?? at("data"),
    "path.logs": at("logs"),
  };
  const options = [
    `-Xms${heapMb}m -Xmx${heapMb}m -Xlog:disable -XX:-HeapDumpOnOutOfMemoryError`,
    ...(isShortLived ? SHORT_LIVED_SERVER : []),
  ];
  const environment = [
    `OPENSEARCH_JAVA_HOME=${program.javaHome}`,
    `OPENSEARCH_PATH_CONF=${at("config")}`,
    `OPENSEARCH_TMPDIR=${at("tmp")}`,
    `OPENSEARCH_JAVA_OPTS=${options.join(" ")}`,
    // The start script runs several small Java programs first, which this variable reaches too.
    ...(isShortLived ? [`JDK_JAVA_OPTIONS=${SHORT_LIVED_JAVA.join(" ")}`] : []),
  ];
  // OpenSearch refuses to run as root. In a user namespace of its own it has another user id.
  const asUser = process.getuid?.() === 0 ? ["unshare", "--user"] : [];
  const command = [...asUser, join(program.home, "bin", "opensearch")];
  const args = [...environment, ...command, ...Object.entries(settings).map(([name, value]) => `-E${name}=${value}`)];
  const server = await startServer({ name: "opensearch", program: "env", args, logPath: at("log") });
  return {
    ...requestsTo(`http://127.0.0.1:${port}`),
    name: membership["node.name"],
    process: server,
    get pid() {
      return server.pid;
    },
    [Symbol.asyncDispose]: async () => {
      await server.stop(0);
      await folder.remove();
    },
  };
}

function requestsTo(url: string): Pick<OpenSearchServer, "url" | "call"> {
  return {
    url,
    call: async <T>(method: string, path: string, body?: unknown) => {
      const content = { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
      const response = await fetch(`${url}${path}`, { method, ...(body === undefined ? {} : content) });
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
      return (await response.json()) as T;
    },
  };
}
