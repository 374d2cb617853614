/**
 * Reads and compares the texts of captures in a thread. A capture is opened as for replay, so the same restrictions apply.
 * Its text is cached by a digest that is computed here, because recorded digests can be forged.
 */

import { createHash, hash } from "node:crypto";
import { isDocument } from "../../archive/captures/document-formats.ts";
import type {
  CaptureText,
  CaptureTextService,
  ChangeAmount,
  ComparedText,
  PageLink,
  TextDifference,
  TextGap,
  TextHistory,
  TextOrigin,
  WantedText,
} from "../../archive/services/capture-text-service.ts";
import type { ListedCapture, RawCapture } from "../../archive/services/raw-capture-service.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { isFaultOfInput, isStall, ThreadError } from "../../platform/threads/errors.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import { DocumentError } from "../../search/documents/errors.ts";
import type { ExtractionInput } from "../../search/text/text-extractor.ts";
import { refreshAddress, targetOf } from "./link-targets.ts";
import type { TextBody } from "./text-body.ts";
import { type FoldedText, HistoryCache, PageHistory } from "./text-history.ts";
import { viewOfCapture } from "./versions.ts";

interface TwoTexts {
  readonly before: ComparedText;
  readonly after: ComparedText;
}

/** Without what a comparison does not need, because it is copied to the thread. */
function twoTexts(before: ComparedText, after: ComparedText): TwoTexts {
  const sent = ({ blocks, links, layout, isCut }: ComparedText): ComparedText => ({ blocks, links, layout, isCut });
  return { before: sent(before), after: sent(after) };
}

export type TextCalls = {
  readonly extract: (input: ExtractionInput) => Promise<FoldedText>;
  readonly difference: (texts: TwoTexts) => TextDifference;
  readonly amount: (texts: TwoTexts) => ChangeAmount;
};

const NAME = "text reader";
/** Bodies in memory, for local captures and again for those that may come from a slow peer. */
const BODIES = 2;
const WAITING = 64;
const LIMIT_MS = 20_000;
const CACHE_BYTES = 24 * 1024 * 1024;
const BLOCK_BYTES = 80;

