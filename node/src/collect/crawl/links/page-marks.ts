/** Reads what a site says about the worth of a page and its links: `noindex`, `nofollow` and `canonical`. Pure. */
import type { HeaderField } from "../../../archive/warc/index.ts";
import { crawlableUrl } from "../scope/scope.ts";

export interface PageMarks {
  /** `data`: feeds, JSON and other XML. `text`: such as the source of a page. `file`: whatever else is not HTML. */
  readonly kind: "page" | "data" | "text" | "file";
  readonly isNoindex: boolean;
  /** Applies to all its links. */
  readonly isNofollow: boolean;
  /** Which page it names as canonical. */
  readonly canonical: "itself" | "another" | undefined;
  /** URLs to which it has only links with `rel="nofollow"`. */
  readonly nofollowLinks: ReadonlySet<string>;
}

/** The marks in the markup of a page. */
export class MarkupMarks {
  readonly nofollowLinks = new Set<string>();
  readonly directives = new Set<string>();
  canonical: string | undefined;

  open(
    element: string,
    { name, content, rel, href }: Readonly<Record<string, string | undefined>>,
    base: string,
  ): void {
    if (element === "meta" && name?.toLowerCase() === "robots") {
      for (const directive of directivesOf(content ?? "")) this.directives.add(directive);
    } else if (element === "link" && href !== undefined && /\bcanonical\b/i.test(rel ?? "")) {
      this.canonical ??= crawlableUrl(href.trim(), base);
    }
  }

  /** @param added - its URL, unless the page had such a link before */
  link(link: string, base: string, added: string | undefined, rel = ""): void {
    if (/\bnofollow\b/i.test(rel)) {
      if (added !== undefined) this.nofollowLinks.add(added);
    } else if (added === undefined && this.nofollowLinks.size > 0) {
      this.nofollowLinks.delete(crawlableUrl(link.trim(), base) ?? "");
    }
  }
}

const MAX_VALUE_CHARS = 8_192;
const directivesOf = (value: string): readonly string[] =>
  value
    .slice(0, MAX_VALUE_CHARS)
    .toLowerCase()
    .split(/[\s,;]+/)
    .filter((word, at, words) => /^(?:noindex|nofollow|none)$/.test(word) && words[at - 1]?.endsWith(":") !== true);

/** A header such as `googlebot: noindex` is meant for one robot. */
const FOR_ONE_ROBOT = /^\s*(?!max-|unavailable_after)[\w-]+\s*:/i;

interface Response {
  readonly url: string;
  readonly headers: readonly HeaderField[];
}

/** @param markup - absent if it is not HTML */
export function marksOf({ url, headers }: Response, markup?: MarkupMarks): PageMarks {
  const valuesOf = (field: string) => headers.flatMap(([name, value]) => (name.toLowerCase() === field ? value : []));
  const tags = valuesOf("x-robots-tag").filter((value) => !FOR_ONE_ROBOT.test(value));
  const directives = new Set([...(markup?.directives ?? []), ...tags.flatMap(directivesOf)]);
  const named = markup?.canonical ?? canonicalInHeader(valuesOf("link").join(","), url);
  return {
    kind: markup === undefined ? kindOf(valuesOf("content-type")[0] ?? "") : "page",
    isNoindex: directives.has("noindex") || directives.has("none"),
    isNofollow: directives.has("nofollow") || directives.has("none"),
    canonical:
      named === undefined ? undefined : spellingOf(new URL(url)) === spellingOf(new URL(named)) ? "itself" : "another",
    nofollowLinks: markup?.nofollowLinks ?? new Set(),
  };
}

export function kindOf(contentType: string): PageMarks["kind"] {
  if (/[/+](?:json|xml)\b/i.test(contentType)) return "data";
  return /^\s*text\//i.test(contentType) ? "text" : "file";
}

function canonicalInHeader(value: string, base: string): string | undefined {
  for (const [, link = "", parameters = ""] of value.slice(0, MAX_VALUE_CHARS).matchAll(/<([^<>]*)>([^<]*)/g)) {
    if (/;\s?rel\s?=\s?(?:"[^"]{0,100})?\bcanonical\b/i.test(parameters)) return crawlableUrl(link, base);
  }
  return undefined;
}

/** Equal for the usual spellings of one address. */
function spellingOf({ pathname, searchParams }: URL): string {
  const path = pathname.replace(/%[0-7][\da-f]/gi, decodeURIComponent).replace(/(?:\/index)?\.html?$|\/$/, "");
  return [path, ...Array.from(searchParams, (pair) => pair.join("=")).toSorted()].join("&").toLowerCase();
}
