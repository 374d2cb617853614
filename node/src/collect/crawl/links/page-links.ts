/** Extracts the links and redirects of a fetched page. */

import { decodeContent } from "../../../archive/warc/index.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { routeOf } from "../../../model/captures/page-route.ts";
import { asciiLocation } from "../../../platform/outgoing/web-client.ts";
import { type DecodedText, decodeText } from "../../../search/text/charset.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import { type ReferrerPolicy, refererFor, referrerPolicyOf } from "../fetch/referrer.ts";
import type { LinkSource, Target } from "../frontier/targets.ts";
import { isFormat } from "../report/address-forms.ts";
import { type Omission, omitted, unread } from "../report/omissions.ts";
import { fingerprintOf } from "../report/page-fingerprint.ts";
import type { PageForm } from "../report/page-forms.ts";
import { identityOf } from "../report/page-identity.ts";
import { type PageProblem, pageProblem } from "../report/page-problems.ts";
import { type Contents, PassageReader, passagesOfText, vocabularyOf } from "../report/passages.ts";
import { crawlableUrl } from "../scope/scope.ts";
import { streamOf } from "../warc/held-body.ts";
import { sha1Field } from "../warc/warc-writer.ts";
import { LinkSet, MAX_LINKS } from "./link-set.ts";
import { type ClientRedirect, type HtmlPage, type LinkObserver, promptRefreshLink, readHtml } from "./links.ts";
import { kindOf, marksOf, type PageMarks } from "./page-marks.ts";
import {
  declaredFormat,
  type Format,
  isHtmlType,
  type References,
  type ResourceFormat,
  referencesOf,
  sniffedFormat,
} from "./references.ts";
import { isSearchIndex, searchIndexParts } from "./search-indexes.ts";
import { type PageList, readPageList } from "./xml-lists.ts";

/** Text beyond this is not searched for links. */
const MAX_TEXT_BYTES = 8 * 1024 ** 2;
/** Maximum nesting of frames; deeper ones are not visible. */
const MAX_FRAME_LEVEL = 4;
/** The same for other resources. Modules import each other in long chains. */
const MAX_RESOURCE_LEVEL = 24;
/** Files of one search index. */
const MAX_INDEX_PARTS = 100_000;
/** Room for comments before the root element of XML. */
const HEAD_BYTES = 4_096;

/** An index names sitemaps; some name further indexes. */
const MAX_SITEMAP_HOPS = 3;
/** As many as browsers follow. */
const MAX_HOPS = 20;

export interface PageAnalysis {
  readonly links: readonly Target[];
  /** Where the page redirects, by its status or its content. */
  readonly redirect: Redirect | undefined;
  /** Where a seed redirected to; links are then followed from there too. */
  readonly seed: string | undefined;
  /** The URL was guessed and does not exist. */
  readonly isMissing: boolean;
  /** Only for pages, not for resources. */
  readonly problem: PageProblem | "redirect-loop" | undefined;
  /** A browser would show more of this page. */
  readonly needsBrowser: boolean;
  /** Absent for errors, redirects and resources. */
  readonly forms?: readonly PageForm[] | undefined;
  /** Equal for pages that differ only in numbers and dates; `undefined`: it has no text. */
  readonly fingerprint: string | undefined;
  /** Equal for identical responses at different URLs. Absent for errors, redirects, and resources other than HTML. */
  readonly identity?: string | undefined;
  /** Absent for resources and sitemaps. */
  readonly marks?: PageMarks;
  readonly contents?: Contents;
  /** A link whose path segments repeat endlessly. */
  readonly repeatingLink: string | undefined;
  readonly omissions: readonly Omission[];
  /** Links in scope that are not followed because of the maximum depth. */
  readonly tooDeep: readonly string[];
  /** For what a browser finds in it. */
  readonly source: LinkSource | undefined;
}

export interface Redirect {
  /** `undefined`: out of scope, or too many redirects. */
  readonly target: Target | undefined;
  /** Cookies that the page's scripts set first, each in `Set-Cookie` form. */
  readonly cookies: readonly string[];
}

export interface FollowRules {
  readonly isInScope: (url: string) => boolean;
  /** Maximum link distance from a seed. */
  readonly maxDepth: number;
  /** Whether pages one link outside the scope are taken, at any depth. */
  readonly linkedPages?: boolean | undefined;
}

export const NO_PAGES: FollowRules = { isInScope: () => false, maxDepth: 0 };

