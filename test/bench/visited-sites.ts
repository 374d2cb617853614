/** Ten real pages of each of a few sites, with their scripts and styles, as a crawler records them. */
import { readFile } from "node:fs/promises";
import { extname, join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { bookFolder } from "../testkit/search/documentation-corpus.ts";
import { cachedFolder, npmPackages, writeFiles } from "./fidelity/sites/packages.ts";

const PAGES = "appetite interpreter introduction controlflow datastructures modules inputoutput errors classes stdlib";
const PINS = [
  "jquery@3.7.1",
  "underscore@1.13.7",
  "bootstrap@5.3.3",
  "react@18.3.1",
  "react-dom@18.3.1",
  "video.js@8.21.0",
  "chart.js@4.4.7",
  "d3@7.9.0",
  "leaflet@1.9.4",
];
/** Debian's manual has links to other packages in their place. */
const LINKED: Readonly<Record<string, string>> = {
  "/_static/jquery.js": "/npm/jquery/dist/jquery.min.js",
  "/_static/underscore.js": "/npm/underscore/underscore-umd-min.js",
};
/** They bring a page to the weight of a typical one, about 600 kB. */
const LIBRARIES = [
  "bootstrap/dist/css/bootstrap.min.css",
  "video.js/dist/video-js.min.css",
  "bootstrap/dist/js/bootstrap.bundle.min.js",
  "react/umd/react.production.min.js",
  "react-dom/umd/react-dom.production.min.js",
  "video.js/dist/video.min.js",
  "chart.js/dist/chart.umd.js",
  "d3/dist/d3.min.js",
  "leaflet/dist/leaflet.js",
];
const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript" };
const RESOURCE = /<script[^>]* src="([^"]+)"|<link rel="stylesheet"[^>]* href="([^"]+)"|@import url\("([^"]+)"/g;

export const SITES = {
  manual: { libraries: [], coding: "gzip", isRecordedDecoded: false },
  typical: { libraries: LIBRARIES, coding: "gzip", isRecordedDecoded: false },
  decoded: { libraries: LIBRARIES, coding: "gzip", isRecordedDecoded: true },
  brotli: { libraries: LIBRARIES, coding: "br", isRecordedDecoded: false },
} as const;
export type SiteName = keyof typeof SITES;

export interface SiteFile {
  readonly url: string;
  readonly type: string;
  readonly body: Buffer;
  /** As the live site sends it. */
  readonly sent: Buffer;
}

export interface PageView {
  readonly timestamp: string;
  /** The page comes first. */
  readonly files: readonly SiteFile[];
}

export async function pageViewsOf(name: SiteName): Promise<readonly PageView[]> {
  const { libraries, coding } = SITES[name];
  const [manual, modules] = [await bookFolder("python"), await npmPackages(PINS)];
  const tags = libraries.map((path) =>
    path.endsWith(".css") ? `<link rel="stylesheet" href="/npm/${path}">` : `<script src="/npm/${path}"></script>`,
  );
  const known = new Map<string, SiteFile>();
  const load = async ({ href: url, pathname }: URL): Promise<SiteFile> => {
    const path = LINKED[pathname] ?? pathname;
    const text = await readFile(path.startsWith("/npm/") ? join(modules, path.slice(5)) : join(manual, path), "utf8");
    const body = Buffer.from(path.endsWith(".html") ? text.replace("</head>", `${tags.join("")}</head>`) : text);
    return {
      url,
      type: TYPES[extname(path)] ?? "",
      body,
      sent: coding === "br" ? await brotliOf(body) : gzipSync(body),
    };
  };
  const withResources = async (url: URL): Promise<readonly SiteFile[]> => {
    const file = known.get(url.href) ?? (await load(url));
    known.set(url.href, file);
    const files = [file];
    for (const [, ...address] of file.type === "text/javascript" ? [] : file.body.toString().matchAll(RESOURCE))
      files.push(...(await withResources(new URL(address.join(""), url))));
    return files;
  };
  const views: PageView[] = [];
  for (const [index, page] of PAGES.split(" ").entries()) {
    const files = await withResources(new URL(`https://${name}.example/tutorial/${page}.html`));
    views.push({ timestamp: `2026010203040${index}`, files });
  }
  return views;
}

/** At the highest quality, which takes seconds. */
async function brotliOf(body: Buffer): Promise<Buffer> {
  const folder = await cachedFolder("brotli", body.toString(), (to) =>
    writeFiles(to, { body: brotliCompressSync(body) }),
  );
  return readFile(join(folder, "body"));
}

/** The same site under another host name, which no cache knows. */
export function copyOfSite(views: readonly PageView[], label: string): readonly PageView[] {
  return views.map(({ timestamp, files }) => ({
    timestamp,
    files: files.map((file) => ({ ...file, url: file.url.replace("//", `//${label}.`) })),
  }));
}

/** Each file is recorded once, with the first page that needs it. */
export function warcOfSite(name: SiteName, views: readonly PageView[]): Buffer {
  const { coding, isRecordedDecoded } = SITES[name];
  const records = new Map<string, Buffer>();
  for (const { timestamp, files } of views) {
    const date = timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z");
    for (const { url, type, body, sent } of files.filter((file) => !records.has(file.url))) {
      const headers = { "Content-Type": type, ...(!isRecordedDecoded && { "Content-Encoding": coding }) };
      const block = httpResponse({ headers, body: isRecordedDecoded ? body : sent });
      records.set(url, gzipSync(warcRecord({ uri: url, date, block })));
    }
  }
  return Buffer.concat([...records.values()]);
}
