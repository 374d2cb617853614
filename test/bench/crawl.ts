/**
 * Bench `crawl`: pages per minute and core, and peak memory, of crawls without a browser, with Chromium, and of GNU wget. All fetch generated
 * sites on this machine. Then how long a person waits for the copy of one page. The sites' own processor time does not count.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import type { CrawlConfig } from "../../node/src/contract/settings/crawls.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../node/src/contract/settings/crawls.ts";
import { callRunningNode } from "../../node/src/start/control/control-client.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../testkit/nodes/node-config.ts";
import { type SiteHandler, startWebsite, type Website } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { bareSite } from "./generated-sites.ts";
import { family, processorMs, residentBytes } from "./processes.ts";
import { percentile, table } from "./table.ts";

const PAGES = Number(process.env["BENCH_CRAWL_PAGES"] ?? 1_000);
/** A browser takes seconds for each page. */
const BROWSER_PAGES = Number(process.env["BENCH_CRAWL_BROWSER_PAGES"] ?? 30);
const LONGEST_MS = 30 * 60_000;
const CHECK_INTERVAL_MS = 50;
const SAMPLE_INTERVAL_MS = 200;
const VISITS = 5;
/** Of the page that a person archives: its text, and then each of its images. */
const ANSWER_MS = 300;
const PICTURES = 10;

interface Cost {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly bytes: number;
}

export async function run(): Promise<void> {
  const rows: (string | number)[][] = [];
  const measure = async (name: string, pages: number, scripted: number, crawl: (site: Website) => Promise<Cost>) => {
    await using site = await bareSite(pages, scripted);
    const { wallMs, cpuMs, bytes } = await crawl(site);
    rows.push([name, pages, (pages / wallMs) * 60_000, (pages / cpuMs) * 60_000, bytes / 1e6]);
  };
  await measure("GNU wget", PAGES, 0, byWget);
  await measure("archive-node", PAGES, 0, (site) => byNode(site, false));
  await measure("with Chromium, no page has scripts", BROWSER_PAGES, 0, (site) => byNode(site, true));
  await measure("with Chromium, half of them have", BROWSER_PAGES, 0.5, (site) => byNode(site, true));
  await measure("with Chromium, all have", BROWSER_PAGES, 1, (site) => byNode(site, true));
  console.log(table(["crawler", "pages", "pages/min", "pages/min and core", "peak MB"], rows));
  console.log(`\n${await waitForOnePage()}`);
}

async function byWget(site: Website): Promise<Cost> {
  await using folder = await tempDir("bench-wget");
  const ofEnded = async () =>
    (await processorMs(process.pid, { withChildren: true })) - (await processorMs(process.pid));
  const before = await ofEnded();
  const begunMs = performance.now();
  const child = spawn("wget", ["-q", "-r", "-l", "inf", "--warc-file=crawl", `${site.url}/`], { cwd: folder.path });
  let isOver = false;
  const ended = once(child, "exit").then(() => {
    isOver = true;
    return performance.now() - begunMs;
  });
  const { bytes } = await watched(child, () => isOver);
  return { wallMs: await ended, cpuMs: (await ofEnded()) - before, bytes };
}

/** @returns also the share of the node's own process */
export async function byNode(
  site: Website,
  browser: boolean,
  settings: Partial<CrawlConfig> = {},
): Promise<Cost & { readonly nodeMs: number }> {
  await using folder = await tempDir("bench-crawl");
  const crawl: CrawlConfig = {
    name: "site",
    collection: "default",
    seeds: [`${site.url}/`],
    scope: "Host",
    browser,
    interact: false,
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 4,
    ...settings,
  };
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startArchiveNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  const begunMs = performance.now();
  const { pid } = node;
  const beforeMs = await processorMs(pid);
  const cost = await watched(node, () => node.log().includes('"state":"finished"'));
  return { ...cost, nodeMs: (await processorMs(pid)) - beforeMs, wallMs: performance.now() - begunMs };
}

/** Samples a process and its descendants until the crawl has ended. */
async function watched({ pid = 0 }: Pick<ChildProcess, "pid">, isOver: () => boolean): Promise<Omit<Cost, "wallMs">> {
  let cpuMs = 0;
  let bytes = 0;
  const before = await processorMs(pid).catch(() => 0);
  for (const endMs = performance.now() + LONGEST_MS; !isOver();) {
    if (performance.now() > endMs) throw new Error("the crawl does not end");
    const running = await family(pid);
    // The usage of processes that exit meanwhile is counted with their parent.
    const used = await Promise.all(running.map((one) => processorMs(one, { withChildren: true }).catch(() => 0)));
    const resident = await Promise.all(running.map((one) => residentBytes(one).catch(() => 0)));
    cpuMs = Math.max(cpuMs, sumOf(used));
    // A zombie process has no memory.
    bytes = Math.max(bytes, sumOf(resident.filter((size) => !Number.isNaN(size))));
    await pause(SAMPLE_INTERVAL_MS);
  }
  return { cpuMs: cpuMs - before, bytes };
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);

/** From the request for a crawl of one page until the archive shows the copy, excluding the site's response times. */
async function waitForOnePage(): Promise<string> {
  const later =
    (type: string, text: string): SiteHandler =>
    (_request, response) =>
      void setTimeout(() => response.writeHead(200, { "content-type": type }).end(text), ANSWER_MS);
  const pictures = Array.from({ length: PICTURES }, (_, index) => `/${index}.svg`);
  const page = `<!doctype html><title>Ferns</title>${pictures.map((name) => `<img src="${name}">`).join("")}<script>document.title += "!"</script>`;
  await using site = await startWebsite((path) => {
    if (path === "/robots.txt") return undefined;
    return path.endsWith(".svg") ? later("image/svg+xml", `<svg id="${path}"/>`) : later("text/html", page);
  });
  await using node = await startArchiveNode();
  const rows: (string | number)[][] = [];
  for (const browser of [false, true]) {
    const waits: number[] = [];
    for (let visit = 0; visit < VISITS; visit += 1)
      waits.push(await waitFor(node, `${site.url}/${browser}-${visit}`, browser));
    const beyond = waits.map((wait) => wait - 2 * ANSWER_MS);
    rows.push([
      browser ? "with Chromium" : "without a browser",
      percentile(beyond, 0.5) / 1_000,
      Math.max(...beyond) / 1_000,
    ]);
  }
  return table(["one page", "p50 s until its copy is visible", "longest"], rows);
}

async function waitFor(node: ArchiveNodeProcess, seed: string, browser: boolean): Promise<number> {
  const begunMs = performance.now();
  const id = (await callRunningNode(node.dataDir, "crawl-start", { seed, browser }))?.result ?? "";
  for (;;) {
    const status = (await callRunningNode(node.dataDir, "crawl-status", { id }))?.result;
    if (status?.isOver === true) {
      const copy = await fetch(`${node.webUrl}/default/${status.timestamp}id_/${seed}`);
      if (!copy.ok) throw new Error(`the copy of ${seed} is missing: ${copy.status}`);
      await copy.text();
      return performance.now() - begunMs;
    }
    await pause(CHECK_INTERVAL_MS);
  }
}
