/** A download from several peers that lie, vanish or join late: the file is intact and only dishonest peers are blamed. */
import { generateKeyPairSync, hash, randomBytes } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { canMount, smallVolume } from "../../../../../test/testkit/volumes/small-volume.ts";
import { partPath } from "../../../archive/storage/part-file.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { signPieceList } from "../../../protocol/piece-list.ts";
import { pieceDigests } from "../../../protocol/pieces.ts";
import type { PeerCall, PeerCalls } from "../../peers/peer-calls.ts";
import { fetchPieces } from "./fetch-pieces.ts";
import type { Holder } from "./list-source.ts";
import { PartialFiles } from "./partial-files.ts";

const MIB = 1024 ** 2;
const FILE = randomBytes(16 * MIB + 5);
const HASH = hash("sha256", FILE);
const { publicKey, privateKey } = generateKeyPairSync("ed25519");

interface Peer {
  /** The bytes that it sends and signs. Default: the real file. */
  readonly sends?: Uint8Array;
  readonly signs?: Uint8Array | "nothing" | "bare digests" | "later" | "away";
  readonly lists?: number;
  /** Called for each range request: throws, or returns the length at which to truncate the response. */
  readonly fails?: (start: number) => number | undefined;
  /** Sends the start of each range and then stalls. */
  readonly stalls?: boolean;
}

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "pieces-"));
});
afterEach(() => rm(folder, { recursive: true }));

const flipped = (at: number) => {
  const bytes = Buffer.from(FILE);
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  return bytes;
};
const gone = () => Object.assign(new Error("gone"), { name: "PeerError", code: "DIAL_FAILED" });
/** Applies to range requests after the first mebibytes. */
const goneAfter = (mebibytes: number) => (start: number) => {
  if (start >= mebibytes * MIB) throw gone();
  return undefined;
};
const ignored: (bytes: number) => void = () => {};
const idOf = (name: string) => hash("sha256", name);

async function signedBy(name: string, bytes: Uint8Array) {
  const digests: Uint8Array[] = [];
  const whole = (async function* () {
    yield bytes;
  })();
  for await (const digest of pieceDigests(whole, MIB)) digests.push(digest);
  const list = { hash: HASH, size: bytes.length, digests: Buffer.concat(digests) };
  return signPieceList(list, { nodeId: idOf(name), serviceKey: privateKey });
}

/** Peers by name, and how many bytes each sent. */
function network(peers: Readonly<Record<string, Peer>>) {
  const sent = new Map<string, number>();
  const nameOf = (id: string) => Object.keys(peers).find((name) => idOf(name) === id) ?? "";
  const calls: PeerCalls = {
    json: async (id) => {
      const { signs = FILE } = peers[nameOf(id)] ?? {};
      if (signs === "away") throw gone();
      if (signs === "later") return { status: 503, headers: {}, body: {} };
      if (signs === "bare digests")
        throw Object.assign(new Error("no JSON"), { name: "PeerError", code: "BAD_ANSWER" });
      if (signs === "nothing") return { status: 404, headers: {}, body: {} };
      return { status: 200, headers: {}, body: await signedBy(nameOf(id), signs) };
    },
    stream: async (id, { headers }: PeerCall, signal) => {
      const name = nameOf(id);
      const { sends = FILE, fails, stalls } = peers[name] ?? {};
      const [, from = "", to = ""] = /^bytes=(\d+)-(\d+)$/.exec(headers?.["range"] ?? "") ?? [];
      const start = Number(from);
      const end = Number(to);
      const most = fails?.(start) ?? Number.POSITIVE_INFINITY;
      const body = (async function* () {
        for (let at = start; at <= end; at += 262_144) {
          await delay(0, undefined, { signal });
          if (at - start >= most) return;
          const chunk = sends.subarray(at, Math.min(end + 1, at + 262_144));
          sent.set(name, (sent.get(name) ?? 0) + chunk.length);
          yield chunk;
          if (stalls === true) await delay(60_000, undefined, { signal });
        }
      })();
      return { status: 206, headers: { "content-range": `bytes ${start}-${end}/${sends.length}` }, body };
    },
  };
  return { calls, sent };
}

const holdersOf = (peers: Readonly<Record<string, Peer>>): readonly Holder[] =>
  Object.entries(peers).map(([name, { lists = FILE.length }]) => ({
    peer: idOf(name),
    size: lists,
    throttle: undefined,
    isListed: true,
  }));

