/**
 * Finds out how the text of a page changed, within the time of one request. Results are small and are cached, so that
 * several requests work through a long history.
 *
 * The cache is reached only through captures that the view lists now. A revisit is read each time, unless its original is
 * listed too: the original may have been withdrawn since.
 */
import { hash } from "node:crypto";
import type {
  CaptureText,
  ChangeAmount,
  Move,
  StatusChange,
  TextGap,
  TextHistory,
  UnknownText,
} from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import type { View } from "../../archive/services/view.ts";
import { foldedWords } from "../../model/search/text-words.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { movesOf } from "./redirects.ts";
import { comparedCaptures, isRevisit, sourcesOf, statusChangeOf } from "./versions.ts";

export interface FoldedText extends CaptureText {
  /** Its words, for finding phrases. */
  readonly folded: string;
  /** Equal for `Refresh` headers with the same target. Empty or absent without one. */
  readonly refreshId?: string;
}

type Known = Pick<FoldedText, "id" | "isCut" | "isRecordedInPart" | "refreshId"> | TextGap;

interface Head {
  /** `undefined` if the capture could not be opened. */
  readonly refreshId: string | undefined;
  readonly untilMs: number;
}

const CACHE_BYTES = 8 * 1024 * 1024;
/** After this time, a capture that was unavailable is tried again. */
const RETRY_MS = 60_000;
/** Each asks all peers. */
const MAX_PEER_READS = 20;
const UNCHANGED: ChangeAmount = { share: 0, addedWords: 0, removedWords: 0, changedLinks: 0, isCut: false };

export class HistoryCache {
  readonly captures = new RecentValues<{ readonly known: Known; readonly untilMs: number }>(CACHE_BYTES);
  readonly amounts = new RecentValues<ChangeAmount | "unreadable">(CACHE_BYTES);
  readonly phrases = new RecentValues<boolean>(CACHE_BYTES);
  readonly heads = new RecentValues<Head>(CACHE_BYTES);
  /** Requests for the same page share the work that is running. */
  readonly reading = new Map<string, Promise<FoldedText | TextGap>>();
  readonly opening = new Map<string, Promise<Head>>();
  readonly comparing = new Map<string, Promise<ChangeAmount | "unreadable">>();
}

interface HistoryParts {
  readonly view: View;
  readonly budgetMs: number;
  readonly signal: AbortSignal;
  readonly cache: HistoryCache;
  readonly monotonicMs: () => number;
  readonly read: (capture: ListedCapture) => Promise<FoldedText | TextGap>;
  readonly refresh: (capture: ListedCapture) => Promise<Head["refreshId"]>;
  readonly amount: (before: CaptureText, after: CaptureText) => Promise<ChangeAmount | "unreadable">;
}

export class PageHistory implements TextHistory {
  readonly captures: readonly ListedCapture[];
  readonly moves: ReadonlyMap<string, Move>;
  isAdvancing = false;
  readonly #parts: HistoryParts;
  readonly #sources: readonly ListedCapture[];
  readonly #timeUp: AbortSignal;
  readonly #known = new Map<ListedCapture, Known>();
  /** Captures that are read in place of their source, by its key and their `Refresh` header. */
  readonly #variants = new Map<string, ListedCapture>();
  /** The last texts that were read: neighbours are compared with each other. */
  #recent: readonly (readonly [ListedCapture, FoldedText])[] = [];
  #peerReads = 0;

  constructor(listed: readonly ListedCapture[], parts: HistoryParts) {
    this.#parts = parts;
    this.captures = comparedCaptures(listed);
    this.moves = movesOf(listed, this.captures);
    this.#sources = sourcesOf(this.captures);
    this.#timeUp = anySignal([parts.signal, AbortSignal.timeout(parts.budgetMs)]);
  }

