/**
 * Names the sites of a collection, and decides which site a URL belongs to. Like the keys of captures, a site does not
 * depend on the scheme, on `www.`, on upper case, or on a final slash. Pure.
 *
 *     town.example                  the whole host
 *     town.example/club/            /club and everything below it, but not /club2
 *     town.example/chess.html       that page, with any query
 *     town.example/club.php?id=7    that page, with at least these parameters
 */

export interface Site {
  readonly host: string;
  /**
   * The folder or page that the site covers, such as `/club/`, as `parseSite` normalises it. Absent if the site is a whole
   * host.
   */
  readonly path?: string;
}

/** What an export selects: one site of a collection's list, or all sites on a host and its subdomains. */
export interface SelectedSite extends Site {
  readonly isDomain?: boolean;
}

export const SITE_HOST = { pattern: "^([-_.a-z0-9]+|\\[[.:0-9a-f]+\\])(:[0-9]{1,5})?$", maxLength: 260 } as const;
/**
 * The path of a site. Its length is limited because collection, host and path together are the key under which the journal
 * stores the site's record, and such keys have a maximum length.
 */
export const SITE_PATH = { pattern: "^/[!-~]+$", maxLength: 512 } as const;
export const SITE_URL = { minLength: 1, maxLength: 2_048 } as const;

const HOST = new RegExp(SITE_HOST.pattern);
/**
 * Texts that are refused although a URL parser would accept them: a path alone, or a placeholder in a spreadsheet, such as
 * `n/a` or `12`, which would become `0.0.0.12`.
 */
const NO_ADDRESS = /^(?:[-/.]|\d+(?:\.\d+){0,2}$|n\/a$)/i;
/**
 * A path that ends with one of these extensions is a single page. Any other is a folder, even with a dot, as in `/~j.doe` or
 * `/v1.2`.
 */
const PAGE = /\.(?:[sxp]?html?|php\d?|aspx?|jspx?|cfm|cgi|pdf|txt|xml|rss|atom|docx?|odt)$/;
const FRONT_PAGE = /\/(?:index|default|home)\.(?:[sxp]?html?|php\d?|aspx?|jspx?|cfm|cgi)$/;
/** Parameters that come with copied links, and select no content. */
const TRACKING = /^(?:utm_\w+|fbclid|gclid|msclkid|igshid|mc_[ce]id|phpsessid|jsessionid)=/;

export const plainHost = (host: string): string => host.replace(/^www\d*\./, "");

/**
 * The text that identifies a site in its collection: host without `www.`, and path, as in `town.example/club/`. `parseSite`
 * accepts it.
 */
export const addressOfSite = ({ host, path = "" }: Site): string => plainHost(host) + path;

/**
 * Whether a site is one page, such as `town.example/chess.html`, and not a folder or a whole host.
 *
 * @param address - as `addressOfSite` returns it
 */
export const isSinglePage = (address: string): boolean => /\?|\/[^/]+$/.test(address);

export type ParsedSite =
  | {
      readonly site: Site;
      /** Where a crawl starts: the text as a URL, with `https` if it had no scheme. */
      readonly url: string;
      readonly problem?: undefined;
    }
  | { readonly site?: undefined; readonly url?: undefined; readonly problem: string };

/**
 * Parses a host or a URL as people type it. An error message never quotes the typed text, because that may contain a password.
 */
