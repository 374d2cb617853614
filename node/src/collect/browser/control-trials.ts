/** How each sort of control is tried: what is pressed or typed, how often, and how it is undone. */
import { setTimeout as delay } from "node:timers/promises";
import type { Page } from "playwright-core";
import { isListedIndexPart } from "../crawl/links/search-indexes.ts";
import { type FieldForm, onlySearches } from "../safety/reading-forms.ts";
import { isActionLabel } from "../safety/site-actions.ts";
import { type Control, identityOf, type Purpose } from "./control-choice.ts";
import type { Queued } from "./control-queue.ts";
import type { LoadedResource } from "./page-recorder.ts";
import type { Trial, TriedControls } from "./tried-controls.ts";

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
  /** The addresses that the page opens during this work are the results of a search, and no pages of the site. */
  readonly asResults: (work: () => Promise<unknown>) => Promise<void>;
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
const MAX_WORDS_IN_VAIN = { whole: 2, divided: 6 };
/** Each takes up to the whole budget for searches. On further pages, only their heading is typed. */
const MAX_SEARCHED_PAGES = 12;
/** `words`: for a divided index, of which each word loads a part. */
const MAX_HEADING = { chars: 200, words: 6 };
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

/** What the requests of a search have shown about it. */
interface SearchSigns {
  hasLoaded: boolean;
  /** Whatever its method. */
  hasFormOfServer: boolean;
  /** The typed word was in a request. */
  asksWhileTyping: boolean;
  /** It was in a request that a script sent on Enter. */
  asksOnEnter: boolean;
  /** It was in the address that Enter led to. */
  opensResults: boolean;
  /** Words load parts of an index that the crawl cannot list. */
  hasUnlistedParts: boolean;
}

/** The signs that the crawl remembers for further pages. With any of them, no crawl can capture the whole search. */
const MARKS = {
  hasUnlistedParts: "divided",
  asksWhileTyping: "suggesting",
  asksOnEnter: "answering",
  opensResults: "opening",
} as const;
type Mark = keyof typeof MARKS;

const search: TryControl = async (control, place) => {
  const { call, loadedAfter, page } = place;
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
  const signs = {
    hasLoaded,
    hasFormOfServer: false,
    asksWhileTyping: false,
    asksOnEnter: false,
    opensResults: false,
    hasUnlistedParts: false,
  };
  const marks = Object.keys(MARKS) as Mark[];
  const wordFor = (mark: Mark) => `${MARKS[mark]} ${identityOf(control)}`;
  const has = (mark: Mark) => signs[mark] || place.isKnownWord(wordFor(mark));
  const words = ((await call<string[]>("words")) ?? []).filter((word) => !isActionLabel(word));
  // A router may replace the page when a word is submitted.
  const heading = String((await call<string>("heading")) || "a").slice(0, MAX_HEADING.chars);
  const wantsWords = has("hasUnlistedParts") ? place.trials < MAX_SEARCHED_PAGES * place.budget : !marks.some(has);
  if (wantsWords && (await typeWords(words, place, signs))) await typeLetters(place);
  await typeHeading(heading, place, has);
  if (place.isNewWord(`submitted ${identityOf(control)}`)) await submit(words[0] ?? "a", place, signs);
  // A script may take the text for a command, as a palette of commands does.
  const mayEnter = has("opensResults") || (has("asksOnEnter") && !isActionLabel(heading));
  if (mayEnter) await place.asResults(() => enter(heading, place));
  const learnt = marks.filter((mark) => signs[mark] && place.isNewWord(wordFor(mark)));
  const isNews = signs.hasFormOfServer || learnt.length > 0;
  return { isUseful: true, isRepeated: marks.some(has), ...cutShortIn(place), ...(isNews && { gap: "search" }) };
}

