/**
 * The WACZ file of a crawled site is valid to py-wacz and warcio. In an empty archive, a browser gets the same resources
 * from it as from the archive that wrote it.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import type { Browser } from "playwright-core";
import { expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../testkit/clients/browser.ts";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../testkit/clients/running-node.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const tools = await pythonEnv(PYTHON_PINS.wacz).catch(() => undefined);
const file =
  (type: string, body: string): SiteHandler =>
  (_request, response) =>
    response.writeHead(200, { "content-type": type, "access-control-allow-origin": "*" }).end(body);
const picture = (name: string) =>
  file("image/svg+xml", `<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><desc>${name}</desc></svg>`);
const redirect =
  (location: string): SiteHandler =>
  (_request, response) =>
    response.writeHead(302, { location }).end();

const RESOURCES = ["more.css", "f.woff2", "bg.svg", "target.svg", "small.svg", "framed.svg", "data", "scripted.svg"];

/** The status of each path that the page loads. */
async function loadedAt(browser: Browser, address: string): Promise<Record<string, number>> {
  await using context = await browser.newContext();
  const loaded: Record<string, number> = {};
  context.on("response", (response) => {
    const { pathname } = new URL(response.url());
    if (!/^\/(?:\.archivestream|default|favicon)/.test(pathname)) loaded[pathname] = response.status();
  });
  await (await context.newPage()).goto(address, { waitUntil: "networkidle" });
  // On a busy machine, the network is also idle while the browser starts the frame of the site.
  await expect.poll(() => RESOURCES.filter((name) => !(`/${name}` in loaded)), { timeout: 60_000 }).toEqual([]);
  return loaded;
}

test.skipIf(tools === undefined || !hasBrowser())("a site replays alone", { timeout: 400_000 }, async () => {
  await using open = new AsyncDisposableStack();
  const shared = {
    "/main.css": file("text/css", `@import "more.css";`),
    "/more.css": file(
      "text/css",
      "@font-face{font-family:f;src:url(f.woff2)} h1{font-family:f;background:url(bg.svg)}",
    ),
    "/f.woff2": file("font/woff2", "font"),
    "/moved.svg": redirect("/target.svg"),
    "/data": file("application/json", '{"picture":"scripted"}'),
    "/frame": `<p>A map</p><img src="/framed.svg">`,
  };
  const cdn = open.use(
    await startWebsite(
      (path) => (/\.svg$/.test(path) && !(path in shared) ? picture(path) : shared[path as "/data"]),
      "127.0.0.3",
    ),
  );
  const other = open.use(
    await startWebsite(
      {
        "/neighbourpage": `<title>neighbourword</title><link rel="stylesheet" href="${cdn.url}/main.css"><h1>neighbourword</h1><img src="${cdn.url}/neighbourpicture.svg"><a href="/linked">More</a>`,
        "/linked": "<h1>neighbourword, linked</h1>",
      },
      "127.0.0.4",
    ),
  );
  const site = open.use(
    await startWebsite(
      {
        "/": `<!doctype html><title>Club</title><link rel="stylesheet" href="${cdn.url}/main.css"><h1>Club</h1>
          <link rel="prefetch" href="${other.url}/linked"><a href="${other.url}/linked">Friends</a><a href="/out">Out</a>
          <img src="${cdn.url}/moved.svg"><img srcset="${cdn.url}/small.svg 1x, ${cdn.url}/large.svg 2x">
          <iframe src="${cdn.url}/frame"></iframe><script>
          const at = (name) => ["${cdn.url}", name].join("/");
          fetch(at("data")).then((data) => data.json()).then(({ picture }) => { new Image().src = at(picture + ".svg"); });
          </script>`,
        "/out": redirect(`${other.url}/linked`),
      },
      "127.0.0.2",
    ),
  );
  const [here, there] = [
    open.use(await startArchiveNode({ web: true })),
    open.use(await startArchiveNode({ web: true })),
  ];
  const run = async (...args: string[]) => {
    const { exitCode, stderr } = await runCommandInProcess(...args, "--data", here.dataDir);
    expect(exitCode, stderr).toBe(0);
  };
  const { path: cwd } = open.use(await tempDir("site-wacz"));
  // One file gets both sites. A crawl reaches only the private addresses of its seeds, so the third host is one too.
  await writeFile(join(cwd, "seeds.txt"), `${site.url}/\n${other.url}/neighbourpage\n${cdn.url}/neighbour.svg\n`);
  await run("crawl", "--list", join(cwd, "seeds.txt"), "--delay", "0", "--browser", "--scope", "host");
  await delay(1_100);
  const second = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
  const { id = "" } = (await sendNodeCommand(here.dataDir, "crawl-list", {}))[0] ?? {};
  const repeatedMs = Date.now();
  await run("crawl", "repeat", id, "--only-changes");
  const hasEnded = async () => {
    const { begunMs = 0, isOver } = await sendNodeCommand(here.dataDir, "crawl-status", { id });
    return begunMs >= repeatedMs && isOver;
  };
  await waitUntil("the second run to end", hasEnded, { deadlineMs: 180_000 });

  await run("export-wacz", "--site", new URL(site.url).host, "--from", second, "--output", join(cwd, "site.wacz"));
  const tool = async (name: string, ...args: string[]) =>
    (await promisify(execFile)(join(tools?.bin ?? "", name), args, { cwd })).stdout;
  expect(await tool("wacz", "validate", "-f", "site.wacz")).toContain("the passed WACZ is valid");
  await tool("python", "-m", "zipfile", "-e", "site.wacz", ".");
  expect(await tool("warcio", "check", "-v", "archive/site.warc.gz")).not.toContain("fail");
  const records = gunzipSync(await readFile(join(cwd, "archive/site.warc.gz"))).toString();
  expect(records).toContain("WARC-Type: revisit");
  expect(records).toContain("<desc>/large.svg</desc>");
  expect(records).not.toContain("neighbour");

  const empty = open.use(new NodeArchive(there));
  expect((await empty.uploadWacz(await readFile(join(cwd, "site.wacz")))).status).toBeLessThan(300);
  const browser = open.use(await openBrowser());
  const shown = await loadedAt(browser, `${here.webUrl}/default/${second}/${site.url}/`);
  for (const name of RESOURCES) expect(shown[`/${name}`], name).toBe(200);
  const copied = await loadedAt(browser, `${there.webUrl}/default/${second}/${site.url}/`);
  // The prefetched page is that of another site.
  expect({ ...copied, "/linked": 0 }).toEqual({ ...shown, "/linked": 0 });
});
