/**
 * Rewrites the body of a capture so that all its URLs point into the archive. The character set is kept if it is
 * ASCII-compatible; otherwise the body is converted to UTF-8. Never throws on content.
 */

import iconv from "iconv-lite";
import { rewritePlaylist, withoutStreams } from "../../archive/captures/playlist.ts";
import type { Compression, ReplayTexts, SiteToolbar } from "../../archive/services/page-service.ts";
import type { Echo } from "../../archive/services/raw-capture-service.ts";
import type { Purpose } from "../../contract/collections/replay-path.ts";
import type { BrowserSettings } from "../../model/replay/browser-settings.ts";
import type { SiteView } from "../../model/replay/site-host.ts";
import type { Substitution } from "../../model/replay/substitution.ts";
import { declaredCharset, decodeAs, shownCharset } from "../../search/text/charset.ts";
import { type CodedBody, compressParts } from "../compression.ts";
import { type FlashSettings, flashSettings } from "../flash/flash-settings.ts";
import { inEachLanguage, noticeOf, noticeTextsOf, substituteNotes } from "../notice/notices.ts";
import { SharedHostAddresses, SiteAddresses } from "../sites/site-addresses.ts";
import { policyMarkup, siteMarkup } from "../sites/site-markup.ts";
import { rewriteSiteScript } from "../sites/site-script.ts";
import { ArchivedAddresses, boundedAddresses, type PageAddresses, type PageLocation } from "./archived-addresses.ts";
import { withEchoes } from "./echoes.ts";
import { firstMarkup, markupOf, type PageScript, SCRIPT_END } from "./first-markup.ts";
import { type MarkupRules, rewriteMarkup } from "./markup.ts";
import { rewriteImportMap, rewriteScript } from "./script.ts";
import { rewriteStyle } from "./style.ts";

/** The kinds of bodies that are rewritten. All others are sent as recorded. */
export type BodyKind = "data" | "page" | "picture" | "playlist" | "script" | "style";

export interface BodyToRewrite {
  readonly kind: BodyKind;
  readonly bytes: Uint8Array;
  /** As recorded. */
  readonly contentType: string | undefined;
  readonly place: PageLocation;
  readonly purpose: Purpose;
  /** What the browser asked for, if that may differ from the capture. */
  readonly requested?: Pick<PageLocation, "timestamp" | "url"> | undefined;
  /** Only the start of the body was captured. */
  readonly isTruncated?: boolean;
  /** Of the browser that captured it, as far as they are known. */
  readonly browser?: BrowserSettings | undefined;
  /** Set if it is shown in place of another capture. */
  readonly substitution?: Substitution | undefined;
  readonly echoes?: readonly Echo[] | undefined;
  readonly missingStreams?: readonly string[] | undefined;
  readonly texts?: ReplayTexts | undefined;
  readonly toolbar?: SiteToolbar | undefined;
  /** Set for a page that is shown on its own host. */
  readonly site?: SiteView | undefined;
  /** As recorded in `Set-Cookie`: they are set again for the page's scripts. */
  readonly cookies?: readonly string[];
  readonly compression?: Compression | undefined;
}

export interface RewrittenBody extends CodedBody {
  readonly contentType: string;
  /** It contains the timestamp of `requested` or of `site`. Otherwise it is reused for other times. */
  readonly hasRequestedTime?: boolean;
}

