/** Bench `sites`: how long the list of sites takes to derive, and its pages to load, without and with restrictions. */
import { stat } from "node:fs/promises";
import { loadavg } from "node:os";
import { join } from "node:path";
import { SITES_PER_PAGE } from "../../node/src/features/read/site-list/site-items.ts";
import { SITE_ORDERS } from "../../node/src/model/sites/site-orders.ts";
import { logIn } from "../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../testkit/clients/running-node.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { anonymousBytes, processorMs, threadProcessorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const SITES = Number(process.env["BENCH_SITES"] ?? 100_000);
const ROUNDS = Number(process.env["BENCH_SITES_ROUNDS"] ?? 5);
const SITES_PER_FILE = 5_000;
const RESTRICTED = Math.min(500, Math.floor(SITES / 100));
const WORDS = ["Library", "Museum", "Choir", "Council", "School", "Theatre", "Newspaper"];
const FIRST_PAGE = "/default/";
const sitePage = (site: number): string => `/_site?collection=default&host=${hostOf(site)}`;

const hostOf = (site: number): string => `site-${site}.example`;

/** Two captures of the front page in different years, and one of another page. */
function fileOf(first: number): Buffer {
  const sites = Array.from({ length: Math.min(SITES_PER_FILE, SITES - first) }, (_none, at) => first + at);
  const capture = (site: number, path: string, year: number) => {
    const body = `<title>The ${WORDS[site % WORDS.length]} of town ${site}</title><p>News of ${year}`;
    const date = `${year}-03-04T05:06:07Z`;
    return warcRecord({ uri: `http://${hostOf(site)}${path}`, date, block: httpResponse({ body }), digest: false });
  };
  return Buffer.concat(
    sites.flatMap((site) => [
      capture(site, "/", 2000 + (site % 13)),
      capture(site, "/", 2013 + (site % 11)),
      capture(site, "/about", 2012),
    ]),
  );
}

export async function run(): Promise<void> {
  await using folder = await tempDir("sites");
  await deriveAndRestrict(folder.path);
  await using node = await startArchiveNode({ web: true, dataDir: folder.path });
  await timed(node, "/_files?collection=default");
  const beforeBytes = await anonymousBytes(node.pid);
  await report(node, "first page after a start, which starts the thread", FIRST_PAGE);
  console.log(`memory of the thread: ${Math.round(((await anonymousBytes(node.pid)) - beforeBytes) / 1e6)} MB`);
}

async function deriveAndRestrict(dataDir: string): Promise<void> {
  await using node = await startArchiveNode({ web: true, dataDir });
  await using archive = new NodeArchive(node);
  const person = await logIn(node);
  await sendNodeCommand(dataDir, "collection-set", { name: "default", fields: {}, fullText: false });
  for (let first = 0; first < SITES; first += SITES_PER_FILE) await archive.upload(fileOf(first));

  const listing = async () =>
    (await archive.get("/api/v1/collections/default/sites?limit=1")).json as { total: number; updating: boolean };
  const update = async (what: string): Promise<number> => {
    const [beganMs, usedBefore] = [performance.now(), await processorMs(node.pid)];
    await report(node, `${what}: first page`, FIRST_PAGE);
    console.log(`sites listed then: ${(await listing()).total}`);
    await report(node, "page of the last site", sitePage(SITES - 1));
    await waitUntil(what, async () => !(await listing()).updating, { deadlineMs: 3_600_000, everyMs: 1_000 });
    const seconds = [performance.now() - beganMs, (await processorMs(node.pid)) - usedBefore].map((ms) => ms / 1e3);
    const { total } = await listing();
    console.log(`${total} sites after ${seconds.map((one) => one.toFixed(1)).join(" s, processor ")} s\n`);
    return total;
  };
  const restrict = async (fields: Readonly<Record<string, string>>): Promise<void> => {
    const form = { name: "default", access: "Public", do: "save", ...fields };
    if ((await person.send("/tokens", "/collection", form)) !== 303) throw new Error("the rules were refused");
  };
  await printPageTimes(node, await update("the rest of the first derivation"));
  console.log(`sites.db: ${Math.round((await stat(join(dataDir, "sites.db"))).size / 1e6)} MB\n`);

  const hosts = Array.from({ length: RESTRICTED }, (_none, at) => hostOf(100 * at + 2));
  for (const host of hosts) {
    const withdrawal = { address: `http://${host}/about`, reason: "bench" };
    await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", withdrawal);
  }
  const embargo = String(Math.floor((Date.now() - Date.UTC(2023, 0)) / 86_400_000));
  const excluded = hosts.map((_host, at) => hostOf(100 * at + 3)).slice(0, 200);
  const exclude = excluded.join("\n");
  await restrict({ embargo, exclude });
  const total = await update(`an embargo, ${excluded.length} exclusions and ${hosts.length} withdrawn pages`);
  await printPageTimes(node, total);
  const rules = "exclude * from=2012 to=2012";
  await restrict({ embargo, exclude, rules });
  await update("a rule that changes every site");
  await restrict({ embargo, exclude: `${exclude}\n${hostOf(4)}`, rules });
  await update("one more exclusion");
}

