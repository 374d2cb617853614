/**
 * Crawls of sites whose PDFs have links.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { pdfFile } from "../../../../../test/testkit/samples/document-builder.ts";
import { type SiteHandler, startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import type { CrawlTask } from "../run/crawl-calls.ts";
import { Crawler } from "../run/crawler.ts";

const sent =
  (body: Buffer, headers: Record<string, string> = {}): SiteHandler =>
  (_request, response) => {
    response.writeHead(200, { "content-type": "application/pdf", "content-length": body.length, ...headers }).end(body);
  };
const linking = (...urls: readonly string[]) => ({
  pages: [["Papers"]],
  links: urls.map((url) => `/S /URI /URI (${url})`),
});

/** Crawls the folder `/in/`. */
async function crawl(pages: Record<string, string | SiteHandler>, more: Partial<CrawlTask> = {}) {
  await using site = await startWebsite(
    (path) => pages[path] ?? (path.includes("paper") ? `<p>${path}</p>` : undefined),
  );
  await using folder = await tempDir("pdf-links");
  await using stack = new AsyncDisposableStack();
  const crawler = stack.adopt(new Crawler({ folder: folder.path, reserveBytes: 0, nowMs: Date.now }), (one) =>
    one.stop(),
  );
  const settings = { scope: "Prefix", limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1 } as const;
  const task = { name: "site", collection: "default", seeds: [`${site.url}/in/`], ...settings, ...more };
  const progress = async () => (await crawler.poll({ crawls: [task] })).crawls[0];
  await waitUntil("the crawl", async () => (await progress())?.state === "finished", { deadlineMs: 25_000 });
  return { papers: site.asked.filter((path) => path.includes("paper")).toSorted(), report: (await progress())?.report };
}

test("links are followed within the scope, however the PDF is sent, unless they are excluded", async () => {
  const { papers, report } = await crawl(
    {
      "/robots.txt": "User-agent: *\nDisallow: /in/closed",
      "/in/":
        '<a href="a.pdf">a</a><a href="get?1">b</a><a href="zipped.pdf">c</a><embed src="shown.pdf"><a href="get?2">d</a>',
      "/in/get?2": sent(pdfFile(linking("paper-6")), { "content-type": "text/html" }),
      "/in/a.pdf": sent(pdfFile(linking("paper-1#top", "/out/paper", "closed-paper", "secret-paper", "next.pdf"))),
      "/in/next.pdf": sent(pdfFile({ ...linking("paper-2"), picture: randomBytes(200_000) })),
      "/in/get?1": sent(pdfFile(linking("paper-3")), { "content-type": "application/octet-stream" }),
      "/in/zipped.pdf": sent(gzipSync(pdfFile(linking("paper-4"))), { "content-encoding": "gzip" }),
      "/in/shown.pdf": sent(pdfFile(linking("paper-5"))),
    },
    { exclude: ["secret"], linkedPages: true },
  );
  expect(papers).toEqual([1, 2, 3, 4, 5, 6].map((number) => `/in/paper-${number}`));
  expect(report).toMatchObject({ excluded: 2, failed: 0 });
  expect(report?.omissions).toBeUndefined();
});

test("a crawl that follows no link loses nothing by a damaged PDF", async () => {
  const { report } = await crawl({ "/in/": sent(Buffer.from("%PDF-1.7\nnothing")) }, { scope: "Page" });
  expect([report?.captured, report?.omissions, report?.incomplete]).toEqual([1, undefined, undefined]);
});

test("links beyond the depth, and a PDF that cannot be read, are reported", async () => {
  const { papers, report } = await crawl(
    {
      "/in/": '<a href="broken.pdf">a</a><a href="a.pdf">b</a>',
      "/in/broken.pdf": sent(Buffer.from("%PDF-1.7\nnothing")),
      "/in/a.pdf": sent(pdfFile(linking("paper-1", "paper-2"))),
    },
    { depth: 1 },
  );
  expect(papers).toEqual([]);
  const reported = report?.omissions?.map(
    ({ kind, links, example }) => `${kind} ${links} ${new URL(example).pathname}`,
  );
  expect(reported?.toSorted()).toEqual(["depth 2 /in/a.pdf", "page-unread 0 /in/broken.pdf"]);
});
