/** Bench `crawl-tabs`: how long a crawl with a browser and the default settings takes for four sites, and for one. */
import { DEFAULT_POLITENESS } from "../../node/src/contract/settings/crawls.ts";
import { byNode } from "./crawl.ts";
import { articleSite } from "./generated-sites.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_CRAWL_BROWSER_PAGES"] ?? 15);

export async function run(): Promise<void> {
  await using servers = new AsyncDisposableStack();
  const start = async () => servers.use(await articleSite(PAGES, true));
  const sites = [await start(), await start(), await start(), await start()] as const;
  const rows: number[][] = [];
  let ofOneMs: number | undefined;
  for (const count of [1, sites.length]) {
    const seeds = sites.slice(0, count).map(({ url }) => `${url}/`);
    const { wallMs, cpuMs, bytes } = await byNode(sites[0], true, { seeds, interact: true, ...DEFAULT_POLITENESS });
    ofOneMs ??= wallMs;
    rows.push([count, count * PAGES, wallMs / 1_000, wallMs / ofOneMs, cpuMs / 1_000, Math.round(bytes / 1024 ** 2)]);
  }
  console.log(table(["sites", "pages", "time, s", "ratio", "processor, s", "sum of RSS, MiB"], rows));
}
