/** Checks a source whose files stay in place: lists it, reads what is new, and reports what is lost. */

import type { StoredFiles } from "../../../../archive/archive.ts";
import { parserThreads } from "../../../../archive/ingest/parser-threads.ts";
import { SourceError } from "../../../../archive/locations/errors.ts";
import { folderGate } from "../../../../archive/locations/folders/folder-access.ts";
import type { InPlaceFiles } from "../../../../archive/locations/in-place/in-place-files.ts";
import type { Site } from "../../../../archive/locations/in-place/place.ts";
import { StorageError } from "../../../../archive/storage/errors.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import type { InPlaceStatus } from "../../../../contract/reports/in-place-status.ts";
import type { Allowance } from "../../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../../contract/settings/sources.ts";
import { unlessAborted } from "../../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import { perThread } from "../../../../platform/threads/this-thread.ts";
import { WorkerCalls } from "../../../../platform/threads/worker-calls.ts";
import { allowedRealPath, checkAllowed, checkAllowedHost } from "../allowed-locations.ts";
import type { Findings } from "../check-source.ts";
import { listText, withoutSecrets } from "../problem-texts.ts";
import { SETTLED_MS } from "../source-file.ts";
import type { Differences } from "./comparison.ts";
import { type Examples, KnownFiles } from "./known-files.ts";
import { Lanes } from "./lanes.ts";
import { asUnreachable } from "./list-folder.ts";
import { Load, type LoadParts } from "./load.ts";
import type { ScanCalls } from "./scan.ts";

export interface InPlaceParts extends Omit<LoadParts, "lanes"> {
  readonly inPlace: InPlaceFiles;
  readonly stored: Pick<StoredFiles, "check" | "damaged">;
}

/** A long load is interrupted by a listing at this interval, so that moved files are found meanwhile. */
const LOAD_MS = 5 * 60_000;
/** Multiples of the time that a thorough listing takes: until the next is due, and until a reader can cause one. */
const PAUSE_FACTORS = { routine: 500, forReader: 10 };
/** The pause between two checks of a large source, as a multiple of the time that its last listing took. */
const CHECK_PAUSE_FACTOR = 50;
const MIN_READER_PAUSE_MS = 2_000;
const UNREACHABLE_PAUSE_MS = 30_000;

/** Limits of the process, whatever the number of sources. */
const lanes = perThread(() => new Lanes(parserThreads()));
const scans = perThread(() => new Semaphore(4));

export class InPlaceSource {
  readonly #config: SourceConfig;
  readonly #parts: InPlaceParts;
  readonly #known: KnownFiles;
  #load: Load | undefined;
  #unreachable: string | undefined;
  /** When the last thorough listing ended, epoch milliseconds, and how long it took. */
  #thorough = { endedMs: 0, tookMs: 0 };
  #lastListingMs = 0;
  /** When the next listing must look at every file, epoch milliseconds. */
  #doubtedMs = 0;

  constructor(config: SourceConfig, parts: InPlaceParts) {
    this.#config = config;
    this.#parts = parts;
    this.#known = new KnownFiles(parts.inPlace, config.name);
  }

