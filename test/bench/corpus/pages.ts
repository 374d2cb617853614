/** Any number of real pages with their images. When the originals of a kind run out, they repeat on other hosts. */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import type { Original, Originals, PageKind, Resource } from "./originals.ts";

/** Of 200 pages, 40 are articles and one is a PDF. */
const ARTICLE_EVERY = 5;
const PDF_EVERY = 200;

export interface RealCapture extends Resource {
  readonly timestamp: string;
  /** From 0. */
  readonly copy: number;
}

export type RealPage = readonly [page: RealCapture, ...images: RealCapture[]];

/** Page number n of one kind, from 0. */
export function pageOfKind(originals: Originals, kind: PageKind, n: number): RealPage {
  return pageAmong(originals[kind], n);
}

/** Page number n, from 0, if all these originals repeat equally often. */
export function pageAmong(originals: readonly Original[], n: number): RealPage {
  const original = originals[n % originals.length];
  if (original === undefined) throw new Error("the corpus has no such pages");
  const copy = Math.floor(n / originals.length);
  const timestamp = `${2005 + (n % 20)}0101000000`;
  const capture = ({ url, file, mime }: Resource): RealCapture => {
    return { url: url.replace("//", `//c${copy}.`), file, mime, timestamp, copy };
  };
  return [capture(original), ...original.images.map(capture)];
}

/** Page number n of the mix of all kinds, from 0. */
export function realPage(originals: Originals, n: number): RealPage {
  const [articles, pdfs] = [Math.ceil(n / ARTICLE_EVERY), Math.floor(n / PDF_EVERY)];
  if (n % ARTICLE_EVERY === 0) return pageOfKind(originals, "article", articles);
  if ((n + 1) % PDF_EVERY === 0) return pageOfKind(originals, "pdf", pdfs);
  return pageOfKind(originals, "manual", n - articles - pdfs);
}

/** Of the pages of the mix from `from` until before `to`. */
export const realCaptures = (originals: Originals, from: number, to: number): RealCapture[] =>
  Array.from({ length: to - from }, (_none, at) => realPage(originals, from + at)).flat();

export const isImage = ({ mime }: Resource): boolean => mime.startsWith("image/");

/** Ends with white space that differs for each copy, so that no program can skip a payload as known. */
export function payloadOf({ file, copy }: RealCapture): Buffer {
  const mark = copy.toString(2).replaceAll("0", " ").replaceAll("1", "\n");
  return Buffer.concat([readFileSync(file), Buffer.from(mark)]);
}

/** The response with both digests, and its request. */
export function recordsOf(capture: RealCapture, body: Buffer = payloadOf(capture)): Buffer[] {
  const { url: uri, mime, timestamp } = capture;
  const date = `${timestamp.slice(0, 4)}-01-01T00:00:00Z`;
  const id = `<urn:sha1:${hash("sha1", uri)}>`;
  const fields = { "WARC-Record-ID": id, "WARC-Payload-Digest": `sha1:${toBase32(hash("sha1", body, "buffer"))}` };
  const { host, pathname, search } = new URL(uri);
  const request = `GET ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\nAccept: */*\r\n\r\n`;
  return [
    warcRecord({ uri, date, fields, block: httpResponse({ headers: { "Content-Type": mime }, body }) }),
    warcRecord({ type: "request", uri, date, fields: { "WARC-Concurrent-To": id }, block: request }),
  ];
}