export async function linksOf(page: FetchedPage, target: Target, following: FollowRules): Promise<PageAnalysis> {
  const moved = redirection(page);
  if (moved !== undefined)
    return { ...NOTHING, ...redirected({ url: moved, cookies: [] }, afterRedirect(page, target), following) };
  const refused = refusal(locationOf(page), page.url);
  if (refused.omissions.length > 0 || refused.repeatingLink !== undefined) {
    return { ...NOTHING, ...refused, redirect: { target: undefined, cookies: [] } };
  }
  const isSitemap = target.origin === "sitemap";
  if (isSitemap && page.status !== 200) return { ...NOTHING, isMissing: true };
  const format = await formatOf(page);
  const list = target.level === 0 ? await listOf(page, isSitemap || (isSeed(target) && format !== "html")) : undefined;
  if (list?.kind !== undefined) return listLinks(page, list, format, target, following);
  if (isSitemap) return { ...NOTHING, isMissing: true };
  return format === "html" ? htmlLinks(page, target, following) : resourceLinks(page, format, target, following);
}

/** A redirect keeps the `Referer`, but cannot reveal more than its request did. */
function afterRedirect(page: FetchedPage, target: Target): Target {
  const { source } = target;
  if (source === undefined) return target;
  const policy = referrerPolicyOf(policyHeaderOf(page)) ?? source.policy;
  return { ...target, source: { ...source, referrer: refererFor(page.url, source), policy } };
}

const policyHeaderOf = ({ headers }: FetchedPage): string =>
  headers.flatMap(([name, value]) => (name.toLowerCase() === "referrer-policy" ? value : [])).join(",");

/** What to report about the target of a redirect that a limit refuses. */
function refusal(link: string | undefined, base: string): Pick<PageAnalysis, "omissions" | "repeatingLink"> {
  const links = new LinkSet();
  if (link !== undefined) links.resolve(link, base);
  return { omissions: links.omissions("page-links"), repeatingLink: links.repeating };
}

/** Adds the links that a browser found after the page's scripts had run. */
export function withRenderedLinks(
  found: PageAnalysis,
  { links: rendered, resources }: { readonly links: readonly string[]; readonly resources: readonly string[] },
  target: Target,
  following: FollowRules,
): PageAnalysis {
  const links = new LinkSet(Number.POSITIVE_INFINITY);
  const routes = new Set<string>();
  for (const link of rendered) {
    // The page controls the text of the link, and the route becomes part of a record's header.
    const route = routeOf(URL.parse(link, target.url)?.hash ?? "");
    const url = route === "" ? undefined : links.resolve(link, target.url);
    if (route === "") links.add(link, target.url);
    else if (url !== undefined) routes.add(`${url}${route}`);
  }
  const pages = [...links.list, ...routes];
  const { repeating } = links;
  const embedded = resources.flatMap((link) => crawlableUrl(link) ?? []);
  // The browser also finds the links of the source text.
  const counted = found.omissions.find(({ kind }) => kind === "long-url")?.links ?? 0;
  return {
    ...found,
    links: [
      ...found.links.map(unusedIfFont),
      ...resourceTargets(embedded, target).map(withSource(found.source)).map(unusedIfFont),
      ...followed(pages, target, following).map(withSource(forPages(found.source))),
    ],
    tooDeep: [...new Set([...found.tooDeep, ...tooDeep(pages, target, following)])],
    repeatingLink:
      found.repeatingLink ?? (repeating !== undefined && following.isInScope(repeating) ? repeating : undefined),
    omissions: [
      ...found.omissions,
      ...links.omissions("page-links").flatMap(({ kind, links: count }) => omitted(kind, count - counted)),
      ...unread("page-links", rendered.length >= MAX_LINKS),
    ],
  };
}

/** Themes also declare their fonts inside pages. The browser has loaded those that the page uses. */
const unusedIfFont = (link: Target): Target =>
  link.level > 0 && /\.(?:woff2?|ttf|otf|eot)(?:\?|$)/i.test(link.url) ? { ...link, origin: "unused" } : link;

async function listOf(page: FetchedPage, mayBeLines: boolean): Promise<PageList | undefined> {
  if (page.status >= 300) return undefined;
  const hints = { contentType: fieldOf(page.headers, "content-type"), mayBeLines };
  return readPageList(contentOf(page, Number.POSITIVE_INFINITY), page.url, hints);
}

