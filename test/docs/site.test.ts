/**
 * Builds the documentation site, serves it below a path prefix, and reads it in a browser.
 *
 * @module-tag full
 */
import { once } from "node:events";
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, extname, join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../build/build-once.mjs";
import { buildSite } from "../../build/site/build-site.ts";
import { anchors } from "../../tools/scripts/map-paths.mjs";
import { hasBrowser, openBrowser } from "../testkit/clients/browser.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { siteAppendices } from "./generated-pages.ts";

const BUILD_MS = 600_000;
const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
const PLAIN_TEXT = "Use <name>, {{ 1 + 1 }}, <script>alert(1)</script>, :100: and [[toc]] {.wide}";
const SAMPLE = {
  "README.md": "# Sample\n\n[text](docs/text.md)\n",
  "docs/README.md": "# Manual\n\n## Contents\n\n### Start\n\n- [text](text.md)\n",
  "docs/text.md": `# A <b> {{ c }}\n\n${PLAIN_TEXT}\n\n::: tip\n\n\`{{ code }}\`\n\n![square](square.svg)\n`,
  "docs/square.svg": `<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><!--${"x".repeat(9000)}--></svg>`,
};

const served = await tempDir("site");
const manual = join(served.path, "some/prefix");
const server = createServer((request, response) => {
  const path = new URL(request.url ?? "", "http://localhost").pathname.replace(/\/$/, "/index.html");
  readFile(join(served.path, path)).then(
    (body) => response.writeHead(200, { "content-type": TYPES[extname(path)] ?? "application/octet-stream" }).end(body),
    () => response.writeHead(404).end(),
  );
});
const read = (path: string) => readFileSync(join(manual, path), "utf8");
const valuesOf = (html: string, attribute: RegExp) => [...html.matchAll(attribute)].map(([, value = ""]) => value);
const idsOf = (path: string) => new Set(valuesOf(read(path), /<[^<>]* id="([^"]+)"/g));
const builtPages = () => globSync("**/*.html", { cwd: manual }).filter((path) => path !== "404.html");

async function sampleRepository(files: Record<string, string>) {
  const folder = await tempDir("site-sample");
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  }
  return folder;
}

afterAll(() => served.remove());

