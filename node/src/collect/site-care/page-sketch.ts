/**
 * Reduces a page to a sketch: short hashes of its title, first words, frequent words and links. `page-likeness.ts` compares two
 * sketches to notice that other content has replaced a site. Runs in the crawl thread. Pure.
 */
import { hash } from "node:crypto";
import { domainToUnicode } from "node:url";
import { plainHost } from "../../contract/settings/sites.ts";
import { decodeText } from "../../search/text/charset.ts";
import { foldWord, visitWords } from "../../search/text/tokens.ts";
import { readHtml } from "../crawl/links/links.ts";
import { isHtmlType } from "../crawl/links/references.ts";
import type { PageBody } from "../crawl/run/crawl-calls.ts";
import { HASH_CHARS } from "./page-likeness.ts";

const SIZES = { name: 10, opening: 16, subject: 48, links: 24 } as const;
const MAX_HTML_CHARS = 1024 * 1024;
/**
 * Only words of at least this length indicate a page's subject. Shorter ones, such as "the", occur on all pages of a language.
 */
const MIN_SUBJECT_CHARS = 5;

/** Words that unrelated sites have in common. */
const COMMONPLACE: ReadonlySet<string> = new Set(
  `about accueil all and are auf bei bienvenue blog com con contact content cookie cookies copyright das datenschutz del
   der des die document for from fur het home homepage impressum index inicio kontakt les los main menu mit more navigation
   new news official online org other our page policy privacy reserved rights search site skip start startseite terms the
   their there these this und untitled van von web website welcome which willkommen with would www you your`.split(
    /\s+/,
  ),
);
/** Paths that unrelated sites have in common, for example because both use WordPress. */
const COMMON_PATH =
  /^(?:$|wp-(?!content\/uploads)|(?:about|apple-touch|blog|comments\/feed|contact|datenschutz|favicon|feed|impressum|index|kontakt|news|privacy)[^/?]*\/?$)|\.(?:css|js)(?:\?|$)/i;

/**
 * Reduces a response to the hashes of its words and links, as `pageSketch` does. All documents that are not HTML get the same
 * empty result. So a change from a page to a PDF is noticed, but not one from a PDF to another.
 */
export function bodySketch({ url, contentType, body }: PageBody): string {
  const isHtml = contentType === "" || isHtmlType(contentType);
  return pageSketch(isHtml ? decodeText(body.subarray(0, MAX_HTML_CHARS), contentType, true).text : "", url);
}

/**
 * Reduces a page to about 200 characters: short hashes of its words and links, from which its text cannot be recovered.
 * `seemsReplaced` compares two such results.
 */
export function pageSketch(html: string, url: string): string {
  const { content, pages, embedded } = readHtml(html.slice(0, MAX_HTML_CHARS), url);
  const address = new URL(url);
  const text = wordsOf(content.text, address);
  const traits = [
    distinct(wordsOf(content.title, address)).slice(0, SIZES.name),
    distinct(text).slice(0, SIZES.opening),
    mostFrequent(text.filter(({ isLong }) => isLong).map(({ word }) => word)).slice(0, SIZES.subject),
    mostFrequent(ownPaths([...pages, ...embedded], address)).slice(0, SIZES.links),
  ];
  // The hashes are sorted, because their original order would help to guess the page's text.
  return traits.map((members) => members.map(shortHash).sort().join("")).join(".");
}

interface Word {
  readonly word: string;
  /**
   * Whether the word is long enough to indicate the page's subject. Text without spaces, such as Chinese, is split into pairs
   * of characters, which always count as long.
   */
  readonly isLong: boolean;
}

/**
 * The words of a text, without common words, numbers and the host's name. That name does not show that the site is still the
 * same, because a page that offers the domain for sale repeats it.
 */
function wordsOf(text: string, { hostname }: URL): readonly Word[] {
  const host = plainHost(hostname);
  const rest = text
    .toLowerCase()
    .replaceAll(host, " ")
    .replaceAll(domainToUnicode(host) || host, " ");
  const words: Word[] = [];
  visitWords(rest, (written, _start, _end, isPair) => {
    const word = foldWord(written);
    if (COMMONPLACE.has(word) || /^\d+$/.test(word) || (word.length < 3 && !isPair)) return;
    words.push({ word, isLong: isPair || word.length >= MIN_SUBJECT_CHARS });
  });
  return words;
}

/**
 * The paths of the links that lead into the page's own folder, such as `/chess/` for `/chess/index.html`. Other links are
 * ignored, because several sites on one host, such as a town's clubs, share the host's menu and would look alike.
 */
function ownPaths(links: readonly string[], page: URL): readonly string[] {
  const folder = page.pathname.slice(0, page.pathname.lastIndexOf("/") + 1);
  return links.flatMap((link) => {
    const url = URL.parse(link);
    if (url === null || plainHost(url.host) !== plainHost(page.host) || !url.pathname.startsWith(folder)) return [];
    const path = `${url.pathname.slice(folder.length)}${url.search}`;
    return COMMON_PATH.test(path) ? [] : path;
  });
}

const distinct = (words: readonly Word[]): readonly string[] => [...new Set(words.map(({ word }) => word))];

/**
 * The distinct words or paths, the most frequent first. Equally frequent ones are ordered by their hash and not by their
 * position, so that two versions of a page keep the same ones when the caller cuts the list.
 */
function mostFrequent(members: readonly string[]): readonly string[] {
  return [...Map.groupBy(members, (member) => member)]
    .map(([member, { length }]) => ({ member, count: length, rank: hash("sha1", member) }))
    .sort((a, b) => b.count - a.count || (a.rank < b.rank ? -1 : 1))
    .map(({ member }) => member);
}

const shortHash = (member: string): string => hash("sha256", member, "base64url").slice(0, HASH_CHARS);
