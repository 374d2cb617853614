/** Converts cookies as tools and browser extensions export them to the form of Playwright. Errors never quote them. Pure. */
import { candidatesOf, readUrlFields } from "../../platform/url-lists/url-list.ts";
import { CrawlError } from "../crawl/errors.ts";

/** Not validated yet. */
type Cookie = Readonly<Record<string, unknown>>;

export const unreadable = (reason: string): CrawlError => new CrawlError("SESSION_UNREADABLE", { reason });

/** Prefix of the domain of an HttpOnly cookie. */
const HTTP_ONLY = /^#HttpOnly_/i;
const FLAG = /^(?:true|false)$/i;
const SAME_SITE = new Map([
  ["strict", "Strict"],
  ["lax", "Lax"],
  ["none", "None"],
  ["no_restriction", "None"],
]);
/** Chromium counts microseconds since 1601, and some tools copy them unchanged. */
const SECONDS_1601_TO_1970 = 11_644_473_600;
/** The last time that browsers accept, in the year 9999. */
const LAST_SECOND = 253_402_300_799;

/**
 * A cookie in the JSON of Playwright, Puppeteer, Selenium, Cookie-Editor, EditThisCookie or Cookie Quick Manager.
 *
 * @param site - for a cookie that names none
 */
export function cookieOfJson(exported: unknown, site: string | undefined): Cookie {
  const members = new Map(
    Object.entries(exported ?? {}).map(([name, value]) => [name.toLowerCase(), value as unknown]),
  );
  const member = (...names: readonly string[]) =>
    names.map((name) => members.get(name)).find((value) => value !== undefined && value !== null);
  const domain = member("domain", "host raw", "host", "url") ?? site;
  const hostOnly = member("hostonly", "this domain only raw");
  const sameSite = sameSiteOf(member("samesite", "samesite raw"));
  const secure = isTrue(member("secure", "issecure", "send for raw"));
  const expires = member("expires", "expirationdate", "expiry", "expires raw");
  return {
    name: member("name", "name raw"),
    value: member("value", "content raw") ?? "",
    domain:
      typeof domain === "string" ? domainOf(domain, hostOnly === undefined ? undefined : !isTrue(hostOnly)) : domain,
    path: member("path", "path raw") ?? "/",
    expires: isTrue(member("session")) ? -1 : secondsOf(expires),
    httpOnly: isTrue(member("httponly", "ishttponly", "http only raw")),
    secure,
    // Chromium refuses `None` without `Secure`, which Firefox exports for cookies without the attribute.
    ...(sameSite === undefined || (sameSite === "None" && !secure) ? {} : { sameSite }),
  };
}

