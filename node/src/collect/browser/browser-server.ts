/**
 * Starts browsers for one remote node, one per connection. It holds no secrets: it knows only the node's id, and the
 * node authenticates with its key.
 */

import { once } from "node:events";
import { type ClientHttp2Session, type ClientHttp2Stream, connect as connectHttp2 } from "node:http2";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import Value from "typebox/value";
import { messageOf } from "../../contract/coded-error.ts";
import { checkDelegation } from "../../contract/identity/delegation.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { selfSigned } from "../../federation/identity/certificate.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import {
  ALPN,
  isValidProof,
  type LaunchRequest,
  LaunchRequestSchema,
  LINK_HEADERS,
  LINK_PATHS,
  pipeBothWays,
} from "./browser-link.ts";
import { startDevToolsChromium } from "./devtools-chromium.ts";

export interface BrowserServerParts {
  /** The only node that is served. */
  readonly nodeId: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly logger: Logger;
}

export interface BrowserServer {
  readonly port: number;
  /** Terminates all browsers. */
  readonly stop: () => Promise<void>;
}

const LAUNCH_REQUEST_MS = 10_000;
const MAX_LAUNCH_REQUEST_BYTES = 64 * 1024;
const MAX_CONNECTIONS = 32;
/** Detects a lost machine, whose browsers would otherwise keep running. */
const KEEP_ALIVE_MS = 15_000;
/** The certificate is never verified: the node has nothing to compare it with. */
const CERTIFICATE_MS = 3_650 * DAY_MS;

export async function startBrowserServer({ nodeId, port, logger }: BrowserServerParts): Promise<BrowserServer> {
  const notBefore = new Date(Date.now() - DAY_MS);
  const { key, certificate } = await selfSigned({
    commonName: "archive-browser",
    dnsNames: ["archive-browser.invalid"],
    ipAddresses: [],
    notBefore,
    notAfter: new Date(notBefore.getTime() + CERTIFICATE_MS),
  });
  const lifetime = new AbortController();
  const connections = new Set<Promise<void>>();
  const options = { key, cert: certificate, ALPNProtocols: [ALPN], minVersion: "TLSv1.3" as const };
  const server = createTlsServer(options, (socket) => {
    const connection = serve(socket, nodeId, lifetime.signal)
      .then(() => logger.info("browser exited"))
      .catch((error: unknown) => logger.warn({ err: error }, "could not provide a browser"))
      .finally(() => connections.delete(connection));
    connections.add(connection);
  });
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  server.maxConnections = MAX_CONNECTIONS;
  server.listen(port);
  await once(server, "listening");
  return {
    port: portOf(server),
    stop: async () => {
      server.close();
      lifetime.abort(new DOMException("the browser server is stopping", "AbortError"));
      await Promise.all(connections);
    },
  };
}

/**
 * Returns when the connection or the browser closes. @throws when the other side is not the node, or the browser does
 * not start
 */
async function serve(socket: TLSSocket, nodeId: string, signal: AbortSignal): Promise<void> {
  socket.on("error", () => socket.destroy());
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  socket.setNoDelay(true);
  const node = connectHttp2("https://archive-node.invalid", { createConnection: () => socket });
  node.on("error", () => node.destroy());
  const ended = new Promise<void>((resolve) => void node.once("close", resolve));
  const stop = () => node.destroy();
  signal.addEventListener("abort", stop);
  try {
    const { switches } = await readLaunchRequest(node, socket, nodeId);
    await runBrowser(node, switches, ended);
  } finally {
    signal.removeEventListener("abort", stop);
    node.destroy();
  }
}

async function runBrowser(node: ClientHttp2Session, switches: readonly string[], ended: Promise<void>): Promise<void> {
  const proxy = createServer((client) => pipeBothWays(client, openStream(node, LINK_PATHS.proxy)));
  proxy.listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const proxyPort = portOf(proxy);
  try {
    await using chromium = await startDevToolsChromium([...switches, `--proxy-server=http://127.0.0.1:${proxyPort}`]);
    const headers = { [LINK_HEADERS.devtools]: chromium.path, [LINK_HEADERS.proxyPort]: proxyPort };
    pipeBothWays(connect(chromium.port, "127.0.0.1"), openStream(node, LINK_PATHS.browser, headers));
    await Promise.race([ended, chromium.ended]);
  } catch (error) {
    const reason = Buffer.from(messageOf(error)).toString("base64url");
    const report = openStream(node, LINK_PATHS.failure, { [LINK_HEADERS.reason]: reason });
    await Promise.race([ended, new Promise((resolve) => void report.once("response", resolve))]);
    throw error;
  } finally {
    proxy.close();
  }
}

function openStream(
  node: ClientHttp2Session,
  path: string,
  headers: Record<string, string | number> = {},
): ClientHttp2Stream {
  const stream = node.request({ ":method": "POST", ":path": path, ...headers });
  stream.on("error", () => stream.destroy());
  return stream;
}

/** @throws when the other side is not the node */
async function readLaunchRequest(node: ClientHttp2Session, socket: TLSSocket, nodeId: string): Promise<LaunchRequest> {
  const timer = setTimeout(
    () => node.destroy(new Error("timed out waiting for the launch request")),
    LAUNCH_REQUEST_MS,
  );
  const launch = await readJson(openStream(node, LINK_PATHS.order).end()).finally(() => clearTimeout(timer));
  if (!Value.Check(LaunchRequestSchema, launch)) throw new Error("the launch request is malformed");
  const checked = checkDelegation(launch.delegation);
  if ("refused" in checked) throw new Error(`the delegation is invalid: ${checked.refused}`);
  const { node_id, not_before, not_after } = checked.delegation;
  if (node_id !== nodeId) throw new Error(`the launch request comes from node ${node_id}, not from ${nodeId}`);
  const nowMs = Date.now();
  if (nowMs < not_before - DAY_MS || nowMs > not_after) throw new Error("the delegation is not valid at this time");
  if (!isValidProof(launch.proof, socket, checked.serviceKey))
    throw new Error("the launch request is signed for another connection");
  return launch;
}

/** The input is untrusted until the launch request is verified. */
async function readJson(stream: ClientHttp2Stream): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_LAUNCH_REQUEST_BYTES) throw new Error("the launch request is too large");
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString());
}

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}
