/**
 * Archives without an incoming port: called in the reverse direction, and through a relay.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { NO_ADDRESS } from "../../../node/src/contract/identity/federation-url.ts";
import { REVERSE_RULES } from "../../conformance/reverse-rules.ts";
import { Visit } from "../../conformance/rule.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { controlMessages, scriptedStream } from "../../testkit/federation/scripted-stream.ts";
import {
  type SyncNode,
  startSyncNode,
  startSyncProcess,
  stopNodes,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { hasNginx, nginx } from "../../testkit/servers/nginx.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET = { deadlineMs: 90_000 };
const NO_PORT = ["--advertise", "none"];
const controls = (direction: "in" | "out") => `archivestream_control_connections{direction="${direction}"}`;

const uses = (from: { readonly dataDir: string }, { node }: Pick<SyncNode, "node">, route: string) =>
  waitUntil(
    `the route ${route}`,
    async () => (await peersOf(from)).some((peer) => peer.node_id === node.nodeId && peer.route === route),
    MEET,
  );

const measures = (at: SyncNode, series: string, value: number) =>
  waitUntil(`${series} ${value}`, async () => (await at.metric(series)) === value, MEET);

/** The bytes are in place before the catalog lists the file. */
async function has(at: SyncNode, { sha256, bytes }: SampleFile): Promise<void> {
  await using archive = new NodeArchive(at.node);
  await waitUntil("the copy", async () => (await archive.hashes()).includes(sha256), MEET);
  expect((await at.storedFile(sha256)).equals(bytes)).toBe(true);
}

/** Waits for a hit from that peer itself, because others may have a copy. */
function finds({ node }: SyncNode, at: SyncNode, word: string): Promise<unknown> {
  const look = async () => {
    await using client = nodeClient(node.url, { ca: node.caPem });
    const { json } = await client.call(`/api/v1/search?q=${word}&timeout_ms=5000`);
    return (json as FederatedResponse).hits.some(({ sources }) => sources.includes(at.node.nodeId));
  };
  return waitUntil("the peer's page", look, MEET);
}

const trust = (by: { readonly dataDir: string }, { nodeId }: { readonly nodeId: string }) =>
  addPeer(by, { url: NO_ADDRESS, nodeId });

/** A scripted peer with a session at a node. */
async function visitorOf({ node }: SyncNode) {
  const peer = await scriptedPeer();
  await trust(node, peer);
  const visit = new Visit({ url: node.url, nodeId: node.nodeId }, peer);
  const headers = await visit.authorization();
  const open = (path: string) => scriptedStream(node.url, path, headers);
  return { visit, nodeId: peer.nodeId, open, [Symbol.asyncDispose]: () => peer[Symbol.asyncDispose]() };
}