/** `cookies.txt`, rows of a browser's developer tools, a `Cookie` header, or a request that contains one. */
export function cookiesOfText(text: string, site: string | undefined): readonly Cookie[] {
  const lines = text
    .split(/\r\n|\r|\n/)
    .map((line, index) => ({ line: line.trimStart(), number: index + 1 }))
    .filter(({ line }) => line.trim() !== "" && (!/^(?:#|\/\/)/.test(line) || HTTP_ONLY.test(line)));
  const request = requestOf(lines.map(({ line }) => line.trim()));
  if (request !== undefined) return cookiesOfHeader(request.header, request.site ?? site);
  return lines
    .filter(({ line }) => !/^name\tvalue\t/i.test(line))
    .map(({ line, number }) => {
      const cookie = netscapeCookie(line) ?? tableCookie(line);
      if (cookie === undefined) throw unreadable(`line ${number} is not a cookie: expected 7 tab-separated fields`);
      return cookie;
    });
}

function netscapeCookie(line: string): Cookie | undefined {
  const text = line.replace(HTTP_ONLY, "");
  // What was copied out of a page or a terminal may have lost its tabs.
  const separator = text.includes("\t") ? "\t" : " ";
  const fields = separator === "\t" ? text.split("\t") : text.trim().split(/\s+/);
  const [host = "", subdomains = "", path = "", secure = "", expires = "", name, ...value] = fields;
  if (name === undefined || !FLAG.test(subdomains) || !FLAG.test(secure) || Number.isNaN(Number(expires))) {
    return undefined;
  }
  return {
    name,
    value: value.join(separator).trimEnd(),
    // Cookie Quick Manager writes its flags in lower case, and this one with the opposite meaning.
    domain: domainOf(host, subdomains === subdomains.toLowerCase() ? undefined : isTrue(subdomains)),
    path: path === "" ? "/" : path,
    expires: secondsOf(expires),
    httpOnly: text !== line,
    secure: isTrue(secure),
  };
}

/** The columns of Chromium and Firefox begin alike. */
function tableCookie(line: string): Cookie | undefined {
  const [name, value, domain = "", path = "", expires, size = "", httpOnly, secure] = line.split("\t");
  if (!path.startsWith("/") || !/^\d+$/.test(size)) return undefined;
  return cookieOfJson({ name, value, domain, path, expires, httpOnly, secure }, undefined);
}

interface Request {
  readonly header: string;
  readonly site: string | undefined;
}

function requestOf(lines: readonly string[]): Request | undefined {
  const [first = ""] = lines;
  if (/^curl(?:\.exe)?\s/.test(first)) return curlRequest(lines.join("\n"));
  // Developer tools put the value on the next line.
  const values = (name: RegExp) =>
    lines.flatMap((line, at) => (name.test(line) ? [line.replace(name, "").trim() || (lines[at + 1] ?? "")] : []));
  const headers = values(/^cookie(?::|$)/i);
  if (headers.length > 0) return { header: headers.join("; "), site: values(/^(?:host|:authority)(?::|$)/i)[0] };
  const arePairs = lines.length > 0 && lines.every((line) => /^[^\s=;]+=[^\t]*$/.test(line));
  return arePairs ? { header: lines.join("; ").replace(/^(["'])(.*)\1$/, "$2"), site: undefined } : undefined;
}

/** "Copy as cURL", for a POSIX shell or for `cmd`, which escapes with `^`. */
function curlRequest(command: string): Request {
  const plain = command.includes('^"') ? command.replace(/\^(.)/gs, "$1") : command;
  const words = Array.from(
    plain.matchAll(/\$'((?:[^'\\]|\\.)*)'|'([^']*)'|"((?:[^"\\]|\\.)*)"|(\S+)/gs),
    ([, ansi, single, double, bare]) => single ?? bare ?? unescaped(ansi ?? double ?? ""),
  );
  const headers = words.flatMap((word, at) => {
    if (/^(?:-b|--cookie)$/.test(words[at - 1] ?? "")) return word;
    return /^cookie:/i.test(word) ? word.slice("cookie:".length) : [];
  });
  const site = words.find((word, at) => /^https?:\/\//.test(word) && !/^(?:-e|--referer)$/.test(words[at - 1] ?? ""));
  return { header: headers.join("; "), site };
}

const unescaped = (text: string): string =>
  text.replace(/\\(?:u([\da-f]{4})|([0-7]{3})|(.))/gis, (_all, hex?: string, octal?: string, other?: string) =>
    other === undefined ? String.fromCharCode(Number.parseInt(hex ?? octal ?? "", hex === undefined ? 8 : 16)) : other,
  );

/** A header does not say where its cookies may go, so they go to one host, and unencrypted only if the site says so. */
function cookiesOfHeader(header: string, site: string | undefined): readonly Cookie[] {
  const pairs = header.split(";").filter((pair) => pair.includes("="));
  if (pairs.length === 0) return [];
  const [url] = readUrlFields([site ?? ""]).urls.flatMap(candidatesOf);
  if (url === undefined) throw unreadable("a Cookie header does not name its site, so specify the site too");
  const { hostname: domain, protocol } = new URL(url);
  return pairs.map((pair) => {
    const at = pair.indexOf("=");
    return { name: pair.slice(0, at).trim(), value: pair.slice(at + 1).trim(), domain, secure: protocol === "https:" };
  });
}

/** wget appends the port, and some extensions write a URL. @param hasSubdomains - `undefined`: a leading dot says so */
function domainOf(text: string, hasSubdomains: boolean | undefined): string {
  const place = text.trim().replace(/^https?:\/\//i, "");
  const host = URL.parse(`https://${place.replace(/^\./, "")}`)?.hostname;
  if (host === undefined) throw unreadable("it contains an invalid host name");
  return (hasSubdomains ?? place.startsWith(".")) ? `.${host}` : host;
}

/** Seconds since 1970; -1 for a session cookie. */
function secondsOf(time: unknown): number {
  const isDate = typeof time === "string" && Number.isNaN(Number(time));
  const number = isDate ? Date.parse(time) / 1_000 : Number(time);
  if (!(number > 0)) return -1;
  if (number > 1e16) return Math.min(LAST_SECOND, Math.floor(number / 1e6) - SECONDS_1601_TO_1970);
  return number > LAST_SECOND ? Math.min(LAST_SECOND, Math.floor(number / 1_000)) : number;
}

const isTrue = (value: unknown): boolean => /^(?:true|1|✓)$/i.test(String(value).trim());

function sameSiteOf(value: unknown): Cookie["sameSite"] {
  return typeof value === "string" || typeof value === "number"
    ? SAME_SITE.get(String(value).toLowerCase())
    : undefined;
}
