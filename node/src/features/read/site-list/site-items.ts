/** The sites on the page of a collection: filters, cards, and links to further pages. Pure. */

import { domainToUnicode } from "node:url";
import type { ListedSite, SiteListing } from "../../../archive/services/site-list.ts";
import { addressOfSite, parseSite, type Site } from "../../../contract/collections/site-address.ts";
import { plainHost } from "../../../contract/settings/sites.ts";
import { SITE_ORDERS } from "../../../model/sites/site-orders.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { collectionPath, searchPath } from "../../../web/ui/paths.ts";
import { thumbnail } from "../thumbnails/pages.ts";
import { type SitesLink, sitePath, sitesPath } from "./paths.ts";
import { relationLines } from "./relation-items.ts";

export const SITE_TEXTS = catalog("siteList");
export const SITES_PER_PAGE = 24;
/** Captures can have any date. */
const MAX_YEARS = 100;

export interface ShownSites {
  readonly collection: string;
  readonly link: SitesLink;
  /** Absent if it could not be read. */
  readonly listing: SiteListing | undefined;
}

export const shownHost = (host: string): string => plainHost((host.includes("xn--") && domainToUnicode(host)) || host);

export function decodedPath(path: string): string {
  try {
    return decodeURI(path);
  } catch {
    return path;
  }
}

export const shownAddress = ({ host, path = "" }: Site): string => shownHost(host) + decodedPath(path);

export const siteRelationLines = (collection: string, site: ListedSite, language: Language): Html =>
  relationLines(collection, site, (address) => shownAddress(parseSite(address).site ?? { host: address }), language);

export const siteTitle = (site: ListedSite): string => (site.title === "" ? shownAddress(site) : site.title);

/** A capture that may show other content is not the picture of a site. */
export function sitePicture(collection: string, { front, frontState }: ListedSite): Html {
  return thumbnail(frontState === "doubtful" ? { url: front.url } : { collection, ...front });
}

export function siteCards({ collection, link, listing }: ShownSites, language: Language): Html {
  const t = SITE_TEXTS[language];
  const content =
    listing === undefined
      ? html`<p class="notice">${t.unavailable}</p>`
      : html`${filters(collection, link, listing, language)}
${listing.isUpdating ? html`<p class="sites-updating" role="status">${t.updating}</p>` : undefined}
${results(collection, link, listing, language)}`;
  return html`<section id="sites" aria-labelledby="sites-heading"><h2 id="sites-heading" class="unseen">${t.sites}</h2>${content}</section>`;
}

function filters(collection: string, link: SitesLink, { period }: SiteListing, language: Language): Html | undefined {
  if (period === undefined) return undefined;
  const t = SITE_TEXTS[language];
  const option = (value: string | number, text: string | number, chosen: unknown) =>
    html`<option value="${value}"${value === chosen ? html` selected` : undefined}>${text}</option>`;
  const years = Array.from({ length: Math.min(MAX_YEARS, period.to - period.from + 1) }, (_none, at) => period.to - at);
  return html`<form class="site-filters" action="${collectionPath(collection)}#sites" aria-label="${t.filter.label}">
<p><label for="site-words">${t.filter.words}</label><input id="site-words" name="q" type="search" value="${link.q}" maxlength="200" autocapitalize="none" spellcheck="false"></p>
<p><label for="site-year">${t.filter.year}</label><select id="site-year" name="year"><option value="">${t.filter.anyYear}</option>${years.map((year) => option(year, year, link.year))}</select></p>
<p><label for="site-order">${t.sort}</label><select id="site-order" name="sort">${SITE_ORDERS.map((order) => option(order, t.orders[order], link.sort))}</select></p>
<button class="minor">${t.apply}</button></form>`;
}

function results(collection: string, link: SitesLink, listing: SiteListing, language: Language): Html | undefined {
  const t = SITE_TEXTS[language];
  const { sites, total, period, isUpdating } = listing;
  if (period === undefined) return isUpdating ? undefined : html`<p class="sites-empty">${t.none}</p>`;
  const { q = "", year, page } = link;
  const all = html`<a href="${sitesPath(collection, { sort: link.sort, page: 1 })}">${t.showAll}</a>`;
  const inText =
    q === "" ? undefined : html`<a href="${searchPath({ q, collection: [collection] })}">${t.searchText(q)}</a>`;
  if (sites.length === 0) return html`<p class="sites-empty"><span>${t.noMatch}</span> ${inText} ${all}</p>`;
  const before = (page - 1) * SITES_PER_PAGE;
  const count = total > sites.length ? t.range(before + 1, before + sites.length, total) : t.total(total);
  return html`<p class="facts actions"><span>${count}</span>${q === "" && year === undefined ? undefined : all}${inText}</p>
<ul class="site-cards">${sites.map((site) => card(collection, site, language))}</ul>
${pageLinks(page, Math.ceil(total / SITES_PER_PAGE), (to) => sitesPath(collection, { ...link, page: to }), language)}`;
}

function card(collection: string, site: ListedSite, language: Language): Html {
  const t = SITE_TEXTS[language];
  const { description, featured, first, last, captures } = site;
  const [from, to] = [first.slice(0, 4), last.slice(0, 4)];
  const month = `${FORMATS[language].month(Number(first.slice(4, 6)))} ${from}`;
  const period = from === to ? (first.slice(0, 6) === last.slice(0, 6) ? month : from) : `${from}–${to}`;
  return html`<li>${sitePicture(collection, site)}<div>
<h3><a href="${sitePath(collection, addressOfSite(site))}" dir="auto">${siteTitle(site)}</a></h3>
${featured ? html`<span class="site-featured">${t.featured}</span>` : undefined}
${site.title === "" ? undefined : html`<p class="site-host">${shownAddress(site)}</p>`}
${description === "" ? undefined : html`<p class="site-description" dir="auto">${description}</p>`}
${siteRelationLines(collection, site, language)}<p class="site-figures"><span>${period}</span> <span>${t.pageCaptures(captures)}</span></p></div></li>`;
}

export function pageLinks(
  page: number,
  pages: number,
  pathOf: (page: number) => string,
  language: Language,
): Html | undefined {
  if (pages <= 1) return undefined;
  const t = SITE_TEXTS[language].paging;
  const near = [...new Set([1, page - 1, page, page + 1, pages])].filter((one) => one >= 1 && one <= pages);
  const numbers = near.map((one, at) => {
    const gap = one - (near[at - 1] ?? 0) > 1 ? html`<span aria-hidden="true">…</span>` : undefined;
    const current = one === page ? html` aria-current="page"` : undefined;
    return html`${gap}<a href="${pathOf(one)}" aria-label="${t.page(one)}"${current}>${one}</a>`;
  });
  return html`<nav class="site-paging" aria-label="${t.label}">
${page > 1 ? html`<a rel="prev" href="${pathOf(page - 1)}">← ${t.previous}</a>` : undefined}${numbers}
${page < pages ? html`<a rel="next" href="${pathOf(page + 1)}">${t.next} →</a>` : undefined}</nav>`;
}
