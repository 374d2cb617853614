/** A stopping listener finishes in-flight requests, and does not wait for idle connections. */
import { once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { testAuthority } from "../../../test/testkit/certificate-authority.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { createApp } from "./app.ts";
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
  return { listener, port: Number(listener.boundTo.split(":").at(-1)), asked: asked.promise, answer: answer.resolve };
}

test.each([
  ["has sent nothing", false, ""],
  ["has sent half a request", false, "GET / HT"],
  ["has sent nothing of its TLS handshake", true, ""],
  ["has sent half a TLS handshake", true, "\u0016\u0003\u0001"],
])("a stop does not wait for a caller who %s", async (_, isTls, sent) => {
  const { listener, port } = await listening(isTls);
  const caller = connect(port, HOST);
  const closed = once(caller, "close");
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
  const stopped = listener.stop(signal());
  // Connections without a request are closed by now.
  await once(silent, "close");
  answer("the answer");
  const [head] = (await once(caller, "data")) as [Buffer];
  expect(head.toString()).toContain("the answer");
  caller.destroy();
  await stopped;
});

test("a client that opens too many connections loses its own, but none with a request in flight", async () => {
  const { listener, port, asked, answer } = await listening(false, 4);
  const open = async (localAddress: string) => {
    const socket = connect({ port, host: HOST, localAddress });
    socket.on("error", () => {});
    await once(socket, "connect");
    return socket;
  };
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
