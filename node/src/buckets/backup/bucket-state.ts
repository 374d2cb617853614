/** What the node knows about the bucket of its backups, and when it checks the bucket again. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { BucketError } from "../../archive/bucket/errors.ts";
import type { AdminBackup } from "../../contract/admin/admin-api.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { BucketFindings, Inspected } from "./inspect-bucket.ts";
import { reportedMessage } from "./requests.ts";

type BucketReport = Pick<
  AdminBackup,
  "problem" | "check" | "lastUnchecked" | "available" | "backups" | "uncontinued" | "missingKey"
>;

const RETRY = { firstMs: 5_000, maxMs: 10 * 60_000 } as const;
/**
 * Peers or a former primary may add what the archive lacked, so it is compared again soon after its journal has grown.
 * The pause is `pauseFactor` times as long as the last comparison, which reads whole journals.
 */
const UNCONTINUED = { longestMs: 3_600_000, shortestMs: 5_000, pauseFactor: 100 } as const;
/** These do not end by themselves. */
const MISTAKES: ReadonlySet<BucketError["code"]> = new Set([
  "NO_BUCKET",
  "NO_MARKER",
  "FOLDER_DENIED",
  "BAD_CREDENTIALS",
  "EXPIRED_CREDENTIALS",
  "DENIED",
  "KEY_UNUSABLE",
  "NO_SETTING",
  "NOT_SETTINGS",
  "BAD_ENDPOINT",
  "BAD_PROVIDER",
  "HOST_NOT_NAMED",
  "BAD_ADDRESSING",
  "BAD_ENCRYPTION",
  "UNUSED_KMS_KEY",
]);

export class BucketState {
  readonly #onChange: () => void;
  #report: BucketReport = { check: "Pending" };
  /** The settings at the last check. */
  #settings: string | undefined;
  /** Monotonic time. */
  #dueMs = 0;
  #failures = 0;
  /** The length of the journal at the last check, and from when its growth is a reason for another. */
  #compared = { journalBytes: 0, againMs: 0 };

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get report(): BucketReport {
    return this.#report;
  }

  expire(): void {
    this.#settings = undefined;
  }

  record({ backups, uncontinued, missingKey, lastUnchecked }: BucketFindings): void {
    const isContinued = uncontinued.length === 0;
    const loss = isContinued ? {} : { uncontinued, ...(lastUnchecked === undefined ? {} : { lastUnchecked }) };
    this.#report = {
      available: backups.map(({ backup }) => backup),
      backups,
      ...loss,
      ...(missingKey && { missingKey }),
    };
    this.#dueMs = isContinued ? Number.POSITIVE_INFINITY : performance.now() + UNCONTINUED.longestMs;
    this.#failures = 0;
    this.#onChange();
  }

  /** Never rejects. @returns whether a check was due */
  async checkIfDue(inspected: Inspected, signal: AbortSignal): Promise<boolean> {
    const { destination } = inspected.place;
    const settings = typeof destination === "string" ? await versionOf(destination) : destination.folder;
    const journalBytes = await stat(inspected.journal).then(
      ({ size }) => size,
      () => 0,
    );
    const beganMs = performance.now();
    const mayContinue =
      this.#report.uncontinued !== undefined &&
      journalBytes !== this.#compared.journalBytes &&
      beganMs >= this.#compared.againMs;
    if (settings === this.#settings && beganMs < this.#dueMs && !mayContinue) return false;
    this.#settings = settings;
    try {
      const { checkBucket } = await import("./inspect-bucket.ts");
      this.record(await checkBucket(inspected, signal));
    } catch (error) {
      if (signal.aborted) {
        this.expire();
        return true;
      }
      const check = error instanceof BucketError && MISTAKES.has(error.code) ? "Rejected" : "Failed";
      this.#report = { ...this.#report, check, problem: reportedMessage(error) };
      this.#failures += 1;
      this.#dueMs = performance.now() + backoffMs(retryOf(error), this.#failures);
      this.#onChange();
    }
    const pauseMs = Math.max(UNCONTINUED.shortestMs, UNCONTINUED.pauseFactor * (performance.now() - beganMs));
    this.#compared = { journalBytes, againMs: performance.now() + pauseMs };
    return true;
  }
}

/** No setting changes when a share is mounted or gets its marker, and looking for that costs little. */
function retryOf(error: unknown) {
  return error instanceof BucketError && error.code === "NO_MARKER" ? { ...RETRY, maxMs: RETRY.firstMs } : RETRY;
}

/** Changes whenever a file of the folder does. */
async function versionOf(folder: string): Promise<string> {
  try {
    const names = (await readdir(folder)).sort();
    return JSON.stringify(
      await Promise.all(names.map(async (name) => [name, (await stat(join(folder, name))).mtimeMs])),
    );
  } catch (error) {
    return reportedMessage(error);
  }
}
