/**
 * ReplayWeb.page opens the packages of sites and of collections, made from the files of other people's tools.
 *
 * @module-tag system
 */
import { glob, readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { type UnpackedPackage, unpackedPackage } from "../../testkit/clients/exported-package.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { ODD_CAPTURES, ODD_RECORDS } from "../../testkit/samples/odd-captures.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { loadedIn, openPlayer, type Player } from "./player.ts";
import { byHeritrix, byPywb, byWarcio, byWget } from "./recorders.ts";

const kept = new AsyncDisposableStack();
let node: Awaited<ReturnType<typeof startArchiveNode>>;
let browser: Browser;
afterAll(() => kept.disposeAsync());

async function collectionOf(name: string, files: readonly Buffer[]): Promise<void> {
  await runCommandInProcess("collection", "add", name, "--data", node.dataDir);
  await using archive = new NodeArchive(node);
  for (const file of files) expect((await archive.upload(file, name)).status).toBeLessThan(300);
}

const packageOf = async (collection: string, query = "") =>
  unpackedPackage(await fetch(`${node.webUrl}/api/v1/collections/${collection}/wacz?${query}`));

/** The lines of the index for which the player has no content, or another status. */
async function unopened(player: Player, { lines }: UnpackedPackage): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const { url, timestamp, status = "200", method } of lines) {
    if (!url.startsWith("http") || method !== undefined) continue;
    const shown = await player.get(url, timestamp);
    // Scripts do not see the status of a redirect.
    const expected = /^30[1278]$/.test(status) ? 0 : Number(status);
    const isMissing = shown.status === 404 && shown.text.startsWith("{");
    if (shown.status !== expected || shown.status === 304 || isMissing) failed.push(`${timestamp} ${url}`);
  }
  return failed;
}

/** Has a validator, unless it is a picture. So the second visit has both kinds of revisits. */
const file =
  (type: string, body: string): SiteHandler =>
  (request, response) => {
    const headers = { "cache-control": "no-cache", "access-control-allow-origin": "*" };
    const etag = type.startsWith("image") ? {} : { etag: '"1"' };
    if (request.headers["if-none-match"] !== undefined)
      return void response.writeHead(304, { ...headers, ...etag }).end();
    const isPacked = request.headers["accept-encoding"]?.includes("gzip") === true;
    response.writeHead(200, {
      ...headers,
      ...etag,
      "content-type": type,
      ...(isPacked && { "content-encoding": "gzip" }),
    });
    response.end(isPacked ? gzipSync(body) : body);
  };
const picture = (name: string) =>
  file("image/svg+xml", `<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><desc>${name}</desc></svg>`);

/** A club with a frame and scripts of other hosts, and a neighbour. The text of each resource has its name. */
async function startSites(open: AsyncDisposableStack) {
  const computed = (name: string) =>
    `[${JSON.stringify(cdn.url)}, ...${JSON.stringify(`/${name}`.split(""))}].join("")`;
  const ofCdn = (): Record<string, SiteHandler> => ({
    "/main.css": file("text/css", `@import "more.css"; h1 { background: url(bg.svg) } /* main.css */`),
    "/more.css": file("text/css", "/* more.css */"),
    "/bg.svg": picture("bg.svg"),
    "/loader.js": file(
      "text/javascript",
      `document.head.append(Object.assign(document.createElement("script"), { src: ${computed("late.js")} })); // loader.js`,
    ),
    "/late.js": file("text/javascript", "// late.js"),
    "/film.svg": picture("film.svg"),
    "/neighbour.svg": picture("neighbour.svg"),
  });
  const cdn = open.use(await startWebsite((path) => ofCdn()[path], "127.0.0.3"));
  const start = async (pages: Record<string, SiteHandler>, address: string) =>
    open.use(await startWebsite(pages, address));
  const frame = `<p>embed</p><img src="/poster.svg"><script>new Image().src = ${computed("film.svg")}</script>`;
  const films = await start({ "/embed": file("text/html", frame), "/poster.svg": picture("poster.svg") }, "127.0.0.4");
  const neighbour = await start(
    { "/": file("text/html", `<h1>neighbour</h1><img src="${cdn.url}/neighbour.svg">`) },
    "127.0.0.5",
  );
  const home = `<!doctype html><title>Club</title><link rel="stylesheet" href="${cdn.url}/main.css"><h1>Club</h1>
    <img src="/%7Eann/own.svg"><iframe src="${films.url}/embed"></iframe><script src="${cdn.url}/loader.js"></script>`;
  const club = await start(
    { "/": file("text/html", home), "/%7Eann/own.svg": picture("own.svg"), "/~ann/own.svg": picture("own.svg") },
    "127.0.0.2",
  );
  const resources = [
    ...Object.keys(ofCdn()).map((path) => cdn.url + path),
    ...["/embed", "/poster.svg"].map((path) => films.url + path),
    `${club.url}/%7Eann/own.svg`,
  ];
  return { pages: [`${club.url}/`, `${neighbour.url}/`], resources };
}

const NAMED = ["main.css", "more.css", "bg.svg", "own.svg", "embed", "poster.svg", "loader.js"];

