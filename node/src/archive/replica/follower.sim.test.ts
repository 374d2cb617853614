import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { REPLICA_WAIT_MS } from "../../model/replicas/lacking-replicas.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { StorageError } from "../storage/errors.ts";
import { Absence } from "./absence.ts";
import { Follower, type FollowerParts } from "./follower.ts";
import { PendingRestrictions } from "./pending-restrictions.ts";
import { ReplicaProgress } from "./progress.ts";

const HASH = "a".repeat(64);
const LINE = Buffer.from(
  `${JSON.stringify({ collection: "web", hash: HASH, size: 1, receivedAt: "2026-01-02T03:04:05Z" })}\n`,
);
const BLOCK = Buffer.from(
  `${JSON.stringify({ kind: "peer-block", key: HASH, value: true, author: "", editedAt: "2026-01-02T03:04:05Z" })}\n`,
);
const signal = new AbortController().signal;

/** A journal that only counts bytes, and a primary that is told what to answer. */
async function following(
  page: FollowerParts["primary"]["page"],
  take: FollowerParts["journal"]["take"],
  {
    ingestMissing = async () => {},
    monotonicMs = () => 0,
  }: Partial<Pick<FollowerParts["journal"], "ingestMissing"> & Pick<FollowerParts, "monotonicMs">> = {},
) {
  const dir = await tempDir("follower");
  const memory = new ReplicaProgress(join(dir.path, "replica.json"));
  const files = dataFiles(dir.path);
  await writeFile(files.journal, "");
  const shared = {
    primary: { page, file: async () => (async function* () {})() },
    state: new NodeState(),
    logger: { info: () => {}, warn: () => {} },
  };
  let bytes = 0;
  const follower = new Follower({
    journal: {
      place: async () => ({ bytes, mark: "" }),
      take: async (lines, ...rest) => {
        await take(lines, ...rest);
        bytes += lines.lines.length;
      },
      ingestMissing,
    },
    ...shared,
    memory,
    restrictions: new PendingRestrictions({ ...shared, files }),
    absence: new Absence({ ...shared, dataDir: dir.path, member: "replica" }),
    monotonicMs,
    now: () => new Date(0),
  });
  const end = async () => {
    await follower.stop();
    await dir.remove();
  };
  return { follower, memory, state: shared.state, [Symbol.asyncDispose]: end };
}

/** As a primary that has nothing new. */
const silent = (until: AbortSignal) =>
  new Promise<never>((_resolve, reject) => until.addEventListener("abort", () => reject(until.reason as Error)));

/** As a primary that responds with one line at a time. */
function journalOf(...lines: readonly Buffer[]): FollowerParts["primary"]["page"] {
  const all = Buffer.concat(lines);
  return async ({ bytes }, waits, until) =>
    waits ? silent(until) : { lines: all.subarray(bytes, all.indexOf("\n", bytes) + 1), end: all.length };
}

test.each([
  ["waits behind a hanging transfer", [LINE, LINE, BLOCK], true],
  ["cannot be applied", [BLOCK], false],
])("a replica is closed while a restriction %s", async (_name, lines, hangs) => {
  const repair = Promise.withResolvers<void>();
  let isRepaired = false;
  await using replica = await following(journalOf(...lines), async () => {
    if (hangs) await repair.promise;
    if (!isRepaired) throw new Error("the catalog is locked");
  });
  const started = replica.follower.start(signal);
  await expect.poll(() => replica.state.isOutdated, { timeout: 30_000 }).toBe(true);
  isRepaired = true;
  repair.resolve();
  await started;
  expect(replica.state.isOutdated).toBe(false);
});

test("a replica is closed if the primary goes on with another journal", async () => {
  await using replica = await following(
    async ({ mark }) => (mark === "" ? undefined : { lines: LINE, end: LINE.length }),
    async () => {},
  );
  await replica.follower.start(signal);
  expect(replica.state.isOutdated).toBe(true);
});

test("a restriction is confirmed in time, even if the primary returns just after a failed request", async () => {
  const returned = Promise.withResolvers<void>();
  let [failures, confirmed] = [0, 0];
  await using replica = await following(
    async (after, ...rest) => {
      if (failures < 10) {
        if (++failures === 10) returned.resolve();
        throw new Error("the connection was refused");
      }
      if (after.isProbe !== true) confirmed = after.bytes;
      return journalOf(BLOCK)(after, ...rest);
    },
    () => delay(1_000),
  );
  const started = replica.follower.start(signal);
  await returned.promise;
  await delay(REPLICA_WAIT_MS);
  const inTime = confirmed;
  await started;
  expect(inTime).toBe(BLOCK.length);
});

test("no file is left out because the volume of the replica is full", async () => {
  let tries = 0;
  let isGiven = false;
  await using replica = await following(journalOf(LINE), async (_lines, fetch) => {
    isGiven = (await fetch(HASH, signal)) !== undefined;
    tries += 1;
    if (tries < 10) throw new StorageError("DISK_FULL", { reason: "test" });
  });
  await replica.follower.start(signal);
  expect({ tries, isGiven, missing: replica.memory.missing }).toEqual({ tries: 10, isGiven: true, missing: [] });
});

test("a replica is ready when it has what the primary had at its start, although new files keep arriving", async () => {
  let taken = 0;
  await using replica = await following(
    async ({ bytes }) => ({ lines: LINE, end: bytes + 3 * LINE.length }),
    async () => {
      taken += 1;
      await new Promise((resolve) => setImmediate(resolve));
    },
  );
  await replica.follower.start(signal);
  expect(taken).toBeGreaterThanOrEqual(3);
  expect(replica.follower.behind).toBeGreaterThan(0);
});

test("a replica does not report being up to date when the primary lost its volume", async () => {
  let isLost = false;
  await using replica = await following(
    async ({ bytes }) => {
      await new Promise((resolve) => setImmediate(resolve));
      return isLost ? undefined : { lines: Buffer.alloc(0), end: bytes };
    },
    async () => {},
  );
  await replica.follower.start(signal);
  expect(replica.follower.behind).toBe(0);
  isLost = true;
  await expect.poll(() => replica.follower.behind).toBeUndefined();
  expect(replica.follower.isDisconnected).toBe(true);
});

test("a replica with files that the primary lacks serves after a restart too, so that the primary can recover them", async () => {
  await using replica = await following(
    async () => undefined,
    async () => {},
  );
  await replica.follower.start(signal);
  expect(replica.memory.hasCaughtUp).toBe(true);
});

test("a file that the primary cannot serve is retried with backoff", async () => {
  let atMs = 0;
  const askedAtMs: number[] = [];
  await using replica = await following(
    async ({ bytes, isProbe }) => {
      await new Promise((resolve) => setImmediate(resolve));
      if (isProbe !== true) atMs += 1_000;
      return { lines: Buffer.alloc(0), end: bytes };
    },
    async () => {},
    {
      monotonicMs: () => atMs,
      ingestMissing: async () => {
        askedAtMs.push(atMs);
        throw new Error("damaged");
      },
    },
  );
  const entry = { collection: "web", hash: HASH, filename: undefined, size: 1, receivedAt: "2026-01-02T03:04:05Z" };
  await replica.memory.follow([entry], [entry]);
  await replica.follower.start(signal);
  await expect.poll(() => askedAtMs.length).toBeGreaterThanOrEqual(4);
  expect(askedAtMs.slice(0, 4)).toEqual([1_000, 16_000, 46_000, 106_000]);
});
