/** Decides whether a request that the crawl's own action has caused only reads. In doubt, it does not. Pure. */
import { COMMAND_NAME, isCommandUrl } from "./command-urls.ts";
import { isActionLabel, isActionUrl, namesAction } from "./site-actions.ts";

export interface SiteRequest {
  readonly method: string;
  readonly url: string;
  /** Lower-case names, without proxy headers. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
const METHOD_OVERRIDES = ["x-http-method-override", "x-http-method", "x-method-override"];
const MAX_BODY_BYTES = 64 * 1024;
/** A member or parameter that selects a part of a list, with its value. */
const POSITION =
  /(?<=^|[?&]|")((?:paged?|page_?(?:number|no|index)|offset|skip|start|from)(?:":\s*"?|=)\d+|(?:cursor|after|page_?token|continuation)(?:":\s*|=)(?:"[^"]*"|[^&,}]*))/gi;
/** The extension of a file, as opposed to that of a program on the server. */
const FILE = /\.(?!(?:php\d?|as[hmp]x?|jspx?|cgi|cfm|pl|do|action)$)[a-z][a-z\d]{0,11}$/i;
const CACHE_BUSTER = /^(?:_|v|ver|version|t|h|hash|md5|sha\d*|checksum|rev|[\da-f.]+)$/i;
/** Parameters that select a part of a list, or its order. `page=Moss` and `order=7` name objects. */
const LIST_PARAMETERS = [
  /^(?:paged?|pg|page_?(?:number|num|no|index|size)|per_?page|offset|skip|start|limit|year|month)=\d+$/i,
  /^(?:sort|order)(?:_?(?:by|dir|order))?=[-+]?[a-z_.,:]*$|^(?:dir|direction)=(?:asc|desc)$/i,
  /^(?:cursor|page_?token|continuation)=/i,
];
const PAGE_PARTS = /^(?:script|style|font|worker|video|audio|track|iframe|frame)$/;
/** A field of `multipart/form-data`, with the beginning of its value. */
const FORM_PART = /; name="([^"]{1,200})"\r\n\r\n(.{0,200})/g;
/** Such as `/posts/7/…`: what follows an object may be done to it. */
const AFTER_IDENTIFIER = /\/(?:\d+|[\da-f-]{16,})\/[^/]/i;

/**
 * What the request has in common with those that read other parts of the same data.
 *
 * @returns `undefined` if there are no such requests
 */
export function endpointOf({ method, url, body }: SiteRequest): string | undefined {
  if (method === "GET") return url.split("?", 1)[0]?.replace(/\/\d+\b/g, "/0");
  const whole = `${url}&${textOf(body)}`;
  const rest = whole.replace(POSITION, (position) => /^\w+/.exec(position)?.[0] ?? "");
  return method === "POST" && rest !== whole && textOf(body) !== "" ? `POST ${rest}` : undefined;
}

/** @param isKnown - the site's pages use its endpoint by themselves */
export function isReadOnly(request: SiteRequest, isKnown: boolean): boolean {
  const { method, url, headers, body } = request;
  if (METHOD_OVERRIDES.some((name) => name in headers) || isActionUrl(url) || hasMutation(url)) return false;
  if (method === "POST") return isKnown || isGraphQlQuery(textOf(body));
  return SAFE_METHODS.has(method) && body === undefined;
}

/**
 * Whether the owner of a crawl has declared that the request only reads, and nothing in it says otherwise. One address
 * often serves both purposes.
 *
 * @param addresses - each stands for itself with any query. One that ends in `/` also stands for those below it
 */
