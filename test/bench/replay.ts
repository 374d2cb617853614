/**
 * Bench `replay`: archived pages a second for four anonymous clients, beside pywb with its defaults. Both serve the
 * PostgreSQL manual from the same WARC file over plain HTTP. `BENCH_REPLAY_ROUNDS` sets the number of rounds.
 */
import { readdir, readFile } from "node:fs/promises";
import { loadavg } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Client, type Dispatcher } from "undici";
import { startPywb } from "../interop/pywb-server.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { bookFolder } from "../testkit/search/documentation-corpus.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { processorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const SITE = "https://www.postgresql.org/docs/15/";
const TIMESTAMP = "20260102030405";
const CLIENTS = 4;
const ROUNDS = Number(process.env["BENCH_REPLAY_ROUNDS"] ?? 3);
/** In a round, a server gets requests for the whole manual until this time has passed. */
const ROUND_MS = 10_000;
const VARIANT_MS = 3_000;
/** Copies of the manual for each mode. Their pages are requested only once, so no cache of the node has them. */
const UNCACHED_COPIES = 3;
const MODES = { rewritten: "mp_", unchanged: "id_" } as const;
const HEADERS = {
  Date: "Fri, 02 Jan 2026 03:04:05 GMT",
  Server: "nginx",
  "Content-Type": "text/html; charset=utf-8",
  "Last-Modified": "Thu, 01 Jan 2026 00:00:00 GMT",
};

interface Page {
  readonly url: string;
  readonly body: Buffer;
}

interface Server {
  readonly url: string;
  readonly pid: number;
}

interface Load {
  readonly pages: readonly Page[];
  readonly modifier: string;
  /** By path. Responses fill it. */
  readonly etags: Map<string, string>;
  readonly isConditional?: boolean;
  /** Default: that of the captures. */
  readonly timestamp?: string;
}

interface Round {
  readonly perSecond: number;
  /** Processor time of the server. */
  readonly msPerPage: number;
  readonly clientMsPerPage: number;
}

export async function run(): Promise<void> {
  const manual = await bookFolder("postgresql");
  const names = (await readdir(manual)).filter((name) => name.endsWith(".html"));
  const pages: Page[] = [];
  for (const name of names) pages.push({ url: SITE + name, body: await readFile(join(manual, name)) });
  const warc = warcOf(pages);
  await using started = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(started);
  await archive.upload(warc);
  for (const mode of Object.keys(MODES)) await archive.upload(warcOf(copiesOf(pages, mode)));
  await using pywb = await startPywb({ default: warc });
  await untilIdle(started.pid);
  const node = { url: started.webUrl ?? "", pid: started.pid };
  const rows: (string | number)[][] = [];
  for (const [mode, modifier] of Object.entries(MODES)) {
    const load: Load = { pages, modifier, etags: new Map() };
    const first = await measure(node, load, 0);
    const [ours, theirs]: [Round[], Round[]] = [[], []];
    for (let round = 0; round < ROUNDS; round += 1) {
      theirs.push(await measure(pywb, { ...load, etags: new Map() }, ROUND_MS));
      ours.push(await measure(node, load, ROUND_MS));
    }
    const unmodified = await measure(node, { ...load, isConditional: true }, VARIANT_MS);
    const nearest = await measure(node, { ...load, timestamp: "2027" }, VARIANT_MS);
    const uncached = await measure(node, { ...load, pages: copiesOf(pages, mode) }, 0);
    const reference = median(theirs);
    const results = {
      pywb: reference,
      "node, first pass": first,
      node: median(ours),
      "node, uncached": uncached,
      "node, inexact time": nearest,
      "node, 304": unmodified,
    };
    for (const [name, { perSecond, msPerPage, clientMsPerPage }] of Object.entries(results)) {
      rows.push([`${mode}: ${name}`, perSecond, perSecond / reference.perSecond, msPerPage, clientMsPerPage]);
    }
  }
  const columns = ["pages/s", "× pywb", "server ms/page", "client ms/page"];
  console.log(table([`${pages.length} pages, ${CLIENTS} clients`, ...columns], rows));
  console.log(`\nLoad: ${loadavg()[0]}`);
}

function copiesOf(pages: readonly Page[], mode: string): readonly Page[] {
  const hosts = Array.from({ length: UNCACHED_COPIES }, (_, index) => `//${mode}-${index}.`);
  return hosts.flatMap((host) => pages.map(({ url, body }) => ({ url: url.replace("//www.", host), body })));
}

function warcOf(pages: readonly Page[]): Buffer {
  return Buffer.concat(
    pages.map(({ url, body }) => gzipSync(warcRecord({ uri: url, block: httpResponse({ headers: HEADERS, body }) }))),
  );
}

/** The node indexes the full text after an upload. */
export async function untilIdle(pid: number): Promise<void> {
  let beforeMs = 0;
  const isIdle = async (): Promise<boolean> => {
    const usedMs = (await processorMs(pid)) - beforeMs;
    beforeMs += usedMs;
    return usedMs <= 20;
  };
  await waitUntil("an idle node", isIdle, { deadlineMs: 120_000, everyMs: 1_000 });
}

function median(rounds: readonly Round[]): Round {
  const of = (figure: keyof Round): number =>
    percentile(
      rounds.map((round) => round[figure]),
      0.5,
    );
  return { perSecond: of("perSecond"), msPerPage: of("msPerPage"), clientMsPerPage: of("clientMsPerPage") };
}

/** Every page is requested equally often, because their sizes differ a lot. */
async function measure({ url, pid }: Server, load: Load, atLeastMs: number): Promise<Round> {
  const clients = Array.from({ length: CLIENTS }, () => new Client(url));
  const usedMs = await processorMs(pid);
  const clientUsedMs = await processorMs(process.pid);
  const startedMs = performance.now();
  let count = 0;
  do {
    const waiting = load.pages.values();
    await Promise.all(
      clients.map(async (client) => {
        for (const page of waiting) await get(client, page, load);
      }),
    );
    count += load.pages.length;
  } while (performance.now() - startedMs < atLeastMs);
  const perSecond = count / ((performance.now() - startedMs) / 1000);
  const msPerPage = ((await processorMs(pid)) - usedMs) / count;
  const clientMsPerPage = ((await processorMs(process.pid)) - clientUsedMs) / count;
  await Promise.all(clients.map((client) => client.close()));
  return { perSecond, msPerPage, clientMsPerPage };
}

async function get(client: Client, page: Page, load: Load): Promise<void> {
  const { modifier, etags, isConditional = false, timestamp = TIMESTAMP } = load;
  const path = `/default/${timestamp}${modifier}/${page.url}`;
  const headers = isConditional ? { "if-none-match": etags.get(path) } : {};
  const { status, etag, length } = await receive(client, { method: "GET", path, headers });
  const isWhole = modifier === MODES.unchanged ? length === page.body.length : length > page.body.length;
  const isRight = isConditional ? status === 304 : status === 200 && isWhole;
  if (!isRight) throw new Error(`${path}: status ${status} with ${length} bytes`);
  etags.set(path, etag);
}

interface Received {
  status: number;
  etag: string;
  length: number;
}

/** Reads a whole response without a stream, because the client shares the cores with the server. */
function receive(client: Client, request: Dispatcher.DispatchOptions): Promise<Received> {
  const received: Received = { status: 0, etag: "", length: 0 };
  return new Promise((resolve, reject) => {
    client.dispatch(request, {
      onRequestStart: () => {},
      onResponseStart: (_controller, status, headers) => {
        received.status = status;
        received.etag = String(headers["etag"]);
      },
      onResponseData: (_controller, chunk) => {
        received.length += chunk.length;
      },
      onResponseEnd: () => resolve(received),
      onResponseError: (_controller, error) => reject(error),
    });
  });
}
