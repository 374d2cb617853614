/** Bench `indexing`: real pages, indexed on one core and on two, next to Tantivy. */
import { join } from "node:path";
import { tempDir } from "../testkit/temp-dir.ts";
import { pinToCores } from "./cores.ts";
import { describeCorpus, realCorpus, type SearchCorpus } from "./search-corpus.ts";
import { type FillTime, fillIndex } from "./search-index.ts";
import { table } from "./table.ts";
import { openTantivy, TANTIVY_VERSION } from "./tantivy.ts";

const PAGES = Number(process.env["BENCH_INDEXING_PAGES"] ?? 2_000);

interface Round {
  readonly cores: number;
  readonly own: FillTime;
  readonly tantivy: FillTime;
}

async function measure(corpus: SearchCorpus, cores: number): Promise<Round> {
  await using folder = await tempDir("bench-indexing");
  await using _pinned = await pinToCores(cores);
  const own = await fillIndex(join(folder.path, "fulltext.db"), corpus);
  if (own === undefined) throw new Error("the index was not empty");
  return { cores, own, tantivy: (await openTantivy(join(folder.path, "tantivy"), corpus.texts(), cores)).filled };
}

export async function run(): Promise<void> {
  const corpus = await realCorpus(PAGES);
  console.log(`${describeCorpus(corpus)}\n`);
  const [one, two] = [await measure(corpus, 1), await measure(corpus, 2)];
  const rates = ({ seconds, cpuSeconds }: FillTime) => [PAGES / seconds, PAGES / cpuSeconds];
  const rows = [one, two].flatMap(({ cores, own, tantivy }) => [
    ["archive node", cores, ...rates(own)],
    [`Tantivy ${TANTIVY_VERSION}`, cores, ...rates(tantivy)],
  ]);
  console.log(table(["engine", "cores", "pages/s", "pages per CPU s"], rows));
  const times = ({ seconds }: FillTime): string => (seconds / two.own.seconds).toFixed(2);
  console.log(`\nOn two cores: ${Math.round(PAGES / two.own.seconds)} pages/s (target: 3000),`);
  console.log(`${times(two.tantivy)} times Tantivy, ${times(one.own)} times one core (target: 1.7)`);
}
