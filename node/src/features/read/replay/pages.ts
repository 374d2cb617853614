/** The replay page: a toolbar that describes the capture, above a frame that shows it. Pure. */

import { isCompanionName } from "../../../contract/collections/companion-name.ts";
import { archivedPath, replayPath } from "../../../contract/collections/replay-path.ts";
import { type SiteSpace, siteAddress } from "../../../model/replay/site-host.ts";
import type { Neighbours } from "../../../web/responses/neighbour-captures.ts";
import { pageScript } from "../../../web/ui/assets.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { type Catalog, type Language, tagOf } from "../../../web/ui/language.ts";
import { ARCHIVE_NAME, BRAND, documentOf, FRAGMENT_SCRIPT } from "../../../web/ui/layout.ts";
import { isIncomplete, missingText, type WithMissing } from "../../../web/ui/missing-archives.ts";
import {
  aboutPath,
  COMPARE_PATH,
  calendarPath,
  citePath,
  collectionPath,
  pagePath,
  stepPath,
} from "../../../web/ui/paths.ts";
import { watchPath } from "../watches/paths.ts";

export const REPLAY_TEXTS = catalog("replay");
const TOOLBAR_TEXTS = catalog("toolbar");
const BAR_SCRIPT = pageScript(new URL("./replay-bar.js", import.meta.url));
/** Runs before the toolbar's script, and redirects to the page's own host if that is on this machine. */
const SITE_SCRIPT = pageScript(new URL("./replay-site.js", import.meta.url));
const PRINT_SCRIPT = pageScript(new URL("./replay-print.js", import.meta.url));
const HOST_SCRIPT = pageScript(new URL("./replay-host.js", import.meta.url));

/** The host on which browsers see the page. */
export interface SiteHost {
  readonly label: string;
  /** The configured domain, for readers elsewhere. */
  readonly space: SiteSpace | undefined;
  /** Gives access there to a collection that is not public. */
  readonly code?: string;
}

export interface ReplayPage extends WithMissing {
  readonly collection: string;
  /** Replaces the collection name in the URLs of the framed content. */
  readonly place?: string | undefined;
  /** The page is not public, so its scripts may not open windows: their URLs could leak its content. */
  readonly isRestricted?: boolean;
  readonly url: string;
  /** The same with the query, and the case of the path, that the reader asked for. */
  readonly address: string;
  readonly timestamp: string;
  /** The time of the capture that this one stands in for. Absent: its own. */
  readonly askedAt?: string;
  /** Why it does so. */
  readonly notes?: Catalog<readonly string[]>;
  /** Name of the peer that has the capture; absent if this archive has it. */
  readonly holder?: string | undefined;
  /** Only the start of the body was captured. */
  readonly isTruncated?: boolean;
  /** It was captured with another query than that of `address`, or with its path in another case. */
  readonly isOtherUrl?: boolean;
  /** Browsers show such a file in a window, though not in the frame. */
  readonly isPdf?: boolean;
  /** Time of the last working capture, if this one is an error. */
  readonly workedAt?: string | undefined;
  /** Absent: the page is shown here only. */
  readonly site: SiteHost | undefined;
  /** Shows the page in the frame. Only for public pages. */
  readonly replayHost?: SiteSpace | undefined;
  /** For `replay-bar.js`, after the reader has followed a link in the frame. */
  readonly isToolbarOnly?: boolean;
  /** The reader has used the switch, which the hosts of archived sites cannot see. */
  readonly isLanguageSelected?: boolean;
  /** Absent: they are not known. */
  readonly neighbours: Neighbours | undefined;
}

/** A page with rewritten addresses. */
export interface Frame {
  /** A collection, or what stands for it in URLs. */
  readonly place: string;
  readonly timestamp: string;
  readonly address: string;
  readonly isRestricted: boolean;
}

