/**
 * A real pywb as another archive: adding it, asking it about sites, and copying from it. The tests build on each other.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ArchiveCopy } from "../../node/src/model/crawls/archive-copies.ts";
import { blobPath, dataFiles } from "../../node/src/platform/config/data-files.ts";
import { checkCoverage } from "../testkit/clients/coverage-checks.ts";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { killable, MirrorArchive } from "../testkit/federation/mirror-archives.ts";
import { freePort } from "../testkit/free-port.ts";
import { gzipEach, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";
import { startPywb } from "./pywb-server.ts";

function capture(
  address: string,
  year: number,
  body: string,
  { status = 200, type = "text/html", location = "" } = {},
) {
  const headers = { "Content-Type": type, ...(location !== "" && { Location: location }) };
  const block = httpResponse({ status, headers, body });
  return warcRecord({ uri: `http://${address}`, date: `${year}-01-02T03:04:05Z`, block });
}

const IMAGE = { type: "image/png" };
const HOME = `<link rel=stylesheet href=/s.css><img src=http://cdn.example/logo.png><img src=/lost.png>
<img src=/secret/a.png><a href=/about>a</a><a href=/secret/plan>b</a><a href=http://elsewhere.example/>c</a>`;
const PHOTOS = Array.from({ length: 8 }, (_none, at) => `album.example/${at}.png`);
const RECORDS = [
  capture("town.example/", 2010, "old home"),
  capture("town.example/", 2014, HOME),
  capture("town.example/", 2019, "gone", { status: 404 }),
  capture("town.example/s.css", 2013, "body{background:url(/moved.png)}", { type: "text/css" }),
  capture("town.example/moved.png", 2013, "", { status: 301, location: "http://town.example/wall.png" }),
  capture("town.example/wall.png", 2013, "wall", IMAGE),
  capture("town.example/about", 2015, "about"),
  capture("town.example/unlinked", 2016, "unlinked"),
  capture("town.example/secret/plan", 2015, "plan"),
  capture("town.example/secret/a.png", 2015, "secret", IMAGE),
  capture("cdn.example/logo.png", 2014, "logo", IMAGE),
  capture("elsewhere.example/", 2014, "elsewhere"),
  capture("banned.example/", 2014, "banned"),
  capture("album.example/", 2012, PHOTOS.map((one) => `<img src=http://${one}>`).join("")),
  ...PHOTOS.map((one) => capture(one, 2012, one, IMAGE)),
];
const revisit = (address: string, year: number) =>
  warcRecord({
    contentType: "application/http; msgtype=response",
    ...{ type: "revisit", uri: `http://${address}`, date: `${year}-01-02T03:04:05Z` },
    block: httpResponse({ status: 301, headers: { Location: "http://elsewhere.example/" }, body: "" }),
    fields: { "WARC-Payload-Digest": "sha1:3I42H3S6NNFQ2MSVX7XZKYAYSCX5QBYJ", "WARC-Profile": IDENTICAL },
  });
const IDENTICAL = "http://netpreserve.org/warc/1.0/revisits/identical-payload-digest";
const CLOSED = [
  capture("closed.example/", 2010, "<img src=/blocked.png>"),
  capture("closed.example/blocked.png", 2010, "blocked", IMAGE),
  capture("closed.example/", 2011, "", { status: 301, location: "http://elsewhere.example/" }),
  revisit("closed.example/", 2012),
];
/** More rows than the `query_limit` of pywb. */
const BUSY = Array.from({ length: 45 }, (_none, at) => capture("busy.example/", 1970 + at, String(at)));
const FILES = {
  "config.yaml": "query_limit: 40\n",
  "collections/web/acl/rules.aclj": 'example,closed)/blocked.png - {"access": "block"}\n',
};
const PAGE = [
  "20130102030405 http://town.example/moved.png",
  "20130102030405 http://town.example/s.css",
  "20130102030405 http://town.example/wall.png",
  "20140102030405 http://cdn.example/logo.png",
  "20140102030405 http://town.example/",
];
const COLLECTIONS = ["page", "mapped", "site", "linked", "limited", "stopped", "restarted", "form", "odd"];

const python = await pythonEnv(PYTHON_PINS.pywb).catch(() => undefined);
const cleanUp = new AsyncDisposableStack();
const requests: string[] = [];
/** Requests that contain this text get no response. */
let stalled: string | undefined;
let here: MirrorArchive;
let base: string;

