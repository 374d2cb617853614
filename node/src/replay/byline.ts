/**
 * Finds the authors and the date of publication that an HTML page declares. Vocabularies that are meant for citations
 * come first: `citation_*` tags, Dublin Core, JSON-LD, microdata, and then Open Graph and plain meta tags. Pure.
 */
import { decodeHTML } from "entities";
import type { Author, Byline } from "../archive/services/page-service.ts";
import { visitMarkup } from "../search/text/html-tokenizer.ts";
import { declaredDate } from "./declared-date.ts";
import { microdataOf } from "./microdata.ts";

const SCHOLARLY_DATES = ["citation_publication_date", "citation_date", "citation_online_date", "citation_year"];
const DUBLIN_CORE_DATES = ["dc.date.issued", "dc.issued", "dc.date", "dc.date.created", "dc.created"];
const OTHER_DATES = ["article:published_time", "article:published", "published_time", "datepublished", "date"];

export function bylineOf(html: string): Byline {
  const { tags, scripts } = metadataOf(html);
  const values = (...names: readonly string[]) => names.flatMap((name) => tags.get(name) ?? []);
  const named = (kind: Author["kind"], ...names: readonly string[]): readonly Author[] =>
    values(...names).flatMap((list) => list.split(";").map((name) => ({ name, kind })));
  const linked = [scripts.map(parsed), microdataOf(html)].flatMap(linkedDataOf);
  const authors = [
    named("person", "citation_author", "citation_authors"),
    named(undefined, "dc.creator", "dc.creator.personalname", "dc.creator.corporatename"),
    ...linked.map(({ authors }) => authors),
    named(undefined, "author"),
    named(undefined, "article:author", "book:author"),
  ];
  const dates = [
    ...values(...SCHOLARLY_DATES, ...DUBLIN_CORE_DATES),
    ...linked.map(({ date }) => date),
    ...values(...OTHER_DATES),
  ];
  return {
    authors: authors.map(usable).find(({ length }) => length > 0) ?? [],
    published: dates.map(declaredDate).find(Boolean),
  };
}

/** Open Graph names authors by the address of a profile. */
const NO_NAME = /^(?:[a-z][a-z0-9+.-]*:\/\/|\/|www\.|@|[^\s@]+@\S+$)/i;

function usable(authors: readonly Author[]): readonly Author[] {
  const trimmed = authors.map((author) => ({ ...author, name: author.name.trim().replace(/^by\s+/i, "") }));
  const names = trimmed.filter(({ name }) => /\p{L}/u.test(name) && !NO_NAME.test(name));
  return [...new Map(names.map((author) => [author.name, author])).values()];
}

function metadataOf(html: string): { tags: ReadonlyMap<string, readonly string[]>; scripts: readonly string[] } {
  const tags: (readonly [name: string, content: string])[] = [];
  const scripts: string[] = [];
  let isInLinkedData = false;
  let isInBody = false;
  visitMarkup(html, {
    wantsAllAttributes: true,
    isDone: () => false,
    open: (element, { name, property, itemprop, content, type = "" }) => {
      isInLinkedData = element === "script" && /^\s*application\/ld\+json/i.test(type);
      isInBody ||= element === "body";
      if (element !== "meta" || content === undefined) return true;
      // In the body, microdata may describe a comment or a teaser.
      for (const key of [name, property, isInBody ? undefined : itemprop])
        if (key) tags.push([tagNameOf(key), content]);
      return true;
    },
    close: () => {
      isInLinkedData = false;
    },
    text: (text) => void (isInLinkedData && scripts.push(text)),
  });
  const byName = Map.groupBy(tags, ([name]) => name);
  return { tags: new Map(Array.from(byName, ([name, same]) => [name, same.map(([, content]) => content)])), scripts };
}

function tagNameOf(written: string): string {
  return written
    .trim()
    .toLowerCase()
    .replace(/^dc(?:terms)?[.:]/, "dc.")
    .replace(/^(?:og:|bepress_)/, "");
}

type Item = Readonly<Record<string, unknown>>;

const isItem = (value: unknown): value is Item => typeof value === "object" && value !== null;
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [value]);
const hasType = (item: Item, types: RegExp): boolean => listOf(item["@type"]).some((type) => types.test(textOf(type)));

function textOf(value: unknown): string {
  const [first] = listOf(value);
  const text = isItem(first) ? first["@value"] : first;
  return typeof text === "string" || typeof text === "number" ? decodeHTML(String(text)) : "";
}

/** The authors of a comment, a picture, a reviewed book or the whole site are not those of the page. */
const WORK = /(?:Article|Posting|Report|Thesis|Dataset|Recipe|CreativeWork)$/;
const PAGE = /Page$/;
/** More than a reference lists. Each may refer to an item as large as the page. */
const MAX_LINKED_AUTHORS = 30;

/** What the work on the page declares, and then what the page does. */
function linkedDataOf(data: readonly unknown[]): readonly { authors: readonly Author[]; date: string }[] {
  const below = (items: readonly Item[], key: string) => items.flatMap((item) => listOf(item[key])).filter(isItem);
  const roots = data.flatMap(listOf).filter(isItem);
  const graph = [...roots, ...below(roots, "@graph")];
  const items = [...graph, ...below(graph, "mainEntity")];
  const byId = new Map(items.filter((item) => "@id" in item && "@type" in item).map((item) => [item["@id"], item]));
  const works = items.filter((item) => hasType(item, WORK));
  // A list of articles has no single author.
  const isOneWork = new Set(works.map((work) => textOf(work["headline"] ?? work["name"]) || work)).size === 1;
  return [isOneWork ? works[0] : undefined, items.find((item) => hasType(item, PAGE))].filter(isItem).map((item) => ({
    authors: listOf(item["author"] ?? item["creator"])
      .slice(0, MAX_LINKED_AUTHORS)
      .map((author) => authorOf(isItem(author) ? { ...byId.get(author["@id"]), ...author } : { name: author })),
    date: textOf(item["datePublished"] ?? item["dateCreated"]),
  }));
}

function authorOf(item: Item): Author {
  const [family, given] = [textOf(item["familyName"]), textOf(item["givenName"])];
  if (family !== "" && given !== "") return { name: `${family}, ${given}`, kind: "person" };
  const name = textOf(item["name"] ?? item) || family;
  if (hasType(item, /Person$/)) return { name, kind: "person" };
  return { name, kind: "@type" in item ? "organisation" : undefined };
}

function parsed(json: string): unknown {
  try {
    // Templates often leave line breaks in strings.
    return JSON.parse(json.replace(/[\n\r\t]/g, " "));
  } catch {
    return undefined;
  }
}
