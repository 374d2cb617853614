/** Bench `sites`: how long the list of sites takes to derive, and its pages to load, without and with restrictions. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { SITE_ORDERS } from "../../node/src/archive/services/site-list.ts";
import { startArchiveNode } from "../testkit/archive-node-process.ts";
import { logIn } from "../testkit/logged-in.ts";
import { sendNodeCommand } from "../testkit/running-node.ts";
import { NodeArchive } from "../testkit/uploads.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { httpResponse, warcRecord } from "../testkit/warc-builder.ts";
import { processorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const SITES = Number(process.env["BENCH_SITES"] ?? 100_000);
const ROUNDS = Number(process.env["BENCH_SITES_ROUNDS"] ?? 10);
const SITES_PER_FILE = 5_000;
const RESTRICTED = Math.min(500, Math.floor(SITES / 100));
const WORDS = ["Library", "Museum", "Choir", "Council", "School", "Theatre", "Newspaper"];
const LAST_PAGE = `page=${Math.floor(SITES / 25)}`;
const FILTERS = {
  "first page": "",
  "late page": LAST_PAGE,
  "common word": "q=museum",
  "rare word": "q=site-77.",
  "words in all, late page": `q=town+example+the&${LAST_PAGE}`,
  "word and year": "q=museum&year=2015",
};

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
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  const person = await logIn(node);
  await sendNodeCommand(node.dataDir, "collection-set", { name: "default", fields: {}, fullText: false });
  for (let first = 0; first < SITES; first += SITES_PER_FILE) await archive.upload(fileOf(first));

  const update = async (what: string): Promise<void> => {
    const [beganMs, usedBefore] = [performance.now(), await processorMs(node.pid)];
    const complete = async () => {
      const listing = (await archive.get("/api/v1/collections/default/sites?limit=1")).json;
      const { total, updating } = listing as { total: number; updating: boolean };
      return !updating && { total };
    };
    const { total } = await waitUntil(what, complete, { deadlineMs: 3_600_000, everyMs: 500 });
    const seconds = [performance.now() - beganMs, (await processorMs(node.pid)) - usedBefore].map((ms) => ms / 1e3);
    console.log(`${what}: ${total} sites after ${seconds.map((one) => one.toFixed(1)).join(" s, processor ")} s\n`);
    console.log(`${await pageTimes(node.webUrl ?? "")}\n`);
  };
  await update("first derivation");
  console.log(`sites.db: ${Math.round((await stat(join(node.dataDir, "sites.db"))).size / 1e6)} MB\n`);

  const hosts = Array.from({ length: RESTRICTED }, (_none, at) => hostOf(100 * at + 2));
  for (const host of hosts) {
    const withdrawal = { address: `http://${host}/about`, reason: "bench" };
    await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", withdrawal);
  }
  const embargo = String(Math.floor((Date.now() - Date.UTC(2023, 0)) / 86_400_000));
  const exclude = hosts.map((_host, at) => hostOf(100 * at + 3)).slice(0, 200);
  const rules = { name: "default", access: "Public", embargo, exclude: exclude.join("\n"), do: "save" };
  if ((await person.send("/tokens", "/collection", rules)) !== 303) throw new Error("the rules were refused");
  await update(`an embargo, ${exclude.length} exclusions and ${hosts.length} withdrawn pages`);
}

async function pageTimes(webUrl: string): Promise<string> {
  const rows: (string | number)[][] = [];
  const measure = async (name: string, paths: readonly string[]): Promise<void> => {
    const times: number[] = [];
    for (const path of paths.flatMap((one) => Array.from({ length: ROUNDS }, () => one))) {
      const beganMs = performance.now();
      const answer = await fetch(`${webUrl}${path}`);
      await answer.text();
      if (!answer.ok) throw new Error(`${path} returned ${answer.status}`);
      times.push(performance.now() - beganMs);
    }
    rows.push([name, ...[0.5, 0.95, 1].map((share) => percentile(times, share))]);
  };
  for (const [name, filter] of Object.entries(FILTERS)) {
    const paths = SITE_ORDERS.map((sort) => `/default/?sort=${sort}&${filter}`);
    await measure(name, paths);
  }
  await measure("page of a site", [`/_site?collection=default&host=${hostOf(1)}`]);
  return table(["in all five orders", "median ms", "p95 ms", "most ms"], rows);
}
