/** A stopping listener finishes in-flight requests, and does not wait for idle connections. */
import { once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Registry } from "prom-client";
import { expect, onTestFinished, test, vi } from "vitest";
import { testAuthority } from "../../../test/testkit/servers/certificate-authority.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { createApp, HTTP_LIMITS } from "./app.ts";
import { Listener } from "./listener.ts";
import { createHttpMetrics } from "./metrics.ts";

const HOST = "127.0.0.1";
/** Far less than the test's own time, and far more than a stop takes. */
const signal = () => AbortSignal.timeout(60_000);

async function listening(isTls: boolean, maxConnections?: number) {
  const tls = isTls ? await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" }) : undefined;
  const metrics = createHttpMetrics(new Registry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test", tls });
  const asked = Promise.withResolvers<void>();
  const answer = Promise.withResolvers<string>();
  app.get("/", () => {
    asked.resolve();
    return answer.promise;
  });
  const listener = new Listener("test", app, { host: HOST, port: 0 }, { maxConnections });
  await listener.start();
  const port = Number(listener.boundTo.split(":").at(-1));
  return { listener, server: app.server, port, asked: asked.promise, answer: answer.resolve };
}

async function connected(port: number, isTls: boolean, localAddress = HOST): Promise<Socket> {
  const plain = connect({ port, host: HOST, localAddress });
  const socket = isTls ? connectTls({ socket: plain, rejectUnauthorized: false }) : plain;
  socket.on("error", () => {});
  await once(socket, isTls ? "secureConnect" : "connect");
  return socket;
}

async function responseTo(socket: Socket, path: string): Promise<string> {
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  return String(await once(socket, "data"));
}

test.each([false, true])("an idle connection outlasts the 600 s of a load balancer (TLS: %s)", async (isTls) => {
  const { listener, server, port } = await listening(isTls);
  const accepted = once(server, isTls ? "secureConnection" : "connection");
  const balancer = await connected(port, isTls);
  const [socket] = (await accepted) as [Socket];
  expect(await responseTo(balancer, "/absent")).toContain("Keep-Alive: timeout=15\r\n");
  await expect.poll(() => socket.timeout).toBeGreaterThan(600_000);
  await listener.stop(signal());
});

test.each([false, true])(
  "a long idle connection makes room before any request is ended (TLS: %s)",
  { tags: "linux" },
  async (isTls) => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const { listener, port, asked, answer } = await listening(isTls, 3);
    const balancer = await connected(port, isTls);
    await responseTo(balancer, "/absent");
    const reader = await connected(port, isTls, "127.1.0.1");
    await responseTo(reader, "/absent");
    const response = responseTo(balancer, "/");
    await asked;
    const unused = await connected(port, isTls);
    vi.advanceTimersByTime(HTTP_LIMITS.keepAliveMs + 1);
    await Promise.all([once(reader, "close"), connected(port, isTls, "127.2.0.1")]);
    answer("the answer");
    expect(await response).toContain("the answer");
    expect(await responseTo(unused, "/")).toContain("the answer");
    await listener.stop(signal());
  },
);

test.each([
  ["has sent nothing", false, ""],
  ["has sent half a request", false, "GET / HT"],
  ["has sent nothing of its TLS handshake", true, ""],
  ["has sent half a TLS handshake", true, "\u0016\u0003\u0001"],
])("a stop does not wait for a caller who %s", async (_, isTls, sent) => {
  const { listener, port } = await listening(isTls);
  const caller = connect(port, HOST);
  // Not `once`, which rejects if the stop resets the connection.
  const closed = new Promise((resolve) => caller.on("close", resolve));
  await once(caller, "connect");
  caller.on("error", () => {});
  caller.write(sent, "latin1");
  const stopping = signal();
  await listener.stop(stopping);
  expect(stopping.aborted).toBe(false);
  await closed;
});

test.each([false, true])("an in-flight request finishes before the stop ends (TLS: %s)", async (isTls) => {
  const { listener, port, asked, answer } = await listening(isTls);
  const caller = isTls ? connectTls({ port, host: HOST, rejectUnauthorized: false }) : connect(port, HOST);
  caller.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  await asked;
  const silent = connect(port, HOST);
  silent.on("error", () => {});
  await once(silent, "connect");
  const stopping = signal();
  const stopped = listener.stop(stopping);
  // Connections without a request are closed by now.
  await once(silent, "close");
  answer("the answer");
  const [head] = (await once(caller, "data")) as [Buffer];
  expect(head.toString()).toContain("the answer");
  // The caller keeps its connection, as a load balancer does.
  await stopped;
  expect(stopping.aborted).toBe(false);
});

test("a client that opens too many connections loses its own, but none with a request in flight", {
  tags: "linux",
}, async () => {
  const { listener, port, asked, answer } = await listening(false, 4);
  const open = (localAddress: string) => connected(port, false, localAddress);
  const waiting = await open(HOST);
  waiting.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  await asked;
  const idle = [await open(HOST), await open(HOST), await open(HOST)];
  const other = await open("127.1.0.1");
  await once(idle[0] as Socket, "close");
  answer("the answer");
  other.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  for (const socket of [waiting, other]) {
    const [head] = (await once(socket, "data")) as [Buffer];
    expect(head.toString()).toContain("the answer");
  }
  await listener.stop(signal());
});

test("a trickling body times out", async () => {
  const options = {
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    listener: "test",
  };
  const app = createApp({ ...options, bodyMs: 300 });
  app.post("/", async () => "read");
  await app.listen({ host: HOST, port: 0 });
  const caller = connect((app.server.address() as AddressInfo).port, HOST);
  let received = "";
  caller.on("data", (chunk: Buffer) => (received += chunk.toString())).on("error", () => {});
  const head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
  caller.write(`${head}Content-Length: 2\r\n\r\n{}${head}Content-Length: 1000\r\n\r\n{`);
  const drip = setInterval(() => caller.write(" "), 50);
  await once(caller, "close");
  clearInterval(drip);
  expect(received).toMatch(/^HTTP\/1.1 200 .*read.*HTTP\/1.1 408 .*request-timeout/s);
  await app.close();
});

test("an optional listener falls back to any free port, or to none", async () => {
  const metrics = createHttpMetrics(new Registry());
  const create = () => createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const errors: unknown[] = [];
  const onNoPort = (error: unknown) => void errors.push(error);
  const impossible = { host: HOST, port: 65_536 };
  await expect(new Listener("test", create(), impossible).start()).rejects.toThrow();
  const moved = new Listener("test", create(), impossible, { onNoPort });
  await moved.start();
  expect(moved.isOpen).toBe(true);
  expect(moved.boundTo).toMatch(/^127\.0\.0\.1:\d+$/);
  expect(errors).toEqual([]);
  await moved.stop(signal());
  // A closed app cannot listen again.
  const closed = create();
  await closed.listen({ host: HOST, port: 0 });
  await closed.close();
  const without = new Listener("test", closed, impossible, { onNoPort });
  await without.start();
  expect(without.isOpen).toBe(false);
  expect(errors).toHaveLength(1);
  await without.stop(signal());
});
