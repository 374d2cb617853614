/** Bench `indexing`: the pages of the bench `search`, indexed on one core and on two, next to Tantivy. */
import { join } from "node:path";
import { tempDir } from "../testkit/temp-dir.ts";
import { pinToCores } from "./cores.ts";
import { type FillTime, fillIndex, PAGES } from "./search-index.ts";
import { type StoredPages, storePages } from "./stored-pages.ts";
import { table } from "./table.ts";
import { openTantivy, TANTIVY_VERSION } from "./tantivy.ts";

interface Round {
  readonly cores: number;
  readonly own: FillTime;
  readonly tantivy: FillTime;
}

async function measure(pages: StoredPages, cores: number): Promise<Round> {
  await using folder = await tempDir("bench-indexing");
  await using _pinned = await pinToCores(cores);
  const own = await fillIndex(join(folder.path, "fulltext.db"), pages);
  if (own === undefined) throw new Error("the index was not empty");
  return { cores, own, tantivy: (await openTantivy(join(folder.path, "tantivy"), pages, cores)).filled };
}

export async function run(): Promise<void> {
  await using folder = await tempDir("bench-pages");
  const pages = await storePages(folder.path, PAGES);
  const [one, two] = [await measure(pages, 1), await measure(pages, 2)];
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
