/** Finds the captures of a page whose status, text or links differ from those of the capture before them. */

import { hash } from "node:crypto";
import { surt } from "../../../archive/captures/surt.ts";
import type { CaptureText, TextDifference, TextHistory } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { localView } from "../../../archive/services/view.ts";
import type {
  ChangeSelection,
  Finding,
  Findings,
  WatchedCapture,
  WatchedItem,
  WatchedPage,
} from "../../../archive/services/watch-service.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { RecentValues } from "../../../platform/limits/recent-values.ts";
import { redirectKey, redirectOf } from "../../../replay/texts/redirects.ts";
import { statusChangeOf } from "../../../replay/texts/versions.ts";
import { stepAt, type TextStep } from "./change-steps.ts";
import { type History, historyOf, isPage, withoutPassingErrors } from "./page-history.ts";
import type { HeldCapture, WatchParts } from "./parts.ts";

const MAX_CHANGES = 20;
const MAX_PASSAGES = 3;
const MAX_PASSAGE_CHARS = 300;
const CACHE_BYTES = 2 * 1024 * 1024;

type Summary = Pick<Finding, "title" | "added" | "removed" | "morePassages" | "compared">;
type Change = Summary & Pick<Finding, "kind" | "before" | "status" | "redirect">;

interface Reading {
  readonly held: History;
  /** Of those that are pages. */
  readonly history: TextHistory;
  readonly endMs: number;
  readonly signal: AbortSignal;
}

/** A page has one version for each second, whichever collections hold it. */
const itemOf = ({ collection, url, timestamp }: Omit<WatchedItem, "key">): WatchedItem => ({
  key: timestamp,
  collection,
  url,
  timestamp,
});

export class PageChangeReader {
  readonly #parts: WatchParts;
  /** Reached only through captures that are visible, and whose texts could be compared just now. */
  readonly #summaries = new RecentValues<Summary>(CACHE_BYTES);

  constructor(parts: WatchParts) {
    this.#parts = parts;
  }

