/**
 * Recognises the formats of resources that name further resources, and finds those. It is the same for responses that
 * the crawler fetched and for those that a browser loaded. Pure.
 */
import { referrerPolicyOf } from "../fetch/referrer.ts";
import type { LinkSource } from "../frontier/targets.ts";
import { type Omission, unread } from "../report/omissions.ts";
import { manifestUrls } from "./app-manifest.ts";
import { streamKind } from "./downloads.ts";
import { LinkSet, MAX_LINKS } from "./link-set.ts";
import { readXml } from "./links.ts";
import { scriptUrls } from "./script-urls.ts";
import { readDashManifest } from "./streams/dash.ts";
import { readPlaylist } from "./streams/hls.ts";
import { isIiif, readIiif } from "./streams/iiif.ts";
import { styleUrls } from "./style-urls.ts";

export type ResourceFormat = "style" | "script" | "hls" | "dash" | "iiif" | "manifest" | "svg" | "xslt" | "xml";
export type Format = "html" | ResourceFormat;

export interface Resource {
  readonly url: string;
  readonly text: string;
  readonly date: Date;
  /** The value of its `Referrer-Policy` header. */
  readonly policy: string | undefined;
  /** What led to it. */
  readonly source: LinkSource | undefined;
}

export interface References {
  readonly embedded: readonly string[];
  /** Of the embedded files. */
  readonly origin?: "iiif";
  /** Links to pages. */
  readonly pages?: readonly string[];
  readonly omissions: readonly Omission[];
  /** For the requests of all of them. */
  readonly source: LinkSource;
  /** A browser would show it as a page that it builds. */
  readonly needsBrowser?: boolean;
}

/** @param type - the value of a `Content-Type` */
export const isHtmlType = (type: string): boolean => /^\s*(?:text\/html|application\/xhtml\+xml)/i.test(type);

/** @returns `undefined` if the beginning of the body has to decide */
export function declaredFormat(type = ""): ResourceFormat | "none" | undefined {
  if (/^\s*text\/css/i.test(type)) return "style";
  if (/^\s*(?:text|application)\/(?:x-)?(?:java|ecma)script/i.test(type)) return "script";
  if (/^\s*image\/svg/i.test(type)) return "svg";
  if (/^\s*application\/manifest\+json/i.test(type)) return "manifest";
  return /^\s*(?:image|font)\//i.test(type) ? "none" : undefined;
}

/** Sniffed as browsers do (MIME Sniffing, 7.1), because some servers send no type. */
const MARKUP = /^\s*<(?:!doctype html|!--|html|head|script|iframe|h1|div|font|table|a|style|title|b|body|br|p)[\s>]/i;
/** Players and XSLT processors ignore the declared type, so servers get it wrong unnoticed. */
const ROOTS: ReadonlyMap<string, ResourceFormat> = new Map([
  ["MPD", "dash"],
  ["stylesheet", "xslt"],
  ["transform", "xslt"],
]);
const BY_EXTENSION: readonly (readonly [RegExp, ResourceFormat])[] = [
  [/\.webmanifest$|manifest[^/]{0,40}\.json$/i, "manifest"],
  [/\.m?js$/i, "script"],
  [/\.css$/i, "style"],
];

/** @param head - the first few thousand characters of the body */
export function sniffedFormat(url: string, type: string | undefined, head: string): Format | undefined {
  if (/^\s*#EXTM3U/.test(head)) return "hls";
  if (isIiif(url, head)) return "iiif";
  const root = /<(?:[\w.-]{1,40}:)?([a-z][\w.-]{0,40})[\s>]/i.exec(head.replace(/<!--[\s\S]*?(?:-->|$)/g, ""))?.[1];
  const isMarkup = /^\s*</.test(head);
  const format = isMarkup ? ROOTS.get(root ?? "") : undefined;
  if (format !== undefined) return format;
  if (type === undefined ? MARKUP.test(head) : isHtmlType(type)) return "html";
  return isMarkup ? xmlFormat(type ?? "text/xml", root, head) : namedFormat(url, type ?? "", head);
}

/** Browsers also show XHTML that is sent as XML. */
function xmlFormat(type: string, root: string | undefined, head: string): Format | undefined {
  if (!/^[^;]*[/+]xml/i.test(type)) return undefined;
  if (root?.toLowerCase() === "html") return "html";
  if (root === "svg") return "svg";
  return head.includes("<?xml-stylesheet") ? "xml" : undefined;
}

/** Plain text is excluded because sites show source code that way. */
function namedFormat(url: string, type: string, head: string): Format | undefined {
  const { pathname } = new URL(url);
  const format = BY_EXTENSION.find(([pattern]) => pattern.test(pathname))?.[1];
  if (format === "manifest" || (/^\s*\{/.test(head) && /"(?:start_url|short_name)"/.test(head))) return "manifest";
  return /^\s*(?:$|application\/octet-stream)/i.test(type) ? format : undefined;
}

export const referencesOf = (format: ResourceFormat, resource: Resource): References => READERS[format](resource);

const READERS: Readonly<Record<ResourceFormat, (resource: Resource) => References>> = {
  style: (resource) => ({ ...resolved(styleUrls(resource.text), resource.url), source: ownSource(resource) }),
  manifest: (resource) => ({ ...resolved(manifestUrls(resource.text), resource.url), source: pageSource(resource) }),
  script: ({ url, text, source, policy }) => ({
    ...resolved(scriptUrls(text, { url, base: source?.base ?? url, importMap: source?.importMap }), url),
    source: { ...source, referrer: url, policy: referrerPolicyOf(policy) ?? source?.policy },
  }),
  hls: (resource) => {
    // Other M3U files list radio stations, whose responses never end.
    const text = resource.text.includes("#EXT-X-") ? resource.text : "";
    const { variables, ...links } = readPlaylist(text, resource.url, resource.source?.variables);
    const isRecorded = text.includes("#EXTINF") ? /#EXT-X-(?:ENDLIST|PLAYLIST-TYPE:\s?VOD)/.test(text) : undefined;
    return { ...links, source: { ...pageSource(resource), variables, stream: streamKind(resource, isRecorded) } };
  },
  dash: (resource) => ({
    ...readDashManifest(resource.text, resource.url, resource.date.getTime()),
    source: { ...pageSource(resource), stream: streamKind(resource, !/\stype=["']dynamic/.test(resource.text)) },
  }),
  iiif: (resource) => ({ ...readIiif(resource.text, resource.url), origin: "iiif", source: pageSource(resource) }),
  svg: (resource) => ({ ...readXml(resource.text, resource.url), source: ownSource(resource) }),
  xml: (resource) => ({ ...readXml(resource.text, resource.url), source: ownSource(resource) }),
  xslt: (resource) => {
    const { base = resource.url } = resource.source ?? {};
    return { ...readXml(resource.text, resource.url, base), source: { ...pageSource(resource), base } };
  },
};

const ownSource = ({ url, policy }: Resource): LinkSource => ({
  referrer: url,
  policy: referrerPolicyOf(policy),
  base: url,
});

/** For files that the page requests itself, as a player does with segments. */
const pageSource = ({ source }: Resource): LinkSource => ({ referrer: source?.referrer, policy: source?.policy });

/** @param urls - at most `MAX_LINKS` */
export function resolved(urls: readonly string[], base: string): Pick<References, "embedded" | "omissions"> {
  const links = new LinkSet();
  for (const link of urls) links.add(link, base);
  const omissions = [...links.omissions("page-links"), ...unread("page-links", urls.length >= MAX_LINKS)];
  return { embedded: links.list, omissions };
}
