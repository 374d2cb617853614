/** How a crawl identifies itself to sites: its request headers and its name in robots.txt. Pure. */
import { unescape as percentDecoded } from "node:querystring";
import { isPageOrData, PART_HEADERS, variedHeaders } from "../../../archive/captures/variant-choice.ts";
import type { HeaderField } from "../../../archive/warc/index.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { SeedCredentials } from "../../../model/crawls/seed-credentials.ts";
import type { SecretMasker } from "../../sessions/secret-masker.ts";
import { ROBOT_NAME } from "../robots/robots.ts";
import { siteOf } from "../scope/scope.ts";

type Settings = Pick<CrawlConfig, "userAgent" | "contact" | "headers">;

export interface RequestHeaders {
  readonly sent: Readonly<Record<string, string>>;
  /** Those that may be secret are left out of the archive. */
  readonly stored: Readonly<Record<string, string>>;
  /** They may be sent only to an authenticated server. */
  readonly isSecret: boolean;
  /** With a saved session or credentials, no cookies or credentials are archived, including those that the response sets. */
  readonly isLoggedIn?: boolean;
}

/** @param browserHeaders - headers of a request that a browser makes, with lower-case names; the settings are added to them */
export type HeadersFor = (url: string, browserHeaders?: Readonly<Record<string, string>>) => RequestHeaders;

const CRAWLER_AGENT = `${ROBOT_NAME}/1.0 (web archive)`;
/**
 * The version is that for which Playwright was made. The installed one is unknown when the first page is fetched, and
 * can differ between browser pods.
 */
const BROWSER_AGENT = `Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/161.0.0.0 Safari/537.36 ${CRAWLER_AGENT}`;
const PLAIN = /^(?:accept(?:-.*)?|dnt|from|referer|sec-.*|upgrade-insecure-requests)$/i;

/** Such a crawl never falls back to HTTP, where others could read what it sends. */
export function hasSecrets({ headers = {}, session }: Pick<CrawlConfig, "headers" | "session">): boolean {
  return session !== undefined || Object.keys(headers).some((name) => !PLAIN.test(name));
}

/**
 * The configured headers go to the registered domains of the seeds. Those that may be secret go without encryption only
 * where a seed does, too.
 */
export function crawlHeaders(settings: Settings, seeds: readonly string[]): HeadersFor {
  const named = Object.entries(settings.headers ?? {}).map(([name, value]) => [name.toLowerCase(), value] as const);
  const open = Object.fromEntries(named.filter(([name]) => PLAIN.test(name)));
  const secret = Object.fromEntries(named.filter(([name]) => !PLAIN.test(name)));
  const hasSecretHeaders = Object.keys(secret).length > 0;
  const namedSeeds = named.length === 0 ? [] : seeds;
  const sites = new Set(namedSeeds.map(siteOf));
  const unencrypted = new Set(namedSeeds.filter((seed) => !isEncrypted(seed)).map(siteOf));
  return (url, browserHeaders) => {
    const plain =
      browserHeaders === undefined ? headersOfCrawler(settings) : headersInBrowser(settings, browserHeaders);
    const site = named.length === 0 ? "" : siteOf(url);
    if (!sites.has(site)) return { sent: plain, stored: plain, isSecret: false };
    const stored = { ...plain, ...open };
    if (!hasSecretHeaders || !(isEncrypted(url) || unencrypted.has(site)))
      return { sent: stored, stored, isSecret: false };
    // Headers that the page sends itself, such as its session cookies, are newer.
    const sent = browserHeaders === undefined ? { ...stored, ...secret } : { ...secret, ...stored };
    return { sent, stored, isSecret: true };
  };
}

/** One that the settings name takes precedence. */
export function withReferer(headers: RequestHeaders, referer: string | undefined): RequestHeaders {
  if (referer === undefined) return headers;
  return { ...headers, sent: { referer, ...headers.sent }, stored: { referer, ...headers.stored } };
}

/** For all requests of a crawl with a browser. Sites send other pages to robots, and tie sessions to the user agent. */
export const browserAgentOf = ({ userAgent = BROWSER_AGENT, contact }: Settings): string =>
  withContact(userAgent, contact);

export function withAgent(headers: RequestHeaders, userAgent: string | undefined): RequestHeaders {
  if (userAgent === undefined) return headers;
  const agent = { "user-agent": userAgent };
  return { ...headers, sent: { ...headers.sent, ...agent }, stored: { ...headers.stored, ...agent } };
}

/** Some sites send data instead of the page to a client that accepts anything. The settings take precedence. */
export function asForPage(headers: RequestHeaders): RequestHeaders {
  if (headers.sent["accept"] !== "*/*") return headers;
  const accept = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
  return { ...headers, sent: { ...headers.sent, accept }, stored: { ...headers.stored, accept } };
}

/**
 * The headers of a browser's request that are archived. Replay needs to know by which ones the site chose its response,
 * so of those that may be secret the names are kept.
 */
