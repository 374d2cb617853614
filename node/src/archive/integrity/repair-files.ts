/** Repairs missing and damaged files: each as soon as it is found, and again at growing intervals. */
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import { pauseAfterListMs } from "./damaged-files.ts";
import type { CatalogFile } from "./file-integrity.ts";

/** Replaces the stored file with an intact copy. @returns false if there is none */
export type RepairFile = (file: CatalogFile, signal: AbortSignal) => Promise<boolean>;

export interface RepairParts {
  readonly stored: Pick<StoredFiles, "damaged" | "sizeOf" | "check">;
  /** Called once for each pass over the due files, so that a pass can remember which sources are offline. */
  readonly beginPass: () => RepairFile;
  /** `damaged` is reported once per file, when its first repair fails. */
  readonly found: (outcome: "mended" | "damaged") => void;
  /** The longest pause between two attempts. */
  readonly againMs: number;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "error">;
}

interface Attempts {
  readonly firstMs: number;
  readonly dueMs: number;
  /** When the file was last read to see whether the fault has passed. */
  readonly checkedMs: number;
}

const FIRST_RETRY_MS = 5_000;
/** An I/O error or a bucket's answer may have been temporary, but a full read is expensive. */
const RECHECK_MS = 10 * 60_000;

/** Runs until the signal aborts. */
export async function repairFiles(parts: RepairParts, signal: AbortSignal): Promise<void> {
  const { stored, monotonicMs } = parts;
  let failed: ReadonlyMap<string, Attempts> = new Map();
  while (!signal.aborted) {
    const changed = stored.damaged.nextChange();
    failed = await pass(parts, failed, signal);
    const nextMs = [...failed.values()].reduce((first, { dueMs }) => Math.min(first, dueMs), Number.POSITIVE_INFINITY);
    await pause(pauseAfterListMs(stored.damaged.size), undefined, signal);
    await pause(nextMs - monotonicMs(), changed, signal);
  }
}

/** Tries the files that are due. @returns those that are still damaged */
async function pass(
  parts: RepairParts,
  earlier: ReadonlyMap<string, Attempts>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Attempts>> {
  const repair = parts.beginPass();
  const failed = new Map<string, Attempts>();
  for (const hash of parts.stored.damaged.hashes) {
    if (signal.aborted) break;
    const before = earlier.get(hash);
    const isDue = before === undefined || before.dueMs <= parts.monotonicMs();
    const attempts = isDue ? await attempt(parts, { hash, before, repair }, signal) : before;
    if (attempts !== undefined) failed.set(hash, attempts);
  }
  return failed;
}

interface Attempt {
  readonly hash: string;
  readonly before: Attempts | undefined;
  readonly repair: RepairFile;
}

/** @returns `undefined` if the file is no longer damaged */
async function attempt(
  parts: RepairParts,
  { hash, before, repair }: Attempt,
  signal: AbortSignal,
): Promise<Attempts | undefined> {
  const { stored, found, againMs, monotonicMs, logger } = parts;
  const beganMs = monotonicMs();
  const { firstMs = beganMs, checkedMs = beganMs } = before ?? {};
  const isCheckDue = beganMs - checkedMs >= Math.min(againMs, RECHECK_MS);
  try {
    if (isCheckDue) await stored.check(hash, signal);
    const size = stored.damaged.has(hash) ? await stored.sizeOf(hash, signal) : undefined;
    if (size !== undefined && (await repair({ hash, size }, signal))) found("mended");
  } catch (error) {
    if (!signal.aborted) logger.error({ err: error, hash }, "could not repair a stored file; will retry");
  }
  if (signal.aborted || !stored.damaged.has(hash)) return undefined;
  if (before === undefined) found("damaged");
  const nowMs = monotonicMs();
  const dueMs = nowMs + Math.min(againMs, Math.max(FIRST_RETRY_MS, (nowMs - firstMs) / 4));
  return { firstMs, dueMs, checkedMs: isCheckDue ? beganMs : checkedMs };
}

/** Waits for the time, which may be infinite, or until `early` resolves. */
async function pause(ms: number, early: Promise<void> | undefined, signal: AbortSignal): Promise<void> {
  if (ms <= 0) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = Number.isFinite(ms) ? background.after(ms, resolve, { ref: false }) : undefined;
  await untilAborted(early === undefined ? promise : Promise.race([promise, early]), signal);
  timer?.cancel();
}
