/** The page of a site: what it is, how its front page changed, and its main pages. Pure. */
import type { ListedSite, SiteDetails } from "../../../archive/services/site-list.ts";
import { addressOfSite } from "../../../contract/collections/site-address.ts";
import { plainHost } from "../../../contract/settings/sites.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { calendarPath, collectionPath, latestPath, pagePath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { thumbnail } from "../thumbnails/pages.ts";
import { notesPath, packagePath, SITE_PATH, sitePath, sitesPath } from "./paths.ts";
import {
  decodedPath,
  SITE_TEXTS,
  shownAddress,
  shownHost,
  sitePicture,
  siteRelationLines,
  siteTitle,
} from "./site-items.ts";
import { shortTitles } from "./title-items.ts";

export interface SitePlace {
  readonly collection: string;
}

export interface ShownSite extends SitePlace {
  readonly site: ListedSite & SiteDetails;
  readonly isWritable: boolean;
  readonly isDownloadable: boolean;
  /** The latest capture of its front page is an error or a redirect. */
  readonly hasEnded?: boolean;
}

const CHART_YEARS = 40;

export function sitePage(page: ShownSite, language: Language): string {
  const t = SITE_TEXTS[language].site;
  const { date, day, number } = FORMATS[language];
  const { collection, site } = page;
  const { host, path = "", front, frontState } = site;
  // A search can be limited to a path, but not to the parameters of a page.
  const hasQuery = path.includes("?");
  const searchLabel = hasQuery ? t.searchHost(shownHost(host)) : t.searchLabel;
  // `front` is the latest full capture, and revisits may follow it.
  const isKept = frontState === "kept" || page.hasEnded === true;
  const latest = isKept ? pagePath(collection, front.timestamp, front.url) : latestPath(collection, front.url);
  const paragraphs = site.description.split(/\n{2,}/).filter((text) => text !== "");
  const figure = (label: string, value: Html | string) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  const main = html`${trail(page, language)}<div class="site-head"><div>
<h1 dir="auto">${siteTitle(site)}</h1>
<p class="site-host">${shownAddress(site)}${site.featured ? html` <span class="site-featured">${SITE_TEXTS[language].featured}</span>` : undefined}</p>
${siteRelationLines(collection, site, language)}${paragraphs.map((text) => html`<p class="site-paragraph" dir="auto">${text}</p>`)}
${catalogueFields(page, language)}${isKept || frontState ? html`<p class="notice">${t.mayDiffer}</p>` : undefined}
<dl class="site-facts">${figure(t.first, date(site.first))}${figure(t.last, date(site.last))}${figure(t.pages, number(site.pages))}${figure(t.captures, number(site.captures))}</dl>
<p class="actions"><a class="button" href="${latest}">${isKept ? t.openOf(day(front.timestamp)) : t.open}</a><a rel="bookmark" href="${sitePath(collection, addressOfSite(site))}">${t.permalink}</a>${page.isWritable ? html`<a href="${notesPath(collection, host + path)}">${t.edit}</a>` : undefined}</p>
<form class="search" action="${SITE_PATH}" role="search" aria-label="${searchLabel}"><label for="in-site">${searchLabel}</label>
<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="host" value="${hasQuery ? host : host + path}">
<input id="in-site" name="q" type="search" required maxlength="700"><button class="minor">${t.search}</button></form></div>
<a class="site-window" href="${latest}" tabindex="-1" aria-hidden="true">${sitePicture(collection, site)}</a></div>
${timeline(page, language)}
<div class="site-columns">${mainPages(page, language)}${yearChart(page, language)}</div>${page.isDownloadable ? download(page, language) : undefined}`;
  return pageOf({ language, title: siteTitle(site), main, query: "", collections: [collection] });
}

function catalogueFields({ collection, site }: ShownSite, language: Language): Html | undefined {
  const t = SITE_TEXTS[language].site;
  const subjects = site.subjects?.map((q) => html`<a href="${sitesPath(collection, { q, page: 1 })}">${q}</a>`);
  const code = /^[a-z]{2,3}$/.exec(site.language ?? "")?.[0];
  const fields = [
    [t.creator, site.creator],
    [t.subjects, subjects && joined(subjects)],
    [t.language, (code && FORMATS[language].language(code)) ?? site.language],
    [t.rights, site.rights],
  ] as const;
  const rows = fields.flatMap(([label, value]) => (value ? html`<dt>${label}</dt><dd dir="auto">${value}</dd>` : []));
  return rows.length === 0 ? undefined : html`<dl class="site-catalogue">${rows}</dl>`;
}

