/**
 * A real pywb as another archive, through Memento and through its CDX server.
 *
 * @module-tag system
 */
import { buffer } from "node:stream/consumers";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { REPLAY_MODES } from "../../node/src/contract/config/replay-mode.ts";
import { fieldOf } from "../../node/src/model/captures/header-field.ts";
import { timestampOf } from "../../node/src/model/captures/timestamp.ts";
import { hasBrowser, openBrowser } from "../testkit/clients/browser.ts";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { allListed, archiveClient } from "../testkit/federation/other-archives.ts";
import { CAPTURED_AT, startNodeInMode } from "../testkit/nodes/replay-modes.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { type PywbServer, startPywb } from "./pywb-server.ts";

const SITE = "http://a.example";
const TIME = "20100101000000";
const PAGE =
  '<!doctype html><title>t</title><link rel="stylesheet" href="/a.css"><h1>In 2010</h1><a href="/next">next</a>';
const WAIT = { deadlineMs: 60_000 };
const LONG = Buffer.alloc(3 * 1024 ** 2, "long");
const record = (path: string, http: HttpSpec, year = 2010) =>
  warcRecord({ uri: SITE + path, date: `${year}-01-01T00:00:00Z`, block: httpResponse(http) });
const WARC = gzipEach([
  record("/", {
    body: PAGE,
    headers: { "X-Powered-By": "steam", Server: "old", Date: "Fri, 01 Jan 2010 00:00:00 GMT" },
  }),
  record("/", { body: '<h1>In 2015</h1><a href="/next">next</a>' }, 2015),
  record("/a.css", { body: "h1{color:rgb(1,2,3)}", headers: { "Content-Type": "text/css" } }, 2011),
  record("/next", { body: "<h1>Next</h1>" }),
  record("/moved", { status: 301, body: "", headers: { Location: `${SITE}/next` } }),
  record("/gone", { status: 404, body: "gone" }),
  record("/packed?b=%C3%A4&a=1", { body: gzipSync("packed"), headers: { "Content-Encoding": "gzip" } }),
  record("/long", { body: LONG, headers: { "Content-Type": "application/octet-stream" } }),
  record("/blocked", {}),
]);
const MANY = Array.from({ length: 12_000 }, (_, at) => timestampOf(new Date(Date.UTC(1996, 0, 1, at))));
const LINES = MANY.map((time) => `example,many)/ ${time} {"url": "http://many.example/", "status": "200"}\n`);

/** The first row is excluded, so that each response is one row short of its limit. */
const HUGE = Array.from({ length: 100_010 }, (_, at) => {
  const path = String(at).padStart(6, "0");
  return `example,huge)/${path} ${TIME} {"url": "http://huge.example/${path}"}\n`;
});

/** A ZipNum index with blocks of 3,000 lines. */
function zipNum(folder: string): Record<string, string | Uint8Array> {
  const blocks = [0, 3_000, 6_000, 9_000].map((at) => gzipSync(LINES.slice(at, at + 3_000).join("")));
  const summary = blocks.map(({ length }, at) => {
    const offset = Buffer.concat(blocks.slice(0, at)).length;
    return `example,many)/ ${MANY[at * 3_000]}\tpart\t${offset}\t${length}\t${at + 1}\n`;
  });
  return {
    [`${folder}/all.idx`]: summary.join(""),
    [`${folder}/all.loc`]: "part\tpart.gz\n",
    [`${folder}/part.gz`]: Buffer.concat(blocks),
  };
}

let pywb: PywbServer;
beforeAll(async () => {
  pywb = await startPywb(
    { town: WARC },
    {
      "collections/town/acl/rules.aclj": 'example,a)/blocked - {"access": "block"}\n',
      "collections/long/indexes/index.cdxj": HUGE.join(""),
      "collections/long/acl/rules.aclj": 'example,huge)/000000 - {"access": "exclude"}\n',
      "collections/many/indexes/index.cdxj": LINES.join(""),
      "config.yaml":
        "collections:\n  zipped:\n    archive_paths: zipped/\n    index:\n      type: zipnum\n      path: zipped/all.idx\n      max_blocks: 1\n",
      ...zipNum("zipped"),
    },
  );
}, 300_000);
afterAll(() => pywb?.[Symbol.asyncDispose]());

const urlOf = (protocol: string, collection: string) => `${pywb.url}/${collection}/${protocol === "cdx" ? "cdx" : ""}`;