async function fetched(
  peers: Readonly<Record<string, Peer>>,
  {
    holders = async () => holdersOf(peers),
    signal = AbortSignal.timeout(60_000),
    progress = ignored,
    slots = new Semaphore(),
    blamed = [] as string[],
    into = folder,
    monotonicMs = () => performance.now(),
  } = {},
) {
  const { calls, sent } = network(peers);
  const left: string[] = [];
  const nameOf = (id: string) => Object.keys(peers).find((name) => idOf(name) === id);
  const deps = {
    calls,
    folder: into,
    checkRoom: async () => {},
    received: () => {},
    monotonicMs,
    pace: { windowMs: 60_000, windowBytes: 1 },
    serviceKeyOf: () => publicKey,
    slots,
    nodeId: idOf("self"),
    partial: new PartialFiles(),
    maxPerPeer: 8,
    random: Math.random,
    sleep: (_: number, until: AbortSignal) => delay(1, undefined, { signal: until }),
    blamed: (_: string, { peer, fault }: { peer: string; fault: string }) => blamed.push(`${nameOf(peer)}: ${fault}`),
    left: (_: string, peer: string) => left.push(nameOf(peer) ?? ""),
  };
  const request = { hash: HASH, collection: "default", peer: idOf("a"), maxBytes: 1024 * MIB, progress, holders };
  const file = await fetchPieces(deps, request, signal);
  const bytes = [...sent.values()].reduce((sum, count) => sum + count, 0);
  return { isWhole: file !== undefined && FILE.equals(await readFile(file.path)), blamed, left, sent, bytes };
}

test("three holders serve the file together, with almost no duplicate bytes", async () => {
  const { isWhole, blamed, sent, bytes } = await fetched({ a: {}, b: {}, c: { signs: "nothing" } });
  expect([isWhole, blamed, [...sent.keys()].toSorted()]).toEqual([true, [], ["a", "b", "c"]]);
  expect(bytes - FILE.length).toBeLessThanOrEqual(MIB);
});

/** A dishonest peer's faults. The second list may be missing, because a peer is not blamed for what was not requested. */
test.each<[string, Readonly<Record<string, Peer>>, readonly string[], readonly string[]]>([
  ["sends a wrong byte", { a: {}, b: { sends: flipped(7 * MIB) }, c: {} }, [], ["b: piece"]],
  ["sends nothing but wrong bytes", { a: {}, b: { sends: randomBytes(FILE.length) }, c: {} }, ["b: piece"], []],
  ["signs a wrong list", { a: { signs: flipped(9) }, b: {}, c: {} }, ["a: list"], []],
  ["signs and sends the same wrong bytes", { a: { signs: flipped(9), sends: flipped(9) }, b: {} }, ["a: list"], []],
  [
    "signs a wrong list while another sends a wrong byte",
    { a: { signs: flipped(9) }, b: {}, c: { sends: flipped(MIB) } },
    ["a: list"],
    ["c: piece"],
  ],
  ["lists another size", { a: {}, b: { lists: 10 * MIB }, c: {} }, ["b: size"], []],
  [
    "lists, signs and sends another size",
    { a: { lists: 10 * MIB, signs: FILE.subarray(0, 10 * MIB), sends: FILE.subarray(0, 10 * MIB) }, b: {}, c: {} },
    ["a: size"],
    [],
  ],
])("a peer that %s is blamed, and the download succeeds", async (_, peers, certain, possible) => {
  const { isWhole, blamed } = await fetched(peers);
  expect([isWhole, blamed.filter((one) => !possible.includes(one))]).toEqual([true, certain]);
});

test("a peer that lacks what it lists, and one that dies, are dropped but not blamed", async () => {
  const dies = (start: number) => {
    if (start > 0) throw gone();
    return MIB + 10;
  };
  const { isWhole, blamed, left } = await fetched({ a: {}, b: { fails: dies }, c: {} });
  expect([isWhole, blamed, new Set(left)]).toEqual([true, [], new Set(["b"])]);
});

test("a peer that stalls in the middle of every piece does not block the download, and is not blamed", async () => {
  // Long before the peer's own timeout. The transfer's clock runs faster to keep the test short.
  const signal = AbortSignal.timeout(20_000);
  const monotonicMs = () => performance.now() * 50;
  const { isWhole, blamed } = await fetched({ a: {}, b: { stalls: true }, c: {} }, { signal, monotonicMs });
  expect([isWhole, blamed]).toEqual([true, []]);
});

test("holders appear and disappear during the download", async () => {
  const peers = { a: { fails: (start: number) => (start < 8 * MIB ? 0 : undefined) }, b: {}, c: {} };
  let looks = 0;
  const holders = async () => holdersOf(peers).slice(0, 1 + Math.min(2, looks++ >> 1));
  const { isWhole, blamed } = await fetched(peers, { holders });
  expect([isWhole, blamed]).toEqual([true, []]);
});

