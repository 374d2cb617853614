/**
 * Asks other archives on behalf of readers. A reader waits only for a limited time, and not at all for an archive whose
 * last response took longer than that. The request continues, so that its result is in the cache for the next one.
 */
import { addAbortListener } from "node:events";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { ArchiveClient } from "./archive-client.ts";
import { OtherArchiveError } from "./errors.ts";
import { LookupCache } from "./lookup-cache.ts";
import type { OtherArchiveMetrics } from "./metrics.ts";
import type { OtherCapture, OtherRawCapture } from "./other-archive.ts";

export interface Patience {
  /** For each request. */
  readonly waitMs: number;
  /** A shorter time for each look-up. */
  readonly lookupMs?: number;
  /** Aborts when the time for all requests together is over. */
  readonly timeUp?: AbortSignal;
  /** It is also spent on an archive that has been slower. */
  readonly isForSlowArchives?: boolean;
  readonly signal: AbortSignal;
}

export interface CaptureList {
  /** Oldest first. */
  readonly captures: readonly OtherCapture[];
  /** The archive has more. */
  readonly isCut: boolean;
}

type Wanted = Pick<OtherCapture, "url" | "timestamp" | "location">;
type Head = Omit<OtherRawCapture, "body" | typeof Symbol.asyncDispose>;
type Content =
  { readonly kind: "missing" | "long" } | { readonly kind: "short"; readonly head: Head; readonly bytes: Uint8Array };

/** It is cached like a result, because the archive would refuse again. */
interface Refusal {
  readonly refusal: OtherArchiveError;
}

const CACHE = { totalBytes: 32 * 1024 ** 2, maxAgeMs: 600_000 };
const SHORT_BYTES = 2 * 1024 ** 2;
const CAPTURE_BYTES = 256;
/** As many as a TimeMap of this archive has. */
const LIST_ROWS = 10_000;
/** For each archive, including those that wait for their turn. */
const RUNNING = 256;
const REQUEST_MS = 60_000;

export class ReaderLookups {
  readonly #metrics: OtherArchiveMetrics;
  readonly #monotonicMs: () => number;
  readonly #lists: LookupCache<CaptureList | Refusal>;
  readonly #contents: LookupCache<Content | Refusal>;
  readonly #running = new Semaphore(RUNNING);
  /** How long the last request of each kind took, or has taken so far. */
  readonly #tookMs = new WeakMap<ArchiveClient, Map<object, number>>();

  constructor(metrics: OtherArchiveMetrics, monotonicMs: () => number) {
    this.#metrics = metrics;
    this.#monotonicMs = monotonicMs;
    this.#lists = new LookupCache(CACHE, sizeOfList, monotonicMs);
    this.#contents = new LookupCache(CACHE, sizeOfContent, monotonicMs);
  }

  /** @param from - 14 digits. @throws {OtherArchiveError} here and below */
  list(archive: ArchiveClient, url: string, from: string | undefined, patience: Patience): Promise<CaptureList> {
    return this.#ask<CaptureList>(archive, this.#lists, `from ${from} ${url}`, patience, (signal) =>
      firstCaptures(archive.list({ url, match: "exact", from }, signal, true)),
    );
  }

  /** Captures among which is the nearest to a time of 14 digits. */
  async near(archive: ArchiveClient, url: string, timestamp: string, patience: Patience): Promise<CaptureList> {
    const whole = this.#lists.get(keyOf(archive, `from undefined ${url}`));
    if (archive.address.protocol === "memento" || (whole !== undefined && ("refusal" in whole || !whole.isCut))) {
      return this.list(archive, url, undefined, patience);
    }
    return this.#ask<CaptureList>(archive, this.#lists, `near ${timestamp} ${url}`, patience, async (signal) => {
      const found = Promise.resolve(archive.near(url, timestamp, { isForReader: true, signal }));
      return found.then((captures = []) => ({ captures, isCut: false }));
    });
  }

  async open(archive: ArchiveClient, wanted: Wanted, patience: Patience): Promise<OtherRawCapture | undefined> {
    const content = await this.#ask<Content>(
      archive,
      this.#contents,
      `${wanted.timestamp} ${wanted.url}`,
      patience,
      (signal) => contentOf(archive, wanted, signal),
    );
    if (content.kind === "short") {
      const { head, bytes } = content;
      const { length } = bytes;
      return { ...head, length, bytesInMemory: length, body: once(bytes), [Symbol.asyncDispose]: async () => {} };
    }
    if (content.kind === "missing") return undefined;
    const deadline = anySignal([patience.signal, patience.timeUp ?? AbortSignal.timeout(patience.waitMs)]);
    return archive.open(wanted, deadline, true).catch((error: unknown) => {
      throw deadline.aborted && !patience.signal.aborted ? tooSlow(patience.waitMs) : error;
    });
  }

  async #ask<V extends object>(
    archive: ArchiveClient,
    cache: LookupCache<V | Refusal>,
    request: string,
    patience: Patience,
    send: (signal: AbortSignal) => Promise<V>,
  ): Promise<V> {
    const count = (result: string): void => this.#metrics.lookups.inc({ archive: archive.address.id, result });
    const key = keyOf(archive, request);
    const cached = cache.get(key);
    if (cached !== undefined) {
      count("cached");
      return unlessRefused(cached);
    }
    const tookMs = this.#tookMs.get(archive) ?? new Map<object, number>();
    this.#tookMs.set(archive, tookMs);
    const isTooSlow = patience.isForSlowArchives !== true && (tookMs.get(cache) ?? 0) >= patience.waitMs;
    const loading = cache.load(key, () => this.#timed(archive, send, (ms) => tookMs.set(cache, ms)).catch(asRefusal));
    const result = await within(loading, isTooSlow ? 0 : patience.waitMs, patience).catch((error: unknown) => {
      count("unanswered");
      throw error;
    });
    count(result === undefined ? "unanswered" : "answered");
    if (result !== undefined) return unlessRefused(result);
    tookMs.set(cache, Math.max(tookMs.get(cache) ?? 0, patience.waitMs));
    throw tooSlow(patience.waitMs);
  }

  async #timed<V>(
    archive: ArchiveClient,
    send: (signal: AbortSignal) => Promise<V>,
    took: (ms: number) => void,
  ): Promise<V> {
    using permit = this.#running.tryAcquire(archive.address.id);
    if (permit === undefined) throw new OtherArchiveError("BUSY", { waitMs: REQUEST_MS });
    const startMs = this.#monotonicMs();
    const deadline = AbortSignal.timeout(REQUEST_MS);
    try {
      const result = await send(deadline);
      took(this.#monotonicMs() - startMs);
      return result;
    } catch (error) {
      if (!deadline.aborted) throw error;
      took(REQUEST_MS);
      throw tooSlow(REQUEST_MS);
    }
  }
}

