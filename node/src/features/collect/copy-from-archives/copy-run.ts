/**
 * Runs one copy, one request at a time: lists captures, reads them, and queues what they reference. References are read
 * only from what the other archive has sent, so no address of a local page goes there.
 *
 * A checkpoint stores the captures first and the remaining tasks afterwards. After a crash, the tasks since the last one
 * are repeated, and captures that the collection holds are not added again.
 */

import type { IntakeService } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { isOfSite, siteKeyOf, withoutStartPage } from "../../../archive/catalog/sites/site-keys.ts";
import { HAS_REFERENCES, referencesOf } from "../../../collect/capture-references.ts";
import { copyCapture } from "../../../collect/copied-capture.ts";
import { type HeldBody, streamOf } from "../../../collect/crawl/warc/held-body.ts";
import type { OtherArchiveClients } from "../../../federation/other-archives/clients.ts";
import { OtherArchiveError } from "../../../federation/other-archives/errors.ts";
import type { OtherArchive, OtherRawCapture } from "../../../federation/other-archives/other-archive.ts";
import { type ArchiveCopy, COPY_LIMITS } from "../../../model/crawls/archive-copies.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { CaptureSelection } from "./capture-selection.ts";
import { CopyFiles } from "./copy-files.ts";
import type { CaptureRef, CopyStore, SavedCopy, Task } from "./copy-store.ts";
import { ArchiveCopyError } from "./errors.ts";
import { LocalRules, type LocalRulesParts } from "./local-rules.ts";

export interface CopyRunParts extends LocalRulesParts {
  readonly archives: Pick<OtherArchiveClients, "get">;
  readonly intake: IntakeService;
  /** For temporary files. */
  readonly incoming: string;
  readonly store: Pick<CopyStore, "save">;
}

/** What the captures of an address have turned out to be. */
interface Attempts {
  /** Why none was taken. */
  reason: string;
  refusal?: OtherArchiveError;
  /** The latest redirect that the list has not shown as one. */
  redirect?: CaptureRef;
}

const CHECKPOINT = { ms: 120_000, bytes: 256 * 1024 ** 2 } as const;
const ATTEMPTS = 3;
const RETRY = { firstMs: 1_000, maxMs: 10_000 } as const;
/** After this many addresses in a row, the archive counts as down. */
const MAX_FAILURES = 10;
/** Redirects, frames and imported styles. */
const MAX_LEVEL = 8;
/** A document is parsed on the main thread. */
const MAX_TEXT_BYTES = 2 * 1024 ** 2;
/** Bounds the memory and the checkpoint of a copy, and the requests for addresses that the archive lacks. */
const MAX_SEEN = 4 * COPY_LIMITS.captures.maximum;
const MAX_URL_CHARS = 4_096;
const MAX_LISTED_ROWS = 5_000_000;
const MAX_GAPS = 50;
const ROOM_STEP_BYTES = 32 * 1024 ** 2;

export class CopyRun {
  /** Changed in place. */
  readonly #status: ArchiveCopy;
  readonly #parts: CopyRunParts;
  readonly #author: string;
  readonly #rules: LocalRules;
  readonly #files: CopyFiles;
  readonly #siteKey: string;
  readonly #tasks: Task[];
  readonly #seen: Set<string>;
  #isCut: boolean;
  #listProblem: string | undefined;
  #isFull = false;
  #failures = 0;

  constructor(parts: CopyRunParts, { status, author, remaining }: SavedCopy) {
    this.#parts = parts;
    this.#status = status;
    this.#author = author;
    this.#rules = new LocalRules(parts, status.collection);
    this.#files = new CopyFiles(parts.incoming, parts.intake, status, author);
    this.#siteKey = siteKeyOf(status.url);
    this.#tasks = [...(remaining?.tasks ?? [])];
    this.#seen = new Set(remaining?.seen);
    this.#isCut = remaining?.isCut ?? false;
    this.#listProblem = remaining?.listProblem;
    if (remaining === undefined) this.#queueStart();
  }

