/**
 * A card is what the list says about a site. It names the captures from which it was made, so it can be checked against
 * restrictions and withdrawals without counting the site again. Pure.
 */
import { surt } from "../../archive/captures/surt.ts";
import type { ListedSite, SiteDetails, SitePage } from "../../archive/services/site-list.ts";
import type { SiteNote } from "../../contract/settings/sites.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { FrontPage } from "./front-page.ts";
import { type CaptureMark, type CountedPage, DIGEST_CHARS, type KeptCapture } from "./page-tally.ts";

export interface SiteCard extends Pick<ListedSite, "host" | "path" | "frontState" | "pages" | "captures"> {
  readonly years: SiteDetails["years"];
  readonly first: CaptureMark;
  readonly last: CaptureMark;
  /** The capture from which the title and the picture are taken. */
  readonly front: KeptCapture;
  readonly frontPage: FrontPage;
  /** Of the front page, so they have its key. */
  readonly versions: readonly Pick<KeptCapture, "url" | "time" | "file">[];
  readonly mainPages: readonly CountedPage[];
  /** The target of each page on the way from the root to the home page, by its `contentKeyOf`. */
  readonly refreshes: readonly (readonly [string, string])[];
  /** The host is in the collection only because a site redirects to it, as to a hosting company. */
  readonly isDetour?: true;
}

/** What formats 1 to 5 of `sites.db` stored in place of a card. */
interface Summary extends Pick<SiteCard, "frontPage" | "isDetour"> {
  readonly listed: Omit<ListedSite, "title" | "description" | "featured">;
  readonly details: Omit<SiteDetails, "mainPages">;
  readonly mainPages: readonly (SitePage & { readonly id: number; readonly captures: number })[];
}

export function cardIn(json: string): SiteCard {
  const stored = JSON.parse(json) as SiteCard | Summary;
  if (!("listed" in stored)) return stored;
  const { listed, details, mainPages, frontPage, isDetour } = stored;
  const captureOf = ({ url, timestamp }: SitePage, id = 0): KeptCapture => {
    return { urlkey: surt(url), url, time: Number(timestamp), file: 0, id, digest: "-", kind: "html" };
  };
  const digest = (JSON.parse(frontPage.basis || "[]") as unknown[]).filter((one) => typeof one === "string")[
    frontPage.at
  ];
  const front = { ...captureOf(listed.front), digest: digest?.slice(-DIGEST_CHARS) ?? "-" };
  return {
    ...listed,
    years: details.years,
    first: { ...front, time: Number(listed.first) },
    last: { ...front, time: Number(listed.last) },
    front,
    frontPage,
    versions: details.versions.map((page) => captureOf(page)),
    mainPages: mainPages.map((page) => ({ latest: captureOf(page, page.id), captures: page.captures })),
    refreshes: [],
    ...(isDetour && { isDetour }),
  };
}

export const sitePageOf = ({ url, time }: Pick<KeptCapture, "url" | "time">): SitePage => ({
  url,
  timestamp: timestampText(time),
});

export function listedSite(card: SiteCard, note: SiteNote = {}): ListedSite {
  const { host, path, frontState, pages, captures } = card;
  const { title = "", description = "", featured = false, creator, subjects = [], language, rights } = note;
  return {
    host,
    ...(path && { path }),
    ...(frontState && { frontState }),
    front: sitePageOf(card.front),
    first: timestampText(card.first.time),
    last: timestampText(card.last.time),
    pages,
    captures,
    title: title === "" && frontState !== "doubtful" ? card.frontPage.title : title,
    description,
    featured,
    ...(creator && { creator }),
    ...(subjects.length > 0 && { subjects }),
    ...(language && { language }),
    ...(rights && { rights }),
  };
}
