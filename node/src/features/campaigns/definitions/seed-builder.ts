/** Builds seed blocks: long lists in a thread, which exists only for that time. */
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import { applySeedJob, type BuiltSeeds, type SeedJob } from "./seed-changes.ts";

// A type, not an interface: it must fit the index signature of the calls.
export type SeedCalls = { readonly apply: (job: SeedJob) => BuiltSeeds };

/** About 20 ms of work. */
const INLINE = { bytes: 64 * 1024, items: 1_000, blocks: 1 } as const;
const GZIP = 0x1f;

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export async function buildSeeds(job: SeedJob, signal: AbortSignal): Promise<BuiltSeeds> {
  const isShort = job.lists.every((list) =>
    list instanceof Uint8Array ? list.length <= INLINE.bytes && list[0] !== GZIP : list.length <= INLINE.items,
  );
  if (isShort && job.blocks.length <= INLINE.blocks) return applySeedJob(job);
  const url = new URL("seed-builder.worker.ts", import.meta.url);
  const thread = new WorkerCalls<SeedCalls>({ url, name: "campaign seeds", workerData: undefined });
  try {
    return await thread.call("apply", job, signal);
  } finally {
    await thread.abandon();
  }
}
