/** How each sort of control is tried: what is pressed or typed, how often, and how it is undone. */
import { setTimeout as delay } from "node:timers/promises";
import type { Page } from "playwright-core";
import { isListedIndexPart } from "../crawl/links/search-indexes.ts";
import { type FieldForm, onlySearches } from "../safety/reading-forms.ts";
import { isActionLabel } from "../safety/site-actions.ts";
import { type Control, identityOf, type Purpose } from "./control-choice.ts";
import type { Queued } from "./control-queue.ts";
import { isData, isPicture } from "./request-names.ts";
import type { Trial } from "./tried-controls.ts";

/** The frame that has the control. */
export interface TrialPlace {
  readonly page: Pick<Page, "keyboard" | "mouse">;
  readonly isMainFrame: boolean;
  /** Calls `in-page-controls.js`. */
  readonly call: <T>(method: string, ...args: readonly unknown[]) => Promise<T | undefined>;
  /** A press on an option also submits its form. */
  readonly submits: boolean;
  /** Waits for the page's reaction. @returns the names of the requests that were sent meanwhile, and never before */
  readonly loadedAfter: (reactionMs: number) => Promise<readonly string[]>;
  /** Called after each press and its reaction, to note what the page shows now. */
  readonly pressed: (control: Control) => Promise<void>;
  /** Whether a page whose controls were tried refers to this URL. */
  readonly isLinked: (url: string) => boolean;
  readonly mayFollow: (url: string) => boolean;
  readonly hasTime: () => boolean;
  /** The factor for the number of presses. */
  readonly budget: number;
  /** So many presses have loaded something in an earlier trial on this page. */
  readonly knownPresses: number;
  /** On how many pages the control was tried. */
  readonly trials: number;
  readonly isKnownWord: (word: string) => boolean;
  /** Whether this is the first time that the crawl asks about a word for this site. */
  readonly isNewWord: (word: string) => boolean;
  /** For a control that zooms, the one that zooms back. */
  readonly opposite: Control | undefined;
}

export type Hands = Pick<TrialPlace, "call" | "page" | "submits">;

/** @returns `undefined` if the control has disappeared */
type TryControl = (control: Control, place: TrialPlace) => Promise<Trial | undefined>;

/** From an event to its first request. */
export const REACTION_MS = 100;
/** The same after an animation, or in a search that waits for the end of the typing. */
export const SLOW_REACTION_MS = 500;
/** Pages wait this long to see whether the pointer rests. */
const HOVER_MS = 200;
const ZOOM_LEVELS = 2;
const SERIES = { most: 50, inVain: 10 };
const PROBE = { most: 3, inVain: 1 };
/** Words in a row that load no further part of an index, before a search is left. */
const MAX_WORDS_IN_VAIN = { whole: 3, divided: 6 };
/** Each takes up to the whole budget for searches. On further pages, only their heading is typed. */
const MAX_SEARCHED_PAGES = 12;
/** `words`: for a divided index, of which each word loads a part. */
const MAX_HEADING = { chars: 200, words: 6 };
/** No page has this word. So it loads an index but no result, and only a request to a server's search contains it. */
export const ABSENT_WORD = "zqxjvkw";
const LETTERS = "abcdefghijklmnopqrstuvwxyz".split("");

/** Stands for the key that turns slides. */
export const SLIDES: Control = {
  ...{ key: "slides", kind: "slides", role: "button", label: "next", names: "" },
  ...{ addresses: [], isInSearch: false, isOfSite: false },
};

/** @returns false if the control has disappeared or is disabled */
export async function press(control: Control, { call, page, submits }: Hands): Promise<boolean> {
  if (control !== SLIDES) return ((await call<string>("press", control.key, submits)) ?? "gone") !== "gone";
  await page.keyboard.press("PageDown");
  return true;
}

/** A control in the content of a page may load something else on the next page. */
const resultOf = ({ isOfSite }: Control, hasLoaded: boolean): Trial => ({
  isUseful: hasLoaded,
  isRepeated: hasLoaded && !isOfSite,
});

interface Limits {
  readonly most: number;
  /** Presses in a row that load nothing. */
  readonly inVain: number;
}

