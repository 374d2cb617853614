/** `archive-node peer check` names the step that fails, and the side that has to act. */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { peerChecks } from "../../../kubectl/src/peer-check.ts";
import { NO_ADDRESS } from "../../../node/src/contract/identity/federation-url.ts";
import type { PeerCheck } from "../../../node/src/model/peers/peer-check-result.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, peersOf } from "../../testkit/clients/running-node.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { type SyncNode, startSyncNode, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";

const SOON = { timeout: 90_000 };
const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** The resolver refuses a label of this length without sending a query. */
const UNRESOLVED = "x".repeat(64);

const cleanUp = new AsyncDisposableStack();
let here: SyncNode;
let proxyUrl: string;
let plainPort: number;
let webPort: number;
let ids = 0;

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanUp.defer(() => {
    server.close();
    server.closeAllConnections();
  });
  return (server.address() as AddressInfo).port;
}

/** The first label of the host is its response: a status, `silent`, or `pass` for that port of this machine. */
function scriptedProxy(): Server {
  return createServer().on("connect", ({ url = "" }, socket) => {
    socket.on("error", () => undefined);
    const [label = ""] = url.split(".");
    if (label === "silent") socket.destroy();
    else if (label !== "pass") socket.end(`HTTP/1.1 ${label} Scripted\r\n\r\n`);
    else {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      const upstream = connect(Number(url.split(":")[1]), "127.0.0.1").on("error", () => socket.destroy());
      socket.pipe(upstream).pipe(socket);
    }
  });
}

beforeAll(async () => {
  const { cert, key } = await (await testAuthority("web")).issue({ commonName: "localhost", usage: "serverAuth" });
  // The path prefix is its status.
  const web = createTlsServer({ cert, key }, ({ url = "" }, response) => {
    response.writeHead(Number(url.split("/")[1]) || 404, { "content-type": "text/html" }).end("<h1>Not an archive");
  });
  webPort = await listening(web);
  plainPort = await listening(createServer());
  proxyUrl = `http://127.0.0.1:${await listening(scriptedProxy())}`;
  const [HTTPS_PROXY, NO_PROXY] = [proxyUrl, ".direct.test"];
  here = await startSyncNode([], { HTTPS_PROXY, https_proxy: HTTPS_PROXY, NO_PROXY, no_proxy: NO_PROXY });
});
afterAll(async () => {
  await stopNodes();
  await cleanUp.disposeAsync();
});

const check = (subject: string): Promise<PeerCheck> => here.ask("peer-check", { subject });
const command = (...args: readonly string[]) => runCommandInProcess("peer", ...args, "--data", here.dataDir);
const problemsOf = ({ problems }: PeerCheck) => problems.map(({ step, side, code }) => `${step} ${side} ${code}`);
const stepsOf = ({ routes }: PeerCheck) => routes[0]?.steps.map(({ step, result }) => `${step} ${result}`).join(", ");

/** A peer that is removed at the end of the test. */
async function added(url: string, nodeId = (++ids).toString(16).padStart(64, "a")) {
  await addPeer(here, { url, nodeId });
  return { nodeId, [Symbol.asyncDispose]: async () => void (await here.ask("peer-remove", { nodeId })) };
}

test.each<[string, () => string | Promise<string>, string]>([
  ["resolve failed", () => `https://${UNRESOLVED}.direct.test`, "resolve here"],
  ["resolve ok, proxy failed", () => `https://silent.${UNRESOLVED}.test`, "proxy here proxy-unreachable"],
  ["resolve ok, proxy failed", () => `https://407.${UNRESOLVED}.test`, "proxy here proxy-credentials"],
  ["resolve ok, proxy failed", () => `https://403.${UNRESOLVED}.test`, "proxy here proxy-rules"],
  ["resolve ok, proxy ok, tcp failed", () => `https://502.${UNRESOLVED}.test`, "tcp unknown proxy-upstream"],
  ["resolve ok, proxy ok, tcp failed", async () => `https://127.0.0.1:${await freePort()}`, "tcp peer port-closed"],
  ["reverse failed", () => NO_ADDRESS, "reverse peer reverse-absent, relay unknown relay-absent"],
  ["tcp ok, tls failed", () => `https://127.0.0.1:${plainPort}`, "tls peer tls-failed"],
  ["tls ok, tunnel failed", () => `https://127.0.0.1:${webPort}/426`, "tunnel peer tunnel-blocked"],
  ["tls ok, tunnel failed", () => `https://127.0.0.1:${webPort}/502`, "tunnel peer tunnel-unavailable"],
  ["tls ok, identity failed", () => `https://127.0.0.1:${webPort}`, "identity peer not-an-archive"],
  ["tls ok, identity failed", () => here.node.url, "identity here own-address"],
])("%s (%#)", async (steps, url, problem) => {
  await using peer = await added(await url());
  const result = await check(peer.nodeId);
  expect(result.ok).toBe(false);
  expect(problemsOf(result)).toEqual(problem.split(", ").map((one): unknown => expect.stringContaining(one)));
  expect(stepsOf(result)).toMatch(new RegExp(`${steps}$`));
});

