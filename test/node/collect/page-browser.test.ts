/**
 * The browser of a crawl, with pages designed to block it.
 *
 * @module-tag system
 */
import { request } from "node:http";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { PageBrowser } from "../../../node/src/collect/browser/page-browser.ts";
import { RecordingProxy } from "../../../node/src/collect/browser/recording-proxy.ts";
import { PageFetcher } from "../../../node/src/collect/crawl/fetch/page-fetcher.ts";
import { crawlHeaders } from "../../../node/src/collect/crawl/fetch/request-headers.ts";
import { FreeSpace } from "../../../node/src/collect/crawl/run/free-space.ts";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const MAX_BYTES = 1024 ** 2;
const HANGING_MS = 1_500;
const signal = new AbortController().signal;

let folder: TempDir;
beforeEach(async () => {
  folder = await tempDir("page-browser");
});
afterEach(() => folder.remove());

const headersFor = crawlHeaders({}, []);
const fetcher = () =>
  new PageFetcher({
    folder: folder.path,
    room: new FreeSpace(folder.path, 0),
    nowMs: Date.now,
    leftBytes: () => MAX_BYTES,
    isNamed: () => true,
    headersFor,
  });

test.skipIf(!hasBrowser())("a page that hangs is abandoned, and the next one is loaded", async () => {
  await using site = await startWebsite({
    "/stuck": "<h1>Stuck</h1><script>for (;;);</script>",
    "/next": '<h1>Next</h1><script>document.title = "Shown"</script>',
  });
  const pages = fetcher();
  const { clientFor, cookies } = pages;
  const budget = () => pages.budget(MAX_BYTES);
  const record = async () => {};
  const browser = new PageBrowser(
    { clientFor, headersFor, isExcluded: () => false, cookies, folder: folder.path, nowMs: Date.now, budget, record },
    HANGING_MS,
  );
  await using stuck = await pages.get(`${site.url}/stuck`, MAX_BYTES, signal);
  await expect(browser.open(stuck, signal)).rejects.toThrow("the page was unresponsive");
  await using next = await pages.get(`${site.url}/next`, MAX_BYTES, signal);
  expect(await browser.open(next, signal)).toMatchObject({ title: "Shown", text: "Next" });
  // The browser got the pages as they were fetched.
  expect(site.asked.filter((path) => path !== "/favicon.ico")).toEqual(["/stuck", "/next"]);
  await browser.close();
  await pages.close();
});

test.skipIf(!hasBrowser())("the steps of a crawl reveal content that needs interaction", async () => {
  await using site = await startWebsite({
    "/search": `<input name="q"><button id="go">go</button><p></p><script>
      document.querySelector("#go").onclick = async () => {
        const answer = await fetch("/found?q=" + document.querySelector("input").value);
        document.querySelector("p").innerHTML = await answer.text();
      };</script>`,
    "/found?q=ferns": '<b class="result">spleenwort</b>',
  });
  const pages = fetcher();
  const { clientFor, cookies } = pages;
  const steps = [
    {
      url: `${site.url}/search`,
      do: [{ click: "#missing" }, { type: "ferns", into: "input" }, { click: "#go" }, { wait: ".result" }],
    },
  ];
  const budget = () => pages.budget(MAX_BYTES);
  const record = async () => {};
  const browser = new PageBrowser({
    clientFor,
    headersFor,
    isExcluded: () => false,
    cookies,
    folder: folder.path,
    nowMs: Date.now,
    budget,
    record,
    steps,
  });
  await using search = await pages.get(`${site.url}/search`, MAX_BYTES, signal);
  const shown = await browser.open(search, signal);
  expect(shown.text).toContain("spleenwort");
  expect(shown.loaded.map(({ url }) => url)).toContain(`${site.url}/found?q=ferns`);
  await browser.close();
  await pages.close();
});

describe("the proxy", () => {
  test("serves only the browser that has its password", async () => {
    const now = new Date();
    const certificate = await selfSigned({
      commonName: "test",
      dnsNames: ["test.invalid"],
      ipAddresses: [],
      notBefore: now,
      notAfter: new Date(now.getTime() + 3_600_000),
    });
    const asked: string[] = [];
    const proxy = new RecordingProxy(certificate);
    const login = proxy.addLogin(async ({ url }, response) => {
      asked.push(url);
      response.end("answered");
    });
    const address = `http://127.0.0.1:${await proxy.start()}`;
    const statusFor = async (password: string) => {
      const authorization = `Basic ${Buffer.from(`${login.username}:${password}`).toString("base64")}`;
      const { promise, resolve } = Promise.withResolvers<number | undefined>();
      request(address, { path: "http://site.example/", headers: { "proxy-authorization": authorization } }, (answer) =>
        resolve(answer.resume().statusCode),
      ).end();
      return promise;
    };
    expect(await statusFor("guessed")).toBe(407);
    expect(asked).toEqual([]);
    expect(await statusFor(login.password)).toBe(200);
    expect(asked).toEqual(["http://site.example/"]);
    const other = proxy.addLogin(async (_request, response) => void response.writeHead(204).end());
    expect(await statusFor(other.password)).toBe(204);
    login.revoke();
    expect(await statusFor(login.password)).toBe(407);
    await proxy.stop();
  });
});
