/** Links to the earlier and later addresses of a site, for its card and its page. Pure. */
import type { RelatedSite, SiteRelations } from "../../../archive/services/site-list.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { sitePath } from "./paths.ts";

const TEXTS = catalog("siteList");

/** @param shown - writes an address for people */
export function relationLines(
  collection: string,
  { continuesAt, continues }: SiteRelations,
  shown: (address: string) => string,
  language: Language,
): Html {
  const t = TEXTS[language].site;
  const link = (site: RelatedSite) => {
    const years = [...new Set([site.first.slice(0, 4), site.last.slice(0, 4)])].join("–");
    const place = site.collection === collection ? undefined : html`${shownName(site.collection)}, `;
    return html`<a href="${sitePath(site.collection, site.address)}">${shown(site.address)}</a> (${place}${years})`;
  };
  const line = (label: string, sites: readonly RelatedSite[]) =>
    html`<p class="site-relation">${label} ${joined(sites.map(link))}</p>`;
  return html`${continuesAt && line(t.continuesAt, [continuesAt])}${continues && line(t.earlierAt, continues)}`;
}