export function withVariantHeaders(
  { stored }: RequestHeaders,
  browserHeaders: Readonly<Record<string, string>>,
  response: readonly HeaderField[],
): RequestHeaders["stored"] {
  const names = variantHeadersOf(browserHeaders, response).filter((name) => stored[name] === undefined);
  const kept = names.map((name) => [name, PART_HEADERS.has(name) ? (browserHeaders[name] ?? "") : ""] as const);
  return { ...stored, ...Object.fromEntries(kept) };
}

/** Those headers of a browser's request without which the site may send another page, or other data. */
export function variantHeadersOf(
  browserHeaders: Readonly<Record<string, string>>,
  response: readonly HeaderField[],
): readonly string[] {
  const names = isPageOrData(response) ? [...variedHeaders(response), ...PART_HEADERS] : [];
  return names.filter((name) => Object.hasOwn(browserHeaders, name));
}

const CREDENTIAL_HEADERS = ["cookie", "authorization"] as const;
/** Browser request headers that sites need for the response and that carry no credentials. */
const ANONYMOUS =
  /^(?:accept(?:-.*)?|cache-control|content-type|dnt|origin|pragma|priority|range|referer|sec-.*|upgrade-insecure-requests|user-agent|x-requested-with)$/;

/** Adds Basic authentication to the requests for the origins that have credentials, without waiting for a challenge. */
export function crawlHeadersWithCredentials(baseHeaders: HeadersFor, credentials: SeedCredentials): HeadersFor {
  const named = Object.entries(credentials).map(
    ([origin, userInfo]) =>
      [URL.parse(origin)?.origin, `Basic ${Buffer.from(percentDecoded(userInfo)).toString("base64")}`] as const,
  );
  // Sites redirect to their encrypted form. The other direction would expose the password.
  const upgraded = named.map(([origin, value]) => [origin?.replace(/^http:/, "https:"), value] as const);
  const byOrigin = new Map([...upgraded, ...named]);
  if (byOrigin.size === 0) return baseHeaders;
  const domains = new Set([...byOrigin.keys()].map((origin) => origin?.startsWith("http") && siteOf(origin)));
  return (url, browserHeaders) => {
    const headers = baseHeaders(url, browserHeaders);
    // Cookies that the site sets in return are credentials too, and they go to other hosts and ports of its domain.
    if (!domains.has(siteOf(url))) return headers;
    const open = Object.entries(headers.stored).filter(
      ([name]) => browserHeaders === undefined || ANONYMOUS.test(name),
    );
    const anonymous = { ...headers, stored: Object.fromEntries(open), isLoggedIn: true };
    const authorization = byOrigin.get(new URL(url).origin);
    if (authorization === undefined) return anonymous;
    return { ...anonymous, sent: { authorization, ...headers.sent }, isSecret: true };
  };
}

export interface LoginParts {
  /** Whether cookies are sent with a request for a URL. */
  readonly hasCookies: (url: string) => boolean;
  readonly secrets: Pick<SecretMasker, "learn">;
}

/** For a crawl with a saved session. */
export function crawlHeadersWithLogin(baseHeaders: HeadersFor, { hasCookies, secrets }: LoginParts): HeadersFor {
  return (url, browserHeaders) => {
    const { sent, stored, isSecret } = baseHeaders(url, browserHeaders);
    // Some of them are generated by scripts.
    for (const name of CREDENTIAL_HEADERS) secrets.learn(browserHeaders?.[name] ?? "");
    const open = Object.entries(stored).filter(([name]) => browserHeaders === undefined || ANONYMOUS.test(name));
    return {
      sent,
      stored: Object.fromEntries(open),
      isSecret: isSecret || hasCookies(url) || CREDENTIAL_HEADERS.some((name) => browserHeaders?.[name] !== undefined),
      isLoggedIn: true,
    };
  };
}

const isEncrypted = (url: string): boolean => url.startsWith("https:");

function headersOfCrawler({ userAgent, contact }: Settings): Readonly<Record<string, string>> {
  const name = userAgent ?? CRAWLER_AGENT;
  return {
    "user-agent": withContact(name, contact),
    accept: "*/*",
    "accept-encoding": "gzip",
    ...senderOf(contact),
  };
}

function headersInBrowser(
  settings: Settings,
  headers: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return { ...headers, "user-agent": browserAgentOf(settings), ...senderOf(settings.contact) };
}

const senderOf = (contact = ""): Readonly<Record<string, string>> =>
  contact.includes("@") && !contact.includes("/") ? { from: contact } : {};

/** By convention the contact is in the parentheses, and a URL has a leading plus sign. */
function withContact(name: string, contact: string | undefined): string {
  if (contact === undefined) return name;
  const text = /^https?:/i.test(contact) ? `+${contact}` : contact;
  return name.endsWith(")") ? `${name.slice(0, -1)}; ${text})` : `${name} (${text})`;
}

/** The crawl's name in robots.txt rules. */
export function robotNameOf({ userAgent = "" }: Settings): string {
  const named = /^[^(]*\(compatible; *([\w-]+)/i.exec(userAgent)?.[1] ?? /^([\w-]+)/.exec(userAgent)?.[1] ?? ROBOT_NAME;
  return /^mozilla$/i.test(named) ? ROBOT_NAME : named.toLowerCase();
}
