/** TCP, TLS and HTTP behave alike in the simulation and in Node. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import net, { type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import tls, { type TLSSocket } from "node:tls";
import { request } from "undici";
import { expect, onTestFinished, test, vi } from "vitest";
import { EXTENSIONS, selfSigned } from "../../../../node/src/contract/cryptography/x509.ts";
import { freePort } from "../../free-port.ts";
import { tempDir } from "../../temp-dir.ts";

const host = "127.0.0.1";

async function portOf(server: net.Server): Promise<number> {
  await once(server.listen(0, host), "listening");
  server.on("connection", (socket: Socket) => onTestFinished(() => void socket.destroy()));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function connection(server = net.createServer()) {
  const client = net.connect(await portOf(server), host);
  const [[accepted]] = await Promise.all([once(server, "connection") as Promise<[Socket]>, once(client, "connect")]);
  return { server, client, accepted };
}

function identity(name: string) {
  const valid = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
  const { key, certificate } = selfSigned(name, valid, [EXTENSIONS.authority]);
  return { key, cert: certificate };
}

test("bytes arrive in order, also after one side has ended", async () => {
  const { client, accepted } = await connection(net.createServer({ allowHalfOpen: true }));
  expect([accepted.remoteAddress, accepted.remotePort]).toEqual([host, client.localPort]);
  accepted.pipe(accepted);
  const bytes = randomBytes(3 * 1024 ** 2);
  expect(await buffer(client.end(bytes))).toEqual(bytes);
});

test("a closed port refuses, a used one cannot be bound, and a reset is an error", async () => {
  await expect(once(net.connect(await freePort(), host), "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  const { client, accepted } = await connection();
  const second = net.createServer().listen(client.remotePort, host);
  await expect(once(second, "listening")).rejects.toMatchObject({ code: "EADDRINUSE" });
  accepted.resetAndDestroy();
  await expect(text(client)).rejects.toMatchObject({ code: "ECONNRESET" });
});

test("a server closes after its last connection, which can time out", async () => {
  const { server, client } = await connection();
  const closed = vi.fn();
  server.close(closed);
  await once(client.setTimeout(20), "timeout");
  expect([server.listening, closed.mock.calls]).toEqual([false, []]);
  client.destroy();
  await once(server, "close");
});

test("a Unix socket has a file while it listens", async () => {
  await using folder = await tempDir("unix");
  const path = join(folder.path, "s");
  await expect(once(net.connect(path), "connect")).rejects.toMatchObject({ code: "ENOENT" });
  const server = net.createServer((socket) => socket.end("fern")).listen(path);
  expect([existsSync(path), await text(net.connect(path))]).toEqual([true, "fern"]);
  await once(server.close(), "close");
  expect(existsSync(path)).toBe(false);
});

test("both ends of TLS see the other's certificate, and a secret of that connection", async () => {
  const [library, known] = [identity("library"), identity("known")];
  const server = tls.createServer({ ...library, ca: known.cert, requestCert: true, rejectUnauthorized: false });
  const port = await portOf(server);
  const secrets = new Set<string>();
  const seen = [];
  for (const own of [known, identity("stranger"), {}]) {
    const client = tls.connect({ host, port, ...own, rejectUnauthorized: false }).resume();
    const accepting = once(server, "secureConnection") as Promise<[TLSSocket]>;
    const [[accepted]] = await Promise.all([accepting, once(client, "secureConnect")]);
    expect(accepted).toBeInstanceOf(tls.TLSSocket);
    expect(client.getPeerX509Certificate()?.subject).toBe("CN=library");
    for (const end of [client, accepted])
      secrets.add(end.exportKeyingMaterial(32, "test", Buffer.alloc(0)).toString("hex"));
    seen.push([accepted.getPeerX509Certificate()?.subject, accepted.authorized]);
    await once(accepted.end().resume(), "close");
  }
  expect(seen).toEqual([
    ["CN=known", true],
    ["CN=stranger", false],
    [undefined, false],
  ]);
  expect(secrets.size).toBe(3);
});

test("HTTPS responds, and refuses plain HTTP", async () => {
  const port = await portOf(https.createServer(identity("library"), (_, response) => response.end("fern")));
  const sent = https.get({ host, port, rejectUnauthorized: false });
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  expect(await text(response)).toBe("fern");
  await expect(once(http.get({ host, port }), "response")).rejects.toMatchObject({ code: "ECONNRESET" });
});

test("a response has the present date, and the deadlines of undici expire", async () => {
  const port = await portOf(http.createServer(({ url }, response) => url === "/" && response.end()));
  await delay(1);
  const { headers } = await fetch(`http://${host}:${port}/`);
  expect(Math.abs(Date.parse(headers.get("date") ?? "") - Date.now())).toBeLessThan(120_000);
  const unanswered = request(`http://${host}:${port}/never`, { headersTimeout: 10 });
  await expect(unanswered).rejects.toMatchObject({ code: "UND_ERR_HEADERS_TIMEOUT" });
});