export function isDeclaredRead({ method, url, headers, body }: SiteRequest, addresses: readonly string[]): boolean {
  // A preflight precedes the request.
  if ((method !== "POST" && method !== "OPTIONS") || !addresses.some((one) => isCovered(url, one))) return false;
  const text = body?.toString() ?? "";
  const fields = [...new URL(url).searchParams, ...fieldsOf(text)];
  const form = new URL(`http://site.invalid/?${new URLSearchParams(fields).toString()}`);
  const isOverridden =
    METHOD_OVERRIDES.some((name) => name in headers) || /(?:^|[?&"])_method\b/.test(`${url}&${text}`);
  const isMutation = hasMutation(form.href) || /(?:^|["}]|\\n)\s*mutation\b[\s\w]{0,200}[({@]/.test(text);
  const isCommand =
    isCommandUrl(form, false) || fields.some(([name, value]) => COMMAND_NAME.test(name) && namesAction(value));
  return !isOverridden && !isMutation && !isCommand;
}

function isCovered(url: string, written: string): boolean {
  const address = URL.parse(written)?.href;
  if (address === undefined || !url.startsWith(address)) return false;
  const rest = url.slice(address.length);
  // Parsing adds a slash to a bare host, which must not open the whole site.
  if (!written.endsWith("/")) return rest === "" || rest.startsWith(address.includes("?") ? "&" : "?");
  // The owner has not seen this part. The body counts as a query.
  return !isActionUrl(`http://site.invalid/${rest.split("?", 1)[0]}?body`);
}

/** The texts at the top of a JSON body, or the fields of a form. Scripts often declare another type, or none. */
function fieldsOf(body: string): [name: string, value: string][] {
  if (body.startsWith("--")) return [...body.matchAll(FORM_PART)].map(([, name = "", value = ""]) => [name, value]);
  try {
    const members = [JSON.parse(body) as object]
      .flat()
      .flatMap((one) => (one instanceof Object ? Object.entries(one) : []));
    return members.filter(([, value]) => typeof value === "string");
  } catch {
    return [...new URLSearchParams(body)];
  }
}

/**
 * For a read-only request of a control whose purpose is unknown, since some sites change data on `GET`.
 *
 * @returns `anonymous`: it names no object to change, and without cookies no session either
 */
export function trustIn({ method, url, headers }: SiteRequest, isKnown: boolean): "full" | "anonymous" | "none" {
  const { pathname, searchParams } = new URL(url);
  const isPlain = [...searchParams.keys()].every((name) => CACHE_BUSTER.test(name));
  // A script with a callback is the answer of a program.
  const isCode = PAGE_PARTS.test(headers["sec-fetch-dest"] ?? "") || /\.(?:m?js|css|wasm)$/.test(pathname);
  const isPart = isCode && !/callback|jsonp/i.test(url);
  if (isKnown || isPart || method !== "GET" || (isPlain && FILE.test(pathname))) return "full";
  return namesObject(new URL(url), URL.parse(headers["referer"] ?? "")) ? "none" : "anonymous";
}

/** @param page - that sends the request. The crawl has requested its address already */
function namesObject({ origin, pathname, searchParams }: URL, page: URL | null): boolean {
  const own = page?.origin === origin && page.pathname === pathname ? page.searchParams : undefined;
  const others = [...searchParams].filter(
    ([name, value]) => own?.has(name, value) !== true && !LIST_PARAMETERS.some((one) => one.test(`${name}=${value}`)),
  );
  if (own !== undefined && others.length === 0) return false;
  // In `/like.php?page=7`, the page is the object.
  const isCommand = isActionLabel(pathname.split("/").findLast((segment) => segment !== "") ?? "");
  const names = isCommand ? [...searchParams.keys()] : others.map(([name]) => name);
  return AFTER_IDENTIFIER.test(pathname) || names.some((name) => !CACHE_BUSTER.test(name));
}

const textOf = (body: Buffer | undefined): string =>
  body === undefined || body.length > MAX_BODY_BYTES ? "" : body.toString();

const hasMutation = (url: string): boolean => /[?&]query=(?:\s|\+|%20|%0A)*mutation\b/i.test(url);

/** GraphQL declares in each request whether it writes. */
function isGraphQlQuery(body: string): boolean {
  const isQuery = (operation: unknown) => {
    const { query, ...others } = { ...(operation as Record<string, unknown>) };
    const isGraphQl = Object.keys(others).every((name) => ["variables", "operationName", "extensions"].includes(name));
    const text = isGraphQl && typeof query === "string" ? query : "";
    return /^\s*(?:\{|(?:query|fragment)\b[^{]*\{)/.test(text) && !/\b(?:mutation|subscription)\b/.test(text);
  };
  try {
    const operations = [JSON.parse(body) as unknown].flat();
    return operations.length > 0 && operations.every(isQuery);
  } catch {
    return false;
  }
}
