/** One large file over HTTP/2 with a round trip of 100 ms, by the crawler's client and by curl. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { SiteClient } from "../../../node/src/platform/outgoing/sites/site-client.ts";
import { percentile, table } from "../table.ts";

const SITE = { fileMib: 100, oneWayMs: 50 };
const ROUNDS = 7;

async function crawler(url: string): Promise<void> {
  const client = new SiteClient({ isNamed: () => true, checksCertificates: false });
  const { body } = await client.send({ method: "GET", url, headers: {} }, AbortSignal.timeout(120_000));
  let bytes = 0;
  for await (const chunk of body) bytes += chunk.length;
  client.close();
  if (bytes !== SITE.fileMib * 1024 ** 2) throw new Error(`the crawler has received ${bytes} bytes`);
}

const curl = (url: string): Promise<unknown> =>
  promisify(execFile)("curl", ["--http2", "--noproxy", "*", "-sfk", "-o", "/dev/null", url]);

export async function downloads(): Promise<string> {
  await using site = new Worker(new URL("./far-site.worker.ts", import.meta.url), { workerData: SITE });
  const [port] = (await once(site, "message")) as [number];
  const clients = [crawler, curl].map((download) => ({ download, rates: [] as number[] }));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { download, rates } of clients) {
      const startedMs = performance.now();
      await download(`https://127.0.0.1:${port}/`);
      rates.push((1_000 * SITE.fileMib) / (performance.now() - startedMs));
    }
  }
  return table(
    [`${SITE.fileMib} MiB, ${2 * SITE.oneWayMs} ms away`, "median MiB/s", "best"],
    clients.map(({ download, rates }) => [download.name, percentile(rates, 0.5), percentile(rates, 1)]),
  );
}
