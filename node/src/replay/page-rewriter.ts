/**
 * Prepares captures for replay in a browser: rewrites all URLs to point into the archive, and compresses text.
 * Large pages are rewritten in a worker thread. Anything beyond the size limit is sent without rewriting.
 */

import { basename } from "node:path";
import packageJson from "../../package.json" with { type: "json" };
import { appendRequest } from "../archive/captures/post-append.ts";
import type { CodingChoice, PageDescription, PageRequest, SiteToolbar } from "../archive/services/page-service.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import type { Purpose } from "../contract/collections/replay-path.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { isTruncated } from "../model/captures/truncation.ts";
import { browserSettingsOf } from "../model/replay/browser-settings.ts";
import type { SiteView } from "../model/replay/site-host.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../platform/limits/semaphore.ts";
import { ThreadError } from "../platform/threads/errors.ts";
import { ThreadPool } from "../platform/threads/thread-pool.ts";
import { beginsAsHtml } from "../search/text/sniff-html.ts";
import { withoutCoding } from "./accepted-coding.ts";
import { answerKind, kindToRewrite } from "./body-kind.ts";
import { gzipBytes, gzipStream, lengthOf } from "./compression.ts";
import { decodedBody } from "./decoded-body.ts";
import { withoutPadding } from "./padded-body.ts";
import type { BodyToRewrite, RewrittenBody } from "./rewriting/rewrite.ts";
import { contentOfBytes, contentOfRecord, ShownBodies, type ShownBody } from "./shown-bodies.ts";

const WORKER = new URL("./rewrite.worker.ts", import.meta.url);
/** Maximum decoded bytes of a body that are rewritten. Real pages are much smaller. */
const MAX_REWRITTEN_BYTES = 16 * 1024 ** 2;
/** Rewriting a body up to this size takes a few milliseconds, less than sending it to a thread. */
const SHORT_BYTES = 64 * 1024;
/** A larger body waits for a slot before more of it is read, because a few compressed kilobytes can fill the memory. */
const LONG_BYTES = 1024 ** 2;
/** A shorter text fits into one packet. */
const MIN_COMPRESSED_BYTES = 1024;
const LIMIT_MS = 20_000;
/** Enough for a page of the maximum size that consists only of links. */
const HEAP_MB = 256;
/** Longer than a reader usually takes to open the next page. */
const IDLE_MS = 60_000;
const WAITING = 100;
/** One is rewritten while the next one is read. */
const largeBodySlots = (): Semaphore =>
  new Semaphore(2, {
    length: WAITING,
    error: () => new ThreadError("OVERLOADED", { worker: "page rewriter", waiting: WAITING }),
  });

/** The limit of browsers, per host. */
const MAX_COOKIES = 180;
const MAX_COOKIE = 4096;

/** These headers describe the body before rewriting. */
const OUTDATED: ReadonlySet<string> = new Set(["content-encoding", "content-range"]);
const SCRIPT_TYPE = /(?:java|ecma)script/i;

/** The calls that the worker thread handles. */
export type RewriteCalls = { readonly rewrite: (body: BodyToRewrite) => RewrittenBody };

interface RewriteRequest {
  readonly collection: string;
  readonly purpose: Purpose;
  readonly pathPrefix?: string;
  readonly site?: SiteView;
  readonly requested?: BodyToRewrite["requested"];
  readonly texts?: BodyToRewrite["texts"];
  readonly toolbar?: SiteToolbar | undefined;
  readonly coding?: CodingChoice | undefined;
}

type Task = Omit<BodyToRewrite, "kind" | "bytes">;

interface Job {
  /** Part of the cache key. */
  readonly task: Partial<Task>;
  /** @param isWhole - otherwise the rest of the body follows the result, which must not be compressed then */
  readonly prepare: (bytes: Buffer, isWhole: boolean) => Promise<ShownBody>;
}

