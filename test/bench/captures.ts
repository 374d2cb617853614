/** Bench `captures`: replays public captures of other tools next to pywb, and fails where a node is worse without a reason. */
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { Browser } from "playwright-core";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { openBrowser } from "../testkit/clients/browser.ts";
import { type Archives, type Replay, startArchives } from "./captures/archives.ts";
import { type Capture, filesOf, readManifest } from "./captures/corpus.ts";
import { pageLosses, responseDifference } from "./captures/differences.ts";
import { shownBy, type Visit } from "./captures/pages.ts";
import { REASONS } from "./captures/reasons.ts";
import { replayed } from "./captures/responses.ts";
import { firstPage, sampleOf } from "./captures/sample.ts";
import { selected } from "./selected.ts";
import { table } from "./table.ts";

const FOLDER = resolve(process.env["BENCH_CAPTURES_DIR"] ?? join(CACHE, "captures"));
const RESULTS = join(FOLDER, "results");
const MODES = ["site-hosts", "rewriting"] as const;
const STEPS = {
  urls: { compare: compareUrls, columns: ["URLs", "same", "pywb fails"] },
  pages: { compare: comparePage, columns: ["pywb", ...MODES] },
};
/** A visit spends about half of its time waiting. */
const CAPTURES_AT_ONCE = 2;

interface Compared {
  readonly cells: readonly (string | number)[];
  readonly differences: readonly string[];
}

export async function run(): Promise<void> {
  const manifest = await readManifest();
  const names = selected(
    "BENCH_CAPTURES",
    manifest.map(({ name }) => name),
  );
  const steps = selected("BENCH_CAPTURES_STEPS", ["urls", "pages"] as const);
  const captures = manifest.filter(({ name }) => names.includes(name));
  const files = new Map<string, readonly string[]>();
  for (const capture of captures) files.set(capture.name, await filesOf(capture, FOLDER));
  await mkdir(RESULTS, { recursive: true });
  await using archives = await startArchives(files);
  await using browser = await openBrowser();
  const results: Compared[] = [];
  const queue = captures.entries();
  const work = async () => {
    for (const [at, capture] of queue) {
      const { name, tool, year } = capture;
      const refusals = (await archives.upload(name)).map((refusal) => `upload: ${refusal}`);
      const parts: Compared[] = [{ cells: [name, tool, year], differences: refusals }];
      for (const step of refusals.length === 0 ? steps : [])
        parts.push(await STEPS[step].compare(archives, capture, browser));
      const differences = parts.flatMap((part) => part.differences).map((line) => `${name} ${line}`);
      results[at] = { cells: parts.flatMap(({ cells }) => cells), differences };
      console.log([`${name}: compared`, ...differences].join("\n  "));
    }
  };
  await Promise.all(Array.from({ length: CAPTURES_AT_ONCE }, work));
  const head = ["capture", "tool", "year", ...steps.flatMap((step) => STEPS[step].columns)];
  console.log(
    `\n${table(
      head,
      results.map(({ cells }) => cells),
    )}`,
  );
  console.log(`\nPages: distinct words / images / resources. Screenshots and logs: ${RESULTS}\n`);
  judge(results.flatMap(({ differences }) => differences));
}

async function compareUrls({ origins, index }: Archives, { name }: Capture): Promise<Compared> {
  const sample = sampleOf(await index(name));
  const differences: string[] = [];
  let notInPywb = 0;
  for (const entry of sample) {
    const from = (replay: Replay) => replayed(`${origins[replay]}/${name}`, entry);
    const [ours, pywb] = await Promise.all([from("site-hosts"), from("pywb")]);
    const difference = responseDifference(ours, pywb);
    if (difference !== undefined) differences.push(`${entry.timestamp} ${entry.url}: ${difference}`);
    if (!pywb.isCapture) notInPywb++;
  }
  const cells = [sample.length, sample.length - differences.length - notInPywb, notInPywb];
  return { cells, differences: notInPywb === sample.length ? ["pywb: replays no URL"] : differences };
}

async function comparePage({ origins, index }: Archives, { name, page }: Capture, browser: Browser): Promise<Compared> {
  const entry = firstPage(await index(name), page);
  if (entry === undefined) return { cells: [], differences: ["pywb: lists no page"] };
  const visit = (replay: Replay, isComplete: Visit["isComplete"]) => {
    const url = `${origins[replay]}/${name}/${entry.timestamp}/${entry.url}`;
    return shownBy(browser, { replay, url, output: join(RESULTS, `${name}-${replay}`), isComplete });
  };
  const pywb = await visit("pywb", ({ words, images }) => words.length + images > 0);
  const ours = await Promise.all(MODES.map((mode) => visit(mode, (shown) => pageLosses(shown, pywb).length === 0)));
  return {
    cells: [pywb, ...ours].map(({ words, images, resources }) => `${words.length} / ${images} / ${resources.length}`),
    differences: [
      ...(pywb.failure === undefined ? [] : [`pywb: failed: ${pywb.failure}`]),
      ...ours.flatMap((shown, at) => pageLosses(shown, pywb).map((loss) => `${MODES[at]}: ${loss}`)),
    ],
  };
}

function judge(differences: readonly string[]): void {
  const byReason = Map.groupBy(differences, (line) => REASONS.find(({ difference }) => difference.test(line)));
  for (const reason of REASONS) console.log(`${byReason.get(reason)?.length ?? 0} deliberate: ${reason.why}`);
  const unexplained = byReason.get(undefined) ?? [];
  console.log([`${unexplained.length} without a reason`, ...unexplained].join("\n  "));
  if (unexplained.length > 0) process.exitCode = 1;
}
