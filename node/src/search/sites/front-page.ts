/** Decides whether a host is a site or only supplies parts of other sites, and finds its front page and title. */
import type { PageStart } from "./page-starts.ts";
import { type CountedPage, isRoot, type KeptCapture } from "./page-tally.ts";

export interface FrontPage {
  /** Position among the main pages. */
  readonly at: number;
  readonly title: string;
  readonly isSite: boolean;
  /** The captures that this was read from; empty if one of them could not be read. */
  readonly basis: string;
}

interface Candidates {
  /** The best first. */
  readonly mainPages: readonly CountedPage[];
  /** The number of all pages. */
  readonly pages: number;
  /** The first main page is the one to which the site's root leads. */
  readonly hasHome: boolean;
  readonly isPrefix: boolean;
}

const CANDIDATES = 3;
/** Scripts write the text of some sites. Frames of trackers have no text either, but there are few on one host. */
const PAGES_OF_APPLICATION = 10;

/** Equal for captures with the same content. */
export const contentKeyOf = ({ file, id, digest }: KeptCapture): string => (digest === "-" ? `${file} ${id}` : digest);

/** @param read - gives `undefined` for a capture that cannot be read */
export async function frontPageOf(
  { mainPages, pages, hasHome, isPrefix }: Candidates,
  known: FrontPage | undefined,
  read: (capture: KeptCapture) => Promise<PageStart | undefined>,
): Promise<FrontPage> {
  const candidates = mainPages.slice(0, CANDIDATES).map(({ latest }) => latest);
  const isLarge = pages >= PAGES_OF_APPLICATION;
  const basis = JSON.stringify([isLarge, hasHome, ...candidates.map(contentKeyOf)]);
  if (known?.basis === basis) return known;
  if (candidates[0]?.kind === "pdf") return { at: 0, title: "", isSite: true, basis };
  let lastResort: FrontPage | undefined;
  for (const [at, capture] of candidates.entries()) {
    const start = await read(capture);
    const isTitleEnough = isLarge || (hasHome && at === 0) || isRoot(capture.urlkey) || isPrefix;
    if (start === undefined) return { at, title: "", isSite: isTitleEnough, ...lastResort, basis: "" };
    if (!hasContent(start, isTitleEnough)) continue;
    const front = { at, title: start.title, isSite: true, basis };
    if (!isOnlyOnTheWay(start)) return front;
    lastResort ??= front;
  }
  return lastResort ?? { at: 0, title: "", isSite: false, basis };
}

const isOnlyOnTheWay = ({ isRedirect, isLogin = false }: PageStart): boolean => isRedirect || isLogin;

function hasContent({ hasText, title }: PageStart, isTitleEnough: boolean): boolean {
  return hasText || (isTitleEnough && title !== "");
}
