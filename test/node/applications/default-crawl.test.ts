/**
 * Crawls of real web applications with default settings, judged by each application's own list of pages.
 *
 * @module-tag system
 */
import { test } from "vitest";
import { type RunningApplication, startApplication } from "../../testkit/applications/running-application.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MAX_REQUESTS_PER_PAGE = 10;
const CRAWL_MS = 360_000;
const IMAGE_STYLE_OR_SCRIPT = /^image\/|^text\/css|javascript/;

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

test.concurrent.for(["mediawiki", "wordpress", "dokuwiki", "forum"] as const)(
  "the crawl of %s ends by itself with all pages and feeds, after at most ten requests for each page",
  { timeout: CRAWL_MS + 120_000 },
  async (name, context) => {
    await using application = await startApplication(name);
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
  },
);