describe.each(["memento", "cdx"] as const)("through %s", (protocol) => {
  test("captures are listed, and arrive as they were recorded", async () => {
    await using archive = archiveClient({ protocol, url: urlOf(protocol, "town") });
    const signal = AbortSignal.timeout(60_000);
    const list = (path: string) => allListed(archive, { url: SITE + path, match: "exact" });
    const read = async (path: string) => {
      const [first] = await list(path);
      const found = first && (await archive.open(first, signal));
      const field = (name: string) => fieldOf(found?.headers ?? [], name);
      return found && { ...found, field, bytes: await buffer(found.body) };
    };
    expect((await archive.check(signal)).state).toBe("reachable");
    expect((await list("/")).map(({ timestamp }) => timestamp)).toEqual([TIME, "20150101000000"]);
    const page = await read("/");
    expect([page?.timestamp, page?.status, page?.bytes.toString()]).toEqual([TIME, 200, PAGE]);
    expect(page?.headers.map(([name]) => name.toLowerCase()).sort()).toEqual([
      "content-type",
      "date",
      "server",
      "x-powered-by",
    ]);
    expect((await read("/next"))?.field("date")).toBeUndefined();
    const moved = await read("/moved");
    expect([moved?.status, moved?.field("location")]).toEqual([301, `${SITE}/next`]);
    expect((await read("/gone"))?.status).toBe(404);
    const packed = await read("/packed?b=%C3%A4&a=1");
    expect([packed?.field("content-encoding"), packed && gunzipSync(packed.bytes).toString()]).toEqual([
      "gzip",
      "packed",
    ]);
    expect((await read("/long"))?.bytes.equals(LONG)).toBe(true);
    expect([await read("/none"), await read("/next?_=1234567890")]).toEqual([undefined, undefined]);
    await expect(read("/blocked")).rejects.toThrow("status 451");
    expect(archive.health().state).toBe("reachable");
  });
});

test.each(["many", "zipped"])("the long list of the index %s is complete", async (collection) => {
  await using archive = archiveClient({ protocol: "cdx", url: urlOf("cdx", collection) });
  const listed = await allListed(archive, { url: "http://many.example/", match: "prefix" });
  expect(listed.map(({ timestamp }) => timestamp).join()).toBe(MANY.join());
});

test("neither an exclusion nor the default limit of pywb shortens a list", {
  tags: "full",
  timeout: 300_000,
}, async () => {
  await using archive = archiveClient({ protocol: "cdx", url: urlOf("cdx", "long") });
  expect(await allListed(archive, { url: "http://huge.example/", match: "prefix" })).toHaveLength(HUGE.length - 1);
});

test.skipIf(!hasBrowser()).for(REPLAY_MODES)(
  "in the mode %s, a reader goes from the calendar to a page of pywb and follows a link",
  { tags: "full", timeout: 300_000 },
  async (mode) => {
    await using own = await startNodeInMode(mode);
    await own.store({ [`${SITE}/`]: "<h1>Ours</h1>" });
    const add = ["add", urlOf("memento", "town"), "--protocol", "memento", "--name", "Town Library"];
    expect(await runCommandInProcess("peer", ...add, "--data", own.node.dataDir)).toMatchObject({ exitCode: 0 });
    await using browser = await openBrowser();
    const page = await browser.newPage();
    const link = page.locator("tr", { hasText: "Town Library" }).getByRole("link");
    await waitUntil(
      "the calendar to list it",
      async () => {
        await page.goto(`${own.url}/memento/2010*/${SITE}/`);
        return (await link.count()) === 1;
      },
      WAIT,
    );
    await link.click();
    const frameWith = (heading: string) =>
      waitUntil(
        `the heading ${heading}`,
        async () => {
          const counts = page.frames().map((frame) =>
            frame
              .getByRole("heading", { name: heading })
              .count()
              .catch(() => 0),
          );
          return page.frames()[(await Promise.all(counts)).indexOf(1)];
        },
        WAIT,
      );
    const frame = await frameWith("In 2010");
    const colour = () => frame.evaluate("getComputedStyle(document.querySelector('h1')).color");
    await waitUntil("the style", async () => (await colour()) === "rgb(1, 2, 3)", WAIT);
    // On a site's host, the toolbar is in a closed shadow root.
    const session = await page.context().newCDPSession(page);
    const shown = async () => JSON.stringify(await session.send("Accessibility.getFullAXTree"));
    await waitUntil("the name in the toolbar", async () => (await shown()).includes("Town Library"), WAIT);
    await frame.getByRole("link", { name: "next", exact: true }).click();
    await frameWith("Next");
  },
);

test.skipIf(!hasBrowser()).for(["ReplayHost", "Rewriting"] as const)(
  "in the mode %s, the toolbar names pywb only while the frame shows its page",
  { tags: "full", timeout: 300_000 },
  async (mode) => {
    await using own = await startNodeInMode(mode);
    await own.store({ [`${SITE}/start`]: '<a href="/">theirs</a>', [`${SITE}/next`]: "<h1>Ours</h1>" });
    const add = ["add", urlOf("cdx", "town"), "--protocol", "cdx", "--name", "Town Library"];
    expect(await runCommandInProcess("peer", ...add, "--data", own.node.dataDir)).toMatchObject({ exitCode: 0 });
    await using browser = await openBrowser();
    const page = await browser.newPage();
    // The first look-up can take longer than readers wait.
    const start = `${own.url}/memento/${CAPTURED_AT}`;
    await waitUntil("the look-up", async () => (await page.goto(`${start}/${SITE}/`))?.ok(), WAIT);
    await page.goto(`${start}/${SITE}/start`);
    const follow = async (name: string) => {
      const links = () => page.frames().map((frame) => frame.getByRole("link", { name, exact: true }));
      const counts = () => Promise.all(links().map((link) => link.count().catch(() => 0)));
      await (await waitUntil(name, async () => links()[(await counts()).indexOf(1)], WAIT)).click();
    };
    await follow("theirs");
    await page.getByText("Town Library").waitFor();
    await follow("next");
    await page.waitForURL(`${start}/${SITE}/next`);
    expect(await page.getByText("Town Library").count()).toBe(0);
  },
);
