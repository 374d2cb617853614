/** Bench `scrapers`: searches and comparisons of real pages by a class, and by staff during a swarm. Needs Linux. */
import { get, type RequestOptions } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { openOriginals } from "./corpus/originals.ts";
import { realPage, recordsOf } from "./corpus/pages.ts";
import { processorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const SWARM_MS = 15_000;
const LATER = "20270101000000";

function statusOf(url: string, options: RequestOptions): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get(url, { ...options, agent: false }, (response) => {
      response.resume().once("end", () => resolve(response.statusCode));
    }).once("error", reject);
  });
}

export async function run(): Promise<void> {
  const originals = await openOriginals();
  const pages = Array.from({ length: 60 }, (_, n) => realPage(originals, n)[0]).filter(({ mime }) =>
    mime.includes("html"),
  );
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  // The later capture of each page has the content of another one.
  const later = pages.map((page, at) => ({ ...page, file: (pages.at(at - 1) ?? page).file, timestamp: LATER }));
  await archive.upload(Buffer.concat([...pages, ...later].flatMap((page) => recordsOf(page))));
  for (const hash of await archive.hashes()) await archive.searchable(hash);

  const times = new Map<string, number[]>();
  const ask = async (who: string, n: number, options: RequestOptions = {}): Promise<void> => {
    const url = encodeURIComponent(pages[n % pages.length]?.url ?? "");
    const path = n % 2 === 0 ? "/search?q=new+time" : `/_compare?collection=default&url=${url}`;
    const startedMs = performance.now();
    const key = `${who}, ${await statusOf(`${node.webUrl}${path}`, options)}`;
    times.set(key, [...(times.get(key) ?? []), performance.now() - startedMs]);
  };
  await Promise.all(Array.from({ length: 30 }, (_, n) => ask("class of 30", n)));

  const [beforeMs, startMs] = [await processorMs(node.pid), performance.now()];
  const repeat = async (who: string, first: number, options: RequestOptions): Promise<void> => {
    for (let n = first; performance.now() < startMs + SWARM_MS; n += 1) {
      await pause(1_000 * Math.random());
      await ask(who, n, options);
    }
  };
  await Promise.all([
    repeat("staff", 0, { headers: { authorization: `Bearer ${node.token}` } }),
    ...Array.from({ length: 300 }, (_, n) =>
      repeat("300 scrapers", n, { localAddress: `127.${(n % 250) + 1}.${Math.floor(n / 250)}.9` }),
    ),
  ]);
  const cores = ((await processorMs(node.pid)) - beforeMs) / (performance.now() - startMs);
  const rows = [...times].map(([key, ms]) => [key, ms.length, percentile(ms, 0.5), percentile(ms, 1)]);
  console.log(table(["clients, status", "requests", "p50 ms", "longest ms"], rows));
  console.log(`\nThe node used ${cores.toFixed(2)} cores during the swarm.`);
}
