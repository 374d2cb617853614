/** What the node knows about the bucket of its backups, and when it checks the bucket again. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { AdminBackup } from "../../contract/admin-api.ts";
import type { CountedBackup } from "../../contract/backup-requests.ts";
import type { BucketFindings, Inspected } from "./inspect-bucket.ts";
import { messageOf } from "./requests.ts";

type BucketReport = Pick<AdminBackup, "problem" | "available" | "backups" | "uncontinued">;

const RETRY = { firstMs: 5_000, longestMs: 10 * 60_000 } as const;
/** Copies from peers may add what the archive lacked. */
const UNCONTINUED_MS = 3_600_000;

export class BucketState {
  readonly #onChange: () => void;
  #report: BucketReport = {};
  /** The settings at the last check. */
  #settings: string | undefined;
  /** Monotonic time. */
  #dueMs = 0;
  #retryMs: number = RETRY.firstMs;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get report(): BucketReport {
    return this.#report;
  }

  expire(): void {
    this.#settings = undefined;
  }

  record({ backups, uncontinued }: BucketFindings): void {
    const isContinued = uncontinued.length === 0;
    this.#report = { available: backups.map(({ backup }) => backup), backups, ...(isContinued ? {} : { uncontinued }) };
    this.#dueMs = isContinued ? Number.POSITIVE_INFINITY : performance.now() + UNCONTINUED_MS;
    this.#retryMs = RETRY.firstMs;
    this.#onChange();
  }

  /** Never rejects. @returns whether a check was due */
  async checkIfDue(inspected: Inspected, signal: AbortSignal): Promise<boolean> {
    const settings = await versionOf(inspected.place.destination);
    if (settings === this.#settings && performance.now() < this.#dueMs) return false;
    this.#settings = settings;
    try {
      const { checkBucket } = await import("./inspect-bucket.ts");
      this.record(await checkBucket(inspected, signal));
    } catch (error) {
      if (signal.aborted) {
        this.expire();
        return true;
      }
      this.#report = { ...this.#report, problem: messageOf(error) };
      this.#dueMs = performance.now() + this.#retryMs;
      this.#retryMs = Math.min(2 * this.#retryMs, RETRY.longestMs);
      this.#onChange();
    }
    return true;
  }
}

/** Changes whenever a file of the folder does. */
async function versionOf(folder: string): Promise<string> {
  try {
    const names = (await readdir(folder)).sort();
    return JSON.stringify(
      await Promise.all(names.map(async (name) => [name, (await stat(join(folder, name))).mtimeMs])),
    );
  } catch (error) {
    return messageOf(error);
  }
}

const NAMES_IN_MESSAGE = 3;

/** @returns `undefined` if there are none */
export function uncontinuedMessage(uncontinued: readonly CountedBackup[] = []): string | undefined {
  const [first] = uncontinued;
  if (first === undefined) return undefined;
  const names = uncontinued.slice(0, NAMES_IN_MESSAGE).map(({ backup, files }) => `${backup} (${files} files)`);
  return `this archive lacks files or withdrawals of its backup ${names.join(", ")}, which new backups do not supersede: add them with archive-node restore --backup ${first.backup} --archive ${first.archive}, or continue without them with archive-node backup --supersede ${first.backup}`;
}