test("a peer behind the proxy passes every step, and another archive at its address fails at identity", async () => {
  await using scripted = await scriptedPeer();
  const url = `https://pass.${UNRESOLVED}.test:${new URL(scripted.endpoint).port}`;
  await using peer = await added(url, scripted.nodeId);
  const result = await check(peer.nodeId);
  expect(result).toMatchObject({ ok: true, route: "direct", problems: [] });
  expect(stepsOf(result)).toBe("resolve ok, proxy ok, tcp ok, tls ok, identity ok, trust ok, clock ok");
  expect(result.routes[0]?.steps[1]?.detail).toBe(proxyUrl);
  await using mistaken = await added(url);
  const { exitCode, stdout } = await command("check", mistaken.nodeId);
  expect(exitCode).toBe(1);
  expect(stdout).toContain(`Failed: identity, on this archive's side: found the node ${scripted.nodeId}\n  → Another`);
});

test.each([
  [10 * MINUTE_MS, true, "10 min ahead of"],
  [3 * DAY_MS, false, "more than two days ahead of"],
  [-3 * DAY_MS, false, "more than two days behind"],
])("a clock that is ahead by %d ms", async (clockAheadMs, ok, detail) => {
  await using scripted = await scriptedPeer({ clockAheadMs });
  await using peer = await added(scripted.endpoint, scripted.nodeId);
  const problem = {
    step: "clock",
    result: ok ? "warning" : "failed",
    detail: expect.stringContaining(detail) as unknown,
  };
  expect(await check(peer.nodeId)).toMatchObject({ ok, problems: [problem] });
});

test("trust fails on the side that lacks it", async () => {
  const there = await startSyncNode();
  const { nodeId } = there.node;
  await there.ask("peer-set", { nodeId, fields: { name: "Town" } });
  const unknown = await command("check", there.node.url);
  expect(unknown.stdout).toContain("Failed: trust, on the peer's side: this archive is waiting for approval");
  expect(unknown.stdout).toContain("Failed: trust, on this archive's side: the peer is not approved");
  await using _peer = await added(there.node.url, nodeId);
  await expect.poll(async () => problemsOf(await check(nodeId)), SOON).toEqual(["trust peer not-approved-there"]);
  await there.addPeer(here);
  const connected = /^Town: connected directly\n.*ok +calls from the peer/s;
  await expect.poll(async () => (await command("check")).stdout, SOON).toMatch(connected);
  expect(await command("check", "town", "--json")).toMatchObject({ exitCode: 0 });
  await there.ask("peer-block", { nodeId: here.node.nodeId });
  expect(problemsOf(await check(nodeId))).toEqual(["trust peer refused-there"]);
  await here.ask("peer-set", { nodeId, fields: { suspend: "true" } });
  expect(problemsOf(await check(nodeId))).toEqual(["trust here suspended-here"]);
  await here.ask("peer-block", { nodeId });
  expect(await check(nodeId)).toMatchObject({ routes: [], problems: [{ side: "here", code: "blocked-here" }] });
});

test("kubectl archive why shows the report of each archive, although the command fails", async () => {
  await using peer = await added(`https://127.0.0.1:${await freePort()}`);
  const cluster = { list: async () => [{ kind: "ArchiveNode", metadata: { name: "library" } }] };
  const run = async (_archive: object, ...args: readonly string[]) => (await command(...args.slice(1))).stdout;
  const object = { kind: "FederationPeer", metadata: { name: "town" }, spec: { nodeID: peer.nodeId } };
  expect(await peerChecks(cluster, run, object)).toEqual([
    { archive: "library", report: expect.stringContaining("Failed: TCP, on the peer's side") as unknown },
  ]);
});

test("a peer does not keep its old error through a block", async () => {
  await using peer = await added(`https://127.0.0.1:${await freePort()}`);
  const { nodeId } = peer;
  const failure = async () => (await peersOf(here)).find(({ node_id }) => node_id === nodeId)?.failure;
  await expect.poll(failure, SOON).toBeDefined();
  // No new attempt can fail while it is suspended.
  await here.ask("peer-set", { nodeId, fields: { suspend: "true" } });
  await here.ask("peer-block", { nodeId });
  await here.ask("peer-unblock", { nodeId });
  await expect.poll(failure, SOON).toBeUndefined();
});
