/**
 * Peak memory and time with lists of seeds at their limits: a campaign of a million sites at its owner and at a participant,
 * other forms of the list, results for all sites, and an ordinary crawl. `BENCH_SEEDS_PARTS` chooses among `campaign`,
 * `forms`, `results` and `crawl`. `BENCH_SEEDS_SITES` and `BENCH_SEEDS_RUNS` (1 to 3) set the size of `results`.
 */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { CAMPAIGN_LIMITS } from "../../../node/src/contract/settings/campaign.ts";
import { type ListSites, sitesInBatches } from "../../../node/src/features/collect/campaigns/downloads.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { type SyncNode, startNodePair, startSyncProcess, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { officeFile } from "../../testkit/samples/document-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { peakResidentBytes, processorMs, resetPeak } from "../processes.ts";
import { table } from "../table.ts";
import { SITES_PER_FAILURE, writeResults } from "./site-results.ts";

const SEEDS = CAMPAIGN_LIMITS.seeds;
const WORKBOOK_ROWS = 300_000;
const CRAWL_SEEDS = 500_000;
const LIMIT_MIB = 512;
const PATIENT = { deadlineMs: 600_000 };
const name = "national";

const rows: (string | number)[][] = [];

/** The names cannot exist, and nothing is fetched: the campaigns are paused, or nobody has capacity. */
const hostOf = (at: number): string => `${((at * 2_654_435_761) % 2 ** 32).toString(36)}-museum.invalid`;
const urlOf = (at: number): string => `https://www.${hostOf(at)}/`;
const lines = (from: number, to: number, lineOf = urlOf) =>
  Array.from({ length: to - from }, (_, at) => `${lineOf(from + at)}\n`).join("");
/** As the command sends it. */
const asFile = (list: string | Buffer) => ({ file: gzipSync(list, { level: 1 }).toString("base64") });

export async function run(): Promise<void> {
  const wanted = process.env["BENCH_SEEDS_PARTS"]?.split(",");
  for (const [part, measurePart] of Object.entries({ campaign, forms, results, crawl })) {
    try {
      if (wanted?.includes(part) ?? true) await measurePart();
    } finally {
      await stopNodes();
    }
  }
  console.log(table(["step", "elapsed s", "processor s", "peak MiB", "participant's peak MiB"], rows));
  if (rows.some((row) => row.slice(3).some((mib) => Number(mib) > LIMIT_MIB))) process.exitCode = 1;
}

/** The processor time is that of the first node. A step may start or restart the nodes. */
async function measure(step: string, nodes: readonly SyncNode[], work: () => Promise<unknown>): Promise<void> {
  const pids = () => nodes.map((node) => node.process.pid);
  const [pid = 0] = pids();
  const isRunning = existsSync(`/proc/${pid}`);
  if (isRunning) await Promise.all(pids().map(resetPeak));
  const [startMs, usedMs] = [performance.now(), isRunning ? await processorMs(pid) : 0];
  await work();
  const [lastPid = 0] = pids();
  const times = [performance.now() - startMs, (await processorMs(lastPid)) - (lastPid === pid ? usedMs : 0)];
  const peaks = (await Promise.all(pids().map(peakResidentBytes))).map((bytes) => Math.round(bytes / 1024 ** 2));
  rows.push([step, ...times.map((ms) => (ms / 1_000).toFixed(1)), peaks[0] ?? "", peaks[1] ?? ""]);
  console.error(rows.at(-1)?.join("  "));
}

async function refused(request: Promise<unknown>): Promise<void> {
  const reason = await request.then(() => "it was accepted", String);
  if (!reason.includes("at most 1,000,000 seeds")) throw new Error(`a seed too many: ${reason}`);
}

async function untilWaiting(nodes: readonly SyncNode[], sites: number): Promise<void> {
  for (const node of nodes) {
    const hasAll = async () => {
      const { progress } = await node.ask("campaign-show", { name });
      return progress?.totals.waiting === sites && progress.participants.every(({ state }) => state === "ready");
    };
    await waitUntil(`${sites} waiting sites`, hasAll, PATIENT);
  }
}

async function campaign(): Promise<void> {
  const { a: owner, b: participant } = await startNodePair();
  const both = [owner, participant];
  const creation = { name, capacity: 0, invite: [participant.node.nodeId] };
  const [tooMany, all] = [asFile(lines(0, SEEDS + 1)), asFile(lines(0, SEEDS))];
  await measure("refuse a list of 1,000,001 seeds", [owner], () =>
    refused(owner.ask("campaign-create", { creation, seeds: tooMany })),
  );
  await measure("create", [owner], () => owner.ask("campaign-create", { creation, seeds: all }));
  await measure("accept, and divide the sites", both, async () => {
    await owner.ask("campaign-change", { name, command: { action: "pause" } });
    await owner.ask("campaign-set", { name, options: { capacity: 8 } });
    await participant.ask("campaign-accept", { peer: owner.node.nodeId, campaign: name, acceptance: {} });
    await untilWaiting(both, SEEDS);
  });
  await measure("refuse one more seed", [owner], () =>
    refused(owner.ask("campaign-add-seeds", { name, seeds: [urlOf(SEEDS)] })),
  );
  await measure("restart, and list 50 sites", both, async () => {
    for (const node of both) await node.end().then(() => node.start());
    await untilWaiting(both, SEEDS);
    for (const node of both) await node.ask("campaign-sites", { name, query: { limit: 50 } });
  });
  const tenth = asFile(lines(0, SEEDS / 10));
  await measure("remove a tenth, which changes all blocks", both, async () => {
    await owner.ask("campaign-remove-seeds", { name, seeds: tenth });
    await untilWaiting(both, SEEDS * 0.9);
  });
  await measure("list all sites", [owner], async () => {
    let listed = 0;
    for await (const batch of sitesInBatches((query) => owner.ask("campaign-sites", { name, query })))
      listed += batch.filter(({ site, seed }) => seed === `https://www.${site}/`).length;
    if (listed !== SEEDS * 0.9) throw new Error(`${listed} sites were listed with their seeds`);
  });
}