  /** What has arrived is stored however it ends. @throws the signal's reason, and whatever ends the copy */
  async run(signal: AbortSignal): Promise<"finished" | "limited"> {
    try {
      let savedAtMs = performance.now();
      while (this.#tasks.length > 0 && !this.#hasReachedLimit()) {
        await this.#runNext(signal);
        if (performance.now() - savedAtMs < CHECKPOINT.ms && this.#files.unstoredBytes < CHECKPOINT.bytes) continue;
        await this.#checkpoint();
        savedAtMs = performance.now();
      }
    } finally {
      await this.#checkpoint();
    }
    if (this.#listProblem !== undefined) throw new ArchiveCopyError("COPY_FAILED", { reason: this.#listProblem });
    return this.#tasks.length > 0 || this.#isCut ? "limited" : "finished";
  }

  #hasReachedLimit(): boolean {
    const { stored, received, held, max_captures } = this.#status;
    return this.#isFull || stored + received + held >= max_captures;
  }

  async #checkpoint(): Promise<void> {
    const status = this.#status;
    try {
      await this.#files.store();
      status.stored += status.received;
    } finally {
      status.received = 0;
    }
    status.left = this.#tasks.length;
    const remaining = { tasks: this.#tasks, seen: [...this.#seen], isCut: this.#isCut, listProblem: this.#listProblem };
    await this.#parts.store.save({ status, author: this.#author, remaining });
  }

  #queueStart(): void {
    const { url, scope } = this.#status;
    if (scope === "page" || this.#followsLinks() || url.includes("?")) {
      this.#queue(`list ${surt(url)}`, { kind: "list", url, match: "exact" });
      return;
    }
    // With its last slash, the prefix would not include the address itself.
    this.#tasks.push({ kind: "list", url: withoutStartPage(url).replace(/\/$/, ""), match: "prefix" });
  }

