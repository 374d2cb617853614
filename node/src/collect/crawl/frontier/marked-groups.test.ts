import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { openForWriting } from "../../../archive/storage/database.ts";
import { MarkupMarks, marksOf } from "../links/page-marks.ts";
import { Frontier } from "./frontier.ts";
import { MIGRATIONS } from "./frontier-schema.ts";
import { seedTarget } from "./targets.ts";

const HOST = "example.org";
const START = `https://${HOST}/shop/`;
const NOINDEX = { "x-robots-tag": "noindex" };

interface Answer {
  readonly headers?: Readonly<Record<string, string>>;
  readonly links?: readonly string[];
}

const urls = (pattern: string, length: number) =>
  Array.from({ length }, (_, at) => new URL(pattern.replace("#", String(at)), START).href);

/** @param prepare - writes the database before it is opened */
async function setUp(site: (url: string) => Answer, prepare?: (file: string) => void) {
  const folder = await tempDir("marked-groups");
  const file = join(folder.path, "frontier.db");
  prepare?.(file);
  const frontier = new Frontier(file);
  if (prepare === undefined) frontier.begin("{}", 0, [seedTarget(START)]);
  return {
    frontier,
    /** Empties the queue of a host. @returns the number of requests */
    crawl(host = HOST) {
      let requests = 0;
      for (let target = frontier.take(host); target !== undefined; target = frontier.take(host)) {
        const { url, depth } = target;
        const { headers = {}, links = [] } = site(url);
        const markup = "content-type" in headers ? undefined : new MarkupMarks();
        frontier.settle({
          ...{ redirect: undefined, payload: undefined, file: undefined, problem: undefined },
          ...{ fingerprint: undefined, repeatingLink: undefined, loaded: [], bytes: 1 },
          ...{ target, result: "fetched", status: 200 },
          links: links.map((link) => ({ ...seedTarget(link), depth: depth + 1 })),
          marks: marksOf({ url, headers: Object.entries(headers) }, () => true, markup),
        });
        requests += 1;
      }
      return requests;
    },
    async [Symbol.asyncDispose]() {
      frontier.close();
      await folder.remove();
    },
  };
}

const PDF = { "content-type": "application/pdf" };

test.each([
  ["documents with noindex", { ...PDF, ...NOINDEX }, 80],
  ["documents that name a page as canonical", { ...PDF, link: "</about>; rel=canonical" }, 80],
  ["pages that name the start page as canonical", { link: `<${START}>; rel=canonical` }, 80],
  ["pages that name another page as canonical", { link: "</about>; rel=canonical" }, 55],
  ["sources of pages with noindex", { "content-type": "text/plain", ...NOINDEX }, 55],
])("of 80 %s, enough are fetched", async (_name, headers, fetched) => {
  await using place = await setUp((url) => (url === START ? { links: urls("item-#", 80) } : { headers }));
  expect(place.crawl()).toBe(1 + fetched);
});

test("continuing once fetches all skipped links, also those that then fall into a narrower group", async () => {
  const marked = { "x-robots-tag": "noindex, nofollow" };
  const links = [...urls("/a?x=#&y=1", 30), ...urls("/b?v=#&y=1", 30), ...urls("/c?w=#&y=1", 200)];
  await using place = await setUp((url) =>
    url === START ? { links: urls("/tools", 1) } : { headers: marked, links: url.endsWith("/tools") ? links : [] },
  );
  const first = place.crawl();
  expect(first).toBeLessThan(70);
  place.frontier.end("finished", 0);
  place.frontier.retry(1, "cut-short", 0);
  expect([first + place.crawl(), place.frontier.report().traps]).toEqual([2 + links.length, []]);
});

test("content on another host returns skipped links to the queue, and their host is named", async () => {
  const [lists, post] = [urls("/lists/#", 80), `https://blog.${HOST}/post`];
  await using place = await setUp((url) =>
    url === START ? { links: lists } : url === post ? {} : { headers: NOINDEX, links: [post] },
  );
  expect([place.crawl(), place.crawl(`blog.${HOST}`)]).toEqual([56, 1]);
  expect([place.frontier.takeReturnedHosts(), place.frontier.takeReturnedHosts()]).toEqual([[HOST], []]);
  expect(place.crawl()).toBe(25);
});

test("a run of a version that did not note the entries of sitemaps keeps all its queued pages", async () => {
  const interrupted = (file: string) => {
    using database = openForWriting(file, MIGRATIONS.slice(0, 12));
    database.exec("INSERT INTO run (id, definition, begun_ms, state) VALUES (1, '{}', 0, 'running')");
    const add = database.prepare("INSERT INTO urls (key, host, depth, level, state) VALUES (?, ?, 1, 0, ?)");
    add.run(START, HOST, "running");
    for (const url of urls("/tags/#", 60)) add.run(url, HOST, "waiting");
  };
  await using place = await setUp((url) => (url === START ? {} : { headers: NOINDEX }), interrupted);
  expect(place.crawl()).toBe(61);
});
