/** The requests that a crawl's browser makes for pages, and which of them are recorded. */
import type { IncomingHttpHeaders, ServerResponse } from "node:http";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { PageBrowser } from "../../../node/src/collect/browser/page-browser.ts";
import type { FetchedPage } from "../../../node/src/collect/crawl/fetch/fetched-page.ts";
import { PageFetcher } from "../../../node/src/collect/crawl/fetch/page-fetcher.ts";
import { crawlHeaders } from "../../../node/src/collect/crawl/fetch/request-headers.ts";
import { FreeSpace } from "../../../node/src/collect/crawl/run/free-space.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const MAX_BYTES = 256 * 1024 ** 2;
/** More than the buffers between a server and a page hold. */
const LARGE_BYTES = 64 * 1024 ** 2;
const HANGING_MS = 1_500;
const signal = new AbortController().signal;
const SETTINGS = { contact: "crawler@example.org", headers: { "Accept-Language": "de", "X-Token": "secret" } };

describe.skipIf(!hasBrowser())("with Chromium", () => {
  let folder: TempDir;
  let pages: PageFetcher;
  let browser: PageBrowser;
  /** Requests, as they are archived. */
  let recorded: string[];

  beforeEach(async () => {
    const headersFor = crawlHeaders(SETTINGS, ["http://127.0.0.1/"]);
    folder = await tempDir("browser-requests");
    recorded = [];
    pages = new PageFetcher({
      folder: folder.path,
      room: new FreeSpace(folder.path, 0),
      nowMs: Date.now,
      leftBytes: () => MAX_BYTES,
      isNamed: () => true,
      headersFor,
    });
    const { clientFor, cookies } = pages;
    const isExcluded = (url: string) => url.endsWith("/counter");
    const record = async ({ request }: FetchedPage) => void recorded.push(request.toString());
    const budget = () => pages.budget(MAX_BYTES);
    const parts = { clientFor, headersFor, isExcluded, cookies, folder: folder.path, nowMs: Date.now, budget, record };
    browser = new PageBrowser(parts, HANGING_MS);
  });
  afterEach(async () => {
    await browser.close();
    await pages.close();
    await folder.remove();
  });

  async function open(url: string) {
    await using page = await pages.get(url, MAX_BYTES, signal);
    return await browser.open(page, signal);
  }

  test("a page that hangs without reading a large file is abandoned", async () => {
    await using site = await startWebsite({
      "/": `<script>fetch("/film").then(() => { for (;;); });</script>`,
      "/film": (_request, response) => response.end(Buffer.alloc(LARGE_BYTES)),
    });
    await expect(open(`${site.url}/`)).rejects.toThrow("the page was unresponsive");
  });

  test("preflights are not recorded, and a site that asks for a password gets none", async () => {
    const allowed = { "access-control-allow-origin": "*", "access-control-allow-headers": "x-asked" };
    const methods: unknown[] = [];
    await using api = await startWebsite({
      "/data": ({ method }, response) => {
        methods.push(method);
        response.writeHead(200, allowed).end(method === "OPTIONS" ? "" : "plants");
      },
    });
    const passwords: unknown[] = [];
    const locked = (response: ServerResponse) =>
      response.writeHead(401, { "www-authenticate": 'Basic realm="members"' }).end("locked");
    await using site = await startWebsite({
      "/members": ({ headers }, response) => {
        passwords.push(headers.authorization);
        locked(response);
      },
      "/": `<script type="module">
        const members = await (await fetch("/members")).text();
        const data = await (await fetch("${api.url}/data", { headers: { "x-asked": "1" } })).text();
        document.title = members + " " + data;
      </script>`,
    });
    expect((await open(`${site.url}/`)).title).toBe("locked plants");
    expect(methods).toEqual(["OPTIONS", "GET"]);
    expect(
      recorded.filter((request) => request.includes(" /data ")).map((request) => request.split(" ", 1)[0]),
    ).toEqual(["GET"]);
    expect(passwords.length).toBeGreaterThan(0);
    expect(new Set(passwords)).toEqual(new Set([undefined]));
  });

  test("what pages share is requested once and listed for each, also after a site has sent status 407", async () => {
    const page = `<script src="/shared.js"></script><script type="module">
      await fetch("/proxy");
      document.title = await (await fetch("/data")).text();
    </script>`;
    await using site = await startWebsite({
      "/one": page,
      "/two": page,
      "/shared.js": (_request, response) => response.writeHead(200, { "cache-control": "max-age=600" }).end("0"),
      "/proxy": (_request, response) => response.writeHead(407).end(),
      "/data": "plants",
    });
    await open(`${site.url}/one`);
    const { title, loaded } = await open(`${site.url}/two`);
    expect(title).toBe("plants");
    expect(loaded.map(({ url }) => url)).toContain(`${site.url}/shared.js`);
    expect(site.asked.filter((path) => path === "/shared.js")).toHaveLength(1);
  });

  test("the settings and the cookies of the crawl apply to what a page loads", async () => {
    const asked: IncomingHttpHeaders[] = [];
    await using site = await startWebsite({
      "/login": (_request, response) =>
        response.writeHead(302, { location: "/", "set-cookie": "session=7; Path=/" }).end(),
      "/data": ({ headers }, response) => {
        asked.push(headers);
        response.end("plants");
      },
      "/": `<script type="module">
        const counter = await fetch("/counter").catch(() => "no counter");
        document.title = counter + " " + (await (await fetch("/data")).text());
      </script>`,
    });
    await using _login = await pages.get(`${site.url}/login`, MAX_BYTES, signal);
    expect((await open(`${site.url}/`)).title).toBe("no counter plants");
    expect(site.asked).not.toContain("/counter");
    expect(asked).toMatchObject([
      {
        cookie: "session=7",
        "accept-language": "de",
        from: "crawler@example.org",
        "x-token": "secret",
      },
    ]);
    expect(asked[0]?.["user-agent"]).toMatch(/^Mozilla.*Chrome.*crawler@example[.]org/);
    expect(recorded.some((request) => request.includes("accept-language: de"))).toBe(true);
    expect(recorded.join("")).not.toContain("secret");
  });
});
