/**
 * Finds the resources that an archived page needs and the archive lacks, from the references in the stored page, its
 * styles and its frames. Nothing is fetched. Resources that scripts request are not included.
 */
import { setImmediate as othersFirst } from "node:timers/promises";
import type { MissingResource, PageResources } from "../archive/services/missing-resources.ts";
import type {
  CaptureListService,
  ListedCapture,
  RawCapture,
  RawCaptureService,
} from "../archive/services/raw-capture-service.ts";
import type { View } from "../archive/services/view.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { fieldOf } from "../archive/warc/headers.ts";
import { decodeContent } from "../archive/warc/payload.ts";
import { decodeText } from "../search/text/charset.ts";
import { readHtml, styleLinks } from "./crawl/links.ts";
import { crawlableUrl } from "./crawl/scope.ts";

/** Limit for one document, which is parsed on the main thread and blocks it. */
const MAX_TEXT_BYTES = 1024 ** 2;
/** Limit for all documents of one page. */
const MAX_READ_BYTES = 4 * 1024 ** 2;
/** Maximum nesting of styles and frames; deeper ones are not visible. */
const MAX_LEVEL = 4;
/** Pages are untrusted. */
const MAX_RESOURCES = 2_000;
const MAX_READ = 100;
/** Type of a revisit; the actual type is that of the original capture. */
const REVISIT = "warc/revisit";
/** These reference no other resources, whatever their type. */
const MEDIA = /\.(?:avif|gif|ico|jpe?g|js|m4a|mp[34]|ogg|otf|pdf|png|svg|ttf|webm|webp|woff2?)(?:$|\?)/i;
const HAS_REFERENCES = /^(?:text\/html|application\/xhtml\+xml|text\/css)/i;

interface Wanted extends MissingResource {
  readonly level: number;
}

/** Services that find the capture a reader would get for a URL. */
export interface ShownCaptures {
  readonly captures: RawCaptureService;
  readonly captureLists: Pick<CaptureListService, "best">;
}

/** @returns `undefined` when the page itself is not held */
export async function findMissingResources(
  { captures, captureLists }: ShownCaptures,
  view: View,
  { url, timestamp }: { readonly url: string; readonly timestamp: string },
  signal: AbortSignal,
): Promise<PageResources | undefined> {
  const page = await captures.nearest(view, timestamp, url, signal);
  if (page === undefined) return undefined;
  const wanted = new WantedResources(page.url);
  await wanted.read(page, { url: page.url, level: 0 });
  const missing: MissingResource[] = [];
  for (const { level, ...resource } of wanted) {
    const held = await captureLists.best(view, resource.url, page.timestamp, signal);
    if (held === undefined) missing.push(resource);
    if (held === undefined || !mayHaveReferences(held) || !wanted.mayRead(level)) continue;
    const capture = await captures.nearest(view, page.timestamp, resource.url, signal);
    if (capture !== undefined) await wanted.read(capture, { url: resource.url, level });
  }
  return { url: page.url, timestamp: page.timestamp, resources: wanted.count, missing, isCut: wanted.isCut };
}

/** Distinct resources in order of discovery. It can grow during iteration. */
class WantedResources {
  readonly #known: Set<string>;
  readonly #wanted: Wanted[] = [];
  #readCount = 0;
  #leftBytes = MAX_READ_BYTES;
  #isCut = false;

  constructor(page: string) {
    this.#known = new Set([page]);
  }

  get count(): number {
    return this.#wanted.length;
  }

  /** Whether there are more than are looked up. */
  get isCut(): boolean {
    return this.#isCut;
  }

  /** Adds the resources that a capture references. Closes the capture. */
  async read(capture: RawCapture, by: { readonly url: string; readonly level: number }): Promise<void> {
    await othersFirst();
    const { urls, readBytes, isCut } = await resourcesOf(capture, Math.min(MAX_TEXT_BYTES, this.#leftBytes));
    this.#leftBytes -= readBytes;
    this.#isCut ||= isCut;
    this.#add(urls, by);
  }

  #add(urls: readonly string[], by: { readonly url: string; readonly level: number }): void {
    for (const url of urls) {
      if (this.#known.has(url)) continue;
      if (this.#wanted.length >= MAX_RESOURCES) {
        this.#isCut = true;
        return;
      }
      this.#known.add(url);
      this.#wanted.push({ url, namedBy: by.url, level: by.level + 1 });
    }
  }

  /** Counts the read if it is allowed. */
  mayRead(level: number): boolean {
    if (level >= MAX_LEVEL) return false;
    const isLeft = this.#readCount < MAX_READ && this.#leftBytes > 0 && this.#wanted.length < MAX_RESOURCES;
    if (isLeft) this.#readCount += 1;
    else this.#isCut = true;
    return isLeft;
  }

  [Symbol.iterator](): Iterator<Wanted> {
    return this.#wanted[Symbol.iterator]();
  }
}

function mayHaveReferences({ status = 200, mime, url }: ListedCapture): boolean {
  return (status >= 300 && status < 400) || HAS_REFERENCES.test(mime) || (mime === REVISIT && !MEDIA.test(url));
}

interface References {
  readonly urls: readonly string[];
  readonly readBytes: number;
  /** Whether the text has more than was read. */
  readonly isCut: boolean;
}

async function resourcesOf(capture: RawCapture, maxBytes: number): Promise<References> {
  await using held = capture;
  const { status, headers, url } = held;
  const location = status >= 300 && status < 400 ? fieldOf(headers, "location") : undefined;
  if (location !== undefined) {
    const target = crawlableUrl(location, url);
    return { urls: target === undefined ? [] : [target], readBytes: 0, isCut: false };
  }
  const type = fieldOf(headers, "content-type") ?? "";
  if (!HAS_REFERENCES.test(type.trim())) return { urls: [], readBytes: 0, isCut: false };
  const isStyle = /css/i.test(type);
  const { bytes, isCut } = await readPrefix(held, maxBytes);
  const { text, charset } = decodeText(bytes, type, !isStyle);
  return {
    urls: isStyle ? styleLinks(text, url) : readHtml(text, url, charset).embedded,
    readBytes: bytes.length,
    isCut,
  };
}

/** A damaged remainder is ignored, as in browsers. */
async function readPrefix(
  { status, headers, body, length }: RawCapture,
  maxBytes: number,
): Promise<{ readonly bytes: Buffer; readonly isCut: boolean }> {
  const http = { startLine: "", status, method: undefined, headers, length: 0 };
  const parts: Uint8Array[] = [];
  let isCut = false;
  try {
    for await (const part of decodeContent({ http, body, length }, maxBytes)) parts.push(part);
  } catch (error) {
    // Keep what was decoded so far.
    isCut = error instanceof WarcError && error.code === "TOO_LARGE";
  }
  return { bytes: Buffer.concat(parts), isCut };
}
