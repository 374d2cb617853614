/** Finds the captures of a page whose text differs from that of the capture before them. */

import { hash } from "node:crypto";
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureText, TextDifference, TextHistory } from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import { localView } from "../../archive/services/view.ts";
import type {
  ChangeSelection,
  Finding,
  PageChanges,
  WatchedItem,
  WatchedPage,
} from "../../archive/services/watch-service.ts";
import { ALL_ARCHIVES } from "../../contract/replay-path.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { historyOf } from "./page-history.ts";
import type { WatchParts } from "./parts.ts";

const MAX_CHANGES = 20;
/** Unreadable captures that are passed over to find an earlier text. */
const MAX_SKIPPED = 10;
const MAX_PASSAGES = 3;
const MAX_PASSAGE_CHARS = 300;
const CACHE_BYTES = 2 * 1024 * 1024;

type Summary = Pick<Finding, "title" | "added" | "removed">;
/** A capture with the one before it. `unknown`: its text cannot be read at the moment. */
type Step = { readonly after: ListedCapture; readonly before?: ListedCapture } | "same" | "unknown" | "pending";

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

  async captures({ url, collections }: WatchedPage, signal: AbortSignal): Promise<readonly WatchedItem[]> {
    return (await historyOf(this.#parts, { urlkey: surt(url), collections }, signal)).captures.map(itemOf);
  }

  async changes(page: WatchedPage, { budgetMs, keys }: ChangeSelection, signal: AbortSignal): Promise<PageChanges> {
    const { texts, captures, monotonicMs } = this.#parts;
    const endMs = monotonicMs() + budgetMs;
    const { collections } = page;
    const held = await historyOf(this.#parts, { urlkey: surt(page.url), collections }, signal);
    const listed = held.captures.toReversed().map((one) => ({ ...one, status: one.status, file: one.hash }));
    const view = { name: ALL_ARCHIVES, collections, audience: undefined };
    const history = texts.history({ captures, view }, listed, budgetMs, signal);
    const changes: Finding[] = [];
    let isComplete = true;
    const selected = history.captures.flatMap((capture, at) => (keys?.has(itemOf(capture).key) === false ? [] : at));
    for (const at of selected.reverse()) {
      const step = await stepAt(history, at, held.hasOlder);
      if (step === "same") continue;
      const finding = typeof step === "string" ? step : await this.#finding(step, monotonicMs() > endMs, signal);
      if (finding === "pending") return { changes, isComplete: false, isPending: true };
      if (finding === "unknown") isComplete = false;
      else if (changes.push(finding) === MAX_CHANGES) break;
    }
    return { changes, isComplete, isPending: false };
  }

  async #finding(
    { before, after }: Exclude<Step, string>,
    isLate: boolean,
    signal: AbortSignal,
  ): Promise<Finding | "unknown" | "pending"> {
    const sources = [before, after].map((one) => one && [one.collection, one.file, one.url, one.timestamp, one.digest]);
    const key = hash("sha256", JSON.stringify(sources), "base64");
    // A first capture was not compared, so it may be a revisit whose original has been hidden since.
    const cached = before === undefined ? undefined : this.#summaries.get(key);
    if (isLate && before !== undefined && cached === undefined) return "pending";
    const summary = cached ?? (await this.#summary(before, after, signal));
    if (summary === undefined) return "unknown";
    this.#summaries.set(key, summary, 2 * JSON.stringify(summary).length);
    const availableAt = await this.#parts.availableAt({ ...after, hash: after.file ?? "" }, signal);
    const kind = before === undefined ? "first" : "change";
    return { ...itemOf(after), ...summary, kind, availableAt, before: before && itemOf(before) };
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
    return { title: titleOf(now), added: passages(difference, "added"), removed: passages(difference, "removed") };
  }
}

async function stepAt(history: TextHistory, at: number, hasOlder: boolean): Promise<Step> {
  const after = history.captures[at];
  if (after === undefined) return "same";
  if (at > 0) return stepFromEarlier(history, at, after);
  return hasOlder ? "same" : { after };
}

async function stepFromEarlier(history: TextHistory, at: number, after: ListedCapture): Promise<Step> {
  let gap: Step = "same";
  for (let since = at - 1; since >= Math.max(0, at - MAX_SKIPPED); since -= 1) {
    const change = await history.change(at, since);
    const before = history.captures[since];
    if (change === "pending") return change;
    if (typeof change !== "string") return change.share > 0 && before !== undefined ? { before, after } : "same";
    if (change === "unavailable") gap = "unknown";
  }
  return gap;
}

function titleOf({ blocks }: CaptureText): string {
  return shortened(blocks.find(({ kind }) => kind === "title")?.text ?? "");
}

/** Whole blocks, because a changed word alone says little. The largest changes are chosen, and kept in their order. */
function passages({ blocks }: TextDifference, change: "added" | "removed"): readonly string[] {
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
  return changed.filter((one) => largest.has(one)).map(({ text }) => shortened(text));
}

/** Copies the text: a slice would keep the whole page in the cache. */
function shortened(text: string): string {
  const line = text.replace(/ +/g, " ").trim();
  return Buffer.from(line.length > MAX_PASSAGE_CHARS ? `${line.slice(0, MAX_PASSAGE_CHARS - 1)}…` : line).toString();
}