  get status(): InPlaceStatus {
    const { indexed, pending, growing, changed, missing } = this.#known.totals;
    const { pendingBytes = pending.bytes, remainingSeconds } = this.#load?.progress(pending) ?? {};
    return {
      files: indexed.files,
      // With what has been read of unfinished files, so that the total stays the same.
      bytes: indexed.bytes + pending.bytes - pendingBytes,
      pendingFiles: pending.files,
      pendingBytes,
      ...(remainingSeconds !== undefined && pending.files > 0 && { remainingSeconds }),
      growingFiles: growing.files,
      changedFiles: changed.files,
      missingFiles: missing.files,
      ...(this.#unreachable !== undefined && { unreachable: this.#unreachable }),
    };
  }

  /** Keeps the cost of checks low where each has to list all files, as in a bucket. */
  get minPauseMs(): number {
    return this.#isSmall ? 0 : this.#lastListingMs * CHECK_PAUSE_FACTOR;
  }

  /** When to check again if that is before the schedule, milliseconds from now. */
  get againInMs(): number | undefined {
    if (this.#doubtedMs !== Number.POSITIVE_INFINITY && this.#unreachable === undefined)
      return Math.max(MIN_READER_PAUSE_MS, this.#doubtedMs - Date.now());
    const { growingFiles, pendingFiles } = this.status;
    // Requests with wrong credentials could lock an account.
    if (this.#unreachable !== undefined && !("folder" in this.#config.from)) return undefined;
    const isUnsettled = growingFiles + pendingFiles > 0 || this.#unreachable !== undefined;
    return isUnsettled ? Math.max(SETTLED_MS, this.minPauseMs) : undefined;
  }

  /** Makes the next listing look at every file. */
  distrust(): void {
    this.#doubtedMs = 0;
  }

  /** Call when a reader could not get a file. @returns when to check, epoch milliseconds */
  doubt(): number {
    // Its files are served again as soon as it is back, without a check.
    const pauseMs = Math.max(this.#readerPauseMs, this.#unreachable === undefined ? 0 : UNREACHABLE_PAUSE_MS);
    this.#doubtedMs = Math.min(this.#doubtedMs, this.#thorough.endedMs + pauseMs);
    return this.#doubtedMs;
  }

  /** @throws why the location cannot be read; {StorageError} of the node's volume; the signal's reason */
  async check(allowance: Allowance | undefined, findings: Findings, signal: AbortSignal): Promise<void> {
    using load = new Load(this.#config, this.#known, { ...this.#parts, lanes: lanes() });
    this.#load = load;
    try {
      findings.skipped.push(...(await this.#catchUp(allowance, load, signal)), ...load.failed);
      await this.#reportLost(signal);
    } finally {
      this.#load = undefined;
      findings.notes.push(...this.#notes());
    }
  }

  get #readerPauseMs(): number {
    return Math.max(MIN_READER_PAUSE_MS, this.#thorough.tookMs * PAUSE_FACTORS.forReader);
  }

  async #catchUp(allowance: Allowance | undefined, load: Load, signal: AbortSignal): Promise<Differences["skipped"]> {
    for (let hadDoubts = false; ;) {
      const { skipped, hasDoubts } = await this.#scan(allowance, signal);
      const { doneFiles } = load;
      const untilMs = Date.now() + Math.max(LOAD_MS, this.#readerPauseMs);
      const hasMore = await load.run(() => Date.now() >= Math.min(untilMs, this.#doubtedMs), signal);
      const { gone, missing, changed } = this.#known.totals;
      // What was read may explain what is absent.
      const hasNews = load.doneFiles > doneFiles && gone.files + missing.files + changed.files > 0;
      if (!hasMore && !hasNews && (!hasDoubts || hadDoubts)) return skipped;
      hadDoubts = hasDoubts;
    }
  }

  async #scan(allowance: Allowance | undefined, signal: AbortSignal): Promise<Differences> {
    using _permit = await scans().acquire("", signal);
    const beganMs = Date.now();
    const { endedMs, tookMs } = this.#thorough;
    const isThorough = beganMs >= Math.min(this.#doubtedMs, endedMs + tookMs * PAUSE_FACTORS.routine) || this.#isSmall;
    if (isThorough) this.#doubtedMs = Number.POSITIVE_INFINITY;
    try {
      const differences = await this.#list(await siteOf(this.#config, allowance), isThorough, signal);
      const { unreachable: part } = differences;
      this.#unreachable = part && withoutSecrets(`${part.skipped} cannot be read (${part.reason})`);
      this.#lastListingMs = Date.now() - beganMs;
      if (isThorough) this.#thorough = { endedMs: Date.now(), tookMs: Date.now() - beganMs };
      return differences;
    } catch (error) {
      // An incomplete listing leaves notes about folders that do not match their files.
      this.#thorough = { endedMs: Date.now(), tookMs: 0 };
      if (!signal.aborted && !(error instanceof StorageError)) this.#unreachable = withoutSecrets(messageOf(error));
      throw error;
    }
  }

  /** Looking at each of this many files takes a fraction of a second. */
  get #isSmall(): boolean {
    return Object.values(this.#known.totals).reduce((sum, { files }) => sum + files, 0) < 10_000;
  }

  async #list(site: Site, isThorough: boolean, signal: AbortSignal): Promise<Differences> {
    const { collection } = this.#config;
    this.#known.register(site, collection);
    const url = new URL("./scan.worker.ts", import.meta.url);
    const thread = new WorkerCalls<ScanCalls>({ url, name: "source listing", workerData: undefined });
    try {
      const counter = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
      const input = {
        file: this.#parts.inPlace.file,
        source: this.#known.id,
        site,
        collection,
        isThorough,
        progress: counter,
      };
      if (!("folder" in site.from)) return await thread.call("scan", input, signal);
      const root = site.from.folder;
      const start = async (): Promise<Differences> => {
        signal.throwIfAborted();
        // Without the signal, because the gate must count the thread until it has ended.
        return thread.call("scan", input, new AbortController().signal);
      };
      const progress = (): number => Atomics.load(counter, 0);
      return await unlessAborted(folderGate().run({ root, path: root, kind: "listing", start, progress }), signal);
    } finally {
      // Not awaited: a thread that waits for a network volume cannot be ended.
      void thread.abandon();
    }
  }

  /** Puts the lost files on the archive's list, from which they are repaired if a peer has them. */
  async #reportLost(signal: AbortSignal): Promise<void> {
    const { stored } = this.#parts;
    for (const hash of this.#known.lostHashes()) if (!stored.damaged.has(hash)) await stored.check(hash, signal);
  }

  #notes(): readonly string[] {
    const text = (heading: string, { names, count }: Examples) => listText(heading, names.map(withoutSecrets), count);
    return [
      text("missing:", this.#known.examples("missing")),
      text("changed:", this.#known.examples("changed")),
      text("still being written:", this.#known.examples("growing")),
      text("problems with", this.#known.flawed()),
    ].filter((note) => note !== undefined);
  }
}

/** @throws {SourceError} */
async function siteOf({ from }: SourceConfig, allowance: Allowance | undefined): Promise<Site> {
  if ("wasapi" in from) throw new SourceError("NO_RANGES", { url: from.wasapi, reason: "it is a WASAPI service" });
  if (allowance === undefined) return { from };
  checkAllowed(from, allowance, true);
  await checkAllowedHost(from);
  if (!("folder" in from)) return { from, allowance };
  try {
    return { from: { folder: await allowedRealPath(from.folder, allowance) }, allowance };
  } catch (error) {
    throw asUnreachable(from.folder, error);
  }
}
