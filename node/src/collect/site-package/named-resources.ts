/** Reads which resources a capture names, with the parsers of the crawler. */
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { decodeText } from "../../search/text/charset.ts";
import { readPrefix } from "../capture-references.ts";
import type { LinkSource } from "../crawl/frontier/targets.ts";
import { readHtml } from "../crawl/links/links.ts";
import { declaredFormat, referencesOf, sniffedFormat } from "../crawl/links/references.ts";
import { isSearchIndex, searchIndexParts } from "../crawl/links/search-indexes.ts";
import { crawlableUrl } from "../crawl/scope/scope.ts";

/** As in a crawl. */
const MAX_TEXT_BYTES = 8 * 1024 ** 2;
const HEAD_BYTES = 4_096;
/** Except playlists, which have such types too. */
const MEDIA = /^\s*(?:audio|video)\/(?!.*(?:mpegurl|dash))/i;

export interface NamedResources {
  readonly urls: readonly string[];
  /** Those of `urls` that it shows as documents. */
  readonly frames?: ReadonlySet<string>;
  /** What the resources' own references are relative to. */
  readonly source?: LinkSource | undefined;
  /** Where a page without content sends the browser. */
  readonly forward?: string | undefined;
  readonly title?: string;
  /** Whether it may name more. */
  readonly isCut?: boolean;
}

const NONE: NamedResources = { urls: [] };

/** @param source - of the capture that named this one */
export async function namedResources(capture: RawCapture, source: LinkSource | undefined): Promise<NamedResources> {
  const { url, headers, timestamp } = capture;
  const type = fieldOf(headers, "content-type");
  const declared = declaredFormat(type);
  if (declared === "none" || MEDIA.test(type ?? "") || !URL.canParse(url)) return NONE;
  const { bytes, isCut } = await readPrefix(capture, MAX_TEXT_BYTES);
  const parts = isSearchIndex(url) ? searchIndexParts(url, bytes) : undefined;
  if (parts !== undefined) return { urls: parts.flatMap((part) => crawlableUrl(part, url) ?? []), source, isCut };
  const format = declared ?? sniffedFormat(url, type, decodeText(bytes.subarray(0, HEAD_BYTES), type, false).text);
  if (format === undefined) return NONE;
  const { text, charset } = decodeText(bytes, type, format === "html");
  if (format !== "html") {
    const date = new Date(epochSecondsOf(timestamp) * 1_000);
    const found = referencesOf(format, { url, text, date, policy: undefined, source });
    return { urls: found.embedded, source: found.source, isCut };
  }
  const { embedded, frames, base, importMap, forward, content } = readHtml(text, url, charset);
  // Browsers ask for the icon and for the files of a `Link` header without a reference in the page.
  const preloads = (fieldOf(headers, "link") ?? "").split(",").filter((link) => /preload|stylesheet/i.test(link));
  const implied = ["/favicon.ico", ...preloads.flatMap((link) => /<([^<>]+)>/.exec(link)?.[1] ?? [])];
  return {
    urls: [...embedded, ...implied.flatMap((link) => crawlableUrl(link, url) ?? [])],
    frames: new Set(frames),
    source: { base, importMap },
    forward: forward?.url,
    title: content.title,
    isCut,
  };
}

/** The addresses in a `urn:pageinfo:` record, in which our crawler and Browsertrix list what a page has loaded. */
export async function loadedResources(list: RawCapture): Promise<NamedResources> {
  const { bytes, isCut } = await readPrefix(list, MAX_TEXT_BYTES);
  try {
    const { urls } = JSON.parse(bytes.toString()) as { readonly urls: object };
    return { urls: Object.keys(urls).flatMap((url) => crawlableUrl(url) ?? []) };
  } catch {
    return { ...NONE, isCut };
  }
}
