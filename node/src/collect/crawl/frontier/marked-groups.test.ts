import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { openForWriting } from "../../../archive/storage/database.ts";
import { MarkupMarks, marksOf } from "../links/page-marks.ts";
import { Frontier } from "./frontier.ts";
import { MIGRATIONS } from "./frontier-schema.ts";
import { type Settled, seedTarget } from "./targets.ts";

const HOST = "example.org";
const START = `https://${HOST}/shop/`;
const NOINDEX = { "x-robots-tag": "noindex" };

interface Answer {
  readonly headers?: Readonly<Record<string, string>>;
  readonly links?: readonly string[];
  readonly embedded?: readonly string[];
  readonly problem?: Settled["problem"];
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
  const asked: string[] = [];
  return {
    frontier,
    asked,
    /** Empties the queue of a host. @returns the number of requests */
    crawl(host = HOST) {
      let requests = 0;
      for (let target = frontier.take(host); target !== undefined; target = frontier.take(host)) {
        const { url, depth } = target;
        const { headers = {}, links = [], embedded = [], problem } = site(url);
        asked.push(url);
        const markup = "content-type" in headers ? undefined : new MarkupMarks();
        frontier.settle({
          ...{ redirect: undefined, payload: undefined, file: undefined, problem },
          ...{ fingerprint: undefined, repeatingLink: undefined, loaded: [], bytes: 1 },
          ...{ target, result: "fetched", status: 200 },
          links: [
            ...links.map((link) => ({ ...seedTarget(link), depth: depth + 1 })),
            ...embedded.map((link) => ({ ...seedTarget(link), depth, level: 1 })),
          ],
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
  ["pages that name another page as canonical", { link: "</about>; rel=canonical" }, 56],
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

test.each(["index.html", "index.php", "default.htm"])("%s is no tool that articles share with junk", async (file) => {
  const posts = urls(`/posts/ferns/${file}`, 1);
  const tags = Array.from({ length: 80 }, (_, at) => `https://${HOST}/tags/${"x".repeat(at + 1)}/${file}`);
  await using place = await setUp((url) =>
    url === START ? { links: [...tags, ...posts] } : posts.includes(url) ? {} : { headers: NOINDEX },
  );
  expect(place.crawl()).toBe(1 + 55 + 1);
});

test("a script is tried although other scripts have made its parameters junk", async () => {
  const marked = { "x-robots-tag": "noindex, nofollow" };
  const [list = "", topics] = [urls("/list", 1)[0], urls("/viewtopic.php?f=1&t=#", 5)];
  const links = [...urls("/posting.php?f=1&t=#", 45), ...urls("/report.php?f=1&t=#", 45), ...topics];
  await using place = await setUp((url) =>
    url === START
      ? { links: [list] }
      : topics.includes(url)
        ? {}
        : { headers: marked, links: url === list ? links : [] },
  );
  place.crawl();
  expect(place.asked).toEqual(expect.arrayContaining(topics));
});

test.each([
  ["are the only copies of pages that the crawl does not get", false, 80],
  ["are copies of captured pages", true, 55],
])("of 80 pages that each name their own canonical address and %s, enough are fetched", async (_name, has, fetched) => {
  const links = [...(has ? urls("/articles/#", 80) : []), ...urls("/item?id=#", 80)];
  await using place = await setUp((url) => {
    const id = new URL(url).searchParams.get("id");
    return url === START ? { links } : id === null ? {} : { headers: { link: `</articles/${id}>; rel=canonical` } };
  });
  place.crawl();
  expect(place.asked.filter((url) => url.includes("/item")).length).toBe(fetched);
});

test("a frame is fetched although a link to it belongs to a trap", async () => {
  const [players, first, last] = [urls("/players/#", 80), `${START}first`, `${START}last`];
  const [queued = "", skipped = ""] = players.slice(70);
  const pages: Record<string, Answer> = {
    [START]: { links: [first, ...players, last] },
    [first]: { embedded: [queued] },
    [last]: { embedded: [skipped] },
  };
  await using place = await setUp((url) => pages[url] ?? { headers: NOINDEX });
  place.crawl();
  expect(place.asked).toEqual(expect.arrayContaining([queued, skipped]));
});

test("a seed that is added later is fetched although a trap has skipped it", async () => {
  const tags = urls("/tags/#", 80);
  await using place = await setUp((url) => (url === START ? { links: tags } : { headers: NOINDEX }));
  place.crawl();
  place.frontier.add(tags.slice(70, 71).map(seedTarget));
  expect(place.crawl()).toBe(1);
});

test.each([
  ["failures", "error"],
  ["browser", "needs-scripts"],
] as const)("a retry of %s requests its pages although their group is a trap", async (retry, kind) => {
  const tags = urls("/tags/#", 80);
  await using place = await setUp((url) =>
    url === START ? { links: tags } : { headers: NOINDEX, ...(tags.indexOf(url) < 10 && { problem: { kind } }) },
  );
  place.crawl();
  place.frontier.end("finished", 0);
  place.frontier.retry(1, retry, 0);
  expect(place.crawl()).toBe(10);
});

test("a sample that returns to the queue without a request stays a sample", async () => {
  const tags = urls("/tags/#", 80);
  await using place = await setUp((url) => (url === START ? { links: tags } : { headers: NOINDEX }));
  const take = place.frontier.take.bind(place.frontier);
  place.frontier.take = (host) => {
    const interrupted = take(host);
    if (interrupted !== undefined) place.frontier.requeue(interrupted, 0);
    return take(host);
  };
  expect(place.crawl()).toBe(1 + 55);
});
