/**
 * What readers of a node get from Memento and CDX archives, and what those archives learn.
 *
 * @module-tag system
 */

import { readFile } from "node:fs/promises";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { commandLineOf, nodeArguments } from "../../../kubectl/src/arguments.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { siteLabel } from "../../../node/src/model/replay/site-host.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type SimulatedArchive, simulatedArchive } from "../../testkit/federation/other-archives.ts";
import { freePort } from "../../testkit/free-port.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const [THEIRS, OURS] = ["20100101000000", "20200101000000"];
const NAME = "Town & <Library>";
const OPEN = { embargoSeconds: 0, exclude: [] };
const WAIT = { deadlineMs: 60_000 };
const open = new AsyncDisposableStack();
/** The live site, which has nothing. */
let site: Website;
let other: SimulatedArchive;
let node: TestNode & { readonly webUrl: string };
let own: NodeArchive;

const at = (path: string) => `${site.url}/${path}`;
const record = (path: string, body: string) =>
  warcRecord({ uri: at(path), date: "2020-01-01T00:00:00Z", block: httpResponse({ body }) });
const sentOf = (word: string) => other.asked.filter((path) => path.includes(word));

async function get(path: string, headers: Record<string, string> = {}) {
  const response = await fetch(node.webUrl + path, { headers, redirect: "manual" });
  return { status: response.status, headers: response.headers, text: await response.text() };
}

/** On a busy machine, the first look-up can take longer than readers wait. */
const answered = (path: string, word = "") =>
  waitUntil(
    path,
    async () => {
      const response = await get(path, { accept: "text/html" });
      return response.status === 200 && response.text.includes(word) && response;
    },
    WAIT,
  );

async function startNode(into: AsyncDisposableStack, port: number, config: Partial<NodeConfig>) {
  const { path: dataDir } = into.use(await tempDir("other-archives"));
  const { configFile } = into.use(await configuredNode({ ...config, dataDir }));
  const args = ["--config", configFile, "--web", `127.0.0.1:${port}`];
  return { ...into.use(await startTestNode({ dataDir, args, metrics: true })), webUrl: `http://127.0.0.1:${port}` };
}

beforeAll(async () => {
  site = open.use(await startWebsite({}));
  const paths = "both theirs excluded secret secret.png public.png late.css copied slow paused".split(" ");
  other = open.use(
    await simulatedArchive("wayback", [
      ...paths.map((path) => ({ url: at(path), timestamp: THEIRS })),
      { url: at("both"), timestamp: OURS },
    ]),
  );
  node = await startNode(open, await freePort(), {
    collections: [
      { name: "default", access: "Public", embargoSeconds: 0, exclude: [at("excluded")] },
      { name: "closed", access: "Private", ...OPEN },
    ],
    otherArchives: [{ id: "town", name: NAME, protocol: "cdx", url: other.cdxUrl, requestsPerMinute: 6_000 }],
  });
  own = open.use(new NodeArchive(node));
  await own.upload(gzipEach([record("both", "ours"), record("public", '<img src="/public.png">')]));
  const redirect = httpResponse({ status: 302, headers: { Location: at("secret.png") }, body: "" });
  const moved = warcRecord({ uri: at("secret-moved"), date: "2020-01-01T00:00:00Z", block: redirect });
  await own.upload(gzipEach([record("secret", '<img src="/secret.png">'), moved]), "closed");
}, 240_000);
afterAll(() => open.disposeAsync());

