/** However a transfer is corrupted, the file either arrives intact or is rejected and leaves nothing behind. */
import { hash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { partPath } from "../../../archive/storage/part-file.ts";
import { fetchFile, type TransferDeps } from "./transfer.ts";

const FILE = Buffer.from("WARC/1.1\r\nWARC-Type: warcinfo\r\nContent-Length: 4\r\n\r\ntest\r\n\r\n".repeat(4));
const HASH = hash("sha256", FILE);

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "transfer-"));
});
afterEach(() => rm(folder, { recursive: true }));

/** A peer that serves ranges of `bytes` and truncates each response after the given length. */
function peer(bytes: Uint8Array, maxBytes = Number.POSITIVE_INFINITY) {
  const ranges: (string | undefined)[] = [];
  const stream: TransferDeps["calls"]["stream"] = async (_peer, { headers }) => {
    const range = headers?.["range"];
    ranges.push(range);
    const from = Number(/^bytes=(\d+)-$/.exec(range ?? "")?.[1] ?? 0);
    const part = { "content-range": `bytes ${from}-${bytes.length - 1}/${bytes.length}` };
    const body = (async function* () {
      yield bytes.subarray(from, from + maxBytes);
    })();
    const whole = { "content-length": String(bytes.length) };
    return { status: range === undefined ? 200 : 206, headers: range === undefined ? whole : part, body };
  };
  return { stream, ranges };
}

function fetched(calls: Pick<ReturnType<typeof peer>, "stream">, windowMs = 60_000) {
  const deps = {
    calls,
    folder,
    checkRoom: async () => {},
    received: () => {},
    monotonicMs: () => performance.now(),
    pace: { windowMs, windowBytes: FILE.length },
  };
  const request = { peer: "a", hash: HASH, size: FILE.length, maxBytes: FILE.length };
  return fetchFile(deps, request, AbortSignal.timeout(60_000));
}

test("whichever byte arrives wrong, the file is refused, nothing of it is kept, and the next attempt starts from the beginning", {
  tags: "system",
}, async () => {
  for (let at = 0; at < FILE.length; at += 1) {
    const flipped = Buffer.from(FILE);
    flipped[at] = (flipped[at] ?? 0) ^ 1;
    await expect(fetched(peer(flipped)), `byte ${at}`).rejects.toMatchObject({ code: "WRONG_BYTES" });
    expect(await readdir(folder)).toEqual([]);
  }
  const file = await fetched(peer(FILE));
  expect(await readFile(file.path)).toEqual(FILE);
  await rm(file.path);
});

test("wherever the connection ends, the next attempt requests only the rest", { tags: "system" }, async () => {
  for (let at = 1; at < FILE.length; at += 1) {
    await expect(fetched(peer(FILE, at)), `byte ${at}`).rejects.toMatchObject({ code: "CUT_OFF" });
    const rest = peer(FILE);
    const file = await fetched(rest);
    expect([rest.ranges, await readFile(file.path)]).toEqual([[`bytes=${at}-`], FILE]);
    await rm(file.path);
  }
});

test.each([
  ["sends nothing more", 60_000],
  ["sends a byte now and then", 5],
])("a peer that starts and then %s is dropped after a while, and the received part is kept", async (_, pauseMs) => {
  const stream: TransferDeps["calls"]["stream"] = async (_peer, _call, signal) => {
    const body = (async function* () {
      yield FILE.subarray(0, 100);
      for (let at = 100; ; at += 1) {
        await delay(pauseMs, undefined, { signal });
        yield FILE.subarray(at, at + 1);
      }
    })();
    return { status: 200, headers: { "content-length": String(FILE.length) }, body };
  };
  await expect(fetched({ stream }, 200)).rejects.toMatchObject({ code: "PEER_SILENT" });
  const rest = peer(FILE);
  const file = await fetched(rest);
  expect(Number(/^bytes=(\d+)-$/.exec(rest.ranges[0] ?? "")?.[1])).toBeGreaterThanOrEqual(100);
  expect([rest.ranges.length, await readFile(file.path)]).toEqual([1, FILE]);
  await rm(file.path);
});

test("a part that a crash left damaged costs one more transfer, not the file", async () => {
  await writeFile(partPath(folder, HASH), Buffer.alloc(10, 7));
  const calls = peer(FILE);
  const file = await fetched(calls);
  expect([calls.ranges, await readFile(file.path)]).toEqual([["bytes=10-", undefined], FILE]);
  await rm(file.path);
});

test.each([
  ["another size than listed", { "content-length": String(FILE.length - 1) }, "WRONG_BYTES"],
  ["more than is taken", { "content-length": String(FILE.length + 1) }, "TOO_LARGE"],
  ["another encoding", { "content-length": String(FILE.length), "content-encoding": "gzip" }, "WRONG_BYTES"],
])("a peer that announces %s is not read", async (_, headers, code) => {
  let isRead = false;
  const body = (async function* () {
    isRead = true;
    yield FILE;
  })();
  await expect(fetched({ stream: async () => ({ status: 200, headers, body }) })).rejects.toMatchObject({ code });
  expect([isRead, await readdir(folder)]).toEqual([false, []]);
});
