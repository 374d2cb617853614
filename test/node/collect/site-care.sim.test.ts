/** The archive crawls the sites of its list, and a curator responds to what it finds. */
import { readdir } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";

const SYSTEM = { tags: "system" };
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let hosts = 0;
beforeAll(async () => {
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
});
afterAll(() => cleanUp.disposeAsync());

async function run(typed: string): Promise<string> {
  const { stdout, stderr } = await runCommandInProcess(...typed.split(" "), "--data", archive.place.dataDir);
  return stdout || stderr;
}
const add = (url: string, options = "") =>
  run(`site save ${url} --frequency weekly --private-networks true ${options}`.trim());
const stateOf = (address: string, collection = "default") => archive.place.ask("site-state", { collection, address });
const crawled = (url: string, collection = "default") =>
  archive.until(`the run of ${url}`, async () => {
    const status = await stateOf(url, collection);
    return (status.nextCrawlMs ?? Number.POSITIVE_INFINITY) > Date.now() && status;
  });
async function crawlNow(url: string) {
  expect(await run(`site crawl ${url}`)).toContain("crawl requested");
  return crawled(url);
}

async function startHost(pages: Parameters<typeof startWebsite>[0]) {
  hosts += 1;
  return cleanUp.use(await startWebsite(pages, `127.0.8.${hosts}`));
}
async function startClub() {
  const club = new Club(hosts);
  return { club, ...(await startHost((path) => club.page(path.slice(1)))) };
}
/** A site of 26 pages, which takes half a minute. */
const startLarge = (title = () => "Parish") =>
  startHost((path) => {
    const links = "abcdefghijklmnopqrstuvwxy".split("").map((page) => `<a href="/${page}${title()}">${page}</a>`);
    return path.includes(".") ? undefined : `<title>${title()}</title><p>${path}</p>${links.join("")}`;
  });

test("a prefix is crawled with its own settings, and again without storing it twice", async () => {
  const { url, asked } = await startHost({
    "/club/": '<title>Club</title><a href="a">a</a><a href="secret">b</a><a href="/club2/">c</a><a href="/">d</a>',
    "/club/a": "<p>Minutes</p>",
  });
  await add(`${url}/club/`, "--exclude secret");
  expect(await crawled(`${url}/club/`)).toMatchObject({ state: "fine", lastRun: { pages: 2 } });
  expect(asked.filter((path) => !path.includes("."))).toEqual(["/club/", "/club/a"]);
  await crawlNow(`${url}/club/`);
  const lines = await archive.api.cdx(`${url}/club/a`);
  expect(lines.map((line) => line.includes("warc/revisit"))).toEqual([false, true]);
  expect(await archive.place.ask("crawl-list", {})).toEqual([]);
  await world.pass("3s");
  expect(await readdir(dataFiles(archive.place.dataDir).crawls)).toEqual([".browsers"]);
});