test("a URL that only the other archive has is replayed with its name, and asked for once", async () => {
  const { text, headers } = await answered(`/memento/2012id_/${at("theirs")}`);
  expect([text, headers.get("asfp-source")]).toEqual([`${at("theirs")} at ${THEIRS}`, "town"]);
  const count = other.asked.length;
  expect((await get(`/memento/2012mp_/${at("theirs")}`)).status).toBe(200);
  expect(other.asked).toHaveLength(count);
  const framed = await answered(`/memento/${THEIRS}/${at("theirs")}`);
  expect(framed.text).toContain("Town &amp; &lt;Library&gt;");
  expect(framed.text).toContain(`/memento--town/${THEIRS}mp_/`);
  expect((await get(`/default/2012id_/${at("theirs")}`)).status).toBe(404);
  const metrics = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  expect(metrics).toMatch(/other_archive_lookups_total\{archive="town",result="cached"/);
});

test("its captures are listed beside ours, and are shown only where the reader chose them", async () => {
  expect((await get(`/memento/${THEIRS}id_/${at("both")}`)).text).toBe("ours");
  expect(sentOf("both")).toEqual([]);
  const map = await answered(`/timemap/json/${at("both")}`, "archive");
  const { list } = (JSON.parse(map.text) as { mementos: { list: { uri: string }[] } }).mementos;
  expect(list).toMatchObject([{ archive: NAME }, { uri: `${node.webUrl}/memento/${OURS}id_/${at("both")}` }]);
  expect(await (await fetch(list[0]?.uri ?? "")).text()).toBe(`${at("both")} at ${THEIRS}`);
  const calendar = await answered(`/memento/2010*/${at("both")}`);
  expect(calendar.text).toContain(`href="/memento--town/${THEIRS}/${at("both")}"`);
  expect(calendar.text).toContain("<bdi>Town &amp; &lt;Library&gt;</bdi>");
  expect((await answered(`/memento--town/*/${at("both")}`)).text).toContain("2 captures");
});

test("excluded and restricted URLs are neither shown nor sent, nor are request bodies", async () => {
  for (const path of ["excluded", "secret"]) {
    for (const place of ["memento/2010id_", "memento--town/2010id_", "timemap/link", "memento/*"]) {
      expect([place, (await get(`/${place}/${at(path)}`)).status]).toEqual([place, 404]);
    }
    await own.get(`/timemap/link/${at(path)}`);
  }
  await fetch(`${node.webUrl}/memento/2010mp_/${at("form")}`, { method: "POST", body: "password=secret" });
  expect([...sentOf("excluded"), ...sentOf("secret"), ...sentOf("form")]).toEqual([]);
});

test("a restricted page leaves the view of all archives, so that its resources are not sent either", async () => {
  const moved = await own.get(`/memento/${OURS}mp_/${at("secret")}`);
  expect([moved.status, moved.headers["location"]]).toEqual([307, `/memento_peers/${OURS}mp_/${at("secret")}`]);
  const [, image = ""] = /<img src="([^"]+)"/.exec((await own.get(String(moved.headers["location"]))).text) ?? [];
  expect((await get(new URL(image, `${node.webUrl}${String(moved.headers["location"])}`).pathname)).status).toBe(404);
  expect((await own.get(`/memento/${OURS}/${at("secret")}`)).text).toContain('data-collection="memento_peers"');
  expect((await own.get(`/memento/${OURS}mp_/${at("public")}`)).status).toBe(200);
  expect(sentOf("secret")).toEqual([]);
});

test("neither the target of a restricted redirect nor a link that is not archived leads to the other archive", async () => {
  let path: string | undefined = `/memento/${OURS}id_/${at("secret-moved")}`;
  const statuses: number[] = [];
  while (path !== undefined) {
    const { status, headers } = await own.get(path);
    statuses.push(status);
    path = headers["location"]?.toString();
  }
  expect(statuses).toEqual([307, 302, 404]);
  const missing = async (place: string) =>
    (await own.get(`/${place}/${at("secret-link")}`, { accept: "text/html" })).text;
  for (const stamp of [`${OURS}mp_`, OURS]) {
    expect(await missing(`closed/${stamp}`)).toContain('href="/memento_peers/');
    for (const view of ["closed", "memento_peers"])
      expect(await missing(`${view}/${stamp}`)).not.toContain('"/memento/');
    expect(await missing(`default/${stamp}`)).toContain('href="/memento/');
  }
  expect(await missing(`memento_peers/${OURS}mp_`)).not.toContain("postMessage");
  expect(sentOf("secret")).toEqual([]);
});

test("requests from the host of a restricted site are not passed on, unlike those from a public one", async () => {
  const from = (collection: string) => {
    const label = siteLabel({ collection, timestamp: OURS, origin: "http://a.example" });
    return { accept: "text/html", referer: `http://${label}.localhost:${new URL(node.webUrl).port}/` };
  };
  for (const place of ["memento/2010", "memento/2010mp_", "memento--town/2010im_", "memento/*", "timemap/link"]) {
    expect([place, (await get(`/${place}/${at("secret-asked")}`, from("closed"))).status]).toEqual([place, 404]);
  }
  await get(`/wayback/available?url=${at("secret-asked")}`, from("closed"));
  for (const collection of ["default", "memento"]) {
    await get(`/memento--town/2010im_/${at(`from-${collection}`)}`, from(collection));
    expect(sentOf(`from-${collection}`)).toHaveLength(1);
  }
  expect(sentOf("secret")).toEqual([]);
});

