/** Reads the text and the references of a page and its frames. Used for live pages and for their replay. */
import type { Frame } from "playwright-core";
import { callInPage } from "./in-page-calls.ts";

export interface References {
  readonly links: readonly string[];
  /** Addresses that scripts opened, or tried to open. */
  readonly opened: readonly string[];
  /** Files that the page names, perhaps without loading them, such as the variants of an image. */
  readonly resources: readonly string[];
}

export interface PageReading extends References {
  readonly title: string;
  /** With that of shadow roots, of frames of the same origin, and of rows that a list has replaced. */
  readonly text: string;
  /** Whether a password field is visible. */
  readonly hasPasswordField: boolean;
  /** The resources that it has loaded, including those from the browser's cache. */
  readonly used: readonly string[];
}

/** Pages full of advertisements have more. */
const MAX_FRAMES = 50;
const MAX_TEXT_CHARS = 4 * 1024 ** 2;
const MAX_TITLE_CHARS = 10_000;
const MAX_REFERENCES = 10_000;
/** Crawls do not follow longer links. One more character is kept, so that they can report them. */
const MAX_URL_CHARS = 2_049;

/** The frame of a page and those in it. One that has not begun to load has no URL, and calls would wait for it. */
export function framesOf(page: Frame): readonly Frame[] {
  const frames = [page];
  for (const frame of frames) {
    const children = frame.childFrames().filter((child) => child.url() !== "");
    frames.push(...children.slice(0, MAX_FRAMES - frames.length));
  }
  return frames;
}

/** Whether a frame is part of the page, and not embedded from another site. */
export function isOwnFrame(frame: Frame, page: Frame): boolean {
  const parent = frame.parentFrame();
  if (frame === page || parent === null) return true;
  const url = frame.url();
  const isSameOrigin = url.startsWith("about:") || URL.parse(url)?.origin === URL.parse(page.url())?.origin;
  return isSameOrigin && isOwnFrame(parent, page);
}

/** @throws if the page keeps navigating or has crashed */
export async function readPage(page: Frame): Promise<PageReading> {
  const main = (await read(page)) ?? (await read(page));
  if (main === undefined) throw new Error("the page could not be read");
  let { text, used } = main;
  let references: References = main;
  for (const frame of framesOf(page).slice(1)) {
    const found = await read(frame);
    if (found === undefined) continue;
    references = joined(references, found);
    used = [...new Set([...used, frame.url(), ...found.used])].slice(0, MAX_REFERENCES);
    if (found.text !== "" && isOwnFrame(frame, page)) text = `${text}\n${found.text}`.slice(0, MAX_TEXT_CHARS);
  }
  return { ...main, ...references, text, used };
}

/** Adds a later state of a page. The title stays the one that a reader sees first. */
export function mergedReading(earlier: PageReading | undefined, later: PageReading): PageReading {
  if (earlier === undefined) return later;
  const known = new Set(earlier.text.split("\n"));
  const added = later.text.split("\n").filter((line) => !known.has(line));
  return {
    ...later,
    ...joined(earlier, later),
    title: earlier.title || later.title,
    text: [earlier.text, ...added].join("\n").slice(0, MAX_TEXT_CHARS),
    used: [...new Set([...earlier.used, ...later.used])].slice(0, MAX_REFERENCES),
  };
}

export const isReadInPart = (page: Frame, { text }: Pick<PageReading, "text">): boolean =>
  text.length >= MAX_TEXT_CHARS || framesOf(page).length >= MAX_FRAMES;

async function read(frame: Frame): Promise<PageReading | undefined> {
  const found = await callInPage<Reported>(frame, "observer", "read");
  if (found === undefined) return undefined;
  return {
    ...referencesIn(found),
    title: textIn(found?.title, MAX_TITLE_CHARS),
    text: textIn(found?.text, MAX_TEXT_CHARS),
    used: urlsIn(found?.used),
    hasPasswordField: found?.hasPasswordField === true,
  };
}

/** The scripts of a page can replace the functions that read it, so what those return may be anything. */
export type Reported = Partial<Record<keyof PageReading, unknown>> | null;

const textIn = (value: unknown, maxChars: number): string =>
  typeof value === "string" ? value.slice(0, maxChars) : "";

const urlsIn = (list: unknown): readonly string[] =>
  (Array.isArray(list) ? list.slice(0, MAX_REFERENCES) : []).flatMap(
    (link: unknown) => URL.parse(textIn(link, MAX_URL_CHARS))?.href.slice(0, MAX_URL_CHARS) ?? [],
  );

export function referencesIn(reported: Reported | undefined): References {
  return { links: urlsIn(reported?.links), opened: urlsIn(reported?.opened), resources: urlsIn(reported?.resources) };
}

export function joined(...parts: readonly Partial<References>[]): References {
  const list = (name: keyof References) =>
    [...new Set(parts.flatMap((part) => part[name] ?? []))].slice(0, MAX_REFERENCES);
  return { links: list("links"), opened: list("opened"), resources: list("resources") };
}