test("a site that has moved is captured at its new address only after the curator follows it", SYSTEM, async () => {
  const [old, next] = [new Club(0), new Club(0)];
  const { url, asked } = await startHost((path) =>
    ({ "/old/": old, "/new/": next })[path.slice(0, 5)]?.page(path.slice(5)),
  );
  await add(`${url}/old/`, "--title Singers");
  await crawled(`${url}/old/`);
  expect(await run(`site follow ${url}/old/`)).toContain("found no new address");
  old.fate = { movedTo: `${url}/new/` };
  expect(await crawlNow(`${url}/old/`)).toMatchObject({ state: "moved", needsPerson: false });
  await crawlNow(`${url}/old/`);
  expect(await run(`site state ${url}/old/`)).toContain(
    `moved, needs a person\nThe start page redirects to ${url}/new/`,
  );
  expect(asked).not.toContain("/new/history");

  await run(`site follow ${url}/old/`);
  expect(await crawled(`${url}/new/`)).toMatchObject({ state: "fine" });
  expect(await run(`site show ${url}/new/`)).toMatch(/Singers.*weekly/s);
  expect(await run(`site show ${url}/old/`)).toMatch(/continuesAt.*\/new\//);
  expect(await archive.shows("default", `${url}/new/history`)).toBe(true);
  expect(await stateOf(`${url}/old/`)).not.toHaveProperty("nextCrawlMs");
});

test("a site that is followed to another host loses its private networks", SYSTEM, async () => {
  const [old, next] = [await startClub(), await startClub()];
  old.club.fate = { movedTo: `${next.url}/` };
  await add(old.url);
  expect(await crawled(old.url)).toMatchObject({ state: "moved" });
  await run(`site follow ${old.url}`);
  expect((await crawled(next.url)).evidence).toContain("private network");
  expect(next.asked).toEqual([]);
  await add(next.url);
  expect(await crawlNow(next.url)).toMatchObject({ state: "fine" });
});

test("each way of failing has its evidence", SYSTEM, async () => {
  const redirect =
    (location: string): SiteHandler =>
    (_request, response) =>
      void response.writeHead(302, { location }).end();
  const cases = [
    [{ "/robots.txt": "User-agent: *\nDisallow: /" }, "robots.txt, its rules for crawls, excludes the start page"],
    [{ "/": redirect("/a"), "/a": redirect("/") }, "lead to no page"],
    [{ "/": '<title>Log in</title><input type="password">' }, "asks for a login"],
    [{ "/": "<title>Just a moment</title><p>Checking your browser</p>" }, "bot check"],
    [{ "/": '<div id="app"></div><script>start()</script>' }, "unless a browser"],
    [{ "/": '<p>Photos</p><img src="a.png"><img src="b.png">' }, "2 of 2 styles"],
    [{}, "error 404"],
  ] as const;
  const urls = await Promise.all(cases.map(async ([pages]) => (await startHost(pages)).url));
  const large = await startLarge();
  await add([...urls, large.url].join(" "), "--max-pages 2");
  for (const [at, url] of urls.entries()) expect((await crawled(url)).evidence).toContain(cases[at]?.[1]);
  expect((await crawled(large.url)).evidence).toContain("a limit of the site after 2 pages");
});

test("a run continues after a restart, and ends when its site is stopped", SYSTEM, async () => {
  const { url, asked } = await startLarge();
  await add(url);
  await world.pass("8s");
  expect(asked.length).toBeLessThanOrEqual(9);
  expect((await (await archive.user()).get("/manage")).text).toContain("1 site is being crawled");
  await archive.restart();
  await world.pass("15s");
  expect(await crawled(url)).toMatchObject({ state: "fine", lastRun: { pages: 26 } });
  expect(asked.filter((path) => path === "/")).toHaveLength(1);

  await run(`site crawl ${url}`);
  await world.pass("5s");
  await run(`site stop ${url}`);
  await world.pass("1s");
  const requests = asked.length;
  await world.pass("10s");
  expect(asked).toHaveLength(requests);
  expect(await archive.api.cdx(`${url}/`)).toHaveLength(2);
});

test(
  "the card of a site ignores a takeover before the run has ended, until the curator accepts it",
  SYSTEM,
  async () => {
    let title = "Parish";
    const { url } = await startLarge(() => title);
    const cards = async () => (await archive.api.get("/api/v1/collections/default/sites")).text;
    await add(url, "--max-pages 12");
    await crawled(url);
    title = "Roulette";
    await run(`site crawl ${url}`);
    await world.pass("5s");
    await run(`site stop ${url}`);
    await world.pass("30s");
    expect(await archive.api.cdx(`${url}/`)).toHaveLength(2);
    expect(await cards()).not.toContain("Roulette");
    expect(await crawlNow(url)).toMatchObject({ state: "replaced" });
    await run(`site accept ${url}`);
    await archive.until("the new title", async () => (await cards()).includes("Roulette"));
  },
);

test("other content gets no card through a redirect, or through the removal of its site", SYSTEM, async () => {
  await archive.place.ask("collection-add", { name: "cards", access: "Public" });
  const [club, taken] = [new Club(99), await startClub()];
  const offer = "<title>Cheap hosting</title><p>Order webspace and mailboxes today.</p>";
  const shop = await startHost((path) => (path.startsWith("/club/") ? club.page(path.slice(6)) : { "/": offer }[path]));
  const sold = { club, url: `${shop.url}/club/` };
  const inCards = (typed: string) => run(`site ${typed} --collection cards`);
  const titles = async () => {
    await world.pass("30s");
    const { sites } = await archive.place.ask("site-list", { collection: "cards", offset: 0, limit: 10 });
    return sites.map(({ title }) => title).sort();
  };
  await add(`${sold.url} ${taken.url}`, "--collection cards");
  const clubs = await titles();
  expect(clubs).toHaveLength(2);
  sold.club.fate = { movedTo: `${shop.url}/` };
  taken.club.fate = "casino";
  await inCards(`crawl ${sold.url} ${taken.url}`);
  expect(await titles()).toEqual(clubs);
  expect(await archive.shows("cards", `${shop.url}/`)).toBe(true);
  expect(await inCards(`remove ${taken.url}`)).toContain("1 of 1 removed");
  expect(await titles()).toEqual(clubs);
  expect((await inCards("dublin-core")).match(/<record>/g)).toHaveLength(1);

  await inCards(`save ${taken.url}`);
  await inCards(`accept ${sold.url} ${taken.url}`);
  expect(await titles()).toEqual([sold.club.title, "Best online casino bonus", "Cheap hosting"].sort());
  await inCards(`stop ${sold.url}`);
});

test("a site that was crawled once gets the frequency of a site that moves there", SYSTEM, async () => {
  const [old, next] = [new Club(0), new Club(0)];
  const { url } = await startHost((path) => ({ "/old/": old, "/new/": next })[path.slice(0, 5)]?.page(path.slice(5)));
  old.fate = { movedTo: `${url}/new/` };
  await run(`site save ${url}/new/ --frequency once --private-networks true`);
  await add(`${url}/old/`);
  for (const path of ["/new/", "/old/"]) await crawled(url + path);
  await run(`site follow ${url}/old/`);
  expect(await stateOf(`${url}/new/`)).toHaveProperty("nextCrawlMs");
});

test("sites wait for the quota of their collection, without holding up others", SYSTEM, async () => {
  const [first, second, other] = [await startClub(), await startClub(), await startClub()];
  await archive.place.ask("collection-add", { name: "small", access: "Public", quota: 1_000 });
  await add(first.url, "--collection small");
  await world.pass("10s");
  await add(second.url, "--collection small");
  await add(other.url);
  await crawled(other.url);
  expect(second.asked).toEqual([]);
  expect(JSON.stringify(await archive.place.ask("status", {}))).toContain("sites are waiting");
  await archive.saveCollection("small", { quota: "1Mi" });
  for (const { url } of [first, second]) expect(await crawled(url, "small")).toMatchObject({ state: "fine" });

  await run("collection remove small --trash --yes");
  expect(await archive.collections()).not.toContain("small");
  await world.skip("8d");
  await crawled(other.url);
  expect([second.club.visits, other.club.visits]).toEqual([1, 2]);
});

test("only an administrator lets a site reach a private network", SYSTEM, async () => {
  const { url, asked } = await startClub();
  const token = await archive.place.ask("token-create", { name: "ada", role: "contributor", days: 1 });
  const asContributor = async (action: string) => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const path = `${archive.node.webUrl}/api/v1/collections/default/site-records/${action}`;
    return (await fetch(path, { method: "POST", headers, body: JSON.stringify({ sites: [url] }) })).status;
  };
  expect(await asContributor("crawl")).toBe(404);
  await run(`site save ${url}`);
  expect(await asContributor("crawl")).toBe(200);
  expect((await crawled(url)).evidence).toContain("private network");
  await run(`site save ${url} --private-networks true`);
  expect([await asContributor("crawl"), await asContributor("stop")]).toEqual([403, 200]);
  expect(asked).toEqual([]);
});

