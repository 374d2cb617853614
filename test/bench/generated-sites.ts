/** Sites for the benches of crawls. Each has a start page that links to all its other pages. */
import { PNG } from "pngjs";
import { type SiteHandler, startWebsite, type Website } from "../testkit/servers/website.ts";

const TEXT = "The maidenhair spleenwort grows on walls. ".repeat(50);
const PICTURES = { shared: 6, own: 3, side: 160 };

export const pagePaths = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `/page-${index}.html`);

const linksTo = (paths: readonly string[]): string => paths.map((path) => `<a href="${path}">${path}</a>`).join(" ");
const repeated = (count: number, part: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => part(index)).join("\n");

/** Pages of one paragraph, without resources. @param scripted - share of the pages whose text comes from a script */
export function bareSite(count: number, scripted: number): Promise<Website> {
  const paths = pagePaths(count);
  const pageOf = (path: string, index: number): string =>
    index >= count * scripted
      ? `<!doctype html><title>${path}</title><p>${TEXT}`
      : `<!doctype html><title>${path}</title><p><script>document.querySelector("p").textContent = ${JSON.stringify(TEXT)}</script>`;
  const pages: Record<string, string> = { "/": `<!doctype html><title>All</title>${linksTo(paths)}` };
  for (const [index, path] of paths.entries()) pages[path] = pageOf(path, index);
  return startWebsite(pages);
}

/**
 * Articles of three screens, with 15 resources. All share a style sheet, four scripts of 100 KB and six pictures, which
 * may be cached. Each has three pictures of its own, and data that a script loads.
 *
 * @param watchesScrolling - as the scripts of most large sites do
 * @param controls - HTML at the top of each article
 */
export function articleSite(count: number, watchesScrolling = false, controls = ""): Promise<Website> {
  const paths = pagePaths(count);
  const file =
    (type: string, body: string | Buffer): SiteHandler =>
    (_request, response) =>
      void response.writeHead(200, { "content-type": type, "cache-control": "max-age=3600" }).end(body);
  const pages: Record<string, string | SiteHandler> = {
    "/": `<!doctype html><title>All</title>${linksTo(paths)}`,
    "/menu.json": file("application/json", "[]"),
    "/site.css": file(
      "text/css",
      repeated(1_500, (at) => `.c${at} > p, .c${at}:hover { margin: ${at % 9}px; color: #${100 + (at % 900)} }`),
    ),
  };
  const scripts = repeated(4, (script) => {
    const part = (at: number) =>
      `parts.push((list) => list.filter((one) => one % ${at + 2} > ${script}).map((one) => ({ id: "p${at}", one })));`;
    pages[`/${script}.js`] = file(
      "text/javascript",
      `{ const parts = [];${repeated(1_000, part)} for (const part of parts) part([1, 2, 3]); }`,
    );
    return `<script src="/${script}.js"></script>`;
  });
  const pictures = (prefix: string, number: number) =>
    repeated(number, (at) => {
      pages[`${prefix}-${at}.png`] = file("image/png", picture(Object.keys(pages).length));
      return `<img src="${prefix}-${at}.png">`;
    });
  const header = `<link rel="stylesheet" href="/site.css">${scripts}${controls}<nav>${linksTo(paths)}</nav>${pictures("/logo", PICTURES.shared)}`;
  const watch = watchesScrolling ? `; addEventListener("scroll", () => (document.body.dataset.top = scrollY))` : "";
  for (const path of paths) {
    pages[`${path}.json`] = file("application/json", JSON.stringify(`${path} ${TEXT}`));
    const sections = repeated(
      12,
      (at) => `<section class="c${at}"><h2>${path} ${at}</h2><p>${TEXT.slice(1_000)}</section>`,
    );
    const load = `fetch(location.pathname + ".json").then((one) => one.json()).then((text) => document.body.append(text))${watch}`;
    pages[path] =
      `<!doctype html><title>${path}</title>${header}${pictures(path, PICTURES.own)}${sections}<script>${load}</script>`;
  }
  return startWebsite((path) => (path.startsWith("/find?") ? `${header}<h1>Results</h1>${path}` : pages[path]));
}

function picture(seed: number): Buffer {
  const png = new PNG({ width: PICTURES.side, height: PICTURES.side });
  for (let at = 0; at < png.data.length; at += 1) png.data[at] = at % 4 === 3 ? 255 : (at * at) / (seed + 5_000);
  return PNG.sync.write(png);
}