/** Archived scripts are untrusted, so they run without `allow-same-origin`. */
const SANDBOX = "allow-scripts allow-forms allow-modals allow-downloads";
/** The replay host has an origin of its own. Its pages still may not navigate the archive's page. */
const HOST_SANDBOX = `${SANDBOX} allow-same-origin allow-pointer-lock allow-popups allow-popups-to-escape-sandbox`;

export function replayPage(page: ReplayPage, language: Language): string {
  const t = REPLAY_TEXTS[language];
  const { collection, place = collection, isRestricted = false, url, address, timestamp, site } = page;
  const title = t.title(url, FORMATS[language].day(timestamp));
  if (page.isToolbarOnly)
    return html`<!doctype html><title>${title} – ${ARCHIVE_NAME}</title>${bar(page, language)}`.text;
  const rewritten = rewrittenFrame(
    { place, timestamp: page.askedAt ?? timestamp, address, isRestricted },
    "archived",
    t.frame,
  );
  const body = html`${site && siteScript(address, site, page.isLanguageSelected ? tagOf(language) : undefined)}
${bar(page, language)}
${hostFrame(page, rewritten, language) ?? rewritten}
<script data-root="/"${isRestricted ? undefined : html` data-place="${place}"`}>${BAR_SCRIPT}</script><script>${PRINT_SCRIPT}</script>${FRAGMENT_SCRIPT}`;
  return documentOf(title, body, "framing", language);
}

export function rewrittenFrame({ place, timestamp, address, isRestricted }: Frame, id: string, title: string): Html {
  const sandbox = isRestricted ? SANDBOX : `${SANDBOX} allow-popups`;
  return html`<iframe id="${id}" title="${title}" sandbox="${sandbox}" allow="autoplay; fullscreen" src="${archivedPath(place, `${timestamp}mp_`, address)}"></iframe>`;
}

/** @param rewritten - the frame for browsers that cannot use the replay host */
function hostFrame(page: ReplayPage, rewritten: Html, language: Language): Html | undefined {
  const { replayHost, collection, askedAt: timestamp = page.timestamp } = page;
  const url = URL.parse(page.address);
  if (replayHost === undefined || url === null || !/^https?:$/.test(url.protocol)) return undefined;
  const shown = new URL(siteAddress(replayHost, { collection, timestamp }, url));
  const choice = new URLSearchParams({ is: tagOf(language), page: shown.pathname + shown.search });
  const source = page.isLanguageSelected ? `${shown.origin}/.archivestream/language?${choice.toString()}` : shown.href;
  return html`<noscript id="rewritten">${rewritten}</noscript>
<iframe id="archived" class="on-host" title="${REPLAY_TEXTS[language].frame}" sandbox="${HOST_SANDBOX}" allow="autoplay; clipboard-write; fullscreen" src="${source}"></iframe>
<script data-archive="${replayHost.archive}">${HOST_SCRIPT}</script>`;
}

function siteScript(url: string, { label, space, code }: SiteHost, tag: string | undefined): Html {
  const elsewhere = space && html` data-archive="${space.archive}" data-domain="${space.domain}"`;
  return html`<script data-site="${label}" data-url="${url}"${elsewhere}${code && html` data-code="${code}"`}${tag && html` data-language="${tag}"`}>${SITE_SCRIPT}</script>`;
}