test("the host of a site in all archives does not pass on the requests of a restricted site either", async () => {
  await using client = nodeClient(node.webUrl);
  const hostOf = (collection: string) =>
    `${siteLabel({ collection, timestamp: OURS, origin: new URL(at("")).origin })}.localhost:${new URL(node.webUrl).port}`;
  const askFrom = async (collection: string) => {
    const headers = { host: hostOf("memento"), referer: `http://${hostOf(collection)}/`, "sec-fetch-dest": "image" };
    await client.call(`/image-of-${collection}`, { headers });
    return sentOf(`image-of-${collection}`);
  };
  expect(await askFrom("default")).not.toEqual([]);
  expect(await askFrom("closed")).toEqual([]);
});

test.skipIf(!hasBrowser())("a script in a restricted rewritten page cannot request /memento/", async () => {
  await using browser = await openBrowser();
  const page = await browser.newPage();
  const session = await page.context().newCDPSession(page);
  // At this name, pages are rewritten.
  const base = node.webUrl.replace("127.0.0.1", "www.archive.localhost");
  const request = async (collection: string, path: string) => {
    const block = httpResponse({ headers: { "Content-Type": "text/javascript" }, body: 'document.title = "loaded"' });
    const script = warcRecord({ uri: at(`${path}.js`), date: "2020-01-01T00:00:00Z", block });
    await own.upload(gzipEach([record(`${path}.html`, `<script src="/${path}.js"></script>`), script]), collection);
    await page.setExtraHTTPHeaders({ authorization: `Bearer ${node.token}` });
    const response = await page.goto(`${base}/${collection}/${OURS}mp_/${at(`${path}.html`)}`);
    expect([response?.status(), await page.title()]).toEqual([200, "loaded"]);
    await page.setExtraHTTPHeaders({});
    // This code is not rewritten, as if the page had undone the changes to its functions.
    const expression = `import("${base}/memento--town/2010js_/${at(`${path}-module`)}").catch(String)`;
    await session.send("Runtime.evaluate", { expression, awaitPromise: true });
    return sentOf(`${path}-module`);
  };
  expect(await request("default", "public")).toHaveLength(1);
  expect(await request("closed", "secret")).toEqual([]);
  // Under the toolbar, the page loads its own script with a ticket.
  await page.setExtraHTTPHeaders({ authorization: `Bearer ${node.token}` });
  await page.goto(`${base}/closed/${OURS}/${at("secret.html")}`);
  const frame = await waitUntil("the frame", async () => page.frames().find((one) => one.url().includes("/~")), WAIT);
  await waitUntil("its script", async () => (await frame.title()) === "loaded", WAIT);
});

test("missing resources are copied for public collections only, with their date and source", async () => {
  for (const [collection, path] of [
    ["closed", "secret"],
    ["default", "public"],
  ] as const) {
    const page = { collection, url: at(path), timestamp: OURS };
    await sendNodeCommand(node.dataDir, "check-fetch", { ...page, isPrivate: true });
    await waitUntil("the fetch to end", () => sendNodeCommand(node.dataDir, "check-status", page), WAIT);
  }
  expect(sentOf("secret")).toEqual([]);
  expect((await get(`/default/2020id_/${at("public.png")}`)).text).toBe(`${at("public.png")} at ${THEIRS}`);
  const files = (await own.hashes()).map(async (hash) => {
    return gunzipSync(await readFile(blobPath(dataFiles(node.dataDir).blobs, hash))).toString();
  });
  const file = (await Promise.all(files)).join();
  expect(file).toContain(`WARC-Source-URI: ${other.url}/web/${THEIRS}id_/${at("public.png")}`);
  expect(file).toContain("WARC-Date: 2010-01-01T00:00:00");
});

