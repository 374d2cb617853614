/**
 * The cookies that sites set during a crawl, because many sites redirect in a loop without them. `tough-cookie` applies
 * RFC 6265; this file keeps sites apart, bounds their memory, and converts saved logins.
 */

import { type Callback, Cookie, CookieJar as RfcCookieJar, Store } from "tough-cookie";
import type { HeaderField } from "../../../archive/warc/index.ts";
import { publicSuffixes } from "../../../protocol/public-suffixes.ts";
import type { SavedCookie } from "../../sessions/session-state.ts";

const MAX_COOKIE_CHARS = 4_096;
/** As many as Chromium keeps. */
const MAX_PER_SITE = 180;
/** Many servers refuse requests with longer headers. */
const MAX_HEADER_CHARS = 7_168;
/** Limit for all sites together. The site that has not set a cookie for the longest time is evicted first. */
const MAX_CHARS = 16 * 1024 ** 2;
/** The latest time of a `Date`. */
const LATEST_MS = 8.64e15;
/** No control characters and no characters above U+00FF. */
const IS_SENDABLE = /^[\t\x20-\x7e\x80-\xff]*$/;

export class CookieJar {
  readonly #nowMs: () => number;
  /** In the order of eviction. */
  readonly #sites = new Map<string, SiteStore>();
  #chars = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Stores the cookies that the response to a URL sets. */
  store(url: string, headers: readonly HeaderField[]): void {
    for (const [name, value] of headers) if (name.toLowerCase() === "set-cookie") this.set(url, value);
  }

