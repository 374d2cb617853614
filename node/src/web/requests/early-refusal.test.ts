/** The response to a body that is rejected before its end reaches the client, also through a replica. */
import { createHash, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { PassThrough, pipeline } from "node:stream";
import { promisify } from "node:util";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import { createApp } from "../app.ts";
import { createHttpMetrics } from "../metrics.ts";
import { HttpProblem } from "../responses/problem.ts";
import { addPrimaryForwarding } from "./primary-forwarding.ts";

const CHUNK = Buffer.alloc(64 * 1024);

test("an upload that the primary refuses early gets the primary's reason", async () => {
  const tls = await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" });
  const metrics = () => createHttpMetrics(new Registry());
  const logger = createLogger("error", "test");
  await using primary = createApp({ logger, metrics: metrics(), listener: "federation", tls });
  primary.removeAllContentTypeParsers();
  primary.addContentTypeParser("*", (_request, _payload, done) => done(null));
  primary.post("/upload", { bodyLimit: Number.MAX_SAFE_INTEGER }, async () => {
    throw new HttpProblem("payload-too-large", "too large for the primary");
  });
  const key = new X509Certificate(tls.cert).publicKey.export({ type: "spki", format: "der" });
  const ownKey = `sha256:${createHash("sha256").update(key).digest("hex")}`;
  const connection = new MemberConnection(await primary.listen({ host: "127.0.0.1", port: 0 }), () => ownKey);
  await using replica = createApp({ logger, metrics: metrics(), listener: "web" });
  addPrimaryForwarding(replica, {
    isUnreachable: () => false,
    queryTimeoutMs: () => 10_000,
    send: (...sent) => connection.request(...sent),
  });
  const url = await replica.listen({ host: "127.0.0.1", port: 0 });
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const body = new ReadableStream({
      pull(controller) {
        controller.enqueue(CHUNK);
      },
    });
    const headers = { "content-type": "application/warc", "content-length": String(2 ** 30) };
    const answer = await fetch(`${url}/upload`, { method: "POST", body, headers, duplex: "half" } as RequestInit);
    expect([answer.status, await answer.json()]).toMatchObject([413, { detail: "too large for the primary" }]);
  }
  // This client reads only after it has sent everything.
  const size = 32 * 1024 ** 2;
  const socket = connect(Number(new URL(url).port), "127.0.0.1").pause();
  socket.write(
    `POST /upload HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/warc\r\nContent-Length: ${size}\r\n\r\n`,
  );
  await promisify(socket.write.bind(socket))(Buffer.alloc(size));
  expect(String(await once(socket.resume(), "data"))).toContain("HTTP/1.1 413");
  socket.destroy();
  await connection.close();
  // Connections with an unread body are not idle, so closing the apps would wait for the keep-alive timeout.
  replica.server.closeAllConnections();
  primary.server.closeAllConnections();
});

/** More than the buffers of a connection hold. */
const LARGE = "x".repeat(16 * 1024 ** 2);
const SIZED = `Content-Length: ${LARGE.length}\r\n\r\n${LARGE}`;
const CHUNKED = `Transfer-Encoding: chunked\r\n\r\n${LARGE.length.toString(16)}\r\n${LARGE}\r\n0\r\n\r\n`;

async function postToSmallRoute(cleanUp: AsyncDisposableStack, rest: string, isPiped = false) {
  const metrics = createHttpMetrics(new Registry());
  const app = cleanUp.use(createApp({ logger: createLogger("error", "test"), metrics, listener: "web" }));
  // As for signed requests.
  if (isPiped) app.addHook("preParsing", async (_request, _reply, body) => pipeline(body, new PassThrough(), () => {}));
  app.post("/", { bodyLimit: 100 }, async () => "stored");
  const { port } = new URL(await app.listen({ host: "127.0.0.1", port: 0 }));
  const socket = connect(Number(port), "127.0.0.1").pause();
  socket.on("error", () => {});
  cleanUp.defer(() => void socket.destroy());
  const head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
  await promisify(socket.write.bind(socket))(head + rest);
  return socket.resume();
}

test.each([
  ["with a length", SIZED, false],
  ["in chunks", CHUNKED, false],
  ["through a hook", SIZED, true],
])("a client that sends too much %s before it reads gets 413", async (_how, rest, isPiped) => {
  await using cleanUp = new AsyncDisposableStack();
  const socket = await postToSmallRoute(cleanUp, rest, isPiped);
  expect(String(await once(socket, "data"))).toContain("HTTP/1.1 413");
});

test("a client that does not finish a rejected body is disconnected", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const socket = await postToSmallRoute(cleanUp, "Content-Length: 200\r\n\r\n{");
  await expect.poll(() => socket.closed).toBe(true);
});
