/** Connections reuse their buffers, which must not corrupt a file, however it is sent and read. */
import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { selfSigned } from "../../federation/identity/certificate.ts";
import { Channel, type OutgoingResponse } from "./channel.ts";

const FILE = randomBytes(12_000_000);
const ENOUGH_MS = 60_000;
let server: Server;
let channel: Channel;
let endpoint = "";
let connections = 0;

/** How a file is sent. Some servers begin with small records, or change their size all the time. */
const ANSWERS: Readonly<Record<string, (response: ServerResponse) => void>> = {
  "/whole": (response) => response.end(FILE),
  "/small-records": (response) => void sendParts(response, (at) => 1 + ((at * 7_919) % 3_000)),
  "/without-length": (response) => {
    response.removeHeader("content-length");
    response.end(FILE);
  },
  "/after-a-hint": (response) => {
    response.writeProcessing();
    response.end(FILE);
  },
  "/then-closed": (response) => response.setHeader("connection", "close").end(FILE),
  "/broken": (response) => response.write(FILE.subarray(0, 5_000_000), () => response.destroy()),
  "/refused": (response) => response.writeHead(401, { "content-length": 7 }).end("refused"),
  "/too-much": (response) =>
    void response.socket?.write("HTTP/1.1 401 No\r\ncontent-length: 7\r\n\r\nrefused, and more"),
  "/spaces": (response) => void response.socket?.write(`HTTP/1.1 200 OK\r\na:${" ".repeat(12_000)}\n\r\n\r\n`),
  "/long-header": (response) => void response.socket?.write(`HTTP/1.1 200 OK\r\na: ${"a".repeat(100_000)}\r\n\r\n`),
  "/silent": (response) => void response.write("the rest never comes"),
};

async function sendParts(response: ServerResponse, sizeAt: (at: number) => number): Promise<void> {
  for (let at = 0; at < FILE.length;) {
    const part = FILE.subarray(at, at + sizeAt(at));
    at += part.length;
    if (!response.write(part)) await once(response, "drain");
  }
  response.end();
}

beforeAll(async () => {
  const day = 24 * 3_600_000;
  const { key, certificate } = await selfSigned({
    commonName: "peer",
    dnsNames: ["localhost"],
    ipAddresses: [],
    notBefore: new Date(Date.now() - day),
    notAfter: new Date(Date.now() + day),
  });
  server = createServer({ key, cert: certificate }, (request, response) => {
    response.setHeader("content-length", FILE.length);
    ANSWERS[request.url ?? ""]?.(response);
  });
  server.on("connection", () => {
    connections += 1;
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  endpoint = `https://127.0.0.1:${port}`;
  channel = new Channel({ endpoint, rule: { kind: "authored" } });
});
afterAll(async () => {
  await channel.destroy();
  server.closeAllConnections();
  server.close();
});

function ask(path: string): Promise<OutgoingResponse> {
  return channel.request({ method: "GET", path, headers: {}, isFile: true }, AbortSignal.timeout(ENOUGH_MS));
}

/** Holds a chunk for several event loop turns, while more data arrives, before reading it. */
async function received(body: AsyncIterable<Uint8Array>, turns: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const chunk of body) {
    for (let turn = 0; turn < turns; turn += 1) await nextTurn();
    parts.push(Buffer.from(chunk));
  }
  return Buffer.concat(parts);
}

test.each(["/whole", "/small-records", "/without-length", "/after-a-hint", "/then-closed"])(
  "%s: a file is the same at a fast and at a slow reader",
  async (path) => {
    for (const turns of [0, 50]) {
      const { status, body } = await ask(path);
      const file = await received(body, turns);
      expect([status, hash("sha256", file)]).toEqual([200, hash("sha256", FILE)]);
    }
  },
);

test("data received before a connection broke is yielded, followed by the error", async () => {
  const { body } = await ask("/broken");
  let length = 0;
  const reading = async () => {
    for await (const chunk of body) {
      expect(FILE.subarray(length, length + chunk.length).equals(chunk)).toBe(true);
      length += chunk.length;
    }
  };
  await expect(reading()).rejects.toThrow();
  expect(length).toBeGreaterThan(4_000_000);
});

/** Discards several responses in sequence. @returns the number of connections used */
async function dropped(from: Channel, ...paths: readonly string[]): Promise<number> {
  const before = connections;
  for (const path of paths) {
    const request = { method: "GET", path, headers: {}, isFile: true } as const;
    await (await from.request(request, AbortSignal.timeout(ENOUGH_MS))).body.dump();
    // The library reuses a connection one event loop turn after its last response.
    for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  }
  return connections - before;
}

test("a short discarded response frees its connection for reuse, and an aborted one closes it", async () => {
  const fresh = new Channel({ endpoint, rule: { kind: "authored" } });
  const request = { method: "GET", path: "/whole", headers: {}, isFile: true } as const;
  const asked = (signal = AbortSignal.timeout(ENOUGH_MS)) => fresh.request(request, signal);
  expect(await dropped(fresh, "/refused", "/refused")).toBe(1);
  for await (const _chunk of (await asked()).body) break;
  expect(await dropped(fresh, "/refused")).toBe(1);
  const ended = new AbortController();
  const { body } = await asked(ended.signal);
  ended.abort(new Error("no more"));
  await expect(received(body, 0)).rejects.toThrow("no more");
  await fresh.destroy();
});

test("a connection that delivered more than announced is not reused", async () => {
  const fresh = new Channel({ endpoint, rule: { kind: "authored" } });
  expect(await dropped(fresh, "/too-much", "/refused")).toBe(2);
  await fresh.destroy();
});

test.each([
  ["/spaces", "malformed"],
  ["/long-header", "too long"],
])("%s: a header crafted to keep this node busy is refused", async (path, reason) => {
  await expect(ask(path)).rejects.toThrow(reason);
});

test.each(["/whole", "/silent"])(
  "%s: a discarded response that is long or stalls does not keep this node busy",
  async (path) => {
    const fresh = new Channel({ endpoint, rule: { kind: "authored" } });
    expect(await dropped(fresh, path, "/refused")).toBe(2);
    await fresh.destroy();
  },
);
