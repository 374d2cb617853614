/**
 * Tries the controls of a page that has been read, so that what they load on first use is recorded. Used for live
 * pages and for their replay.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Frame } from "playwright-core";
import type { Trial, TriedControls } from "./control-choice.ts";
import { type ChoiceRules, type Control, PURPOSES, type Purpose, purposeOf } from "./control-choice.ts";
import { callInPage } from "./in-page-calls.ts";
import { framesOf, isOwnFrame, joined, type References } from "./page-reading.ts";
import { isActionLabel } from "./site-actions.ts";

export interface ExplorationParts extends Omit<ChoiceRules, "isForeign"> {
  /** The URLs that the page has requested since the last call. */
  readonly takeUrls: () => readonly string[];
  readonly tried: TriedControls;
  /** Resolves when the page has been idle for `quietMs`, or after `maxMs`. */
  readonly settle: (quietMs: number, maxMs: number) => Promise<void>;
  /** Called before the first control is tried. From then on, the caller must stop requests that could change a site. */
  readonly onBegin: () => Promise<void>;
  /** Shortens the budgets in proportion. */
  readonly maxMs?: number;
  readonly signal: AbortSignal;
}

interface Candidate {
  readonly frame: Frame;
  readonly origin: string;
  readonly control: Control;
  readonly purpose: Purpose;
}

/** Each page has one budget for each of these groups, so that none of them starves the others. */
const BUDGETS_MS = { search: 15_000, link: 20_000, control: 25_000 };
export const MAX_EXPLORATION_MS = BUDGETS_MS.search + BUDGETS_MS.link + BUDGETS_MS.control;
const TIMES_MS = {
  /** From an event to its first request. */
  reaction: 100,
  /** The same after an animation, or a search that waits for the end of the typing. */
  slowReaction: 500,
  quiet: 200,
  longestWait: 5_000,
  lastWait: 10_000,
};
/** How often a control is pressed, and after how many presses without a new request that ends. */
const PRESSES: Partial<Record<Purpose, { readonly most: number; readonly inVain: number }>> = {
  "zoom-in": { most: 2, inVain: 2 },
  // Back, and two levels further.
  "zoom-out": { most: 4, inVain: 4 },
  next: { most: 50, inVain: 10 },
};
const SLOW: ReadonlySet<Purpose> = new Set(["zoom-in", "zoom-out", "play"]);
const MAX_FRAMES = 8;
const MAX_CANDIDATES = 5_000;
/** Words in a row that load no further part of an index, before a search is left. */
const MAX_WORDS_IN_VAIN = 2;
/** Stands for the key that turns slides. */
const SLIDES: Control = {
  ...{ key: "slides", kind: "slides", role: "button", label: "next", names: "" },
  ...{ addresses: [], isInSearch: false, isOfSite: false },
};

export class PageExploration {
  /** What the controls revealed or opened. */
  found: References = joined();
  readonly #page: Frame;
  readonly #parts: ExplorationParts;
  readonly #leftMs = { ...BUDGETS_MS };
  readonly #begun = new Set<Frame>();
  #queue: Candidate[] = [];
  /** When the budget of the current control ends. */
  #endMs = 0;

  constructor(page: Frame, parts: ExplorationParts) {
    this.#page = page;
    this.#parts = parts;
    const share = Math.min(1, (parts.maxMs ?? MAX_EXPLORATION_MS) / MAX_EXPLORATION_MS);
    for (const group of ["search", "link", "control"] as const) this.#leftMs[group] *= share;
  }

