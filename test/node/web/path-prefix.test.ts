/**
 * An archive under `/wayback/`, behind a proxy that keeps the prefix and one that removes it.
 *
 * @module-tag system
 */
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { addSampleContent, SAMPLE_PAGES } from "../../testkit/nodes/sample-pages.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type PrefixProxy, prefixProxy } from "../../testkit/servers/prefix-proxy.ts";

const DEADLINE_MS = 180_000;
const PREFIX = "/wayback";
const SITE = "http://shop.example";
const TIME = "20240506070809";
const PAGE = `<!doctype html><title>Shop</title><link rel="stylesheet" href="/style.css"><h1>Shop</h1>
<a href="/moved">Next</a><p id="data"></p><p id="image"></p>
<script>
fetch("/data.txt").then((response) => response.text()).then((text) => { data.textContent = text });
const picture = new Image();
picture.onload = () => { image.textContent = "width " + picture.width };
picture.src = location.origin + "/logo.png";
</script>`;
const CAPTURES: Readonly<Record<string, HttpSpec>> = {
  "/": { body: PAGE },
  "/style.css": { headers: { "Content-Type": "text/css" }, body: '@import "/more.css";' },
  "/more.css": { headers: { "Content-Type": "text/css" }, body: "h1 { visibility: hidden }" },
  "/data.txt": { headers: { "Content-Type": "text/plain" }, body: "fetched text" },
  "/logo.png": { headers: { "Content-Type": "image/png" }, body: pngImage(2, 1, Buffer.alloc(2)) },
  "/moved": { status: 302, headers: { Location: "/next" } },
  "/next": { body: '<!doctype html><title>Next</title><h2>Second page</h2><a href="/absent">Absent</a>' },
};

const open = new AsyncDisposableStack();
let proxy: PrefixProxy;
let node: ArchiveNodeProcess;
let person: LoggedIn;
/** The public address, without a final slash. */
let base: string;

beforeAll(async () => {
  proxy = open.use(await prefixProxy(PREFIX));
  base = proxy.origin + PREFIX;
  node = open.use(await startArchiveNode({ web: true, args: ["--public-url", `${base}/`] }));
  proxy.upstream = node.webUrl ?? "";
  person = await logIn({ ...node, webUrl: base });
  // Commands and uploads reach the node directly, without the prefix.
  await addSampleContent(node, person);
  await using archive = new NodeArchive(node);
  const records = Object.entries(CAPTURES).map(([path, response]) =>
    warcRecord({ uri: SITE + path, date: "2024-05-06T07:08:09Z", block: httpResponse(response) }),
  );
  await archive.upload(gzipEach(records));
  // So that there is a crawl with pages of its own.
  const crawl = { url: `${proxy.upstream}/healthz`, scope: "Page", collection: "town", private: "on" };
  expect(await person.send("/save", "/save", crawl)).toBe(303);
}, DEADLINE_MS);
afterAll(() => open.disposeAsync());

const hasPrefixOnce = (path: string) => path.startsWith(`${PREFIX}/`) && !path.startsWith(PREFIX + PREFIX);

afterEach(() => {
  expect(proxy.escaped).toEqual([]);
  const paths = proxy.headers.flatMap(({ location = "", link = "" }) => [
    location,
    ...matchesOf(String(link), /<(.*?)>/g),
  ]);
  expect(paths.filter((path) => path.startsWith("/") && !hasPrefixOnce(path))).toEqual([]);
  const cookies = proxy.headers.flatMap((headers) => headers["set-cookie"] ?? []);
  expect(cookies.filter((cookie) => !cookie.includes(`; Path=${PREFIX}`) || cookie.includes("__Host-"))).toEqual([]);
});

function matchesOf(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, found = ""]) => found.replaceAll("&amp;", "&"));
}

/** Links of one kind differ only in numbers and in the values of parameters. */
function kindOf(link: string): string {
  return link.replace(/=[^&]*/g, "").replace(/\d+/g, "0");
}