async function pressRepeatedly(control: Control, place: TrialPlace, { most, inVain }: Limits, reactionMs: number) {
  let presses = 0;
  // What they load is no longer new.
  let lastUseful = place.knownPresses;
  const isPromising = () => presses - lastUseful < inVain;
  while (presses < most && isPromising() && (presses === 0 || place.hasTime())) {
    if (!(await press(control, place))) return { presses, hasLoaded: lastUseful > 0, hasEnded: true };
    presses += 1;
    if ((await place.loadedAfter(reactionMs)).length > 0) lastUseful = Math.max(lastUseful, presses);
    await place.pressed(control);
  }
  return { presses, hasLoaded: lastUseful > 0, hasEnded: !isPromising() };
}

const once =
  (reactionMs: number): TryControl =>
  async (control, place) => {
    const { presses, hasLoaded } = await pressRepeatedly(control, place, { most: 1, inVain: 1 }, reactionMs);
    return presses === 0 ? undefined : resultOf(control, hasLoaded);
  };

/** A button that loads something new at each press turns pages, in whatever language it is labelled. */
const probe: TryControl = async (control, place) => {
  if (control.role !== "button") return once(REACTION_MS)(control, place);
  const { presses, hasLoaded, hasEnded } = await pressRepeatedly(control, place, PROBE, REACTION_MS);
  return presses === 0
    ? undefined
    : { ...resultOf(control, hasLoaded), presses, goesOn: hasEnded ? undefined : "series" };
};

const series: TryControl = async (control, place) => {
  const most = SERIES.most * place.budget;
  const { presses, hasLoaded, hasEnded } = await pressRepeatedly(control, place, { ...SERIES, most }, REACTION_MS);
  const result = { ...resultOf(control, hasLoaded), presses: hasLoaded ? presses : 0 };
  if (hasEnded) return presses === 0 ? undefined : result;
  return presses < most ? { ...result, goesOn: "out-of-time" } : { ...result, gap: "controls" };
};

/** The view returns to where it began, for dragging it. */
const zoom: TryControl = async (control, place) => {
  const levels = (most: number) => ({ most, inVain: most });
  const { presses, hasLoaded } = await pressRepeatedly(control, place, levels(ZOOM_LEVELS), SLOW_REACTION_MS);
  if (place.opposite !== undefined) await pressRepeatedly(place.opposite, place, levels(presses), SLOW_REACTION_MS);
  return presses === 0 ? undefined : { ...resultOf(control, hasLoaded), ...cutShortIn(place) };
};

const cutShortIn = ({ hasTime }: TrialPlace): Pick<Trial, "gap"> => (hasTime() ? {} : { gap: "controls" });

const zoomAndPan: TryControl = async (control, place) => {
  const trial = await zoom(control, place);
  if (trial?.isUseful !== true || !place.isMainFrame) return trial;
  for (const [right, down] of DRAGS) if (place.hasTime()) await drag(control, place, right, down);
  return { ...trial, ...cutShortIn(place) };
};

/** Once around the first view, and back to it. */
const DRAGS = [
  [1, 1],
  [-1, 0],
  [-1, 0],
  [0, -1],
  [0, -1],
  [1, 0],
  [1, 0],
  [-1, 1],
] as const;

async function drag({ key }: Control, { call, page, loadedAfter }: TrialPlace, right: number, down: number) {
  const path = await call<readonly [number, number, number, number]>("dragPath", key, right, down);
  if (path === undefined) return;
  await page.mouse.move(path[0], path[1]);
  await page.mouse.down();
  await page.mouse.move(path[2], path[3], { steps: 3 });
  // A map that is released in motion glides on.
  await delay(REACTION_MS);
  await page.mouse.up();
  await loadedAfter(HOVER_MS);
}

/** A router prefetches when the pointer rests on a link, and loads the route's scripts and data on a click. */
const follow: TryControl = async ({ key }, { call, loadedAfter }) => {
  if (!(await call<boolean>("hover", key))) return undefined;
  const prefetched = await loadedAfter(HOVER_MS);
  const isRouted = (await call<string>("press", key)) === "pressed";
  if (isRouted) await loadedAfter(HOVER_MS);
  return { isUseful: isRouted || prefetched.length > 0, isRepeated: false };
};

/**
 * What a crawl remembers about a search. `server`: it is not used again. `divided`: words load files that the crawl
 * cannot list, such as one for each result. `on-enter`: only that key has loaded files. With either of the first two, no
 * crawl can capture the whole search.
 */
type Mark = "server" | "divided" | "on-enter";

/** The labels and addresses of a server's search may differ on each page. */
const markFor = (control: Control, mark: Mark): string =>
  `${mark} ${mark === "server" ? `${control.kind} ${control.names}` : identityOf(control)}`;

