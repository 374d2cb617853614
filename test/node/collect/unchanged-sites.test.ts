/**
 * Archiving changes nothing on a site, whichever part of the archive sends the request.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";

const TEST = { timeout: 400_000 };
const redirect =
  (location: string): SiteHandler =>
  (_request, response) =>
    response.writeHead(302, { location }).end();
const changesOf = ({ asked }: Website) => asked.filter((path) => path.startsWith("/changed"));

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode();
}, TEST.timeout);
afterAll(() => node.stop());

async function run(...args: string[]): Promise<string> {
  const { stdout, stderr } = await runCommandInProcess(...args, "--data", node.dataDir);
  return stdout + stderr;
}

test("a crawl follows no command in a link, image, sitemap or redirect, and reports that", TEST, async () => {
  await using site = await startWebsite({
    "/robots.txt": redirect("/changed/1/delete"),
    "/sitemap.xml": (request, response) =>
      response.end(`<urlset><url><loc>http://${request.headers.host}/changed/2/delete</loc></url></urlset>`),
    "/drafts/7/edit": `<title>Seed</title><a href="/changed?do=edit">Edit</a><img src="/changed/3/like">
      <a href="/moved">Moved</a><a href="/news/vote">The vote</a>`,
    "/moved": redirect("/changed/4/delete"),
  });
  const report = await run("crawl", `${site.url}/drafts/7/edit`, "--delay", "0", "--scope", "Host");
  expect(site.asked).toEqual(expect.arrayContaining(["/moved", "/news/vote"]));
  expect(changesOf(site)).toEqual([]);
  expect(report).toContain("the request could change the site");
});

test("what a browser crawl holds back is not fetched as a missing resource", TEST, async () => {
  await using site = await startWebsite({
    "/": `<!doctype html><title>Petitions</title><h1>Petitions</h1><img id="mark"><img src="/moved.png">
      <button onclick="fetch('/changed/1/count'); mark.src = '/changed/pixel?id=2'">Me too</button>
      <script>fetch("/petitions/1/details")</script>`,
    "/moved.png": redirect("/changed/3/delete"),
  });
  await run("crawl", `${site.url}/`, "--delay", "0", "--browser");
  expect(site.asked).toContain("/petitions/1/details");
  const report = await run("check", `${site.url}/`, "--fetch", "--private");
  expect(changesOf(site)).toEqual([]);
  expect(report).toContain("/changed/1/count (the request could change the site)");
});
