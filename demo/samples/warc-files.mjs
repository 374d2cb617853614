/**
 * The sample sites as WARC files, as if a crawler had fetched them. The bytes are the same on every run, so an archive
 * recognises a repeated upload. No dependencies.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { siteFiles, thumbnailFile, yearOf } from "./site-files.mjs";
import { COLLECTIONS, DATES } from "./sites.mjs";

/** @typedef {{host: string, files: Map<string, {type: string, body: Buffer}>, thumbnail: URL}} Capture a site at one date */
/** @typedef {{name: string, bytes: Buffer}} WarcFile */

/** @param {string | Buffer} data */
const sha256 = (data) => createHash("sha256").update(data).digest("hex");

/**
 * @param {Record<string, string>} fields
 * @param {Buffer} block
 */
function record(fields, block) {
  // Version 8 of RFC 9562 is for UUIDs that are derived from such a hash.
  const uuid = sha256(JSON.stringify(fields)).replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-8$3-8$4-$5");
  const all = { ...fields, "WARC-Record-ID": `<urn:uuid:${uuid}>`, "Content-Length": block.length };
  const head = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return gzipSync(Buffer.concat([Buffer.from(`WARC/1.1\r\n${head.join("")}\r\n`), block, Buffer.from("\r\n\r\n")]));
}

/**
 * @param {Capture} site
 * @param {string} date
 */
function recordsOf(site, date) {
  const fieldsOf = (kind, url, type, payload) => ({
    "WARC-Type": kind,
    "WARC-Date": date,
    "WARC-Target-URI": url,
    "WARC-Payload-Digest": `sha256:${sha256(payload)}`,
    "Content-Type": type,
  });
  const responses = Array.from(site.files, ([path, { type, body }]) => {
    const head = `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nContent-Length: ${body.length}\r\n\r\n`;
    const fields = fieldsOf("response", `https://${site.host}${path}`, "application/http; msgtype=response", body);
    return record(fields, Buffer.concat([Buffer.from(head), body]));
  });
  // With a recorded screenshot, an archive needs no browser to show a thumbnail.
  const screenshot = readFileSync(site.thumbnail);
  return [
    ...responses,
    record(fieldsOf("resource", `urn:thumbnail:https://${site.host}/`, "image/jpeg", screenshot), screenshot),
  ];
}

/** @type {(name: string, description: string, date: string, sites: Capture[]) => WarcFile} */
export function warcFile(name, description, date, sites) {
  const info = record(
    { "WARC-Type": "warcinfo", "WARC-Date": date, "WARC-Filename": name, "Content-Type": "application/warc-fields" },
    Buffer.from(`description: ${description}, not crawled. Addresses and dates are assigned.\r\n`),
  );
  return { name, bytes: Buffer.concat([info, ...sites.flatMap((site) => recordsOf(site, date))]) };
}

/** @type {(collection: keyof typeof COLLECTIONS, date: string) => Capture[]} */
export const sampleCaptures = (collection, date) =>
  COLLECTIONS[collection].sites.map((site) => ({
    host: site.host,
    files: siteFiles(site, date),
    thumbnail: thumbnailFile(site, date),
  }));

/**
 * One file for each date, the oldest first.
 *
 * @param {keyof typeof COLLECTIONS} collection
 * @returns {WarcFile[]}
 */
export const sampleWarcFiles = (collection) =>
  DATES.map((date) =>
    warcFile(
      `${collection}-${yearOf(date)}.warc.gz`,
      "Fictitious sample sites",
      date,
      sampleCaptures(collection, date),
    ),
  );
