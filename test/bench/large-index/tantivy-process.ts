/** Opens a Tantivy index in a process of its own, and prints its figures as JSON. Arguments: the folder, then queries. */
import { anonymousBytes, processorMs } from "../processes.ts";
import { reopenTantivy } from "../tantivy.ts";

const [folder = "", ...queries] = process.argv.slice(2);
const cpuSeconds = async (): Promise<number> => (await processorMs(process.pid)) / 1_000;
const { search } = await reopenTantivy(folder);
const ready = { "ready, s": process.uptime(), "ready, CPU s": await cpuSeconds() };
const searches = [];
for (const query of [...queries, ...queries]) {
  const [cpu, started] = [await cpuSeconds(), process.uptime()];
  if (search(query) === 0) throw new Error(`no hits for ${query}`);
  searches.push({
    seconds: process.uptime() - started,
    cpu: (await cpuSeconds()) - cpu,
    bytes: await anonymousBytes(process.pid),
  });
}
console.log(
  JSON.stringify({
    ...ready,
    "first search, s": searches[0]?.seconds,
    "first search, CPU s": searches[0]?.cpu,
    "searches until the indexer is done": searches.length,
    "slowest of them, s": Math.max(...searches.map(({ seconds }) => seconds)),
    "all, CPU s": await cpuSeconds(),
    "peak memory, MB": Math.max(...searches.map(({ bytes }) => bytes)) / 1e6,
  }),
);
