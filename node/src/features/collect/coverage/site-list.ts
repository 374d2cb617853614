/** Reads the list of sites of a coverage check, in any form in which people save lists of seeds. Pure. */

import { siteKeyOf } from "../../../archive/catalog/sites/site-keys.ts";
import { EncodingError } from "../../../contract/input/saved-text.ts";
import { inUnicode } from "../../../platform/url-lists/list-encoding.ts";
import {
  asWritten,
  type ListedUrl,
  readUrlFile,
  type Skipped,
  skippedText,
} from "../../../platform/url-lists/url-list.ts";
import { isSiteKey } from "../../../protocol/coverage-messages.ts";
import { CoverageError } from "./errors.ts";
import { LIST_LIMITS } from "./limits.ts";

export interface ListedSite {
  /** As a crawl takes it for a seed. */
  readonly site: string;
  readonly key: string;
}

export interface SiteList {
  /** In the order of the input. Of several spellings of a site, the first is kept. */
  readonly sites: readonly ListedSite[];
  /** Entries that are not web addresses. */
  readonly skipped: number;
  readonly skippedExamples: readonly Skipped[];
}

const EXAMPLES = 20;
const TOO_LONG = { sites: LIST_LIMITS.sites, mebibytes: LIST_LIMITS.bytes / 1024 ** 2 };

/** @throws {CoverageError} `LIST_EMPTY`, `LIST_TOO_LONG`, `LIST_DAMAGED`, `LIST_ENCODING` */
export function readSiteList(bytes: Uint8Array): SiteList {
  if (bytes.length > LIST_LIMITS.bytes) throw new CoverageError("LIST_TOO_LONG", TOO_LONG);
  const list = reading(() => readUrlFile(bytes, LIST_LIMITS.bytes));
  const sites = new Map<string, ListedSite>();
  const unusable: Skipped[] = [];
  for (const listed of list.urls) {
    const key = siteKeyOf(listed.url);
    if (!isSiteKey(key)) unusable.push({ text: listed.url.slice(0, 200), reason: "no-url" });
    else if (!sites.has(key)) sites.set(key, { key, site: spellingOf(listed) });
    if (sites.size > LIST_LIMITS.sites) throw new CoverageError("LIST_TOO_LONG", TOO_LONG);
  }
  const skippedExamples = [...list.skipped.filter(({ reason }) => reason !== "header"), ...unusable].slice(0, EXAMPLES);
  const [first] = skippedExamples;
  if (sites.size === 0) throw new CoverageError("LIST_EMPTY", { example: first ? skippedText(first) : "" });
  return { sites: [...sites.values()], skipped: list.problems + unusable.length, skippedExamples };
}

/** `example.org` stays as it was written, so that a spreadsheet can look it up in the results. */
function spellingOf(listed: ListedUrl): string {
  return listed.hasScheme ? listed.url : asWritten(listed).replace(/^([^/:]+)\/$/, "$1");
}

/** @throws {CoverageError} `LIST_ENCODING`, `LIST_DAMAGED` */
export const listInUnicode = (bytes: Uint8Array, encoding: string | undefined): Uint8Array =>
  reading(() => inUnicode(bytes, encoding, LIST_LIMITS.bytes));

function reading<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (cause instanceof EncodingError) throw new CoverageError("LIST_ENCODING", { problem: cause.message });
    throw new CoverageError("LIST_DAMAGED", TOO_LONG, { cause });
  }
}
