/**
 * Local search: latency by kind of query, from the request to the presented page of 20 hits with
 * total, facets and snippets, and the processor time that took (which depends less on other load). The baselines, over the same texts, are
 * Tantivy with equivalent responses, and SQLite's own `ORDER BY bm25() LIMIT 40`. Also index rate, disk and memory.
 */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { databaseBytes, folderBytes } from "./disk-space.ts";
import { describeCorpus, type SearchCorpus } from "./search-corpus.ts";
import { type FillTime, openSearcher, openSearchFolder } from "./search-index.ts";
import type { QueryKind } from "./search-queries.ts";
import { randomNumbers } from "./synthetic-pages.ts";
import { percentile, table } from "./table.ts";
import { openKeptTantivy, TANTIVY_VERSION, type Tantivy } from "./tantivy.ts";

/** Of each kind, before the first is timed: a thread that has just started runs code that is not compiled yet. */
const WARM_UP = 100;
const QUERIES = 100;
const FTS5_HITS = 40;

const megabytes = (bytes: number): number => bytes / 1e6;

function fillFts5(
  file: string,
  { texts }: SearchCorpus,
): { readonly database: DatabaseSync; readonly filled: FillTime | undefined } {
  const database = new DatabaseSync(file);
  database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -131072");
  database.exec("CREATE VIRTUAL TABLE IF NOT EXISTS pages USING fts5(title, body, tokenize='porter unicode61')");
  const cpu = process.cpuUsage();
  const startedMs = performance.now();
  const held = Number(database.prepare("SELECT count(*) AS n FROM pages").get()?.["n"]);
  const insert = database.prepare("INSERT INTO pages VALUES (?, ?)");
  database.exec("BEGIN");
  let n = 0;
  for (const { title, body } of texts()) {
    n += 1;
    if (n <= held) continue;
    insert.run(title, body);
    if (n % 500 === 0) database.exec("COMMIT; BEGIN");
  }
  database.exec("COMMIT");
  const seconds = (performance.now() - startedMs) / 1_000;
  const { user, system } = process.cpuUsage(cpu);
  return { database, filled: held > 0 ? undefined : { seconds, cpuSeconds: (user + system) / 1e6 } };
}

const rateCells = ({ pages }: SearchCorpus, filled: FillTime | undefined): (string | number)[] =>
  filled === undefined ? ["kept", "", ""] : [filled.seconds, pages / filled.seconds, pages / filled.cpuSeconds];

type Search = (query: string, kind: QueryKind) => Promise<number>;

interface Timing {
  readonly wallMs: readonly number[];
  /** Processor time of all threads. */
  readonly cpuMs: readonly number[];
  /** Pages that matched, on average. */
  readonly found: number;
}

/** Queries of all kinds, because they share code. They differ from the timed ones. */
async function warmUp(kinds: readonly QueryKind[], search: Search): Promise<void> {
  const random = randomNumbers(7);
  for (let at = 0; at < WARM_UP; at += 1) {
    for (const kind of kinds) await search(kind.make(random), kind);
  }
}

async function timeKind(kind: QueryKind, search: Search): Promise<Timing> {
  const random = randomNumbers(42);
  const wallMs: number[] = [];
  const cpuMs: number[] = [];
  let found = 0;
  for (let at = 0; at < QUERIES; at += 1) {
    const query = kind.make(random);
    const cpu = process.cpuUsage();
    const startedMs = performance.now();
    const total = await search(query, kind);
    wallMs.push(performance.now() - startedMs);
    const { user, system } = process.cpuUsage(cpu);
    cpuMs.push((user + system) / 1_000);
    found += total;
  }
  return { wallMs, cpuMs, found: found / QUERIES };
}

/** Median and 95th percentile, as one cell. */
function quantiles(times: readonly number[]): string {
  return [0.5, 0.95].map((share) => percentile(times, share).toFixed(1)).join(" / ");
}

interface Baselines {
  readonly tantivy: Tantivy;
  readonly fts5: DatabaseSync;
}

/** All engines, kind by kind. */
async function compare(
  file: string,
  kinds: readonly QueryKind[],
  { tantivy, fts5 }: Baselines,
): Promise<(string | number)[][]> {
  await using searcher = openSearcher(file, 1);
  const ours: Search = async (query) => (await searcher.search(query)).total;
  const select = fts5.prepare(`SELECT rowid FROM pages WHERE pages MATCH ? ORDER BY bm25(pages) LIMIT ${FTS5_HITS}`);
  const engines: readonly Search[] = [
    ours,
    async (query) => tantivy.search(query),
    async (query, kind) => select.all(kind.toFts5(query)).length,
  ];
  for (const search of engines) await warmUp(kinds, search);
  const rows: (string | number)[][] = [];
  for (const kind of kinds) {
    const timings: Timing[] = [];
    for (const search of engines) timings.push(await timeKind(kind, search));
    const found = timings.slice(0, 2).map((timing) => Math.round(timing.found));
    const times = [...timings.map(({ wallMs }) => wallMs), ...timings.slice(0, 2).map(({ cpuMs }) => cpuMs)];
    rows.push([kind.name, ...found, ...times.map(quantiles)]);
  }
  return rows;
}

export async function run(): Promise<void> {
  await using folder = await openSearchFolder();
  const { corpus } = folder;
  const memory = megabytes(process.memoryUsage().rss);
  const fts5File = join(folder.path, "plain.db");
  const tantivyFolder = join(folder.path, "tantivy");
  const fts5 = fillFts5(fts5File, corpus);
  const tantivy = await openKeptTantivy(tantivyFolder, corpus);
  const rows = await compare(folder.index, corpus.queryKinds, { tantivy, fts5: fts5.database });
  const version = String(fts5.database.prepare("SELECT sqlite_version() AS v").get()?.["v"]);
  fts5.database.close();
  console.log(`${describeCorpus(corpus)}, ${QUERIES} queries of each kind, milliseconds (p50 / p95)\n`);
  const head = [
    "query",
    "found",
    "by Tantivy",
    "archive node",
    "Tantivy",
    "FTS5 bm25()",
    "archive node CPU",
    "Tantivy CPU",
  ];
  console.log(table(head, rows));
  const sizes = [databaseBytes(folder.index), await folderBytes(tantivyFolder), databaseBytes(fts5File)];
  const [own = 0, tantivySize = 0, fts5Size = 0] = sizes.map(megabytes);
  const engines = [
    ["archive node", ...rateCells(corpus, folder.filled), own, memory],
    [`Tantivy ${TANTIVY_VERSION}`, ...rateCells(corpus, tantivy.filled), tantivySize, ""],
    [`FTS5 of SQLite ${version}`, ...rateCells(corpus, fts5.filled), fts5Size, ""],
  ];
  console.log(
    `\n${table(["engine", "indexed in s", "pages/s", "pages per CPU s", "disk MB", "process MB after indexing"], engines)}`,
  );
}