/** Any attribute that holds a path, except for what a user would type. */
const PATH_ATTRIBUTE = /\s(?!value=|placeholder=)[a-z-]+="(\/[^"]*)"/g;

interface VisitedPage {
  readonly path: string;
  /** The page that links to it; `undefined` for a sample page. */
  readonly from: string | undefined;
  readonly status: number;
  readonly links: readonly string[];
  /** The targets of forms that are posted. */
  readonly forms: readonly string[];
}

async function visit(path: string, from: string | undefined): Promise<VisitedPage> {
  const headers = { cookie: person.cookie, accept: "text/html", "sec-fetch-site": "same-origin" };
  const response = await fetch(proxy.origin + path, { headers });
  const text = await response.text();
  const page = response.headers.get("content-type")?.startsWith("text/html") === true ? text : "";
  const markup = page.replace(/(<(script|style)[^>]*>).*?<\/\2>/gs, "$1").replaceAll(`="${proxy.origin}/`, '="/');
  const posted = (markup.match(/<form [^>]*method="post".*?<\/form>/gs) ?? []).join("");
  const forms = matchesOf(posted, /\s(?:form)?action="([^"]*)"/g);
  const paths = (markup.match(/<[^<>]*>/g) ?? []).flatMap((tag) => matchesOf(tag, PATH_ATTRIBUTE));
  return { path, from, status: response.status, forms, links: paths.filter((link) => !forms.includes(link)) };
}

/** Visits the sample pages, and one link of each kind that can be reached from them. */
async function walk(): Promise<readonly VisitedPage[]> {
  const found = new Map<string, string | undefined>(SAMPLE_PAGES.map((path) => [PREFIX + path, undefined]));
  const kinds = new Set<string>();
  const pages: VisitedPage[] = [];
  // The loop also visits the entries that it adds.
  for (const [path, from] of found) {
    const page = await visit(path, from);
    pages.push(page);
    for (const link of page.links.filter(hasPrefixOnce)) {
      if (!kinds.has(kindOf(link)) && !found.has(link)) found.set(link, path);
      kinds.add(kindOf(link));
    }
  }
  return pages;
}

function problemsOf({ path, from, status, links, forms }: VisitedPage): readonly string[] {
  // Some pages link to the captures of a URL that has none.
  const isLost = status === 404 && from !== undefined && !path.includes("/http");
  const outside = [...links, ...forms].filter((link) => !hasPrefixOnce(link)).map((link) => `${link} in ${path}`);
  return isLost || status >= 500 ? [`${status} for ${path}, linked from ${from}`, ...outside] : outside;
}