/** The same for a site that is hidden and for one that was never captured. */
export function unknownSitePage(place: SitePlace, isUpdating: boolean, language: Language): string {
  const t = SITE_TEXTS[language];
  const main = html`${trail(place, language)}<h1>${t.site.unknown}</h1>
<p>${t.site.notListed} ${isUpdating ? t.updating : undefined}</p>
<p><a href="${collectionPath(place.collection)}">${t.showAll}</a></p>`;
  return pageOf({ language, title: t.site.unknown, main, query: "", collections: [place.collection] });
}

export function trail({ collection }: SitePlace, language: Language): Html {
  return html`<nav class="site-trail" aria-label="${SITE_TEXTS[language].site.path}"><a href="${collectionPath(collection)}">← ${shownName(collection)}</a></nav>`;
}

function timeline({ collection, site }: ShownSite, language: Language): Html {
  const t = SITE_TEXTS[language].site;
  const { date, dateTime } = FORMATS[language];
  const days = new Set(site.versions.map(({ timestamp }) => timestamp.slice(0, 8)));
  const when = days.size < site.versions.length ? dateTime : date;
  const items = site.versions.map(
    ({ url, timestamp }) =>
      html`<li><a href="${pagePath(collection, timestamp, url)}">${thumbnail({ collection, url, timestamp })}${when(timestamp)}</a></li>`,
  );
  return html`<section aria-labelledby="timeline"><div class="site-section"><h2 id="timeline">${t.timeline}</h2><a href="${calendarPath(collection, site.front.url)}">${t.calendar}</a></div>
<ol class="site-timeline">${items}</ol></section>`;
}

function mainPages({ collection, site }: ShownSite, language: Language): Html {
  const t = SITE_TEXTS[language];
  const titles = shortTitles(site.mainPages.map(({ title }) => title));
  const items = site.mainPages.map(({ url, timestamp, captures }, at) => {
    const path = decodedPath(url.replace(/^[a-z]+:\/\/[^/?]*\/?/i, "/"));
    return html`<li><div><a href="${pagePath(collection, timestamp, url)}" dir="auto">${titles[at] || path}</a><span class="site-host">${path}</span></div>
<span class="facts">${t.captures(captures)} · <a href="${calendarPath(collection, url)}">${t.site.calendar}</a></span></li>`;
  });
  const all = calendarPath(
    collection,
    `${URL.parse(site.front.url)?.origin ?? plainHost(site.host)}${site.path ?? "/"}*`,
  );
  return html`<section aria-labelledby="main-pages"><div class="site-section"><h2 id="main-pages">${t.site.mainPages}</h2><a href="${all}">${t.site.addresses}</a></div>
<ul class="site-pages">${items}</ul></section>`;
}

function yearChart({ site }: ShownSite, language: Language): Html {
  const years = site.years.slice(-CHART_YEARS);
  const most = Math.max(...years.map(({ captures }) => captures));
  const rows = years.map(
    ({ year, captures }) =>
      html`<div><dt>${year}</dt><dd><svg height="10" aria-hidden="true"><rect class="bar" rx="2" height="10" width="${Math.max(1, Math.round((100 * captures) / most))}%"/></svg>${FORMATS[language].number(captures)}</dd></div>`,
  );
  const t = SITE_TEXTS[language].site;
  const limit = years.length < site.years.length ? html`<p class="hint">${t.latestYears(years.length)}</p>` : undefined;
  return html`<section aria-labelledby="years"><div class="site-section"><h2 id="years">${t.years}</h2></div><dl class="site-years">${rows}</dl>${limit}</section>`;
}

function download({ collection, site }: ShownSite, language: Language): Html {
  const t = SITE_TEXTS[language].site;
  const dayOf = (timestamp: string) => timestamp.replace(/(....)(..)(..).*/, "$1-$2-$3");
  const day = (name: string, label: string) =>
    html`<label>${label}<input type="date" name="${name}" min="${dayOf(site.first)}" max="${dayOf(site.last)}"></label>`;
  return html`<section aria-labelledby="download"><div class="site-section"><h2 id="download">${t.download}</h2></div>
<p class="hint">${t.downloadHint}</p>
<form class="site-download" action="${packagePath(collection)}"><input type="hidden" name="site" value="${addressOfSite(site)}">
${day("from", t.downloadFrom)}${day("to", t.downloadTo)}<button class="minor">${t.downloadFile}</button></form></section>`;
}
