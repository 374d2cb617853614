/**
 * `archive-node serve` as a process: identity, restarts, hot reload, drain, startup errors.
 *
 * @module-tag system
 */
import { spawn, spawnSync } from "node:child_process";
import { createPublicKey, randomBytes, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { copyFile, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeIdOf } from "../../../node/src/contract/identity/node-id.ts";
import { verifyDelegation } from "../../../node/src/federation/identity/delegation.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, localFiles, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PROGRAM = resolve(import.meta.dirname, "../../../node/bin/archive-node");
let node: ArchiveNodeProcess;
let client: NodeClient;

beforeAll(async () => {
  node = await startArchiveNode({ web: true, replay: true, metrics: true });
  client = nodeClient(node.url, { ca: node.caPem });
});
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await node.stop();
});

const run = (args: readonly string[], env: NodeJS.ProcessEnv = process.env) =>
  spawnSync(process.execPath, [PROGRAM, ...args], { encoding: "utf8", env, timeout: 60_000 });

/** PATH without the project's own Node: `node` is then whatever the machine has. */
function systemEnv(): NodeJS.ProcessEnv {
  const folders = (process.env["PATH"] ?? "").split(":").filter((folder) => !folder.includes("node_modules"));
  return { ...process.env, PATH: folders.join(":") };
}

test("the node id is the hash of the identity key, and its delegation covers the service key", async () => {
  const { keys } = localFiles(node.dataDir);
  const identityKey = createPublicKey(await readFile(join(keys, "identity.key"), "utf8"));
  expect(node.nodeId).toBe(nodeIdOf(identityKey));
  const serviceKey = createPublicKey(await readFile(join(keys, "service.key"), "utf8"));
  const delegation: unknown = JSON.parse(await readFile(join(keys, "delegation.json"), "utf8"));
  expect(verifyDelegation(delegation, serviceKey).node_id).toBe(node.nodeId);
  expect(run(["identity", "--data", node.dataDir]).stdout.trim()).toBe(node.nodeId);
});

test("keys and token can be read by their owner alone", async () => {
  const { keys, token } = localFiles(node.dataDir);
  for (const file of [join(keys, "identity.key"), join(keys, "service.key"), join(keys, "tls.key"), token]) {
    expect((await stat(file)).mode & 0o077, file).toBe(0);
  }
});

test("TLS 1.3 is accepted, TLS 1.2 is rejected", async () => {
  const port = Number(new URL(node.url).port);
  const dial = (maxVersion: "TLSv1.2" | "TLSv1.3") =>
    new Promise<string>((done) => {
      const socket = connect({ port, host: "127.0.0.1", servername: "localhost", ca: node.caPem, maxVersion });
      socket.once("secureConnect", () => {
        done(socket.getProtocol() ?? "none");
        socket.destroy();
      });
      socket.once("error", (error: NodeJS.ErrnoException) => done(error.code ?? error.message));
    });
  expect(await dial("TLSv1.3")).toBe("TLSv1.3");
  expect(await dial("TLSv1.2")).toBe("ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION");
});

test("a second process on the same folder is refused with exit code 3", () => {
  const second = run(["serve", "--data", node.dataDir, "--listen", "127.0.0.1:0"]);
  expect(second.status).toBe(3);
  expect(second.stderr).toContain("another archive-node is using this folder");
});

test("a restart keeps identity, token and certificate; after kill -9 the folder is free again at once", async () => {
  await using dir = await tempDir("restart");
  const start = () => startArchiveNode({ dataDir: dir.path });
  const idOf = ({ nodeId, token, caPem }: ArchiveNodeProcess) => [nodeId, token, caPem];
  const first = await start();
  expect(await first.stop()).toBe(0);
  expect(first.log()).toContain('"msg":"stopped"');
  const second = await start();
  expect(idOf(second)).toEqual(idOf(first));
  await second.kill();
  const third = await start();
  expect(idOf(third)).toEqual(idOf(first));
  await third.kill();

  const file = join(localFiles(dir.path).keys, "identity.key");
  await writeFile(file, "not a key");
  const refused = run(["serve", "--data", dir.path, "--listen", "127.0.0.1:0"]);
  expect(refused.status, "an unreadable identity key stops the start").toBe(2);
  expect(refused.stderr).toContain("identity.key: is not a PEM private key");
  expect(await readFile(file, "utf8"), "and is never replaced").toBe("not a key");
});

const TOKEN_WAIT = { deadlineMs: 60_000, everyMs: 200 };
/** The response to a request with this token. */
const statusWith = (calls: Pick<ReturnType<typeof nodeClient>, "call">) => async (token: string) =>
  (await calls.call("/api/v1/collections", { headers: { authorization: `Bearer ${token}` } })).status;

test("a changed token is loaded without a restart, and stops working when it is replaced by an invalid one", async () => {
  await using dir = await tempDir("token");
  const { token } = localFiles(dir.path);
  const first = await startArchiveNode({ dataDir: dir.path });
  {
    await using calls = nodeClient(first.url, { ca: first.caPem });
    const status = statusWith(calls);
    const fresh = randomBytes(32).toString("hex");
    expect([await status(first.token), await status(fresh)]).toEqual([200, 401]);
    await writeFile(token, fresh);
    await waitUntil("the new token", async () => (await status(fresh)) === 200, TOKEN_WAIT);
    expect(await status(first.token)).toBe(401);
    await writeFile(token, "short");
    await waitUntil("the token to end", async () => (await status(fresh)) === 401, TOKEN_WAIT);
    expect(await status("short")).toBe(401);
  }
  await first.stop();

  // A node with an unusable token still starts.
  await using second = await startArchiveNode({ dataDir: dir.path });
  await using calls = nodeClient(second.url, { ca: second.caPem });
  const status = statusWith(calls);
  expect((await calls.call("/api/v1/collections")).status).toBe(200);
  expect(await status("short")).toBe(401);
  const usable = randomBytes(32).toString("hex");
  await writeFile(token, usable);
  await waitUntil("a usable token", async () => (await status(usable)) === 200, TOKEN_WAIT);
});