describe.each([
  ["keeps", false],
  ["removes", true],
])("behind a proxy that %s the prefix", { timeout: DEADLINE_MS }, (_, strips) => {
  beforeAll(() => {
    proxy.strips = strips;
  });

  test("every link and form of every page stays below the prefix and leads somewhere", async () => {
    const pages = await walk();
    const problems = pages.flatMap((page) => problemsOf(page));
    const targets = new Set(pages.flatMap(({ forms }) => forms));
    for (const target of targets) {
      const { headers } = await fetch(proxy.origin + target, { method: "OPTIONS" });
      if (headers.get("allow")?.includes("POST") !== true) problems.push(`no route for the form ${target}`);
    }
    expect(problems).toEqual([]);
    expect(Math.min(pages.length - SAMPLE_PAGES.length, targets.size)).toBeGreaterThan(10);
  });

  test.each([
    ["/", `"${PREFIX}/api/v1/openapi.json"`],
    ["/api/v1/openapi.json", `"servers":[{"url":"${PREFIX}"}]`],
    ["/api/v1/search?q=flood", `"replay":"${PREFIX}/town/`],
    [`/default/cdx?url=${SITE}/`, `"replay": "${PREFIX}/default/`],
    [`/default/timemap/link/${SITE}/`, `<BASE/default/${TIME}id_/${SITE}/>`],
    [`/default/timegate/${SITE}/moved`, "Second page"],
    [`/wayback/available?url=${SITE}/`, `"url":"BASE/web/${TIME}/${SITE}/"`],
    ["/wasapi/v1/webdata", '"locations":["BASE/api/v1/collections/'],
    ["/search.csv?q=flood", "BASE/town/"],
  ])("%s has %s", async (path, text) => {
    expect(await (await fetch(base + path)).text()).toContain(text.replace("BASE", base));
  });

  test("the language switch and the login return to the page", async () => {
    const headers = { referer: `${base}/search?q=a`, accept: "text/html" };
    expect((await fetch(`${base}/language?to=de`, { headers })).url).toBe(`${base}/search?q=a`);
    const body = new URLSearchParams({ token: node.token, next: "/tokens" });
    const form = { method: "POST", body, redirect: "manual", headers: { "sec-fetch-site": "same-origin" } } as const;
    expect((await fetch(`${base}/tokens`)).url).toBe(`${base}/login?next=%2Ftokens`);
    expect((await fetch(`${base}/login`, form)).headers.get("location")).toBe(`${PREFIX}/tokens`);
  });
});

test.each(["/readyz", "/wayback/available?url=a", "/wayback", "/wayback/town/", "/town/"])(
  "%s works without the proxy",
  async (path) => {
    expect((await fetch(proxy.upstream + path)).status).toBe(200);
  },
);

describe.skipIf(!hasBrowser())("in Chromium", { timeout: DEADLINE_MS }, () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = open.adopt(await openBrowser(), (opened) => opened.close());
  }, DEADLINE_MS);

  test("a rewritten page loads its resources, and the toolbar follows a link", async () => {
    proxy.strips = true;
    const tab = await browser.newPage();
    await tab.goto(`${base}/default/${TIME}/${SITE}/#rewritten`);
    const frame = tab.frameLocator("#archived");
    await Promise.all(["fetched text", "width 2"].map((text) => frame.getByText(text).waitFor()));
    await frame.locator("h1").waitFor({ state: "hidden" });
    await frame.getByText("Next").click();
    await tab.waitForURL(`${base}/default/${TIME}/${SITE}/next`, { waitUntil: "commit" });
    await frame.getByText("Absent").click();
    expect(await frame.locator("a[target]").getAttribute("href")).toBe(`${PREFIX}/default/*/${SITE}/absent`);
  });

  test("a page on its own host loads its resources, and links back to the archive", async () => {
    proxy.strips = false;
    const tab = await browser.newPage();
    await tab.goto(`${base}/default/${TIME}/${SITE}/`, { waitUntil: "commit" });
    await Promise.all(["fetched text", "width 2"].map((text) => tab.getByText(text).waitFor()));
    expect(new URL(tab.url()).hostname).toMatch(/\.localhost$/);
    await tab.getByText("Next").click();
    await tab.getByText("Absent").click();
    expect(await tab.locator("a[target]").getAttribute("href")).toBe(`${base}/default/*/${SITE}/absent`);
  });

  test("a user logs in and uploads a file", async () => {
    const tab = await browser.newPage();
    await tab.goto(`${base}/upload`);
    await tab.locator("[name=token]").fill(node.token);
    await tab.keyboard.press("Enter");
    const buffer = Buffer.from(sampleFile({ name: "pages", pages: 1 }).bytes);
    await tab.locator("input[multiple]").setInputFiles([{ name: "pages.warc.gz", mimeType: "", buffer }]);
    await tab.locator("#result").click();
    await tab.waitForURL(`${base}/default/`);
    await tab.getByRole("link", { name: "Files and exports" }).click();
    await tab.getByText("pages.warc.gz").first().waitFor();
  });
});