function keyOf({ address }: ArchiveClient, request: string): string {
  return `${address.id} ${address.protocol} ${address.url} ${address.replayUrl} ${request}`;
}

function tooSlow(waitMs: number): OtherArchiveError {
  return new OtherArchiveError("UNREACHABLE", { reason: `no response in ${waitMs / 1_000} s` });
}

/** @returns `undefined` if it takes longer. A later failure is ignored. */
async function within<V>(work: Promise<V>, waitMs: number, { signal, timeUp }: Patience): Promise<V | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<undefined>();
  using _timer = setTimeout(() => resolve(undefined), waitMs);
  using _timeUp = timeUp && addAbortListener(timeUp, () => resolve(undefined));
  using _listening = addAbortListener(signal, () => reject(signal.reason));
  return await Promise.race([work, promise]);
}

function asRefusal(error: unknown): Refusal {
  if (error instanceof OtherArchiveError && error.code === "REFUSED") return { refusal: error };
  throw error;
}

function unlessRefused<V extends object>(result: V | Refusal): V {
  if ("refusal" in result) throw result.refusal;
  return result;
}

async function firstCaptures(parts: AsyncIterable<readonly OtherCapture[]>): Promise<CaptureList> {
  const captures: OtherCapture[] = [];
  let isCut = false;
  try {
    for await (const part of parts) {
      // A slice of a response would keep all of it in memory.
      captures.push(...structuredClone(part));
      isCut = captures.length >= LIST_ROWS;
      if (isCut) break;
    }
  } catch (error) {
    const isOverLimit = error instanceof OtherArchiveError && ["TOO_LARGE", "INCOMPLETE"].includes(error.code);
    if (captures.length === 0 || !isOverLimit) throw error;
    isCut = true;
  }
  return { captures: captures.sort((a, b) => Number(a.timestamp) - Number(b.timestamp)), isCut };
}

async function contentOf(archive: ArchiveClient, wanted: Wanted, signal: AbortSignal): Promise<Content> {
  await using capture = await archive.open(wanted, signal, true);
  if (capture === undefined) return { kind: "missing" };
  const { body, [Symbol.asyncDispose]: dispose, ...head } = capture;
  if ((head.length ?? 0) > SHORT_BYTES) return { kind: "long" };
  using _listening = addAbortListener(signal, () => void dispose());
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body) {
    length += chunk.length;
    if (length > SHORT_BYTES) return { kind: "long" };
    chunks.push(chunk);
  }
  // The copy does not retain a block of the shared pool.
  return { kind: "short", head, bytes: new Uint8Array(Buffer.concat(chunks)) };
}

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array, void> {
  if (bytes.length > 0) yield bytes;
}

function sizeOfList(list: CaptureList | Refusal): number {
  const captures = "refusal" in list ? [] : list.captures;
  return captures.reduce((sum, { url, location = "" }) => sum + CAPTURE_BYTES + url.length + location.length, 0);
}

function sizeOfContent(content: Content | Refusal): number {
  return "kind" in content && content.kind === "short" ? content.bytes.length + JSON.stringify(content.head).length : 0;
}
