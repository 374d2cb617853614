/** Links of one kind, each once, in the order of the document. */
import { type Omission, omitted } from "../report/omissions.ts";
import { crawlableUrl, isTooLong, repeatingUrl } from "../scope/scope.ts";

/** A page with more links is a generated list. */
export const MAX_LINKS = 10_000;
/** Average length allowed per link. Lists of maximum-length links would take many times the usual memory. */
const LINK_CHARS = 200;

export class LinkSet {
  readonly #maxLinks: number;
  readonly #maxChars: number;
  readonly #isSitemap: boolean;
  readonly #links = new Set<string>();
  #chars = 0;
  #surplus = 0;
  #tooLong = 0;

  /** The first link that was left out because parts of its path repeat. */
  repeating: string | undefined;

  /** @param isSitemap - its absolute URLs are kept even if parts of their paths repeat */
  constructor(maxLinks: number = MAX_LINKS, maxChars: number = maxLinks * LINK_CHARS, isSitemap = false) {
    this.#isSitemap = isSitemap;
    this.#maxChars = maxChars;
    this.#maxLinks = maxLinks;
  }

  get isFull(): boolean {
    return this.#links.size >= this.#maxLinks || this.#chars >= this.#maxChars;
  }

  /** @returns its URL if it is new */
  add(link: string, base: string): string | undefined {
    if (link.startsWith("#")) return undefined;
    if (this.isFull) {
      // Not resolved, because there may be millions.
      if (!this.#links.has(link)) this.#surplus += 1;
      return undefined;
    }
    const url = this.resolve(link.trim(), base);
    if (url === undefined || this.#links.has(url)) return undefined;
    this.#links.add(url);
    this.#chars += url.length;
    return url;
  }

  /** The URL of a link, which is not added. One that a limit refuses counts as left out. */
  resolve(link: string, base: string): string | undefined {
    const url = crawlableUrl(link, base, this.#isSitemap && URL.canParse(link));
    if (url !== undefined) return url;
    if (isTooLong(link, base)) this.#tooLong += 1;
    this.repeating ??= repeatingUrl(link, base);
    return undefined;
  }

  /** @param kind - for links that did not fit */
  omissions(kind: Omission["kind"]): readonly Omission[] {
    return [...omitted(kind, this.#surplus), ...omitted("long-url", this.#tooLong)];
  }

  get list(): readonly string[] {
    return [...this.#links];
  }
}
