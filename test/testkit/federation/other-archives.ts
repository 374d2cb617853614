/** Clients of Memento and CDX archives, and servers that behave as the documentation of such services says. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { gzipSync } from "node:zlib";
import { Registry } from "prom-client";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { OtherArchiveClients } from "../../../node/src/federation/other-archives/clients.ts";
import type {
  ArchiveAddress,
  ListQuery,
  OtherArchive,
  OtherCapture,
} from "../../../node/src/federation/other-archives/other-archive.ts";
import { epochSecondsOf } from "../../../node/src/model/captures/timestamp.ts";
import { type SiteHandler, startWebsite, type Website } from "../servers/website.ts";

export function archiveClient(address: Omit<ArchiveAddress, "id" | "name">): OtherArchive & AsyncDisposable {
  const addresses = [{ id: "other", name: "Other", ...address }];
  const clients = new OtherArchiveClients({ addresses: () => addresses, registry: new Registry() });
  const [client] = clients.all();
  if (client === undefined) throw new Error("there is no client");
  return Object.assign(client, { [Symbol.asyncDispose]: () => clients.close() });
}

export async function allListed(archive: OtherArchive, query: ListQuery): Promise<readonly OtherCapture[]> {
  const parts: (readonly OtherCapture[])[] = [];
  for await (const part of archive.list(query, AbortSignal.timeout(120_000))) parts.push(part);
  return parts.flat();
}

export interface HeldCapture {
  readonly url: string;
  readonly timestamp: string;
  readonly body?: string;
  readonly status?: number;
  readonly location?: string;
}

/**
 * - `wayback`: index at `/cdx/search/cdx`, compressed, with resumption keys; replay at `/web/`
 * - `arquivo`: index at `/wayback/cdx`, as CDXJ; replay at `/wayback/`
 * - `outback`: index at `/index`, with eleven fields and no times for prefixes; a separate replay at `/web/`
 */
export type Service = "wayback" | "arquivo" | "outback";

export interface SimulatedArchive extends Website {
  readonly cdxUrl: string;
  /** While it is set, it responds in place of the archive. */
  override: SiteHandler | undefined;
  readonly respond: SiteHandler;
}

const INDEX_PATHS = { wayback: "/cdx/search/cdx", arquivo: "/wayback/cdx", outback: "/index" };
const DIGEST = "Q4YULN754FHV2U6Q5JUT6Q2P57WEWNNY";
const REPLAY = /^\/(web|wayback)\/(\d{14})id_\/(.+)$/;

type Row = HeldCapture & { readonly key: string };

export async function simulatedArchive(service: Service, captures: readonly HeldCapture[]): Promise<SimulatedArchive> {
  const rows = captures
    .map((capture) => ({ ...capture, key: surt(capture.url) }))
    .sort((a, b) => (`${a.key} ${a.timestamp}` < `${b.key} ${b.timestamp}` ? -1 : 1));
  const respond: SiteHandler = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://archive.test");
    if (pathname === INDEX_PATHS[service]) sendIndex(service, rows, searchParams, response);
    else sendCapture(rows, request, response);
  };
  const site = await startWebsite(() => archive.override ?? respond);
  const archive: SimulatedArchive = { ...site, cdxUrl: site.url + INDEX_PATHS[service], override: undefined, respond };
  return archive;
}

function nearestFirst(rows: readonly Row[], timestamp: string): readonly Row[] {
  const distance = (row: Row) => Math.abs(epochSecondsOf(row.timestamp) - epochSecondsOf(timestamp));
  return rows.toSorted((a, b) => distance(a) - distance(b));
}

function selected(rows: readonly Row[], query: URLSearchParams): readonly Row[] {
  const key = surt(query.get("url") ?? "");
  const [from, to] = [(query.get("from") ?? "").padEnd(14, "0"), (query.get("to") ?? "").padEnd(14, "9")];
  const after = query.get("resumeKey") ?? "";
  const found = rows
    .filter((row) => (query.get("matchType") === "prefix" ? row.key.startsWith(key) : row.key === key))
    .filter((row) => row.timestamp >= from && row.timestamp <= to && `${row.key} ${row.timestamp}` > after);
  const closest = query.get("closest");
  return closest === null ? found : nearestFirst(found, closest);
}

function lineOf(service: Service, { key, timestamp, url, status = 200 }: Row): string {
  const fields = { url, mime: "text/html", status: String(status), digest: DIGEST };
  if (service === "arquivo") return `${key} ${timestamp} ${JSON.stringify({ ...fields, collection: "AWP1" })}\n`;
  const rest = service === "outback" ? "- - 2248 396 crawl.warc.gz" : "1415";
  return `${key} ${timestamp} ${Object.values(fields).join(" ")} ${rest}\n`;
}

function sendIndex(service: Service, rows: readonly Row[], query: URLSearchParams, response: ServerResponse): void {
  if (service === "outback" && query.get("matchType") === "prefix" && (query.has("from") || query.has("to"))) {
    response.writeHead(500).end("from={timestamp} and to={timestamp} are only implemented for exact matches");
    return;
  }
  const found = selected(rows, query);
  const page = found.slice(0, Number(query.get("limit") ?? found.length));
  const text = page.map((row) => lineOf(service, row)).join("");
  const last = page.length < found.length && query.has("showResumeKey") ? page.at(-1) : undefined;
  if (service !== "wayback") response.end(text);
  else {
    const key = last && new URLSearchParams({ key: `${last.key} ${last.timestamp}!` }).toString().slice("key=".length);
    response
      .writeHead(200, { "content-encoding": "gzip" })
      .end(gzipSync(key === undefined ? text : `${text}\n${key}\n`));
  }
}

function sendCapture(rows: readonly Row[], request: IncomingMessage, response: ServerResponse): void {
  const [, base, timestamp = "", url = ""] = REPLAY.exec(request.url ?? "") ?? [];
  const held = rows.filter(({ key }) => url !== "" && key === surt(url));
  const [row] = nearestFirst(held, timestamp);
  if (row === undefined) response.writeHead(404, { "content-type": "text/html" }).end("<p>Not archived");
  else if (row.timestamp !== timestamp) {
    response.writeHead(302, { location: `/${base}/${row.timestamp}id_/${row.url}` }).end();
  } else {
    response.writeHead(row.status ?? 200, {
      "content-type": "text/html",
      "memento-datetime": new Date(epochSecondsOf(timestamp) * 1_000).toUTCString(),
      link: `<${row.url}>; rel="original", </${base}/timemap/link/${row.url}>; rel="timemap"`,
      "x-archive-orig-server": "Apache",
      "x-archive-orig-date": "Fri, 01 Jan 2010 00:00:00 GMT",
      "x-app-server": "wwwb-app52",
      "x-archive-orig-content-length": "1",
      "set-cookie": "archive=1",
      server: "nginx",
      ...(row.location && { location: `http://${request.headers.host}/${base}/${timestamp}id_/${row.location}` }),
    });
    response.end(row.body ?? `${row.url} at ${timestamp}`);
  }
}