/** The page is among the results for its heading, so what the search needs to show it is loaded. */
async function typeHeading(heading: string, place: TrialPlace, has: (mark: Mark) => boolean): Promise<void> {
  const start = heading
    .match(/[\p{L}\d_]{1,24}/gu)
    ?.slice(0, MAX_HEADING.words)
    .join(" ");
  if (has("hasUnlistedParts")) await type(start ?? "a", place);
  if (has("asksWhileTyping") && !has("opensResults")) await type(heading, place);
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
  signs.hasFormOfServer = loaded === "held";
  if (loaded === undefined || loaded === "held") return;
  const url = URL.parse((await place.call<string>("destination")) ?? "");
  const isFormOfServer = url !== null && !(await isStaticResults(url, word, place, signs));
  if (url !== null && !isFormOfServer) place.isNewWord(staticMark(word));
  signs.hasFormOfServer = isFormOfServer;
  signs.asksOnEnter = loaded.some((name) => isQuery(name, word));
  signs.opensResults = isFormOfServer && isQuery(url.href.replace(/#.*/, ""), word);
}

/** Such a page searches an index by itself. Some content management systems have paths like those of files. */
async function isStaticResults(
  url: URL,
  word: string,
  { call, mayFollow }: TrialPlace,
  signs: SearchSigns,
): Promise<boolean> {
  if (signs.asksWhileTyping || !(/\.html?$/.test(url.pathname) || signs.hasLoaded)) return false;
  // The crawl cannot open such results, so it does not learn where they come from.
  if (url.hash.includes(`=${encodeURIComponent(word)}`) || (await call("wasPosted")) === true) return false;
  if (url.search === "") return true;
  const urls = [url.search, ""].map((query) => `${url.origin}${url.pathname}${query}`);
  return urls.every((one) => URL.canParse(one) && mayFollow(one)) && (await call("haveSameContent", urls)) === true;
}

const staticMark = (word: string): string => `static ${word}`;

/** The request with which a page that was taken for static results has asked a server for them. */
export function queryOfStaticResults(
  page: string,
  loaded: readonly LoadedResource[],
  tried: Pick<TriedControls, "hasSeen">,
): LoadedResource | undefined {
  const { origin, searchParams } = new URL(page);
  const word = [...searchParams.values()].find((value) => tried.hasSeen(`${origin} ${staticMark(value)}`));
  if (word === undefined) return undefined;
  return loaded.find(
    ({ url, method, mime }) =>
      url !== page && /json|html|xml|script/.test(mime) && (method === "POST" || isQuery(url, word)),
  );
}

/** Many indexes have one file for each initial. */
async function typeLetters(place: TrialPlace): Promise<void> {
  for (const letter of LETTERS) if (place.hasTime() && place.isNewWord(letter)) await type(letter, place);
}

const isExhausted = (typed: number, lastUseful: number): boolean =>
  typed - lastUseful >= MAX_WORDS_IN_VAIN[lastUseful > 1 ? "divided" : "whole"];

/** Large indexes are divided into files, and each word needs others. @returns whether that is the case */
async function typeWords(words: readonly string[], place: TrialPlace, signs: SearchSigns): Promise<boolean> {
  let typed = 0;
  // The first word also loads an index that is not divided.
  let lastUseful = 1;
  for (const word of words) {
    if (isExhausted(typed, lastUseful) || !place.hasTime()) break;
    if (!place.isNewWord(word) && typed > 0) continue;
    const loaded = await type(word, place);
    if (loaded === undefined) break;
    typed += 1;
    if (loaded.some((name) => isIndexPart(name, word))) lastUseful = typed;
    noteSigns(signs, loaded, word, typed === 1);
  }
  return lastUseful > 1;
}

function noteSigns(signs: SearchSigns, loaded: readonly string[], word: string, isFirst: boolean): void {
  signs.hasLoaded ||= loaded.length > 0;
  signs.asksWhileTyping ||= loaded.some((name) => isQuery(name, word));
  signs.hasUnlistedParts ||= !isFirst && loaded.some((name) => isIndexPart(name, word) && !isListedIndexPart(name));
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
function isQuery(name: string, word: string): boolean {
  const { pathname, searchParams, hash } = new URL(name);
  const start = word.slice(0, -1) || word;
  const isInPath = pathname.includes(`/${encodeURIComponent(start)}`) && !/\.\w+$|\/$/.test(pathname);
  return hash !== "" || isInPath || [...searchParams.values()].some((value) => value.includes(start));
}

function isIndexPart(name: string, word: string): boolean {
  const isResult = /\.(?:html?|png|jpe?g|webp|gif|svg)$|\/$/.test(new URL(name).pathname);
  const isNamedAfterWord = new URL(name).pathname.includes(`/${encodeURIComponent(word.slice(0, -1))}`);
  return !isResult && !isNamedAfterWord && !isQuery(name, word);
}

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
