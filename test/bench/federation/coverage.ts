/**
 * Bench `coverage`: which of 10 real archives hold each of 10,000 sites. The reference is what a script does without the
 * feature: one CDX query for each site at each archive.
 */
import { checkCoverage, type SiteMessage } from "../../testkit/clients/coverage-checks.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncProcess, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { table } from "../table.ts";

const ARCHIVES = 10;
const SITES = Array.from({ length: 10_000 }, (_none, at) => `site${at}.example.org`);
const REFERENCE_SITES = 1_000;
const TARGET_SECONDS = 60;
const WITHDRAWAL = { collection: "default", reason: "bench", tellReaders: false };

/** Each archive holds every eighth site, so that two pairs of archives overlap. A fifth of the sites is held by none. */
function pagesOf(site: number, archive: number): number {
  if (site % 5 === 0 || site % 8 !== archive % 8) return 0;
  return site % 101 === 0 ? 500 : 1 + (site % 19);
}

async function fill({ node }: SyncNode, archive: number): Promise<number> {
  // Plain pages of one word keep the time for the full-text index short.
  const block = httpResponse({ body: "page" });
  const records = SITES.flatMap((host, site) =>
    Array.from({ length: pagesOf(site, archive) }, (_none, at) => warcRecord({ uri: `https://${host}/${at}`, block })),
  );
  await using api = new NodeArchive(node);
  const { status, json } = await api.upload(gzipEach(records));
  if (status !== 201) throw new Error(`the upload was answered with ${status}`);
  const isIndexed = async () => (await api.state((json as { hash: string }).hash)) === "searchable";
  await waitUntil("the index", isIndexed, { deadlineMs: 600_000, everyMs: 500 });
  return records.length;
}

function verify(nodes: readonly SyncNode[], sites: readonly SiteMessage[]): void {
  if (sites.length !== SITES.length) throw new Error(`${sites.length} results`);
  for (const [site, { held_by: holders, incomplete }] of sites.entries()) {
    const found = nodes.map(({ node }) => holders.find((one) => one.node_id === node.nodeId)?.pages ?? 0);
    if (incomplete === 0 && found.every((pages, archive) => pages === pagesOf(site, archive))) continue;
    throw new Error(`wrong result: ${JSON.stringify(sites[site])}`);
  }
}

async function askCdx({ node }: SyncNode, archive: number): Promise<void> {
  await using api = new NodeArchive(node);
  for (const [site, host] of SITES.slice(0, REFERENCE_SITES).entries()) {
    if ((await api.cdx(`${host}/*`)).length !== pagesOf(site, archive)) throw new Error(`wrong CDX result: ${host}`);
  }
}

async function measure(nodes: readonly SyncNode[], work: () => Promise<unknown>): Promise<readonly number[]> {
  const usedMs = async () =>
    (await Promise.all(nodes.map((one) => processorMs(one.process.pid)))).reduce((sum, one) => sum + one, 0);
  const [beforeMs, startedMs] = [await usedMs(), performance.now()];
  await work();
  return [(performance.now() - startedMs) / 1_000, ((await usedMs()) - beforeMs) / 1_000];
}

export async function run(): Promise<void> {
  try {
    const asking = await startSyncProcess();
    const nodes = [asking];
    while (nodes.length < ARCHIVES) {
      const peer = await startSyncProcess();
      await peer.addPeer(asking);
      await asking.addPeer(peer);
      nodes.push(peer);
    }
    const pages = (await Promise.all(nodes.map(fill))).reduce((sum, one) => sum + one, 0);
    const check = async () => {
      const { sites } = await checkCoverage(asking.node, SITES.join("\n"));
      const found: SiteMessage[] = [];
      for (let at = 0; at < SITES.length; at += 1_000) found.push(...(await sites(`limit=1000&offset=${at}`)));
      verify(nodes, found);
    };
    const rows = [["first check", SITES.length, ...(await measure(nodes, check))]];
    rows.push(["second check", SITES.length, ...(await measure(nodes, check))]);
    // A withdrawal that concerns every site, but no capture, makes peers list their captures.
    await asking.ask("withdraw-page", { ...WITHDRAWAL, address: "*.example.org", to: "1999" });
    rows.push(["with restrictions on all sites", SITES.length, ...(await measure(nodes, check))]);
    const byCdx = await measure(nodes, () => Promise.all(nodes.map(askCdx)));
    rows.push(["CDX query for each site", REFERENCE_SITES, ...byCdx]);
    console.log(table([`${ARCHIVES} archives, ${pages} pages`, "sites", "seconds", "CPU seconds of all nodes"], rows));
    console.log(`\nThe target is ${TARGET_SECONDS} s for ${SITES.length} sites.`);
  } finally {
    await stopNodes();
  }
}
