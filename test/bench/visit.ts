/**
 * Bench `visit`: the bytes and the server's processor time for ten pages of one site with their scripts and styles, in
 * each replay mode and beside pywb with its defaults. `BENCH_VISIT_ROUNDS` sets the number of rounds.
 */
import { loadavg } from "node:os";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import { Pool } from "undici";
import { siteLabel } from "../../node/src/contract/site-host.ts";
import { startPywb } from "../interop/pywb-server.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { processorMs } from "./processes.ts";
import { untilIdle } from "./replay.ts";
import { percentile, table } from "./table.ts";
import {
  copyOfSite,
  type PageView,
  pageViewsOf,
  SITES,
  type SiteFile,
  type SiteName,
  warcOfSite,
} from "./visited-sites.ts";

const ROUNDS = Number(process.env["BENCH_VISIT_ROUNDS"] ?? 3);
const REPLAY_HOST = "replay.archive.localhost";
const MODIFIERS: Readonly<Record<string, string>> = { "text/html": "mp_", "text/css": "cs_", "text/javascript": "js_" };
const USES: Readonly<Record<string, string>> = { "text/html": "page", "text/css": "part", "text/javascript": "script" };
const DECODERS: Readonly<Record<string, (bytes: Buffer) => Buffer>> = { gzip: gunzipSync, br: brotliDecompressSync };

type Mode = (file: SiteFile, timestamp: string) => { readonly path: string; readonly host?: string };

const workerPath = ({ url, type }: SiteFile) =>
  `/.archivestream/capture?for=${USES[type]}&url=${encodeURIComponent(url)}`;
const MODES = {
  rewriting: ({ url, type }, timestamp) => ({ path: `/default/${timestamp}${MODIFIERS[type]}/${url}` }),
  "site hosts": (file, timestamp) => ({
    path: workerPath(file),
    host: `${siteLabel({ collection: "default", timestamp, origin: new URL(file.url).origin })}.localhost`,
  }),
  "replay host": (file, timestamp) => ({
    path: `${workerPath(file)}&site=default/${timestamp}/${new URL(file.url).origin}`,
    host: REPLAY_HOST,
  }),
} satisfies Record<string, Mode>;

interface Visit {
  readonly bytesPerPage: number;
  readonly ms: number;
}

export async function run(): Promise<void> {
  const sites = new Map<SiteName, readonly PageView[]>();
  for (const name of Object.keys(SITES) as SiteName[]) sites.set(name, await pageViewsOf(name));
  const copiesOf = (views: readonly PageView[], mode: number) =>
    Array.from({ length: ROUNDS }, (_, round) => copyOfSite(views, `m${mode}r${round}`));
  const first = sites.get("typical") ?? [];
  const modes = Object.entries(MODES);
  const warc = Buffer.concat([
    warcOfSite("typical", first),
    ...Array.from(sites, ([name, views]) =>
      warcOfSite(
        name,
        modes.flatMap((_, mode) => copiesOf(views, mode).flat()),
      ),
    ),
  ]);
  const args = ["--public-url", "http://www.archive.localhost", "--replay-host", `http://${REPLAY_HOST}`];
  await using started = await startArchiveNode({ web: true, args });
  await using archive = new NodeArchive(started);
  await archive.upload(warc);
  await using pywb = await startPywb({ default: warc });
  await untilIdle(started.pid);
  const node = { url: started.webUrl ?? "", pid: started.pid };
  const rows: (string | number)[][] = [];
  const compare = async (name: string, copies: (mode: number) => readonly (readonly PageView[])[], ours = modes) => {
    const [views = []] = copies(0);
    const live = views.flatMap(({ files }) => files).reduce((sum, { sent }) => sum + sent.length, 0) / views.length;
    // One visit takes pywb seconds. It sends the files of the Brotli site without decoding or rewriting them.
    const reference = name === "brotli" ? undefined : await medianVisit(pywb, MODES.rewriting, [views]);
    const report = (server: string, { bytesPerPage, ms }: Visit) =>
      rows.push([
        `${name}: ${server}`,
        live / 1000,
        (1.2 * live) / 1000 + 30,
        bytesPerPage / 1000,
        ms,
        reference === undefined ? "" : reference.ms / ms,
      ]);
    if (reference !== undefined) report("pywb", reference);
    for (const [index, [server, mode]] of ours.entries()) report(server, await medianVisit(node, mode, copies(index)));
  };
  await compare("typical, after the start", () => [first], modes.slice(0, 1));
  for (const [name, views] of sites) await compare(name, (mode) => copiesOf(views, mode));
  console.log(table(["site: server", "live kB/page", "target", "sent", "ms/visit", "pywb ÷ this"], rows));
  console.log(`\nLoad: ${loadavg()[0]}`);
}

async function medianVisit(
  { url, pid }: { readonly url: string; readonly pid: number },
  mode: Mode,
  copies: readonly (readonly PageView[])[],
): Promise<Visit> {
  const pool = new Pool(url, { connections: 6 });
  const times: number[] = [];
  let bytes = 0;
  for (const views of copies) {
    const beforeMs = await processorMs(pid);
    for (const { timestamp, files } of views) {
      const sizes = await Promise.all(files.map((file) => get(pool, file, mode(file, timestamp))));
      bytes += sizes.reduce((sum, size) => sum + size);
    }
    times.push((await processorMs(pid)) - beforeMs);
  }
  await pool.close();
  return { bytesPerPage: bytes / copies.flat().length, ms: percentile(times, 0.5) };
}

/** @returns the size of the body as it was sent */
async function get(pool: Pool, file: SiteFile, { path, host }: ReturnType<Mode>): Promise<number> {
  const response = await pool.request({
    method: "GET",
    path,
    headers: { host, "accept-encoding": "gzip, deflate, br, zstd" },
  });
  const sent = Buffer.from(await response.body.arrayBuffer());
  const { length } = DECODERS[String(response.headers["content-encoding"])]?.(sent) ?? sent;
  // Rewriting may drop white space and quotes.
  if (response.statusCode !== 200 || length < 0.9 * file.body.length)
    throw new Error(`${path}: status ${response.statusCode} with ${length} bytes`);
  return sent.length;
}
