/**
 * Crawls of real web applications with default settings, judged by each application's own list of pages.
 *
 * @module-tag system
 */
import { describe, type TestContext, test } from "vitest";
import { type RunningApplication, startApplication } from "../../testkit/applications/running-application.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MAX_REQUESTS_PER_PAGE = 10;
const CRAWL_MS = 900_000;
const IMAGE_STYLE_OR_SCRIPT = /^image\/|^text\/css|javascript/;
const POST = /^\/\d{4}\/\d\d\/\d\d\/[\w-]+\/$/;
const LATER_LIST = /:\d+\/page\/\d+\/$/;

const countedRequests = ({ requests }: RunningApplication): number =>
  requests.filter(({ type }) => !IMAGE_STYLE_OR_SCRIPT.test(type)).length;

/** @returns how the crawl has ended. One that has used twice the allowed requests is not waited for */
async function crawl(node: TestNode, application: RunningApplication): Promise<object> {
  let ending: object | undefined;
  const options = ["--scope", "host", "--delay", "0", "--json", "--data", node.dataDir];
  void runCommandInProcess("crawl", `${application.origin}/`, ...options).then(({ stdout, stderr }) => {
    const { state = stderr, cutOffBy } = JSON.parse(stdout || "{}") as { state?: string; cutOffBy?: string };
    ending = { state, cutOffBy };
  });
  const isEndless = () => countedRequests(application) > 2 * MAX_REQUESTS_PER_PAGE * application.pages.length;
  return waitUntil("the end of the crawl", () => ending ?? (isEndless() && { state: "running" }), {
    deadlineMs: CRAWL_MS,
  });
}

/** The paths that the archive has with the status 200. */
async function capturedPaths(node: TestNode, origin: string): Promise<ReadonlySet<string>> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { text } = await client.call(`/default/cdx?url=${origin}/&matchType=prefix&output=json&limit=10000`);
  const lines = text.split("\n").filter((line) => line !== "");
  const captures = lines.map((line) => JSON.parse(line) as { readonly url: string; readonly status: string });
  return new Set(captures.flatMap(({ url, status }) => (status === "200" ? url.slice(origin.length) : [])));
}

/** The crawl ends by itself with all pages and feeds, after at most ten requests for each page. */
async function expectWholeCrawl(application: RunningApplication, context: TestContext): Promise<void> {
  await using node = await startArchiveNode();
  const { origin, pages, feeds } = application;
  const ending = await crawl(node, application);
  const requests = countedRequests(application);
  const captured = await capturedPaths(node, origin);
  const missing = [...pages, ...feeds].filter((path) => !captured.has(path));
  await context.annotate(`${pages.length} pages, ${missing.length} missing, ${requests} requests`);
  context.expect(pages.length).toBeGreaterThan(60);
  context.expect.soft(ending).toEqual({ state: "finished" });
  context.expect.soft(missing).toEqual([]);
  context.expect.soft(requests).toBeLessThanOrEqual(MAX_REQUESTS_PER_PAGE * pages.length);
}

async function saysNoindex({ origin }: RunningApplication, path: string): Promise<boolean> {
  return /<meta name='robots' content='[^']*noindex/.test(await (await fetch(origin + path)).text());
}

describe.concurrent("a crawl gets all pages and feeds, and ends by itself", { timeout: CRAWL_MS + 120_000 }, () => {
  test.for(["mediawiki", "wordpress", "dokuwiki", "forum", "trac", "roundup"] as const)(
    "of %s",
    async (name, context) => {
      await using application = await startApplication(name);
      await expectWholeCrawl(application, context);
    },
  );

  test("of a blog that is noindex throughout", async (context) => {
    await using blog = await startApplication("wordpress-noindex");
    await expectWholeCrawl(blog, context);
    for (const path of ["/", ...blog.pages]) context.expect(await saysNoindex(blog, path), path).toBe(true);
  });

  test("of a blog whose old posts are reached only through noindex lists", async (context) => {
    await using blog = await startApplication("wordpress-lists");
    await expectWholeCrawl(blog, context);
    const fromLists = blog.requests.filter(({ path, referer }) => POST.test(path) && LATER_LIST.test(referer));
    context.expect(fromLists.length).toBeGreaterThan(40);
    const marks = await Promise.all(["/", "/page/2/", "/page/60/"].map((path) => saysNoindex(blog, path)));
    context.expect(marks).toEqual([false, true, true]);
  });
});
