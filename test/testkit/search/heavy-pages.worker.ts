/** Parses many worst-case pages concurrently, and reports the number of links in each. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import type { FetchedPage } from "../../../node/src/collect/crawl/fetch/fetched-page.ts";
import { PageReader } from "../../../node/src/collect/crawl/links/page-reader.ts";

/** Slightly below the page size limit of crawls. */
const PAGE_BYTES = 8 * 1024 ** 2 - 1024;
const LINKS = 20_000;
/** Relative links let small pages produce the longest URLs. */
const PLACE = `http://site.example/${"long".repeat(500)}/`;

function filled(begin: string, part: (number: number) => string, end = ""): string {
  const parts = [begin];
  for (let size = 0, number = 0; size < PAGE_BYTES; number += 1) {
    const text = part(number);
    parts.push(text);
    size += text.length;
  }
  return [...parts, end].join("");
}

const numbered = (begin: string, part: (number: number) => string): string =>
  `${begin}${Array.from({ length: LINKS }, (_, number) => part(number)).join("")}`;

const PAGES: Readonly<Record<string, string>> = {
  links: numbered("<p>", (number) => `<a href="${number}"><img src="${number}.png">`),
  sitemap: numbered("<urlset>", (number) => `<url><loc>${number}</loc></url>`),
  candidates: filled('<img srcset="', (number) => `${number}.png 1x,`, '">'),
  styles: filled("<style>", (number) => `url(${number})`, "</style>"),
  characters: filled("<p>", (number) => `${number} \u{1f33f} `),
};

async function pageOf(folder: string, name: string, number: number): Promise<FetchedPage> {
  const path = join(folder, `${name}-${number}`);
  const content = PAGES[name] ?? "";
  await writeFile(path, content);
  const type = name === "sitemap" ? "application/xml" : "text/html; charset=utf-8";
  return {
    url: PLACE,
    cookies: "",
    date: new Date(0),
    status: 200,
    request: Buffer.alloc(0),
    head: Buffer.alloc(0),
    headers: [["content-type", type]],
    body: { path, size: Buffer.byteLength(content) },
    isCut: false,
    payloadSha1: Buffer.alloc(20),
    blockSha1: Buffer.alloc(20),
    [Symbol.asyncDispose]: async () => {},
  };
}

/** More concurrency than in one crawl. Only the first two have more links than typical pages. */
const COPIES: Readonly<Record<string, number>> = { links: 24, sitemap: 24 };

const { folder } = workerData as { readonly folder: string };
const reader = new PageReader();
const following = { isInScope: () => true, maxDepth: 1 };
const names = Object.keys(PAGES).flatMap((name) => Array<string>(COPIES[name] ?? 1).fill(name));
const pages = await Promise.all(names.map((name, number) => pageOf(folder, name, number)));
const found = await Promise.all(
  pages.map((page) => reader.read(page, { url: page.url, depth: 0, level: 0, hops: 0 }, following)),
);
parentPort?.postMessage(found.map(({ links }) => links.length));
