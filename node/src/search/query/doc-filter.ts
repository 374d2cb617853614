/**
 * Filters documents by host, type, language and collection. For each query, a value such as a host is compared once,
 * not once for each document that has it.
 */
import { type KeyRange, keysBeginning, onlyKey } from "../../archive/catalog/key-ranges.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { FacetFilter, IndexQuery } from "./index-query.ts";

/** Whether a document passes. */
export type DocFilter = (doc: number) => boolean;

/** The domain that the value of a host filter stands for. */
export const domainOf = (wanted: string): string => wanted.replace(/^\*?\./, "");

const WWW = /^www\d*\./;

/** The host without its `www.`, as in the keys of captures. */
export const withoutWww = (host: string): string => host.replace(WWW, "");

/** `host:example.org` also finds `www.example.org`, and the reverse. */
export function isHost(host: string, wanted: string): boolean {
  const parent = domainOf(wanted);
  return withoutWww(host) === withoutWww(parent) || host === parent || host.endsWith(`.${parent}`);
}

/** `application/pdf` is found by `pdf`, `application` and its full name; XHTML also by `html`. */
export function typeNames(mime: string): readonly string[] {
  const [family = "", subtype = ""] = mime.split("/");
  return [mime, family, subtype.replace(/^x-/, ""), ...(subtype === "xhtml+xml" ? ["html"] : [])];
}

type Attribute = Exclude<FacetFilter["field"], "urlkey" | "tag">;

const MATCHERS: Readonly<Record<Attribute, (value: string, wanted: string) => boolean>> = {
  host: isHost,
  type: (mime, wanted) => typeNames(mime).includes(wanted),
  language: (language, wanted) => language === wanted,
};

/** Filters documents by one attribute; each value is evaluated when it is first seen. */
function byAttribute(ids: Uint32Array, values: number, isWanted: (id: number) => boolean): DocFilter {
  const results = new Int8Array(values);
  return (doc) => {
    const id = ids[doc] ?? 0;
    results[id] ||= isWanted(id) ? 1 : -1;
    return results[id] === 1;
  };
}

/** Ids of the pages whose keys are in a range. */
export type PagesOf = (keys: KeyRange) => readonly number[];

function byPages(ranges: readonly KeyRange[], columns: DocColumns, pagesOf: PagesOf): DocFilter {
  const pages = new Set(ranges.flatMap(pagesOf));
  return (doc) => pages.has(columns.page[doc] ?? 0);
}

/** Passes the documents that match any of some filters of one field. */
export function anyFilter(requested: readonly FacetFilter[], columns: DocColumns, pagesOf: PagesOf): DocFilter {
  const field = requested[0]?.field ?? "urlkey";
  if (field === "urlkey" || field === "tag") {
    const keys = requested.map(({ value }) => onlyKey(value));
    return byPages(keys, columns, pagesOf);
  }
  const paths = requested.flatMap(({ below }) =>
    below ? [onlyKey(below.key), ...below.prefixes.map(keysBeginning)] : [],
  );
  if (paths.length === 0) return byValues(field, requested, columns);
  const hosts = requested.filter(({ below }) => below === undefined);
  const [isBelow, isOfHost] = [byPages(paths, columns, pagesOf), byValues(field, hosts, columns)];
  return (doc) => isBelow(doc) || isOfHost(doc);
}

function byValues(field: Attribute, requested: readonly FacetFilter[], columns: DocColumns): DocFilter {
  const { host, kind, kinds, hosts, mimes, languages } = columns;
  const isWanted = (value: string): boolean =>
    requested.some((filter) => MATCHERS[field](value.toLowerCase(), filter.value.toLowerCase()));
  if (field === "host") return byAttribute(host, hosts.size, (id) => isWanted(hosts.value(id)));
  const [names, attribute] = field === "type" ? ([mimes, "mime"] as const) : ([languages, "language"] as const);
  return byAttribute(kind, kinds.length, (id) => isWanted(names.value(kinds[id]?.[attribute] ?? 0)));
}

/** The filters of a query; those that every document passes are omitted. */
export function docFilters(query: IndexQuery, columns: DocColumns, pagesOf: PagesOf): readonly DocFilter[] {
  const { kind, kinds, collections } = columns;
  const byField = (all: readonly FacetFilter[]): DocFilter[] =>
    Array.from(Map.groupBy(all, ({ field }) => field).values(), (same) => anyFilter(same, columns, pagesOf));
  const filters = byField(query.filters);
  for (const isExcluded of byField(query.excludedFilters)) filters.push((doc) => !isExcluded(doc));
  const scopes = new Set(query.scopes.map(({ name }) => name));
  if (!collections.values.every((name) => scopes.has(name))) {
    // Names of collections are compared as they are.
    filters.push(byAttribute(kind, kinds.length, (id) => scopes.has(collections.value(kinds[id]?.collection ?? 0))));
  }
  return filters;
}
