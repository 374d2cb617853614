/** The controls of the results page: order, facets and active filters. All are links. Pure. */

import type { Facet, FederatedResponse, FoundCollection } from "../../../archive/services/search-services.ts";
import { plainHost } from "../../../contract/collections/site-address.ts";
import { MIN_MATCHES, SORT_ORDERS } from "../../../model/search/search-results.ts";
import type { Narrow } from "../../../search/syntax/narrowed-query.ts";
import type { UnderstoodQuery } from "../../../search/syntax/understood-query.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { type SearchLink, searchPath } from "../../../web/ui/paths.ts";
import { typeName } from "./type-items.ts";

export const TEXTS = catalog("search");

/** A changed search starts on its first page. */
export function firstPagePath(link: SearchLink): string {
  return searchPath({ ...link, offset: 0, snapshot: undefined });
}

export function sortLinks(link: SearchLink, language: Language): Html {
  const t = TEXTS[language];
  const items = SORT_ORDERS.map((sort) => {
    const current = sort === (link.sort ?? "relevance") ? html` aria-current="true"` : undefined;
    return html`<a href="${firstPagePath({ ...link, sort })}" rel="nofollow"${current}>${t.orders[sort]}</a>`;
  });
  return html`<nav class="sort-order" aria-label="${t.order}">${items}</nav>`;
}

export interface Names {
  /** Of a collection of this archive. */
  readonly nameOf: (stored: string) => string;
  readonly peerName: (nodeId: string) => string;
}

/** A title from a peer is always shown with the owner, so that it cannot pass for a collection of this archive. */
export function foundName({ local, title, owner }: FoundCollection, { nameOf, peerName }: Names): string {
  return local === undefined ? `${title} (${peerName(owner)})` : nameOf(local);
}

/** Names the values of the parameter `collection`. */
export function filterNames({ collections = [] }: FederatedResponse, names: Names): (value: string) => string {
  return (value) => {
    const same = collections.filter((one) => one.value === value);
    const found = same.find(({ local }) => local !== undefined) ?? same[0];
    return found === undefined ? names.nameOf(value) : foundName(found, names);
  };
}

/** Each with a link that removes it. */
export function activeFilters(
  link: SearchLink,
  filters: UnderstoodQuery["filters"],
  nameOf: (value: string) => string,
  language: Language,
): Html | undefined {
  const t = TEXTS[language];
  const inText = filters.map(({ label, rest }) => ({
    label: typeName(/^type:(.+)/.exec(label)?.[1] ?? "", language) ?? label,
    to: { ...link, q: rest },
  }));
  const collections = (link.collection ?? []).map((name) => ({
    label: t.inCollection(nameOf(name)),
    to: { ...link, collection: link.collection?.filter((other) => other !== name) },
  }));
  const bounds = (["from", "to"] as const).flatMap((name) => {
    const date = link[name];
    return date === undefined || date === "" ? [] : { label: t.bounds[name](date), to: { ...link, [name]: undefined } };
  });
  const all = [...inText, ...collections, ...bounds];
  if (all.length === 0) return undefined;
  const items = all.map(
    ({ label, to }) =>
      html`<li><a href="${firstPagePath(to)}" aria-label="${t.removeFilter(label)}">${label} <span aria-hidden="true">×</span></a></li>`,
  );
  return html`<ul class="chosen" aria-label="${t.activeFilters}">${items}</ul>`;
}

const FIELDS = { host: "host", type: "type", language: "lang" } as const;
const VALUE_NAMES = { host: (host: string) => host, type: typeName, language: languageName };

/**
 * The filter that finds the pages of a host without those of its subdomains. With `www.`, it finds both spellings and nothing
 * else. An address of numbers has no subdomains.
 */
function onlyHost(host: string, { facets, cutFacets }: FederatedResponse): string {
  const mayHaveSubdomains = cutFacets?.includes("host") || facets.host.some(({ value }) => value.endsWith(`.${host}`));
  return mayHaveSubdomains && plainHost(host) === host && !/[\d\]]$/.test(host) ? `www.${host}` : host;
}

type Level = FederatedResponse["level"];

/** Counted pages may lack one word. If they are few, the narrower search adds those that lack more. */
export const mayShowMore = ({ count }: Facet, level: Level): boolean => level === 1 && count < MIN_MATCHES;

export function facetLinks(
  link: SearchLink,
  narrow: Narrow,
  response: FederatedResponse,
  names: Names,
  language: Language,
): Html | undefined {
  const t = TEXTS[language];
  const { facets, cutFacets = [], collections: found, level } = response;
  const hasAllWords = level === undefined;
  const inText = (["host", "type", "language"] as const).map((kind) => {
    const usable = facets[kind].filter(({ value }) => !/[\s"()]/.test(value));
    return facet(kind, { values: usable, isCut: cutFacets.includes(kind), level }, language, ({ value }) => {
      const filter = { field: FIELDS[kind], value: kind === "host" ? onlyHost(value, response) : value };
      return {
        label: VALUE_NAMES[kind](value, language) ?? value,
        to: { ...link, q: narrow({ filter, hasAllWords }) },
      };
    });
  });
  const values =
    found?.flatMap((one) => (one.count > 0 ? { ...one, label: foundName(one, names) } : [])) ??
    (facets.collection ?? []).map((one) => ({ ...one, label: names.nameOf(one.value) }));
  const listed = { values, isCut: cutFacets.includes("collection"), level };
  const collections = facet("collection", listed, language, ({ value, label }) => ({
    label,
    to: { ...link, q: narrow({ hasAllWords }), collection: [value] },
  }));
  const shown = [collections, ...inText].filter((each) => each !== undefined);
  if (shown.length === 0) return undefined;
  return html`<nav class="facets" aria-label="${t.filters}">${shown}</nav>`;
}

type Kind = keyof Texts["search"]["facets"];

/** One value for all hits narrows nothing. */
function facet<F extends Facet>(
  kind: Kind,
  { values, isCut, level }: { readonly values: readonly F[]; readonly isCut: boolean; readonly level: Level },
  language: Language,
  choiceOf: (value: F) => { readonly label: string; readonly to: SearchLink },
): Html | undefined {
  if (values.length < 2) return undefined;
  const t = TEXTS[language];
  const items = values.map((value) => {
    const { count, isEstimate } = value;
    const number = FORMATS[language].number(count);
    const shown = isEstimate === true ? t.estimate(number) : `${mayShowMore(value, level) ? "≥" : ""}${number}`;
    const { label, to } = choiceOf(value);
    return html`<li><a href="${firstPagePath(to)}" rel="nofollow"><bdi>${label}</bdi> <span class="count">${shown}</span></a></li>`;
  });
  return html`<div><p id="facet-${kind}">${t.facets[kind]}</p><ul aria-labelledby="facet-${kind}">${items}${isCut ? html`<li class="more">${t.commonest(values.length)}</li>` : undefined}</ul></div>`;
}

/** Peers can send any text as a code. */
function languageName(code: string, language: Language): string {
  return (/^[a-z]{2,3}$/.test(code) && FORMATS[language].language(code)) || code;
}
