/** A real OpenSearch server on loopback, for tests and benchmarks. */
import { cp, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { openSearchProgram } from "../../../tools/cluster/opensearch-program.mjs";
import { startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";

export interface OpenSearchServer extends AsyncDisposable {
  readonly url: string;
  /** `undefined` for a server that was given by its URL. */
  readonly pid: number | undefined;
  /** Sends a request that must succeed, and returns the parsed response. */
  call<T = unknown>(method: string, path: string, body?: unknown): Promise<T>;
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
export async function startOpenSearch(
  major: 2 | 3,
  { heapMb = 512, dataDir, isShortLived = false }: OpenSearchOptions = {},
): Promise<OpenSearchServer> {
  const given = process.env["ARCHIVE_TEST_OPENSEARCH"];
  if (given !== undefined) return { ...requestsTo(given), pid: undefined, [Symbol.asyncDispose]: async () => {} };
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
    "transport.port": await freePort(),
    "node.name": "test",
    "discovery.type": "single-node",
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
  const requests = requestsTo(`http://127.0.0.1:${port}`);
  const isReady = () =>
    requests.call("GET", "/_cluster/health?wait_for_status=green").then(
      () => true,
      () => false,
    );
  await untilReady([server], isReady, { deadlineMs: READY_MS });
  return {
    ...requests,
    pid: server.pid,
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
