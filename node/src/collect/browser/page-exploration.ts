/**
 * Tries the controls of a page that has been read, so that what they load on first use is recorded. Used for live
 * pages and for their replay.
 *
 * A reader begins with the page as it loads, so each control is tried from that state, after only the presses that
 * reveal it. Loading the page again is slow, and most controls load nothing. So it is done only when it can matter:
 * when an earlier press has loaded data, or when the control loads data or has disappeared. At the end, the controls
 * that turn pages are tried again in the other views of the page.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Frame } from "playwright-core";
import { routeOf, withoutRoute } from "../../model/captures/page-route.ts";
import { realTimeMs } from "./budget-clock.ts";
import {
  type ChoiceRules,
  type Control,
  identityOf,
  isHeldBack,
  nameOf,
  type Purpose,
  purposeOf,
  showsMore,
} from "./control-choice.ts";
import { ControlCombinations } from "./control-combinations.ts";
import { BUDGETS_MS, ControlQueue, groupOf, type Queued } from "./control-queue.ts";
import {
  type Hands,
  press,
  REACTION_MS,
  SLIDES,
  SLOW_REACTION_MS,
  type TrialPlace,
  trialFor,
} from "./control-trials.ts";
import { callInPage } from "./in-page-calls.ts";
import { ListViews } from "./list-views.ts";
import type { PageGaps } from "./page-gaps.ts";
import { isOwnFrame, joined, type References, type Reported, referencesIn } from "./page-reading.ts";
import {
  MAIN_FRAME,
  type PageState,
  PageStates,
  type PlacedControl,
  RELOADS_MS,
  type Reloading,
} from "./page-states.ts";
import { isData, isPicture, withoutCacheBusters } from "./request-names.ts";
import type { Trial, TriedControls } from "./tried-controls.ts";

export interface ExplorationParts extends Omit<ChoiceRules, "isForeign"> {
  /** The requests of the page since the last call, as `requestName` writes them. */
  readonly takeUrls: () => readonly string[];
  readonly tried: TriedControls;
  /** Resolves when the page has been idle for `quietMs`, or after `maxMs`. */
  readonly settle: (quietMs: number, maxMs: number) => Promise<void>;
  /** Called before each control is tried. From then on, the caller must stop requests that could change a site. */
  readonly beforeTrial: (purpose: Purpose) => Promise<void>;
  readonly reloading: Reloading;
  /** Shortens the budgets in proportion. */
  readonly maxMs?: number;
  /** The factor for the budgets. Default: 1. */
  readonly budget?: number;
  /** The clock of the budgets. Default: real time. */
  readonly clockMs?: () => number;
  readonly gaps?: PageGaps;
  readonly signal: AbortSignal;
}

interface Candidate extends PlacedControl, Omit<Queued, "control"> {
  readonly origin: string;
  /** In which it was found. */
  readonly state: PageState;
  /** Of an earlier trial as a series. */
  readonly presses?: number | undefined;
}

/** What one trial has seen. */
interface Observed {
  readonly revealed: Candidate[];
  /** The addresses that it has opened. */
  readonly opened: string[];
  hasNewLinks: boolean;
  hasLoadedData: boolean;
  tookMs: number;
}

const nothingObserved = (): Observed => ({
  revealed: [],
  opened: [],
  hasNewLinks: false,
  hasLoadedData: false,
  tookMs: 0,
});

export const MAX_EXPLORATION_MS = Object.values(BUDGETS_MS).reduce((sum, ms) => sum + ms, RELOADS_MS);
const TIMES_MS = { quiet: 200, longestWait: 5_000, lastWait: 10_000 };
const MAX_FRAMES = 8;
const MAX_LIST_REQUESTS = 50;
/** Of controls, and of requests. */
const MAX_KNOWN = 50_000;

export class PageExploration {
  /** What the controls revealed or opened. */
  found: References = joined();
  readonly #page: Frame;
  readonly #parts: ExplorationParts;
  readonly #budget: number;
  readonly #views: ListViews;
  readonly #clockMs: () => number;
  readonly #queue: ControlQueue<Candidate>;
  readonly #states: PageStates;
  readonly #combinations = new ControlCombinations<Candidate>();
  readonly #opposites = new Map<Control, Control>();
  readonly #knownControls = new Set<string>();
  readonly #knownRequests = new Set<string>();
  /** Counts the requests for data that the page had not sent before. */
  #dataRequests = 0;
  /** The latest of them, without pictures: a carousel has the same ones in each view of its page. */
  #listRequests: readonly string[] = [];
  #hasBegun = false;

