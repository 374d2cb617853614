/**
 * A receiver and a sender are killed at random times while small and large files are in transit, and the receiver's
 * volume loses unflushed data. No file is lost or damaged.
 *
 * @module-tag full
 */
import { randomBytes } from "node:crypto";
import { open, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { type Random, seededRandom } from "../../fuzz/random.ts";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import {
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startNodePair,
  stopNodes,
  untilCopied,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { testSeed } from "../../testkit/seeded-random.ts";

const KILLS = process.env["ARCHIVE_TEST_FULL"] === "1" ? 100 : 3;
/** New files for each restart, so that something is always in transit. */
const SMALL = 6;
const LARGE_BYTES = 3 * 1024 ** 2;
/** The kill happens at most this long after the start. */
const KILL_WITHIN_MS = 1_500;
const BLOCK_BYTES = 4_096;
/** Enough for each run on a heavily loaded machine. */
const TEST_MS = KILLS * 60_000 + 2 * SYNC_TIMEOUT_MS;

afterEach(stopNodes);

/** Zeroes a block of each partial file, as a power failure may do with unflushed data. */
async function tear({ dataDir }: SyncNode, random: Random): Promise<void> {
  const folder = join(dataDir, "transfers");
  for (const name of await readdir(folder).catch(() => [])) {
    await using file = await open(join(folder, name), "r+");
    const blocks = Math.floor((await file.stat()).size / BLOCK_BYTES);
    if (blocks > 0) await file.write(Buffer.alloc(BLOCK_BYTES), 0, BLOCK_BYTES, random.below(blocks) * BLOCK_BYTES);
  }
}

test(`${KILLS} times kill -9 at a random time`, { timeout: TEST_MS }, async () => {
  const { a, b } = await startNodePair();
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s");
  const random = seededRandom(testSeed());
  const hashes: string[] = [];
  for (let life = 0; life < KILLS; life += 1) {
    const files = Array.from({ length: SMALL }, (_, at) => sampleFile({ name: `life ${life} ${at}`, pages: 1 }));
    files.push(sampleFile({ name: `life ${life}`, pages: 2, padding: randomBytes(LARGE_BYTES) }));
    for (const [at, file] of files.entries()) await upload(a, file, `${life}-${at}.warc.gz`);
    hashes.push(...files.map(({ sha256 }) => sha256));
    // This does not wait for a condition: the random timing is the point.
    await delay(random.below(KILL_WITHIN_MS));
    const killed = [[b], [a], [b, a]][life % 3] ?? [];
    await Promise.all(killed.map((one) => one.kill()));
    if (killed.includes(b)) await tear(b, random);
    // The list of wanted files can be lost entirely. It is rebuilt from the peer's list.
    if (life === 2) await writeFile(join(b.dataDir, "sync.db"), randomBytes(2 * BLOCK_BYTES));
    await Promise.all(killed.map((one) => one.start()));
  }
  await untilCopied(b, hashes.length);
  await using archive = new NodeArchive(b.node);
  expect((await archive.hashes()).toSorted()).toEqual(hashes.toSorted());
  for (const hash of hashes) expect(sha256Of(await b.storedFile(hash))).toBe(hash);
});