export class PageRewriter {
  /** In a bundle, the name of the worker's file contains a digest of its code. */
  readonly build = `${packageJson.version} ${basename(WORKER.pathname)}`;
  /** Separate queues, so that a slow peer delays only pages from peers, and a slow Memento or CDX archive none of those. */
  readonly #longBodies = { here: largeBodySlots(), atPeers: largeBodySlots(), atOthers: largeBodySlots() };
  readonly #shown = new ShownBodies(IDLE_MS);
  readonly #threads = new ThreadPool<RewriteCalls>({
    url: WORKER,
    name: "page rewriter",
    workerData: undefined,
    threads: 1,
    queue: WAITING,
    idleMs: IDLE_MS,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });

  requestUrl(url: string, { method, contentType, body = new Uint8Array() }: PageRequest): string {
    const headers: [string, string][] = [["Content-Length", String(body.length)]];
    if (contentType !== undefined) headers.push(["Content-Type", contentType]);
    const http = { startLine: "", status: 0, method, headers, length: 0 };
    return appendRequest(url, http, body)?.url ?? url;
  }

  /**
   * Consumes or disposes of the given capture. @param signal - aborts the rewriting; the body remains readable
   * afterwards
   */
  async browsable(capture: RawCapture, request: RewriteRequest, signal: AbortSignal): Promise<RawCapture> {
    const { purpose, site } = request;
    const mediaType = mediaTypeOf(capture);
    const kind = answerKind(capture, purpose, mediaType) ?? kindToRewrite(mediaType, purpose, site);
    const isUntyped = mediaType === "" && (purpose === "mp" || purpose === "if");
    if (kind === undefined && !isUntyped)
      return this.#unchanged(withScriptType(withoutPadding(capture), purpose, mediaType), request, signal);
    const task = taskOf(capture, request);
    const prepare: Job["prepare"] = async (bytes, isWhole) => {
      if (kind === undefined && !beginsAsHtml(bytes)) return { parts: [new Uint8Array(bytes)] };
      const compression = isWhole ? task.compression : undefined;
      return this.#rewrite({ ...task, kind: kind ?? "page", bytes, compression }, signal);
    };
    return this.#prepared(capture, { task, prepare }, signal);
  }

  /** Browser-based crawlers record text without the coding in which it was sent. Compressing it never waits in a queue. */
  async #unchanged(recorded: RawCapture, { coding }: RewriteRequest, signal: AbortSignal): Promise<RawCapture> {
    const capture = coding?.rejectsRecorded === true ? withoutCoding(recorded) : recorded;
    if (coding?.compression === undefined || isCoded(capture) || !isWorthCompressing(recorded)) return capture;
    const { length, headers, body } = capture;
    if (length !== undefined && length < LONG_BYTES)
      return this.#prepared(capture, { task: {}, prepare: gzipBytes }, signal);
    const compressed = { originalLength: length };
    return {
      ...capture,
      headers: [...headers, ["Content-Encoding", "gzip"]],
      length: undefined,
      body: gzipStream(body),
      compressed,
    };
  }

  async #prepared(capture: RawCapture, job: Job, signal: AbortSignal): Promise<RawCapture> {
    const content = contentOfRecord(capture);
    const known = content === undefined ? undefined : this.#shown.get(content, job.task);
    if (known === undefined) return this.#readAndPrepare(capture, job, signal);
    await capture[Symbol.asyncDispose]();
    return shownWith(capture, known);
  }

  async #readAndPrepare(capture: RawCapture, job: Job, signal: AbortSignal): Promise<RawCapture> {
    const chunks = (isCoded(capture) ? decodedBody(capture) : capture.body)[Symbol.asyncIterator]();
    const end = async (): Promise<void> => {
      await chunks.return?.();
      await capture[Symbol.asyncDispose]();
    };
    try {
      const parts: Uint8Array[] = [];
      const readUpTo = (maxBytes: number) => unlessAborted(read(chunks, { into: parts, maxBytes }, signal), signal);
      let isWhole = await readUpTo(LONG_BYTES);
      const slots = this.#longBodies[placeOf(capture)];
      using _slot = isWhole ? undefined : await slots.acquire("", signal);
      if (!isWhole) isWhole = await readUpTo(MAX_REWRITTEN_BYTES);
      const bytes = Buffer.concat(parts);
      const shown = isWhole
        ? shownWith(capture, await this.#preparedOnce(capture, bytes, job))
        : shownWith(capture, await job.prepare(bytes, false), chunks);
      return { ...shown, [Symbol.asyncDispose]: end };
    } catch (error) {
      await end();
      throw error;
    }
  }

  async #preparedOnce(capture: RawCapture, bytes: Buffer, { task, prepare }: Job): Promise<ShownBody> {
    const content = contentOfRecord(capture) ?? contentOfBytes(bytes);
    const known = this.#shown.get(content, task);
    if (known !== undefined) return known;
    const body = await prepare(bytes, true);
    this.#shown.set(content, task, body);
    return body;
  }

  async describe(headers: RawCapture["headers"], start: Uint8Array): Promise<PageDescription> {
    // Loaded on demand, with the parser and the charset tables.
    const { describePage } = await import("./page-description.ts");
    return describePage(headers, start);
  }

  close(): Promise<void> {
    this.#shown.clear();
    return this.#threads.close();
  }

  async #rewrite(body: BodyToRewrite, signal: AbortSignal): Promise<RewrittenBody> {
    if (body.bytes.length <= SHORT_BYTES) return (await loadRewriter()).rewriteBody(body);
    return this.#threads.run("rewrite", body, { signal, limitMs: LIMIT_MS });
  }
}