/** What the requests of a search have shown about it on this page. */
interface SearchSigns {
  hasLoaded: boolean;
  readonly marks: Set<Mark>;
}

const search: TryControl = async (control, place) => {
  const { call, loadedAfter, page } = place;
  if (place.isKnownWord(markFor(control, "server"))) return { isUseful: true, isRepeated: false };
  const result = (await call<string>("press", control.key)) ?? "gone";
  if (result === "gone") return undefined;
  if (result === "used") return { isUseful: true, isRepeated: false };
  const hasLoaded = (await loadedAfter(SLOW_REACTION_MS)).length > 0;
  // A field may offer its values as a list.
  if (control.role === "field") await place.pressed(control);
  const trial = await useField(control, place, hasLoaded);
  await page.keyboard.press("Escape");
  return trial;
};

async function useField(control: Control, place: TrialPlace, hasLoaded: boolean): Promise<Trial> {
  const { call } = place;
  const signs: SearchSigns = { hasLoaded, marks: new Set() };
  const has = (mark: Mark) => signs.marks.has(mark) || place.isKnownWord(markFor(control, mark));
  const words = ((await call<string[]>("words")) ?? []).filter((word) => !isActionLabel(word));
  const heading = await headingOf(place);
  if (place.trials === 0) await typeAbsentWord(place, signs);
  if (has("on-enter")) await enterHeading(heading, place, signs);
  else if (place.trials < MAX_SEARCHED_PAGES * place.budget) await typeWords(words, place, signs);
  // The page is among the results for its heading, so what the search needs to show it is loaded.
  if (has("divided") && !has("server") && !has("on-enter")) await type(heading, place);
  if (place.isNewWord(`submitted ${identityOf(control)}`)) await submit(words[0] ?? "a", place, signs);
  const learnt = [...signs.marks].filter((mark) => place.isNewWord(markFor(control, mark)));
  // The next page shows whether Enter loads other files for other words.
  const isRepeated = !has("server") && (has("divided") || learnt.includes("on-enter"));
  const isNews = learnt.some((mark) => mark !== "on-enter");
  return { isUseful: true, isRepeated, ...cutShortIn(place), ...(isNews && { gap: "search" }) };
}

async function headingOf({ call }: TrialPlace): Promise<string> {
  const heading = String((await call<string>("heading")) ?? "").slice(0, MAX_HEADING.chars);
  return (heading.match(/[\p{L}\d_]{1,24}/gu) ?? ["a"]).slice(0, MAX_HEADING.words).join(" ");
}

async function typeAbsentWord(place: TrialPlace, signs: SearchSigns): Promise<void> {
  const loaded = (await type(ABSENT_WORD, place)) ?? [];
  signs.hasLoaded ||= loaded.length > 0;
  const hasWord = (name: string) => isQuery(name, ABSENT_WORD) || name.includes(ABSENT_WORD.slice(0, -1));
  if (loaded.some(hasWord)) signs.marks.add("server");
}

async function enterHeading(heading: string, place: TrialPlace, signs: SearchSigns): Promise<void> {
  // A script may take the text for a command, as a palette of commands does.
  const loaded = isActionLabel(heading) ? undefined : await enter(heading, place);
  if (loaded !== undefined && loaded !== "held") noteLoaded(loaded, heading, place, signs);
}

/** @returns what the key has loaded; `undefined` without a search field; `held`: its form may store the text */
async function enter(text: string, place: TrialPlace): Promise<readonly string[] | "held" | undefined> {
  if ((await type(text, place)) === undefined) return undefined;
  const form = await place.call<FieldForm>("formOfField");
  if (form && !onlySearches(form)) return "held";
  await place.page.keyboard.press("Enter");
  return place.loadedAfter(SLOW_REACTION_MS);
}

async function submit(word: string, place: TrialPlace, signs: SearchSigns): Promise<void> {
  const loaded = await enter(word, place);
  if (loaded === undefined) return;
  const url = URL.parse((await place.call<string>("destination")) ?? "");
  const asksServer = loaded === "held" || loaded.some((name) => isQuery(name, word));
  if (asksServer || (url !== null && !(await isStaticResults(url, word, place, signs)))) {
    // A search in the browser may have a form for readers without scripts. It is not sent again.
    if (!signs.marks.has("divided")) signs.marks.add("server");
  } else if (url !== null) place.isNewWord(staticMark(word));
  else if (signs.marks.size === 0 && loaded.some((name) => isData(name) && isUnlistedPart(name, place)))
    signs.marks.add("on-enter");
}