// The tests build on each other. B reaches A through nginx, and C reaches it directly.
describe.skipIf(!hasNginx())("two archives without an incoming port", { shuffle: false }, () => {
  const padded = (name: string) => sampleFile({ name, pages: 2, padding: randomBytes(2 * 1024 ** 2) });
  const [ofB, ofC] = [padded("hidden"), padded("other")];
  let a: SyncNode;
  let b: SyncNode;
  let c: SyncNode;
  let admin: LoggedIn;
  let balancer: Awaited<ReturnType<typeof nginx>> | undefined;

  beforeAll(async () => {
    const web = `127.0.0.1:${await freePort()}`;
    // B does not know that nobody can call it: its address is on loopback, which the others may not learn.
    [a, b, c] = await Promise.all([startSyncProcess(["--web", web]), startSyncNode(), startSyncNode(NO_PORT)]);
    balancer = await nginx({ upstream: `http://${web}`, directives: "proxy_read_timeout 25s;" });
    await Promise.all([upload(b, ofB, "b.warc.gz"), upload(c, ofC, "c.warc.gz")]);
    admin = await logIn(a.node);
    await trust(a, b.node);
    await b.addPeer(a, balancer.url);
    await c.ask("peer-accept", { text: (await a.ask("peer-invite", {})).text });
  });

  afterAll(async () => {
    await stopNodes();
    await balancer?.[Symbol.asyncDispose]();
  });

  test("are searched and copied from in the reverse direction, and nothing is relayed without consent", async () => {
    await Promise.all([uses(b, a, "tunnel"), uses(a, b, "reverse"), uses(a, c, "reverse")]);
    await Promise.all([finds(a, b, ofB.word), finds(a, c, ofC.word)]);
    expect(await a.ask("peer-check", { subject: c.node.nodeId })).toMatchObject({ ok: true, route: "reverse" });
    // Small files are copied in a batch, whose response has the most listeners.
    const small = ["one", "two"].map((name) => sampleFile({ name, pages: 1 }));
    for (const file of small) await upload(b, file, `${file.word}.warc.gz`);
    await a.command("policy", "add", "copies", "--interval", "1s");
    await Promise.all([ofB, ofC, ...small].map((file) => has(a, file)));
    expect(b.node.log()).not.toContain("MaxListenersExceededWarning");
    expect([await a.metric(controls("in")), await c.metric(controls("out"))]).toEqual([2, 1]);
    await using visitor = await visitorOf(a);
    expect((await visitor.open(`/relay/${b.node.nodeId}`)).status).toBe(501);
    for (const { check } of REVERSE_RULES) await check(visitor.visit);
    await a.ask("peer-remove", { nodeId: visitor.nodeId });
  });

  test("invite, search, copy and audit each other once an administrator switches the relay on", async () => {
    const { text } = await c.ask("peer-invite", {});
    await expect(b.ask("peer-accept", { text })).rejects.toThrow("relay");
    expect(await admin.send("/relay", "/relay", { enabled: "on", bandwidth: "1Ki" })).toBe(400);
    expect(await admin.send("/relay", "/relay", { enabled: "on", bandwidth: "20Mi" })).toBe(303);
    await waitUntil("the invitation", () => b.ask("peer-accept", { text }).catch(() => undefined), MEET);
    await Promise.all([uses(b, c, "relay"), uses(c, b, "relay"), finds(b, c, ofC.word), finds(c, b, ofB.word)]);
    await c.command("policy", "add", "copies", "--peer", b.node.nodeId, "--interval", "1s");
    await has(c, ofB);
    await c.ask("policy-remove", { name: "copies" });
    // Freeing a copy audits the peers that are to keep the file.
    const holders = await c.ask("free", { collection: "default", hash: ofB.sha256 });
    expect(holders.toSorted()).toEqual([a.node.nodeId, b.node.nodeId].toSorted());
    expect(await a.metric("archivestream_relay_bytes_total")).toBeGreaterThan(0);
    expect(await c.ask("peer-check", { subject: b.node.nodeId })).toMatchObject({ ok: true, route: "relay" });
    const status = await a.ask("relay-status", {});
    expect(status).toMatchObject({ enabled: true, maxBytesPerSecond: 20 * 1024 ** 2, owner: "user" });
    expect(status.peers?.find(({ nodeId }) => nodeId === b.node.nodeId)?.sentBytes).toBeGreaterThan(0);
    expect((await admin.get("/relay")).text).toContain("Open connections");
    expect((await admin.get("/changes")).text).toContain("Relay switched on");
  });

  test("show a missing address as none, and accept that in forms", async () => {
    const { stdout } = await runCommandInProcess("peer", "list", "--data", a.dataDir);
    expect(stdout).toMatch(new RegExp(`${c.node.nodeId} +none `));
    const nodeId = "d".repeat(64);
    expect(await admin.send("/peers", "/peers/add", { address: "none", nodeId })).toBe(303);
    await a.ask("peer-set", { nodeId, fields: { address: "none" } });
    const pages = [await admin.get("/peers"), await admin.get(`/peer?id=${nodeId}`), await admin.get("/changes")];
    await a.ask("peer-remove", { nodeId });
    expect(pages[1]?.text).toContain("Address: none");
    for (const { text } of pages) expect(text).not.toContain("asfp.invalid");
  });

  test("a relay serves only trusted peers, and only the called one can answer a call", async () => {
    await using caller = await visitorOf(a);
    await using callee = await visitorOf(a);
    using control = await callee.open("/control");
    const relayed = caller.open(`/relay/${callee.nodeId}`);
    using answers = new DisposableStack();
    void relayed.then(({ stream }) => stream?.write("through the relay"));
    // The host's own calls arrive here too.
    const { promise: received, resolve } = Promise.withResolvers<void>();
    const answerAll = async () => {
      for await (const { type, id } of control.stream === undefined ? [] : controlMessages(control.stream)) {
        if (type !== "call") continue;
        expect((await caller.open(`/calls/${String(id)}`)).status).toBe(404);
        const { stream } = answers.use(await callee.open(`/calls/${String(id)}`));
        stream?.on("data", (chunk: Buffer) => String(chunk) === "through the relay" && resolve());
      }
    };
    const answering = answerAll();
    await Promise.race([received, answering.then(() => Promise.reject(new Error("nothing was relayed")))]);
    const { stream } = await relayed;
    stream?.resume();
    await a.ask("peer-set", { nodeId: caller.nodeId, fields: { suspend: "true" } });
    await waitUntil("the relayed connection to end", () => stream?.destroyed, MEET);
    expect((await caller.open(`/relay/${callee.nodeId}`)).status).toBe(403);
    await a.ask("peer-block", { nodeId: callee.nodeId });
    await answering;
    expect((await callee.open("/control")).status).toBe(401);
  });

  test("stay connected after restarts of either side", async () => {
    await c.node.stop();
    const conclusion = async () => (await b.ask("peer-check", { subject: c.node.nodeId })).problems[0]?.code;
    const polling = { timeout: MEET.deadlineMs, interval: 500 };
    // B can use the relay before it has the record that announces it. Only a running relay sends that.
    await expect.poll(conclusion, polling).toBe("relay-unused");
    await a.kill();
    await expect.poll(conclusion, polling).toBe("relay-down");
    await Promise.all([a.start(), c.start()]);
    const later = sampleFile({ name: "later", pages: 1 });
    await upload(b, later, "later.warc.gz");
    await Promise.all([finds(c, b, later.word), has(a, later), uses(c, b, "relay")]);
  });

  test("stay connected beyond the idle timeout of a proxy", { tags: "full", timeout: 180_000 }, async () => {
    await using visitor = await visitorOf(a);
    using control = await visitor.open("/control");
    control.stream?.resume();
    // A control connection that sends no pings is closed after 50 s, twice the timeout of nginx.
    while (control.stream?.destroyed === false) {
      expect([await b.metric(controls("out")), await c.metric(controls("out"))]).toEqual([1, 1]);
      await delay(200);
    }
    await finds(c, b, ofB.word);
  });

  test("lose their relayed connections when the relay is switched off", async () => {
    await waitUntil("a relayed connection", async () => (await a.metric("archivestream_relay_connections")) > 0, MEET);
    expect((await runCommandInProcess("relay", "off", "--data", a.dataDir)).stdout).toBe("relay switched off\n");
    await measures(a, "archivestream_relay_connections", 0);
    expect(await a.ask("relay-status", {})).toMatchObject({ enabled: false, maxBytesPerSecond: 20 * 1024 ** 2 });
    expect(await Promise.all([a, b, c].map(({ node }) => node.stop()))).toEqual([0, 0, 0]);
  });
});

test("the configuration file owns the setting, and a change applies while the node runs", {
  tags: "full",
}, async () => {
  await using folder = await tempDir("relay");
  const file = `${folder.path}/config.json`;
  const { stdout } = await runCommandInProcess("relay", "on", "--bandwidth", "1Mi", "--data", folder.path);
  expect(stdout).toBe("relay switched on\n");
  await writeFile(file, "{}");
  await using node = await startTestNode({ dataDir: folder.path, web: true, args: ["--config", file] });
  const status = () => sendNodeCommand(folder.path, "relay-status", {});
  expect(await status()).toEqual({ enabled: true, maxBytesPerSecond: 1024 ** 2, owner: "user", peers: [] });
  await writeFile(file, JSON.stringify({ relay: { enabled: false } }));
  await waitUntil("the file's setting", async () => !(await status()).enabled, MEET);
  await expect(sendNodeCommand(folder.path, "relay-on", {})).rejects.toThrow("configuration file");
  const { text } = await (await logIn(node)).get("/relay");
  expect(text).toContain("<code>relay</code>");
  expect(text).not.toContain('name="enabled"');
});
