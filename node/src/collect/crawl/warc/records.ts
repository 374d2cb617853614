/** Describes what was fetched as the records of a WARC file. Pure. */

import { renderedTextPage } from "../../../archive/ingest/page-texts.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { RESULTS_FIELD } from "../../../model/crawls/site-search.ts";
import { BROWSER_FIELD, type BrowserSettings, browserFieldOf } from "../../../model/replay/browser-settings.ts";
import type { RenderedPage } from "../../browser/page-browser.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { Original } from "../frontier/targets.ts";
import { blockOf, type NewRecord, newRecordId, sha1Field } from "./warc-writer.ts";

/** Maximum number of hosts listed in the first record. */
const MAX_HOSTS = 50;
const COMPRESSED = /^(?:image\/(?:png|webp|avif)|font\/woff)/i;
/** Below this, compressing the headers saves a noticeable share. */
const MIN_COMPRESSED_BYTES = 16 * 1024;
const SAME_PAYLOAD = "http://netpreserve.org/warc/1.1/revisit/identical-payload-digest";

/**
 * @param original - the capture with the same payload, perhaps of another URL; it is not stored again
 * @param browser - the one that runs its scripts
 */
export function recordsOf(
  page: FetchedPage,
  original: Original | undefined,
  browser?: BrowserSettings,
): readonly NewRecord[] {
  const { url, date, transport, request } = page;
  const id = newRecordId();
  const fields = {
    "WARC-IP-Address": transport?.address,
    "WARC-Protocol": transport?.protocols,
    "WARC-Cipher-Suite": transport?.cipherSuite,
  };
  const common = { url, date, id, contentType: "application/http; msgtype=response" };
  const payload = {
    ...fields,
    "WARC-Payload-Digest": sha1Field(page.payloadSha1),
    [RESULTS_FIELD]: page.isResults === true ? "true" : undefined,
    [BROWSER_FIELD]: browser && isPage(page) ? browserFieldOf(browser) : undefined,
  };
  const response: NewRecord = original
    ? { ...common, type: "revisit", fields: { ...payload, ...referring(original) }, block: blockOf(page.head) }
    : {
        ...common,
        type: "response",
        fields: { ...payload, "WARC-Truncated": page.isCut ? (page.earlyEnd ?? "unspecified") : undefined },
        block: { head: page.head, body: page.body, sha1: page.blockSha1, isCompressed: isCompressed(page) },
      };
  const requestRecord = { url, date, contentType: "application/http; msgtype=request", block: blockOf(request) };
  // Requests are sent as HTTP/1.1, whichever version of HTTP/1 the server responds with.
  const sentWith = transport?.protocols.map((name) => (name.startsWith("http/") ? "http/1.1" : name));
  const requestFields = { ...fields, "WARC-Protocol": sentWith, "WARC-Concurrent-To": id };
  return [response, { ...requestRecord, type: "request", fields: requestFields }];
}

const isPage = ({ headers }: FetchedPage): boolean => /html/i.test(fieldOf(headers, "content-type") ?? "html");

function isCompressed({ headers, body }: FetchedPage): boolean {
  const isCoded = /gzip|br|zstd|deflate/i.test(fieldOf(headers, "content-encoding") ?? "");
  return body.size >= MIN_COMPRESSED_BYTES && (isCoded || COMPRESSED.test(fieldOf(headers, "content-type") ?? ""));
}

function referring({ url, date }: Original): NonNullable<NewRecord["fields"]> {
  return { "WARC-Profile": SAME_PAYLOAD, "WARC-Refers-To-Target-URI": url, "WARC-Refers-To-Date": date };
}

/** The first record of each file. @param fileName - without extension */
export function crawlInfo(
  { name, ignoreRobots = [], userAgent }: Pick<CrawlConfig, "name" | "ignoreRobots" | "userAgent">,
  date: Date,
  fileName: string,
): NewRecord {
  const lines = [
    "software: archive-node",
    "format: WARC File Format 1.1",
    `robots: ${ignoreRobots.length === 0 ? "classic" : `classic, ignored for ${ignoreRobots.slice(0, MAX_HOSTS).join(", ")}`}`,
    `isPartOf: ${name}`,
    ...(userAgent === undefined ? [] : [`http-header-user-agent: ${userAgent}`]),
  ];
  const fields = { "WARC-Filename": `${fileName}.warc.gz` };
  const block = blockOf(`${lines.join("\r\n")}\r\n`);
  return { type: "warcinfo", date, contentType: "application/warc-fields", fields, block };
}

/** The records of a page that a browser rendered, with the names that Browsertrix uses. */
export function renderedRecords(
  url: string,
  { title, text, screenshot, date, loaded, steps }: RenderedPage,
): readonly NewRecord[] {
  const urls = Object.fromEntries(
    loaded.filter((one) => one.gap !== "postponed").map((one) => [one.url, { status: one.status, mime: one.mime }]),
  );
  const outcomes = steps.length === 0 ? undefined : steps.map(({ id, outcome }) => ({ id, outcome }));
  const list = JSON.stringify({ url, title, ts: date.toISOString(), urls, steps: outcomes });
  const record = (name: string, contentType: string, content: string | Buffer): NewRecord => ({
    type: "resource",
    url: `urn:${name}:${url}`,
    date,
    contentType,
    block: blockOf(content),
  });
  return [
    record("view", "image/png", screenshot),
    record("text", "text/html; charset=utf-8", renderedTextPage(title, text)),
    record("pageinfo", "application/json", list),
  ];
}
