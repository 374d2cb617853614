/** Knows which presses have led to the state of a page, and returns to an earlier state by loading the page again. */
import { setTimeout as delay } from "node:timers/promises";
import type { Frame } from "playwright-core";
import type { Control, Purpose } from "./control-choice.ts";
import { callInPage } from "./in-page-calls.ts";
import { framesOf, isOwnFrame } from "./page-reading.ts";

export interface PlacedControl {
  /** Names its frame, also after the page was loaded again. */
  readonly frameId: string;
  readonly control: Control;
  readonly purpose: Purpose;
}

/** The first state of a page, or one that a reader reaches by pressing a control in the state before. */
export class PageState {
  readonly #before: { readonly state: PageState; readonly pressed: PlacedControl } | undefined;
  readonly #next = new Map<string, PageState>();
  /** The press has loaded data, so other controls may now ask for other data. */
  hasOwnData = false;

  constructor(before?: { readonly state: PageState; readonly pressed: PlacedControl }) {
    this.#before = before;
  }

  after(pressed: PlacedControl): PageState {
    const key = `${pressed.frameId} ${pressed.control.key}`;
    const state = this.#next.get(key) ?? new PageState({ state: this, pressed });
    this.#next.set(key, state);
    return state;
  }

  /** The state whose data it shows. */
  get dataState(): PageState {
    return this.hasOwnData || this.#before === undefined ? this : this.#before.state.dataState;
  }

  /** Whether a reader passes through `other` on the way here. */
  follows(other: PageState): boolean {
    const before = this.#before?.state;
    return before !== undefined && (before === other || before.follows(other));
  }

  get path(): readonly PlacedControl[] {
    return this.#before === undefined ? [] : [...this.#before.state.path, this.#before.pressed];
  }
}

export interface Reloading {
  /** Loads the page as on the first visit. */
  readonly load: () => Promise<void>;
  /** Scrolls through it and presses "load more", for the controls that appear only then. */
  readonly read: () => Promise<void>;
}

export interface StatesParts {
  readonly reloading: Reloading;
  /** For all returns to earlier states together. */
  readonly maxMs: number;
  readonly clockMs: () => number;
  /** Called when the page is in its first state again. */
  readonly loaded: () => Promise<void>;
  /** Presses a control and waits for the reaction. @returns false if it is missing */
  readonly press: (control: PlacedControl) => Promise<boolean>;
  readonly has: (control: PlacedControl) => Promise<boolean>;
  readonly signal: AbortSignal;
}

export const RELOADS_MS = 60_000;
/** For an application that draws its controls after its requests have ended. */
const DRAWING = { polls: 8, everyMs: 250 };

export class PageStates {
  readonly first = new PageState();
  readonly #page: Frame;
  readonly #parts: StatesParts;
  #leftMs: number;
  #frames = new Map<string, Frame>();
  readonly #begun = new Set<Frame>();
  /** These two are `undefined` when other presses have come in between. */
  #exact: PageState | undefined = this.first;
  #dataState: PageState | undefined = this.first;
  #isRead = true;

  constructor(page: Frame, parts: StatesParts) {
    this.#page = page;
    this.#parts = parts;
    this.#leftMs = parts.maxMs;
    this.#nameFrames();
  }

  get frames(): ReadonlyMap<string, Frame> {
    return this.#frames;
  }

  get hasTime(): boolean {
    return this.#leftMs > 0;
  }

  /** For a return whose time the caller accounts for. */
  allow(ms: number): void {
    this.#leftMs = Math.max(this.#leftMs, ms);
  }

  isIn(state: PageState): boolean {
    return this.#exact === state;
  }

  /** Whether no other press since has loaded data. */
  hasDataOf(state: PageState): boolean {
    return this.#dataState === state.dataState;
  }

  /** @returns the state to which the press leads from `from`, whether or not the page was in that */
  pressed(from: PageState, control: PlacedControl, hasLoadedData: boolean): PageState {
    const [wasIn, hadData] = [this.isIn(from), this.hasDataOf(from)];
    const next = from.after(control);
    next.hasOwnData ||= hasLoadedData;
    this.#exact = wasIn ? next : undefined;
    if (next.hasOwnData) this.#dataState = hadData ? next : undefined;
    return next;
  }

  /** After an action that no path describes. */
  changed(hasOtherData: boolean): void {
    this.#exact = undefined;
    if (hasOtherData) this.#dataState = undefined;
  }

  /** Keeps the page from leaving, and saves what it has stored. @returns the frames that were not prepared before */
  async begin(): Promise<readonly Frame[]> {
    const added = [...this.#frames.values()].filter((frame) => !this.#begun.has(frame));
    for (const frame of added) {
      this.#begun.add(frame);
      await callInPage(frame, "controls", "begin");
    }
    return added;
  }

  /** Discards what controls have stored. */
  async end(): Promise<void> {
    for (const frame of this.#begun) {
      // Frames of one origin share their storage, and a later one would have saved a changed state.
      if (frame === this.#page || !isOwnFrame(frame, this.#page)) await callInPage(frame, "controls", "end");
    }
    this.#begun.clear();
  }

  /** @param wanted - the control that is tried there @returns whether the page is in that state now */
  async returnTo(state: PageState, wanted: PlacedControl): Promise<boolean> {
    if (!this.hasTime) return false;
    const { clockMs } = this.#parts;
    const endMs = clockMs() + this.#leftMs;
    try {
      if (!this.isIn(this.first)) await this.#load();
      const { path } = state;
      await this.#waitFor(path[0] ?? wanted);
      let reached = this.first;
      for (const control of path) {
        if (clockMs() > endMs || !(await this.#parts.press(control))) return false;
        reached = this.pressed(reached, control, false);
      }
      return true;
    } finally {
      this.#leftMs = endMs - clockMs();
    }
  }

  async #load(): Promise<void> {
    await this.end();
    await this.#parts.reloading.load();
    this.#exact = this.first;
    this.#dataState = this.first;
    this.#isRead = false;
    this.#nameFrames();
    await this.#parts.loaded();
  }

  async #waitFor(control: PlacedControl): Promise<void> {
    const { has, reloading, loaded, signal } = this.#parts;
    if (this.#isRead) return;
    for (let polls = 0; polls < DRAWING.polls; polls += 1) {
      if (await has(control)) return;
      await delay(DRAWING.everyMs, undefined, { signal });
    }
    this.#isRead = true;
    await reloading.read();
    this.#nameFrames();
    await loaded();
  }

  #nameFrames(): void {
    const [, ...inner] = framesOf(this.#page);
    const byAddress = Map.groupBy(inner, (frame) => frame.url().split(/[?#]/, 1)[0]);
    const named = [...byAddress].flatMap(([url, frames]) =>
      frames.map((frame, at) => [`${url} ${at}`, frame] as const),
    );
    this.#frames = new Map([[MAIN_FRAME, this.#page], ...named]);
  }
}

export const MAIN_FRAME = "";
