/** Measures the processor time of the archive's searches and of OpenSearch's own, in turns and with the same queries. */
import { queryPartsOf } from "../corpus/queries.ts";
import { textsOf } from "../corpus/texts.ts";
import { processorMs, threadProcessorMs } from "../processes.ts";
import { type QueryKind, queryKinds } from "../search-queries.ts";
import { randomNumbers } from "../synthetic-pages.ts";
import { table } from "../table.ts";
import { searchPlainIndex } from "./plain-index.ts";
import { pagesOf, type Setup, setting, sum } from "./setup.ts";

const SAMPLED_PAGES = 1_000;
const TURNS = 4;
/** The threads of OpenSearch and of the garbage collector. Those of the compiler would make the result depend on the warm-up. */
const JVM_THREADS = ["opensearch", "GC Thread", "G1 "];

type Search = (query: string, at: number) => Promise<unknown>;

export async function searchTable(setup: Setup): Promise<string> {
  const { cluster, archive, originals } = setup;
  const parts = queryPartsOf(await textsOf(pagesOf(originals, 0, SAMPLED_PAGES)));
  const kinds = [
    { name: "one word", make: (random: () => number) => parts.usualWords(random, 1) },
    ...queryKinds(parts).filter(({ name }) => name !== "word and host"),
  ];
  let cut = 0;
  const ours: Search = async (query) => {
    cut += Number((await archive.search(query)).isCut);
  };
  const own: Search = (query, at) =>
    searchPlainIndex(cluster.members[at % cluster.members.length] ?? cluster.members[0], query);

  const forWarmUp = randomNumbers(0);
  for (let at = 0; at < setting("WARM_UP_QUERIES", 2_000); at += 1) {
    const query = kinds[at % kinds.length]?.make(forWarmUp) ?? "";
    // A server that has just started may time out.
    for (const search of [ours, own]) await search(query, at).catch(() => {});
  }
  const rows: (string | number)[][] = [];
  for (const [at, kind] of kinds.entries()) {
    cut = 0;
    rows.push([kind.name, ...(await compare(setup, kind, randomNumbers(at + 1), { ours, own })), cut]);
  }
  return table(["query", "node, CPU ms", "servers", "both", "OpenSearch's own", "ratio", "cut short"], rows);
}

async function compare(
  setup: Setup,
  { make }: Pick<QueryKind, "make">,
  random: () => number,
  { ours, own }: Readonly<Record<"ours" | "own", Search>>,
): Promise<readonly number[]> {
  const perTurn = Math.ceil(setting("QUERIES", 100) / TURNS);
  const spent = { node: 0, servers: 0, own: 0 };
  for (let turn = 0; turn < TURNS; turn += 1) {
    const queries = Array.from({ length: perTurn }, () => make(random));
    const { node, servers } = await measure(setup, queries, ours);
    spent.node += node / TURNS;
    spent.servers += servers / TURNS;
    spent.own += (await measure(setup, queries, own)).servers / TURNS;
  }
  const both = spent.node + spent.servers;
  return [spent.node, spent.servers, both, spent.own, both / spent.own];
}

/** Processor milliseconds for each query. */
async function measure({ cluster, archive }: Setup, queries: readonly string[], search: Search) {
  const used = async () => ({
    node: await processorMs(archive.node.pid),
    servers: sum(
      await Promise.all(cluster.members.flatMap(({ pid }) => JVM_THREADS.map((name) => threadProcessorMs(pid, name)))),
    ),
  });
  // The counts of words that earlier queries had would be free otherwise.
  await cluster.members[0].call("POST", "/_cache/clear?request=true");
  const before = await used();
  for (const [at, query] of queries.entries()) await search(query, at);
  const after = await used();
  return {
    node: (after.node - before.node) / queries.length,
    servers: (after.servers - before.servers) / queries.length,
  };
}
