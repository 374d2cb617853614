/**
 * The WACZ file of a site has what its frames and scripts load, counts what it may lack, and reads little else.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { unpackedPackage } from "../../testkit/clients/exported-package.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { ODD_CAPTURES, ODD_RECORDS } from "../../testkit/samples/odd-captures.ts";
import { exchangeRecords, gzipEach, warcRecord } from "../../testkit/samples/warc-builder.ts";

const kept = new AsyncDisposableStack();
let node: Awaited<ReturnType<typeof startArchiveNode>>;
let archive: NodeArchive;
let collections = 0;
beforeAll(async () => {
  node = kept.use(await startArchiveNode({ web: true }));
  archive = kept.use(new NodeArchive(node));
});
afterAll(() => kept.disposeAsync());

const run = (...args: string[]) => runCommandInProcess(...args, "--data", node.dataDir);

async function collectionOf(...files: readonly Buffer[]): Promise<string> {
  const name = `c${collections++}`;
  await run("collection", "add", name);
  for (const file of files) await archive.upload(file, name);
  return name;
}

const packageOf = async (collection: string, site = "club.example") =>
  unpackedPackage(await fetch(`${node.webUrl}/api/v1/collections/${collection}/wacz?site=${site}`));

const TYPES: Record<string, string> = {
  js: "text/javascript",
  css: "text/css",
  woff2: "font/woff2",
  mp4: "video/mp4",
  png: "image/png",
};
const urlOf = (name: string) => `https://${name.replace("/", ".example/")}`;

/** @param name - `cdn/a.js` is `https://cdn.example/a.js` */
function got(name: string, { from = "", as = "", body = "<script></script>" as string | Buffer, language = "" } = {}) {
  const headers = { "Content-Type": TYPES[name.split(".")[1] ?? ""] ?? "text/html" };
  const request = {
    ...(from && { Referer: urlOf(from) }),
    ...(as && { "Sec-Fetch-Dest": as }),
    ...(language && { "Accept-Language": language }),
  };
  return exchangeRecords({ uri: urlOf(name), headers, body }, request);
}

const HOME = got("club/", { body: '<script src="//cdn.example/named.js"></script>' });
const FRAME = got("player/7", { from: "club/", as: "iframe" });
const LIST = warcRecord({ type: "resource", uri: "urn:pageinfo:https://club.example/", block: '{"urls":{}}' });

interface Case {
  readonly name: string;
  readonly files: readonly (readonly (readonly Buffer[])[])[];
  readonly hidden?: readonly string[];
  /** Besides the home page. */
  readonly has: readonly string[];
  readonly unassigned?: number;
}