  constructor(page: Frame, parts: ExplorationParts) {
    const { maxMs = MAX_EXPLORATION_MS, budget = 1, clockMs = realTimeMs, reloading, signal } = parts;
    this.#page = page;
    this.#parts = parts;
    this.#budget = budget;
    this.#views = new ListViews(page.url(), parts.tried);
    this.#clockMs = clockMs;
    const scale = Math.min(1, maxMs / MAX_EXPLORATION_MS) * budget;
    this.#queue = new ControlQueue(scale);
    this.#states = new PageStates(page, {
      reloading: { ...reloading, load: () => this.#finishLoading().then(reloading.load) },
      maxMs: RELOADS_MS * scale,
      clockMs,
      // A control whose label differs on each load counts as a new one.
      loaded: () => this.#begin().then(() => this.#scanAll()),
      press: (control) => this.#pressAgain(control),
      has: async ({ frameId, control }) =>
        control === SLIDES || (await this.#call(frameId, "has", control.key)) === true,
      signal,
    });
  }

  /** @throws the signal's reason; if the page crashes */
  async run(): Promise<void> {
    const { gaps, signal } = this.#parts;
    const isDue = ({ origin, control, isCombination }: Candidate) =>
      isCombination === true || this.#isDue(origin, control);
    const tryQueued = async () => {
      for (let next = this.#queue.take(isDue); next !== undefined; next = this.#queue.take(isDue)) {
        signal.throwIfAborted();
        const { item, maxMs } = next;
        await (item.isCombination === true ? this.#combine(item, maxMs) : this.#explore(item, maxMs));
      }
    };
    await this.#scanAll();
    await tryQueued();
    for (const pager of this.#combinations.all())
      this.#queue.addLast({ ...pager, isCombination: true, presses: 0, spentMs: 0 });
    await tryQueued();
    for (const candidate of this.#queue.left.filter(isDue)) gaps?.add("controls", nameOfTrial(candidate));
    const [untried, site] = [this.#combinations.untried(), URL.parse(this.#page.url())?.origin ?? ""];
    if (untried !== undefined && this.#parts.tried.takeNew([`combined ${site} ${untried}`]).length > 0)
      gaps?.add("combinations", untried);
    if (!this.#hasBegun) return;
    await delay(SLOW_REACTION_MS);
    await this.#finishLoading(SLOW_REACTION_MS);
    await this.#states.end();
  }

  async #finishLoading(quietMs = TIMES_MS.quiet): Promise<void> {
    await this.#parts.settle(quietMs, TIMES_MS.lastWait * this.#budget);
    for (const frameId of this.#states.frames.keys()) await this.#collect(frameId, "takeOpened");
  }

  async #begin(): Promise<void> {
    this.#hasBegun = true;
    this.#takeNewRequests();
    const begun = new Set(await this.#states.begin());
    // So that no control is credited with them.
    for (const [frameId, frame] of this.#states.frames)
      if (begun.has(frame)) await this.#collect(frameId, "references");
  }

  async #scanAll(): Promise<void> {
    const { first, frames } = this.#states;
    const found: Candidate[] = [];
    for (const [at, [frameId, frame]] of [...frames].entries()) {
      if (at < MAX_FRAMES * this.#budget) found.push(...(await this.#scan(frameId, first, 0)));
      else if (isOwnFrame(frame, this.#page)) this.#parts.gaps?.add("controls", "those of further frames");
    }
    if (await this.#call<boolean>(MAIN_FRAME, "hasSlides"))
      found.push(...this.#candidates(MAIN_FRAME, [SLIDES], first, 0));
    this.#queue.add(found);
  }

  async #scan(frameId: string, state: PageState, depth: number): Promise<readonly Candidate[]> {
    return this.#candidates(frameId, (await this.#call<Control[]>(frameId, "list")) ?? [], state, depth);
  }

  #candidates(frameId: string, controls: readonly Control[], state: PageState, depth: number): readonly Candidate[] {
    const frame = this.#states.frames.get(frameId) ?? this.#page;
    const origin = URL.parse(frame.url())?.origin ?? "";
    const rules = { ...this.#parts, isForeign: !isOwnFrame(frame, this.#page) };
    const added = controls.flatMap((control) => {
      if (!addNew(this.#knownControls, `${frameId} ${control.key}`)) return [];
      const purpose = purposeOf(control, rules);
      if (purpose === undefined && isHeldBack(control))
        this.#noteUntried(showsMore(control, rules) ? "held-view" : "held-control", origin, control);
      if (purpose === undefined || !this.#isDue(origin, control)) return [];
      return { frameId, origin, control, purpose, state, depth };
    });
    this.#pairZooms(added);
    return added;
  }

  /** Reports one that is skipped. */
  #isDue(origin: string, control: Control): boolean {
    if (this.#views.isCovered(control)) {
      if (this.#views.isNewCombination(control))
        this.#parts.gaps?.add("combinations", `${nameOf(control)} in a view of the list`);
      return false;
    }
    const verdict = this.#parts.tried.verdictOf(origin, control, this.#budget);
    if (verdict === "skipped" && control.isPlain !== true) this.#noteUntried("similar-controls", origin, control);
    return verdict === "due";
  }

  /** One in the header or footer of a site is reported for the first page only. */
  #noteUntried(kind: "held-control" | "held-view" | "similar-controls", origin: string, control: Control): void {
    const { tried, gaps } = this.#parts;
    const isNews = !control.isOfSite || tried.takeNew([`held ${origin} ${identityOf(control)}`]).length > 0;
    if (isNews) gaps?.add(kind, nameOf(control));
  }

  #pairZooms(candidates: readonly Candidate[]): void {
    const { "zoom-in": zoomsIn = [], "zoom-out": zoomsOut = [] } = Object.groupBy(candidates, (one) => one.purpose);
    for (const [at, { control }] of zoomsIn.entries()) {
      const opposite = zoomsOut[at]?.control;
      if (opposite !== undefined) this.#opposites.set(control, opposite).set(opposite, control);
    }
  }

  async #explore(candidate: Candidate, maxMs: number): Promise<void> {
    const { origin, control, purpose } = candidate;
    const observed = nothingObserved();
    if (!this.#hasBegun) await this.#parts.beforeTrial(purpose).then(() => this.#begin());
    this.#combinations.addRequests(this.#takeListRequests());
    const trial = await this.#tryInItsState(candidate, maxMs, observed);
    this.#queue.charge(candidate, observed.tookMs);
    this.#queue.add(observed.revealed, candidate);
    if (trial !== undefined) this.#noteForCombinations(candidate, trial, this.#takeListRequests(), observed);
    if (trial?.goesOn !== undefined) {
      const spent = trial.goesOn === "out-of-time" ? { spentMs: observed.tookMs } : {};
      this.#queue.addLast({ ...candidate, isSeries: true, presses: trial.presses, ...spent });
      return;
    }
    // Routers replace their links all the time. Other controls that keep disappearing are given up.
    if (trial === undefined && purpose === "link") return;
    this.#report(candidate, trial);
    const isOfList = this.#changesList(candidate, trial, observed);
    const isUseful = trial?.isUseful === true || observed.hasNewLinks || isOfList;
    this.#parts.tried.record(origin, control, { isUseful, isRepeated: isOfList || (trial?.isRepeated ?? true) });
  }

  /** Such a control is tried on further pages even if its result here was known, as on the second page of a list. */
  #changesList(candidate: Candidate, trial: Trial | undefined, { opened, hasLoadedData }: Observed): boolean {
    const { control, purpose } = candidate;
    if (control.url !== undefined || groupOf(candidate) !== "control") return false;
    const followed = opened.filter((url) => this.#parts.mayFollow(url));
    const loadsList = control.role === "option" && hasLoadedData;
    if (!control.isOfSite) return this.#views.note(control, followed) || loadsList;
    // A menu of languages in the header would multiply all pages of its site.
    const isForLists = purpose === "filter" || purpose === "show";
    if (!followed.some((url) => this.#views.isView(url))) return loadsList && (isForLists || trial?.isUseful === true);
    if (!isForLists) this.#parts.gaps?.add("combinations", `${nameOf(control)} on other pages`);
    return isForLists && this.#views.note(control, followed);
  }

  #takeListRequests(): readonly string[] {
    const names = this.#listRequests;
    this.#listRequests = [];
    return names;
  }

  #noteForCombinations(candidate: Candidate, trial: Trial, lists: readonly string[], observed: Observed): void {
    const { control, purpose, isSeries } = candidate;
    const hasLoadedList = lists.length > 0;
    if (purpose === "next" || isSeries === true) {
      if (hasLoadedList && control !== SLIDES) this.#combinations.addPager(candidate);
      return;
    }
    const isFilter = purpose === "filter" && control.role === "option";
    const isChoice = groupOf(candidate) === "control" && trial.goesOn === undefined && observed.hasLoadedData;
    if (isFilter || (isChoice && hasLoadedList)) this.#combinations.addChoice(control);
    if (isChoice) this.#combinations.addRequests(lists, control);
  }

  /** Its budget also pays for the return to its state. */
  async #combine(candidate: Candidate, maxMs: number): Promise<void> {
    const observed = nothingObserved();
    const startMs = this.#clockMs();
    this.#states.allow(TIMES_MS.lastWait);
    const isThere = await this.#states.returnTo(candidate.state, candidate);
    const trial = isThere ? await this.#try(candidate, maxMs, observed) : undefined;
    this.#queue.charge(candidate, this.#clockMs() - startMs);
    this.#queue.add(observed.revealed, candidate);
    if (!isThere || (trial?.goesOn ?? trial?.gap) !== undefined)
      this.#parts.gaps?.add("controls", nameOfTrial(candidate));
  }

  #report({ control, purpose }: Candidate, trial: Trial | undefined): void {
    const { gaps } = this.#parts;
    if (trial?.gap !== undefined) gaps?.add(trial.gap, nameOf(control));
    if (control.isLastListed === true) gaps?.add("controls", `those after ${nameOf(control)}`);
    // A map disables the control that would zoom beyond its last level.
    const isLost = trial === undefined && !purpose.startsWith("zoom");
    if (isLost) gaps?.add("controls", `${nameOf(control)}, which had disappeared`);
  }

  /** @returns `undefined` if the control has disappeared */
  async #tryInItsState(candidate: Candidate, maxMs: number, observed: Observed): Promise<Trial | undefined> {
    const states = this.#states;
    const { state, control, purpose } = candidate;
    const attempt = () => this.#try(candidate, maxMs, observed);
    // What a search or a route shows are other pages.
    if (purpose === "link" || purpose === "search") return attempt();
    const isNear = groupOf(candidate) === "series" ? states.isIn(state) : states.hasDataOf(state);
    if (!isNear) await states.returnTo(state, candidate);
    const [wasIn, hadData] = [states.isIn(state), states.hasDataOf(state)];
    const first = await attempt();
    if (wasIn || (first !== undefined && !observed.hasLoadedData)) return first;
    if (isNear && (await states.returnTo(state, candidate))) return moreUseful(first, await attempt());
    if (!hadData && !states.hasTime) this.#parts.gaps?.add("controls", `${nameOf(control)} on the unchanged page`);
    return first;
  }

  async #try(candidate: Candidate, maxMs: number, observed: Observed): Promise<Trial | undefined> {
    const { frameId, control, purpose } = candidate;
    await this.#parts.beforeTrial(purpose);
    const [startMs, dataRequests] = [this.#clockMs(), this.#dataRequests];
    const trial = await trialFor(candidate)(control, this.#placeFor(candidate, startMs + maxMs, observed));
    if (trial !== undefined) {
      observed.hasLoadedData ||= this.#dataRequests > dataRequests && control.url === undefined;
      // Words in a field filter the page without any request.
      if (purpose === "search" || purpose === "link") this.#states.changed(purpose === "search");
      await this.#collect(frameId, "takeOpened", observed);
      await this.#undo(candidate, observed);
    }
    observed.tookMs += this.#clockMs() - startMs;
    return trial;
  }

  /** Spares a load of the page, or stands in for it when there is no time for one. */
  async #undo({ frameId, control }: Candidate, observed: Observed): Promise<void> {
    const isUndone = control.role === "option" && !(observed.hasLoadedData && this.#states.hasTime);
    if (!(await this.#call<boolean>(frameId, "goBack")) && !(isUndone && (await this.#call(frameId, "undo")))) return;
    this.#states.changed(false);
    await this.#loadedAfter(REACTION_MS);
    await this.#collect(frameId, "takeOpened", observed);
  }

  #placeFor(candidate: Candidate, endMs: number, observed: Observed): TrialPlace {
    const { frameId, origin, control, depth, presses = 0 } = candidate;
    const { tried } = this.#parts;
    let [state, dataRequests] = [candidate.state, this.#dataRequests];
    return {
      ...this.#handsFor(candidate),
      isMainFrame: frameId === MAIN_FRAME,
      loadedAfter: (reactionMs) => this.#loadedAfter(reactionMs),
      pressed: async (one) => {
        // Where a link leads does not depend on the state of the page.
        const hasLoadedData = this.#dataRequests > dataRequests && one.url === undefined;
        dataRequests = this.#dataRequests;
        state = this.#states.pressed(state, { ...candidate, control: one }, hasLoadedData);
        if (await this.#collect(frameId, "references", observed)) observed.hasNewLinks = true;
        observed.revealed.push(...(await this.#scan(frameId, state, depth + 1)));
        if (["control", "item"].includes(groupOf(candidate)))
          await this.#noteView(frameId, state, hasLoadedData || one.isSwitch === true);
      },
      mayFollow: this.#parts.mayFollow,
      hasTime: () => this.#clockMs() < endMs,
      budget: this.#budget,
      knownPresses: presses,
      trials: tried.trialsOf(origin, control),
      isNewWord: (word) => tried.takeNew([`${origin} ${word}`]).length > 0,
      isKnownWord: (word) => tried.hasSeen(`${origin} ${word}`),
      isLinked: (url) => tried.hasSeen(`link ${url}`),
      opposite: this.#opposites.get(control),
    };
  }

  async #noteView(frameId: string, state: PageState, isOther: boolean): Promise<void> {
    const keys = this.#combinations.pagerKeys(frameId);
    const labels = keys.length === 0 ? {} : await this.#call<object>(frameId, "labels", keys);
    if (isOther || keys.length > 0) this.#combinations.addView({ state, isOther, labels: { ...labels } });
  }

  #handsFor({ frameId, purpose }: PlacedControl): Hands {
    const call: Hands["call"] = (method, ...args) => this.#call(frameId, method, ...args);
    return { page: this.#page.page(), call, submits: purpose === "filter" };
  }

  async #pressAgain(placed: PlacedControl): Promise<boolean> {
    await this.#parts.beforeTrial(placed.purpose);
    if (!(await press(placed.control, this.#handsFor(placed)))) return false;
    await this.#loadedAfter(REACTION_MS);
    return true;
  }

  /** @returns the requests that were sent meanwhile, and never before in the crawl */
  async #loadedAfter(reactionMs: number): Promise<readonly string[]> {
    const { takeUrls, settle, signal } = this.#parts;
    await delay(reactionMs, undefined, { signal });
    // The page may still be busy with the event.
    await settle(0, 0);
    const first = takeUrls();
    if (first.length > 0) await settle(TIMES_MS.quiet, TIMES_MS.longestWait * this.#budget);
    return this.#takeNewRequests(first);
  }

  #takeNewRequests(taken: readonly string[] = []): readonly string[] {
    const names = [...taken, ...this.#parts.takeUrls()].map((name) => withoutCacheBusters(name, Date.now()));
    const data = names.filter((name) => addNew(this.#knownRequests, name) && isData(name));
    this.#dataRequests += data.length;
    this.#listRequests = [...this.#listRequests, ...data.filter((name) => !isPicture(name))].slice(-MAX_LIST_REQUESTS);
    return this.#parts.tried.takeNew(names);
  }

  /** @returns whether anything was new to the crawl */
  async #collect(frameId: string, method: "references" | "takeOpened", trial?: Observed): Promise<boolean> {
    const { links, opened, resources } = referencesIn(await this.#call<Reported>(frameId, method));
    trial?.opened.push(...opened);
    this.found = joined(this.found, { opened: [...opened, ...links], resources });
    const places = [...opened, ...links, ...resources].map((url) => `link ${withoutRoute(url)}${routeOf(url)}`);
    return this.#parts.tried.takeNew(places).length > 0;
  }

  async #call<T>(frameId: string, method: string, ...args: readonly unknown[]): Promise<T | undefined> {
    const frame = this.#states.frames.get(frameId);
    return frame && (await callInPage<T>(frame, "controls", method, ...args));
  }
}

function nameOfTrial({ control, state, isCombination }: Candidate): string {
  const last = isCombination === true ? state.path.at(-1) : undefined;
  return last === undefined ? nameOf(control) : `${nameOf(control)} after ${nameOf(last.control)}`;
}

const moreUseful = (first: Trial | undefined, second: Trial | undefined): Trial | undefined =>
  first?.isUseful === true ? first : (second ?? first);

/** @returns whether it is new. A full set is emptied */
function addNew(known: Set<string>, text: string): boolean {
  if (known.has(text)) return false;
  if (known.size >= MAX_KNOWN) known.clear();
  known.add(text);
  return true;
}
