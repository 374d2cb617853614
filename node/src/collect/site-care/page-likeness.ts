/**
 * Guesses whether other content has replaced a site, from two versions of its front page. News changes the text, and a
 * redesign changes the links, but a site that lives on keeps its name, its subject or its own pages. Pure.
 */
import { hash } from "node:crypto";
import { domainToUnicode } from "node:url";
import { plainHost } from "../../contract/settings/sites.ts";
import { foldWord, visitWords } from "../../search/text/tokens.ts";
import { readHtml } from "../crawl/links/links.ts";

/** Each trait of a page is a set of hashes. */
interface Traits {
  /** The words of the title. */
  readonly name: ReadonlySet<string>;
  /** The first words of the text, where a page that is titled "Home" has its name. */
  readonly opening: ReadonlySet<string>;
  /** The most frequent long words. */
  readonly subject: ReadonlySet<string>;
  /** A sample of the site's own pages and files that the page refers to. */
  readonly links: ReadonlySet<string>;
}

const SIZES = { name: 10, opening: 16, subject: 48, links: 24 } as const;
/** Sketches are stored in the journal, which cannot be erased. Countless words share each hash of 12 bits. */
const HASH_CHARS = 2;
const MAX_HTML_CHARS = 1024 * 1024;
/** Shorter words are mostly grammar, which all pages of a language share. */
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

/** Reduces a page to about 200 characters for `seemsReplaced`. The text cannot be read from them. */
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
  // Sorting hides the order of the words.
  return traits.map((members) => members.map(shortHash).sort().join("")).join(".");
}

/** Whether the current page has kept nothing that identified the last good one. */
export function seemsReplaced(lastGood: string, current: string): boolean {
  const [before, now] = [traitsOf(lastGood), traitsOf(current)];
  const hadIdentity = before.name.size > 0 || before.subject.size >= 3 || before.links.size >= 3;
  if (!hadIdentity || lastGood === current) return false;
  const subject = overlap(before.subject, now.subject);
  const links = overlap(before.links, now.links);
  const name = Math.max(shareOfName(before, now), shareOfName(now, before));
  // Each trait can show alone that the site lives on, and weaker signs add up.
  return name / 0.6 + subject / 0.35 + links / 0.5 < 1;
}

/** How much of one page's title is in the title or the opening of the other. */
function shareOfName({ name }: Traits, other: Traits): number {
  const found = [...name].filter((word) => other.name.has(word) || other.opening.has(word)).length;
  // A long title is a name and a slogan or headline, of which only the name stays.
  return found / Math.max(1, Math.min(name.size, 3));
}

/** The share of the smaller set that is also in the other. One common member can be chance. */
function overlap(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  const common = [...one].filter((member) => other.has(member)).length;
  return Math.max(0, common - 1) / Math.max(4, Math.min(one.size, other.size));
}

function traitsOf(sketch: string): Traits {
  const parts = sketch.split(".");
  const part = (at: number): ReadonlySet<string> => new Set(parts[at]?.match(new RegExp(`.{${HASH_CHARS}}`, "g")));
  return { name: part(0), opening: part(1), subject: part(2), links: part(3) };
}

interface Word {
  readonly word: string;
  /** Pairs of characters, in scripts without spaces, count as long. */
  readonly isLong: boolean;
}

/** Leaves out the host's name, because a page that offers the domain for sale repeats it. */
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

/** Only paths below the page's folder, because clubs on one host share the host's menu. */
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

/** Ties are ordered by hash, so that two versions of a page choose the same members. */
function mostFrequent(members: readonly string[]): readonly string[] {
  return [...Map.groupBy(members, (member) => member)]
    .map(([member, { length }]) => ({ member, count: length, rank: hash("sha1", member) }))
    .sort((a, b) => b.count - a.count || (a.rank < b.rank ? -1 : 1))
    .map(({ member }) => member);
}

const shortHash = (member: string): string => hash("sha256", member, "base64url").slice(0, HASH_CHARS);