test("the node runs the commands of kubectl archive copy", async () => {
  const run = async (typed: string) => {
    const args = nodeArguments(commandLineOf(`-n web copy library ${typed}`.trim().split(" ")));
    const { exitCode, stdout, stderr } = await runCommandInProcess(...args, "--data", node.dataDir);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  const started = await run(`start ${at("copied")} --archive town --collection default --to 2014 --json`);
  const { id } = JSON.parse(started) as { id: string };
  expect(await run("")).toMatch(new RegExp(`^${id} +finished +1 `, "m"));
  expect(await run(`show ${id}`)).toContain("stored: 1");
  expect(await run(`cancel ${id}`)).toContain("finished");
  expect((await answered(`/default/2020id_/${at("copied")}`)).text).toBe(`${at("copied")} at ${THEIRS}`);
});

test("an archive that has the same captures is no holder in the copy map", async () => {
  expect((await answered(`/memento--town/${OURS}id_/${at("both")}`)).headers.get("asfp-source")).toBe("town");
  const files = (await own.hashes()).length;
  const map = await waitUntil(
    "all files to be counted",
    async () => {
      const shown = await sendNodeCommand(node.dataDir, "copies-show", { collection: "default" });
      return shown.summary.files === files && shown;
    },
    WAIT,
  );
  expect(map.summary).toMatchObject({ holders: 1, fewestCopies: 1 });
  expect(map.holders).toMatchObject([{ isSelf: true }]);
  for (const levels of [map.verified, map.claimed]) expect(levels).toMatchObject([{ copies: 1, files }]);
});

test("the look-up and the capture of a missing resource share one second", async () => {
  other.override = (request, response) =>
    setTimeout(() => other.respond(request, response), request.url?.startsWith("/cdx/") ? 300 : 800);
  const path = `/memento/${OURS}cs_/${at("late.css")}`;
  const { status } = await get(path);
  other.override = undefined;
  expect(status).toBe(404);
  await answered(path);
  expect(sentOf("late.css")).toHaveLength(2);
});

test("pages do not wait for a silent archive, and its late response serves the next reader", async () => {
  const held: (() => void)[] = [];
  other.override = (request, response) => held.push(() => other.respond(request, response));
  expect((await get(`/memento/${OURS}mp_/${at("public")}`)).status).toBe(200);
  expect((await get(`/memento/${OURS}im_/${at("none.png")}`)).status).toBe(404);
  const calendar = await get(`/memento/*/${at("public")}`, { accept: "text/html" });
  expect([calendar.status, calendar.text]).toEqual([200, expect.stringContaining("No answer from")]);
  const missing = await get(`/memento/*/${at("slow")}`, { accept: "text/html" });
  expect([missing.status, missing.text]).toEqual([404, expect.stringContaining(`/memento--town/*/${at("slow")}`)]);
  other.override = undefined;
  for (const respond of held) respond();
  await answered(`/timemap/link/${at("slow")}`, 'archive="Town & Library"');
  expect(sentOf("slow")).toHaveLength(1);
});

test("readers learn that an archive refuses a URL, and it is asked once", async () => {
  other.override = (_request, response) => response.writeHead(403).end("Blocked Site Error");
  for (const path of [`/memento--town/*/${at("PUBLIC")}`, `/memento--town/2010id_/${at("PUBLIC")}`]) {
    const { status, text } = await get(path);
    expect([status, text]).toEqual([503, expect.stringContaining("refuses the request with status 403")]);
  }
  const outcome = await get(`/memento/*/${at("PUBLIC")}`, { accept: "text/html" });
  other.override = undefined;
  expect(outcome.text).toContain("refuses to list its captures");
  expect(sentOf("PUBLIC")).toHaveLength(1);
});

test("readers do not reach an archive that has asked for a pause", async () => {
  other.override = (_request, response) => response.writeHead(429, { "retry-after": "3600" }).end();
  for (const time of ["2010", "2011"]) {
    const { status, text } = await get(`/memento--town/${time}id_/${at("paused")}`);
    expect([status, text]).toEqual([503, expect.stringContaining("takes no more requests")]);
  }
  expect(sentOf("paused")).toHaveLength(1);
});

test("two nodes that list each other do not pass on each other's look-ups", { tags: "full" }, async () => {
  await using both = new AsyncDisposableStack();
  const [first, second] = [await freePort(), await freePort()];
  const listing = (port: number) =>
    ({ id: "node", protocol: "memento", url: `http://127.0.0.1:${port}/memento/` }) as const;
  const byCdx = { id: "index", protocol: "cdx", url: `http://127.0.0.1:${second}/default/cdx` } as const;
  const asking = await startNode(both, first, { otherArchives: [listing(second), byCdx] });
  const asked = await startNode(both, second, { otherArchives: [listing(first)] });
  await both.use(new NodeArchive(asked)).upload(gzipEach([record("there", "there")]));
  for (const view of ["memento--node", "memento--index"]) {
    expect(await (await fetch(`${asking.webUrl}/${view}/2020id_/${at("there")}`)).text()).toBe("there");
    expect((await fetch(`${asking.webUrl}/${view}/timemap/link/${at("there")}`)).status).toBe(200);
    expect((await fetch(`${asking.webUrl}/${view}/timemap/link/${at("nowhere")}`)).status).toBe(404);
  }
  expect(await (await fetch(`${asked.metricsUrl}/metrics`)).text()).not.toContain("other_archive_requests_total{");
});