describe.skipIf(!hasBrowser())("ReplayWeb.page", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    node = kept.use(await startArchiveNode({ web: true }));
    browser = kept.use(await openBrowser());
  });

  test.each([
    { tool: "wget", record: byWget, resources: NAMED, hasOddRevisits: true },
    { tool: "heritrix", record: byHeritrix, resources: NAMED, hasOddRevisits: true },
    { tool: "pywb", record: byPywb, resources: [...NAMED, "late.js", "film.svg"] },
    // Nothing tells whether the film and the neighbour's picture belong to the club.
    { tool: "warcio", record: byWarcio, resources: [...NAMED, "late.js"], unassigned: ["film.svg", "neighbour.svg"] },
  ])("opens the files of $tool", async ({ tool, record, resources, hasOddRevisits = false, unassigned = [] }) => {
    await using open = new AsyncDisposableStack();
    const sites = await startSites(open);
    const { path: folder } = open.use(await tempDir("player"));
    const first = { url: sites.pages[0] ?? "", timestamp: "" };
    const pause = async () => {
      await delay(1_100);
      first.timestamp = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
    };
    await record({ ...sites, folder, browser, pause });
    const paths = (await Array.fromAsync(glob(join(folder, "**/*.warc.gz")))).filter(
      (path) => !path.includes("latest"),
    );
    const files = await Promise.all(paths.sort().map((path) => readFile(path)));
    await collectionOf(tool, files);

    const all = sites.resources.map((url) => url.split("/").at(-1) ?? "");
    const arrived = (loaded: ReadonlyMap<string, string>) =>
      all.filter((name) => loaded.get(name)?.includes(name)).sort();
    const expectArrived = (loaded: ReadonlyMap<string, string>, names: readonly string[]) =>
      expect.poll(() => arrived(loaded), { timeout: 60_000 }).toEqual(names.toSorted());
    const here = open.use(await browser.newContext());
    const replayed = loadedIn(here);
    await (await here.newPage()).goto(`${node.webUrl}/${tool}/${first.timestamp}/${first.url}`);
    await expectArrived(replayed, [...resources, ...unassigned.filter((name) => !name.includes("neighbour"))]);

    const site = await packageOf(tool, `site=${new URL(first.url).host}&from=${first.timestamp}`);
    expect(site.records).not.toContain("neighbour");
    expect(site.description).toMatchObject({ complete: unassigned.length === 0 });
    expect(site.description["unassignedResources"] ?? 0).toBe(unassigned.length);
    const ofSite = open.use(await openPlayer(browser, site.bytes, first));
    await expectArrived(ofSite.loaded, resources);
    expect(await unopened(ofSite, site)).toEqual([]);

    const whole = await packageOf(tool);
    expect(whole.files.map((one) => one.toString("hex")).sort()).toEqual(
      files.map((one) => one.toString("hex")).sort(),
    );
    const ofCollection = open.use(await openPlayer(browser, whole.bytes, { ...first, timestamp: "2000" }));
    await expect.poll(() => arrived(ofCollection.loaded), { timeout: 60_000 }).toEqual(arrived(replayed));
    const failed = await unopened(ofCollection, whole);
    expect(failed.length > 0).toBe(hasOddRevisits);
    expect(whole.description["unplayableCaptures"] ?? 0).toBe(failed.length);
    expect(whole.description["complete"]).toBe(!hasOddRevisits);
  });

  test("opens every odd capture from the package of its site, and the collection's counts the others", async () => {
    await collectionOf("odd", [gzipEach(ODD_RECORDS)]);
    const wrongIn = async ({ bytes }: UnpackedPackage) => {
      await using player = await openPlayer(browser, bytes, { url: "https://odd.example/", timestamp: "2024" });
      const wrong: string[] = [];
      for (const { name, url, status = 200 } of ODD_CAPTURES) {
        const shown = await player.get(url, "20240501100000");
        if (status === 200 ? shown.text !== `right ${name}` : shown.status !== 0) wrong.push(name);
      }
      return wrong;
    };
    expect(await wrongIn(await packageOf("odd", "site=odd.example"))).toEqual([]);
    expect(await wrongIn(await packageOf("odd"))).toEqual(
      ODD_CAPTURES.flatMap(({ name, inCollection }) => (inCollection === "opens" ? [] : name)),
    );
  });

  test("finds the captures of a large package whose keys differ from ours", async () => {
    const urls = ["https://large.example/%7Eann", "https://large.example/news/"];
    const block = httpResponse({ headers: { "Content-Type": "image/png" } });
    const between = Array.from({ length: 7_000 }, (_, at) =>
      warcRecord({ uri: `https://large.example/news-${at}`, block }),
    );
    await collectionOf("large", [gzipEach([...urls.map((url) => pageRecord(url)), ...between])]);
    const { bytes } = await packageOf("large");
    for (const url of urls) {
      await using player = await openPlayer(browser, bytes, { url, timestamp: "2026" });
      expect((await player.get(url, "2026")).text).toBe(`<html><title>${url}</title></html>`);
    }
  });
});