export function parseSite(typed: string): ParsedSite {
  const text = typed.trim();
  const url = URL.parse(/^[a-z]+:\//i.test(text) ? text : `https://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol) || NO_ADDRESS.test(text) || !HOST.test(hostOf(url)))
    return { problem: "use a host or an http or https URL, such as example.org/club/" };
  if (url.username !== "" || url.password !== "")
    return { problem: "use a web address without a user name or a password" };
  if (/[\n\r\t]|[ ,;](?:https?:\/\/|www\.)/i.test(text)) return { problem: "use one address for each site" };
  url.hash = "";
  const [host, path] = [hostOf(url), pathOf(url)];
  if (host.length > SITE_HOST.maxLength || path.length > SITE_PATH.maxLength || url.href.length > SITE_URL.maxLength)
    return { problem: `the address is too long: its path may have ${SITE_PATH.maxLength} characters` };
  return { site: path === "/" ? { host } : { host, path }, url: url.href };
}

/** Whether a site is a part of a host and the URL names that whole host, as when a deleted folder redirects to the home page. */
export function leadsToOwnRoot({ host = "", path }: Partial<Site>, url = ""): boolean {
  const target = path === undefined ? undefined : parseSite(url).site;
  return target !== undefined && addressOfSite(target) === plainHost(host);
}

function hostOf({ host }: URL): string {
  return host.replace(/\.(?=(?::\d+)?$)/, "");
}

function pathOf(url: URL): string {
  const { page, parameters } = placeOf(url);
  if (parameters.length > 0) return `${page || "/"}?${parameters.join("&")}`;
  if (FRONT_PAGE.test(page)) return pathOf(new URL(url.origin + page.replace(FRONT_PAGE, "/")));
  return PAGE.test(page) ? page : `${page}/`;
}

interface Place {
  /** The path without a final slash. */
  readonly page: string;
  readonly parameters: readonly string[];
}

function placeOf({ pathname, search }: Pick<URL, "pathname" | "search">): Place {
  const parameters = comparable(search.slice(1)).split("&");
  return {
    page: comparable(pathname).replace(/\/+/g, "/").replace(/\/$/, ""),
    parameters: parameters.filter((one) => one !== "" && !TRACKING.test(one)).sort(),
  };
}

/**
 * Normalises a path or query for comparison: decodes needless escapes, so that `/%7Edoe` equals `/~doe`, and converts to lower
 * case.
 */
function comparable(text: string): string {
  const unescaped = text.replace(/%(?:[0-9a-f]{2})?/gi, (escaped) => {
    if (escaped === "%") return "%25";
    const sign = String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
    return /[\w~.,:@!()*-]/.test(sign) ? sign : escaped;
  });
  return unescaped.toLowerCase();
}

/** Whether the URL lies in the site. It may also lie in a more specific site; `siteFinder` chooses between them. */
export function isInSite(site: Site, url: string): boolean {
  return siteFinder([site])(url) !== undefined;
}

/**
 * Returns a function that finds the site to which a URL belongs. If several match, the most specific wins, such as
 * `town.example/club/` over `town.example`. The sites are indexed once, so that a lookup need not try each of them.
 */
export function siteFinder<S extends Site>(sites: Iterable<S>): (url: string) => S | undefined {
  const plain = new Map<string, S>();
  /**
   * The sites whose address has a query. Each is listed under one key, made of its page and one of its parameters, such as
   * `town.example/club.php?id=7`. A parameter that gives an unused key is preferred, so that a lookup has few sites to check.
   */
  const withQuery = new Map<string, { readonly site: S; readonly wanted: readonly string[] }[]>();
  for (const site of sites) {
    const [page = "", query] = addressOfSite(site).split(/\?(.*)/s);
    const place = page.replace(/\/$/, "");
    if (query === undefined) plain.set(place, site);
    else {
      const wanted = query.split("&");
      const keys = wanted.map((one) => `${place}?${one}`);
      const key = keys.find((one) => !withQuery.has(one)) ?? `${place}?${wanted[0]}`;
      withQuery.set(key, [...(withQuery.get(key) ?? []), { site, wanted }]);
    }
  }
  return (text) => {
    const url = URL.parse(text);
    if (url === null) return undefined;
    const { page, parameters } = placeOf(url);
    const place = plainHost(hostOf(url)) + page;
    const [best] = [...new Set(parameters)]
      .flatMap((one) => withQuery.get(`${place}?${one}`) ?? [])
      .filter(({ wanted }) => wanted.every((one) => parameters.includes(one)))
      .sort((one, other) => other.wanted.length - one.wanted.length);
    let found = best?.site ?? plain.get(place);
    let end = place.lastIndexOf("/", SITE_HOST.maxLength + SITE_PATH.maxLength);
    for (; found === undefined && end > 0; end = place.lastIndexOf("/", end - 1))
      found = plain.get(place.slice(0, end));
    return found;
  };
}
