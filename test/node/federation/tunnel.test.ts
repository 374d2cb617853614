/** Archives whose only entrance is their web address, behind a real nginx with an unrelated certificate. */
import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { afterEach, describe, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { scriptedTunnel } from "../../testkit/federation/scripted-tunnel.ts";
import { type SyncNode, startSyncNode, stopNodes, untilCopied, upload } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { hasNginx, nginx } from "../../testkit/servers/nginx.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET = { deadlineMs: 90_000 };
const LOCAL = ["--allow-net", "127.0.0.0/8"];
const HASTY_CLOCK = {
  NODE_OPTIONS: `--import=${new URL("../../testkit/clocks/hasty-clock.mjs?date=61", import.meta.url).href}`,
};

afterEach(stopNodes);

/** A node that advertises a port at which nothing listens. */
async function nodeBehindNginx(args: readonly string[] = [], prefix = "") {
  const [port, web, closed] = [await freePort(), await freePort(), await freePort()];
  const address = `https://127.0.0.1:${port}${prefix}`;
  const ports = ["--web", `127.0.0.1:${web}`, "--public-url", address, "--advertise", `https://127.0.0.1:${closed}`];
  const node = await startSyncNode([...ports, ...args]);
  return { node, address, closed, front: { upstream: `http://127.0.0.1:${web}`, port, prefix } };
}

const uses = (from: { readonly dataDir: string }, nodeId: string, route: string) =>
  waitUntil(
    `the route ${route}`,
    async () => (await peersOf(from)).some((peer) => peer.node_id === nodeId && peer.route === route),
    MEET,
  );

function finds({ node }: Pick<SyncNode, "node">, word: string): Promise<unknown> {
  const look = async () => {
    await using client = nodeClient(node.url, { ca: node.caPem });
    const { json } = await client.call(`/api/v1/search?q=${word}&timeout_ms=5000`);
    return (json as FederatedResponse).hits.length > 0;
  };
  return waitUntil("the peer's page", look, MEET);
}

/** The whole response to one request inside a tunnel. */
async function inside(address: string, path: string, headers = "", outer: Record<string, string> = {}) {
  using tunnel = await scriptedTunnel(address, outer);
  const socket = connect({ socket: tunnel.stream, rejectUnauthorized: false });
  socket.write(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}Connection: close\r\n\r\n`);
  return await text(socket);
}

/** The status of a first round of an unknown node inside a tunnel. */
async function firstRounds(address: string, client: string, count: number, inner: Record<string, string> = {}) {
  using tunnel = await scriptedTunnel(address, { "x-forwarded-for": client });
  await using peer = await scriptedPeer();
  const connection = await peer.connect("https://127.0.0.1", tunnel.stream);
  let status = 0;
  for (let sent = 0; sent < count && status !== 429; sent += 1) {
    ({ status } = await connection.post("/handshake", peer.firstRound(null), inner));
  }
  return status;
}

describe.skipIf(!hasNginx())("behind nginx", { tags: "system" }, () => {
  test("the list of a group and the statuses of its members pass through a tunnel", async () => {
    const { node: founder, front } = await nodeBehindNginx(LOCAL);
    await using _proxy = await nginx(front);
    const member = await startSyncNode(LOCAL);
    const name = "heritage";
    await founder.ask("group-create", { name, space: 1_000 });
    await member.ask("group-join", { invitation: (await founder.ask("group-invite", { name })).text, space: 0 });
    await uses(member, founder.node.nodeId, "tunnel");
    const shows = (space: number, graceSeconds: number) => async () => {
      const view = await member.ask("group-show", { name });
      return view.graceSeconds === graceSeconds && view.members.at(-1)?.space === space;
    };
    await waitUntil("the status", shows(1_000, 7 * 86_400), MEET);
    await founder.ask("group-set", { name, space: 2_000, graceSeconds: 14 * 86_400 });
    await waitUntil("the next status and list", shows(2_000, 14 * 86_400), MEET);
  });

  test("the bot filter of the production guide stops scrapers, but not peers", async () => {
    const { node: a, address, front } = await nodeBehindNginx();
    const guide = await readFile(new URL("../../../docs/operate/production.md", import.meta.url), "utf8");
    const filter = `127.0.0.1:${await freePort()}`;
    const directives = (/```nginx\n(.*?)```/s.exec(guide)?.[1] ?? "").replace("127.0.0.1:8923", filter);
    const httpDirectives = `server { listen ${filter}; location / {
      if ($cookie_passed = "") { return 403; }
      proxy_pass ${front.upstream}; proxy_set_header Host $http_host; } }`;
    await using proxy = await nginx({ ...front, directives, httpDirectives });
    const file = sampleFile({ name: "filtered", pages: 1 });
    await upload(a, file, "a.warc.gz");
    await using client = nodeClient(`https://localhost:${proxy.port}`, { ca: proxy.ca });
    const status = async (path: string, cookie = "") => (await client.call(path, { headers: { cookie } })).status;
    const [page] = file.urls;
    for (const path of [
      "/search?q=filtered",
      `/_compare/phrase?collection=default&url=${page}`,
      `/default/*/${page}`,
    ]) {
      expect([await status(path), await status(path, "passed=1")], path).toEqual([403, 200]);
    }
    for (const path of ["/robots.txt", "/api/v1/collections", `/default/2030im_/${page}`]) {
      expect(await status(path), path).toBe(200);
    }
    const b = await startSyncNode();
    await a.addPeer(b);
    await b.ask("peer-add", { endpoint: address, nodeId: a.node.nodeId });
    await uses(b, a.node.nodeId, "tunnel");
    await finds(b, "filtered");
  });

  test("an archive is a full peer at its web address with a path prefix, also after restarts", async () => {
    const { node: a, address, front } = await nodeBehindNginx(["--mtls", `127.0.0.1:${await freePort()}`], "/wayback");
    const b = await startSyncNode();
    const file = sampleFile({ name: "tunnelled", pages: 2, padding: randomBytes(2 * 1024 ** 2) });
    await upload(a, file, "a.warc.gz");
    await a.addPeer(b);
    {
      await using _incomplete = await nginx({ ...front, passesWebSockets: false });
      await expect(b.ask("peer-add", { endpoint: address })).rejects.toThrow("Upgrade and Connection");
    }
    {
      // A firewall that passes only the tunnel.
      await using _balancer = await nginx({ ...front, directives: 'location ~ /handshake$ { return 403 "{}"; }' });
      await expect(b.ask("peer-add", { endpoint: address })).rejects.toThrow(`claims to be ${a.node.nodeId}`);
      await b.addPeer(a, address);
      await Promise.all([uses(b, a.node.nodeId, "tunnel"), uses(a, b.node.nodeId, "direct"), finds(b, file.word)]);
      const check = await b.ask("peer-check", { subject: a.node.nodeId });
      expect(check).toMatchObject({ ok: true, route: "tunnel", problems: [] });
      await using client = nodeClient(b.node.url, { ca: b.node.caPem });
      expect((await client.call(`/memento/2030id_/${file.urls[0]}`)).text).toContain(file.word);
      await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s");
      await untilCopied(b, 1);
      expect((await b.storedFile(file.sha256)).equals(file.bytes)).toBe(true);
      expect(await b.metric('archivestream_peer_routes{route="tunnel"}')).toBe(1);
      const byCertificate = async () => (await b.metric('archivestream_peers_connected{profile="mtls"}')) === 1;
      await waitUntil("calls by certificate", byCertificate, MEET);
      expect(await a.metric("archivestream_tunnels_open")).toBeGreaterThan(0);
      expect(await a.node.stop()).toBe(0);
    }
    await a.start();
    await using _balancer = await nginx(front);
    await upload(a, sampleFile({ name: "later", pages: 1 }), "later.warc.gz");
    await untilCopied(b, 2);
    // The load balancer is not taken for an impostor.
    expect(await b.metric('archivestream_handshakes_total{direction="out",result="identity_mismatch"}')).toBe(0);
  });

  test("a read replica passes a tunnel to the primary, with the client's address", async () => {
    const web = `127.0.0.1:${await freePort()}`;
    await using members = await archiveMembers(2);
    const primary = await members.startNewPrimary();
    const config = JSON.parse(await readFile(members.configFile, "utf8")) as NodeConfig;
    await writeFile(members.configFile, JSON.stringify({ ...config, listen: { ...config.listen, web } }));
    await members.places[1]?.start();
    await using balancer = await nginx({ upstream: `http://${web}` });
    await using peer = await scriptedPeer();
    using tunnel = await scriptedTunnel(balancer.url);
    const connection = await peer.connect(balancer.url, tunnel.stream);
    expect(await members.places[0]?.metric("archivestream_tunnels_open")).toBe(1);
    const { body } = await connection.post("/handshake", peer.firstRound(primary.nodeId));
    expect(body).toMatchObject({ node_id: primary.nodeId });
    expect(await firstRounds(`http://${web}`, "198.51.100.7", 40)).toBe(429);
    expect(await firstRounds(`http://${web}`, "203.0.113.7", 1)).toBe(200);
    await primary.stop();
    await tunnel.closed;
    await expect(scriptedTunnel(balancer.url)).rejects.toThrow("503");
  });

  test("a tunnel is learnt by gossip, and gives way to a direct route that opens", {
    tags: "full",
  }, async () => {
    const PUBLIC = ["--trust", "Public", ...LOCAL];
    const { node: a, address, closed, front } = await nodeBehindNginx(PUBLIC);
    await using _balancer = await nginx(front);
    const b = await startSyncNode(PUBLIC, HASTY_CLOCK);
    const c = await startSyncNode(PUBLIC);
    await b.addPeer(a, address);
    await uses(b, a.node.nodeId, "tunnel");
    await c.addPeer(b);
    await uses(c, a.node.nodeId, "tunnel");
    const port = Number(new URL(a.node.url).port);
    await using _forwarded = await throttlingProxy(() => port, Number.POSITIVE_INFINITY, closed);
    process.kill(b.process.pid, "SIGUSR2");
    await uses(b, a.node.nodeId, "direct");
  });

  test("a silent tunnel outlasts the idle timeout of nginx only if it is authenticated", { tags: "full" }, async () => {
    const { address, front, node } = await nodeBehindNginx(["--trust", "Public"]);
    await using _balancer = await nginx({ ...front, directives: "proxy_read_timeout 25s;" });
    await using peer = await scriptedPeer();
    const { body } = await peer.handshake(node.node.url, null);
    const authorization = `ASFP ${(body as { session: { token: string } }).session.token}`;
    using kept = await scriptedTunnel(address);
    const connection = await peer.connect(address, kept.stream);
    expect((await connection.get("/peers", { authorization })).status).toBe(200);
    using anonymous = await scriptedTunnel(address);
    await anonymous.closed;
    expect(await node.metric('archivestream_tunnels_limited_total{limit="unauthenticated"}')).toBe(1);
    expect((await connection.get("/peers", { authorization })).status).toBe(200);
  });
});

