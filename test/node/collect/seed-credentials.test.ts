/**
 * A user name and password in a seed URL go to its origin, and nowhere else.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { DAY_MS } from "../../../node/src/contract/time-units.ts";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const BASIC = Buffer.from("ada:spleen@wort").toString("base64");
const TLS_HANDSHAKE = 0x16;
const SECRETS = new RegExp(`spleen|${BASIC}|ticket=`);

/** The content of all files, with WARC files decompressed. */
async function everythingIn(folder: string): Promise<string> {
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((one) => one.isFile());
  const contents = await Promise.all(files.map(({ parentPath, name }) => readFile(join(parentPath, name))));
  return contents.map((bytes) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString("latin1")).join("\n");
}

test("seeds of the configuration, of a file and of the command line", async () => {
  const elsewhere: unknown[] = [];
  await using other = await startWebsite(() => ({ headers }, response) => {
    elsewhere.push(headers.authorization);
    response.end("<p>open to all");
  });
  const locked =
    (path: string): SiteHandler =>
    ({ headers }, response) => {
      if (headers.authorization !== `Basic ${BASIC}`) response.writeHead(401, { "www-authenticate": "Basic" }).end();
      else if (path.endsWith("/away")) response.writeHead(302, { location: `${other.url}/moved` }).end();
      else {
        response.writeHead(200, { "content-type": "text/html", "set-cookie": "ticket=7" });
        response.end(`<p>Members of ${path}<img src="away"><script>fetch("data")</script>`);
      }
    };
  await using site = await startWebsite(locked);
  const seed = (path: string) => `${site.url.replace("//", "//ada:spleen%40wort@")}${path}`;
  await using stack = new AsyncDisposableStack();
  const [data, lists] = [stack.use(await tempDir("credentials")), stack.use(await tempDir("lists"))];
  const seedsFile = join(lists.path, "seeds.txt");
  await writeFile(seedsFile, seed("/listed/"));
  const crawl = {
    collection: "default",
    scope: "Page",
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 4,
    publish: true,
  } as const;
  const crawls = [
    { ...crawl, name: "configured", seeds: [seed("/configured/"), other.url] },
    { ...crawl, name: "listed", seeds: [], seedsFile },
  ];
  await using configured = await configuredNode({ dataDir: data.path, crawls });
  await using node = await startArchiveNode({ dataDir: data.path, args: ["--config", configured.configFile] });
  const browser = hasBrowser() ? ["--browser"] : [];
  const ended = await runNodeCommand("crawl", seed("/typed/"), "--publish", ...browser, "--data", data.path);
  expect(ended.exitCode).toBe(0);

  await using client = nodeClient(node.url, { ca: node.caPem });
  for (const path of ["/configured/", "/listed/", "/typed/", ...(hasBrowser() ? ["/typed/data"] : [])]) {
    const isHeld = async () => (await client.call(`/default/2100id_/${site.url}${path}`)).text.includes(`of ${path}<`);
    await waitUntil(path, isHeld, { deadlineMs: 60_000 });
  }
  expect(other.asked).toContain("/moved");
  expect(new Set(elsewhere)).toEqual(new Set([undefined]));
  await node.stop();
  const stored = await everythingIn(data.path);
  expect(stored).toContain("GET /typed/ HTTP/1.1");
  expect(SECRETS.exec([stored, node.log(), ended.stdout, ended.stderr].join("\n"))?.[0]).toBeUndefined();
});

test("credentials follow a redirect from HTTP to HTTPS", async () => {
  const validity = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + DAY_MS) };
  const made = await selfSigned({ commonName: "site", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
  const plain = createHttpServer(({ headers, url }, response) => {
    response.writeHead(301, { location: `https://${headers.host}${url}` }).end();
  });
  const secure = createHttpsServer({ key: made.key, cert: made.certificate }, ({ headers, url }, response) => {
    const status = headers.authorization === `Basic ${BASIC}` ? 200 : 401;
    response.writeHead(status, { "content-type": "text/html" }).end(`<p>${status} for ${url}<a href="next">Next</a>`);
  });
  // One port serves both schemes, since a test cannot use the default ports.
  const server = createServer((socket) => {
    socket.once("readable", () => {
      const first = socket.read() as Buffer | null;
      if (first !== null) socket.unshift(first);
      (first?.[0] === TLS_HANDSHAKE ? secure : plain).emit("connection", socket);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  await using stack = new AsyncDisposableStack();
  stack.defer(() => void server.close());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const caFile = join(stack.use(await tempDir("credentials-ca")).path, "ca.crt");
  await writeFile(caFile, made.certificate);
  await using node = await startArchiveNode({ env: { NODE_EXTRA_CA_CERTS: caFile } });

  const seed = `http://ada:spleen%40wort@${host}/members/`;
  const ended = await runNodeCommand(
    "crawl",
    seed,
    "--publish",
    "--scope",
    "prefix",
    "--delay",
    "0ms",
    "--data",
    node.dataDir,
  );
  expect(ended.exitCode).toBe(0);
  await using client = nodeClient(node.url, { ca: node.caPem });
  expect((await client.call(`/default/2100id_/https://${host}/members/next`)).text).toContain("200 for /members/next");
  expect(SECRETS.exec(await everythingIn(node.dataDir))?.[0]).toBeUndefined();
});
