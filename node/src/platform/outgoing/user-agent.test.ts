/** Each way out of the node names the program, as seen by a server that refuses all requests. */
import { once } from "node:events";
import { createServer as createPlainServer, type RequestListener, type Server } from "node:http";
import { Agent, createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { fetchWith } from "../../cli/server-client.ts";
import { Channel, type OutgoingRequest } from "./channel.ts";
import { planConnection } from "./connection-plan.ts";
import { MemberConnection } from "./member-connection.ts";
import { connectAsPlanned } from "./open-socket.ts";
import { certificateKey } from "./spki.ts";
import { openTunnel } from "./tunnel-dialler.ts";
import { WebClient } from "./web-client.ts";

const rule = { kind: "authored" } as const;
const signal = () => AbortSignal.timeout(20_000);
const cleanUp = new AsyncDisposableStack();
const seen: unknown[] = [];
let endpoint: string;
let plain: string;
let key: string;

const refuse: RequestListener = (request, response) => {
  seen.push(request.headersDistinct["user-agent"]);
  response.writeHead(403, { "content-length": 0, connection: "close" }).end();
};

async function hostOf(server: Server): Promise<string> {
  await once(cleanUp.use(server).listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  const tls = await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" });
  key = certificateKey(tls.cert);
  endpoint = `https://${await hostOf(createServer(tls, refuse))}`;
  const proxy = createPlainServer(refuse).on("connect", (request, socket) => {
    seen.push(request.headersDistinct["user-agent"]);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  plain = `http://${await hostOf(proxy)}`;
});
afterAll(() => cleanUp.disposeAsync());

function callPeer(more: Partial<OutgoingRequest>): Promise<unknown> {
  const channel = cleanUp.adopt(new Channel({ endpoint, rule }), (one) => one.destroy());
  return channel.request({ method: "GET", path: "/", headers: {}, ...more }, signal());
}

function callService(headers: Readonly<Record<string, string>>): Promise<unknown> {
  const client = cleanUp.adopt(new WebClient({ isNamed: () => true }), (one) => one.close());
  return client.request("GET", plain, headers, signal());
}

/** The proxy refuses, so nothing connects to the destination. */
async function connectThroughProxy(): Promise<unknown> {
  const plan = await planConnection({ url: new URL(endpoint), rule }, signal());
  const proxied = { url: new URL("https://site.test"), rule, proxy: { url: plain, rule }, lookup: async () => [] };
  return connectAsPlanned({ ...plan, proxy: (await planConnection(proxied, signal())).proxy }, signal());
}

const member = () => cleanUp.adopt(new MemberConnection(endpoint, () => key), (one) => one.close());

test.each<[string, () => Promise<unknown>]>([
  ["a call of a peer", () => callPeer({})],
  ["a download from a peer", () => callPeer({ isFile: true })],
  ["an upgrade at a peer", () => callPeer({ upgrade: "asfp-call" })],
  ["a tunnel", () => openTunnel({ endpoint, rule }, signal())],
  ["a call of the primary", () => member().request({ method: "GET", path: "/", headers: {} }, signal())],
  ["an upgrade at the primary", () => member().upgrade({ path: "/", headers: {} }, signal())],
  ["a request to a source or service", () => callService({})],
  ["CONNECT", connectThroughProxy],
  ["a command", () => fetchWith(new Agent())(plain, { method: "GET", headers: {}, signal: null, redirect: "manual" })],
])("%s has a User-Agent", async (_, send) => {
  await Promise.allSettled([send()]);
  expect(seen.splice(0)).toEqual([["ArchiveStream/1.0 (web archive)"]]);
});

test("the caller's own value is kept, however its name is written", async () => {
  await callService({ "User-Agent": "signed/1" });
  expect(seen.splice(0)).toEqual([["signed/1"]]);
});
