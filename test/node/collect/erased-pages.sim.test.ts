/** Crawls of an archive that has erased a page. The judge is the site's own list of requests. */
import { expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const collection = "default";
const links = (...paths: readonly string[]) => paths.map((path) => `<a href="${path}">${path}</a>`).join(" ");
const text = (path: string) => `<title>${path}</title><p>The results of the season, as told at ${path}.</p>`;
const redirect =
  (location: string): SiteHandler =>
  (_request, response) =>
    void response.writeHead(302, { location }).end();

test("a listed site is crawled without its erased pages and stays fine, until the erasure is lifted", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const pages = {
    "/": `${text("/")}${links("/ann", "/ann?fbclid=1", "/old", "/eve/cv", "/evening", "/bob")}<iframe src="/eve/map"></iframe>`,
    "/old": redirect("/ann"),
    "/robots.txt": redirect("/ann"),
    ...Object.fromEntries(["/ann", "/eve/cv", "/eve/map", "/evening", "/bob"].map((path) => [path, text(path)])),
  };
  const site = stack.use(await startWebsite(pages));
  const address = `${site.url}/`;
  const state = () => owner.place.ask("site-state", { collection, address });
  const crawl = async () => {
    site.asked.length = 0;
    await owner.place.ask("site-crawl", { collection, sites: [address] });
    await world.pass("30s");
    return [...new Set(site.asked.filter((path) => /ann|eve|bob/.test(path)))].sort();
  };
  await owner.place.ask("site-record-change", { collection, sites: [{ address, networks: "private" }] });
  await crawl();
  const ann = await erase(owner, `${site.url}/ann`);
  await erase(owner, `${site.url}/eve/*`);
  await erase(owner, `${site.url}/bob`, { to: "2026" });
  await untilErasure(owner, ann, "complete");
  expect(await crawl()).toEqual(["/bob", "/evening"]);
  expect(await state()).toMatchObject({ state: "fine", lastRun: { failedPages: 0, missingResources: 0 } });

  await owner.place.ask("withdrawn-page-restore", { collection, id: ann.id });
  await owner.place.ask("withdraw-page", { collection, address: `${site.url}/ann`, reason: "only hidden" });
  expect(await crawl()).toContain("/ann");

  const eve = { collection, address: `${site.url}/eve/*`, reason: "asked", skipInCrawls: true };
  await owner.place.ask("withdraw-page", eve);
  expect((await crawl()).filter((path) => !path.startsWith("/ann"))).toEqual(["/bob"]);

  await erase(owner, address);
  expect(await crawl()).toEqual([]);
  expect(await state()).toMatchObject({ state: "incomplete", cause: "taken-down" });
});

test("a running crawl skips a page from its erasure on, and reports say why", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const home = text("/") + links("/1", "/2", "/3", "/4", "/ann", "/5");
  const site = stack.use(await startWebsite((path) => (path === "/" ? home : text(path))));
  const seed = `${site.url}/`;
  const ann = `${site.url}/ann`;
  const id = await owner.place.ask("crawl-start", { seed, collection, scope: "Host", delayMs: 2_000 });
  await owner.until("the crawl", async () => site.asked.includes("/1"));
  await erase(owner, ann);
  const ofPage = await owner.place.ask("crawl-start", { seed: ann, collection, scope: "Page" });
  await world.pass("40s");
  expect([site.asked.includes("/ann"), site.asked.includes("/5")]).toEqual([false, true]);
  const crawls = await owner.place.ask("crawl-list", {});
  const problems = [
    { kind: "pattern", examples: [{ url: ann, detail: "the page was taken down, so crawls skip it" }] },
  ];
  for (const one of [id, ofPage])
    expect(crawls.find((crawl) => crawl.id === one)).toMatchObject({
      state: "finished",
      failed: 0,
      report: { problems },
    });
});

test("the fetch of a page's missing resources leaves out an erased one, also at the end of a redirect", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const site = stack.use(await startWebsite({ "/old": redirect("/ann"), "/ann": "Ann", "/bob": "Bob" }));
  const url = `${site.url}/`;
  await owner.api.upload(gzipEach([pageRecord(url, '<img src="/ann?fbclid=1"><img src="/old"><img src="/bob">')]));
  await erase(owner, `${site.url}/ann`);
  await owner.place.ask("check-fetch", { collection, url, timestamp: "20260102030405", isPrivate: true });
  await world.pass("10s");
  expect(site.asked.filter((path) => path !== "/robots.txt").sort()).toEqual(["/bob", "/old"]);
});
