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
  /** Entries of a sitemap. */
  readonly listed?: readonly string[];
  readonly problem?: Settled["problem"];
  readonly more?: Partial<Settled>;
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
    crawl(host = HOST, most = 5_000) {
      let requests = 0;
      for (let target = frontier.take(host); target !== undefined; target = frontier.take(host)) {
        const { url, depth } = target;
        const { headers = {}, links = [], embedded = [], listed = [], problem, more } = site(url);
        asked.push(url);
        const markup = "content-type" in headers ? undefined : new MarkupMarks();
        frontier.settle({
          ...{ redirect: undefined, payload: undefined, file: undefined, problem },
          ...{ fingerprint: undefined, repeatingLink: undefined, loaded: [], bytes: 1 },
          ...{ target, result: "fetched", status: 200 },
          links: [
            ...links.map((link) => ({ ...seedTarget(link), depth: depth + 1 })),
            ...embedded.map((link) => ({ ...seedTarget(link), depth, level: 1 })),
            ...listed.map((link) => ({ ...seedTarget(link), depth: depth + 1, isListed: true })),
          ],
          ...more,
          marks: marksOf({ url, headers: Object.entries(headers) }, markup),
        });
        requests += 1;
        if (requests === most) break;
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
  ["pages that name another page as canonical", { link: "</about>; rel=canonical" }, 80],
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

test("after a limit, one continuation fetches the queue and then the traps", async () => {
  const [tools, posts] = [urls("/tools?of=#", 90), urls("/posts/#", 5)];
  const links = [...tools.slice(0, 80), ...posts.slice(0, 1), ...tools.slice(80), ...posts.slice(1)];
  await using place = await setUp((url) =>
    url === START ? { links } : tools.includes(url) ? { headers: NOINDEX } : {},
  );
  expect(place.crawl(HOST, 57)).toBe(57);
  place.frontier.end("page-limit", 0);
  expect(place.frontier.report().traps).toMatchObject([{ fetched: 55, skipped: 25 }]);
  place.frontier.retry(1, "cut-short", 0);
  expect([place.crawl(), place.frontier.report().traps]).toEqual([39, []]);
  expect(place.asked.slice(57, 61)).toEqual(posts.slice(1));
});

test("a truncated page of a trap is fetched again, and counted once", async () => {
  const tools = urls("/tools?of=#", 120);
  const cut = tools[49] ?? "";
  const more = { omissions: [{ kind: "truncated", links: 0 }] } as const;
  await using place = await setUp((url) =>
    url === START ? { links: tools } : { headers: NOINDEX, ...(url === cut && { more }) },
  );
  place.crawl(HOST, 51);
  place.frontier.end("byte-limit", 0);
  place.frontier.retry(1, "cut-short", 0);
  place.crawl();
  expect(place.asked.filter((url) => url === cut).length).toBe(2);
  expect(place.frontier.report().traps).toMatchObject([{ fetched: 57, skipped: 63 }]);
});

test.each([
  ["has content", false],
  ["leads to content", true],
])("combinations are no trap while one in 50 %s", async (_name, leads) => {
  const links = Array.from({ length: 120 }, (_, at) =>
    `https://${HOST}/${"x".repeat(at + 1)}/?a=1&b=2`.replace("/?", "/y?"),
  );
  await using place = await setUp((url) => {
    if (url === START) return { headers: { "x-robots-tag": "nofollow" }, links };
    const at = links.indexOf(url);
    if (at < 0 || (at % 40 === 39 && !leads)) return {};
    return { headers: NOINDEX, links: at % 40 === 39 ? urls(`/post-${at}`, 1) : [] };
  });
  place.crawl();
  expect(place.frontier.report().traps).toEqual([]);
});

test.each([
  ["the next", 1],
  ["the next three", 3],
])("a chain of lists that link to %s reaches old posts behind 80 known ones", async (_name, ahead) => {
  const [lists, posts] = [urls("/page/#", 100), urls("/posts/#", 100)];
  await using place = await setUp((url) => {
    if (url === START) return { links: [...posts.slice(0, 80), ...lists.slice(0, 1)] };
    const at = lists.indexOf(url);
    const links = [START, ...posts.slice(at, at + 1), ...lists.slice(Math.max(0, at - 1), at + 1 + ahead)];
    return at < 0 ? {} : { headers: NOINDEX, links };
  });
  expect([place.crawl(), place.frontier.report().traps]).toEqual([201, []]);
});

test("a chain of lists ends if they all name the same posts", async () => {
  const [lists, posts] = [urls("/page/#", 500), urls("/posts/#", 10)];
  await using place = await setUp((url) => {
    if (url === START) return { links: [...posts, ...lists.slice(0, 1)] };
    const at = lists.indexOf(url);
    return at < 0 ? {} : { headers: NOINDEX, links: [...posts, ...lists.slice(at + 1, at + 2)] };
  });
  expect(place.crawl()).toBe(11 + 52);
});

test.each(["before", "after"])("an endless series keeps the entries of a sitemap that is read %s it", async (when) => {
  const days = urls("/calendar?year=2020&month=#", 200);
  const map = `${START}map`;
  await using place = await setUp((url) => {
    if (url === START) return { links: days.slice(0, 2) };
    if (url === map) return { listed: days };
    return { links: url === days[1] ? days : [], more: { fingerprint: "calendar" } };
  });
  place.crawl(HOST, when === "before" ? 3 : undefined);
  expect(place.asked.length).toBeLessThan(150);
  place.frontier.add([seedTarget(map)]);
  place.crawl();
  expect(days.filter((day) => !place.asked.includes(day))).toEqual([]);
});
