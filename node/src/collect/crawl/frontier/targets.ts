/** The URLs of a crawl, before and after they are fetched. */

import type { StepResult } from "../../browser/page-steps.ts";
import type { Referrer } from "../fetch/referrer.ts";
import type { ImportMap } from "../links/import-map.ts";
import type { PageMarks } from "../links/page-marks.ts";
import type { PlaylistVariables } from "../links/streams/hls.ts";
import type { Omission } from "../report/omissions.ts";
import type { Contents } from "../report/passages.ts";
import type { OpenFile } from "../warc/warc-writer.ts";
import type { Problem } from "./problem-facts.ts";

/** A URL is given up after this many attempts. */
export const MAX_ATTEMPTS = 3;
/** How often a URL that redirected is requested again because the site has since set other cookies. */
export const MAX_REPEATS = 3;

/** What the best link to a URL says about it. Lower ones are fetched first. The numbers are stored. */
export const HINTS = { ordinary: 0, ofMarkedPage: 1, nofollow: 2, download: 3 } as const;

/** How fetching a URL ended. `absent`: the URL was guessed and does not exist, or belongs to a trap. */
export type FetchResult = "fetched" | "excluded" | "failed" | "absent";

/** What the document that names a URL contributes to requesting and reading it. It is stored as JSON. */
export interface LinkSource extends Referrer {
  /** Base URL of the page. Workers and the output of XSLT are relative to it. */
  readonly base?: string | undefined;
  readonly importMap?: ImportMap | undefined;
  readonly variables?: PlaylistVariables | undefined;
  /** The document is the manifest of a stream. `fleeting`: it is live, or its address is signed. */
  readonly stream?: "fleeting" | "recorded" | undefined;
}

export interface Target {
  /** Has a fragment only if that is a route, which a browser opens. */
  readonly url: string;
  /** Link distance from a seed. */
  readonly depth: number;
  /** 0 for pages; higher for their resources and for resources of those. */
  readonly level: number;
  /** Redirects in a row that led to it. */
  readonly hops: number;
  /**
   * `sitemap`: guessed, not linked. `entry`: of a feed that is a seed; captured once, also by later runs.
   * `linked`: outside the scope, so its own links are not followed.
   * `unused`: an icon or a font that a browser did not need for its page. `iiif`: a IIIF document declares it.
   */
  readonly origin?: "sitemap" | "entry" | "linked" | "unused" | "iiif" | undefined;
  /** A sitemap that robots.txt or an index names, so it should exist. For a page: no trap may skip it. */
  readonly isListed?: boolean | undefined;
  /** Only while it is added to the queue, like `via`. */
  readonly hint?: (typeof HINTS)[keyof typeof HINTS] | undefined;
  /** Id of the page that led to it, if that one was junk. */
  readonly via?: number | undefined;
  /** In a crawl that is handed sites, the one whose seed led to it. Its host may belong to another one. */
  readonly site?: string | undefined;
  /** Id of the seed that led to it. */
  readonly seed?: number | undefined;
  /** It is opened in a browser, like the pages that it leads to, although the crawl's other pages are not. */
  readonly isInBrowser?: boolean | undefined;
  /** Absent for seeds and sitemaps. The links of one document share the object. */
  readonly source?: LinkSource | undefined;
}

export const seedTarget = (url: string): Target => ({ url, depth: 0, level: 0, hops: 0 });

/** For the safety rule. A person has chosen a seed, but not where it redirects. */
export function causeOf({ depth, level, hops, origin }: Target): "person" | "page" | "link" {
  if (level > 0) return "page";
  return depth === 0 && hops === 0 && origin === undefined ? "person" : "link";
}

export interface QueuedTarget extends Target {
  readonly id: number;
  /** Number of consecutive duplicate pages, each linked from the previous one, that led to it. */
  readonly chain: number;
  /** How often it was requested again because of other cookies. */
  readonly repeats: number;
  readonly attempts: number;
}

/** The last payload of a URL. */
export interface KnownPayload {
  readonly digest: string;
  readonly date: string;
}

/** The capture with a payload that was stored, perhaps of another URL. */
export interface Original {
  /** As returned by `payloadKey`. */
  readonly digest: string;
  readonly url: string;
  readonly date: string;
  /** Name of the file that has it, if this crawl wrote it. */
  readonly file?: string | undefined;
}

/** What a browser loaded for a page. */
export interface Loaded {
  readonly url: string;
  readonly status?: number;
  readonly payload: KnownPayload;
  /** It references nothing else, so it need not be fetched again separately. */
  readonly isComplete: boolean;
}

/** A response that redirects to another URL, or to the same URL with other cookies. */
export interface Redirected {
  /** `undefined`: it is not followed. */
  readonly target: Target | undefined;
  /** The cookies that were sent with the request. */
  readonly sentCookies: string;
  /** The cookies that a request to the target would send now. */
  readonly nextCookies: string;
}

export interface Settled {
  readonly target: QueuedTarget;
  readonly result: FetchResult;
  /** HTTP status; absent without a response. */
  readonly status?: number;
  readonly bytes: number;
  readonly links: readonly Target[];
  readonly redirect: Redirected | undefined;
  readonly payload: KnownPayload | undefined;
  readonly loaded: readonly Loaded[];
  /** Where its payload and those of `loaded` are stored. */
  readonly originals?: readonly Original[];
  /** Contains all records of the settled URL. */
  readonly file: OpenFile | undefined;
  /** Name of the file that got its response, which may have been finished since. */
  readonly recordedIn?: string | undefined;
  readonly omissions?: readonly Omission[];
  /** Absent if no browser has opened it. */
  readonly steps?: readonly StepResult[] | undefined;
  /** Links beyond the maximum depth. */
  readonly tooDeep?: readonly string[];
  /** What the redirect of a seed adds to the scope. */
  readonly seeds?: readonly string[];
  readonly problem: Problem | undefined;
  /** Equal for pages that differ only in numbers and dates; `undefined` if it is not a page with text. */
  readonly fingerprint: string | undefined;
  /** Equal for identical responses at different URLs. Absent for errors, redirects, and resources other than HTML. */
  readonly identity?: string | undefined;
  /** Absent for resources and sitemaps. */
  readonly marks?: PageMarks | undefined;
  readonly contents?: Contents | undefined;
  /** A link whose path segments repeat endlessly. */
  readonly repeatingLink: string | undefined;
}

/** A seed, or the address to which it redirects. */
export const isStartPage = ({ depth, level, origin }: Target): boolean =>
  depth === 0 && level === 0 && origin === undefined;
