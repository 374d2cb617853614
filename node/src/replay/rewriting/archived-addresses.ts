/**
 * Maps the URLs in a page to replay paths. Every web URL that a page can reference gets one, so that nothing leads to
 * the live web. Pure.
 */
import { archivedPath, type Purpose } from "../../contract/collections/replay-path.ts";

export interface PageLocation {
  readonly collection: string;
  /** 14 digits: the time for which the page's resources are looked up. */
  readonly timestamp: string;
  /** URL of the page, as recorded. */
  readonly url: string;
  /** Precedes the paths of the archive. */
  readonly pathPrefix?: string;
}

/** Browsers fetch only these schemes. `data:`, `mailto:` and the like need no archive. */
const FETCHED: ReadonlySet<string> = new Set(["http:", "https:"]);
/** Checked before parsing, because inline images are long. */
const FETCHES_NOTHING = /^(?:#|data:|javascript:|$)/i;
const NON_ASCII = /[^\0-\x7f]+/g;
/** A path and perhaps a fragment, in which nothing is escaped. Dot segments after the first are checked separately. */
const PLAIN_PATH = /^(?!\.|\/\/)[\w./-]+(?:#[\w.-]+)?$/;
const ABSOLUTE = /^https?:\/\//;

/** Rewrites the URLs of a page. `undefined` means that the URL stays unchanged. */
export interface PageAddresses {
  /** @param element - the element that has the attribute */
  of(address: string, purpose: Purpose, element?: string): string | undefined;
  /** Handles the URL of a `base` element. Only the first one takes effect. */
  rebase(address: string): string | undefined;
}

/** Characters of URLs that may be resolved for one text. Real pages stay far below. */
const MAX_RESOLVED = { ofShortest: 8 * 1024 ** 2, perCharacter: 64 } as const;

/**
 * Stops rewriting when too much has been resolved. Every short URL is resolved against the base, which a page can make
 * very long, and one attribute or import map can list thousands of them.
 *
 * @param text - its URL and its length
 */
export function boundedAddresses(
  addresses: PageAddresses,
  text: { readonly url: string; readonly length: number },
): PageAddresses {
  let left = MAX_RESOLVED.ofShortest + MAX_RESOLVED.perCharacter * text.length;
  let baseLength = text.url.length;
  const mayResolve = (address: string): boolean => {
    left -= baseLength + address.length;
    return left >= 0;
  };
  return {
    of: (address, purpose, element) => (mayResolve(address) ? addresses.of(address, purpose, element) : undefined),
    rebase: (address) => {
      baseLength = Math.max(baseLength, text.url.length + address.length);
      return mayResolve(address) ? addresses.rebase(address) : undefined;
    },
  };
}

/** What precedes a path with a leading slash, and one without. */
interface Prefixes {
  readonly root: string;
  readonly folder: string;
}

/** @returns `null` if the base is not a web URL */
function prefixesOf(base: string): Prefixes | null {
  const folder = URL.parse("./", base);
  if (folder === null || !FETCHED.has(folder.protocol)) return null;
  return { root: folder.href.slice(0, -folder.pathname.length), folder: folder.href };
}

export class ArchivedAddresses implements PageAddresses {
  readonly #place: PageLocation;
  readonly #encode: ((text: string) => Uint8Array) | undefined;
  #base: string;
  #hasOwnBase = false;
  #pageHref: string | undefined;
  #prefixes: Prefixes | null | undefined;

  /** @param encode - encodes into the page's character set, which browsers use for query strings; absent: UTF-8 */
  constructor(place: PageLocation, encode?: (text: string) => Uint8Array) {
    this.#place = place;
    this.#encode = encode;
    this.#base = place.url;
  }

  /** The replay path; `undefined` if a browser would not fetch the URL from the web. */
  of(address: string, purpose: Purpose): string | undefined {
    const trimmed = address.trim();
    if (FETCHES_NOTHING.test(trimmed)) return undefined;
    const href = this.#resolved(trimmed);
    if (href === undefined) return undefined;
    const fragment = purpose === "mp" ? this.#fragmentWithinPage(href) : undefined;
    const { pathPrefix = "", collection, timestamp } = this.#place;
    return fragment ?? pathPrefix + archivedPath(collection, `${timestamp}${purpose}_`, href);
  }

  rebase(address: string): string | undefined {
    const target = URL.parse(address.trim(), this.#place.url);
    if (!this.#hasOwnBase && target !== null && FETCHED.has(target.protocol)) {
      this.#base = target.href;
      this.#hasOwnBase = true;
      this.#prefixes = undefined;
    }
    return this.of(address, "mp");
  }

  /** `URL.parse` parses the base again for each URL, which most do not need. */
  #resolved(address: string): string | undefined {
    if (this.#prefixes === undefined) this.#prefixes = prefixesOf(this.#base);
    const prefixes = this.#prefixes;
    if (prefixes !== null && PLAIN_PATH.test(address) && !address.includes("/.")) {
      return (address.startsWith("/") ? prefixes.root : prefixes.folder) + address;
    }
    const base = prefixes !== null && ABSOLUTE.test(address) ? undefined : this.#base;
    const target = URL.parse(this.#encoded(address), base);
    return target !== null && FETCHED.has(target.protocol) ? target.href : undefined;
  }

  /** The requested timestamp can differ from the capture's, so a full URL with a fragment would reload the page. */
  #fragmentWithinPage(href: string): string | undefined {
    const mark = href.indexOf("#");
    if (mark === -1 || mark === href.length - 1 || this.#hasOwnBase) return undefined;
    this.#pageHref ??= URL.parse(this.#place.url)?.href;
    return href.slice(0, mark) === this.#pageHref ? href.slice(mark) : undefined;
  }

  #encoded(address: string): string {
    const query = this.#encode === undefined ? -1 : address.indexOf("?");
    if (query < 0) return address;
    return address.slice(0, query) + address.slice(query).replace(NON_ASCII, (text) => this.#escaped(text));
  }

  #escaped(text: string): string {
    const bytes = this.#encode?.(text) ?? Buffer.from(text);
    return Array.from(bytes, (byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`).join("");
  }
}