/** The processor time is that of all threads of the node. */
async function timed(node: ArchiveNodeProcess, path: string) {
  const usedBefore = await threadProcessorMs(node.pid, "");
  const beganMs = performance.now();
  const answer = await fetch(`${node.webUrl}${path}`, { headers: { accept: "text/html" } });
  await answer.text();
  const elapsedMs = performance.now() - beganMs;
  return { status: answer.status, elapsedMs, usedMs: (await threadProcessorMs(node.pid, "")) - usedBefore };
}

async function report(node: ArchiveNodeProcess, what: string, path: string): Promise<void> {
  const { status, elapsedMs, usedMs } = await timed(node, path);
  console.log(`${what}: status ${status} after ${Math.round(elapsedMs)} ms, processor ${Math.round(usedMs)} ms`);
}

async function printPageTimes(node: ArchiveNodeProcess, total: number): Promise<void> {
  const rounds = (paths: (round: number) => string | readonly string[]) =>
    Array.from({ length: ROUNDS }, (_none, round) => paths(round)).flat();
  const inAllOrders = (filter: string) => rounds(() => SITE_ORDERS.map((sort) => `/default/?sort=${sort}&${filter}`));
  const last = Math.ceil(total / SITES_PER_PAGE);
  const middle = `page=${Math.ceil(last / 2)}`;
  const pages = {
    "home page": rounds(() => SITE_ORDERS.map(() => "/")),
    "first page": inAllOrders(""),
    "middle page": inAllOrders(middle),
    "last page": inAllOrders(`page=${last}`),
    "common word": inAllOrders("q=museum"),
    "rare word": inAllOrders("q=site-77."),
    year: inAllOrders("year=2015"),
    "word and year": inAllOrders("q=museum&year=2015"),
    "three words in all, middle page": inAllOrders(`q=town+example+the&${middle}`),
    "page of a site, first visit": rounds((round) => SITE_ORDERS.map((_sort, at) => sitePage(100 * round + 10 + at))),
  };
  const rows: (string | number)[][] = [];
  for (const [name, paths] of Object.entries(pages)) {
    const times = [];
    for (const path of paths) times.push(await timed(node, path));
    if (times.some(({ status }) => status !== 200)) throw new Error(`${name} failed`);
    const columns = [times.map(({ elapsedMs }) => elapsedMs), times.map(({ usedMs }) => usedMs)];
    rows.push([name, ...columns.flatMap((values) => [percentile(values, 0.5), percentile(values, 1)])]);
  }
  console.log(table(["page", "median ms", "most ms", "processor: median ms", "most ms"], rows));
  console.log(`load average: ${loadavg()[0]?.toFixed(1)}\n`);
}
