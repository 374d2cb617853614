import { once } from "node:events";
import { constants, createSecureServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { selfSigned } from "../../../federation/identity/certificate.ts";
import { PeerError } from "../errors.ts";
import { SiteClient, type SiteClientOptions } from "./site-client.ts";

const OK = "HTTP/1.1 200 OK\r\n";
const FERN = "Content-Length: 4\r\n\r\nfern";
const CHUNKED = `${OK}Transfer-Encoding: chunked\r\n\r\n`;
const HASTY = { timeoutsMs: { connect: 1_000, silence: 1_000, sending: 1_000 } };

let stack = new DisposableStack();
afterEach(() => {
  stack.dispose();
  stack = new DisposableStack();
});

async function listen(server: Server, scheme = "http"): Promise<string> {
  server.on("connection", (socket: Socket) =>
    stack.adopt(
      socket.on("error", () => undefined),
      (one) => one.destroy(),
    ),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  stack.defer(() => server.close());
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

const responding = (respond: (socket: Socket) => void) => (socket: Socket) =>
  socket.on("error", () => undefined).on("data", () => respond(socket));
const site = (respond: (socket: Socket) => unknown, scheme?: string) =>
  listen(createServer(responding(respond)), scheme);
const sending = (text: string) => (socket: Socket) => socket.end(text, "latin1");

function newClient(options: Partial<SiteClientOptions> = {}): SiteClient {
  const client = new SiteClient({ isNamed: () => true, checksCertificates: false, ...options });
  return stack.adopt(client, () => client.close());
}

async function get(url: string, client = newClient()) {
  const { body, ...head } = await client.send({ method: "GET", url, headers: {} }, AbortSignal.timeout(60_000));
  let text = "";
  for (let next = await body.next(); ; next = await body.next()) {
    if (next.done === true) return { ...head, text, earlyEnd: next.value };
    text += next.value.toString("latin1");
  }
}

const causeOf = (url: string, options?: Partial<SiteClientOptions>) =>
  get(url, newClient(options)).then(
    () => "no failure",
    (error: unknown) => (error instanceof PeerError && error.code === "UNREACHABLE" ? error.details.siteCause : error),
  );

describe.each([
  ["at once", sending],
  [
    "byte by byte",
    (text: string) => async (socket: Socket) => {
      socket.setNoDelay(true);
      for (const byte of text)
        await new Promise((resolve) => socket.write(byte, "latin1", () => setImmediate(resolve)));
      socket.end();
    },
  ],
])("a response that arrives %s", (_how, send) => {
  const length = ["Content-Length", "4"];
  test.each<[string, string, object]>([
    ["bare line feeds", "HTTP/1.1 200 OK\nContent-Length: 4\n\nfern", { fields: [length] }],
    ["a space before a colon", `${OK}A : b\r\n${FERN}`, { fields: [["A", "b"], length] }],
    ["lines that are no fields", `${OK}A b: c\r\nby hand\r\n more\r\n: d\r\n${FERN}`, { fields: [length] }],
    ["a folded line", `${OK}A: b\r\n\tc\r\n${FERN}`, { fields: [["A", "b c"], length] }],
    ["odd bytes", `${OK}A: b\x01\xc3\xa0\r\n${FERN}`, { fields: [["A", "b\x01\xc3\xa0"], length] }],
    ["a repeated length", `${OK}Content-Length: 4, 4\r\n${FERN}`, { fields: [length] }],
    ["an invalid length", `${OK}Content-Length: -1\r\n\r\nfern`, { fields: [] }],
    ["more bytes than stated", `${OK}${FERN} and moss`, {}],
    ["bytes before the status line", `\r\n\r\n${OK}${FERN}`, { status: 200 }],
    ["a lower-case status line without a reason", `http/1.0  404\r\n${FERN}`, { status: 404, version: "1.0" }],
    ["no status and no version", `HTTP OK\r\n${FERN}`, { status: 200, version: "1.0" }],
    ["interim responses", `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103\r\nA: b\r\n\r\n${OK}${FERN}`, { status: 200 }],
    ["sloppy chunks", `${CHUNKED}2 \nfe\n002;a=b\r\nrn\r\n0\r\nA: b\r\n`, { fields: [] }],
    [
      "chunks and a length",
      `${OK}Content-Length: 9\r\n${CHUNKED.slice(OK.length)}4\r\nfern\r\n0\r\n\r\n`,
      { fields: [] },
    ],
    ["chunks claimed by HTTP/1.0", "HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nfern", { fields: [] }],
    ["no end of the head", `${OK}A: b`, { fields: [["A", "b"]], text: "" }],
    ["a Shoutcast stream", "ICY 200 OK\r\n", { version: "0.9", text: "ICY 200 OK\r\n" }],
    ["fewer bytes than stated", `${OK}Content-Length: 9\r\n\r\nfern`, { earlyEnd: "disconnect" }],
    ["no last chunk", `${CHUNKED}4\r\nfern\r\n`, { earlyEnd: "disconnect" }],
    ["a damaged chunk", `${CHUNKED}4\r\nfern\r\nmoss\r\n`, { earlyEnd: "disconnect" }],
  ])("with %s", async (_name, text, expected) => {
    expect(await get(await site(send(text)))).toMatchObject({ text: "fern", earlyEnd: undefined, ...expected });
  });
});

test("a body that stalls is kept as far as it came", async () => {
  const url = await site((socket) => socket.write(`${OK}\r\nfern`));
  expect(await get(url, newClient(HASTY))).toMatchObject({ text: "fern", earlyEnd: "time" });
});

test("a connection is used again, and replaced if the site has dropped it or left bytes in it", async () => {
  const sockets: Socket[] = [];
  const url = await site((socket) => {
    sockets.push(socket);
    if (sockets.length === 3) socket.destroy();
    else socket.write(sockets.length === 4 ? `${OK}${FERN}${OK}Content-Length: 4\r\n\r\nmoss` : `${OK}${FERN}`);
  });
  const client = newClient();
  for (let count = 0; count < 4; count += 1) expect((await get(url, client)).text).toBe("fern");
  expect(sockets.map((socket) => sockets.indexOf(socket))).toEqual([0, 0, 0, 3, 4]);
});

test("a header cannot add lines to a request", async () => {
  const request = { method: "GET", url: await site(sending(OK)), headers: { a: "b\r\nc: d" } } as const;
  await expect(newClient().send(request, AbortSignal.timeout(60_000))).rejects.toThrow("Invalid character");
});

test.each<[string, (socket: Socket) => void, string?]>([
  ["empty-response", (socket) => socket.end()],
  ["reset", (socket) => socket.resetAndDestroy()],
  ["not-http", sending("SSH-2.0-OpenSSH_9.2\r\n")],
  ["invalid-response", sending(`${OK}Content-Length: 3\r\n${FERN}`)],
  ["invalid-response", sending(`${OK}${"A: b\r\n".repeat(100_000)}`)],
  ["invalid-response", sending("HTTP/1.1 100 Continue\r\n\r\n".repeat(100))],
  ["tls-handshake", sending(`${OK}${FERN}`), "https"],
])("the cause %s is named", async (cause, respond, scheme) => {
  expect(await causeOf(await site(respond, scheme))).toBe(cause);
});

test("a timeout names its phase", async () => {
  const urls = await Promise.all(["http", "https"].map((scheme) => site(() => undefined, scheme)));
  expect(await Promise.all(urls.map((url) => causeOf(url, HASTY)))).toEqual(["response-timeout", "tls-timeout"]);
});

test("failures before a connection are named", async () => {
  const failing = (code: string) => ({ lookup: () => Promise.reject(Object.assign(new Error(code), { code })) });
  expect(await causeOf("http://site.localhost/", failing("ENOTFOUND"))).toBe("dns-unknown");
  expect(await causeOf("http://site.localhost/", failing("EAI_AGAIN"))).toBe("dns-failed");
  const server = createServer();
  const url = await listen(server);
  await once(server.close(), "close");
  expect(await causeOf(url)).toBe("refused");
});

describe("over TLS", () => {
  let pair: { key: string; cert: string };
  beforeAll(async () => {
    const validity = { notBefore: new Date(Date.now() - 1e8), notAfter: new Date(Date.now() + 1e8) };
    const made = await selfSigned({ commonName: "site", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
    pair = { key: made.key, cert: made.certificate };
  });
  const tlsSite = (options: TlsOptions) =>
    listen(createTlsServer({ ...pair, ...options }, responding(sending(`HTTP/1.0 200 OK\r\n${FERN}`))), "https");

  test.each([
    ["TLSv1", "tls/1.0"],
    ["TLSv1.1", "tls/1.1"],
  ] as const)("%s is accepted and reported, but never gets secrets", async (version, protocol) => {
    const url = await tlsSite({
      minVersion: version,
      maxVersion: version,
      ciphers: "ECDHE-ECDSA-AES128-SHA:@SECLEVEL=0",
    });
    expect((await get(url)).transport).toEqual({
      address: "127.0.0.1",
      protocols: ["http/1.0", protocol],
      cipherSuite: "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
    });
    expect(await causeOf(url, { checksCertificates: true })).toBe("tls-handshake");
  });

  test("a self-signed certificate fails only requests with secrets", async () => {
    const url = await tlsSite({});
    expect((await get(url)).transport.protocols).toEqual(["http/1.0", "tls/1.3"]);
    expect(await causeOf(url, { checksCertificates: true })).toBe("certificate-self-signed");
  });

  test.each([
    ["has expired", -2e8],
    ["is not valid yet", 1e8],
  ])("a certificate that %s fails only requests with secrets", async (reason, fromNowMs) => {
    const validity = { notBefore: new Date(Date.now() + fromNowMs), notAfter: new Date(Date.now() + fromNowMs + 1e8) };
    const made = await selfSigned({ commonName: "site", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
    const url = await tlsSite({ key: made.key, cert: made.certificate });
    expect((await get(url)).text).toBe("fern");
    await expect(get(url, newClient({ checksCertificates: true }))).rejects.toMatchObject({
      details: { siteCause: "certificate-expired", reason: `its certificate ${reason}` },
    });
  });

  test("HTTP/2 is used on one connection, and bodies that end early are kept", async () => {
    const server = createSecureServer(pair);
    let sessions = 0;
    server.on("session", () => (sessions += 1));
    server.on("stream", (stream: ServerHttp2Stream, headers) => {
      const path = headers[":path"];
      stream.on("error", () => undefined).respond({ "set-cookie": ["a=1", "b=2"] });
      if (path === "/") stream.end("fern".repeat(1e6));
      else
        stream.write("fern", () =>
          stream.session?.ping(() => (path === "/reset" ? stream.destroy(new Error("reset")) : socket?.destroy())),
        );
    });
    let socket: Socket | undefined;
    server.on("connection", (one: Socket) => (socket = one));
    const [url, client] = [await listen(server, "https"), newClient()];
    const whole = await get(url, client);
    expect([whole.text.length, whole.earlyEnd, whole.transport.protocols]).toEqual([4e6, undefined, ["h2", "tls/1.3"]]);
    expect(whole.fields.filter(([name]) => name === "set-cookie")).toHaveLength(2);
    expect(await get(`${url}reset`, client)).toMatchObject({ text: "fern", earlyEnd: "disconnect" });
    expect(await get(`${url}drop`, client)).toMatchObject({ text: "fern", earlyEnd: "disconnect" });
    expect(sessions).toBe(1);
  });

  test("a download has a wide window, until its connection carries more", async () => {
    const server = createSecureServer(pair);
    const windows: Record<string, unknown> = {};
    const sizes: unknown[] = [];
    server.on("session", (session) => session.on("remoteSettings", (next) => sizes.push(next.initialWindowSize)));
    server.on("stream", (stream: ServerHttp2Stream, { ":path": path = "" }) => {
      stream.on("error", () => undefined).respond();
      stream.session?.ping(() => {
        windows[path] = stream.session?.remoteSettings.initialWindowSize;
        if (path === "/film") stream.write(Buffer.alloc(2e6));
        else if (path === "/open") stream.write("fern");
        else stream.end();
      });
    });
    const [url, client] = [await listen(server, "https"), newClient()];
    const open = (path: string) =>
      client.send({ method: "GET", url: url + path, headers: {} }, AbortSignal.timeout(60_000));
    const { body } = await open("film");
    for (let size = 0; size < 2e6;) size += ((await body.next()).value as Buffer).length;
    await get(`${url}second`, client);
    await open("open");
    await get(`${url}third`, client);
    expect(windows).toMatchObject({ "/film": 256 * 1024, "/second": 16 * 1024 ** 2, "/third": 256 * 1024 });
    expect(sizes).toEqual([256 * 1024, 32 * 1024 ** 2, 16 * 1024 ** 2, 256 * 1024]);
  });

  test("a site at which HTTP/2 fails is asked with HTTP/1.1", async () => {
    const server = createSecureServer({ ...pair, allowHTTP1: true }, (request, response) => {
      if (request.httpVersionMajor === 1) response.end("fern");
      else request.stream.on("error", () => undefined).close(constants.NGHTTP2_HTTP_1_1_REQUIRED);
    });
    expect(await get(await listen(server, "https"))).toMatchObject({
      text: "fern",
      transport: { protocols: ["http/1.1", "tls/1.3"] },
    });
  });
});
