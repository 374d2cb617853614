/** Reads which resources a capture names, with the parsers of the crawler. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { decodeText } from "../../search/text/charset.ts";
import { readPrefix } from "../capture-references.ts";
import type { LinkSource } from "../crawl/frontier/targets.ts";
import { type HtmlPage, readHtmlInSteps } from "../crawl/links/links.ts";
import { declaredFormat, referencesOf, sniffedFormat } from "../crawl/links/references.ts";
import { isSearchIndex, searchIndexParts } from "../crawl/links/search-indexes.ts";
import { crawlableUrl } from "../crawl/scope/scope.ts";

/** As in a crawl. */
const MAX_TEXT_BYTES = 8 * 1024 ** 2;
const HEAD_BYTES = 4_096;
/** Except playlists, which have such types too. */
const MEDIA = /^\s*(?:audio|video)\/(?!.*(?:mpegurl|dash))/i;
/** How images and scripts begin. Programs such as counters send them with the type of a page, and browsers accept that. */
const NO_MARKUP =
  /^(?:GIF8[79]a|\x89PNG|\xff\xd8\xff|RIFF|\s*(?:document\.write|var\s+[\w$]+\s*[=;,]|[(!]?function\b[\s\w$]*\())/;
const CODE = /<(?:script|embed|object|applet)\b|\son[a-z]{4,20}\s*=/i;

export interface NamedResources {
  readonly urls: readonly string[];
  /** Those of `urls` that it shows as documents. */
  readonly frames?: ReadonlySet<string>;
  /** What the resources' own references are relative to. */
  readonly source?: LinkSource | undefined;
  /** Where a page without content sends the browser. */
  readonly forward?: string | undefined;
  readonly title?: string;
  /** Set if it has only the type of a page. */
  readonly isMistyped?: boolean;
  /** Set if it is a page with code, which may load resources that nothing names. */
  readonly hasCode?: boolean;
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
  const { bytes, isCut } = await prefixOf(capture);
  const parts = isSearchIndex(url) ? searchIndexParts(url, bytes) : undefined;
  if (parts !== undefined) return { urls: parts.flatMap((part) => crawlableUrl(part, url) ?? []), source, isCut };
  const format = declared ?? sniffedFormat(url, type, decodeText(bytes.subarray(0, HEAD_BYTES), type, false).text);
  if (format === undefined) return NONE;
  const { text, charset } = decodeText(bytes, type, format === "html");
  if (format !== "html") {
    const date = new Date(epochSecondsOf(timestamp) * 1_000);
    const found = referencesOf(format, { url, text, date, policy: undefined, source });
    const isOverLimit = found.omissions.some(({ kind }) => kind === "page-links" || kind === "page-unread");
    return { urls: found.embedded, source: found.source, isCut: isCut || isOverLimit };
  }
  const { embedded, frames, base, importMap, forward, content, mayEmbedMore } = await pageOf(text, url, charset);
  // Browsers ask for the icon and for the files of a `Link` header without a reference in the page.
  const preloads = (fieldOf(headers, "link") ?? "").split(",").filter((link) => /preload|stylesheet/i.test(link));
  const implied = ["/favicon.ico", ...preloads.flatMap((link) => /<([^<>]+)>/.exec(link)?.[1] ?? [])];
  return {
    urls: [...embedded, ...implied.flatMap((link) => crawlableUrl(link, url) ?? [])],
    frames: new Set(frames),
    source: { base, importMap },
    forward: forward?.url,
    title: content.title,
    isMistyped: NO_MARKUP.test(bytes.toString("latin1", 0, HEAD_BYTES)),
    hasCode: CODE.test(text),
    isCut: isCut || mayEmbedMore,
  };
}

/** A long page takes a second, for which other requests must not wait. */
async function pageOf(...page: Parameters<typeof readHtmlInSteps>): Promise<HtmlPage> {
  for (const steps = readHtmlInSteps(...page); ; await nextTurn()) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** `readPrefix` takes every failure for the end of the text. One of the storage would hide the resources that follow. */
async function prefixOf(capture: RawCapture): ReturnType<typeof readPrefix> {
  const failures: unknown[] = [];
  const body = async function* () {
    try {
      yield* capture.body;
    } catch (error) {
      if (!(error instanceof WarcError)) failures.push(error);
      throw error;
    }
  };
  const prefix = await readPrefix({ ...capture, body: body() }, MAX_TEXT_BYTES);
  if (failures.length > 0) throw failures[0];
  return prefix;
}

/** The addresses in a `urn:pageinfo:` record, in which our crawler and Browsertrix list what a page has loaded. */
export async function loadedResources(list: RawCapture): Promise<NamedResources> {
  const { bytes, isCut } = await prefixOf(list);
  try {
    const { urls } = JSON.parse(bytes.toString()) as { readonly urls: object };
    return { urls: Object.keys(urls).flatMap((url) => crawlableUrl(url) ?? []) };
  } catch {
    return { ...NONE, isCut };
  }
}
