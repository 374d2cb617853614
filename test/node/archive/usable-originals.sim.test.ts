/** Which stored captures may be the original of a new revisit. */
import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { isShownWhenever } from "../../../node/src/archive/catalog/access.ts";
import { sha1Field } from "../../../node/src/collect/crawl/warc/warc-writer.ts";
import { DEFAULT_COLLECTION } from "../../../node/src/contract/settings/collections.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const YEAR = 365 * 86_400;

test.for([
  [[], YEAR, "/b", true],
  [["allow example.org/b ignore-embargo"], YEAR, "/b", false],
  [["allow example.org/a ignore-embargo"], YEAR, "/b", true],
  [["exclude example.org/a"], 0, "/b", false],
  [["exclude example.org/b"], 0, "/b", true],
  [["exclude *"], 0, "/a", true],
  [["exclude *"], 0, "/b", false],
  [["exclude * newer=1y"], 0, "/a", true],
  [["exclude * older=1y"], 0, "/a", false],
  [["exclude * to=202601"], YEAR, "/a", false],
] as const)("with %j and an embargo of %i s, /a serves a later %s: %s", ([rules, embargoSeconds, path, expected]) => {
  const collection = { ...DEFAULT_COLLECTION, visibilityRules: [...rules], embargoSeconds };
  const original = { urlkey: "org,example)/a", timestamp: "20260101000000" };
  const revisit = { urlkey: `org,example)${path}`, timestamp: "20260201000000" };
  expect(isShownWhenever(collection, { original, revisit }, new Date("2026-02-01"), undefined)).toBe(expected);
});

test("an original has all of the content, and is a search result only for another one", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const archive = await startedArchive(configOf(cleanUp.use(await tempDir("originals")).path, [DEFAULT_COLLECTION]));
  cleanUp.defer(() => archive.stop(AbortSignal.timeout(60_000)));
  const [date, digest] = ["2026-01-02T03:04:05Z", sha1Field(hash("sha1", "hall", "buffer"))];
  const isUsable = async (name: string, { body = "hall", more = {}, isResults = false }) => {
    const url = `http://town.example/${name}`;
    const fields = { "WARC-Payload-Digest": digest, ...more };
    await storeFile(
      archive,
      "default",
      gzipEach([warcRecord({ uri: url, date, fields, block: httpResponse({ body }) })]),
    );
    const revisit = { collection: "default", url, date, digest, isResults, candidate: { url, date, isPending: false } };
    return (await archive.services.originals.originalFor(revisit)) !== undefined;
  };
  const ofResults = { "WARC-Search-Results": "true" };
  expect(await isUsable("page", {})).toBe(true);
  expect(await isUsable("forged", { body: "barn" })).toBe(false);
  expect(await isUsable("cut", { more: { "WARC-Truncated": "length" } })).toBe(false);
  expect(await isUsable("results", { more: ofResults })).toBe(false);
  expect(await isUsable("same-results", { more: ofResults, isResults: true })).toBe(true);
});

test.for([
  [[], { same: true, pending: true, stored: true }],
  [["exclude town.example/other"], { same: true, pending: false, stored: true }],
  [["exclude town.example/beside"], { same: true, pending: false, stored: false }],
  [["exclude town.example/beside older=50y"], { same: true, pending: false, stored: false }],
] as const)("with %j, the files that may have an original are %j", async ([rules, expected]) => {
  await using cleanUp = new AsyncDisposableStack();
  const collection = { ...DEFAULT_COLLECTION, visibilityRules: [...rules], embargoSeconds: 20 * YEAR };
  const archive = await startedArchive(configOf(cleanUp.use(await tempDir("originals")).path, [collection]));
  cleanUp.defer(() => archive.stop(AbortSignal.timeout(60_000)));
  const [url, date] = ["http://town.example/hall", "2026-01-02T03:04:05Z"];
  const digest = sha1Field(hash("sha1", "hall", "buffer"));
  const isUsable = async (isPending: boolean, isInSameFile: boolean) => {
    const revisit = { collection: "default", url, date, digest, isResults: false, isInSameFile };
    return (
      (await archive.services.originals.originalFor({ ...revisit, candidate: { url, date, isPending } })) !== undefined
    );
  };
  const [same, pending] = [await isUsable(true, true), await isUsable(true, false)];
  const record = { date, fields: { "WARC-Payload-Digest": digest }, block: httpResponse({ body: "hall" }) };
  await storeFile(
    archive,
    "default",
    gzipEach([url, "http://town.example/beside"].map((uri) => warcRecord({ uri, ...record }))),
  );
  expect({ same, pending, stored: await isUsable(false, false) }).toEqual(expected);
});