describe("the documentation site", () => {
  beforeAll(async () => buildSite(ROOT, manual, await siteAppendices()), BUILD_MS);

  test("lists the routes of the OpenAPI document", () => {
    expect(idsOf("docs/reference/http-api.html")).toContain("get-apiv1search");
  });

  test("has each page of the manual, with the anchors of GitHub", () => {
    const sources = globSync("docs/**/*.md", { cwd: ROOT });
    expect(sources.length).toBeGreaterThan(100);
    const missing = sources.flatMap((path) => {
      const ids = idsOf(path.replace(/\.md$/, ".html"));
      const expected = [...anchors(readFileSync(join(ROOT, path), "utf8"))];
      return expected.filter((id) => !ids.has(id)).map((id) => `${path}#${id}`);
    });
    expect(missing).toEqual([]);
  });

  test("has a target for each link, and links to each page from the home page", () => {
    const ids = new Map(builtPages().map((path) => [path, idsOf(path)]));
    const linksIn = (path: string) =>
      valuesOf(read(path), /<(?:a|link|script|img) [^<>]*?(?:href|src)="(?![a-z]+:)([^"]*)"/g).map((href) => {
        const { pathname, hash } = new URL(href, `file://${manual}/${path}`);
        const target = pathname.replace(/\/$/, "/index.html").replace(`${manual}/`, "");
        return { path, href, target, id: decodeURIComponent(hash.slice(1)) };
      });
    const broken = [...ids.keys()]
      .flatMap(linksIn)
      .filter(({ target, id }) => (id === "" ? !existsSync(join(manual, target)) : !ids.get(target)?.has(id)));
    expect(broken.slice(0, 10)).toEqual([]);
    const fromHome = new Set(linksIn("index.html").map(({ target }) => target));
    expect([...ids.keys()].filter((path) => !fromHome.has(path))).toEqual([]);
  });

  test.each([
    ["[a](gone.md)", "docs/text.md -> docs/gone.md"],
    ["[a](../docs)", "docs/text.md links to docs"],
  ])("is not built with the link %s", async (link, message) => {
    await using sample = await sampleRepository({ ...SAMPLE, "docs/text.md": link });
    await expect(buildSite(sample.path, join(sample.path, "site"))).rejects.toThrow(message);
  });

  describe.runIf(hasBrowser())("in a browser", () => {
    let browser: Browser;
    beforeAll(async () => {
      await once(server.listen(0, "127.0.0.1"), "listening");
      browser = await openBrowser();
      return async () => {
        await browser.close();
        server.close();
      };
    });

    /** The test fails on an error of the page, and on a request outside of the site. */
    async function open(prefix: string, path: string) {
      const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${prefix}/`;
      const page = await browser.newPage();
      const problems: string[] = [];
      page.on("request", (request) => request.url().startsWith(site) || problems.push(request.url()));
      page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
      page.on("pageerror", (error) => problems.push(error.message));
      onTestFinished(async () => {
        await page.close();
        expect(problems).toEqual([]);
      });
      await page.goto(site + path, { waitUntil: "networkidle" });
      return page;
    }

    test("finds a page by a word of its text", async () => {
      const page = await open("some/prefix", "docs/curate/import.html");
      await page.getByRole("button", { name: "Search" }).click();
      await page.locator("#localsearch-input").fill("minikube");
      await page.locator('.VPLocalSearchBox a[href*="operate/install.html"]').click();
      await page.waitForURL(/\/some\/prefix\/docs\/operate\/install\.html/);
      await expect.poll(() => page.locator("h1").textContent()).toContain("Install the operator");
    });

    test.each([
      ["crawl a site", "docs/curate/crawl.html"],
      ["backup", "docs/operate/backup-and-keys.html"],
    ])("finds the instructions for %s before the reference", async (words, guide) => {
      const page = await open("some/prefix", "");
      await page.getByRole("button", { name: "Search" }).click();
      await page.locator("#localsearch-input").fill(words);
      expect(await page.locator(".VPLocalSearchBox a.result").first().getAttribute("href")).toContain(guide);
    });

    test("leads to pages and files outside of docs", async () => {
      const page = await open("some/prefix", "");
      const download = page.waitForEvent("download");
      await page.locator("main").getByRole("link", { name: "LICENSE" }).click();
      expect(readFileSync(await (await download).path(), "utf8")).toBe(readFileSync(join(ROOT, "LICENSE"), "utf8"));
      await page.locator("main").getByRole("link", { name: "contributing" }).click();
      await expect.poll(() => page.locator("h1").textContent()).toContain("Contributing");
    });

    test("draws each diagram", async () => {
      const paths = builtPages().filter((path) => read(path).includes('<pre class="diagram"'));
      expect(paths).toContain("docs/start/concepts.html");
      for (const path of paths) {
        const page = await open("some/prefix", path);
        await expect.poll(() => page.locator(".diagram:not(:has(svg))").count(), { message: path }).toBe(0);
      }
    });

    test("shows the generator's syntax as text, and shows images", { timeout: BUILD_MS }, async () => {
      await using sample = await sampleRepository(SAMPLE);
      await buildSite(sample.path, join(served.path, "sample"));
      const page = await open("sample", "");
      await page.locator(".VPSidebar").getByRole("link", { name: "A <b> {{ c }}" }).click();
      await expect
        .poll(() => page.locator("main p").allInnerTexts())
        .toEqual([PLAIN_TEXT, "::: tip", "{{ code }}", ""]);
      await expect.poll(() => page.evaluate("document.querySelector('main img').naturalWidth")).toBe(9);
    });
  });
});