/** Feeds and sitemaps may have style sheets, with which browsers show them. */
async function listLinks(
  page: FetchedPage,
  list: PageList,
  format: Format | undefined,
  target: Target,
  following: FollowRules,
): Promise<PageAnalysis> {
  const listed = {
    ...NOTHING,
    ...listedTargets(list, target, following),
    ...(list.kind === "feed" && {
      marks: { ...marksOf(page), kind: "data" as const },
      contents: await textContents(page, true),
    }),
  };
  if (format !== "xml") return listed;
  const { embedded, source } = readResource(page, format, target, await headOf(page));
  return { ...listed, links: [...resourceTargets(embedded, target).map(withSource(source)), ...listed.links] };
}

async function htmlLinks(page: FetchedPage, target: Target, following: FollowRules): Promise<PageAnalysis> {
  const body = await textOf(page, true);
  const passages = target.level === 0 ? new PassageReader(page.url, page.date) : undefined;
  const html = readPage(page, body, passages);
  const { base, importMap, policy = referrerPolicyOf(policyHeaderOf(page)) } = html;
  const source = { referrer: page.url, policy, base, importMap };
  const found = documentLinks(page, { ...html, source }, target, following, MAX_FRAME_LEVEL);
  return {
    ...found,
    links: withOwnPolicies(found.links, html.policies),
    omissions: [...found.omissions, ...unread("page-unread", !body.isWhole)],
    ...(target.level === 0 ? classifyPage(page, html, following) : {}),
    contents: passages && body.isWhole && html.omissions.length === 0 ? pageContents(html, passages) : {},
    identity:
      page.status === 200 && html.forward === undefined ? identityOf(page.url, body.text, html.pages) : undefined,
    ...redirected(html.forward, { ...target, source: forPages(source) }, following),
  };
}

/** @param format - `undefined`: it has no links */
async function resourceLinks(
  page: FetchedPage,
  format: ResourceFormat | undefined,
  target: Target,
  following: FollowRules,
): Promise<PageAnalysis> {
  if (target.level > 0 && page.status === 200 && isSearchIndex(page.url)) return indexLinks(page, target, following);
  const identity = page.status === 200 ? sha1Field(page.payloadSha1) : undefined;
  const about =
    target.level === 0
      ? { ...classifyPage(page, undefined, following), identity, contents: await textContents(page) }
      : {};
  if (format === undefined || page.status >= 300) return { ...NOTHING, ...about };
  const { text, isWhole } = await textOf(page, false);
  const references = readResource(page, format, target, text);
  const found = documentLinks(page, references, target, following, MAX_RESOURCE_LEVEL);
  return {
    ...found,
    ...about,
    omissions: [...found.omissions, ...unread("page-unread", !isWhole)],
    needsBrowser: target.level === 0 && references.needsBrowser === true,
  };
}

function pageContents(html: HtmlPage, passages: PassageReader): Contents {
  const { title, text } = html.content;
  return {
    passages: passages.result(html),
    vocabulary: html.pages.some(isFormat) ? vocabularyOf(`${title} ${text}`) : undefined,
  };
}

async function textContents(page: FetchedPage, isFeed = false): Promise<Contents> {
  const type = fieldOf(page.headers, "content-type") ?? "";
  if (!isFeed && kindOf(type) !== "text") return {};
  const { text, isWhole } = await textOf(page, false);
  if (!isWhole) return {};
  const kind = isFeed ? "feed" : /csv|tab-separated/i.test(type) ? "table" : "text";
  return { passages: passagesOfText(text, kind), vocabulary: isFormat(page.url) ? vocabularyOf(text) : undefined };
}

async function indexLinks(page: FetchedPage, target: Target, following: FollowRules): Promise<PageAnalysis> {
  const parts = searchIndexParts(page.url, await decodedBody(page));
  const embedded = (parts ?? []).slice(0, MAX_INDEX_PARTS).flatMap((part) => crawlableUrl(part, page.url) ?? []);
  const omissions = [
    ...unread("page-unread", parts === undefined),
    ...omitted("page-links", (parts?.length ?? 0) - embedded.length),
  ];
  return documentLinks(
    page,
    { embedded, omissions, source: target.source ?? {} },
    target,
    following,
    MAX_RESOURCE_LEVEL,
  );
}

function readResource(page: FetchedPage, format: ResourceFormat, { source }: Target, text: string): References {
  return referencesOf(format, { url: page.url, text, date: page.date, policy: policyHeaderOf(page), source });
}

