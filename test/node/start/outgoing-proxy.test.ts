/**
 * Outgoing connections through tinyproxy, to servers on this machine whose names only the proxy can resolve.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createServer as createTlsServer } from "node:tls";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { OutgoingConfig } from "../../../node/src/contract/config/outgoing-proxy.ts";
import { channelsOf } from "../../../node/src/features/operate/notifications/channels.ts";
import type { OperationInput } from "../../../node/src/features/operations.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { PeerError } from "../../../node/src/platform/outgoing/errors.ts";
import { sendMail } from "../../../node/src/platform/outgoing/mail-client.ts";
import { useOutgoingConfig } from "../../../node/src/platform/outgoing/outgoing-settings.ts";
import { SiteClient } from "../../../node/src/platform/outgoing/sites/site-client.ts";
import { WebClient } from "../../../node/src/platform/outgoing/web-client.ts";
import { stoppedConfig } from "../../../node/src/start/archive/last-run.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { pageRecord } from "../../testkit/samples/warc-builder.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { hasTinyproxy, type Tinyproxy, tinyproxy } from "../../testkit/servers/tinyproxy.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const CREDENTIALS = { username: "archive", password: "s3cret-of-the-library" };
const ABROAD = { username: "guest", password: "s3cret-abroad" };
const NAMES = { "site.test": "127.0.0.1", "peer.test": "127.0.0.1", "wiki.corp": "127.0.0.1" };

const stack = new AsyncDisposableStack();
let folder: string;
let proxy: Tinyproxy;
let abroad: Tinyproxy;
let site: Website;
/** The origins of the sites, by the name that the proxy knows. */
let http: string;
let https: string;
/** The same proxy behind TLS. */
let tlsProxyUrl: string;

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

