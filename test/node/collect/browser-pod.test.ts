/**
 * A node's remote browser, started as in a browser pod. The test's proxy generates all pages.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { performServerHandshake } from "node:http2";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { BrowserContexts, type OpenContext, openContext } from "../../../node/src/collect/browser/browser-context.ts";
import { ALPN, LINK_PATHS } from "../../../node/src/collect/browser/browser-link.ts";
import { type BrowserServer, startBrowserServer } from "../../../node/src/collect/browser/browser-server.ts";
import { PageBrowser } from "../../../node/src/collect/browser/page-browser.ts";
import type { ProxyHandler } from "../../../node/src/collect/browser/recording-proxy.ts";
import { PageFetcher } from "../../../node/src/collect/crawl/fetch/page-fetcher.ts";
import { crawlHeaders } from "../../../node/src/collect/crawl/fetch/request-headers.ts";
import { FreeSpace } from "../../../node/src/collect/crawl/run/free-space.ts";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const PATIENCE_MS = 1_000;
const MAX_BYTES = 1024 ** 2;
const logger = createLogger("error", "browser");

let folder: TempDir;
let server: BrowserServer | undefined;
let opened: OpenContext | undefined;

beforeEach(async () => {
  folder = await tempDir("browser-pod");
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await opened?.close();
  await server?.stop();
  [opened, server] = [undefined, undefined];
  await folder.remove();
});

/** @returns the folder of its keys */
async function makeNode(name: string) {
  const keys = join(folder.path, name);
  await ensureLocalIdentity({ keys, accessTokenFile: join(folder.path, `${name}-token`) }, new Date());
  return { keys, ...(await readNodeKeys(keys)) };
}

interface Place {
  readonly keys: string;
  readonly port: number;
}

function useBrowserAt({ keys, port }: Place): void {
  vi.stubEnv("ARCHIVE_NODE_BROWSER", `127.0.0.1:${port}`);
  vi.stubEnv("ARCHIVE_NODE_BROWSER_KEYS", keys);
}

function open(place: Place, answer: ProxyHandler = async () => undefined) {
  useBrowserAt(place);
  const { signal } = new AbortController();
  return openContext({ handler: answer, nowMs: Date.now, podWaitMs: PATIENCE_MS, signal });
}

