/** The measurement of the bench `sync`, in a network namespace that has only the delaying link. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { output } from "../../../tools/scripts/command.mjs";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { lossyLink } from "../../testkit/networks/lossy-link.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { selected } from "../selected.ts";
import { table } from "../table.ts";
import { type Copy, copyByNode, copyByRsync, type FarNode, KINDS, startFarNode } from "./copies.ts";
import { digestsIn, ROWS, type Row, sizesOf, warcFile } from "./files.ts";

const ROUND_TRIP_MS = Number(process.env["BENCH_SYNC_ROUND_TRIP_MS"] ?? 100);
const SHARE = Number(process.env["BENCH_SYNC_SHARE"] ?? 1);
const UPLOADS_AT_ONCE = 8;
const HEAD = ["files", "by", "s", "times rsync", "first file s", "sender's CPU s", "receiver's CPU s", "its peak MB"];

/** Gives the same files to the owner and to the folder. */
async function createFiles(sizes: readonly number[], owner: FarNode, folder: string): Promise<void> {
  await using archive = new NodeArchive(owner);
  const left = sizes.entries();
  const upload = async (): Promise<void> => {
    for (const [at, size] of left) {
      const bytes = warcFile(String(at), size);
      await writeFile(join(folder, `${at}.warc.gz`), bytes);
      const { status } = await archive.upload(bytes);
      if (status !== 201) throw new Error(`an upload got the status ${status}`);
    }
  };
  await Promise.all(Array.from({ length: UPLOADS_AT_ONCE }, upload));
}

async function measure(row: Row): Promise<readonly (string | number)[][]> {
  const sizes = sizesOf(row, SHARE);
  const name = `${row}: ${sizes.length}, ${Math.round(sizes.reduce((sum, size) => sum + size) / 1e6)} MB`;
  await using source = await tempDir("bench-sync");
  await using owner = await startFarNode();
  await createFiles(sizes, owner, source.path);
  const originals = await digestsIn(source.path);
  const judged = async <C extends Copy>(by: string, copying: () => Promise<C>): Promise<C> => {
    // A flush would otherwise also wait for what the step before has written.
    await output("sync", ["--file-system", source.path]);
    const copy = await copying();
    if (copy.digests !== originals) throw new Error(`${name}: the copies by ${by} differ from the originals`);
    return copy;
  };
  const rsync = await judged("rsync", () => copyByRsync(source.path));
  const rows = [[name, "rsync", rsync.seconds, 1, "-", "-", "-", "-"]];
  for (const kind of selected("BENCH_SYNC_KINDS", KINDS)) {
    const copy = await judged(kind, () => copyByNode(kind, owner, sizes.length));
    const { seconds, warnings } = copy;
    if (warnings.length > 0) console.warn(`${name}, ${kind}: ${warnings.length} warnings, first ${warnings[0]}`);
    const costs = [copy.senderCpuSeconds, copy.receiverCpuSeconds, copy.receiverPeakBytes / 1e6];
    rows.push([name, kind, seconds, seconds / rsync.seconds, copy.firstFileSeconds, ...costs]);
  }
  return rows;
}

await lossyLink({ delayMs: ROUND_TRIP_MS / 2, loss: 0 });
const rows = [];
for (const row of selected("BENCH_SYNC_ROWS", ROWS)) rows.push(...(await measure(row)));
const control = (await output("sysctl", ["--values", "net.ipv4.tcp_congestion_control"])).trim();
console.log(`Round trip of ${ROUND_TRIP_MS} ms, TCP with ${control}.\n\n${table(HEAD, rows)}`);
// The link's process would keep this one alive.
process.exit(0);