async function forms(): Promise<void> {
  const create = async (step: string, count: number, send: (node: SyncNode) => Promise<{ added: number }>) => {
    const node = await startSyncProcess();
    await measure(step, [node], async () => {
      const { added } = await send(node);
      if (added !== count) throw new Error(`${step}: ${added} seeds were added`);
      await node.ask("campaign-sites", { name, query: { limit: 50 } });
    });
    await stopNodes();
  };
  const fromFile = (seeds: { file: string }) => (node: SyncNode) =>
    node.ask("campaign-create", { creation: { name, capacity: 0 }, seeds });
  const rowOf = (at: number) => `${at},"Muzeum ${at}, Łódź",${urlOf(at)},2026-01-02`;
  await create("create from CSV", SEEDS, fromFile(asFile(`id,title,url,added\n${lines(0, SEEDS, rowOf)}`)));
  const book = { file: (await workbook()).toString("base64") };
  await create("create from a workbook of 300,000 rows", WORKBOOK_ROWS, fromFile(book));
  const body = JSON.stringify({ name, capacity: 0, seeds: Array.from({ length: SEEDS }, (_, at) => hostOf(at)) });
  await create("create from JSON, by the API", SEEDS, async ({ node }) => {
    await using client = nodeClient(node.url, { ca: node.caPem });
    const headers = { authorization: `Bearer ${node.token}`, "content-type": "application/json" };
    const { text } = await client.call("/api/v1/campaigns", { method: "POST", headers, body });
    return JSON.parse(text) as { added: number };
  });
}

/** The owner has crawled all sites itself, and has their files. */
async function results(): Promise<void> {
  const [sites, runs] = [
    Number(process.env["BENCH_SEEDS_SITES"] ?? SEEDS),
    Number(process.env["BENCH_SEEDS_RUNS"] ?? 1),
  ];
  const owner = await startSyncProcess();
  await owner.ask("campaign-create", { creation: { name, capacity: 0 }, seeds: asFile(lines(0, sites)) });
  await owner.end();
  await writeResults(owner.dataDir, { name, sites, runs, siteAt: hostOf });
  const isComplete = async () => {
    const { progress } = await owner.ask("campaign-show", { name });
    const all = progress === undefined ? [] : [progress, ...progress.earlierRuns];
    return all.filter(({ totals }) => totals.done === sites).length === runs;
  };
  await measure(`start with ${runs} × ${sites.toLocaleString("en")} results, and list a tenth`, [owner], async () => {
    await owner.start();
    await waitUntil("all sites to be done", isComplete, PATIENT);
    let listed = 0;
    const list: ListSites = (page) => owner.ask("campaign-sites", { name, query: { ...page, hasProblems: true } });
    for await (const batch of sitesInBatches(list)) listed += batch.filter(({ failed }) => failed > 0).length;
    if (listed !== Math.ceil(sites / SITES_PER_FAILURE)) throw new Error(`${listed} sites were listed with problems`);
    if (!(await isComplete())) throw new Error("the owner has not found the files of its results");
  });
}

function workbook(): Promise<Buffer> {
  const relation = (type: string, target: string) => `<Relationship Id="r0" Type="/${type}" Target="${target}"/>`;
  const cell = (text: string) => `<c t="inlineStr"><is><t>${text}</t></is></c>`;
  const rowOf = (at: number) => `<row r="${at + 1}">${cell(`Museum ${at}`)}${cell(urlOf(at))}</row>`;
  const parts = {
    "_rels/.rels": relation("officeDocument", "xl/workbook.xml"),
    "xl/workbook.xml": '<sheet name="Seeds" r:id="r0"/>',
    "xl/_rels/workbook.xml.rels": relation("worksheet", "sheet.xml"),
    "xl/sheet.xml": `<sheetData>${lines(0, WORKBOOK_ROWS, rowOf)}</sheetData>`,
  };
  return officeFile(parts, { isPacked: true });
}

/** All seeds are on one local site. */
async function crawl(): Promise<void> {
  await using site = await startWebsite((path) => `<title>${path}</title><p>An object of the museum.</p>`);
  await using dir = await tempDir("bench-seeds");
  const [seedsFile, config] = [join(dir.path, "seeds.txt"), join(dir.path, "config.json")];
  await writeFile(
    seedsFile,
    lines(0, CRAWL_SEEDS, (at) => `${site.url}/objects/${at}/`),
  );
  await writeFile(config, "{}");
  const node = await startSyncProcess(["--config", config]);
  await measure("an ordinary crawl of 500,000 seeds, until its tenth page", [node], async () => {
    const entry = { name, collection: "default", seedsFile, scope: "Prefix", delayMs: 0, limits: { pages: 10 } };
    await writeFile(config, JSON.stringify({ crawls: [entry] }));
    await waitUntil(
      "ten pages",
      async () => site.asked.filter((path) => path.startsWith("/obj")).length >= 10,
      PATIENT,
    );
  });
}
