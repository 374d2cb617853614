/** The collection of one case, and its files. */
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import type { File, Page } from "./table.ts";

/** The hash of the rewritten file is the product's choice, so only its page is judged. */
export const KNOWN_FILES = ["target", "other", "late", "own"] as const satisfies readonly File[];
export const PAGES = ["target", "sibling", "other", "late", "own"] as const satisfies readonly Page[];

/** It covers only `target`, which was captured a month before the simulation begins. */
export const EMBARGO_SECONDS = 2 * 365 * 86_400;

/** All cases share these words, so that two searches find all their pages. A search lists an address only once. */
export const wordOf = (page: Page): string => (page === "own" ? "gathered" : "borrowed");

export interface Capture {
  readonly url: string;
  readonly timestamp: string;
  /** Only the body of this capture has it. */
  readonly mark: string;
}

export interface Content {
  readonly collection: string;
  readonly host: string;
  readonly pages: Readonly<Record<Page, Capture>>;
  readonly files: Readonly<Record<(typeof KNOWN_FILES)[number], SampleFile>>;
}

export function contentOf(index: number): Content {
  const collection = `case${index}`;
  const host = `${collection}.example.org`;
  const capture = (page: Page, path: string, day: string): Capture => ({
    url: `https://${host}/${path}`,
    timestamp: `${day}000000`,
    mark: `${page}of${collection}x`,
  });
  const pages = {
    target: capture("target", "ann", "20261201"),
    sibling: capture("sibling", "bob", "20200101"),
    other: capture("other", "cat", "20200102"),
    late: capture("late", "dan", "20200103"),
    own: capture("own", "ann", "20200104"),
  };
  const fileOf = (...names: readonly [Page, ...Page[]]): SampleFile => {
    const records = names.map((page) => {
      const { url, timestamp, mark } = pages[page];
      const date = timestamp.replace(/^(....)(..)(..).*/, "$1-$2-$3T00:00:00Z");
      const body = `<html><title>${mark}</title><p>${wordOf(page)} ${mark}</p></html>`;
      return warcRecord({ uri: url, date, block: httpResponse({ body }) });
    });
    const bytes = gzipEach([warcinfo(), ...records]);
    return { bytes, sha256: sha256Of(bytes), urls: names.map((page) => pages[page].url), word: pages[names[0]].mark };
  };
  const files = {
    target: fileOf("target", "sibling"),
    other: fileOf("other"),
    late: fileOf("late"),
    own: fileOf("own"),
  };
  return { collection, host, pages, files };
}
