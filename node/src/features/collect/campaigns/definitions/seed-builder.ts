/** Builds seed blocks: long lists in a thread, which exists only for that time. */
import { collectGarbage } from "../../../../platform/lifecycle/idle-memory.ts";
import { ThreadError } from "../../../../platform/threads/errors.ts";
import { WorkerCalls } from "../../../../platform/threads/worker-calls.ts";
import type { SeedInput } from "../campaign-service.ts";
import { type BuiltSeeds, type SeedCalls, SeedChanges, type SeedJob } from "./seed-changes.ts";

export interface SeedEdit extends Pick<SeedJob, "action"> {
  readonly lists: readonly SeedInput[];
}

interface Blocks {
  /** Of the present definition. */
  readonly hashes: readonly string[];
  readonly read: (hash: string) => Promise<string>;
  /** Is given only blocks that are not among `hashes`. */
  readonly save: (blocks: ReadonlyMap<string, string>) => Promise<void>;
}

type Call = <N extends keyof SeedCalls>(
  name: N,
  input: Parameters<SeedCalls[N]>[0],
) => Promise<ReturnType<SeedCalls[N]>>;

/** About 20 ms of work. */
const INLINE = { bytes: 64 * 1024, items: 1_000, blocks: 1 } as const;
/** What one message to the thread has. */
const AT_ONCE = { items: 10_000, blocks: 16 } as const;
const HUGE_ITEMS = 200_000;
const GZIP = 0x1f;
const THREAD = "campaign seeds";

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export async function buildSeeds(
  { lists, ...job }: SeedEdit & SeedJob,
  blocks: Blocks,
  signal: AbortSignal,
): Promise<BuiltSeeds> {
  const isShort = lists.every((list) =>
    list instanceof Uint8Array ? list.length <= INLINE.bytes && list[0] !== GZIP : list.length <= INLINE.items,
  );
  if (isShort && blocks.hashes.length <= INLINE.blocks) {
    const changes: SeedCalls = new SeedChanges(job);
    return build(async (name, input) => changes[name](input as never) as never, lists, blocks);
  }
  // Parsing such a request leaves twice its size as garbage, and this thread allocates too little meanwhile to collect it.
  if (lists.some((list) => !(list instanceof Uint8Array) && list.length > HUGE_ITEMS)) collectGarbage();
  const url = new URL("seed-builder.worker.ts", import.meta.url);
  const thread = new WorkerCalls<SeedCalls>({ url, name: THREAD, workerData: job });
  let hasStarted = false;
  const call: Call = (name, input) => {
    // A new thread would know none of the seeds so far, and return a shorter list.
    if (hasStarted && !thread.isRunning) throw new ThreadError("WORKER_LOST", { worker: THREAD, reason: "while idle" });
    hasStarted = true;
    return thread.call(name, input, signal);
  };
  try {
    return await build(call, lists, blocks);
  } finally {
    await thread.abandon();
  }
}

async function build(call: Call, lists: readonly SeedInput[], { hashes, read, save }: Blocks): Promise<BuiltSeeds> {
  for (const list of lists) {
    for (const part of list instanceof Uint8Array ? [list] : slices(list, AT_ONCE.items)) await call("read", part);
  }
  for (const some of slices(hashes, AT_ONCE.blocks)) await call("merge", await Promise.all(some.map(read)));
  const known = new Set(hashes);
  for (let built = await call("next", undefined); built.size > 0; built = await call("next", undefined))
    await save(new Map([...built].filter(([hash]) => !known.has(hash))));
  return call("result", undefined);
}

function* slices<Item>(items: readonly Item[], length: number): Generator<readonly Item[], void> {
  for (let at = 0; at < items.length; at += length) yield items.slice(at, at + length);
}
