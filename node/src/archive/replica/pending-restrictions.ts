/**
 * A read replica applies the primary's journal in order, so a file that it cannot get or store holds back all later
 * restrictions. This reads ahead for them, and closes the replica to readers until it has applied them.
 */
import { rm } from "node:fs/promises";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { parseLine } from "../catalog/journal.ts";
import { JournalCursor } from "../catalog/journal-page.ts";
import { mayRestrict } from "../edits/merge-edits.ts";
import type { Primary } from "./primary.ts";

interface Parts {
  readonly files: { readonly journal: string; readonly pendingRestriction: string };
  readonly primary: Pick<Primary, "page">;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "warn">;
}

const OUTDATED = "this read replica serves no readers until it has applied the restrictions of the primary";

export class PendingRestrictions {
  readonly #parts: Parts;
  readonly #report: Report;
  readonly #reading = new Semaphore();
  /** Positions in the primary's journal: the end of the applied lines, and of the last restriction that was found. */
  #appliedBytes: number | undefined;
  #foundBytes = 0;
  /** Set while the replica is closed: up to where it has to apply the journal. */
  #neededBytes: number | undefined;
  #cursor: JournalCursor | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#report = parts.state.reporter("replica-outdated");
  }

  /** The replica stays closed if it restarts while the primary is down. */
  async load(): Promise<void> {
    const text = await readIfExists(this.#parts.files.pendingRestriction);
    if (text === undefined) return;
    this.#neededBytes = Number.POSITIVE_INFINITY;
    this.#report(OUTDATED);
  }

  /** @param end - the length of the primary's journal, if it has just reported it */
  async applied(bytes: number, end = Number.POSITIVE_INFINITY): Promise<void> {
    this.#appliedBytes = bytes;
    if (end < this.#foundBytes) {
      // The primary has lost its last lines, or they came after its response.
      this.#foundBytes = 0;
      this.#cursor = undefined;
    }
    if (this.#neededBytes === undefined) return;
    this.#neededBytes = Math.min(this.#neededBytes, end);
    if (bytes < Math.max(this.#neededBytes, this.#foundBytes)) return;
    this.#neededBytes = undefined;
    this.#report(undefined);
    await rm(this.#parts.files.pendingRestriction, { force: true });
  }

  /** Reads the lines that are neither applied nor read yet. @throws {PeerError} */
  async readAhead(signal: AbortSignal): Promise<void> {
    using _turn = await this.#reading.acquire();
    const { primary, files } = this.#parts;
    if (this.#appliedBytes === undefined) return;
    if (this.#cursor === undefined || this.#cursor.bytes < this.#appliedBytes) {
      this.#cursor = new JournalCursor(files.journal, this.#appliedBytes);
    }
    const cursor = this.#cursor;
    for (let end = Number.POSITIVE_INFINITY; cursor.bytes < end;) {
      const page = await primary.page({ ...cursor.position, isProbe: true }, false, signal);
      if (page === undefined) {
        this.#cursor = undefined;
        return;
      }
      const length = restrictingLength(Buffer.from(page.lines));
      if (length > 0) this.#foundBytes = cursor.bytes + length;
      cursor.advance(page.lines);
      end = Math.min(end, page.end);
    }
  }

  /** Closes the replica if it has not applied all that `readAhead` has found. */
  async closeIfPending(): Promise<void> {
    if (this.#foundBytes > (this.#appliedBytes ?? 0)) await this.close(this.#foundBytes);
  }

  /** @param untilBytes - default: until the replica has caught up */
  async close(untilBytes = Number.POSITIVE_INFINITY): Promise<void> {
    if (this.#neededBytes !== undefined) return;
    const { files, logger } = this.#parts;
    this.#neededBytes = untilBytes;
    this.#report(OUTDATED);
    logger.warn(OUTDATED);
    try {
      await writeDurably(files.pendingRestriction, "");
      if (!this.#parts.state.isOutdated) await rm(files.pendingRestriction, { force: true });
    } catch (err) {
      logger.warn({ err }, "could not record the pending restriction; a restart without the primary forgets it");
    }
  }
}

/** The length of these lines up to the last one that may restrict access. */
export function restrictingLength(lines: Buffer): number {
  for (let end = lines.length; end > 0;) {
    const start = lines.subarray(0, end - 1).lastIndexOf("\n") + 1;
    if (mayRestrict(parseLine(lines.toString("utf8", start, end)))) return end;
    end = start;
  }
  return 0;
}
