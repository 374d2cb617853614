/**
 * Peers lie about files that an honest peer also has: every file arrives intact, and only the dishonest one is banned.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { afterEach, expect, test } from "vitest";
import { signPieceList } from "../../../node/src/protocol/piece-list.ts";
import { pieceBytesOf, pieceDigests } from "../../../node/src/protocol/pieces.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  eventually,
  holder,
  missingFor,
  PEER,
  puller,
  scriptedServer,
  sendJson,
  serviceKeyOf,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

const DISHONEST = "d".repeat(64);
const MIB = 1024 ** 2;
/** Large enough to be fetched from several peers at once. */
const LARGE = ["one", "two"].map((name) => sampleFile({ name, pages: 1, padding: randomBytes(17 * MIB) }));
const LATER = sampleFile({ name: "later", pages: 1 });

afterEach(stopArchives);

/** One byte of each piece is changed. */
function changed(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.from(bytes);
  for (let at = 7; at < copy.length; at += MIB) copy[at] = (copy[at] ?? 0) ^ 1;
  return copy;
}

/** How a peer falsifies a file. If absent, it is honest. */
interface Lies {
  readonly sends?: (bytes: Uint8Array) => Uint8Array;
  readonly signs?: (bytes: Uint8Array) => Uint8Array;
  readonly lists?: (size: number) => number;
}

interface PeerParts {
  readonly nodeId: string;
  readonly files: typeof LARGE;
  readonly lies?: Lies;
  /** Waited for before the second page of the list. */
  readonly listed: () => Promise<void>;
  /** Waited for before bytes of a file are sent. */
  readonly before?: (hash: string) => Promise<void> | undefined;
  readonly sent?: (hash: string) => void;
}

async function peer({ nodeId, files, lies = {}, listed, before, sent }: PeerParts): Promise<string> {
  const { sends = (bytes) => bytes, signs = (bytes) => bytes, lists = (size) => size } = lies;
  const send = async (response: ServerResponse, hash: string, bytes: Uint8Array, range = "") => {
    await before?.(hash);
    const [, from = 0, to = bytes.length - 1] = /^bytes=(\d+)-(\d+)$/.exec(range) ?? [];
    const start = Number(from);
    const end = Number(to);
    const head = { "content-length": end + 1 - start, "content-range": `bytes ${start}-${end}/${bytes.length}` };
    response.writeHead(range === "" ? 200 : 206, head).end(bytes.subarray(start, end + 1));
    await once(response, "close");
    sent?.(hash);
  };
  const list = async (response: ServerResponse, path: string) => {
    const [, since] = /since=e%3A(\d+)/.exec(path) ?? [];
    if (since !== undefined) await listed();
    const items = files.map(({ sha256: hash, bytes: { length } }, at) => ({
      seq: at + 1,
      op: "have",
      hash,
      size: lists(length),
      t: 0,
      media: "application/gzip",
    }));
    sendJson(response, {
      epoch: "e",
      items: items.slice(Number(since ?? 0)),
      next: `e:${items.length}`,
      more: since === undefined,
    });
  };
  return scriptedServer((path, response, range) => {
    const [, hash = "", isList] = /^\/blob\/(\w{64})(\/pieces)?$/.exec(path) ?? [];
    const bytes = files.find(({ sha256 }) => sha256 === hash)?.bytes;
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/sync/changes")) void list(response, path);
    else if (bytes === undefined) response.writeHead(404).end();
    else if (isList === undefined) void send(response, hash, sends(bytes), range);
    else void signed(nodeId, hash, signs(bytes)).then((answer) => sendJson(response, answer));
  });
}

async function signed(nodeId: string, hash: string, bytes: Uint8Array) {
  const whole = (async function* () {
    yield bytes;
  })();
  const digests: Uint8Array[] = [];
  for await (const digest of pieceDigests(whole, pieceBytesOf(bytes.length))) digests.push(digest);
  const list = { hash, size: bytes.length, digests: Buffer.concat(digests) };
  return signPieceList(list, { nodeId, serviceKey: serviceKeyOf(nodeId).privateKey });
}

/** A barrier for two parties. */
function meeting(): () => Promise<void> {
  const both = Promise.withResolvers<void>();
  let came = 0;
  return () => {
    came += 1;
    if (came === 2) both.resolve();
    return both.promise;
  };
}

test.each<[string, Lies]>([
  ["sends other pieces", { sends: changed }],
  ["signs another list of pieces, and sends what fits it", { sends: changed, signs: changed }],
  ["lists another size", { lists: (size) => size - 1 }],
])("a peer that %s is banned after two files, and the honest one serves them and more", async (_, lies) => {
  const listed = meeting();
  // The honest peer waits for the first lie about each file. Otherwise it might send all of it first.
  const lied = new Map(LARGE.map(({ sha256 }) => [sha256, Promise.withResolvers<void>()]));
  if (lies.sends === undefined) for (const { resolve } of lied.values()) resolve();
  const files = [...LARGE];
  const honest = await peer({ nodeId: PEER, files, listed, before: (hash) => lied.get(hash)?.promise });
  const sent = (hash: string) => lied.get(hash)?.resolve();
  const dishonest = await peer({ nodeId: DISHONEST, files: LARGE, lies, listed, sent });
  const b = await puller({ address: (id) => (id === DISHONEST ? dishonest : honest), peers: [DISHONEST, PEER] });
  await untilPolicyLine(b, (row) => row.peer === PEER && row.held === LARGE.length);
  await eventually("the ban", async () => (await b.registry.metrics()).includes("archivestream_sync_banned_peers 1"));
  files.push(LATER);
  await untilPolicyLine(b, (row) => row.peer === PEER && row.held === files.length);
  const signal = AbortSignal.timeout(DEADLINE_MS);
  for (const { sha256, bytes } of files) {
    expect(await b.archive.services.blobs.blob("default", sha256, signal)).toMatchObject({ size: bytes.length });
  }
});

test("files that a peer lists but no peer has are reported, and the others arrive", async () => {
  const honest = await holder();
  await storeFile(honest.archive, "default", LATER.bytes);
  const invented = Array.from({ length: 300 }, (_, at) => sampleFile({ name: `invented ${at}`, pages: 1 }));
  const items = [...invented, LATER].map(({ sha256: hash, bytes: { length: size } }, at) => ({
    seq: at + 1,
    op: "have",
    hash,
    size,
    t: 0,
    media: "application/gzip",
  }));
  const dishonest = await scriptedServer((path, response) => {
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/sync/changes")) {
      sendJson(response, { epoch: "e", items: path.includes("since=") ? [] : items, next: "e:301", more: false });
    } else response.writeHead(404).end();
  });
  const b = await puller({ address: (id) => (id === DISHONEST ? dishonest : honest.url), peers: [DISHONEST, PEER] });
  await untilPolicyLine(b, (row) => row.peer === PEER && row.held === 1);
  const { missing } = await untilPolicyLine(b, (row) => row.peer === DISHONEST && missingFor("no-holder")(row));
  expect(missing.map(({ hash }) => hash)).not.toContain(LATER.sha256);
});
