/**
 * Bench `visit`: the bytes and the server's processor time for ten pages of one site with their scripts and styles, in
 * each replay mode and beside pywb with its defaults. `BENCH_VISIT_ROUNDS` sets the number of rounds, and
 * `BENCH_VISIT_SITES` selects sites.
 */
import { loadavg } from "node:os";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import { Pool } from "undici";
import { siteLabel } from "../../node/src/model/replay/site-host.ts";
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
const NAMES = (process.env["BENCH_VISIT_SITES"]?.split(",") ?? Object.keys(SITES)) as readonly SiteName[];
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

interface Server {
  readonly url: string;
  readonly pid: number;
  readonly mode: Mode;
  /** Of how many pages the frame or toolbar is requested. */
  readonly framedPages: number;
}

export async function run(): Promise<void> {
  for (const name of NAMES) {
    const views = await pageViewsOf(name);
    const liveKb =
      views.flatMap(({ files }) => files).reduce((sum, { sent }) => sum + sent.length, 0) / views.length / 1000;
    const visits = await visitsOf(name, views);
    const pywbMs = visits.get("pywb")?.ms;
    const rows = Array.from(visits, ([server, { bytesPerPage, ms }]) => [
      server,
      bytesPerPage / 1000,
      ms,
      pywbMs === undefined ? "" : pywbMs / ms,
    ]);
    const title = `${name}: live ${Math.round(liveKb)} kB, target ${Math.round(1.2 * liveKb + 30)} kB`;
    console.log(`${table([title, "kB/page", "ms/visit", "pywb ÷ this"], rows)}\n`);
  }
  console.log(`Load: ${loadavg()[0]}`);
}

async function visitsOf(name: SiteName, views: readonly PageView[]): Promise<ReadonlyMap<string, Visit>> {
  const modes = Object.entries(MODES);
  const copies = Array.from({ length: modes.length * ROUNDS }, (_, index) => copyOfSite(views, `copy${index}`));
  const warc = warcOfSite(name, [views, ...copies].flat());
  const args = ["--public-url", "http://www.archive.localhost", "--replay-host", `http://${REPLAY_HOST}`];
  await using started = await startArchiveNode({ web: true, args });
  await using archive = new NodeArchive(started);
  await archive.upload(warc);
  const visits = new Map<string, Visit>();
  // pywb sends the files of this site without decoding or rewriting them.
  if (SITES[name].coding !== "br") {
    await using pywb = await startPywb({ default: warc });
    const server = { url: pywb.url, pid: pywb.pid, mode: MODES.rewriting, framedPages: 0 };
    await medianVisit(server, [views.slice(0, 1)]);
    visits.set("pywb", await medianVisit(server, [views]));
  }
  await untilIdle(started.pid);
  const node = { url: started.webUrl ?? "", pid: started.pid, mode: MODES.rewriting, framedPages: views.length };
  visits.set("rewriting, after the start", await medianVisit(node, [views]));
  for (const [label, mode] of modes) {
    const framedPages = mode === MODES["site hosts"] ? 1 : views.length;
    visits.set(label, await medianVisit({ ...node, mode, framedPages }, copies.splice(0, ROUNDS)));
  }
  return visits;
}

async function medianVisit(
  { url, pid, mode, framedPages }: Server,
  copies: readonly (readonly PageView[])[],
): Promise<Visit> {
  const pool = new Pool(url, { connections: 6 });
  const times: number[] = [];
  let bytes = 0;
  for (const views of copies) {
    const beforeMs = await processorMs(pid);
    for (const [index, view] of views.entries()) {
      if (index < framedPages) bytes += await getFrame(pool, view, index === 0);
      const sizes = await Promise.all(view.files.map((file) => get(pool, file, mode(file, view.timestamp))));
      bytes += sizes.reduce((sum, size) => sum + size);
    }
    times.push((await processorMs(pid)) - beforeMs);
  }
  await pool.close();
  return { bytesPerPage: bytes / copies.flat().length, ms: percentile(times, 0.5) };
}

async function getFrame(pool: Pool, { timestamp, files }: PageView, isFirst: boolean): Promise<number> {
  const path = `/default/${timestamp}/${files[0]?.url}`;
  const headers = { accept: "text/html", "archive-part": isFirst ? undefined : "toolbar" };
  const { statusCode, body } = await pool.request({ method: "GET", path, headers });
  if (statusCode !== 200) throw new Error(`${path}: status ${statusCode}`);
  return (await body.arrayBuffer()).byteLength;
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
