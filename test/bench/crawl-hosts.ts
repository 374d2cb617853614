/**
 * Bench `crawl-hosts`: a crawl of many slow hosts by the node and by Heritrix, one after the other, with the same delay. Each is
 * measured from its first request until the sites have sent their last page. Meanwhile a reader replays a page from the node.
 */
import { hash } from "node:crypto";
import { loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../../node/src/contract/settings/crawls.ts";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../testkit/nodes/node-config.ts";
import { type SiteHandler, startWebsite } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { HERITRIX_VERSION, installHeritrix, startHeritrix } from "./crawl-heritrix.ts";
import { peakResidentBytes, processorMs, writtenBytes } from "./processes.ts";
import { percentile, table } from "./table.ts";

const HOSTS = 200;
const PAGES = Number(process.env["BENCH_CRAWL_HOSTS_PAGES"] ?? 15);
const ANSWER_MS = 500;
const PAGE_BYTES = 14_000;
/** The node's default. */
const DELAY_MS = 1_000;
const REPLAY_PAUSE_MS = 200;
const REPLAYS_AT_REST = 20;
const LONGEST_MS = 10 * 60_000;
const WORDS = Array.from({ length: 5_000 }, (_, at) => hash("sha1", String(at)).slice(0, 3 + (at % 7)));

type Row = readonly (string | number)[];

export async function run(): Promise<void> {
  await installHeritrix();
  const load = () => loadavg()[0]?.toFixed(1);
  const loadBefore = load();
  const { rows, replays } = await byNode();
  const head = ["crawler", "URLs", "URLs/s", "processor ms/URL", "kB written/URL", "peak MB"];
  console.log(table(head, [...rows, await byHeritrix()]));
  console.log(`\n${table(["replay of a page", "requests", "p50 ms", "p95 ms", "longest"], replays)}`);
  console.log(`\nLoad average: ${loadBefore} before, ${load()} after`);
}

function pageOf(host: number, page: number): string {
  const links = Array.from({ length: PAGES }, (_, at) => `<a href="/${at === 0 ? "" : at}">Page ${at}</a>`);
  let text = `<!doctype html><title>Page ${page} of site ${host}</title><nav>${links.join(" ")}</nav>`;
  for (let state = host * PAGES + page + 1, at = 0; text.length < PAGE_BYTES; at += 1) {
    state = (state * 48_271) % 2_147_483_647;
    text += `${at % 80 === 0 ? "<p>" : " "}${WORDS[state % WORDS.length]}`;
  }
  return text;
}

/** Each host has an address of its own, and also answers `robots.txt` and missing pages slowly. */
async function startSites() {
  const stack = new AsyncDisposableStack();
  const [begun, done] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const sent = { pages: new Set<string>() };
  const seeds: string[] = [];
  for (let host = 0; host < HOSTS; host += 1) {
    const pages = new Map(Array.from({ length: PAGES }, (_, at) => [`/${at === 0 ? "" : at}`, pageOf(host, at)]));
    const answer: SiteHandler = ({ url = "" }, response) => {
      begun.resolve();
      setTimeout(() => {
        const page = pages.get(url);
        response.writeHead(page === undefined ? 404 : 200, { "content-type": "text/html" }).end(page);
        if (page !== undefined && sent.pages.add(`${host}${url}`).size === HOSTS * PAGES) done.resolve();
      }, ANSWER_MS);
    };
    seeds.push(`${stack.use(await startWebsite(() => answer, `127.0.1.${host + 1}`)).url}/`);
  }
  const late = setTimeout(() => done.reject(new Error(`only ${sent.pages.size} pages were fetched`)), LONGEST_MS);
  stack.defer(() => clearTimeout(late));
  const [first, last] = [Promise.race([begun.promise, done.promise]), done.promise];
  return { seeds, sent, first, last, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** @returns a function that gives what the process has used since this call. Only pages count as URLs */
async function measuring(pid: number): Promise<(name: string) => Promise<Row>> {
  const urls = HOSTS * PAGES;
  const [begunMs, usedMs, written] = [performance.now(), await processorMs(pid), await writtenBytes(pid)];
  return async (name) => [
    name,
    urls,
    (urls / (performance.now() - begunMs)) * 1_000,
    ((await processorMs(pid)) - usedMs) / urls,
    ((await writtenBytes(pid)) - written) / urls / 1_000,
    (await peakResidentBytes(pid)) / 1e6,
  ];
}

async function byHeritrix(): Promise<Row> {
  await using sites = await startSites();
  await using heritrix = await startHeritrix(sites.seeds, DELAY_MS);
  await Promise.race([sites.first, heritrix.ended]);
  const used = await measuring(heritrix.pid);
  await Promise.race([sites.last, heritrix.ended]);
  return await used(`Heritrix ${HERITRIX_VERSION}`);
}

async function byNode(): Promise<{ readonly rows: readonly Row[]; readonly replays: readonly Row[] }> {
  await using folder = await tempDir("bench-crawl-hosts");
  await using earlier = await startWebsite({ "/": pageOf(HOSTS, 0) });
  await using sites = await startSites();
  await using stack = new AsyncDisposableStack();
  const start = async (name: string, seeds: string[], scope: CrawlConfig["scope"]) => {
    const crawl = { name, collection: "default", seeds, scope, limits: DEFAULT_CRAWL_LIMITS, delayMs: DELAY_MS };
    const configured = stack.use(await configuredNode({ dataDir: folder.path, crawls: [{ ...crawl, perHost: 1 }] }));
    return startArchiveNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  };
  const replays: Row[] = [];
  {
    await using node = await start("earlier", [`${earlier.url}/`], "Page");
    await finished(node);
    replays.push(await replaying("at rest", node, earlier.url, (count) => count < REPLAYS_AT_REST));
  }
  await using node = await start("hosts", sites.seeds, "Host");
  await sites.first;
  const used = await measuring(node.pid);
  const fetched = sites.last.then(() => used("archive-node"));
  const isCrawling = () => sites.sent.pages.size < HOSTS * PAGES;
  const [row, replay] = await Promise.all([fetched, replaying("during the crawl", node, earlier.url, isCrawling)]);
  await finished(node);
  return { rows: [row, await used("the same, until its captures are stored")], replays: [...replays, replay] };
}

const finished = (node: ArchiveNodeProcess) =>
  waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: LONGEST_MS });

async function replaying(name: string, node: ArchiveNodeProcess, site: string, goesOn: (count: number) => boolean) {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const replay = () => client.call(`/default/2100mp_/${site}/`);
  // The first one loads the code.
  await replay();
  const times: number[] = [];
  for (; goesOn(times.length); await pause(REPLAY_PAUSE_MS)) {
    const begunMs = performance.now();
    const { status } = await replay();
    if (status !== 200) throw new Error(`replay has failed with status ${status}`);
    times.push(performance.now() - begunMs);
  }
  return [name, times.length, percentile(times, 0.5), percentile(times, 0.95), Math.max(...times)];
}
