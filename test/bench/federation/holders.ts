/**
 * Bench `search-holders`: the processor time of a search in five archives that keep three copies of everything, next to
 * one archive with the same pages.
 */
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { htmlOf, makePage, randomNumbers, usualWords } from "../synthetic-pages.ts";
import { table } from "../table.ts";

const ARCHIVES = 5;
const PAGES = Number(process.env["BENCH_FEDERATION_PAGES"] ?? 2_700);
const QUERIES = Number(process.env["BENCH_FEDERATION_QUERIES"] ?? 100);
const ROUNDS = 2;
const SOON = { deadlineMs: 300_000, everyMs: 1_000 };

/** For each file, the archives that hold it. */
const LAYOUTS = {
  "whole collections": [0, 1, 2, 3, 4].map((at) => [at, (at + 1) % ARCHIVES, (at + 2) % ARCHIVES]),
  "divided by file": ["012", "013", "014", "023", "024", "034", "123", "124", "134", "234"].map((ids) =>
    Array.from(ids, Number),
  ),
};
type Layout = keyof typeof LAYOUTS;

interface Member {
  readonly node: ArchiveNodeProcess;
  readonly archive: NodeArchive;
}

export async function run(): Promise<void> {
  const head = [
    "copies",
    "asked",
    "CPU ms of all",
    "times one archive",
    "peers asked",
    "first ten as one archive",
    "exact totals",
  ];
  for (const layout of Object.keys(LAYOUTS) as Layout[]) console.log(`${table(head, await measure(layout))}\n`);
}

async function measure(layout: Layout): Promise<(string | number)[][]> {
  await using cleanUp = new AsyncDisposableStack();
  const start = async (): Promise<Member> => {
    const node = cleanUp.use(await startArchiveNode());
    return { node, archive: cleanUp.use(new NodeArchive(node)) };
  };
  const whole = await start();
  const members = await Promise.all(Array.from({ length: ARCHIVES }, start));
  const names = await fill(layout, whole, members);
  await connect(members, names);
  const fewest = layout === "whole collections" ? 1 : 2;
  const isSettled = async () => (await search(members, "year:1000-9999", "")).coverage.peers.selected === fewest;
  await waitUntil("the inventories to name all holders", isSettled, SOON);

  const cases = [
    { name: "one archive", members: [whole], more: "&scope=local" },
    { name: "chosen holders", members, more: "" },
    { name: "with collection=", members, more: names.map((name) => `&collection=${name}`).join("") },
  ].map((one) => ({ ...one, usedMs: 0, found: [] as FederatedResponse[] }));
  const random = randomNumbers(8);
  // The first round warms up.
  for (let round = 0; round <= ROUNDS; round += 1) {
    const queries = Array.from({ length: QUERIES }, () => usualWords(random, 2));
    for (const one of cases) {
      const beforeMs = await usedMsOf(one.members);
      const found = [];
      for (const q of queries) found.push(await search(one.members, q, one.more));
      if (round === 0) continue;
      one.usedMs += (await usedMsOf(one.members)) - beforeMs;
      one.found.push(...found);
    }
  }
  const firstTen = (found: FederatedResponse | undefined) =>
    found?.hits
      .slice(0, 10)
      .map(({ url }) => url)
      .join();
  return cases.map(({ name, usedMs, found }) => [
    layout,
    name,
    usedMs / found.length,
    usedMs / (cases[0]?.usedMs ?? Number.NaN),
    found.reduce((sum, { coverage }) => sum + coverage.peers.selected, 0) / found.length,
    `${found.filter((one, at) => firstTen(one) === firstTen(cases[0]?.found[at])).length} of ${found.length}`,
    found.filter(({ totalIsLowerBound }) => !totalIsLowerBound).length,
  ]);
}

/** Each site is in one file. @returns the names of the collections */
async function fill(layout: Layout, whole: Member, members: readonly Member[]): Promise<readonly string[]> {
  const places = LAYOUTS[layout];
  const pages = Array.from({ length: PAGES }, (_none, n) => makePage(n));
  const sites = [...Map.groupBy(pages, ({ url }) => new URL(url).hostname).values()];
  const names = places.map((_holders, at) => (layout === "whole collections" ? `part-${at}` : "default"));
  for (const [at, holders] of places.entries()) {
    const own = sites.filter((_site, n) => n % places.length === at).flat();
    const records = own.map((page) =>
      warcRecord({ uri: page.url, block: httpResponse({ body: htmlOf(page) }), digest: false }),
    );
    const file = gzipEach([warcinfo(), ...records]);
    const holding = members.filter((_member, n) => holders.includes(n));
    await Promise.all([
      store(whole, file, "default"),
      ...holding.map((member) => store(member, file, names[at] ?? "")),
    ]);
  }
  return [...new Set(names)];
}

async function store({ node, archive }: Member, file: Buffer, collection: string): Promise<void> {
  if (collection !== "default")
    await sendNodeCommand(node.dataDir, "collection-add", { name: collection, access: "Public" });
  const { status, text } = await archive.upload(file, collection);
  if (status !== 201) throw new Error(`upload got status ${status}: ${text}`);
  await archive.searchable(sha256Of(file), collection);
}

/** The policy makes the archives exchange their copy lists. It copies nothing, so that the layout stays. */
async function connect(members: readonly Member[], names: readonly string[]): Promise<void> {
  const include = [...names];
  const policy = { name: "copies", include, intervalSeconds: 3_600, maxItemBytes: 1, replication: { minCopies: 3 } };
  for (const { node } of members) {
    for (const other of members) if (other.node !== node) await addPeer(node, other.node);
    await sendNodeCommand(node.dataDir, "policy-add", policy);
  }
}

async function usedMsOf(members: readonly Member[]): Promise<number> {
  const used = await Promise.all(members.map(({ node }) => processorMs(node.pid)));
  return used.reduce((sum, one) => sum + one, 0);
}

async function search([first]: readonly Member[], q: string, more: string): Promise<FederatedResponse> {
  const response = await first?.archive.get(
    `/api/v1/search?q=${encodeURIComponent(q)}&limit=20&timeout_ms=10000${more}`,
  );
  if (response?.status !== 200) throw new Error(`search got status ${response?.status}: ${response?.text}`);
  return response.json as FederatedResponse;
}