export function documentLinks(
  { url }: FetchedPage,
  { embedded, pages = [], omissions, source, origin }: References,
  target: Target,
  following: FollowRules,
  maxLevel: number,
): PageAnalysis {
  // A frame's content is a page too, often the site's menu.
  const place = following.isInScope(url) ? { ...target, level: 0 } : target;
  const resources = target.level < maxLevel ? resourceTargets(embedded, target) : [];
  return {
    ...NOTHING,
    links: [
      ...resources.map((one) => ({ ...one, source, ...(origin && { origin }) })),
      ...followed(pages, place, following).map(withSource(forPages(source))),
    ],
    tooDeep: tooDeep(pages, place, following),
    omissions: [...omissions, ...omitted("nesting", embedded.length - resources.length)],
    source,
  };
}

const withSource =
  (source: LinkSource | undefined) =>
  (target: Target): Target => ({ ...target, source });

/** Another page has its own base URL and import map. */
const forPages = (source: LinkSource | undefined): LinkSource | undefined =>
  source && { referrer: source.referrer, policy: source.policy };

function withOwnPolicies(links: readonly Target[], policies: ReadonlyMap<string, ReferrerPolicy>): readonly Target[] {
  const sources = new Map<string, LinkSource>();
  return links.map((link) => {
    const policy = policies.get(link.url);
    if (policy === undefined) return link;
    const key = `${link.level} ${policy}`;
    const source = sources.get(key) ?? { ...link.source, policy };
    sources.set(key, source);
    return { ...link, source };
  });
}

function readPage(page: FetchedPage, { text, charset }: DecodedText, observer: LinkObserver | undefined): HtmlPage {
  const html = readHtml(text, page.url, charset, observer);
  if (html.forward !== undefined || !html.content.isBare) return html;
  const { omissions } = refusal(refreshLinkOf(page), page.url);
  return { ...html, forward: refreshOf(page, html), omissions: [...html.omissions, ...omissions] };
}

const refreshLinkOf = ({ headers }: FetchedPage) => promptRefreshLink((fieldOf(headers, "refresh") ?? "").trim());

/**
 * A redirect by the `Refresh` header, or to the same URL. A page that reloads without setting a cookie is content, such
 * as a webcam.
 */
function refreshOf(page: FetchedPage, { reloads }: HtmlPage): ClientRedirect | undefined {
  const { url, headers } = page;
  const link = refreshLinkOf(page) ?? (reloads ? "" : undefined);
  const next = link === undefined ? undefined : crawlableUrl(link, url);
  const isReload = next === url && fieldOf(headers, "set-cookie") === undefined;
  return next === undefined || isReload ? undefined : { url: next, cookies: [] };
}

function classifyPage(
  page: FetchedPage,
  html: HtmlPage | undefined,
  { isInScope }: FollowRules,
): Partial<PageAnalysis> {
  const { url, status, headers, body } = page;
  const { forward, content, repeatingLink, needsBrowser = false } = html ?? {};
  return {
    marks: marksOf(page, html?.marks),
    needsBrowser: needsBrowser && forward === undefined,
    forms: status === 200 && forward === undefined ? html?.forms : undefined,
    problem: forward === undefined ? pageProblem({ url, status, headers, size: body.size, content }) : undefined,
    fingerprint: html === undefined || forward !== undefined || status !== 200 ? undefined : fingerprintOf(url, html),
    repeatingLink: repeatingLink !== undefined && isInScope(repeatingLink) ? repeatingLink : undefined,
  };
}

const NOTHING: PageAnalysis = {
  links: [],
  redirect: undefined,
  seed: undefined,
  isMissing: false,
  problem: undefined,
  needsBrowser: false,
  fingerprint: undefined,
  repeatingLink: undefined,
  omissions: [],
  tooDeep: [],
  source: undefined,
};

/** Only seeds and their redirect targets have depth 0. */
const isSeed = ({ depth, level }: Target): boolean => depth === 0 && level === 0;

/** The linked pages that are followed. */
function followed(pages: readonly string[], { depth, level }: Target, following: FollowRules): readonly Target[] {
  if (level > 0) return [];
  return pages.flatMap((url): Target | [] => {
    const target = { url, depth: depth + 1, level: 0, hops: 0 };
    if (following.isInScope(url)) return depth < following.maxDepth ? target : [];
    return following.linkedPages === true ? { ...target, origin: "linked" } : [];
  });
}

function tooDeep(pages: readonly string[], { depth, level }: Target, following: FollowRules): readonly string[] {
  return level === 0 && depth >= following.maxDepth ? pages.filter(following.isInScope) : [];
}

function resourceTargets(embedded: readonly string[], { depth, level }: Target): readonly Target[] {
  return embedded.map((url) => ({ url, depth, level: level + 1, hops: 0 }));
}