  async change(at: number, since = at - 1): Promise<ChangeAmount | UnknownText> {
    const [old, now] = [await this.#comparedAt(since), await this.#comparedAt(at)];
    if (typeof now === "string") return now;
    if (typeof old === "string") return old;
    if (old === now) return this.#ofSameBytes(now);
    const [before, after] = [await this.#knownOf(old), await this.#knownOf(now)];
    if (typeof after === "string") return after;
    if (typeof before === "string") return before;
    if (before.id === after.id) return after.isCut ? "truncated" : UNCHANGED;
    const amount = this.#parts.cache.amounts.get(before.id + after.id) ?? (await this.#measure(old, now));
    return typeof amount !== "string" && amount.share === 0 && amount.isCut ? "truncated" : amount;
  }

  /** A digest does not cover the `Refresh` header. Peers are not asked for it, which would take a request for each capture. */
  async #comparedAt(at: number): Promise<ListedCapture | UnknownText> {
    const [capture, source] = [this.captures[at], this.#sources[at]];
    if (capture === undefined || source === undefined) return "unavailable";
    if (capture === source || (capture.heldBy ?? capture.otherArchive) !== undefined) return source;
    const known = await this.#knownOf(source);
    if (typeof known === "string") return known === "pending" ? known : source;
    return this.#variantOf(capture, source, known.refreshId);
  }

  async #variantOf(
    capture: ListedCapture,
    source: ListedCapture,
    refreshId = "",
  ): Promise<ListedCapture | UnknownText> {
    const head = await this.#headOf(capture);
    if (head === "pending") return head;
    if (head.refreshId === undefined) return "unavailable";
    if (head.refreshId === refreshId) return source;
    const key = this.#keyOf(source) + head.refreshId;
    const variant = this.#variants.get(key) ?? capture;
    this.#variants.set(key, variant);
    return variant;
  }

  async #headOf(capture: ListedCapture): Promise<Head | "pending"> {
    const { cache, monotonicMs, refresh } = this.#parts;
    const key = this.#keyOf(capture);
    const cached = cache.heads.get(key);
    if (cached !== undefined && cached.untilMs > monotonicMs()) return cached;
    if (this.#timeUp.aborted) return "pending";
    this.isAdvancing = true;
    return this.#inTime(cache.opening, key, async () => {
      const refreshId = await refresh(capture);
      const head = {
        refreshId,
        untilMs: refreshId === undefined ? monotonicMs() + RETRY_MS : Number.POSITIVE_INFINITY,
      };
      cache.heads.set(key, head);
      return head;
    });
  }

  statusChange(at: number, since = at - 1): StatusChange | undefined {
    // A revisit need not have a head of its own.
    const statusAt = (position: number) => this.captures[position]?.status ?? this.#sources[position]?.status;
    return statusChangeOf(statusAt(since), statusAt(at));
  }

  async gap(at: number): Promise<UnknownText | undefined> {
    const source = this.#sources[at];
    const known = source === undefined ? "unavailable" : await this.#knownOf(source);
    if (typeof known === "string") return known;
    return known.isCut ? "truncated" : undefined;
  }

  /** Two captures that were cut off at the same size are equal, whatever followed. */
  async #ofSameBytes(source: ListedCapture): Promise<ChangeAmount | UnknownText> {
    const known = await this.#knownOf(source);
    if (known === "pending" || known === "truncated") return known;
    return typeof known !== "string" && known.isRecordedInPart === true ? "truncated" : UNCHANGED;
  }

  async contains(at: number, phrase: string): Promise<boolean | UnknownText> {
    const source = this.#sources[at];
    if (source === undefined) return "unavailable";
    const known = await this.#knownOf(source);
    if (typeof known === "string") return known;
    const isFound = this.#parts.cache.phrases.get(phraseKey(known, phrase)) ?? (await this.#search(source, phrase));
    // It may be in the part that is missing.
    return isFound === false && known.isCut ? "truncated" : isFound;
  }

  async #search(source: ListedCapture, phrase: string): Promise<boolean | UnknownText> {
    const text = await this.#textOf(source);
    if (typeof text === "string") return text;
    const words = foldedWords(phrase);
    const isFound = words !== "" && text.folded.includes(words);
    this.#parts.cache.phrases.set(phraseKey(text, phrase), isFound);
    return isFound;
  }

  async #measure(old: ListedCapture, now: ListedCapture): Promise<ChangeAmount | UnknownText> {
    const { cache, amount } = this.#parts;
    const [before, after] = [await this.#textOf(old), await this.#textOf(now)];
    if (typeof after === "string") return after;
    if (typeof before === "string") return before;
    const key = before.id + after.id;
    return this.#inTime(cache.comparing, key, async () => {
      const found = await amount(before, after);
      cache.amounts.set(key, found);
      return found;
    });
  }

  async #knownOf(source: ListedCapture): Promise<Known | "pending"> {
    const known = this.#known.get(source) ?? this.#cached(source) ?? (await this.#textOf(source));
    if (known !== "pending") this.#known.set(source, withoutText(known));
    return known;
  }

  #cached(source: ListedCapture): Known | undefined {
    const { cache, monotonicMs } = this.#parts;
    const cached = cache.captures.get(this.#keyOf(source));
    return cached !== undefined && cached.untilMs > monotonicMs() ? cached.known : undefined;
  }

  async #textOf(source: ListedCapture): Promise<FoldedText | UnknownText> {
    const recent = this.#recent.find(([capture]) => capture === source);
    if (recent !== undefined) return recent[1];
    // Memento and CDX archives limit their requests. Their captures are read only when a reader compares them.
    if (source.otherArchive !== undefined) return "unavailable";
    if (source.heldBy !== undefined) this.#peerReads += 1;
    if (this.#timeUp.aborted || (source.heldBy !== undefined && this.#peerReads > MAX_PEER_READS)) return "pending";
    this.isAdvancing ||= !isRevisit(source);
    const key = this.#keyOf(source);
    const text = await this.#inTime(this.#parts.cache.reading, key, () => this.#read(source, key));
    if (typeof text !== "string") this.#recent = [[source, text], ...this.#recent.slice(0, 1)];
    return text;
  }

  async #read(source: ListedCapture, key: string): Promise<FoldedText | TextGap> {
    const { cache, monotonicMs, read } = this.#parts;
    const text = await read(source);
    const isFailure = text === "unavailable" || text === "unreadable";
    const untilMs = isFailure ? monotonicMs() + RETRY_MS : Number.POSITIVE_INFINITY;
    if (isFailure || !isRevisit(source)) cache.captures.set(key, { known: withoutText(text), untilMs });
    return text;
  }

  #keyOf({ heldBy, collection, file, url, timestamp, digest }: ListedCapture): string {
    const { collections, audience } = this.#parts.view;
    const reader = heldBy === undefined ? [] : [heldBy, audience, collections];
    return hash("sha256", JSON.stringify([reader, collection, file, url, timestamp, digest]), "base64");
  }

  /** Work that fails, because the thread is overloaded for example, is left for a later request. */
  async #inTime<T>(running: Map<string, Promise<T>>, key: string, begin: () => Promise<T>): Promise<T | "pending"> {
    const work = running.get(key) ?? begin().finally(() => running.delete(key));
    running.set(key, work);
    const settled = work.catch(() => "pending" as const);
    const result = await unlessAborted(settled, this.#timeUp).catch(() => "pending" as const);
    this.#parts.signal.throwIfAborted();
    return result;
  }
}

function withoutText(known: Known): Known {
  if (typeof known === "string") return known;
  const { id, isCut, isRecordedInPart = false, refreshId = "" } = known;
  return { id, isCut, isRecordedInPart, refreshId };
}

const phraseKey = ({ id }: Pick<CaptureText, "id">, phrase: string): string => hash("sha256", id + phrase, "base64");
