/**
 * Reads, uploads and takes pages down, through the Services of archives and at each of their pods, and prints every
 * request as a line of JSON. After SIGUSR2 it prints which pages each pod shows instead. Runs in a pod that has only this file.
 */
import { createHash, randomUUID } from "node:crypto";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import type { ClientLog, LoggedRequest, Search } from "./client-log.ts";

export interface ClientArchive {
  readonly name: string;
  readonly token: string;
  /** Full DNS names. */
  readonly writeHost: string;
  readonly readHost: string;
  readonly pods: readonly Required<Target>[];
  /** The number of pages that the client uploads first, and then keeps searching. */
  readonly stock?: number | undefined;
}

interface Target {
  readonly host: string;
  readonly pod?: string;
}

interface Received {
  readonly body: string;
  readonly lacking: readonly string[] | undefined;
}

const EVERY_MS = { readAtService: 1_000, writeAtService: 2_000, writeAtPod: 3_000, readAtPod: 5_000, inventory: 3_000 };
/** The kernel accepts connections, so this is enough on a busy machine too. */
const CONNECT_MS = 4_000;
/** More than the 30 seconds for which a pod holds requests while it changes its role. */
const RESPONSE_MS = 35_000;
/** A replica refuses a write that another replica has forwarded. So with this header, an acknowledgement is the pod's own. */
const NO_FORWARDING = { via: "1.1 read-replica" };
const COLLECTION = "/api/v1/collections/default";
const SITE = `https://run-${randomUUID().slice(0, 8)}.example/`;

const STOCK = { word: "lichen", words: 200, pagesPerFile: 500 };

const resolver = new Resolver();
let isWriting = true;
let files = 0;

const print = (entry: ClientLog[number]) => process.stdout.write(`${JSON.stringify(entry)}\n`);

/** Uses a new connection, so that a Service chooses a pod each time. Throws unless the response is a success. */
async function send({ host, pod }: Target, path: string, headers = {}, body?: Buffer | string): Promise<Received> {
  const [address] = await resolver.resolve4(host);
  const sent = request(`http://${address}:8080${path}`, {
    method: body === undefined ? "GET" : "POST",
    headers: { ...headers, ...(pod === undefined ? {} : NO_FORWARDING) },
    agent: false,
    timeout: CONNECT_MS,
    signal: AbortSignal.timeout(RESPONSE_MS),
  });
  // After a stall of this process, timers run before it learns of the connection.
  sent.on("timeout", () => setImmediate(() => sent.socket?.connecting && sent.destroy(new Error("no connection"))));
  // Errors after the response's start also end its body.
  sent.on("error", () => undefined);
  const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
  const received = await text(response);
  const lacking = response.headers["archive-lacking-replicas"]?.toString().split(", ");
  if (Number(response.statusCode) < 300) return { body: received, lacking };
  throw new Error(`${response.statusCode} ${/"code":"([^"]+)"/.exec(received)?.[1] ?? received.slice(0, 200)}`);
}

const sha256Of = (content: Buffer | string) => createHash("sha256").update(content).digest("hex");

const fileOf = (...pages: string[]) =>
  Buffer.concat(pages.map((page) => warcRecord(`${SITE}${page}`, `${SITE}${page}`, randomUUID())));

/** Has the same bytes for every client, so the stock does not grow from one scenario to the next. */
function stockFile(first: number, pages: number): Buffer {
  const records = Array.from({ length: pages }, (_none, at) => {
    const number = first + at;
    const words = Array.from(
      { length: STOCK.words },
      (_word, place) => `w${((number + 1) * (place + 7) ** 2) % 20_011}`,
    );
    const id = `00000000-0000-4000-8000-${String(number).padStart(12, "0")}`;
    return warcRecord(`https://stock.example/${number}`, `${STOCK.word} ${words.join(" ")}`, id);
  });
  return Buffer.concat(records);
}

function warcRecord(url: string, content: string, id: string): Buffer {
  const block = `HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n<title>Moss</title><p>${content}`;
  const head = [
    "WARC/1.1",
    "WARC-Type: response",
    `WARC-Record-ID: <urn:uuid:${id}>`,
    "WARC-Date: 2024-01-01T00:00:00Z",
    `WARC-Target-URI: ${url}`,
    "Content-Type: application/http;msgtype=response",
    `Content-Length: ${block.length}`,
  ];
  return gzipSync(`${head.join("\r\n")}\r\n\r\n${block}\r\n\r\n`);
}

async function whileWriting(everyMs: number, action: (turn: number) => Promise<unknown>): Promise<void> {
  await delay(Math.random() * everyMs);
  for (let turn = 1; isWriting; turn++) await Promise.all([action(turn), delay(everyMs)]);
}