test("seeds become sites without being crawled twice, and their first run notices a takeover", SYSTEM, async () => {
  const all = [await startClub(), await startClub(), await startClub()] as const;
  const [sound, broken, sold] = all;
  broken.club.fate = "unstyled";
  sold.club.fate = { movedTo: `${sound.url}/history?from=` };
  const seeds = { seed: sound.url, moreSeeds: [broken.url, sold.url] };
  const id = await archive.place.ask("crawl-start", {
    ...seeds,
    scope: "Host",
    schedule: "0 3 * * 0",
    exclude: ["lost"],
  });
  await archive.place.ask("crawl-repeat", { id });
  await archive.until("the crawl", async () => (await archive.place.ask("crawl-status", { id })).isOver);
  const headers = { authorization: `Bearer ${archive.node.token}` };
  const csv = await (await fetch(`${archive.node.webUrl}/crawls/seeds.csv?id=${id}`, { headers })).text();
  const marks = csv.split("\n").map((line) => /resource-error|other-host/.exec(line)?.[0]);
  expect(marks.slice(1, 4)).toEqual([undefined, "resource-error", "other-host"]);

  expect((await run(`site from-crawl ${id}`)).trim().split("\n")).toEqual(all.map(({ url }) => new URL(url).host));
  await world.pass("10s");
  expect(all.map(({ club }) => club.visits)).toEqual([1, 1, 1]);
  sound.club.fate = "casino";
  await world.skip("7d");
  const states = await Promise.all(all.map(async ({ url }) => (await crawled(url)).state));
  expect(states).toEqual(["replaced", "incomplete", "moved"]);
  expect(all.map(({ club }) => club.visits)).toEqual([2, 2, 2]);
});