  async captures(page: WatchedPage, signal: AbortSignal): Promise<readonly WatchedCapture[]> {
    return (await this.#held(page, signal)).captures.map((one) => ({ ...itemOf(one), isPage: isPage(one) }));
  }

  async changes(page: WatchedPage, { budgetMs, keys }: ChangeSelection, signal: AbortSignal): Promise<Findings> {
    const { texts, captures, monotonicMs, availableAt } = this.#parts;
    const endMs = monotonicMs() + budgetMs;
    const held = await this.#held(page, signal);
    const listed = held.captures.filter(isPage).map((one) => ({ ...one, status: one.status, file: one.hash }));
    const view = { name: ALL_ARCHIVES, collections: page.collections, audience: undefined };
    const history = texts.history({ captures, view }, listed.reverse(), budgetMs, signal);
    const findings: Finding[] = [];
    let isComplete = true;
    const selected = [...held.captures.entries()].filter(([, capture]) => keys?.has(itemOf(capture).key) ?? true);
    for (const [at, capture] of selected) {
      if (findings.length === MAX_CHANGES) return { findings, isComplete, hasOlder: true, isPending: false };
      const change = await this.#changeAt(at, capture, { held, history, endMs, signal });
      if (change === "pending") return { findings, isComplete: false, hasOlder: false, isPending: true };
      if (change === "unknown") isComplete = false;
      else if (change !== "same")
        findings.push({ ...itemOf(capture), ...change, availableAt: await availableAt(capture, signal) });
    }
    const hasOlder = held.hasOlder && selected.length === held.captures.length;
    return { findings, isComplete, hasOlder, isPending: false };
  }

  async #held({ url, collections }: WatchedPage, signal: AbortSignal): Promise<History> {
    const query = { urlkey: surt(url), collections, isAnyStatus: true };
    return withoutPassingErrors(await historyOf(this.#parts, query, signal));
  }

  /** The status is compared with that of the capture before, and the text with that of the last page. */
  async #changeAt(
    at: number,
    capture: HeldCapture,
    reading: Reading,
  ): Promise<Change | "same" | "unknown" | "pending"> {
    const { held, history } = reading;
    const position = history.captures.findIndex(({ timestamp }) => timestamp === capture.timestamp);
    const ofStatus = responseChange(held.captures[at + 1], capture, history, position);
    const step = position < 0 ? "same" : await stepAt(history, position, held.hasOlder);
    const ofText = typeof step === "string" ? step : await this.#textChange(step, reading);
    if (ofText === "pending" || ofStatus === undefined) return ofText;
    if (typeof ofText === "string") return ofText === "same" ? ofStatus : { ...ofStatus, compared: "status" };
    if (ofText.kind === "uncompared") return { ...ofStatus, compared: "status" };
    return ofText.kind === "first" ? ofText : { ...ofText, status: ofStatus.status };
  }

  async #textChange(
    { kind, before, after }: TextStep,
    { endMs, signal }: Reading,
  ): Promise<Change | "unknown" | "pending"> {
    if (kind === "uncompared") return { kind, title: "", before: itemOf(before) };
    if (kind === "bytes") return { kind: "change", title: "", compared: kind, before: itemOf(before) };
    const sources = [before, after].map((one) => one && [one.collection, one.file, one.url, one.timestamp, one.digest]);
    const key = hash("sha256", JSON.stringify(sources), "base64");
    // A first capture was not compared, so it may be a revisit whose original has been hidden since.
    const cached = before === undefined ? undefined : this.#summaries.get(key);
    if (this.#parts.monotonicMs() > endMs && before !== undefined && cached === undefined) return "pending";
    const summary = cached ?? (await this.#summary(before, after, signal));
    if (summary === undefined) return "unknown";
    this.#summaries.set(key, summary, 2 * JSON.stringify(summary).length);
    return { ...summary, kind: kind === "first" ? kind : "change", before: before && itemOf(before) };
  }

  async #summary(
    before: ListedCapture | undefined,
    after: ListedCapture,
    signal: AbortSignal,
  ): Promise<Summary | undefined> {
    const { texts, captures } = this.#parts;
    const read = ({ collection: name, ...capture }: ListedCapture) =>
      texts.read({ captures, view: localView(name) }, capture, signal);
    const now = await read(after);
    if (typeof now === "string") return before === undefined && now !== "unavailable" ? { title: "" } : undefined;
    if (before === undefined) return { title: titleOf(now) };
    const old = await read(before);
    if (typeof old === "string") return undefined;
    const difference = await texts.difference(old, now, signal);
    const [added, removed] = [passages(difference, "added"), passages(difference, "removed")];
    const compared = difference.amount.isCut ? "beginning" : undefined;
    return {
      title: titleOf(now),
      added: added.shown,
      removed: removed.shown,
      morePassages: added.more + removed.more,
      compared,
    };
  }
}

/** @param position - of the capture in the history; -1 if it is not a page */
function responseChange(
  previous: HeldCapture | undefined,
  capture: HeldCapture,
  history: TextHistory,
  position: number,
): Change | undefined {
  if (previous === undefined) return undefined;
  const arePages = position > 0 && isPage(previous);
  const status = arePages
    ? history.statusChange(position)
    : statusChangeOf(previous.status ?? 200, capture.status ?? 200);
  if (status === undefined && redirectKey(previous) === redirectKey(capture)) return undefined;
  const redirect = redirectOf(capture);
  return {
    kind: "change",
    title: "",
    status: status && { ...status, collection: previous.collection },
    redirect: redirect && shortened(redirect),
    // Comparisons exist only for addresses that once had a page.
    before: history.captures.length === 0 ? undefined : itemOf(previous),
  };
}

function titleOf({ blocks }: CaptureText): string {
  return shortened(blocks.find(({ kind }) => kind === "title")?.text ?? "");
}

/** Whole blocks, because a changed word alone says little. The largest changes are chosen, and kept in their order. */
function passages({ blocks }: TextDifference, change: "added" | "removed") {
  const changed = blocks.flatMap(({ parts }) => {
    const own = parts.filter((part) => part.change === "same" || part.change === change);
    const first = own.findIndex((part) => part.change === change);
    if (first === -1) return [];
    const textOf = (some: typeof own) => some.map((part) => part.text).join("");
    const lead = textOf(own.slice(0, first));
    const start = lead.length > MAX_PASSAGE_CHARS / 3 ? `…${lead.slice(-MAX_PASSAGE_CHARS / 3)}` : lead;
    const chars = textOf(own.filter((part) => part.change === change)).length;
    return [{ text: start + textOf(own.slice(first)), chars }];
  });
  const largest = new Set(changed.toSorted((a, b) => b.chars - a.chars).slice(0, MAX_PASSAGES));
  const shown = changed.filter((one) => largest.has(one)).map(({ text }) => shortened(text));
  return { shown, more: changed.length - shown.length };
}

/** Copies the text: a slice would keep the whole page in the cache. */
function shortened(text: string): string {
  const line = text.replace(/ +/g, " ").trim();
  return Buffer.from(line.length > MAX_PASSAGE_CHARS ? `${line.slice(0, MAX_PASSAGE_CHARS - 1)}…` : line).toString();
}