  /** TimeMaps cannot list the pages of a site. */
  #followsLinks(): boolean {
    return this.#status.scope === "site" && this.#archive().address.protocol === "memento";
  }

  #archive(): OtherArchive {
    const archive = this.#parts.archives.get(this.#status.archive);
    if (archive !== undefined) return archive;
    throw new ArchiveCopyError("COPY_FAILED", { reason: `${this.#status.archive_name} was removed or suspended` });
  }

  /** The task stays in the queue until it is done, so that a checkpoint after an interruption has it. */
  async #runNext(signal: AbortSignal): Promise<void> {
    const at = this.#tasks.length - 1;
    const task = this.#tasks[at] as Task;
    this.#status.left = this.#tasks.length;
    for (let attempt = 1; ; attempt += 1) {
      signal.throwIfAborted();
      try {
        await (task.kind === "list" ? this.#list(task, attempt, signal) : this.#copy(task, signal));
        this.#failures = 0;
        break;
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof OtherArchiveError)) throw error;
        if (isFinal(error, attempt)) {
          this.#giveUp(task, error);
          break;
        }
        await background.pause(backoffMs(RETRY, attempt), { signal });
      }
    }
    if (!this.#isFull) this.#tasks.splice(at, 1);
  }

  #giveUp({ kind, url }: Task, error: OtherArchiveError): void {
    const { stored, received, held } = this.#status;
    const reason = error.message;
    this.#noteGap("failed", url, reason);
    // An archive that refuses some addresses is not down, and has nothing more to list for them.
    if (error.code !== "REFUSED") this.#failures += 1;
    const hasNothing = this.#tasks.length === 1 && stored + received + held === 0;
    if (hasNothing || this.#failures >= MAX_FAILURES)
      throw new ArchiveCopyError("COPY_FAILED", { reason }, { cause: error });
    const isLinked = this.#followsLinks() && error.code === "REFUSED";
    if (kind === "list" && !isLinked)
      this.#listProblem ??= `the list of the captures of ${url} is incomplete: ${reason}`;
  }

  /** If the list breaks off for good, the captures in its first part are still copied. */
  async #list(task: Extract<Task, { kind: "list" }>, attempt: number, signal: AbortSignal): Promise<void> {
    const selection = new CaptureSelection(this.#status.versions);
    const excluded = new CaptureSelection(this.#status.versions);
    try {
      await this.#select(task, selection, excluded, signal);
    } catch (error) {
      if (selection.size > 0 && error instanceof OtherArchiveError && isFinal(error, attempt))
        this.#queueListed(task.url, selection, excluded);
      throw error;
    }
    this.#queueListed(task.url, selection, excluded);
  }

  async #select(
    { url, match }: Extract<Task, { kind: "list" }>,
    selection: CaptureSelection,
    excluded: CaptureSelection,
    signal: AbortSignal,
  ): Promise<void> {
    const { from, to, max_captures } = this.#status;
    const key = surt(url);
    const isWanted = (one: CaptureRef) =>
      one.url.length <= MAX_URL_CHARS &&
      (match === "exact" ? surt(one.url) === key : isOfSite(this.#siteKey, surt(one.url)));
    let rows = 0;
    for await (const part of this.#archive().list({ url, match, from, to }, signal)) {
      const wanted = part.filter(isWanted);
      const allowed = new Set(await this.#rules.allowed(wanted, signal));
      for (const capture of wanted) (allowed.has(capture) ? selection : excluded).add(capture);
      rows += part.length;
      if (selection.size <= max_captures && excluded.size <= MAX_SEEN && rows <= MAX_LISTED_ROWS) continue;
      this.#isCut = true;
      break;
    }
  }

  #queueListed(url: string, selection: CaptureSelection, excluded: CaptureSelection): void {
    if (selection.size === 0 && excluded.size === 0) this.#noteGap("missing", url, "it has no capture in this period");
    for (const task of excluded.tasks()) this.#noteExcluded(task);
    for (const task of selection.tasks().toReversed()) this.#tasks.push(task);
  }

  async #copy(task: Exclude<Task, { kind: "list" }>, signal: AbortSignal): Promise<void> {
    if (task.kind === "listed" && (await this.#needsNoRequest(task, signal))) return;
    const candidates = candidatesOf(task);
    const found: Attempts = {
      reason: task.kind === "listed" ? "it is listed, but the archive does not replay it" : "it has no capture",
    };
    const pages = candidates.filter(({ status = 200 }) => status < 300);
    for (const wanted of pages) if (await this.#try(wanted, task, found, candidates.length > 1, signal)) return;
    const redirects = candidates.filter((one) => one === found.redirect || !pages.includes(one));
    redirects.sort((one, other) => Number(other.timestamp) - Number(one.timestamp));
    for (const wanted of redirects) if (await this.#try(wanted, task, found, false, signal)) return;
    if (found.refusal !== undefined) throw found.refusal;
    this.#noteGap("missing", task.url, found.reason);
  }

  /** @returns whether the task is done */
  async #try(
    wanted: CaptureRef,
    task: Task,
    found: Attempts,
    needsPage: boolean,
    signal: AbortSignal,
  ): Promise<boolean> {
    if ((await this.#rules.allowed([wanted], signal)).length === 0) {
      this.#noteExcluded(task);
      return true;
    }
    await using capture = await this.#archive()
      .open(wanted, signal)
      .catch((error: unknown) => {
        if (!(error instanceof OtherArchiveError) || error.code !== "REFUSED") throw error;
        found.refusal ??= error;
        return undefined;
      });
    if (capture === undefined) return false;
    const { status } = capture;
    if (status < 200 || status >= 400) found.reason = `its capture has the status ${status}`;
    else if (status >= 300 && needsPage) found.redirect ??= wanted;
    else {
      await this.#receive(capture, task, signal);
      if (found.refusal) this.#noteGap(undefined, task.url, `another capture was taken: ${found.refusal.message}`);
      return true;
    }
    return false;
  }

  async #needsNoRequest(task: Extract<Task, { kind: "listed" }>, signal: AbortSignal): Promise<boolean> {
    if (this.#seen.has(takenKey(task))) return true;
    const mayReference = !/^[a-z]+\//.test(task.mime) || task.mime === "warc/revisit" || HAS_REFERENCES.test(task.mime);
    if (mayReference || !(await this.#rules.holds(task, signal))) return false;
    this.#seen.add(takenKey(task));
    this.#status.held += 1;
    return true;
  }

  /** The capture may be of another time than was asked for, so the rules are applied again. */
  async #receive(capture: OtherRawCapture, task: Task, signal: AbortSignal): Promise<void> {
    const { url, timestamp, status, headers } = capture;
    if (this.#seen.has(takenKey(capture))) return;
    if ((await this.#rules.allowed([{ url, timestamp }], signal)).length === 0) return this.#noteExcluded(task);
    const isHeld = await this.#rules.holds(capture, signal);
    await using copied = await this.#download(capture, signal);
    const { body } = copied.record.block;
    if (copied.isCut || body === undefined) {
      this.#isFull = true;
      return;
    }
    if (!isHeld) await this.#files.write(copied.record);
    this.#status[isHeld ? "held" : "received"] += 1;
    if (!isHeld) this.#status.bytes += body.size;
    this.#seen.add(takenKey(capture));
    const stored = { url, status, headers, length: body.size, body: contentOf(body) };
    const { pages, embedded, isCut } = await referencesOf(stored, MAX_TEXT_BYTES);
    if (isCut) this.#noteGap(undefined, url, "only the references in its first 2 MiB were followed");
    if (this.#followsLinks() && isOfSite(this.#siteKey, surt(url))) this.#queuePages(pages);
    this.#queueResources(embedded, task.kind === "resource" ? task : { timestamp, level: 0 });
  }

  async #download(capture: OtherRawCapture, signal: AbortSignal) {
    const { intake, incoming } = this.#parts;
    const leftBytes = this.#status.max_bytes - this.#status.bytes;
    let [bytes, checkedBytes] = [0, 0];
    const allow = async (chunkBytes: number) => {
      const allowed = Math.min(chunkBytes, leftBytes - bytes);
      bytes += allowed;
      if (bytes > checkedBytes) {
        checkedBytes = bytes + ROOM_STEP_BYTES;
        // The body is written a second time, into the WARC file.
        await intake.checkRoom(bytes, {
          collection: this.#status.collection,
          sizeBytes: this.#files.unstoredBytes + bytes,
        });
      }
      return allowed;
    };
    const close = () => void Promise.resolve(capture[Symbol.asyncDispose]()).catch(() => undefined);
    signal.throwIfAborted();
    signal.addEventListener("abort", close);
    try {
      const copied = await copyCapture(capture, incoming, allow, new Date());
      // A body that was closed may have ended without an error.
      if (signal.aborted) await copied[Symbol.asyncDispose]();
      signal.throwIfAborted();
      return copied;
    } finally {
      signal.removeEventListener("abort", close);
    }
  }

  #queuePages(urls: readonly string[]): void {
    for (const url of urls.toReversed()) {
      if (isOfSite(this.#siteKey, surt(url))) this.#queue(`list ${surt(url)}`, { kind: "list", url, match: "exact" });
    }
  }

  /** With all versions, a resource is asked for once for each day on which a page needs it. */
  #queueResources(urls: readonly string[], { timestamp, level }: { timestamp: string; level: number }): void {
    if (level >= MAX_LEVEL) return;
    const day = this.#status.versions === "all" ? timestamp.slice(0, 8) : "";
    for (const url of urls.toReversed()) {
      this.#queue(`resource ${day} ${url}`, { kind: "resource", url, timestamp, level: level + 1 });
    }
  }

  #queue(key: string, task: Task): void {
    if (this.#seen.has(key) || task.url.length > MAX_URL_CHARS) return;
    if (this.#seen.size >= MAX_SEEN) this.#isCut = true;
    else if (this.#rules.excludesAlways(task.url)) this.#noteExcluded(task);
    else {
      this.#seen.add(key);
      this.#tasks.push(task);
    }
  }

  /** Its address is not listed, because the user may not be allowed to know what was withdrawn. */
  #noteExcluded({ url }: Task): void {
    const key = `excluded ${surt(url)}`;
    if (!this.#seen.has(key)) this.#status.excluded += 1;
    this.#seen.add(key);
  }

  #noteGap(count: "missing" | "failed" | undefined, url: string, reason: string): void {
    if (count !== undefined) this.#status[count] += 1;
    if (this.#status.gaps.length < MAX_GAPS) this.#status.gaps.push({ url, reason });
  }
}

/** The same request would get the same response. */
function isFinal(error: OtherArchiveError, attempt: number): boolean {
  const isClientError = error.code === "FAILED" && error.details.status < 500;
  return attempt === ATTEMPTS || isClientError || ["REFUSED", "TOO_LARGE", "NO_REPLAY"].includes(error.code);
}

function candidatesOf(task: Exclude<Task, { kind: "list" }>): readonly CaptureRef[] {
  return task.kind === "listed" ? [task, ...task.earlier] : [task];
}

const takenKey = ({ url, timestamp }: CaptureRef): string => `${timestamp} ${url}`;

/** Opens a file only if it is read. */
async function* contentOf(body: HeldBody): AsyncGenerator<Uint8Array, void> {
  yield* streamOf(body) as AsyncIterable<Buffer>;
}