describe.skipIf(!hasBrowser())("with Chromium", () => {
  test("all requests of its pages are served by the node", async () => {
    const { keys, nodeId } = await makeNode("museum");
    const asked: string[] = [];
    const answer: ProxyHandler = async ({ url }, response) => {
      asked.push(url);
      if (url.endsWith("/data")) response.end("ferns");
      else if (url.endsWith("/")) {
        response.setHeader("content-type", "text/html");
        response.end(`<script type="module">document.title = await (await fetch("/data")).text();</script>`);
      } else response.writeHead(404).end();
    };
    const titleOf = async (url: string) => {
      const page = await opened?.context.newPage();
      await page?.goto(url);
      await page?.waitForFunction("document.title !== ''");
      return page?.title();
    };
    server = await startBrowserServer({ nodeId, port: 0, logger });
    const { port } = server;
    opened = await open({ keys, port }, answer);
    expect(await titleOf("https://plants.example/")).toBe("ferns");
    expect(await titleOf(`http://127.0.0.1:${port}/`)).toBe("ferns");
    expect(asked.filter((url) => !url.endsWith("/favicon.ico"))).toEqual([
      "https://plants.example/",
      "https://plants.example/data",
      `http://127.0.0.1:${port}/`,
      `http://127.0.0.1:${port}/data`,
    ]);
  });

  test.each([true, false])(
    "contexts have their own handlers, and outlive one that hangs (cache: %s)",
    async (hasCache) => {
      const { keys, nodeId } = await makeNode("museum");
      server = await startBrowserServer({ nodeId, port: 0, logger });
      useBrowserAt({ keys, port: server.port });
      const contexts = new BrowserContexts();
      const tabWith = async (title: string) => {
        const handler: ProxyHandler = async (_request, response) => void response.end(`<title>${title}</title>`);
        const one = await contexts.open({ handler, hasCache, nowMs: Date.now, signal: new AbortController().signal });
        const page = await one.context.newPage();
        await page.goto("https://plants.example/");
        return { ...one, page };
      };
      const [ferns, moss] = await Promise.all([tabWith("ferns"), tabWith("moss")]);
      opened = moss;
      expect([await ferns.page.title(), await moss.page.title()]).toEqual(["ferns", "moss"]);
      expect(ferns.context.browser()).toBe(moss.context.browser());
      await ferns.page.evaluate("void setTimeout(() => { for (;;); })");
      await ferns.close();
      await moss.page.goto("http://walls.example/");
      expect(await moss.page.title()).toBe("moss");
      await moss.close();
      expect(moss.context.browser()?.isConnected()).toBe(false);
    },
  );

  test("a crawl continues when the pod is replaced between two pages", async () => {
    const { keys, nodeId } = await makeNode("museum");
    server = await startBrowserServer({ nodeId, port: 0, logger });
    const { port } = server;
    useBrowserAt({ keys, port });
    await using site = await startWebsite({
      "/1": '<script>document.title = "First"</script>',
      "/2": '<script>document.title = "Second"</script>',
    });
    const headersFor = crawlHeaders({}, []);
    const pages = new PageFetcher({
      folder: folder.path,
      room: new FreeSpace(folder.path, 0),
      nowMs: Date.now,
      leftBytes: () => MAX_BYTES,
      isNamed: () => true,
      headersFor,
    });
    const browser = new PageBrowser({
      clientFor: pages.clientFor,
      headersFor,
      isExcluded: () => false,
      cookies: pages.cookies,
      folder: folder.path,
      nowMs: Date.now,
      budget: () => pages.budget(MAX_BYTES),
      record: async () => undefined,
    });
    const { signal } = new AbortController();
    const titleOf = async (path: string) => {
      await using page = await pages.get(site.url + path, MAX_BYTES, signal);
      return (await browser.open(page, signal)).title;
    };
    expect(await titleOf("/1")).toBe("First");
    await server.stop();
    server = await startBrowserServer({ nodeId, port, logger });
    expect(await titleOf("/2")).toBe("Second");
    await browser.close();
    await pages.close();
  });
});

test("another node gets no browser", async () => {
  const museum = await makeNode("museum");
  const other = await makeNode("other");
  server = await startBrowserServer({ nodeId: museum.nodeId, port: 0, logger });
  await expect(open({ keys: other.keys, port: server.port })).rejects.toThrow(
    /^the browser failed: could not get a browser from/,
  );
});

test("a command that was signed for another connection is rejected", async () => {
  const { nodeId, delegation } = await makeNode("museum");
  server = await startBrowserServer({ nodeId, port: 0, logger });
  const socket = connect({ port: server.port, ALPNProtocols: [ALPN], rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const session = performServerHandshake(socket);
  const asked: unknown[] = [];
  session.on("stream", (stream, headers) => {
    asked.push(headers[":path"]);
    stream.respond();
    stream.end(JSON.stringify({ delegation, proof: Buffer.alloc(64).toString("base64url"), switches: [] }));
  });
  await once(session, "close");
  expect(asked).toEqual([LINK_PATHS.order]);
});

test("a missing pod is waited for, and then reported", async () => {
  const { keys } = await makeNode("museum");
  const port = await freePort();
  const beganMs = performance.now();
  await expect(open({ keys, port })).rejects.toThrow(
    `could not get a browser from 127.0.0.1:${port}: connect ECONNREFUSED`,
  );
  expect(performance.now() - beganMs).toBeGreaterThanOrEqual(PATIENCE_MS);
});
