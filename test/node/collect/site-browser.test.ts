/**
 * Sites remember that they need a browser. With real threads and Chromium.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const collection = "default";

test("a browser is remembered after the curator's choice, and after the retry of a crawl", {
  timeout: 400_000,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const { place } = archive;
  const start = async (fate: Club["fate"]) => {
    const club = Object.assign(new Club(0), { fate });
    return stack.use(await startWebsite((path) => club.page(path.slice(1)))).url;
  };
  const [chosen, listed, added, plain] = [
    await start("scripted"),
    await start("scripted"),
    await start("scripted"),
    await start("alive"),
  ];
  const crawled = () =>
    archive.until("the run", async () => {
      const status = await place.ask("site-state", { collection, address: chosen });
      return (status.nextCrawlMs ?? 0) > Date.now() && status;
    });
  const usesBrowser = async (address: string) =>
    (await place.ask("site-record-list", { collection, address }))[0]?.browser;

  const sites = [
    { address: new URL(chosen).host, frequency: "weekly", networks: "private" },
    { address: listed },
  ] as const;
  await place.ask("site-record-change", { collection, sites: [...sites] });
  expect(await crawled()).toMatchObject({ state: "incomplete", remedies: ["browser", "accept"] });
  await place.ask("site-use-browser", { collection, sites: [chosen] });
  expect(await crawled()).toMatchObject({ state: "fine" });

  const id = await place.ask("crawl-start", { seed: listed, moreSeeds: [added, plain], delayMs: 0 });
  const ended = () => archive.until("the crawl", async () => (await place.ask("crawl-status", { id })).isOver);
  await ended();
  await place.ask("crawl-retry-in-browser", { id });
  expect(await usesBrowser(listed)).toBe(true);
  await ended();
  await place.ask("crawl-to-sites", { id });
  expect(await Promise.all([chosen, added, plain].map(usesBrowser))).toEqual([true, true, undefined]);
});
