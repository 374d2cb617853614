/**
 * Filters documents by host, type, language and collection. For each query, a value such as a host is compared once,
 * not once for each document that has it.
 */
import type { Dictionary, DocColumns } from "./doc-columns.ts";
import type { FacetFilter, Question } from "./question.ts";

/** Whether a document passes. */
export type DocFilter = (doc: number) => boolean;

/** The domain that the value of a host filter stands for. */
export const domainOf = (wanted: string): string => wanted.replace(/^\*?\./, "");

/** `host:example.org` also finds `www.example.org`. */
function isHost(host: string, wanted: string): boolean {
  const parent = domainOf(wanted);
  return host === parent || host.endsWith(`.${parent}`);
}

/** `application/pdf` is found by `pdf`, `application` and its full name; XHTML also by `html`. */
export function typeNames(mime: string): readonly string[] {
  const [family = "", subtype = ""] = mime.split("/");
  return [mime, family, subtype.replace(/^x-/, ""), ...(subtype === "xhtml+xml" ? ["html"] : [])];
}

type Fact = Exclude<FacetFilter["field"], "urlkey" | "tag">;

const JUDGES: Readonly<Record<Fact, (value: string, wanted: string) => boolean>> = {
  host: isHost,
  type: (mime, wanted) => typeNames(mime).includes(wanted),
  language: (language, wanted) => language === wanted,
};

/** Filters documents by one attribute; each value is evaluated when it is first seen. */
function byFact(ids: Uint32Array, dictionary: Dictionary, isWanted: (value: string) => boolean): DocFilter {
  const verdicts = new Int8Array(dictionary.size);
  return (doc) => {
    const id = ids[doc] ?? 0;
    verdicts[id] ||= isWanted(dictionary.value(id).toLowerCase()) ? 1 : -1;
    return verdicts[id] === 1;
  };
}

/**
 * The filters of a query; those that every document passes are omitted.
 *
 * @param pagesOf - ids of the pages with a key
 */
export function docFilters(
  question: Question,
  columns: DocColumns,
  pagesOf: (urlkey: string) => readonly number[],
): readonly DocFilter[] {
  const { host, mime, language, collection, hosts, mimes, languages, collections } = columns;
  const facts = { host: [host, hosts], type: [mime, mimes], language: [language, languages] } as const;
  const isOnPage = (asked: readonly FacetFilter[]): DocFilter => {
    const pages = new Set(asked.flatMap(({ value }) => pagesOf(value)));
    return (doc) => pages.has(columns.page[doc] ?? 0);
  };
  const anyOf = (filters: readonly FacetFilter[], field: Fact) => (value: string) =>
    filters.some((filter) => JUDGES[field](value, filter.value.toLowerCase()));
  const filters: DocFilter[] = [];
  for (const [field, asked] of Map.groupBy(question.filters, (filter) => filter.field)) {
    filters.push(
      field === "urlkey" || field === "tag" ? isOnPage(asked) : byFact(...facts[field], anyOf(asked, field)),
    );
  }
  for (const [field, asked] of Map.groupBy(question.excludedFilters, (filter) => filter.field)) {
    if (field === "urlkey" || field === "tag") {
      const isExcluded = isOnPage(asked);
      filters.push((doc) => !isExcluded(doc));
      continue;
    }
    const isAsked = anyOf(asked, field);
    filters.push(byFact(...facts[field], (value) => !isAsked(value)));
  }
  const scopes = new Set(question.scopes.map(({ name }) => name));
  if (!collections.values.every((name) => scopes.has(name))) {
    // Names of collections are compared as they are.
    const isAsked = Uint8Array.from({ length: collections.size }, (_, id) =>
      scopes.has(collections.value(id)) ? 1 : 0,
    );
    filters.push((doc) => isAsked[collection[doc] ?? 0] === 1);
  }
  return filters;
}
