/**
 * The stock: the files of an archive like a university's. A file depends only on its number, so a smaller archive is the
 * beginning of a larger one. Files are not compressed and bodies are small, because the cost of a capture is measured. Pure.
 */
import { hash } from "node:crypto";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { randomFrom } from "../../testkit/seeded-random.ts";

export const CAPTURES_PER_FILE = 2_000;
/** Has the large hosts, and every second small one. */
export const DOMAIN = "university.example";
/** Their captures in each file. They have about three captures of each URL. */
const LARGE_HOSTS = { www: 300, news: 160, library: 100, people: 40 };
export const LARGEST_HOST = `www.${DOMAIN}`;
/** Each file visits this many small hosts for the first time, and as many again. */
export const NEW_HOSTS_PER_FILE = 20;
const CAPTURES_PER_VISIT = 35;
const FIRST_MS = Date.UTC(2012, 0, 1);
const FILE_INTERVAL_MS = 12 * 3_600_000;
/** One of this many URLs of a large host is a page with text. */
const PAGE_EVERY = 30;

const SYLLABLES = Array.from("bcdfglmnprst").flatMap((first) => Array.from("aeiou", (vowel) => first + vowel));
/** Word 0 is the most frequent one. */
export const wordAt = (rank: number): string =>
  [1, 60, 3_600].map((unit) => SYLLABLES[Math.floor(((rank + 1) * 7_919) / unit) % 60]).join("");
const WORDS = Array.from({ length: 20_000 }, (_none, rank) => wordAt(rank));

function words(seed: number, count: number, separator: string): string {
  const random = randomFrom(seed);
  return Array.from({ length: count }, () => WORDS[Math.floor(WORDS.length ** random()) - 1]).join(separator);
}

export const smallHost = (number: number): string =>
  `${wordAt(number)}${number}.${number % 2 === 0 ? DOMAIN : "example"}`;

export interface Capture {
  readonly url: string;
  readonly timeMs: number;
  readonly type: string;
  readonly body: string;
  /** With further header lines. Default: 200. */
  readonly status?: string;
  /** The capture is a revisit of the one at this time. */
  readonly originalMs?: number;
}

const warcDate = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;

function recordOf({ url, timeMs, type, body, status = "200 OK", originalMs }: Capture): string {
  const isRevisit = originalMs !== undefined;
  const block = `HTTP/1.1 ${status}\r\nContent-Type: ${type}\r\n\r\n${isRevisit ? "" : body}`;
  const id = hash("md5", `${timeMs} ${url}`).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  const revisit = isRevisit
    ? "WARC-Profile: http://netpreserve.org/warc/1.1/revisits/identical-payload-digest\r\n" +
      `WARC-Refers-To-Target-URI: ${url}\r\nWARC-Refers-To-Date: ${warcDate(originalMs)}\r\n`
    : "";
  return (
    `WARC/1.1\r\nWARC-Type: ${isRevisit ? "revisit" : "response"}\r\nWARC-Target-URI: ${url}\r\n` +
    `WARC-Date: ${warcDate(timeMs)}\r\nWARC-Record-ID: <urn:uuid:${id}>\r\n${revisit}` +
    `WARC-Payload-Digest: sha1:${toBase32(hash("sha1", body, "buffer"))}\r\n` +
    `Content-Type: application/http; msgtype=response\r\nContent-Length: ${block.length}\r\n\r\n${block}\r\n\r\n`
  );
}

/** @param captures - in ASCII */
export const fileOf = (captures: readonly Capture[]): Buffer => Buffer.from(captures.map(recordOf).join(""), "latin1");

export const page = (url: string, timeMs: number, title: string, text: string): Capture => ({
  url,
  timeMs,
  type: "text/html",
  body: `<!doctype html><html lang="en"><title>${title}</title><p>${text}</p></html>`,
});

const seededPage = (url: string, timeMs: number, seed: number): Capture =>
  page(url, timeMs, words(seed, 3, " "), words(~seed, 40, " "));

const timeOf = (file: number): number => FIRST_MS + file * FILE_INTERVAL_MS;

function largeHostCaptures(file: number, name: string, count: number): readonly Capture[] {
  const origin = `https://${name}.${DOMAIN}/`;
  const random = randomFrom(file * 1_000 + count);
  return Array.from({ length: count }, (_none, at): Capture => {
    const timeMs = timeOf(file) + at * 1_000;
    if (at === 0) return seededPage(origin, timeMs, file * 1_000 + count);
    const number = Math.floor((random() * (file + 1) * count) / 3);
    const path = `${origin}${words(number, 2, "/")}/${words(~number, 3, "-")}-${number}`;
    if (number % PAGE_EVERY === 0) return seededPage(`${path}.html`, timeMs, number * 1_000 + count);
    return { url: `${path}.js`, timeMs, type: "text/javascript", body: `load("${name}", ${number}, ${file});` };
  });
}

/** A later visit has a changed home page, the same second page, and revisits of ten style sheets. */
function visit(file: number, host: number): readonly Capture[] {
  const origin = `https://${smallHost(host)}/`;
  const [timeMs, firstMs] = [timeOf(file), timeOf(Math.floor(host / NEW_HOSTS_PER_FILE))];
  const captures: Capture[] = [
    seededPage(origin, timeMs, host * 10_007 + file),
    seededPage(`${origin}about.html`, timeMs, host),
    { url: `${origin}library.js`, timeMs, type: "text/javascript", body: "/* All small hosts have this script. */" },
    { url: `${origin}robots.txt`, timeMs, type: "application/octet-stream", body: "", status: "404 Not Found" },
    { url: `${origin}old`, timeMs, type: "text/html", body: "", status: `301 Moved\r\nLocation: ${origin}` },
  ];
  for (let at = captures.length; at < CAPTURES_PER_VISIT; at += 1) {
    const url = `${origin}assets/${words(host * 100 + at, 3, "-")}-${at}.css`;
    const isConstant = at < 15;
    const body = `.host${host} { order: ${at}; z-index: ${isConstant ? 0 : file} }`;
    captures.push({
      url,
      timeMs,
      type: "text/css",
      body,
      ...(isConstant && timeMs > firstMs && { originalMs: firstMs }),
    });
  }
  return captures;
}

export function stockFile(file: number): Buffer {
  const random = randomFrom(file);
  const large = Object.entries(LARGE_HOSTS).flatMap(([name, count]) => largeHostCaptures(file, name, count));
  const small = Array.from({ length: NEW_HOSTS_PER_FILE }, (_none, at) => {
    const earlier = Math.floor(random() * file) * NEW_HOSTS_PER_FILE + at;
    // The first file has no earlier hosts, and takes some that no other file has.
    const again =
      file === 0 ? visit(0, at).map((one) => ({ ...one, url: one.url.replace("//", "//old-") })) : undefined;
    return [...visit(file, file * NEW_HOSTS_PER_FILE + at), ...(again ?? visit(file, earlier))];
  });
  return fileOf([...large, ...small.flat()]);
}
