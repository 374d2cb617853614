/**
 * Bench `copy-map`: the map of a collection that is divided among ten other holders. The store and the messages are
 * real; the catalog and the holders are simulated in this process.
 */
import { statSync } from "node:fs";
import { loadavg } from "node:os";
import { COPY_LISTS, type ListQuery } from "../../../node/src/protocol/copy-lists.ts";
import {
  FILE_BYTES,
  hashOf,
  type MappedArchive,
  MappedArchives,
} from "../../testkit/components/copy-maps-in-process.ts";
import { randomFrom } from "../../testkit/seeded-random.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { percentile, table } from "../table.ts";

const FILES = Number(process.env["BENCH_ITEMS"] ?? 1_000_000);
const HOLDERS = 10;
/** Of the files, at each holder. Chosen independently, so that every combination of holders occurs. */
const SHARE = 0.3;
const WAIT = { deadlineMs: 3_600_000, everyMs: 100 };
const NEVER = new AbortController().signal;

/** Makes the holder respond from its list of files, without a store of its own. */
function simulate(holder: MappedArchive): void {
  holder.respond = async (_caller, { body }) => {
    const [query] = (body as { collections: readonly ListQuery[] }).collections;
    const after = Number(query?.since?.split(":")[1] ?? 0);
    const files = holder.journal.slice(after, after + COPY_LISTS.entries);
    const epoch = holder.nodeId.slice(0, 24);
    const page = {
      status: "held",
      name: "news",
      same_name: true,
      reset: query?.since === undefined,
      entries: files.map((file) => ({ hash: hashOf(file), size: FILE_BYTES, state: "verified" })),
      next: `${epoch}:${after + files.length}`,
      more: after + files.length < holder.journal.length,
      head: `${epoch}:${holder.journal.length}.0`,
      last_verified_at: holder.receivedMs,
      all_verified_since: holder.receivedMs,
    };
    return { status: 200, body: { collections: [page] } };
  };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

async function repeated(what: string, work: () => Promise<unknown>): Promise<readonly (string | number)[]> {
  const times: number[] = [];
  for (let run = 0; run < 20; run += 1) times.push(await timed(work));
  return [what, percentile(times, 0.5), Math.max(...times)];
}

export async function run(): Promise<void> {
  await using folder = await tempDir("copy-map");
  await using network = new MappedArchives(folder.path);
  const random = randomFrom(1);
  const files = Array.from({ length: FILES }, (_none, at) => at + 1);
  const owner = network.create("owner").add(files);
  const holders = Array.from({ length: HOLDERS }, (_none, at) =>
    network.create(`holder-${at}`).add(files.filter(() => random() < SHARE)),
  );
  for (const holder of holders) simulate(holder);
  owner.policies = [{ peers: holders.map(({ nodeId }) => nodeId), replication: { minCopies: 3, targetCopies: 3 } }];
  let slowestMs = 0;
  const isCounted = async () => {
    const beganMs = performance.now();
    const map = await owner.map();
    slowestMs = Math.max(slowestMs, performance.now() - beganMs);
    return map.summary.files === FILES && map.holders.every(({ state }) => state === "current");
  };
  const startAndCount = async () => {
    await owner.start();
    await waitUntil("the copies to be counted", isCounted, WAIT);
  };
  const buildMs = await timed(startAndCount);
  const listBytes = network.traffic.splice(0).reduce((sum, { bytes }) => sum + bytes, 0);
  const whileBuildingMs = slowestMs;
  await owner.stop();
  const restartMs = await timed(startAndCount);
  const rows = [
    await repeated("the map", () => owner.map()),
    await repeated("100 files at risk", () => owner.service.files("news", { onlyAtRisk: true, limit: 100 }, NEVER)),
    await repeated("1,000 of all files", () => owner.service.files("news", { onlyAtRisk: false, limit: 1_000 }, NEVER)),
  ];
  console.log(table(["request", "median ms", "slowest ms"], rows));

  // An idle hour, one confirmation interval at a time. The first one also ends the requests that the maps above caused.
  const confirm = async () => {
    const before = network.traffic.length;
    network.skippedMs += COPY_LISTS.confirmationMs;
    await waitUntil("the confirmations", () => network.traffic.length >= before + HOLDERS, WAIT);
  };
  await confirm();
  network.traffic.length = 0;
  for (let idleMs = 0; idleMs < 3_600_000; idleMs += COPY_LISTS.confirmationMs) await confirm();
  const idleBytes = network.traffic.reduce((sum, { bytes }) => sum + bytes, 0);
  const totals = [
    ["building the store from nothing, s", buildMs / 1_000],
    ["slowest map meanwhile, ms", whileBuildingMs],
    ["lists read for that, MB", listBytes / 1e6],
    ["size of the store, MB", statSync(owner.file).size / 1e6],
    ["from a restart to the complete map, ms", restartMs],
    ["requests to each holder in an idle hour", network.traffic.length / HOLDERS],
    ["bytes of their bodies, both directions", idleBytes / HOLDERS],
  ];
  console.log(
    `\n${table([`${FILES} files, ${HOLDERS} other holders`, ""], totals)}\n\nLoad: ${loadavg()[1]?.toFixed(0)}`,
  );
}
