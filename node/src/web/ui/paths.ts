/** The paths of the web pages. Pure. */
import { ALL_ARCHIVES, archivedPath, PEER_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { type Html, html } from "./html.ts";
import type { Language } from "./language.ts";
import { LAYOUT_TEXTS } from "./layout.ts";
import { shownName } from "./slots.ts";

export const ROBOTS_PATH = "/robots.txt";

/** The route of captures. */
export const CAPTURE_PATH = "/:collection/:stamp/*";
/** The same for non-public collections, authorized by a ticket from the page that a logged-in reader has open. */
export const TICKET_PATH = "/~:ticket/:stamp/*";

/** An archived page with the bar above it. */
export function pagePath(collection: string, timestamp: string, url: string): string {
  return archivedPath(collection, timestamp, url);
}

/** Without a time, a link leads to the latest capture. */
export function latestPath(collection: string, url: string): string {
  return archivedPath(collection, "", url).replace("//", "/");
}

/** @param period - a year or a day, as digits; default: the latest year */
export function calendarPath(collection: string, url: string, period = ""): string {
  return archivedPath(collection, `${period}*`, url);
}

/** No collection name begins with an underscore. Published citations contain this path, so it never changes. */
export const CITE_PATH = "/_cite";

/** The page that makes a citation of a capture. */
export function citePath(collection: string, timestamp: string, url: string): string {
  return `${CITE_PATH}?${new URLSearchParams({ collection, time: timestamp, url }).toString()}`;
}

export const ABOUT_PATH = "/_about";

/** What is known about the capture of exactly this time. @param digest - chooses among the captures of that second */
export function aboutPath(collection: string, timestamp: string, url: string, digest?: string): string {
  const query = new URLSearchParams({ collection, time: timestamp, url, ...(digest && { digest }) });
  return `${ABOUT_PATH}?${query.toString()}`;
}

export const COMPARE_PATH = "/_compare";

/** Compares two captures of a page, given by their times. */
export function comparePath(collection: string, url: string, before: string, after: string): string {
  return `${COMPARE_PATH}?${new URLSearchParams({ collection, url, before, after }).toString()}`;
}

/** When a phrase appeared on a page, and when it disappeared. */
export const PHRASE_PATH = `${COMPARE_PATH}/phrase`;
/** `replay/sites/in-site-toolbar.js` builds this and the other paths of a toolbar in the browser. */
export const STEP_PATH = `${COMPARE_PATH}/step`;
export const STEPS = ["previous", "next", "change"] as const;
export type Step = (typeof STEPS)[number];

/** Leads from a capture to its neighbour, or to the next one with another text. */
export function stepPath(collection: string, time: string, url: string, to: Step): string {
  return `${STEP_PATH}?${new URLSearchParams({ collection, url, time, to }).toString()}`;
}

/** How complete an archived page is. */
export function checkPath(collection: string, timestamp: string, url: string): string {
  return `/check?${new URLSearchParams({ collection, timestamp, url }).toString()}`;
}

/** @param crawl - name of the crawl whose pages are wanted; absent: of all */
export function checksPath(show: "all" | "unreviewed" | "bad", crawl?: string): string {
  return `/checks?${new URLSearchParams({ show, ...(crawl === undefined ? {} : { crawl }) }).toString()}`;
}

export function collectionPath(collection: string): string {
  return `/${collection}/`;
}

export const FILES_PATH = "/_files";

export function filesPath(collection: string): string {
  return `${FILES_PATH}?collection=${collection}`;
}

export const COLLECTION_IMAGE_PATH = "/collection/image";

/** @param hash - makes browsers load a replaced image again */
export function collectionImagePath(collection: string, hash: string): string {
  return `${COLLECTION_IMAGE_PATH}?name=${collection}&version=${hash.slice(0, 16)}`;
}

/** A link to a collection, or to the home page for all archives. */
export function viewLink(collection: string, language: Language = "en"): Html {
  return collection === ALL_ARCHIVES || collection === PEER_ARCHIVES
    ? html`<a href="/">${LAYOUT_TEXTS[language].allArchives}</a>`
    : html`<a href="${collectionPath(collection)}">${shownName(collection)}</a>`;
}

export interface SearchLink {
  readonly q: string;
  readonly collection?: readonly string[] | undefined;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly sort?: "relevance" | "newest" | "oldest" | undefined;
  readonly scope?: "federation" | "local" | undefined;
  readonly collapse?: "similar" | "none" | undefined;
  readonly offset?: number | undefined;
  readonly snapshot?: string | undefined;
}

/** Parameters with default values are omitted. */
export function searchPath(link: SearchLink): string {
  const params = new URLSearchParams({ q: link.q });
  for (const collection of link.collection ?? []) params.append("collection", collection);
  for (const name of ["from", "to", "sort", "scope", "collapse", "snapshot"] as const) {
    const value = link[name];
    if (value !== undefined && !["relevance", "federation", "similar"].includes(value)) params.set(name, value);
  }
  if (link.offset !== undefined && link.offset > 0) params.set("offset", String(link.offset));
  return `/search?${params.toString()}`;
}

export function peerPath(nodeId: string): string {
  return `/peer?id=${nodeId}`;
}

export function policyPath(name: string): string {
  return `/policy?${new URLSearchParams({ name }).toString()}`;
}

export function mirrorPath(name: string): string {
  return `/mirror?${new URLSearchParams({ name }).toString()}`;
}

export function copiesPath(collection: string): string {
  return `/copies?collection=${collection}`;
}

/** `draft` takes `seeds`, or the gaps of a coverage check, and shows them in the form for a new campaign. */
export const CAMPAIGN_PATHS = { list: "/campaigns", create: "/campaigns/new", draft: "/campaigns/draft" } as const;

export function campaignPath(name: string, more: Readonly<Record<string, string>> = {}): string {
  return `/campaign?${new URLSearchParams({ name, ...more }).toString()}`;
}