/** Such a page searches an index by itself. Some content management systems have paths like those of files. */
async function isStaticResults(
  url: URL,
  word: string,
  { call, mayFollow, loadedAfter }: TrialPlace,
  signs: SearchSigns,
): Promise<boolean> {
  if (signs.marks.has("server") || !(/\.html?$/.test(url.pathname) || signs.hasLoaded)) return false;
  // The crawl cannot open such results, so it does not learn where they come from.
  if (url.hash.includes(`=${encodeURIComponent(word)}`) || (await call("wasPosted")) === true) return false;
  if (url.search === "") return true;
  const urls = [url.search, ""].map((query) => `${url.origin}${url.pathname}${query}`);
  if (!urls.every((one) => URL.canParse(one) && mayFollow(one))) return false;
  await call("compare", urls);
  await loadedAfter(SLOW_REACTION_MS);
  return (await call("wereEqual")) === true;
}

export const staticMark = (word: string): string => `static ${word}`;

/** Many indexes have one file for each initial. */
async function typeLetters(place: TrialPlace, { marks }: SearchSigns): Promise<void> {
  if (!marks.has("divided") || marks.has("server")) return;
  for (const letter of LETTERS) if (place.hasTime() && place.isNewWord(letter)) await type(letter, place);
}

const isExhausted = (typed: number, lastUseful: number): boolean =>
  typed - lastUseful >= MAX_WORDS_IN_VAIN[lastUseful > 0 ? "divided" : "whole"];

/** Large indexes are divided into files, and each word needs others. */
async function typeWords(words: readonly string[], place: TrialPlace, signs: SearchSigns): Promise<void> {
  let [typed, lastUseful] = [0, 0];
  for (const word of words) {
    if (signs.marks.has("server") || isExhausted(typed, lastUseful) || !place.hasTime()) break;
    if (!place.isNewWord(word) && typed > 0) continue;
    const loaded = await type(word, place);
    if (loaded === undefined) break;
    typed += 1;
    if (noteLoaded(loaded, word, place, signs)) lastUseful = typed;
  }
  await typeLetters(place, signs);
}

/** @returns whether the word has loaded files that the crawl would not get otherwise */
function noteLoaded(loaded: readonly string[], word: string, place: TrialPlace, signs: SearchSigns): boolean {
  signs.hasLoaded ||= loaded.length > 0;
  const asksServer = loaded.some((name) => isQuery(name, word));
  const hasParts = !asksServer && loaded.some((name) => isUnlistedPart(name, place));
  if (asksServer) signs.marks.add("server");
  if (hasParts) signs.marks.add("divided");
  return hasParts;
}

/** @returns what was loaded; `undefined` without a search field, where the letters would be shortcuts */
async function type(word: string, { call, page, loadedAfter }: TrialPlace): Promise<readonly string[] | undefined> {
  if (!(await call<boolean>("selectField"))) return undefined;
  // One key is enough for pages that listen to keys, and spares a server the search for each beginning.
  if (word.length > 1) await page.keyboard.insertText(word.slice(0, -1));
  await page.keyboard.type(word.slice(-1));
  return loadedAfter(SLOW_REACTION_MS);
}

/** A request that contains the word, or has a body, goes to a search on the server, of which there is no end. */
export function isQuery(name: string, word: string): boolean {
  const { pathname, searchParams, hash } = new URL(name);
  const start = word.slice(0, -1) || word;
  const isInPath = pathname.includes(`/${encodeURIComponent(start)}`) && !/\.\w+$|\/$/.test(pathname);
  return hash !== "" || isInPath || [...searchParams.values()].some((value) => value.includes(start));
}

/** Of an index, or the file of a result. The crawl gets the pages, pictures and styles of results in other ways. */
const isUnlistedPart = (name: string, { isLinked }: TrialPlace): boolean =>
  !(isListedIndexPart(name) || isPicture(name) || /(?:\/|\.css|\.woff2?)$/.test(name) || isLinked(name));

const TRIALS: Readonly<Record<Purpose, TryControl>> = {
  search,
  link: follow,
  "zoom-in": zoomAndPan,
  "zoom-out": zoom,
  play: once(SLOW_REACTION_MS),
  next: series,
  open: once(REACTION_MS),
  show: probe,
  filter: once(REACTION_MS),
  other: probe,
  item: once(REACTION_MS),
};

export const trialFor = ({ purpose, isSeries }: Queued): TryControl => (isSeries === true ? series : TRIALS[purpose]);