test.each<Case>([
  {
    name: "frames within frames, and what they request before and after themselves",
    files: [
      [
        got("films/a.mp4", { from: "inner/" }),
        got("inner/1", { from: "player/7", as: "iframe" }),
        HOME,
        FRAME,
        got("films/b.mp4", { from: "player/" }),
      ],
    ],
    has: ["films/a.mp4", "films/b.mp4", "inner/1", "player/7"],
  },
  {
    name: "what a frame in another file requests",
    files: [
      [got("club/", { body: '<iframe src="//player.example/7">' })],
      [FRAME, got("films/a.mp4", { from: "player/" })],
    ],
    has: ["films/a.mp4", "player/7"],
  },
  {
    name: "what a script requests",
    files: [[got("cdn/b.js", { from: "cdn/a.js" }), got("cdn/a.js", { from: "club/" }), HOME]],
    has: ["cdn/a.js", "cdn/b.js"],
  },
  {
    name: "not the film of the same player in another site",
    files: [
      [
        HOME,
        FRAME,
        got("other/"),
        got("player/8", { from: "other/", as: "iframe" }),
        got("films/a.mp4", { from: "player/" }),
      ],
    ],
    has: ["player/7"],
    unassigned: 1,
  },
  {
    name: "nothing that a hidden frame requests",
    files: [
      [
        HOME,
        FRAME,
        got("player/8", { from: "club/", as: "iframe" }),
        got("films/a.mp4", { from: "player/" }),
        got("films/b.mp4", { from: "player/8" }),
      ],
    ],
    hidden: ["player/8"],
    has: ["player/7"],
  },
  {
    name: "no page that may be a link",
    files: [[HOME, got("other/crawled", { from: "club/" }), got("other/browsed", { from: "club/", language: "en" })]],
    has: [],
    unassigned: 1,
  },
  {
    name: "without a Referer, the scripts, styles and fonts of its hosts",
    files: [
      [
        got("cdn/a.js"),
        HOME,
        ...["cdn/a.css", "cdn/a.woff2", "cdn/a.png", "other/a.js", "other/page"].map((name) => got(name)),
      ],
    ],
    has: ["cdn/a.css", "cdn/a.js", "cdn/a.woff2"],
    unassigned: 2,
  },
  {
    name: "nothing hidden, and nothing with the Referer of another site",
    files: [[HOME, got("cdn/a.js"), got("cdn/a.png"), got("cdn/b.js", { from: "other/" })]],
    hidden: ["cdn/a.js", "cdn/a.png"],
    has: [],
  },
  { name: "no guesses for a page with a list", files: [[HOME, [LIST], got("cdn/a.js"), got("cdn/a.png")]], has: [] },
  {
    name: "no guesses for a page without scripts",
    files: [[got("club/", { body: '<img src="//cdn.example/b.png">' }), got("cdn/a.js"), got("cdn/a.png")]],
    has: [],
  },
])("a package has $name", async ({ files, hidden = [], has, unassigned }) => {
  const collection = await collectionOf(...files.map((exchanges) => gzipEach(exchanges.flat())));
  for (const name of hidden) await run("withdraw-page", urlOf(name), "--collection", collection, "--reason", "test");
  const { lines, description } = await packageOf(collection);
  expect(lines.map(({ url }) => url).sort()).toEqual(["club/", ...has].map(urlOf).sort());
  expect([description["unassignedResources"], description["complete"]]).toEqual([unassigned, unassigned === undefined]);
});

test("an archive shows from a site's package what the first one showed", async () => {
  const collection = await collectionOf(gzipEach(ODD_RECORDS));
  const { bytes, description } = await packageOf(collection, "odd.example");
  expect(description).toMatchObject({ complete: true });
  const copy = await collectionOf();
  await archive.uploadWacz(bytes, copy);
  for (const { name, url, status = 200 } of ODD_CAPTURES) {
    for (const from of [collection, copy]) {
      const shown = await fetch(`${node.webUrl}/${from}/20240501100000id_/${url}`);
      expect(await shown.text(), `${name} in ${from}`).toContain(status === 200 ? `right ${name}` : "right named");
    }
  }
  const whole = await unpackedPackage(await fetch(`${node.webUrl}/api/v1/collections/${collection}/wacz`));
  const unplayableCaptures = ODD_CAPTURES.filter(({ inCollection }) => inCollection === "counted").length;
  expect(whole.description).toMatchObject({ complete: false, unplayableCaptures });
});

test.each([
  ["compressed, with requests after their responses", (exchanges: Buffer[][]) => gzipEach(exchanges.flat())],
  [
    "uncompressed, with requests first",
    (exchanges: Buffer[][]) => Buffer.concat(exchanges.flatMap((one) => one.toReversed())),
  ],
  ["without requests", (exchanges: Buffer[][]) => gzipEach(exchanges.flatMap((one) => one.slice(0, 1)))],
])("a package reads at most five times its size from a file of three sites, %s", async (_name, fileOf) => {
  const exchanges = Array.from({ length: 300 }, (_, at) => {
    const page = `${["club", "choir", "town"][at % 3]}/${at}`;
    const body = `<script></script><img src="${at}.png">`.padEnd(100) + randomBytes(2_000).toString("hex");
    return [got(page, { body }), got(`${page}.png`, { from: page, body: randomBytes(8_000) })];
  });
  const collection = await collectionOf(fileOf(exchanges.flat()));
  for (const hash of await archive.hashes(collection)) await archive.searchable(hash, collection);
  const readBytes = async () => Number(/rchar: (\d+)/.exec(await readFile(`/proc/${node.pid}/io`, "utf8"))?.[1]);
  const ratio = async () => {
    const before = await readBytes();
    const { bytes, lines } = await packageOf(collection);
    expect(lines).toHaveLength(200);
    return ((await readBytes()) - before) / bytes.length;
  };
  // The process also loads modules, and has work in the background.
  expect(Math.min(await ratio(), await ratio(), await ratio())).toBeLessThanOrEqual(5);
});
