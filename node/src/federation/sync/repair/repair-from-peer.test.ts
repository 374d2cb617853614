/** Repair when the peer's response never ends, or when the file is withdrawn during the repair. */
import { hash } from "node:crypto";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RepairDeps, repairFromPeer } from "./repair-from-peer.ts";

const FILE = Buffer.from("all of a file");
const DAMAGED = Buffer.from("all of a pile");
const HASH = hash("sha256", FILE);

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "mending-"));
  await writeFile(join(folder, "stored"), DAMAGED);
});
afterAll(() => rm(folder, { recursive: true }));

/** @param pieces - the peer's response to a request for digests */
async function mended(pieces: () => AsyncIterable<Uint8Array>, isHeld = true) {
  const signals: AbortSignal[] = [];
  const deps: RepairDeps = {
    calls: {
      stream: async (_peer, { path }, signal) => {
        signals.push(signal);
        if (path.endsWith("/pieces")) return { status: 200, headers: {}, body: pieces() };
        return { status: 206, headers: {}, body: chunks(FILE) };
      },
    },
    stored: { repair: async () => isHeld, pathOf: () => join(folder, "stored") },
    checkRoom: async () => {},
    throttle: { pass: async () => {} },
    pace: { windowMs: 60_000, windowBytes: 1 },
    monotonicMs: () => performance.now(),
  };
  const mending = { hash: HASH, size: FILE.length, peer: "a", copy: join(folder, "copy") };
  const outcome = await repairFromPeer(deps, mending, new AbortController().signal).catch((error: unknown) => error);
  return { outcome, calls: signals.map(({ aborted }) => (aborted ? "ended" : "open")) };
}

async function* chunks(bytes: Uint8Array): AsyncGenerator<Uint8Array, void> {
  yield bytes;
}

async function* endless(): AsyncGenerator<Uint8Array, void> {
  for (;;) yield Buffer.alloc(1_000);
}

test("a peer that sends endless digests is dropped, and its response is closed", async () => {
  const { outcome, calls } = await mended(endless);
  expect(outcome).toMatchObject({ code: "BAD_LIST" });
  expect(calls).toEqual(["ended"]);
});

test("a file that was withdrawn in the meantime is not reported as repaired, and no copy of it is left", async () => {
  const digests = () => chunks(hash("sha256", FILE, "buffer"));
  expect((await mended(digests)).outcome).toBe(FILE.length);
  expect((await mended(digests, false)).outcome).toBeUndefined();
  expect(await readdir(folder)).toEqual(["stored"]);
});
