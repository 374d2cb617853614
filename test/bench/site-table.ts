/** Bench `site-table`: the import and the staff's table of a collection with as many sites as it may have. */
import { loadavg } from "node:os";
import { MAX_SITES } from "../../node/src/contract/collections/site-record.ts";
import { SITE_TABLE_ORDERS } from "../../node/src/features/collect/sites/table/limits.ts";
import { logIn } from "../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../testkit/clients/running-node.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { threadProcessorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const TARGET_MS = 300;
const collection = "default";
/** Ten prefixes share a host. */
const URLS = Array.from(
  { length: MAX_SITES },
  (_none, at) => `https://town-${Math.floor(at / 10)}.example/club-${at % 10}/`,
);

export async function run(): Promise<void> {
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  const [person, { dataDir }] = [await logIn(node), node];
  const rows: (string | number)[][] = [];
  const measure = async (name: string, tasks: readonly (() => Promise<unknown>)[]): Promise<void> => {
    const [elapsed, used]: [number[], number[]] = [[], []];
    for (const task of tasks) {
      const [usedBefore, beganMs] = [await threadProcessorMs(node.pid, ""), performance.now()];
      await task();
      elapsed.push(performance.now() - beganMs);
      used.push((await threadProcessorMs(node.pid, "")) - usedBefore);
    }
    rows.push([name, ...[elapsed, used].flatMap((values) => [percentile(values, 0.5), percentile(values, 1)])]);
  };
  const inAllOrders = (filter: string) =>
    [...SITE_TABLE_ORDERS, ...SITE_TABLE_ORDERS].map((sort) => async () => {
      const { text } = await person.get(`/_site/notes?collection=${collection}&sort=${sort}&${filter}`);
      if (!/data-label="Stored">[1-9]/.test(text)) throw new Error("the table lacks its rows or their sizes");
    });

  const lines = URLS.map((url, at) => `${url},Club ${(at * 7_919) % MAX_SITES},${"News of the café. ".repeat(10)}`);
  const file = Buffer.from(["url,title,description", ...lines].join("\n")).toString("base64");
  await sendNodeCommand(dataDir, "collection-set", { name: collection, fields: {}, fullText: false });
  await measure("import", [() => sendNodeCommand(dataDir, "site-import", { collection, file })]);
  const block = httpResponse({ body: "<title>Club</title><p>News" });
  await archive.upload(Buffer.concat(URLS.map((uri) => warcRecord({ uri, block, digest: false }))));
  const isCounted = async () =>
    (await sendNodeCommand(dataDir, "site-table", { collection })).sites.every(({ bytes }) => bytes);
  await waitUntil("the sizes of all sites", isCounted, { deadlineMs: 600_000, everyMs: 5_000 });
  await measure("table", inAllOrders("page=100"));
  await measure("table, two words in every site", inAllOrders("q=club+cafe"));
  console.log(table(["request", "median ms", "most ms", "processor: median ms", "most ms"], rows));
  console.log(`target for the table: ${TARGET_MS} ms; load average: ${loadavg()[0]?.toFixed(1)}`);
}
