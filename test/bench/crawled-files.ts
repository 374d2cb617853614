/** Generated WARC files with the mix of a crawl: pages, images and revisits, each with its request and both digests. */
import { createCipheriv, createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { toBase32 } from "../../node/src/archive/warc/digest.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { makePage, randomNumbers, type SyntheticPage } from "./synthetic-pages.ts";

const PARAGRAPHS = 4;
const MENU_LINKS = 120;
const LARGEST_IMAGE = 40_000;
const HEADERS = {
  Date: "Fri, 02 Jan 2026 03:04:05 GMT",
  Server: "nginx",
  "Cache-Control": "max-age=3600",
  "Last-Modified": "Thu, 01 Jan 2026 00:00:00 GMT",
  Vary: "Accept-Encoding",
};

const sha1Of = (bytes: Uint8Array): string => `sha1:${toBase32(createHash("sha1").update(bytes).digest())}`;

/** About 15 kB, half of it markup. */
function html(n: number, { language, title }: SyntheticPage): Buffer {
  const words = makePage(n % 100).body.split(" ");
  const links = words.slice(0, MENU_LINKS).map((word) => `<li class="item"><a href="/${word}/">${word}</a></li>`);
  const text = Array.from({ length: PARAGRAPHS }, (_none, at) => `<p>${makePage(n * PARAGRAPHS + at).body}</p>`);
  const menu = `<nav><ul>${links.join("\n")}</ul></nav>`;
  return Buffer.from(`<!doctype html><html lang="${language}"><title>${title}</title>${menu}${text.join("\n")}</html>`);
}

/** Bytes that cannot be compressed, the same for the same number. */
function image(n: number): Buffer {
  const key = createHash("md5").update(String(n)).digest();
  const length = 1 + Math.floor(randomNumbers(n)() * LARGEST_IMAGE);
  return createCipheriv("aes-128-ctr", key, key).update(Buffer.alloc(length));
}

/** Of every four captures, two are pages, one is an image and one a revisit. */
function capture(n: number): readonly Buffer[] {
  const page = makePage(n);
  const isImage = n % 4 === 2;
  const isRevisit = n % 4 === 3;
  const uri = isImage ? `${page.url}.jpg` : page.url;
  const body = isImage ? image(n) : html(isRevisit ? n - 3 : n, makePage(isRevisit ? n - 3 : n));
  const headers = { ...HEADERS, "Content-Type": isImage ? "image/jpeg" : "text/html; charset=utf-8" };
  const id = `<urn:capture:${n}>`;
  const fields = { "WARC-Record-ID": id, "WARC-IP-Address": "192.0.2.1", "WARC-Payload-Digest": sha1Of(body) };
  const revisit = {
    "WARC-Profile": "http://netpreserve.org/warc/1.0/revisits/identical-payload-digest",
    "WARC-Refers-To-Target-URI": makePage(n - 3).url,
  };
  const { host, pathname } = new URL(uri);
  const request = `GET ${pathname} HTTP/1.1\r\nHost: ${host}\r\nUser-Agent: crawler\r\nAccept: */*\r\n\r\n`;
  return [
    isRevisit
      ? warcRecord({
          type: "revisit",
          uri,
          contentType: "application/http; msgtype=response",
          fields: { ...fields, ...revisit },
          block: httpResponse({ headers, body: "" }),
        })
      : warcRecord({ uri, fields, block: httpResponse({ headers, body }) }),
    warcRecord({ type: "request", uri, fields: { "WARC-Concurrent-To": id }, block: request }),
  ];
}

/** File number `file`, gzipped record by record. No two files share a URL. */
export function crawledFile(file: number, captures: number): Buffer {
  const members: Buffer[] = [];
  for (let n = file * captures; n < (file + 1) * captures; n += 1) {
    members.push(...capture(n).map((record) => gzipSync(record)));
  }
  return Buffer.concat(members);
}
