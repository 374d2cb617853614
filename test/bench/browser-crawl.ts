/**
 * Bench `browser-crawl`: the processor time of a crawl with a browser, in all its processes, compared with that of
 * Chromium loading the same pages in one tab. Both include the start of the browser. The crawl tries no controls.
 */
import { setTimeout as pause } from "node:timers/promises";
import { openBrowser } from "../testkit/clients/browser.ts";
import type { Website } from "../testkit/servers/website.ts";
import { byNode } from "./crawl.ts";
import { articleSite, bareSite, pagePaths } from "./generated-sites.ts";
import { descendantsProcessorMs } from "./processes.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_CRAWL_BROWSER_PAGES"] ?? 60);
const CHOSEN = process.env["BENCH_CRAWL_SITES"]?.split(",");
const SITES = {
  articles: () => articleSite(PAGES),
  scrolled: () => articleSite(PAGES, true),
  bare: () => bareSite(PAGES, 1),
};
/** After the event `load`, a page still gets its data and is drawn. */
const DRAWING_MS = 500;

export async function run(): Promise<void> {
  const rows: (string | number)[][] = [];
  for (const [name, start] of Object.entries(SITES)) {
    if (CHOSEN?.includes(name) === false) continue;
    await using site = await start();
    const beforeMs = await byChromium(site);
    const { cpuMs, nodeMs, wallMs } = await byNode(site, true);
    // Processor time rises with the load of the machine, which may change meanwhile.
    const aloneMs = (beforeMs + (await byChromium(site))) / 2;
    const perPage = [aloneMs, cpuMs, nodeMs].map((ms) => Math.round(ms / PAGES));
    rows.push([name, PAGES, ...perPage, cpuMs / aloneMs, (PAGES / wallMs) * 60_000]);
  }
  console.log(
    table(["site", "pages", "Chromium, ms/page", "crawl, ms/page", "of it the node", "ratio", "pages/min"], rows),
  );
}

/** This process serves the site and drives the browser, and does not count. */
async function byChromium(site: Website): Promise<number> {
  const beforeMs = await descendantsProcessorMs(process.pid);
  await using browser = await openBrowser();
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  for (const path of pagePaths(PAGES)) {
    await page.goto(`${site.url}${path}`);
    await pause(DRAWING_MS);
  }
  return (await descendantsProcessorMs(process.pid)) - beforeMs;
}