function bar(page: ReplayPage, language: Language): Html {
  const { collection, url, timestamp, holder } = page;
  const t = REPLAY_TEXTS[language];
  const query = String(new URLSearchParams({ collection, url }));
  return html`<header id="bar" data-collection="${collection}"${isIncomplete(page) ? html` data-incomplete` : undefined}>${BRAND}
<form action="${collectionPath(collection)}"><label class="unseen" for="address">${t.address}</label>
<input id="address" name="url" type="text" inputmode="url" value="${url}" required maxlength="8192" autocapitalize="none" spellcheck="false">
<input type="hidden" name="at" value="${timestamp}"><button>${t.go}</button></form>
${steps(page, language)}
<button class="more" popovertarget="tools" aria-label="${t.more}" title="${t.more}">⋯</button>
<div id="tools" popover><a href="${COMPARE_PATH}?${query}&after=${timestamp}" rel="nofollow">${t.compare}</a>
<a href="${citePath(collection, timestamp, url)}" rel="nofollow">${t.cite}</a>
<a href="${aboutPath(collection, timestamp, url)}" rel="nofollow">${t.about}</a>
<a href="${watchPath({ url, collection: [collection] })}" rel="nofollow">${t.watch}</a>
<a class="raw" href="${replayPath(collection, timestamp, url)}" download title="${t.downloadHint}">${t.download}</a>
<button class="print" name="print">${t.print}</button>
<details class="limits"><summary>${t.limited}</summary><p>${t.limits}</p></details>
<details class="host-tools"><summary>${t.options}</summary><p><button name="tool" value="missing">${t.missing}</button>
<button name="tool" value="clock" class="to-present">${t.presentClock}</button>
<button name="tool" value="clock" class="to-capture">${t.captureClock}</button></p></details></div>
<span class="on-paper">${url}</span><small class="on-paper">${t.printHint}</small>
${holder === undefined ? undefined : html`<span class="facts">${t.heldBy} <bdi>${holder}</bdi></span>`}
${isCompanionName(collection) ? html`<span role="status">${TOOLBAR_TEXTS[language].trial}</span>` : undefined}
${page.isOtherUrl ? html`<span role="status">${otherUrlNote(page, language)}</span>` : undefined}
${page.workedAt && html`<span role="status"><a href="${pagePath(collection, page.workedAt, url)}">${TOOLBAR_TEXTS[language].lastWorking}</a></span>`}
${page.isPdf ? html`<a href="${replayPath(collection, timestamp, url)}" rel="nofollow"><b>${t.openPdf}</b></a>` : undefined}
${page.isTruncated ? html`<span role="status">${t.truncated}</span>` : undefined}
${page.notes?.[language].map((note) => html`<span role="status">${note}</span>`)}
${isIncomplete(page) ? html`<span role="status">${missingText(page, language)}</span>` : undefined}</header>`;
}

function otherUrlNote({ url, address }: ReplayPage, language: Language): string {
  if (url.split("?", 1)[0] !== address.split("?", 1)[0])
    return TOOLBAR_TEXTS[language].otherUrl.split("{url}").join(url);
  return REPLAY_TEXTS[language][url.includes("?") ? "otherQuery" : "withoutQuery"];
}

function steps({ collection, url, timestamp, neighbours }: ReplayPage, language: Language): Html {
  const t = REPLAY_TEXTS[language];
  const { day } = FORMATS[language];
  const step = (to: "previous" | "next", sign: string) => {
    if (neighbours === undefined) {
      return html`<a class="step" href="${stepPath(collection, timestamp, url, to)}" rel="nofollow" aria-label="${t[to]}" title="${t[to]}">${sign}</a>`;
    }
    const time = neighbours[to];
    return time === undefined
      ? html`<span class="step" aria-hidden="true">${sign}</span>`
      : html`<a class="step" href="${pagePath(collection, time, url)}" aria-label="${t[to]}, ${day(time)}" title="${day(time)}, ${clockOf(time)} UTC">${sign}</a>`;
  };
  const isLast = neighbours !== undefined && neighbours.next === undefined;
  return html`<nav aria-label="${t.captures}">${step("previous", "‹")}
<a class="date" href="${calendarPath(collection, url, timestamp.slice(0, 4))}" title="${t.allCaptures}"><small>${t.archived}</small> <span>${day(timestamp)}</span> <span class="clock">${clockOf(timestamp)} UTC</span></a>
${step("next", "›")}${isLast ? undefined : html`<a href="${stepPath(collection, timestamp, url, "change")}" rel="nofollow">${t.change}</a>`}</nav>`;
}