test("a tunnel serves only peers' routes, is no reading room, and counts against the outer address", async () => {
  await using folder = await tempDir("tunnel");
  const { files: _own, ...config } = embeddedConfig(folder.path);
  const room = { name: "default", access: "Private", embargoSeconds: 0, exclude: [], networks: ["127.0.0.0/8"] };
  const configFile = `${folder.path}/config.json`;
  await writeFile(configFile, JSON.stringify({ ...config, collections: [room] }));
  const args = ["--config", configFile, "--trust", "Public"];
  await using node = await startTestNode({ dataDir: folder.path, web: true, args });
  const file = sampleFile({ name: "room", pages: 1 });
  await using archive = new NodeArchive(node);
  expect((await archive.upload(file.bytes)).status).toBe(201);
  const web = node.webUrl ?? "";
  const capture = `/api/v1/federation/captures/default/2030id_/${file.urls[0]}`;
  await using direct = nodeClient(node.url, { ca: node.caPem });
  expect((await direct.call(capture)).status).toBeLessThan(400);
  expect(await inside(web, capture)).toMatch(/^HTTP\/1.1 401/);
  expect(await inside(web, "/api/v1/federation/peers")).toMatch(/^HTTP\/1.1 200/);
  const token = `Authorization: Bearer ${node.token}\r\n`;
  for (const path of ["/", "/api/v1/collections", "/api/v1/federation/../collections", "/api/v1/federation/tunnel"]) {
    expect(await inside(web, path, token), path).toMatch(/^HTTP\/1.1 404/);
  }
  await expect(scriptedTunnel(web, { origin: "https://site.example" })).rejects.toThrow("403");
  expect((await fetch(`${web}/api/v1/federation/tunnel`)).status).toBe(426);

  expect(await firstRounds(web, "198.51.100.7", 40, { "x-forwarded-for": "203.0.113.7" })).toBe(429);
  expect(await firstRounds(web, "203.0.113.7", 1, { "x-forwarded-for": "198.51.100.7" })).toBe(200);
});