  /** @param text - the value of a `Set-Cookie` */
  set(url: string, text: string): void {
    const page = new URL(url);
    const cookie = text.length > MAX_COOKIE_CHARS ? undefined : Cookie.parse(text, { loose: true });
    if (cookie === undefined) return;
    // RFC 6265, 5.3, step 5. The library refuses these.
    if (cookie.domain === page.hostname && ownerOf(page.hostname) === null) cookie.domain = null;
    // The library would count `Max-Age` from the last use.
    const expiresMs = cookie.expiryTime(new Date(this.#nowMs())) ?? Number.POSITIVE_INFINITY;
    Object.assign(cookie, { expires: expiryOf(expiresMs), maxAge: null, extensions: null });
    this.#change(page, ({ jar }) => jar.setCookieSync(cookie, withRawPath(page), { ignoreError: true }));
  }

  /**
   * Loads the cookies of a saved session.
   *
   * @param seeds - URLs whose ports the crawl uses in addition to the default ones
   */
  restore(saved: readonly SavedCookie[], seeds: readonly string[]): void {
    const ports = new Set(["", ...seeds.map((seed) => new URL(seed).port)]);
    for (const { name: key, domain, expires, value, path, secure, httpOnly } of saved) {
      const hostname = domain.replace(/^\./, "").toLowerCase();
      const cookie = new Cookie({ key, value, path, secure, httpOnly, domain: hostname.replace(/^\[|\]$/g, "") });
      cookie.hostOnly = !domain.startsWith(".") || ownerOf(hostname) === null;
      cookie.expires = expiryOf(expires === -1 ? Number.POSITIVE_INFINITY : expires * 1_000);
      for (const port of ports) this.#change({ hostname, port }, (site) => site.put(cookie));
    }
  }

  /** All cookies that are valid now, for a saved session. */
  get saved(): readonly SavedCookie[] {
    // Each port has the same ones.
    const all = new Map([...this.#sites.values()].flatMap((site) => site.valid()).map((one) => [keyOf(one), one]));
    return [...all.values()].map(savedOf);
  }

  /** The cookies to send with a request. Those with longer paths come first (RFC 6265, 5.4). */
  cookiesFor(url: string): readonly SavedCookie[] {
    const page = new URL(url);
    const cookies = this.#sites.get(siteKey(page))?.jar.getCookiesSync(withRawPath(page), { expire: false }) ?? [];
    return cookies.map(savedOf).sort((one, other) => other.path.length - one.path.length);
  }

  /** The value of the `Cookie` header for a request; empty: none is sent. */
  header(url: string): string {
    const pairs = this.cookiesFor(url).map(({ name, value }) => (name === "" ? value : `${name}=${value}`));
    const header = pairs.join("; ");
    if (header.length <= MAX_HEADER_CHARS) return header;
    return header.slice(0, Math.max(0, header.lastIndexOf("; ", MAX_HEADER_CHARS)));
  }

  #change(host: Pick<URL, "hostname" | "port">, change: (site: SiteStore) => void): void {
    const key = siteKey(host);
    const site = this.#sites.get(key) ?? new SiteStore(this.#nowMs);
    this.#chars -= site.chars;
    change(site);
    this.#chars += site.chars;
    this.#sites.delete(key);
    if (site.chars > 0) this.#sites.set(key, site);
    for (const [oldest, { chars }] of this.#sites) {
      if (this.#chars <= MAX_CHARS) return;
      this.#chars -= chars;
      this.#sites.delete(oldest);
    }
  }
}

/** The newest cookies of one site. The library's jar selects those that match a request. */
class SiteStore extends Store {
  override synchronous = true;
  readonly jar = new RfcCookieJar(this, { allowSecureOnLocal: false });
  /** Approximate memory use. */
  chars = 0;
  readonly #cookies = new Map<string, Cookie>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    super();
    this.#nowMs = nowMs;
  }

  valid(): Cookie[] {
    return [...this.#cookies.values()].filter((cookie) => expiresMsOf(cookie) > this.#nowMs());
  }

  put(cookie: Cookie): void {
    if (!IS_SENDABLE.test(cookie.key + cookie.value)) return;
    this.#remove(keyOf(cookie));
    if (expiresMsOf(cookie) <= this.#nowMs()) return;
    this.#cookies.set(keyOf(cookie), cookie);
    this.chars += sizeOf(cookie);
    const [oldest = ""] = this.#cookies.keys();
    if (this.#cookies.size > MAX_PER_SITE) this.#remove(oldest);
  }

  #remove(key: string): void {
    const cookie = this.#cookies.get(key);
    if (cookie !== undefined) this.chars -= sizeOf(cookie);
    this.#cookies.delete(key);
  }

  /** Finds none, so that a replaced cookie counts as new. */
  override findCookie = synchronous(() => undefined) as Store["findCookie"];
  override findCookies = synchronous(() => this.valid()) as Store["findCookies"];
  override putCookie = synchronous((cookie) => this.put(cookie as Cookie)) as Store["putCookie"];
}

/** A synchronous store passes its result to the callback, which is the last argument. */
function synchronous<T>(result: (first: unknown) => T): (...parameters: unknown[]) => unknown {
  return (...parameters) => (parameters.at(-1) as Callback<T>)(null, result(parameters[0]));
}

function savedOf(cookie: Cookie): SavedCookie {
  const { key: name, value, hostOnly, secure, httpOnly } = cookie;
  const host = cookie.domain?.includes(":") === true ? `[${cookie.domain}]` : (cookie.domain ?? "");
  const expires = cookie.expires instanceof Date ? Math.ceil(cookie.expires.getTime() / 1_000) : -1;
  return { name, value, domain: hostOnly ? host : `.${host}`, path: cookie.path ?? "/", expires, httpOnly, secure };
}

const keyOf = ({ key, domain, path }: Cookie): string => `${key};${domain};${path}`;

const sizeOf = (cookie: Cookie): number => keyOf(cookie).length + cookie.value.length + 400;

const expiryOf = (epochMs: number): Date | null => (epochMs > LATEST_MS ? null : new Date(Math.max(0, epochMs)));

const expiresMsOf = ({ expires }: Cookie): number =>
  expires instanceof Date ? expires.getTime() : Number.POSITIVE_INFINITY;

/** Browsers compare paths as they are written, but the library decodes that of the URL. */
const withRawPath = ({ origin, pathname }: URL): string => origin + pathname.replaceAll("%", "%25");

const ownerOf = (host: string): string | null => publicSuffixes().getDomain(host, { allowPrivateDomains: true });

/** Servers on other ports of a machine are other sites, but http and https of one name are the same. */
function siteKey({ hostname, port }: Pick<URL, "hostname" | "port">): string {
  return `${ownerOf(hostname) ?? hostname}:${port}`;
}
