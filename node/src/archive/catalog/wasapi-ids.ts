/** Numeric ids of collections and crawls, which WASAPI clients require. Pure. */
import { createHash } from "node:crypto";

const CRAWLED = /^(.+?)-\d{14}(?:\d{3})?[-.]/;

/** A number for a name, the same in every archive. */
export function wasapiIdOf(name: string): number {
  return createHash("sha256").update(name).digest().readUInt32BE();
}

/** Crawlers start a file name with the crawl name and a timestamp. */
export function crawlOf(filename: string | undefined): number | undefined {
  const crawl = CRAWLED.exec(filename ?? "")?.[1];
  return crawl === undefined ? undefined : wasapiIdOf(crawl);
}