/** All that decides the result of rewriting, apart from the body. */
function taskOf(
  { url, timestamp, headers, insteadOf, variant, echoes, missingStreams }: RawCapture,
  { collection, purpose, site, requested, toolbar, texts, coding, pathPrefix = "" }: RewriteRequest,
): Task {
  return {
    contentType: fieldOf(headers, "content-type"),
    purpose,
    site,
    cookies: scriptCookies(headers),
    place: { collection, timestamp, url, pathPrefix },
    requested,
    compression: coding?.compression,
    toolbar,
    texts,
    browser: browserSettingsOf(headers),
    isTruncated: isTruncated({ headers }),
    substitution: insteadOf === undefined && variant !== "other" ? undefined : { insteadOf, variant },
    echoes,
    missingStreams,
  };
}

/** @param rest - of a body that is too long to be rewritten as a whole */
function shownWith(
  capture: RawCapture,
  { parts, contentType, compressed }: ShownBody,
  rest?: AsyncIterator<Uint8Array>,
): RawCapture {
  const isOnlyCompressed = compressed !== undefined && contentType === undefined;
  const isOutdated = (name: string) => OUTDATED.has(name) || (name === "content-type" && !isOnlyCompressed);
  const headers = capture.headers.filter(([name]) => !isOutdated(name.toLowerCase()));
  if (compressed !== undefined) headers.push(["Content-Encoding", compressed.coding]);
  if (contentType !== undefined) headers.push(["Content-Type", contentType]);
  const bytesInMemory = lengthOf(parts);
  const length = rest === undefined ? bytesInMemory : undefined;
  return { ...capture, headers, length, body: joined(parts, rest), bytesInMemory, ...(compressed && { compressed }) };
}

async function* joined(
  parts: readonly Uint8Array[],
  rest?: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  try {
    for (const part of parts) if (part.length > 0) yield part;
    if (rest !== undefined) yield* { [Symbol.asyncIterator]: () => rest };
  } finally {
    await rest?.return?.();
  }
}

function isCoded({ headers }: RawCapture): boolean {
  return fieldOf(headers, "content-encoding") !== undefined;
}

/** A very long text is a download, whose progress needs its length. */
function isWorthCompressing({ length }: RawCapture): boolean {
  return length === undefined || (length >= MIN_COMPRESSED_BYTES && length <= MAX_REWRITTEN_BYTES);
}

function placeOf({ heldBy, source }: RawCapture): "here" | "atPeers" | "atOthers" {
  if (heldBy === undefined) return "here";
  return source === undefined ? "atPeers" : "atOthers";
}

let rewriter: Promise<typeof import("./rewriting/rewrite.ts")> | undefined;

/** The parsers and their tables are loaded for the first page. */
function loadRewriter(): NonNullable<typeof rewriter> {
  rewriter ??= import("./rewriting/rewrite.ts");
  return rewriter;
}

/** The cookies that the page's scripts could read. HttpOnly cookies have no effect in an archive. */
function scriptCookies(headers: RawCapture["headers"]): string[] {
  const set = headers.flatMap(([name, value]) => (name.toLowerCase() === "set-cookie" ? [value] : []));
  return set.filter((cookie) => cookie.length <= MAX_COOKIE && !/;\s*httponly/i.test(cookie)).slice(0, MAX_COOKIES);
}

/** Lower case, without parameters. */
function mediaTypeOf({ headers }: RawCapture): string {
  return (fieldOf(headers, "content-type") ?? "").split(";", 1)[0]?.trim().toLowerCase() ?? "";
}

/**
 * Gives a worker script a JavaScript type. Responses are sent with `nosniff`, but browsers sniffed types when the page
 * was recorded.
 */
function withScriptType(capture: RawCapture, purpose: Purpose, mediaType: string): RawCapture {
  if (purpose !== "wkr" || SCRIPT_TYPE.test(mediaType)) return capture;
  const headers = capture.headers.filter(([name]) => name.toLowerCase() !== "content-type");
  return { ...capture, headers: [...headers, ["Content-Type", "text/javascript"]] };
}

/** Appends chunks to `into` until it holds `maxBytes`. @returns whether the body has ended */
async function read(
  chunks: AsyncIterator<Uint8Array>,
  { into, maxBytes }: { readonly into: Uint8Array[]; readonly maxBytes: number },
  signal: AbortSignal,
): Promise<boolean> {
  let length = lengthOf(into);
  while (length < maxBytes) {
    signal.throwIfAborted();
    const next = await chunks.next();
    if (next.done === true) return true;
    into.push(next.value);
    length += next.value.length;
  }
  return false;
}