/** Records the requests to pywb. */
async function startFront(pywb: string): Promise<string> {
  const server = createServer(({ url = "", headers }, response) => {
    requests.push(url);
    if (stalled !== undefined && url.includes(stalled)) return;
    forward(`${pywb}${url}`, { headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.rawHeaders));
    })
      .on("error", () => response.destroy())
      .end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  cleanUp.defer(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const run = (...args: readonly string[]) => runCommandInProcess(...args, "--data", here.place.dataDir);

async function json<T = ArchiveCopy>(...args: readonly string[]): Promise<T> {
  const { stdout, stderr } = await run(...args, "--json");
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout) as T;
}

const copy = (url: string, archive: string, collection: string, ...options: readonly string[]) =>
  json("copy", "start", url, "--archive", archive, "--collection", collection, ...options);

async function warcsOf(collection: string): Promise<string> {
  const paths = (await here.api.hashes(collection)).map((hash) => blobPath(dataFiles(here.place.dataDir).blobs, hash));
  return (await Promise.all(paths.map((path) => readFile(path)))).map((bytes) => gunzipSync(bytes).toString()).join("");
}

/** Read from the stored files, so that duplicates and excluded captures would show. */
async function capturesOf(collection: string): Promise<readonly string[]> {
  const found = (await warcsOf(collection)).matchAll(/WARC-Target-URI: (\S+)\r\nWARC-Date: (\S+)\.000Z/g);
  return [...found].map(([, url, date = ""]) => `${date.replace(/\D/g, "")} ${url}`).sort();
}

async function startStalled(collection: string): Promise<string> {
  stalled = "/5.png";
  requests.length = 0;
  const { id } = await copy("http://album.example/", "Index", collection, "--detach");
  await here.until("the copy to stall", async () => requests.some((url) => url.includes("/5.png")));
  return id;
}

describe.skipIf(python === undefined)("pywb as another archive", () => {
  beforeAll(async () => {
    const pywb = cleanUp.use(await startPywb({ web: gzipEach([...RECORDS, ...CLOSED, ...BUSY]) }, FILES));
    ({ here } = await MirrorArchive.startAll(cleanUp, killable("here")));
    base = `${await startFront(pywb.url)}/web`;
    const exclude = ["town.example/secret/*", "banned.example"];
    await here.declare(...COLLECTIONS.map((name) => ({ name })), { name: "strict", exclude });
  });
  afterAll(() => cleanUp.disposeAsync());

  test("commands add, list and test archives, and nothing is sent before it is needed", async () => {
    expect(await json("peer", "list")).toEqual([]);
    const pace = ["--requests-per-minute", "60000"];
    const added = await run("peer", "add", `${base}/cdx`, "--protocol", "cdx", "--name", "Index", ...pace);
    expect(added).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("are now sent to Index") as string });
    await run("peer", "add", `${base}/timemap/link/`, "--protocol", "memento", "--name", "Maps", ...pace);
    await run("peer", "add", base, "--protocol", "memento");
    expect(await json("peer", "list")).toMatchObject([
      { node_id: "127.0.0.1", protocol: "cdx", state: "unknown", trust: "unknown" },
      { node_id: "127.0.0.1-2", protocol: "memento", name: "Maps", endpoint: `${base}/` },
    ]);
    expect(requests).toEqual([]);
    expect(await run("peer", "check")).toMatchObject({
      exitCode: 0,
      stdout: "Index: responds over cdx\nMaps: responds over memento\n",
    });
  });

  test("mistakes name their cause", async () => {
    const refusal = async (...args: readonly string[]) => (await run(...args)).stderr;
    expect(await refusal("peer", "add", base, "--protocol", "ftp")).toContain("asfp, memento, cdx");
    expect(await refusal("peer", "add", `${base}/cdx?url=`, "--protocol", "cdx")).toContain("remove the part from ?");
    expect(await refusal("peer", "add", base, "--protocol", "cdx", "--weight", "5")).toContain("--weight is not for");
    expect(await refusal("peer", "block", "Maps")).toContain("is never trusted");
    expect((await run("policy", "add", "all", "--peer", "Maps")).exitCode).not.toBe(0);
    await expect(copy("http://banned.example/", "Index", "strict")).rejects.toThrow("excludes this address");
    await expect(copy("town.example", "Index", "nowhere")).rejects.toThrow("does not exist");
    await expect(copy("town.example", "Index", "page", "--to", "2014-13")).rejects.toThrow("there is no month 13");

    await run("peer", "add", `http://127.0.0.1:${await freePort()}/`, "--protocol", "memento", "--name", "Down");
    expect(await run("peer", "check", "Down")).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("does not respond") as string,
    });
    await run("peer", "set", "Down", "--suspend", "true");
    await expect(copy("town.example", "Down", "page")).rejects.toThrow("is switched on");
    expect((await run("peer", "remove", "Down")).stdout).toBe("peer 127.0.0.1-3 removed\n");
  });

  test("a coverage check asks only the chosen archives, and applies local exclusions", async () => {
    const list = "town.example\ncdn.example\nbanned.example\nnone.example";
    const brief = async (scope: string) =>
      (await (await checkCoverage(here.node, list, scope)).sites()).map(({ state, held_by }) =>
        [state, ...held_by.flatMap(({ name, pages, newest }) => [name, pages, newest.slice(0, 4)])].join(" "),
      );
    requests.length = 0;
    expect(await brief("all")).toEqual(["missing", "missing", "missing", "missing"]);
    expect(requests).toEqual([]);
    expect(await brief("local&archive=127.0.0.1")).toEqual(["held Index 3 2016", "missing", "missing", "missing"]);
    expect(await brief("local&archive=127.0.0.1-2")).toEqual(["held Maps 1 2019", "unknown", "unknown", "unknown"]);
  });

  test.each([
    ["page", "Index"],
    ["mapped", "Maps"],
  ])("a page is copied into %s from %s with its resources, dates and source", async (collection, archive) => {
    requests.length = 0;
    expect(await copy("http://town.example/", archive, collection)).toMatchObject({
      ...{ state: "finished", stored: 5, excluded: 1, missing: 1, left: 0 },
      gaps: [{ url: "http://town.example/lost.png" }],
    });
    expect(await capturesOf(collection)).toEqual(PAGE);
    expect(requests.join()).not.toContain("secret");
    expect(await warcsOf(collection)).toContain(`WARC-Source-URI: ${base}/20140102030405id_/http://town.example/\r\n`);
    expect((await here.api.get(`/${collection}/20140102030405id_/http://town.example/`)).text).toBe(HOME);
    const files = await here.api.get(`/api/v1/collections/${collection}/warcs`);
    expect(files.text).toContain(`{"kind":"other-archive","archive":"${archive}"}`);
  });

  test("a second copy adds only what is new", async () => {
    const again = await copy("http://town.example/", "Index", "page", "--all-versions");
    expect(again).toMatchObject({ stored: 1, held: 5 });
    expect(await capturesOf("page")).toEqual(["20100102030405 http://town.example/", ...PAGE]);
  });

  test("a site is listed by CDX, and followed by its links with Memento", async () => {
    const about = "20150102030405 http://town.example/about";
    expect(await copy("town.example", "Index", "site", "--site")).toMatchObject({ state: "finished", excluded: 2 });
    expect(await capturesOf("site")).toEqual([...PAGE, about, "20160102030405 http://town.example/unlinked"]);
    await copy("town.example", "Maps", "linked", "--site", "--to", "2015");
    expect(await capturesOf("linked")).toEqual([...PAGE, about]);
  });

  test.each(["Index", "Maps"])(
    "from %s, a page wins over a later revisit of a redirect, and a refusal is named",
    async (archive) => {
      expect(await copy("http://closed.example/", archive, "odd")).toMatchObject({
        ...{ state: "finished", missing: 0, failed: 1 },
        gaps: [{ url: "http://closed.example/blocked.png", reason: expect.stringContaining("status 451") as string }],
      });
      expect(await capturesOf("odd")).toEqual(["20100102030405 http://closed.example/"]);
    },
  );

  test("a list that pywb has shortened is read to its end", async () => {
    expect(await copy("http://busy.example/", "Index", "odd", "--site")).toMatchObject({
      state: "finished",
      stored: 1,
    });
    expect(await capturesOf("odd")).toContain("20140102030405 http://busy.example/");
  });

  test("limits end a copy, and no capture is stored in part", async () => {
    const small = await copy("album.example", "Index", "limited", "--max-size", "10");
    expect(small).toMatchObject({ state: "limited", stored: 0, left: 1 });
    const few = await copy("album.example", "Index", "limited", "--max-captures", "3");
    expect(few).toMatchObject({ state: "limited", stored: 3, left: 6 });
    expect(await capturesOf("limited")).toHaveLength(3);
  });

  test("cancelling keeps what has arrived", async () => {
    const id = await startStalled("stopped");
    expect(await json("copy", "show", id)).toMatchObject({ state: "running", stored: 0, received: 6, left: 3 });
    const { json: cancelled } = await here.api.send("POST", `/api/v1/archive-copies/${id}/cancel`);
    expect(cancelled).toMatchObject({ state: "cancelled", stored: 6, received: 0 });
    expect(await capturesOf("stopped")).toHaveLength(6);
  });

  test("a copy survives a kill, and continues where it was after a stop", async () => {
    const id = await startStalled("restarted");
    await here.kill();
    requests.length = 0;
    await here.start();
    await here.until("the copy to stall again", async () => requests.some((url) => url.includes("/5.png")));
    await here.node.stop();
    await here.kill();
    [stalled, requests.length] = [undefined, 0];
    await here.start();
    await here.until("the end", async () => (await json("copy", "show", id)).state === "finished");
    expect(await json("copy", "show", id)).toMatchObject({ stored: 9, held: 0 });
    expect(await capturesOf("restarted")).toHaveLength(9);
    expect(requests).toHaveLength(3);
  });

  test("a contributor copies only into its own collection, and sees only those copies", async () => {
    const { stdout } = await run("token", "create", "curator", "--role", "contributor", "--collection", "form");
    const curator = here.api.withToken(stdout.trim());
    const start = (collection: string) =>
      curator.send("POST", "/api/v1/archive-copies", { archive: "127.0.0.1", url: "town.example/about", collection });
    expect((await start("page")).status).toBe(403);
    const [other] = await json<readonly ArchiveCopy[]>("copy", "list");
    expect((await curator.send("POST", `/api/v1/archive-copies/${other?.id}/cancel`)).status).toBe(404);
    expect((await start("form")).status).toBe(202);
    expect((await curator.get("/api/v1/archive-copies")).json).toMatchObject({ copies: [{ collection: "form" }] });
  });

  test("the forms copy, suspend and add", async () => {
    const user = await here.user();
    const fields = { archive: "127.0.0.1", url: "town.example", collection: "form", to: "2010", max_size: "1Mi" };
    expect(await user.send("/archive-copies", "/archive-copies", { ...fields, max_size: "much" })).toBe(400);
    expect(await user.send("/archive-copies", "/archive-copies", fields)).toBe(303);
    await here.until("the capture", async () =>
      (await capturesOf("form")).includes("20100102030405 http://town.example/"),
    );

    const page = "/other-archives";
    expect(await user.send(page, `${page}/action`, { key: "127.0.0.1", do: "suspend" })).toBe(303);
    expect(await user.send("/archive-copies", "/archive-copies", fields)).toBe(400);
    expect(await user.send(page, page, { protocol: "cdx", url: `${base}/cdx`, name: "<b>Again", replayUrl: "" })).toBe(
      303,
    );
    const { text } = await user.get(page);
    expect(text).toContain("&lt;b&gt;Again");
    expect(text).not.toContain("Suspended");
    expect(text).toContain('aria-label="Switch on: Internet Archive"');
  });

  test("a well-known archive is switched on by its id, on a node that never runs", async () => {
    await using folder = await tempDir("stopped");
    const peer = (...args: readonly string[]) => runCommandInProcess("peer", ...args, "--data", folder.path);
    expect((await peer("add", "arquivo-pt")).stdout).toBe("peer arquivo-pt added\n");
    expect((await peer("list")).stdout).toMatch(/arquivo-pt +https:\/\/arquivo\.pt\/wayback\/cdx .* cdx +Arquivo\.pt/);
    expect((await peer("add", "library-of-congress")).stdout).toBe("peer library-of-congress added\n");
    expect((await runCommandInProcess("peer", "public")).stdout).not.toContain("Congress");
  });
});
