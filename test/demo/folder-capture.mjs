/** Turns a site in a folder into WARC records, as if a crawler had fetched it on a given date. Node 20, no dependencies. */
import { createHash, randomUUID } from "node:crypto";
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { extname, join, sep } from "node:path";
import { gzipSync } from "node:zlib";

const MAX_PAGES = 20;
const TYPES = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".gif": "image/gif",
  ".jpg": "image/jpeg",
  ".ico": "image/x-icon",
  ".woff2": "font/woff2",
};
const REFERENCE = /(?:\b(?:href|src)=["']|url\(["']?|@import\s+["'])([^"'()#\s]+)/g;
/** Indexes and search forms have no text of their own, and translations repeat the pages. */
const SKIPPED =
  /genindex|modindex|search\.html|contents\.html|keyword_index|\/(?!en)[a-z]{2}(-[a-z]{2})?\/[^/]*\.html$/;

/**
 * @param {Record<string, string>} fields
 * @param {Buffer} block
 */
function record(fields, block) {
  const all = { ...fields, "WARC-Record-ID": `<urn:uuid:${randomUUID()}>`, "Content-Length": block.length };
  const head = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return gzipSync(Buffer.concat([Buffer.from(`WARC/1.1\r\n${head.join("")}\r\n`), block, Buffer.from("\r\n\r\n")]));
}

/** @param {string} date ISO 8601 */
export function warcinfo(date, description) {
  const fields = { "WARC-Type": "warcinfo", "WARC-Date": date, "Content-Type": "application/warc-fields" };
  return record(fields, Buffer.from(`description: ${description}\r\n`));
}

function response(url, date, { type, body }) {
  const head = `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nContent-Length: ${body.length}\r\n\r\n`;
  const fields = {
    "WARC-Type": "response",
    "WARC-Date": date,
    "WARC-Target-URI": url,
    "WARC-Payload-Digest": `sha256:${createHash("sha256").update(body).digest("hex")}`,
    "Content-Type": "application/http; msgtype=response",
  };
  return record(fields, Buffer.concat([Buffer.from(head), body]));
}

/** Symbolic links are followed only within `root`, so that no file of this machine is archived. */
function fileOf(root, site, url) {
  if (!url.startsWith(site.url) || SKIPPED.test(url)) return undefined;
  const name = url.slice(site.url.length).replace(/\?.*/, "");
  const path = join(root, site.folder, /(^|\/)$/.test(name) ? `${name}index.html` : name);
  const type = TYPES[extname(path)];
  if (type === undefined || !existsSync(path) || !statSync(path).isFile()) return undefined;
  return realpathSync(path).startsWith(realpathSync(root) + sep) ? { type, path } : undefined;
}

function referencesOf(url, { type, body }) {
  if (type !== "text/html" && type !== "text/css") return [];
  const references = Array.from(body.toString().matchAll(REFERENCE), ([, reference]) => reference);
  return references.filter((one) => URL.canParse(one, url)).map((one) => new URL(one, url).href);
}

/**
 * The start page and the pages nearest to it, with their styles, scripts and images.
 *
 * @param {string} root
 * @param {{url: string, folder: string, start?: string}} site `folder` is below `root`, and has what is below `url`
 * @param {string} date ISO 8601
 * @returns {Buffer[]} compressed records
 */
export function captureFolder(root, site, date) {
  const records = [];
  const urls = new Set([site.url + (site.start ?? "")]);
  let pages = 0;
  // The loop also visits the addresses that it adds.
  for (const url of urls) {
    const file = fileOf(root, site, url);
    if (file?.type === "text/html") pages += 1;
    if (file === undefined || (file.type === "text/html" && pages > MAX_PAGES)) continue;
    const content = { type: file.type, body: readFileSync(file.path) };
    records.push(response(url, date, content));
    for (const reference of referencesOf(url, content)) urls.add(reference);
  }
  return records;
}