  /** @throws the signal's reason; if the page crashes */
  async run(): Promise<void> {
    for (const frame of framesOf(this.#page).slice(0, MAX_FRAMES)) await this.#scan(frame);
    const main = this.#page;
    if (await this.#call<boolean>(main, "hasSlides")) this.#enqueue(main, [SLIDES]);
    for (let next = this.#take(); next !== undefined; next = this.#take()) {
      await this.#begin();
      const group = groupOf(next.purpose);
      this.#endMs = performance.now() + this.#leftMs[group];
      const trial = await this.#try(next);
      if (trial !== undefined) this.#parts.tried.record(next.origin, next.control, trial);
      this.#leftMs[group] = this.#endMs - performance.now();
    }
    if (this.#begun.size === 0) return;
    await delay(TIMES_MS.slowReaction);
    await this.#parts.settle(TIMES_MS.slowReaction, TIMES_MS.lastWait);
    for (const frame of this.#begun) {
      await this.#collect(frame, "takeOpened");
      // Frames of one origin share their storage, and a later one would have saved a changed state.
      if (frame === main || !isOwnFrame(frame, this.#page)) await this.#call(frame, "end");
    }
  }

  async #begin(): Promise<void> {
    if (this.#begun.size > 0) return;
    const { takeUrls, tried, onBegin } = this.#parts;
    await onBegin();
    tried.takeNew(takeUrls());
    for (const frame of framesOf(this.#page)) {
      this.#begun.add(frame);
      await this.#call(frame, "begin");
    }
  }

  async #scan(frame: Frame): Promise<void> {
    this.#enqueue(frame, (await this.#call<Control[]>(frame, "list")) ?? []);
  }

  /** What a control has revealed comes before the others of its purpose, which might hide it again. */
  #enqueue(frame: Frame, controls: readonly Control[]): void {
    const origin = URL.parse(frame.url())?.origin ?? "";
    const rules = { ...this.#parts, isForeign: !isOwnFrame(frame, this.#page) };
    const added = controls.flatMap((control) => {
      const purpose = this.#parts.tried.isDue(origin, control) ? purposeOf(control, rules) : undefined;
      return purpose === undefined ? [] : { frame, origin, control, purpose };
    });
    const isRevealed = this.#begun.size > 0;
    const rank = ({ purpose }: Candidate) => PURPOSES.indexOf(purpose);
    const sorted = (candidates: readonly Candidate[]) => candidates.toSorted((a, b) => rank(a) - rank(b));
    const queue = isRevealed ? [...sorted(added), ...this.#queue] : sorted([...this.#queue, ...added]);
    this.#queue = queue.slice(0, MAX_CANDIDATES);
  }

  #take(): Candidate | undefined {
    this.#parts.signal.throwIfAborted();
    const at = this.#queue.findIndex(
      ({ origin, control, purpose }) => this.#leftMs[groupOf(purpose)] > 0 && this.#parts.tried.isDue(origin, control),
    );
    return at === -1 ? undefined : this.#queue.splice(0, at + 1).at(-1);
  }

  /** @returns `undefined` if the control has disappeared */
  async #try(candidate: Candidate): Promise<Trial | undefined> {
    const { frame, purpose } = candidate;
    const trying = { search: this.#search, link: this.#follow, control: this.#press }[groupOf(purpose)];
    const trial = await trying(candidate);
    await this.#collect(frame, "takeOpened");
    if (await this.#call<boolean>(frame, "goBack")) await this.#loadedAfter(TIMES_MS.reaction);
    return trial;
  }

  /** A router prefetches when the pointer rests on a link, and loads the route's scripts and data on a click. */
  readonly #follow = async ({ frame, control }: Candidate): Promise<Trial | undefined> => {
    if (!(await this.#call<boolean>(frame, "hover", control.key))) return undefined;
    const prefetched = await this.#loadedAfter(TIMES_MS.reaction);
    const isRouted = (await this.#call<string>(frame, "press", control.key)) === "pressed";
    if (isRouted) await this.#loadedAfter(2 * TIMES_MS.reaction);
    return { isUseful: isRouted || prefetched.length > 0, isRepeated: false };
  };

  readonly #press = async ({ frame, control, purpose }: Candidate): Promise<Trial | undefined> => {
    const { most = 1, inVain = 1 } = PRESSES[purpose] ?? {};
    let presses = 0;
    let lastUseful = 0;
    while (presses < most && presses - lastUseful < inVain && this.#hasTime()) {
      if (!(await this.#pressOnce(frame, control))) break;
      presses += 1;
      const loaded = await this.#loadedAfter(SLOW.has(purpose) ? TIMES_MS.slowReaction : TIMES_MS.reaction);
      if (loaded.length > 0) lastUseful = presses;
    }
    if (presses === 0) return undefined;
    const hasRevealed = await this.#collect(frame, "references");
    await this.#scan(frame);
    const hasLoaded = lastUseful > 0;
    return { isUseful: hasLoaded || hasRevealed, isRepeated: hasLoaded && !control.isOfSite };
  };

  /** @returns false if the control has disappeared */
  async #pressOnce(frame: Frame, control: Control): Promise<boolean> {
    if (control !== SLIDES) return ((await this.#call<string>(frame, "press", control.key)) ?? "gone") !== "gone";
    await frame.page().keyboard.press("PageDown");
    return true;
  }

  readonly #search = async ({ frame, control }: Candidate): Promise<Trial | undefined> => {
    const result = (await this.#call<string>(frame, "press", control.key)) ?? "gone";
    if (result === "gone") return undefined;
    if (result === "used") return { isUseful: true, isRepeated: false };
    await this.#loadedAfter(TIMES_MS.slowReaction);
    const isDivided = await this.#typeWords(frame);
    if (await this.#call<boolean>(frame, "selectField")) {
      await this.#page.page().keyboard.press("Enter");
      await this.#loadedAfter(TIMES_MS.slowReaction);
    }
    await this.#page.page().keyboard.press("Escape");
    return { isUseful: true, isRepeated: isDivided };
  };

  /**
   * Large indexes are divided into files, and each word needs others. A request that contains the word goes to a search
   * on the server, of which there is no end.
   *
   * @returns whether the index is divided
   */
  async #typeWords(frame: Frame): Promise<boolean> {
    const words = (await this.#call<string[]>(frame, "words")) ?? [];
    const origin = URL.parse(frame.url())?.origin;
    let typed = 0;
    let lastUseful = 1;
    for (const word of words.filter((one) => !isActionLabel(one))) {
      if (typed - lastUseful >= MAX_WORDS_IN_VAIN || !this.#hasTime()) break;
      // Without the focus in a field, the letters would be shortcuts.
      if (!(await this.#call<boolean>(frame, "selectField"))) break;
      if (this.#parts.tried.takeNew([`${origin} ${word}`]).length === 0 && typed > 0) continue;
      await this.#page.page().keyboard.insertText(word.slice(0, -1));
      await this.#page.page().keyboard.type(word.slice(-1));
      typed += 1;
      const loaded = await this.#loadedAfter(TIMES_MS.slowReaction);
      if (loaded.some((url) => isIndexPart(url, word))) lastUseful = typed;
    }
    return lastUseful > 1;
  }

  /** @returns the URLs that were requested meanwhile, and never before */
  async #loadedAfter(reactionMs: number): Promise<readonly string[]> {
    const { takeUrls, tried, settle, signal } = this.#parts;
    await delay(reactionMs, undefined, { signal });
    // The page may still be busy with the event.
    await settle(0, 0);
    const first = takeUrls();
    if (first.length > 0) await settle(TIMES_MS.quiet, TIMES_MS.longestWait);
    return tried.takeNew([...first, ...takeUrls()]);
  }

  /** @returns whether anything was new */
  async #collect(frame: Frame, method: "references" | "takeOpened"): Promise<boolean> {
    const { links = [], opened = [], resources = [] } = (await this.#call<Partial<References>>(frame, method)) ?? {};
    const count = ({ opened: some, resources: others }: References) => some.length + others.length;
    const before = count(this.found);
    this.found = joined(this.found, { opened: [...opened, ...links], resources });
    return count(this.found) > before;
  }

  #hasTime(): boolean {
    return performance.now() < this.#endMs;
  }

  #call<T>(frame: Frame, method: string, ...args: readonly unknown[]): Promise<T | undefined> {
    return callInPage<T>(frame, "controls", method, ...args);
  }
}

const groupOf = (purpose: Purpose): keyof typeof BUDGETS_MS =>
  purpose === "search" || purpose === "link" ? purpose : "control";

function isIndexPart(url: string, word: string): boolean {
  const { pathname, searchParams } = new URL(url);
  const start = word.slice(0, -1);
  const isQuery = [...searchParams.values()].some((value) => value.includes(start));
  return (
    !isQuery &&
    !pathname.includes(`/${encodeURIComponent(start)}`) &&
    !/\.(?:html?|png|jpe?g|webp|gif)$|\/$/.test(pathname)
  );
}