test("wherever it is interrupted, it resumes from the downloaded pieces", async () => {
  const ending = new AbortController();
  let here = 0;
  const progress = (bytes: number) => {
    here = bytes;
    if (bytes >= 10 * MIB) ending.abort();
  };
  await expect(fetched({ a: {}, b: {} }, { signal: ending.signal, progress })).rejects.toThrow();
  const { isWhole, bytes } = await fetched({ a: {}, b: {} });
  expect([isWhole, bytes <= FILE.length - here + 2 * MIB]).toEqual([true, true]);
});

test.skipIf(!canMount())(
  "a volume that fills up midway blames no peer, and keeps the downloaded pieces",
  { tags: "system" },
  async () => {
    using volume = smallVolume(24 * MIB);
    const free = await volume.fill(9 * MIB);
    const blamed: string[] = [];
    const into = volume.path;
    await expect(fetched({ a: {}, b: {} }, { into, blamed })).rejects.toMatchObject({ code: "DISK_FULL" });
    await free();
    const { isWhole, bytes } = await fetched({ a: {}, b: {} }, { into, blamed });
    expect([isWhole, blamed, bytes <= FILE.length - 6 * MIB]).toEqual([true, [], true]);
  },
);

test("an earlier sequential download is reused; a damaged piece of it is fetched again", async () => {
  await writeFile(partPath(folder, HASH), flipped(3 * MIB).subarray(0, 10 * MIB + 77));
  const { isWhole, blamed, bytes } = await fetched({ a: {}, b: {} });
  expect([isWhole, blamed, await readdir(folder)]).toEqual([true, [], [`${HASH}.pieces`]]);
  expect(bytes).toBeLessThanOrEqual(FILE.length - 9 * MIB + MIB);
});

test("while its peer cannot provide a list, no downloaded data is discarded", async () => {
  await writeFile(partPath(folder, HASH), FILE.subarray(0, 5 * MIB));
  await expect(fetched({ a: { signs: "later" } })).rejects.toMatchObject({ code: "PEER_BUSY" });
  expect(await readdir(folder)).toEqual([`${HASH}.part`]);
});

test("peers that sign no lists do not cause their downloaded data to be discarded", async () => {
  await writeFile(partPath(folder, HASH), FILE.subarray(0, 5 * MIB));
  const { isWhole, bytes } = await fetched({ a: { signs: "bare digests" }, b: { signs: "nothing" } });
  expect([isWhole, bytes, await readdir(folder)]).toEqual([false, 0, [`${HASH}.part`]]);
});

test("while its peer is offline, a peer that sends corrupt data cannot cause downloaded pieces to be discarded", async () => {
  await writeFile(partPath(folder, HASH), FILE.subarray(0, 5 * MIB));
  const peers = { a: { fails: goneAfter(5) }, b: { sends: randomBytes(FILE.length) } };
  await expect(fetched(peers)).rejects.toThrow("gone");
  expect(await readdir(folder)).toEqual([`${HASH}.pieces`]);
});

test("while the honest holder is offline, a lying peer whose list matches its data destroys nothing, and is blamed immediately", async () => {
  await writeFile(partPath(folder, HASH), FILE.subarray(0, 9 * MIB));
  await expect(fetched({ a: { fails: goneAfter(0) } })).rejects.toThrow("gone");
  const dishonest = { signs: flipped(12 * MIB), sends: flipped(12 * MIB) };
  const blamed: string[] = [];
  const away = fetched({ a: { signs: "away", fails: goneAfter(0) }, b: dishonest }, { blamed });
  await expect(away).rejects.toThrow("gone");
  expect([blamed, await readdir(folder)]).toEqual([["b: list"], [`${HASH}.pieces`]]);
  const { isWhole, bytes } = await fetched({ a: {} });
  expect([isWhole, bytes <= FILE.length - 9 * MIB]).toEqual([true, true]);
});

test("a piece list survives a restart, and is used while its signer is offline", async () => {
  await writeFile(partPath(folder, HASH), FILE.subarray(0, 5 * MIB));
  await expect(fetched({ a: { fails: goneAfter(0) } })).rejects.toThrow("gone");
  const { isWhole, sent } = await fetched({ a: { signs: "away", fails: goneAfter(0) }, b: { signs: "nothing" } });
  expect([isWhole, sent.get("b")]).toEqual([true, FILE.length - 5 * MIB]);
});

test("the download needs no more than the transfer slot that it already has", async () => {
  const slots = new Semaphore();
  const signal = AbortSignal.timeout(20_000);
  for (let taken = 0; taken < 8; taken += 1) await slots.acquire([{ key: `peer ${idOf("a")}`, limit: 8 }], signal);
  expect((await fetched({ a: {} }, { slots, signal })).isWhole).toBe(true);
});

test("without a signed list, the file is fetched from one peer", async () => {
  const { isWhole, bytes } = await fetched({ a: { signs: "nothing" }, b: { signs: "nothing" } });
  expect([isWhole, bytes, await readdir(folder)]).toEqual([false, 0, []]);
});
