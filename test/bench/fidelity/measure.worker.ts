/** Runs in the closed network: observes each site live, crawls it, stops it, and observes it in each replay mode. */
import type { Frame } from "playwright-core";
import { openBrowser } from "../../testkit/clients/browser.ts";
import { crawlSite } from "./crawl-site.ts";
import { startGateway } from "./gateway.ts";
import { type Job, MODES, type Mode, type SiteJob, type Step } from "./job.ts";
import { type Entrance, type Observation, observe } from "./observe.ts";
import { type ReplayServer, startReplayServer } from "./replay-servers.ts";
import { SiteResults } from "./results.ts";
import { SITES } from "./sites/all-sites.ts";
import type { Site } from "./sites/site.ts";

// Playwright would only close the browser, and the remaining steps would lose their earlier results.
process.once("SIGTERM", () => process.exit(1));

const job = JSON.parse(process.argv[2] ?? "") as Job;
await using open = new AsyncDisposableStack();
const gateway = open.use(await startGateway(SITES.flatMap(({ hosts }) => hosts)));
// Every name leads to the gateway, which therefore sees what a replayed page requests from the live web.
const browser = open.use(await openBrowser(["*.example", "*.com", "*.org", "*.net", "*.io"]));
/** Started on first use, and shared by all sites. */
const servers = new Map<Mode, ReplayServer>();

for (const siteJob of job.sites) {
  const site = SITES.find(({ name }) => name === siteJob.name);
  if (site === undefined) continue;
  await useLiveSite(site, siteJob).catch((error: unknown) => fail(site.name, error));
  for (const mode of MODES.filter((one) => siteJob.steps.includes(one))) {
    await record(site, mode, (folder) => replay(site, mode, folder));
  }
}

async function useLiveSite(site: Site, { installed, steps }: SiteJob): Promise<void> {
  if (installed === undefined) return;
  await using running = await site.serve(installed);
  using _routes = gateway.route(running.ports);
  const entrance = { url: site.startUrl, isPage: (frame: Frame) => frame.parentFrame() === null };
  if (steps.includes("live")) await record(site, "live", (folder) => observeAt(site, entrance, folder));
  if (steps.includes("crawl")) await record(site, "crawl", (folder) => crawlSite(site, gateway.ca, folder));
}

async function replay(site: Site, mode: Mode, folder: string): Promise<Observation> {
  const results = new SiteResults(job.folder, site.name);
  const crawl = await results.crawl();
  if (crawl === undefined) throw new Error("there is no crawl to replay");
  const server = servers.get(mode) ?? open.use(await startReplayServer(mode, job));
  servers.set(mode, server);
  await server.add(site.name, await results.warcFiles());
  using _routes = gateway.route(server.ports);
  const url = `${server.origin}/${site.name}/${crawl.timestamp}/${site.startUrl}`;
  return await observeAt(site, { url, isPage: server.isPage }, folder);
}

async function observeAt(site: Site, entrance: Entrance, folder: string): Promise<Observation> {
  gateway.takeUnrouted();
  const seen = await observe(browser, site, entrance, folder);
  // Chromium's own services are not the page's doing.
  const escaped = gateway
    .takeUnrouted()
    .filter((url) => !/^https:\/\/[^/]*\b(?:google|googleapis|gstatic|gvt1)\.com\//.test(url));
  return { ...seen, escaped: [...new Set(escaped)] };
}

/** A step that cannot be measured has no result, and the run goes on. */
async function record(site: Site, step: Step, measure: Parameters<SiteResults["record"]>[1]): Promise<void> {
  const begunMs = performance.now();
  try {
    await new SiteResults(job.folder, site.name).record(step, measure);
    console.log(`${site.name}, ${step}: ${Math.round((performance.now() - begunMs) / 1_000)} s`);
  } catch (error) {
    fail(`${site.name}, ${step}`, error);
  }
}

function fail(what: string, error: unknown): void {
  console.error(`${what}: not measured.`, error);
  process.exitCode = 1;
}