test("usage and configuration errors exit with 2 and name the problem", async () => {
  await using dir = await tempDir("usage");
  expect(run([]).status).toBe(2);
  expect(run(["serve"])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("--data DIR is missing") as string,
  });
  expect(run(["serve", "--data", dir.path, "--listen", "nowhere"])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("expected HOST:PORT") as string,
  });
  const file = join(dir.path, "config.json");
  await writeFile(file, JSON.stringify({ schemaVersion: 2 }));
  expect(run(["serve", "--config", file])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(file) as string,
  });
  expect(run(["no-such-command"]).status).toBe(2);
});

test("starts from the machine's Node: the launcher finds the project's own Node", async () => {
  const help = spawnSync("/usr/bin/env", ["node", PROGRAM, "help"], { encoding: "utf8", env: systemEnv() });
  expect(help).toMatchObject({ status: 0, stdout: expect.stringContaining("usage: archive-node") as string });
});

test("web serves the API over plain HTTP, replay nothing but captures, metrics probes and Prometheus text", async () => {
  const fetchText = async (url: string) => {
    const answer = await fetch(url);
    return { status: answer.status, text: await answer.text() };
  };
  expect((await fetchText(`${node.webUrl}/api/v1/collections`)).status).toBe(200);
  expect((await fetchText(`${node.webUrl}/api/v1/federation/peers`)).status).toBe(404);
  expect((await fetchText(`${node.replayUrl}/api/v1/collections`)).status).toBe(404);
  expect(await fetchText(`${node.metricsUrl}/healthz`)).toEqual({ status: 200, text: '{"status":"ok"}\n' });
  expect(await fetchText(`${node.metricsUrl}/readyz`)).toMatchObject({ status: 200 });
  const { text } = await fetchText(`${node.metricsUrl}/metrics`);
  expect(text).toContain('archivestream_node_event_loop_delay_seconds{quantile="0.99"}');
  expect(text).toContain("archivestream_http_request_duration_seconds_bucket");
});

test("a changed certificate is served to new connections while open ones continue", async () => {
  await using own = await startArchiveNode();
  await using calls = nodeClient(own.url, { ca: own.caPem });
  await calls.call("/healthz");
  const from = localFiles(node.dataDir).keys;
  const to = localFiles(own.dataDir).keys;
  for (const file of ["tls.key", "tls.crt"]) await copyFile(join(from, file), join(to, file));
  const serial = new X509Certificate(node.caPem).serialNumber;
  const isNew = async () => {
    // The open connection stays in use: an idle one is closed after a while, whatever the certificate.
    expect((await calls.call("/healthz")).status).toBe(200);
    return (await servedSerial(own)) === serial;
  };
  await waitUntil("the new certificate", isNew, { deadlineMs: 60_000, everyMs: 200 });
  expect((await calls.call("/healthz")).status).toBe(200);
});

function servedSerial(of: ArchiveNodeProcess): Promise<string> {
  return new Promise((done, failed) => {
    const port = Number(new URL(of.url).port);
    const socket = connect({ port, host: "127.0.0.1", servername: "localhost", rejectUnauthorized: false }, () => {
      done(socket.getPeerX509Certificate()?.serialNumber ?? "none");
      socket.destroy();
    });
    socket.once("error", failed);
  });
}

test("probes are served while the index is rebuilt, and SIGTERM then exits with 0", async () => {
  await using dir = await tempDir("starting");
  const first = await startArchiveNode({ dataDir: dir.path });
  {
    await using archive = new NodeArchive(first);
    for (const name of ["one", "two", "three"]) await archive.upload(sampleFile({ name, pages: 3_000 }).bytes);
  }
  await first.stop();
  await rm(join(dir.path, "catalog.db"));
  const metrics = `127.0.0.1:${await freePort()}`;
  const args = [PROGRAM, "serve", "--data", dir.path, "--listen", "127.0.0.1:0", "--metrics", metrics];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  const exited = once(child, "exit");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => (output += String(chunk)));
  const answers = async () => (await fetch(`http://${metrics}/healthz`).catch(() => undefined))?.ok;
  await waitUntil("the first probe to be answered", answers, { deadlineMs: 60_000, everyMs: 10 });
  expect(output).not.toContain("archive-node ready");
  expect((await fetch(`http://${metrics}/readyz`)).status).toBe(503);
  child.kill("SIGTERM");
  expect((await exited)[0]).toBe(0);
  expect(output).not.toContain("AbortError");
});

test("SIGTERM to the launcher under an older Node reaches the node", async () => {
  await using dir = await tempDir("launcher");
  const args = ["node", PROGRAM, "serve", "--data", dir.path, "--listen", "127.0.0.1:0"];
  const child = spawn("/usr/bin/env", args, { env: systemEnv(), stdio: ["ignore", "pipe", "inherit"] });
  await once(child.stdout, "data");
  child.kill("SIGTERM");
  expect((await once(child, "exit"))[0]).toBe(0);
});