const MEDIA_TYPES = {
  page: "text/html",
  picture: "image/svg+xml",
  style: "text/css",
} as const;
const NOT_ASCII_COMPATIBLE = /^(?:utf-?(?:7|16|32)|ucs-?[24]|unicode|iso-2022|hz-gb|csiso2022|cp037|cp500|cp1026)/;
const HAS_SCRIPT = /<(?:script|object|embed)|[\s"'/]on[a-z]{3,30}\s{0,9}=|javascript:|\starget=/i;
const UTF_8 = /^(?:utf-?8|unicode-1-1-utf-8|x-unicode20utf8|us-ascii|ascii)$/;

export function rewriteBody(body: BodyToRewrite): RewrittenBody {
  const plain = uncompressed(body);
  return body.compression === undefined ? plain : { ...plain, ...compressParts(plain.parts, body.compression) };
}

function uncompressed(body: BodyToRewrite): RewrittenBody {
  const { kind } = body;
  if (kind === "script") return scriptOf(body);
  if (kind === "playlist") return playlistOf(body);
  if (kind === "data") return dataOf(body);
  return documentOf({ ...body, kind });
}

function documentOf(body: BodyToRewrite & { readonly kind: keyof typeof MEDIA_TYPES }): RewrittenBody {
  const { kind, bytes, contentType, place, site } = body;
  const found = kind === "style" ? styleCharset(bytes, contentType) : shownCharset(bytes, contentType);
  const isRecoded = NOT_ASCII_COMPATIBLE.test(found);
  const charset = isRecoded ? "utf-8" : found;
  const text = latin1(isRecoded ? Buffer.from(decodeAs(bytes, found)) : bytes);
  const hasOwnQueries = !UTF_8.test(charset) && iconv.encodingExists(charset);
  const encode = hasOwnQueries ? (nonAscii: string) => iconv.encode(nonAscii, charset) : undefined;
  const addresses = bounded(new ArchivedAddresses(place, encode), body);
  const decode = (part: string): string => (isAscii(part) ? part : decodeAs(Buffer.from(part, "latin1"), charset));
  const parts =
    kind === "style"
      ? [bytesOf(rewriteStyle(text, (address, purpose) => addresses.of(decode(address), purpose), true))]
      : markupParts(text, site === undefined ? archivedRules(body, addresses, decode) : siteRules(body, site, decode));
  const mediaType = contentType?.split(";", 1)[0]?.trim();
  const type = kind === "page" && mediaType !== undefined && mediaType !== "" ? mediaType : MEDIA_TYPES[kind];
  return { parts, contentType: `${type}; charset=${charset}`, hasRequestedTime: site !== undefined };
}

type Decode = MarkupRules["decode"];

interface PageRules extends Omit<MarkupRules, "first"> {
  /** Absent: the body gets neither a script nor a notice. */
  readonly script: PageScript | undefined;
}

function markupParts(html: string, { script, ...rules }: PageRules): readonly Uint8Array[] {
  const first = script === undefined ? "" : script.startTag + SCRIPT_END;
  const { text, firstAt } = rewriteMarkup(html, { ...rules, first });
  const bytes = bytesOf(text);
  if (script === undefined || firstAt === undefined) return [bytes];
  const codeAt = firstAt + script.startTag.length;
  return [bytes.subarray(0, codeAt), script.codeBytes, bytes.subarray(codeAt)];
}

const bounded = (addresses: PageAddresses, { place, bytes }: BodyToRewrite): PageAddresses =>
  boundedAddresses(addresses, { url: place.url, length: bytes.length });

function archivedRules(body: BodyToRewrite, addresses: PageAddresses, decode: Decode): PageRules {
  const flash = flashOf(body, body.place.pathPrefix);
  const texts = noticeTextsOf(body.texts);
  const page = { ...body.place, browser: body.browser };
  return {
    addresses,
    decode,
    script:
      body.kind === "page"
        ? firstMarkup(page, body.purpose, { flash, texts, cookies: body.cookies, ...noticesOf(body) })
        : undefined,
    firstWithin: (html) => (HAS_SCRIPT.test(html) ? markupOf(firstMarkup(page, "if", { flash, texts })) : ""),
    changeScript: (script) => rewriteScript(script, addresses),
    changeImportMap: (json) => rewriteImportMap(decode(json), addresses),
    keepsOriginals: body.kind === "page",
  };
}

/** URLs of scripts, styles and images stay unchanged, because the service worker intercepts requests to any host. */
function siteRules(body: BodyToRewrite, site: SiteView, decode: Decode): PageRules {
  const { place, cookies = [] } = body;
  const ofSite = site.space.isShared
    ? new SharedHostAddresses(site.space, { ...site, collection: place.collection }, place.url)
    : new SiteAddresses(site.space, { ...place, timestamp: site.timestamp });
  const addresses = bounded(ofSite, body);
  const script = siteMarkup(place, site, {
    cookies,
    toolbar: body.toolbar,
    texts: body.texts?.byTag ?? {},
    browser: body.browser,
    isTruncated: body.isTruncated === true,
    flash: flashOf(body),
    ...noticesOf(body),
    notes:
      body.substitution &&
      inEachLanguage(body.texts, (t) => substituteNotes({ ...body.substitution, timestamp: place.timestamp }, t)),
  });
  return {
    addresses,
    decode,
    script,
    firstWithin: () => markupOf(script),
    firstSandboxed: policyMarkup(site.space),
    changeScript: (code) => rewriteSiteScript(code, site.space.isShared === true),
    changeImportMap: (json) => rewriteImportMap(decode(json), addresses),
  };
}

/** `askedAt`: the time under which the toolbar shows the page. */
function noticesOf(body: BodyToRewrite) {
  return { notice: noticeOf(body), askedAt: body.substitution?.insteadOf?.timestamp };
}

function flashOf({ bytes, place: { timestamp } }: BodyToRewrite, pathPrefix = ""): FlashSettings {
  return flashSettings({ source: latin1(bytes), timestamp, pathPrefix });
}

/**
 * Only the browser's own player needs other URLs. It resolves them against the URL from which the archive has sent the
 * playlist, so on the host of a site they are made absolute.
 */
function playlistOf(body: BodyToRewrite): RewrittenBody {
  const { bytes, place, site, purpose, missingStreams = [], contentType = "application/vnd.apple.mpegurl" } = body;
  const original = { of: (address: string) => URL.parse(address, place.url)?.href, rebase: () => undefined };
  const addresses = bounded(site === undefined ? new ArchivedAddresses(place) : original, body);
  const addressOf = (address: string) => addresses.of(Buffer.from(address, "latin1").toString(), "oe");
  const held = withoutStreams(latin1(bytes), missingStreams);
  return { parts: [bytesOf(purpose === "oe" ? rewritePlaylist(held, addressOf) : held)], contentType };
}

function dataOf({ bytes, echoes = [], contentType = "text/plain" }: BodyToRewrite): RewrittenBody {
  return { parts: [bytesOf(withEchoes(latin1(bytes), echoes, false))], contentType };
}

/** A script without a declared character set uses that of the page. */
function scriptOf({ bytes, contentType, place, site, requested = place, echoes = [] }: BodyToRewrite): RewrittenBody {
  const charset = declaredCharset(contentType);
  // A module that is imported with two timestamps would run twice, so all use that of the page.
  const addresses = new ArchivedAddresses({ ...place, timestamp: requested.timestamp });
  let hasRequestedTime = false;
  const of = (address: string, purpose: Purpose) => {
    hasRequestedTime = true;
    return addresses.of(address, purpose);
  };
  const script = withEchoes(latin1(bytes), echoes, true);
  const rewritten =
    site === undefined
      ? rewriteScript(script, { of }, place.url)
      : rewriteSiteScript(script, site.space.isShared === true);
  return {
    parts: [bytesOf(rewritten)],
    hasRequestedTime,
    contentType: charset === undefined ? "text/javascript" : `text/javascript; charset=${charset}`,
  };
}

const isAscii = (text: string): boolean => !/[^\0-\x7f]/.test(text);

/** Not from the pool of small buffers, because a cached body would keep a whole block of it. */
function bytesOf(latin1Text: string): Uint8Array {
  const bytes = Buffer.allocUnsafeSlow(latin1Text.length);
  bytes.write(latin1Text, "latin1");
  return bytes;
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

/** A style sheet can declare its character set only at the very start. */
function styleCharset(bytes: Uint8Array, contentType: string | undefined): string {
  const first = latin1(bytes.subarray(0, 100));
  const named = /^@charset "([^"]+)";/.exec(first)?.[1];
  return declaredCharset(contentType) ?? declaredCharset(`text/css; charset=${named ?? ""}`) ?? "utf-8";
}
