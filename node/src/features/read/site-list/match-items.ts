/** Renders the box above the results of a search that lists the sites whose descriptions match the query. Pure. */
import type { MatchingSite } from "../../../archive/services/site-list.ts";
import { addressOfSite } from "../../../contract/collections/site-address.ts";
import { MAX_MATCHING_SITES } from "../../../model/search/search-results.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { sitePath } from "./paths.ts";
import { SITE_TEXTS, shownAddress, sitePicture, siteTitle } from "./site-items.ts";

/**
 * How many matching sites are shown at first. The others are in a collapsed section, so that the search hits below stay in
 * view.
 */
const UNFOLDED = 3;

export function siteMatches(sites: readonly MatchingSite[], language: Language): Html {
  const t = SITE_TEXTS[language].matches;
  const list = (some: readonly MatchingSite[]) => html`<ul class="site-matches">${some.map(item)}</ul>`;
  const further = sites.slice(UNFOLDED);
  const limit = sites.length < MAX_MATCHING_SITES ? undefined : html`<p class="facts">${t.limit(sites.length)}</p>`;
  return html`<section class="box" aria-labelledby="matching-sites"><h2 id="matching-sites">${t.heading}</h2>
${list(sites.slice(0, UNFOLDED))}
${further.length === 0 ? undefined : html`<details><summary>${t.more(further.length)}</summary>${list(further)}${limit}</details>`}</section>`;
}

export function missingSitesNotice(language: Language): Html {
  return html`<p class="notice">${SITE_TEXTS[language].matches.incomplete}</p>`;
}

function item(site: MatchingSite): Html {
  const { collection, description } = site;
  return html`<li>${sitePicture(collection, site)}<div>
<a href="${sitePath(collection, addressOfSite(site))}" dir="auto">${siteTitle(site)}</a>
<p class="facts">${shownAddress(site)} · ${shownName(collection)}</p>
${description === "" ? undefined : html`<p class="site-description" dir="auto">${description}</p>`}</div></li>`;
}