export class CaptureTexts implements CaptureTextService {
  readonly #monotonicMs: () => number;
  readonly #closed = new AbortController();
  readonly #texts = new RecentValues<FoldedText | "unreadable">(CACHE_BYTES);
  readonly #histories = new HistoryCache();
  readonly #bodies = new Semaphore(BODIES, {
    length: WAITING,
    error: () => new ThreadError("OVERLOADED", { worker: NAME, waiting: WAITING }),
  });
  readonly #thread = new ThreadPool<TextCalls>({
    url: new URL("./text.worker.ts", import.meta.url),
    name: NAME,
    workerData: undefined,
    threads: 1,
    queue: WAITING,
    idleMs: 60_000,
    resourceLimits: { maxOldGenerationSizeMb: 384 },
  });

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  async read(origin: TextOrigin, wanted: WantedText, signal: AbortSignal): Promise<FoldedText | TextGap> {
    const view = viewOfCapture(origin.view, wanted);
    const { audience, holders } = view;
    using _admitted = await this.#bodies.acquire((audience ?? holders) === undefined ? "local" : "any", signal);
    try {
      const body = await bodyOf({ ...origin, view }, wanted, signal);
      return typeof body === "string" ? body : withRefresh(await this.#textOf(body, signal), body.refresh);
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof ThreadError && !isStall(error)) throw error;
      return error instanceof WarcError ? "unreadable" : "unavailable";
    }
  }

  difference(before: CaptureText, after: CaptureText, signal: AbortSignal): Promise<TextDifference> {
    return this.#thread.run("difference", twoTexts(before, after), { signal, limitMs: LIMIT_MS });
  }

  history(origin: TextOrigin, listed: readonly ListedCapture[], budgetMs: number, signal: AbortSignal): TextHistory {
    // Work that has begun outlives the request, so that the next request finds its result.
    const own = () => anySignal([this.#closed.signal, AbortSignal.timeout(2 * LIMIT_MS)]);
    return new PageHistory(listed, {
      view: origin.view,
      budgetMs,
      signal,
      cache: this.#histories,
      monotonicMs: this.#monotonicMs,
      read: (capture) => this.read(origin, capture, own()),
      refresh: (capture) => this.#refresh(origin, capture, own()),
      amount: (before, after) => this.#amount(twoTexts(before, after), own()),
    });
  }

  close(): Promise<void> {
    this.#closed.abort();
    return this.#thread.close();
  }

  /** Reads only the head of a local capture. */
  async #refresh({ captures, view }: TextOrigin, wanted: WantedText, signal: AbortSignal): Promise<string | undefined> {
    using _admitted = await this.#bodies.acquire("local", signal);
    const { timestamp, url } = wanted;
    await using raw = await captures
      .nearest(viewOfCapture(view, wanted), timestamp, url, signal, "record")
      .catch(() => undefined);
    return raw?.timestamp === timestamp ? idOf(refreshOf(raw)) : undefined;
  }

  /** What exceeds the limits would do so in every request, and keep a watch from reporting any other change. */
  async #amount(texts: TwoTexts, signal: AbortSignal): Promise<ChangeAmount | "unreadable"> {
    try {
      return await this.#thread.runWithin("amount", texts, { cpuMs: LIMIT_MS, waitMs: LIMIT_MS }, { signal });
    } catch (error) {
      if (!isFaultOfInput(error)) throw error;
      return "unreadable";
    }
  }

  async #textOf({ input, isLong, isRecordedInPart }: TextBody, signal: AbortSignal): Promise<FoldedText | TextGap> {
    if (isLong && isDocument(input.mime)) return "unreadable";
    const key = createHash("sha256")
      .update(`${input.url}\n${input.mime}\n${input.contentType}\n`)
      .update(input.body)
      .digest("base64");
    const text = this.#texts.get(key) ?? (await this.#extract(key, input, signal));
    if (text === "unreadable") return isRecordedInPart ? "truncated" : text;
    // Two scans have no text, but not the same one.
    if (isDocument(input.mime) && text.blocks.length === 0 && !isRecordedInPart) return "no-text";
    // Amounts of change are cached by the id.
    return isLong || isRecordedInPart ? { ...text, id: `${text.id} cut`, isCut: true, isRecordedInPart } : text;
  }

  async #extract(key: string, input: ExtractionInput, signal: AbortSignal): Promise<FoldedText | "unreadable"> {
    try {
      const text = await this.#thread.runWithin("extract", input, { cpuMs: LIMIT_MS, waitMs: LIMIT_MS }, { signal });
      const sizeBytes = text.blocks.reduce((sum, block) => sum + 2 * block.text.length + BLOCK_BYTES, 0);
      const linkBytes = text.links.reduce((sum, link) => sum + 2 * link.target.length + 2 * BLOCK_BYTES, 0);
      this.#texts.set(key, text, sizeBytes + linkBytes + 2 * text.folded.length);
      return text;
    } catch (error) {
      if (!isFaultOfInput(error) && !(error instanceof DocumentError)) throw error;
      this.#texts.set(key, "unreadable");
      return "unreadable";
    }
  }
}

/** The target of a `Refresh` header counts as a link before all text. */
function refreshOf({ headers, url }: RawCapture): PageLink | undefined {
  const address = refreshAddress(fieldOf(headers, "refresh"));
  const link = address === undefined ? undefined : targetOf(address, url);
  return link && { ...link, at: 0 };
}

const idOf = (link: PageLink | undefined): string => (link === undefined ? "" : hash("sha256", link.key, "base64url"));

function withRefresh(text: FoldedText | TextGap, link: PageLink | undefined): FoldedText | TextGap {
  if (typeof text === "string" || link === undefined) return text;
  const refreshId = idOf(link);
  return { ...text, id: `${text.id} ${refreshId}`, refreshId, links: [link, ...text.links] };
}

interface Body extends TextBody {
  readonly refresh: PageLink | undefined;
}

async function bodyOf(origin: TextOrigin, wanted: WantedText, signal: AbortSignal): Promise<Body | TextGap> {
  // Loaded on demand, with the parsers that it needs.
  const { hasText, textBodyOf } = await import("./text-body.ts");
  await using raw = await origin.captures.nearest(origin.view, wanted.timestamp, wanted.url, signal, "record");
  if (raw?.timestamp !== wanted.timestamp) return "unavailable";
  const body = await unlessAborted(textBodyOf(raw, raw.url), signal);
  return body !== undefined && hasText(body) ? { ...body, refresh: refreshOf(raw) } : "no-text";
}