/** Entries of a seed feed are followed regardless of scope; other lists are treated like pages with links. */
function listedTargets(list: PageList, target: Target, following: FollowRules): Partial<PageAnalysis> {
  const { depth, hops } = target;
  const { pages, omissions } = list;
  if (list.kind === "feed" && isSeed(target) && target.origin === undefined) {
    return { omissions, links: pages.map((url) => ({ url, depth, level: 0, hops: 0, origin: "entry" })) };
  }
  const wanted = depth < following.maxDepth ? list.sitemaps : [];
  const sitemaps = hops < MAX_SITEMAP_HOPS ? wanted : [];
  return {
    links: [
      ...sitemaps.map((url) => ({ url, depth, level: 0, hops: hops + 1, origin: "sitemap" as const, isListed: true })),
      ...followed(pages, target, { ...following, linkedPages: false }).map((page) => ({
        ...page,
        ...(list.kind !== "feed" && { isListed: true }),
      })),
    ],
    tooDeep: tooDeep(pages, target, following),
    omissions: [...omissions, ...omitted("nesting", wanted.length - sitemaps.length)],
  };
}

function redirected(
  forward: ClientRedirect | undefined,
  target: Target,
  { isInScope, linkedPages = false }: FollowRules,
): Partial<PageAnalysis> {
  if (forward === undefined) return {};
  const { url, cookies } = forward;
  const { hops, level, origin } = target;
  const isWanted = level > 0 || origin !== undefined || isSeed(target) || isInScope(url);
  const follows = hops < MAX_HOPS && (isWanted || linkedPages);
  const next: Target = { ...target, url, hops: hops + 1, ...(!isWanted && { origin: "linked" }) };
  return {
    ...(hops < MAX_HOPS ? {} : { problem: "redirect-loop" }),
    redirect: { target: follows ? next : undefined, cookies },
    seed: follows && isSeed(target) && origin === undefined ? url : undefined,
  };
}

/** The redirect target; `undefined` if there is none or it is not a web URL. */
export function redirection(page: FetchedPage): string | undefined {
  const location = locationOf(page);
  return location === undefined ? undefined : crawlableUrl(location, page.url);
}

function locationOf({ status, headers }: FetchedPage): string | undefined {
  const location = status >= 300 && status < 400 ? fieldOf(headers, "location") : undefined;
  return location === undefined ? undefined : asciiLocation(location);
}

export const isHtml = ({ headers }: FetchedPage): boolean => isHtmlType(fieldOf(headers, "content-type") ?? "");

async function textOf(page: FetchedPage, isMarkup: boolean): Promise<DecodedText & { readonly isWhole: boolean }> {
  const parts: Uint8Array[] = [];
  let isWhole = true;
  try {
    for await (const part of contentOf(page, MAX_TEXT_BYTES)) parts.push(part);
  } catch {
    isWhole = false;
  }
  return { ...decodeText(Buffer.concat(parts), fieldOf(page.headers, "content-type") ?? "", isMarkup), isWhole };
}

async function formatOf(page: FetchedPage): Promise<Format | undefined> {
  const type = fieldOf(page.headers, "content-type");
  const format = declaredFormat(type) ?? sniffedFormat(page.url, type, await headOf(page));
  return format === "none" ? undefined : format;
}

export async function headOf(page: FetchedPage): Promise<string> {
  for await (const part of decodedParts(page, MAX_TEXT_BYTES)) {
    const bytes = part.subarray(0, HEAD_BYTES);
    return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(bytes);
  }
  return "";
}

/**
 * What can be decoded of the body; a damaged remainder is left out.
 *
 * @param maxBytes - limit for the decoded body. Only that much of the file is read: servers send gigabytes as
 * `text/html`.
 */
export async function decodedBody(page: FetchedPage, maxBytes = MAX_TEXT_BYTES): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const part of decodedParts(page, maxBytes)) parts.push(part);
  return Buffer.concat(parts);
}

async function* decodedParts(page: FetchedPage, maxBytes: number): AsyncGenerator<Uint8Array, void> {
  try {
    yield* contentOf(page, maxBytes);
  } catch {
    // Keep what was decoded so far.
  }
}

/** @throws if the rest is damaged or exceeds the limit */
async function* contentOf(page: FetchedPage, maxBytes: number): AsyncGenerator<Uint8Array, void> {
  const http = { startLine: "", status: page.status, method: undefined, headers: page.headers, length: 0 };
  const body = streamOf(page.body);
  try {
    yield* decodeContent({ http, body, length: undefined }, maxBytes);
  } finally {
    body.destroy();
  }
}
