/**
 * Bench `fidelity`: whether real sites still work after they were crawled and switched off, in each replay mode and in
 * pywb. This process installs them and prints the results; `fidelity/measure.worker.ts` measures, without a network.
 */
import { basename, join, resolve } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { shown } from "../../tools/scripts/command.mjs";
import { PYTHON_PINS, pythonEnv } from "../interop/python-env.ts";
import { networkNamespace } from "../testkit/networks/network-namespace.ts";
import { type Job, MODES, type SiteJob, STEPS, type Step } from "./fidelity/job.ts";
import { report } from "./fidelity/report.ts";
import { type Outcome, SiteResults } from "./fidelity/results.ts";
import { SITES } from "./fidelity/sites/all-sites.ts";
import type { Site } from "./fidelity/sites/site.ts";
import { selected } from "./selected.ts";

const CHECKOUT = basename(resolve(import.meta.dirname, "../.."));
const FOLDER = resolve(process.env["BENCH_FIDELITY_DIR"] ?? join(CACHE, "fidelity-results", CHECKOUT));
const EARLIER = process.env["BENCH_FIDELITY_FROM"];
const WORKER = join(import.meta.dirname, "fidelity/measure.worker.ts");
/** Crawls refuse resources at private addresses. This public one is on the namespace's loopback interface. */
const SITE_ADDRESS = "93.184.216.34";

export async function run(): Promise<void> {
  const names = selected(
    "BENCH_FIDELITY_SITES",
    SITES.map(({ name }) => name),
  );
  const sites = SITES.filter(({ name }) => names.includes(name));
  const steps = selected("BENCH_FIDELITY_STEPS", STEPS);
  if (steps.length > 0) await measure(sites, steps);
  const outcomes = await Promise.all(sites.map((site) => new SiteResults(FOLDER, site.name).outcome()));
  console.log(`\n${report(outcomes)}\n\nScreenshots, observations and WARC files: ${FOLDER}`);
}

async function measure(sites: readonly Site[], steps: readonly Step[]): Promise<void> {
  const jobs: SiteJob[] = [];
  for (const site of sites) jobs.push(...(await prepare(site, steps)));
  const pywbBin = steps.includes("pywb") ? (await pythonEnv(PYTHON_PINS.pywb)).bin : "";
  const job: Job = { folder: FOLDER, pywbBin, sites: jobs };
  const hosts = sites.flatMap((site) => site.hosts).map((host) => [host, SITE_ADDRESS] as const);
  await using namespace = await networkNamespace(Object.fromEntries(hosts));
  await namespace.run(["ip", "address", "add", `${SITE_ADDRESS}/32`, "dev", "lo"]);
  const noProxies = Object.keys(process.env).flatMap((name) => (/_proxy$/i.test(name) ? ["-u", name] : []));
  const command = [...namespace.launcher, process.execPath, ...process.execArgv, WORKER, JSON.stringify(job)];
  if ((await shown("env", [...noProxies, ...command])) !== 0) process.exitCode = 1;
}

/** @returns no job for a site that cannot be installed */
async function prepare(site: Site, asked: readonly Step[]): Promise<readonly SiteJob[]> {
  const results = new SiteResults(FOLDER, site.name);
  if (EARLIER !== undefined) await results.copyCapture(new SiteResults(EARLIER, site.name));
  const steps = stepsFor(site, asked, await results.outcome());
  try {
    const installed = steps.includes("live") || steps.includes("crawl") ? await site.install() : undefined;
    return [{ name: site.name, steps, installed }];
  } catch (error) {
    console.error(`${site.name} cannot be installed:`, error);
    process.exitCode = 1;
    return [];
  }
}

/** The steps that were asked for, and those whose results they need and that no earlier run has left. */
function stepsFor(site: Site, asked: readonly Step[], { live, crawl }: Outcome): readonly Step[] {
  const needed = new Set(asked);
  if (MODES.some((mode) => needed.has(mode))) {
    const worked = live?.actions.filter(({ failure }) => failure === undefined).map(({ name }) => name);
    if (worked?.join() !== site.actions.map(({ name }) => name).join()) needed.add("live");
    if (crawl === undefined) needed.add("crawl");
  }
  return STEPS.filter((step) => needed.has(step));
}