async function useArchive({
  name: archive,
  token,
  writeHost,
  readHost,
  pods,
  stock = 0,
}: ClientArchive): Promise<void> {
  const headersFor = (type: string) => ({ authorization: `Bearer ${token}`, "content-type": type });
  /** Each file has one page that stays, and one that may be taken down. So a lost file cannot pass for a takedown. */
  const removable: string[] = [];
  /** The pods that have acknowledged every write since they listed their pages as the primary. */
  const primaries = new Set<string>();

  async function logged(
    kind: LoggedRequest["kind"],
    { host, pod }: Target,
    page: string,
    action: () => Promise<Received>,
    sha256?: string,
  ) {
    const sentMs = Date.now();
    const { failure, lacking } = await action().then(
      (received) => ({ failure: undefined, lacking: received.lacking }),
      (error: Error) => ({ failure: error.message, lacking: undefined }),
    );
    print({ kind, archive, pod, page, sentMs, endedMs: Date.now(), failure, lacking, sha256 });
    if (kind !== "read" && pod !== undefined) {
      if (failure !== undefined) primaries.delete(pod);
      // After a failure, the next acknowledged write tries again.
      else if (!primaries.has(pod)) await printTakeover({ host, pod }).catch(() => undefined);
    }
    return failure === undefined;
  }

  async function printTakeover(target: Required<Target>) {
    const sentMs = Date.now();
    print({ kind: "takeover", archive, pod: target.pod, sentMs, pages: await pagesAt(target) });
    primaries.add(target.pod);
  }

  const upload = (target: Target, file: Buffer) =>
    send(target, `${COLLECTION}/warcs`, headersFor("application/warc"), file);

  async function write(target: Target, turn: number) {
    const page = turn % 3 === 0 ? removable.shift() : undefined;
    if (page === undefined) {
      const file = files++;
      const [kept, other] = [`${file}/kept`, `${file}/removable`];
      const content = fileOf(kept, other);
      if (await logged("upload", target, kept, () => upload(target, content), sha256Of(content))) removable.push(other);
      return;
    }
    const body = JSON.stringify({ address: `${SITE}${page}`, reason: "personal data" });
    const takeDown = () => send(target, `${COLLECTION}/withdrawn-pages`, headersFor("application/json"), body);
    if (!(await logged("takedown", target, page, takeDown))) removable.push(page);
  }

  async function read(target: Target) {
    const received = await send(target, `/default/20240101000000id_/${SITE}first`);
    if (!received.body.endsWith(`${SITE}first`)) throw new Error("another page");
    return received;
  }

  async function pagesAt(target: Target) {
    const { body } = await send(target, `/default/cdx?url=${SITE}*&limit=100000`);
    return [...new Set(body.match(/\d+\/(kept|removable)/g))];
  }

  async function printInventory(target: Required<Target>) {
    print({ kind: "inventory", archive, pod: target.pod, pages: await pagesAt(target) });
  }

  async function search(): Promise<Pick<Search, "outcome" | "detail">> {
    const { body } = await send({ host: readHost }, `/api/v1/search?q=${STOCK.word}&scope=local&limit=1`);
    const { total, coverage } = JSON.parse(body) as { total: number; coverage: { local: { status: string } } };
    if (coverage.local.status !== "ok") return { outcome: "partial", detail: `${coverage.local.status}: ${total}` };
    return total === stock ? { outcome: "complete" } : { outcome: "silent", detail: String(total) };
  }

  async function printSearch() {
    const sentMs = Date.now();
    const result = await search().catch((error: Error) => ({ outcome: "failed", detail: error.message }) as const);
    print({ kind: "search", archive, sentMs, ...result });
  }

  async function loadStock() {
    for (let first = 0; first < stock; first += STOCK.pagesPerFile)
      await untilSuccess(() =>
        upload({ host: writeHost }, stockFile(first, Math.min(STOCK.pagesPerFile, stock - first))),
      );
    await untilSuccess(async () => {
      const result = await search();
      if (result.outcome !== "complete") throw new Error(`the stock is not indexed: ${result.detail}`);
    });
  }

  const keepReading = (target: Target, everyMs: number) =>
    whileWriting(everyMs, () => logged("read", target, "first", () => read(target)));

  if (stock > 0) await loadStock();
  await untilSuccess(() => upload({ host: writeHost }, fileOf("first")));
  for (const target of [...pods, { host: readHost }]) await untilSuccess(() => read(target));
  await Promise.all([
    whileWriting(EVERY_MS.writeAtService, (turn) => write({ host: writeHost }, turn)),
    keepReading({ host: readHost }, EVERY_MS.readAtService),
    stock > 0 && whileWriting(EVERY_MS.readAtService, printSearch),
    ...pods.map((pod) => whileWriting(EVERY_MS.writeAtPod, (turn) => write(pod, turn))),
    ...pods.map((pod) => keepReading(pod, EVERY_MS.readAtPod)),
  ]);
  for (;;) {
    for (const pod of pods) await untilSuccess(() => printInventory(pod));
    await delay(EVERY_MS.inventory);
  }
}

async function untilSuccess(action: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await action();
      return;
    } catch (error) {
      process.stderr.write(`${String(error)}\n`);
      await delay(EVERY_MS.readAtService);
    }
  }
}

process.on("SIGUSR2", () => {
  isWriting = false;
});
await Promise.all((JSON.parse(String(process.env["ARCHIVES"])) as ClientArchive[]).map(useArchive));
