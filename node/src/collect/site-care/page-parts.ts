/**
 * Reduces a page of a site to hashes of its sentences and the addresses of its pictures. `site-content.ts` tells from those of
 * all pages what is content, and what is the site's template. Runs in the crawl thread. Pure.
 */
import { hash } from "node:crypto";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { Site } from "../../contract/collections/site-address.ts";
import { decodeText } from "../../search/text/charset.ts";
import { type LinkObserver, readHtml } from "../crawl/links/links.ts";
import { AROUND } from "../crawl/report/page-content.ts";
import { type Notice, noticeInTitle, noticeOf, spamTermsIn } from "./page-notices.ts";
import { type OutsideMenu, outsideMenu } from "./site-menu.ts";

const MAX_HTML_BYTES = 1024 * 1024;
const MAX_TEXT_CHARS = 64 * 1024;
const MAX_SENTENCES = 100;
const MAX_PICTURES = 50;

export interface PageParts {
  /** Equal for copies of one page. */
  readonly digest: string;
  readonly notice?: Notice | undefined;
  readonly spamTerms?: number;
  /** The address only redirects to a login. */
  readonly leadsToLogin?: boolean;
  /** Absent for a document that is not HTML. */
  readonly details?: PageDetails;
  /** Only for the start page. */
  readonly start?: { readonly titleNotice: Notice | undefined; readonly menu: OutsideMenu | undefined };
}

export interface PageDetails {
  /** The hash and the length of each sentence, and how often the page has it. */
  readonly sentences: readonly (readonly [string, number, number])[];
  /** One hash of all headings, and one of the texts of all links. */
  readonly headings: string;
  readonly links: string;
  /** The addresses of pictures, recordings and frames. */
  readonly pictures: readonly string[];
}

interface Source {
  readonly url: string;
  readonly contentType: string;
  readonly body: Buffer;
}

/** What a browser showed after the page's scripts had run. */
export interface ShownText {
  readonly title: string;
  readonly text: string;
  readonly links: readonly string[];
}

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(" "));
const HIDDEN = setOf("iframe noscript script select style svg template textarea title");
const INLINE = setOf("a abbr b cite code em font i mark q s small span strong sub sup time u");
const MEDIA = setOf("audio embed frame iframe img object source video");

class Texts {
  prose = "";
  headings = "";
  links = "";
  readonly pictures = new Set<string>();

  add(kind: "prose" | "headings" | "links", text: string): void {
    if (this[kind].length < MAX_TEXT_CHARS) this[kind] += text.slice(0, MAX_TEXT_CHARS);
  }
}

/** Separates the main part of a page from what its markup declares to be menus, header and footer. */
class PartsReader implements LinkObserver {
  readonly main = new Texts();
  readonly around = new Texts();
  readonly #open = { hidden: 0, around: 0, link: 0, heading: 0 };

  get #texts(): Texts {
    return this.#open.around > 0 ? this.around : this.main;
  }

  open(element: string): void {
    this.#pass(element, 1);
  }

  close(element: string): void {
    this.#pass(element, -1);
  }

  link(kind: string, url: string, element: string): void {
    if (kind === "embedded" && MEDIA.has(element)) this.#texts.pictures.add(withoutSession(url));
  }

  text(text: string): void {
    const { hidden, link, heading } = this.#open;
    if (hidden > 0) return;
    const kind = heading > 0 ? "headings" : "prose";
    this.#texts.add(link > 0 ? "links" : kind, text.replace(/\s+/g, " "));
  }

  #pass(element: string, step: number): void {
    const open = this.#open;
    const isHeading = /^h[1-6]$/.test(element);
    if (!INLINE.has(element)) this.#texts.add(isHeading ? "headings" : "prose", "\n");
    if (element === "a") this.#texts.add("links", " ");
    if (element === "a") open.link += step;
    if (isHeading) open.heading += step;
    if (HIDDEN.has(element)) open.hidden += step;
    if (AROUND.has(element)) open.around += step;
  }
}

/** Times of day, and the identifiers of requests. */
const VOLATILE = /\d\d:\d\d:\d\d[\d.]*|\b[\da-f-]{13,64}\b/g;
const plain = (text: string): string => text.slice(0, MAX_TEXT_CHARS).toLowerCase().replaceAll("’", "'");
const digestOf = (text: string): string => hash("sha1", text, "base64url").slice(0, 10);

const sentencesOf = (text: string): readonly string[] =>
  plain(text)
    .replace(VOLATILE, "")
    .split(/\n|(?<=[.!?]) |(?<=[。！？])/)
    .map((sentence) => sentence.replace(/\s+/g, " ").trim())
    .filter((sentence) => /[\p{L}\p{N}]/u.test(sentence));

/** @param startOf - the site, if this is its start page */
export function pagePartsOf({ url, contentType, body }: Source, shown?: ShownText, startOf?: Site): PageParts {
  const reader = new PartsReader();
  const { text, charset } = decodeText(body.subarray(0, MAX_HTML_BYTES), contentType, true);
  const { content, pages } = readHtml(text, url, charset, reader);
  const { main, around } = reader;
  // An element that was never closed can put the whole page into its header.
  const texts = `${main.prose}${main.headings}`.trim() === "" && main.pictures.size === 0 ? around : main;
  const title = plain(shown?.title ?? content.title);
  const [sentences, headings] = [sentencesOf(shown?.text ?? texts.prose), sentencesOf(texts.headings)];
  const details = {
    sentences: [...Map.groupBy(sentences, (one) => one)]
      .slice(0, MAX_SENTENCES)
      .map(([one, all]) => [digestOf(one), one.length, all.length] as const),
    headings: digestOf(headings.join("\n")),
    links: digestOf(sentencesOf(texts.links).join("\n")),
    pictures: [...texts.pictures].slice(0, MAX_PICTURES),
  };
  const links = [...pages, ...(shown?.links ?? [])];
  return {
    digest: digestOf([...sentences, details.headings, details.links, ...texts.pictures].join("\n")),
    notice: noticeOf(title, shown === undefined ? [...headings, ...sentences] : sentences),
    spamTerms: spamTermsIn(`${title} ${plain(shown?.text ?? content.text)}`),
    details,
    ...(startOf && { start: { titleNotice: noticeInTitle(title), menu: outsideMenu(startOf, url, links) } }),
  };
}
