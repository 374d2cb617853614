/**
 * The WACZ file of a site has what its frames and scripts load, counts what it may lack, and reads little else.
 *
 * @module-tag system
 */
import { createHash, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { unpackedPackage } from "../../testkit/clients/exported-package.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { ODD_CAPTURES, ODD_RECORDS } from "../../testkit/samples/odd-captures.ts";
import { exchangeRecords, gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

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
  csv: "text/csv",
};
const urlOf = (name: string) => `https://${name.replace("/", ".example/")}`;

interface Got {
  readonly from?: string;
  readonly as?: string;
  readonly body?: string | Buffer;
  readonly language?: string;
  readonly date?: string;
  /** Further headers of the request. */
  readonly sent?: Readonly<Record<string, string>>;
}

/** @param name - `cdn/a.js` is `https://cdn.example/a.js` */
function got(name: string, { from, as, body = "<script></script>", language, date, sent }: Got = {}) {
  const headers = { "Content-Type": TYPES[name.split(".")[1] ?? ""] ?? "text/html" };
  const request = {
    ...(from && { Referer: urlOf(from) }),
    ...(as && { "Sec-Fetch-Dest": as }),
    ...(language && { "Accept-Language": language }),
    ...sent,
  };
  return exchangeRecords({ uri: urlOf(name), headers, body, ...(date && { date }) }, request);
}

const EARLIER = "2019-03-01T10:00:00Z";

/** A page of an earlier year, and its revisit with a request. */
function revisited(name: string, options: Got): Record<"original" | "revisit", Buffer[]> {
  const [uri, body] = [urlOf(name), options.body ?? name];
  const digest = { "WARC-Payload-Digest": `sha1:${createHash("sha1").update(body).digest("hex")}` };
  const request = got(name, options)[1] ?? Buffer.alloc(0);
  const fields = {
    ...digest,
    "WARC-Record-ID": /WARC-Concurrent-To: (.*)\r/.exec(request.toString())?.[1] ?? "",
    "WARC-Refers-To-Target-URI": uri,
    "WARC-Refers-To-Date": EARLIER,
  };
  const block = (content: string | Buffer) => httpResponse({ headers: { "Content-Type": "text/html" }, body: content });
  const contentType = "application/http; msgtype=response";
  return {
    original: [warcRecord({ uri, date: EARLIER, block: block(body), fields: digest })],
    revisit: [warcRecord({ type: "revisit", uri, contentType, block: block(""), fields }), request],
  };
}

const HOME = got("club/", { body: '<script src="//cdn.example/named.js"></script>' });
const FRAME = got("player/7", { from: "club/", as: "iframe" });
const LIST = warcRecord({ type: "resource", uri: "urn:pageinfo:https://club.example/", block: '{"urls":{}}' });
const OTHER = got("other/members", { as: "document" });
const SECRET = got("club/secret", { as: "document" });
const SECRET_FRAME = got("docs/9", { from: "club/", as: "iframe" });
const FILM = got("films/a.mp4", { from: "club/", as: "video" });
const OLD_FRAME = revisited("player/7", { from: "club/", language: "en" });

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
    unassigned: 3,
  },
  {
    name: "a count of the texts, frames and redirects without a Referer",
    files: [
      [
        HOME,
        got("cdn/a.csv"),
        got("player/7"),
        exchangeRecords({ uri: urlOf("cdn/lib"), status: 302, headers: { Location: "/a.js" } }, {}),
      ],
    ],
    has: [],
    unassigned: 3,
  },
  {
    name: "a count of a revisit that may be a frame",
    files: [[OLD_FRAME.original], [HOME, OLD_FRAME.revisit]],
    has: [],
    unassigned: 1,
  },
  {
    name: "no guess that needed credentials",
    files: [
      [HOME, got("cdn/a.js", { sent: { Cookie: "s=1" } }), got("cdn/b.js", { sent: { Authorization: "Basic x" } })],
    ],
    has: [],
    unassigned: 2,
  },
  {
    name: "no guess near a hidden page",
    files: [[HOME, got("club/secret"), got("cdn/a.js")]],
    hidden: ["club/secret"],
    has: [],
    unassigned: 1,
  },
  {
    name: "not the frame of a hidden page, nor its film",
    files: [[HOME, SECRET, SECRET_FRAME, got("films/a.mp4", { from: "docs/", as: "video" })]],
    hidden: ["club/secret"],
    has: [],
  },
  {
    name: "not the frame of a hidden page before it",
    files: [[SECRET, SECRET_FRAME, HOME]],
    hidden: ["club/secret"],
    has: [],
  },
  {
    name: "not the frame that may be of a hidden page in another tab",
    files: [[SECRET, HOME, SECRET_FRAME]],
    hidden: ["club/secret"],
    has: [],
    unassigned: 1,
  },
  {
    name: "not the film of a hidden page in the file before",
    files: [[SECRET], [FILM, HOME]],
    hidden: ["club/secret"],
    has: [],
    unassigned: 1,
  },
  {
    name: "not the film that may be of a hidden page in another worker's file",
    files: [[got("club/secret", { date: "2026-01-02T03:02:00Z" })], [HOME], [FILM]],
    hidden: ["club/secret"],
    has: [],
    unassigned: 1,
  },
  {
    name: "not what a frame requests at the start of a file, after a hidden page of another site",
    files: [[OTHER], [got("films/a.mp4", { from: "player/", as: "video" }), HOME, FRAME]],
    hidden: ["other/members"],
    has: ["player/7"],
    unassigned: 1,
  },
  {
    name: "its film, although a page of another day or host is hidden",
    files: [[got("club/secret", { date: EARLIER })], [OTHER], [HOME, FILM]],
    hidden: ["club/secret", "other/members"],
    has: ["films/a.mp4"],
  },
  {
    name: "not what its frame requests in the visit of another site",
    files: [[HOME, FRAME, OTHER, got("films/a.mp4", { from: "player/", as: "video" })]],
    has: ["player/7"],
    unassigned: 1,
  },
  {
    name: "not another site's capture of its frame, nor what that requests",
    files: [
      [
        got("club/", { body: '<iframe src="//player.example/7">' }),
        FRAME,
        OTHER,
        got("player/7", { from: "other/", as: "iframe", body: "other" }),
        got("player/a.csv", { from: "player/7", as: "empty" }),
      ],
    ],
    has: ["player/7"],
    unassigned: 1,
  },
  {
    name: "not what its script requests for another origin",
    files: [
      [
        HOME,
        got("cdn/named.js"),
        got("other/a.js", { from: "cdn/named.js", as: "script", sent: { Origin: "https://other.example" } }),
      ],
    ],
    has: ["cdn/named.js"],
  },
  {
    name: "what it requests in the next file, and a count of what it may request there",
    files: [[HOME], [got("films/a.mp4", { from: "club/", as: "video" }), got("cdn/a.js")]],
    has: ["films/a.mp4"],
    unassigned: 1,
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

test.each([
  ["in a file that is compressed as a whole", (script: Buffer[]) => gzipSync(Buffer.concat([...HOME, ...script]))],
  ["that is long, and comes first", (script: Buffer[]) => Buffer.concat([...HOME, ...script].toReversed())],
])("a request %s is not taken for one without a Referer", async (_name, fileOf) => {
  const script = got("cdn/a.js", { from: "other/members", sent: { "X-Long": randomBytes(2_200).toString("hex") } });
  const { lines, description } = await packageOf(await collectionOf(fileOf(script)));
  expect([lines.length, description["unassignedResources"]]).toEqual([1, 1]);
});

test("a package has no script of another site on its host", async () => {
  const file = gzipEach([got("host/ann/"), got("host/bob/list.js")].flat());
  const { lines, description } = await packageOf(await collectionOf(file), "host.example/ann/");
  expect([lines.length, description["unassignedResources"]]).toEqual([1, 1]);
});

test("a package has nothing of the site's next visit after its period", async () => {
  const date = "2026-01-02T03:30:00Z";
  const later = [
    got("club/", { date, as: "document", body: "later" }),
    got("club/frame", { date, from: "club/", as: "iframe" }),
    got("club/a.js", { date }),
  ];
  const collection = await collectionOf(gzipEach([HOME, ...later].flat()));
  expect((await packageOf(collection, "club.example&to=202601020310")).lines).toHaveLength(1);
});

test("pages far apart in a large file each have their film", async () => {
  const between = Array.from({ length: 800 }, (_, at) =>
    warcRecord({ uri: urlOf(`other/${at}`), date: EARLIER, block: httpResponse() }),
  );
  const visits = Array.from({ length: 6 }, (_, at) => [
    got(`club/${at}`),
    between,
    got(`films/${at}.mp4`, { from: `club/${at}` }),
  ]);
  const { lines, description } = await packageOf(await collectionOf(Buffer.concat(visits.flat(2))));
  expect([lines.length, description["complete"]]).toEqual([12, true]);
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
  await expectFewReads(await collectionOf(fileOf(exchanges.flat())), 200);
});

test("a package does not read the originals of other sites' revisits", async () => {
  const pages = Array.from({ length: 100 }, (_, at) => ({
    own: got(`club/${at}`, { body: `<script></script>${randomBytes(2_000).toString("hex")}` }),
    ...revisited(`choir/${at}`, { from: "choir/list", body: `<p>${randomBytes(20_000).toString("hex")}` }),
  }));
  const files = [pages.flatMap(({ original }) => original), pages.flatMap(({ own, revisit }) => [...own, ...revisit])];
  await expectFewReads(await collectionOf(...files.map((records) => gzipEach(records))), 100);
});

async function expectFewReads(collection: string, captures: number): Promise<void> {
  for (const hash of await archive.hashes(collection)) await archive.searchable(hash, collection);
  const readBytes = async () => Number(/rchar: (\d+)/.exec(await readFile(`/proc/${node.pid}/io`, "utf8"))?.[1]);
  const ratio = async () => {
    const before = await readBytes();
    const { bytes, lines } = await packageOf(collection);
    expect(lines).toHaveLength(captures);
    return ((await readBytes()) - before) / bytes.length;
  };
  // The process also loads modules, and has work in the background.
  expect(Math.min(await ratio(), await ratio(), await ratio())).toBeLessThanOrEqual(5);
}