async function startServers(): Promise<void> {
  folder = stack.use(await tempDir("outgoing-proxy")).path;
  proxy = stack.use(await tinyproxy({ credentials: CREDENTIALS, names: NAMES }));
  abroad = stack.use(await tinyproxy({ credentials: ABROAD, names: { "abroad.test": "127.0.0.1" } }));
  site = stack.use(
    await startWebsite({
      "/ferns": (_request, response) => {
        const images = ["127.0.0.1", "wiki.corp"].map((host) => `<img src="http://${host}:${proxy.port}/inside">`);
        response.writeHead(200, { "content-type": "text/html" }).end(`<p>spleenwort${images.join("")}`);
      },
      "/headers": (request, response) => void response.end(JSON.stringify(request.headers)),
      "/moss": "<p>sphagnum",
      "/peat": "<p>sundew",
      "/bog": "<p>cranberry",
      "/hook": "",
      "/file.warc": (_request, response) => void response.end(pageRecord("http://old.example/", "<p>liverwort")),
    }),
  );
  http = site.url.replace("127.0.0.1", "site.test");
  const authority = await testAuthority();
  const pair = await authority.issue({
    commonName: "site.test",
    dnsNames: ["site.test", "localhost"],
    usage: "serverAuth",
  });
  const secure = createHttpsServer(pair, ({ url }, response) => {
    if (url === "/.well-known/openid-configuration") {
      response.writeHead(200, { "content-type": "application/json", connection: "close" });
      response.end(JSON.stringify({ issuer: https, authorization_endpoint: `${https}/authorize` }));
      return;
    }
    response.writeHead(url === "/robots.txt" ? 404 : 200, { "content-type": "text/html", connection: "close" });
    response.end(
      url === "/app" ? '<body><script>fetch("/data").then(() => document.body.append("ok"))</script>' : "lichen",
    );
  });
  https = `https://site.test:${await listening(secure)}`;
  stack.defer(() => void secure.close());
  const terminator = createTlsServer(pair, (client) => {
    const upstream = connect(proxy.port, "127.0.0.1").on("error", () => client.destroy());
    client.on("error", () => undefined).on("close", () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  });
  tlsProxyUrl = `https://localhost:${await listening(terminator)}`;
  stack.defer(() => void terminator.close());
  await writeFile(join(folder, "ca.crt"), authority.ca);
  for (const [name, text] of Object.entries(CREDENTIALS)) await writeFile(join(folder, name), `${text}\n`);
}

function configure(more: OutgoingConfig = {}): void {
  const caFile = join(folder, "ca.crt");
  const proxies = { httpProxy: proxy.url, httpsProxy: proxy.url, noProxy: [] };
  useOutgoingConfig({ ...proxies, proxyCredentials: folder, caFile, ...more });
}

async function get(url: string) {
  const client = new WebClient({ isNamed: () => true });
  try {
    const response = await client.request("GET", url, {}, AbortSignal.timeout(SOON.deadlineMs));
    return { ...response, text: await response.body.text() };
  } finally {
    await client.close();
  }
}

async function crawled(url: string) {
  const client = new SiteClient({ isNamed: () => true, checksCertificates: true });
  try {
    return await client.send({ method: "GET", url, headers: {} }, AbortSignal.timeout(SOON.deadlineMs));
  } finally {
    client.close();
  }
}

async function failedStep(url: string): Promise<string | undefined> {
  const error: unknown = await get(url).catch((failure: unknown) => failure);
  if (!(error instanceof PeerError) || error.code !== "UNREACHABLE") throw new Error(`${url}: ${String(error)}`);
  expect(error.message).not.toContain("s3cret");
  return error.details.step;
}

describe.skipIf(!hasTinyproxy())("behind tinyproxy", () => {
  beforeAll(startServers);
  afterEach(() => useOutgoingConfig(undefined));
  afterAll(() => stack.disposeAsync());

  test("a site never gets the proxy's credentials, and its certificate is checked with the additional CA", async () => {
    configure();
    const { text, rawHeaders } = await get(`${http}/headers`);
    expect(JSON.parse(text)).toMatchObject({ host: new URL(http).host, "cache-control": "no-cache" });
    expect(text).not.toContain("authorization");
    expect(rawHeaders.join()).not.toContain("tinyproxy");
    expect((await get(`${http}/absent`)).status).toBe(404);
    expect(await get(https)).toMatchObject({ text: "lichen" });
    configure({ caFile: "" });
    await expect(get(https)).rejects.toThrow("certificate");
  });

  test("crawled sites are reported with their own transport, and failures with their cause", async () => {
    configure({ httpProxy: tlsProxyUrl, httpsProxy: tlsProxyUrl });
    const fields = (await crawled(`${http}/headers`)).fields.join();
    expect(fields).not.toContain("tinyproxy");
    const direct = { address: "127.0.0.1", protocols: ["http/1.1"] };
    expect((await crawled(`${site.url}/moss`)).transport).toEqual(direct);
    expect((await crawled(`${http}/moss`)).transport).toEqual({ protocols: [expect.stringMatching(/^http/)] });
    expect((await crawled(https)).transport).toMatchObject({ address: undefined, protocols: ["http/1.1", "tls/1.3"] });
    const fails = (url: string, siteCause: string) =>
      expect(crawled(url)).rejects.toMatchObject({ details: { siteCause } });
    for (const scheme of ["http", "https"]) await fails(`${scheme}://site.test:${await freePort()}`, "proxy-gateway");
    await fails(https.replace("site.test", "wiki.corp"), "certificate-wrong-name");
    configure({ caFile: "" });
    await fails(https, "certificate-untrusted");
    configure({ proxyCredentials: "" });
    for (const url of [http, https]) await fails(url, "proxy-credentials");
  });

  test.each(["http", "https"])("errors name the step that failed (%s)", async (scheme) => {
    const url = scheme === "http" ? `${http}/moss` : https;
    const closed = await freePort();
    configure();
    expect(await failedStep(`${scheme}://site.test:${closed}`)).toBe("tcp");
    configure({ proxyCredentials: "" });
    expect(await failedStep(url)).toBe("proxy-credentials");
    configure({ httpProxy: abroad.url, httpsProxy: abroad.url });
    expect(await failedStep(url)).toBe("proxy-credentials");
    configure({ httpProxy: `127.0.0.1:${closed}`, httpsProxy: `127.0.0.1:${closed}` });
    expect(await failedStep(url)).toBe("proxy");
    configure({ noProxy: [".test"] });
    expect(await failedStep(url)).toBe("resolve");
  });

  test.each(["http", "https"])("a proxy behind TLS is used only if its certificate is trusted (%s)", async (scheme) => {
    const [url, text] = scheme === "http" ? [`${http}/moss`, "<p>sphagnum"] : [https, "lichen"];
    const proxies = { httpProxy: tlsProxyUrl, httpsProxy: tlsProxyUrl };
    configure(proxies);
    expect((await get(url)).text).toContain(text);
    configure({ ...proxies, caFile: "" });
    expect(await failedStep(url)).toBe("proxy");
  });

  test("a notification reaches an outside webhook", async () => {
    const webhookFile = join(folder, "webhook");
    await writeFile(webhookFile, `${http}/hook`);
    const [webhook] = channelsOf(
      { key: "default", owner: "file", value: { name: "default", webhookFile } },
      {
        config: { name: "a" },
        settings: { entries: () => [] },
        secrets: { get: () => undefined },
        now: () => new Date(),
      },
    );
    configure();
    await webhook?.send({ event: "test", text: "Ferns" }, AbortSignal.timeout(SOON.deadlineMs));
    expect(site.asked).toContain("/hook");
  });

  test("mail reaches an outside server", async () => {
    const lines: string[] = [];
    await using server = createServer((socket) => {
      let isData = false;
      socket.on("error", () => undefined).write("220 mail\r\n");
      createInterface({ input: socket })
        .on("error", () => undefined)
        .on("line", (line) => {
          lines.push(line);
          if (isData && line !== ".") return;
          isData = line === "DATA";
          socket.write(isData ? "354 go on\r\n" : "250 ok\r\n");
        });
    });
    configure();
    const mail = { from: "a@site.test", to: ["b@site.test"], subject: "Ferns", text: "", heloName: "a.test" };
    await sendMail(`smtp://site.test:${await listening(server)}`, mail);
    expect(lines).toContain("Subject: Ferns");
  });

  describe("a node", () => {
    let node: ArchiveNodeProcess;

    beforeAll(async () => {
      const sources = [
        { name: "old", collection: "default", from: { urls: [`${http}/file.warc`] } },
        { name: "s3", collection: "default", from: { s3: http, bucket: "in-s3" } },
        { name: "azure", collection: "default", from: { azure: `${http}/account`, bucket: "in-azure" } },
      ];
      const credentials = join(folder, "abroad");
      await mkdir(credentials);
      for (const [name, text] of Object.entries(ABROAD)) await writeFile(join(credentials, name), text);
      const seeds = [`${http.replace("site.test", "abroad.test")}/peat`];
      // The configuration and the environment both have to reach the threads of crawls.
      const config = {
        sources,
        crawls: [{ name: "far", collection: "default", seeds, proxy: { url: abroad.url, credentials } }],
        login: { issuer: https, clientId: "archive" },
        outgoing: { httpProxy: proxy.url, proxyCredentials: folder, caFile: join(folder, "ca.crt") },
      };
      await writeFile(join(folder, "config.json"), JSON.stringify(config));
      const env = {
        ...proxy.env,
        HTTP_PROXY: "",
        http_proxy: "",
        HTTPS_PROXY: `127.0.0.1:${proxy.port}`,
        https_proxy: "",
      };
      const args = ["--config", join(folder, "config.json")];
      node = stack.use(await startArchiveNode({ env, args, web: true }));
    });

    async function crawl(request: OperationInput<"crawl-start">) {
      const id = await sendNodeCommand(node.dataDir, "crawl-start", request);
      const status = () => sendNodeCommand(node.dataDir, "crawl-status", { id });
      await waitUntil("the end of the crawl", async () => (await status()).isOver, SOON);
      return status();
    }

    async function storedRecords(): Promise<string> {
      const entries = await readdir(join(node.dataDir, "blobs"), { recursive: true, withFileTypes: true });
      const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
      const files = await Promise.all(paths.map((path) => readFile(path)));
      return files.map((bytes) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString("latin1")).join("");
    }

    test("crawls without recording the proxy, and pages cannot send it to internal addresses", async () => {
      expect(await crawl({ seed: `${http}/ferns` })).toMatchObject({ pages: 1 });
      const records = await storedRecords();
      expect(records).toContain("GET /ferns HTTP/1.1");
      expect(records).not.toMatch(/tinyproxy|proxy-authorization|WARC-IP-Address/i);
      expect((await proxy.requests()).filter((line) => line.includes("/inside"))).toEqual([]);
    });

    test.skipIf(!hasBrowser())("crawls with a browser", async () => {
      expect(await crawl({ seed: `${https}/app`, browser: true })).toMatchObject({ pages: 1 });
      const records = await storedRecords();
      expect(records).toContain(`WARC-Target-URI: ${https}/data`);
      expect(records).not.toMatch(/proxy-authorization|WARC-IP-Address/i);
    });

    test("reads sources and buckets", async () => {
      await waitUntil("the file of the source", async () => (await storedRecords()).includes("liverwort"), SOON);
      const isListed = (bucket: string) => site.asked.some((path) => path.includes(bucket));
      await waitUntil("the listings of the buckets", () => isListed("in-s3") && isListed("in-azure"), SOON);
    });

    test("runs a configured crawl through its own proxy", async () => {
      await waitUntil("the page", async () => (await storedRecords()).includes("sundew"), SOON);
    });

    test("discovers the login provider", async () => {
      const asBrowser = { redirect: "manual", headers: { "sec-fetch-site": "same-origin" } } as const;
      const { headers } = await fetch(`${node.webUrl}/login/openid`, asBrowser);
      expect(headers.get("location")).toContain(`${https}/authorize?`);
    });

    test("connects to a peer", async () => {
      await using peer = await startArchiveNode();
      const { port } = new URL(peer.url);
      await addPeer(peer, node);
      await addPeer(node, { url: `https://peer.test:${port}`, nodeId: peer.nodeId });
      const isAlive = async () => (await peersOf(node)).some(({ state }) => state === "alive");
      const isProxied = async () => (await proxy.requests()).includes(`CONNECT peer.test:${port}`);
      await waitUntil("the peer", async () => (await isProxied()) && (await isAlive()), SOON);
    });

    test("gives a crawl its own proxy, and stores and logs no password", async () => {
      const seed = `${http.replace("site.test", "abroad.test")}/moss`;
      const own = ["--proxy", abroad.env["HTTP_PROXY"] ?? ""];
      const { stderr } = await runCommandInProcess("crawl", seed, ...own, "--data", node.dataDir);
      expect(stderr).toContain("finished: 1 page");
      expect(await abroad.requests()).toContain(`GET ${seed}`);
      const { journal, secrets } = dataFiles(node.dataDir);
      const files = [journal, secrets].map((file) => readFile(file, "utf8"));
      expect([...(await Promise.all(files)), await storedRecords(), node.log()].join()).not.toContain("s3cret");
    });

    test("leaves its configured proxy to commands that open its folder", async () => {
      await stoppedConfig(node.dataDir);
      expect((await get(`${http}/bog`)).text).toContain("cranberry");
      const record = await readFile(dataFiles(node.dataDir).lastRun, "utf8");
      expect(record).toContain(proxy.url);
      expect(record).not.toContain("s3cret");
    });
  });
});
