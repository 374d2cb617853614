/** Bench `peer-page`: a page with 50 images that only a peer 150 ms away holds, loaded as a browser does. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncProcess, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { table } from "../table.ts";

const ROUND_TRIP_MS = 150;
const IMAGES = 50;
const IMAGE_BYTES = 20_000;
/** What a browser opens to one host over HTTP/1.1. */
const CONNECTIONS = 6;
const SITES = ["first", "second", "third"];
/** The same page in the reader's own archive shows what the machine takes without the link. */
const LOCAL = "local";
const TARGET_SECONDS = 2;

const pageOf = (site: string) => `https://${site}.example/`;
const imagesOf = (site: string) => Array.from({ length: IMAGES }, (_none, at) => `${pageOf(site)}${at}.png`);

function recordsOf(site: string): readonly Buffer[] {
  const markup = imagesOf(site).map((url) => `<img src="${url}">`);
  const image = () => httpResponse({ body: randomBytes(IMAGE_BYTES), headers: { "Content-Type": "image/png" } });
  return [
    pageRecord(pageOf(site), markup.join("")),
    ...imagesOf(site).map((uri) => warcRecord({ uri, block: image() })),
  ];
}

/** Delays each direction by half the round trip, and a new connection by a whole one, as the TCP handshake does. */
async function distantLink(port: number) {
  const open = new Set<Socket>();
  const server = createServer({ noDelay: true }, (caller) => {
    const target = connect({ port, host: "127.0.0.1", noDelay: true });
    const establishedMs = performance.now() + ROUND_TRIP_MS;
    for (const [from, to] of [
      [caller, target],
      [target, caller],
    ] as const) {
      let sent = Promise.resolve();
      open.add(from);
      // What was sent before the close still arrives.
      from.on("error", () => {}).on("close", () => void sent.then(() => to.end()));
      from.on("data", (chunk) => {
        const due = pause(Math.max(0, establishedMs - performance.now()) + ROUND_TRIP_MS / 2);
        sent = sent.then(async () => void to.write(await due.then(() => chunk)));
      });
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const close = (): void => {
    server.close();
    for (const socket of open) socket.destroy();
  };
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, [Symbol.dispose]: close };
}

/** Completed requests for captures and look-ups. */
async function requestsAt({ node }: SyncNode): Promise<number> {
  const text = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  const counts = text.matchAll(
    /^archivestream_http_request_duration_seconds_count\{.*\/federation\/(?:captures|read).* (\d+)$/gm,
  );
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

async function load(client: NodeClient, site: string): Promise<number> {
  const get = async (modifier: string, url: string) => {
    const { status } = await client.call(`/memento/20260102030405${modifier}_/${url}`);
    if (status !== 200) throw new Error(`${url} was answered with ${status}`);
  };
  const startedMs = performance.now();
  await get("mp", pageOf(site));
  const left = imagesOf(site).values();
  const connection = async () => {
    for (const url of left) await get("im", url);
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, connection));
  return (performance.now() - startedMs) / 1_000;
}

export async function run(): Promise<void> {
  try {
    const [reader, peer] = await Promise.all([startSyncProcess(), startSyncProcess()]);
    using link = await distantLink(Number(new URL(peer.node.url).port));
    await using archive = new NodeArchive(peer.node);
    await archive.upload(gzipEach([...SITES.flatMap(recordsOf), pageRecord(pageOf("ready"))]));
    await peer.addPeer(reader);
    await reader.addPeer(peer, link.url);
    await using atReader = new NodeArchive(reader.node);
    await atReader.upload(gzipEach(recordsOf(LOCAL)));
    await using client = nodeClient(reader.node.url, { ca: reader.node.caPem });
    const isConnected = async () => (await atReader.get(`/memento/2026mp_/${pageOf("ready")}`)).status === 200;
    await waitUntil("a connection to the peer", isConnected, { deadlineMs: 60_000 });
    const rows: (string | number)[][] = [];
    for (const site of [LOCAL, ...SITES]) {
      for (const visit of ["first", "second"]) {
        const before = await requestsAt(peer);
        const usedMs = await processorMs(reader.process.pid);
        const seconds = await load(client, site);
        const cpuMs = (await processorMs(reader.process.pid)) - usedMs;
        rows.push([`${site} page, ${visit} visit`, seconds, cpuMs, (await requestsAt(peer)) - before]);
      }
    }
    console.log(
      table([`${IMAGES} images, ${ROUND_TRIP_MS} ms`, "seconds", "reader's CPU ms", "requests to the peer"], rows),
    );
    console.log(`\nThe target is ${TARGET_SECONDS} s, and no requests on a second visit.`);
  } finally {
    await stopNodes();
  }
}
