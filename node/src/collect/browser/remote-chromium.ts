/** Gets a browser from the browser pod of this archive: see `browser-link.ts`. */

import { once } from "node:events";
import {
  type IncomingHttpHeaders,
  performServerHandshake,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { connect as connectTls, type TLSSocket } from "node:tls";
import type { Browser } from "playwright-core";
import { messageOf } from "../../contract/coded-error.ts";
import { type NodeKeys, readNodeKeys } from "../../federation/identity/key-files.ts";
import type { BrowserPod } from "../../platform/config/env.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { CrawlError } from "../crawl/errors.ts";
import { ALPN, type LaunchRequest, LINK_HEADERS, LINK_PATHS, pipeBothWays, proofOf } from "./browser-link.ts";
import { MAX_TABS } from "./tab-pool.ts";

export interface RemoteRequest {
  /** Local port of the browser's proxy. */
  readonly proxyPort: number;
  readonly switches: readonly string[];
  /** How long to wait for a missing pod. */
  readonly podWaitMs: number;
}

export interface RemoteChromium {
  readonly browser: Browser;
  /** The proxy, as the browser sees it. */
  readonly proxyServer: string;
  /** Disconnecting also terminates the browser. */
  readonly disconnect: () => void;
}

const CONNECT_MS = 5_000;
const PAUSE_MS = 1_000;
const START_MS = 45_000;
const KEEP_ALIVE_MS = 15_000;
/** Each context has 32 connections to a proxy at most. */
const MAX_STREAMS = 32 * (MAX_TABS + 1);
const DEVTOOLS_PATH = /^\/devtools\/browser\/[\w-]+$/;

/** Waits for a pod that starts or is replaced. @throws {CrawlError} `BROWSER_FAILED`; the signal's reason */
export async function openRemoteChromium(
  pod: BrowserPod,
  request: RemoteRequest,
  signal: AbortSignal,
): Promise<RemoteChromium> {
  const endMs = performance.now() + request.podWaitMs;
  for (;;) {
    try {
      return await open(pod, request, signal);
    } catch (error) {
      signal.throwIfAborted();
      if (performance.now() >= endMs) throw failure(pod, error);
      await delay(PAUSE_MS, undefined, { signal });
    }
  }
}

function failure({ host, port }: BrowserPod, error: unknown): CrawlError {
  const cause = messageOf(error);
  const reason = `could not get a browser from ${host}:${port}: ${cause}`;
  return new CrawlError("BROWSER_FAILED", { reason }, { cause: error });
}

async function open(pod: BrowserPod, request: RemoteRequest, signal: AbortSignal): Promise<RemoteChromium> {
  // Read each time, because keys are renewed.
  const keys = await readNodeKeys(pod.keys);
  const socket = await dial(pod, signal);
  try {
    return await unlessAborted(startSession(socket, keys, request), anySignal([signal, AbortSignal.timeout(START_MS)]));
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function dial({ host, port }: BrowserPod, signal: AbortSignal): Promise<TLSSocket> {
  // Whatever listens there can request only what pages can, and receives only what a browser would.
  const options = { host, port, ALPNProtocols: [ALPN], minVersion: "TLSv1.3" as const, rejectUnauthorized: false };
  const socket = connectTls(options);
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  try {
    await once(socket, "secureConnect", { signal: anySignal([signal, AbortSignal.timeout(CONNECT_MS)]) });
  } catch (error) {
    socket.destroy();
    throw error;
  }
  socket.on("error", () => socket.destroy());
  return socket;
}

async function startSession(socket: TLSSocket, keys: NodeKeys, request: RemoteRequest): Promise<RemoteChromium> {
  const launch: LaunchRequest = {
    delegation: keys.delegation,
    proof: proofOf(socket, keys.serviceKey),
    switches: [...request.switches],
  };
  const session = performServerHandshake(socket, { settings: { maxConcurrentStreams: MAX_STREAMS } });
  session.on("error", () => session.destroy());
  const { endpoint, proxyServer } = await serveStreams(session, launch, request.proxyPort);
  // Loaded lazily: 7 MB of code that only browser crawls need.
  const { chromium } = (await import(import.meta.resolve("playwright-core"))) as typeof import("playwright-core");
  const browser = await chromium.connectOverCDP(endpoint, { timeout: START_MS });
  return { browser, proxyServer, disconnect: () => session.destroy() };
}

interface Started {
  /** URL of the DevTools connection on this machine. */
  readonly endpoint: string;
  readonly proxyServer: string;
}

/** Handles the browser pod's requests until the session ends. */
function serveStreams(session: ServerHttp2Session, launch: LaunchRequest, proxyPort: number): Promise<Started> {
  const { promise, resolve, reject } = Promise.withResolvers<Started>();
  session.once("close", () => reject(new Error("the browser pod closed the connection; see its log")));
  session.on("stream", (stream, headers) => {
    stream.on("error", () => stream.destroy());
    stream.respond({ ":status": 200 });
    const path = headers[":path"];
    if (path === LINK_PATHS.order) stream.end(JSON.stringify(launch));
    else if (path === LINK_PATHS.proxy) pipeBothWays(stream, connect(proxyPort, "127.0.0.1"));
    else if (path === LINK_PATHS.browser) startedOf(stream, headers).then(resolve, reject);
    else {
      reject(new Error(Buffer.from(String(headers[LINK_HEADERS.reason]), "base64url").toString()));
      stream.end();
    }
  });
  return promise;
}

/** @throws if the pod's path is not a DevTools path */
async function startedOf(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<Started> {
  const path = String(headers[LINK_HEADERS.devtools]);
  // Another path could make it the URL of another host.
  if (!DEVTOOLS_PATH.test(path)) throw new Error("the browser pod sent an invalid DevTools path");
  const proxyServer = `http://127.0.0.1:${Number(headers[LINK_HEADERS.proxyPort])}`;
  return { endpoint: `ws://127.0.0.1:${await listenFor(stream)}${path}`, proxyServer };
}

/** Playwright can only connect to an address. @returns a local port that forwards one connection to the stream */
async function listenFor(stream: ServerHttp2Stream): Promise<number> {
  const server = createServer((client) => {
    server.close();
    pipeBothWays(client, stream);
  });
  stream.once("close", () => server.close());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}
