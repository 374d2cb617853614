/**
 * A crawl at a primary that is cut off from its replica. The judge reads the bytes of all stored files.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { checkpointsIn, readRun } from "../../../node/src/collect/crawl/failover/crawl-folders.ts";
import { FRONTIER_FILE } from "../../../node/src/collect/crawl/frontier/frontier-schema.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import type { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { untilSavedInProgress } from "../../testkit/nodes/saved-progress.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const POLL = { timeout: SOON.deadlineMs, interval: 250 };

/** Each page links to the next. The site responds for page `gated` only after `open`. */
async function startCrawl({ pages, gated, delayMs }: { pages: number; gated: number; delayMs: number }) {
  const gate = Promise.withResolvers<void>();
  const site = await startWebsite((path) => {
    const number = Number(/^\/(\d+)$/.exec(path)?.[1]);
    if (Number.isNaN(number)) return undefined;
    const page = `<title>${number}</title><p>Page ${number}.</p><a href="/${Math.min(number + 1, pages - 1)}">next</a>`;
    return (_request, response) =>
      void Promise.resolve(number === gated && gate.promise).then(() =>
        response.writeHead(200, { "content-type": "text/html" }).end(page),
      );
  });
  onTestFinished(async () => site[Symbol.asyncDispose]());
  const limits = { pages: 1_000, bytes: 10_000_000, seconds: 3_600 };
  const crawl = { name: "chain", collection: "default", seeds: [`${site.url}/0`], depth: 1_000, limits };
  const archive = await operatedArchive(2, {
    capabilities: ["store", "search", "index", "crawl"],
    crawls: [{ ...crawl, scope: "Host", delayMs, perHost: 1 }],
  });
  onTestFinished(async () => archive[Symbol.asyncDispose]());
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero] = await Promise.all([zero.start(), one.start()]);
  await waitUntil("the gated page", async () => site.asked.includes(`/${gated}`), SOON);
  const [own, copied] = [dataFiles(zero.place.dataDir).crawls, checkpointsIn(one.place.dataDir)];
  await untilSavedInProgress(join(own, "chain"), `${site.url}/${gated}`);
  const runIn = (folder: string) => readRun(join(folder, "chain", FRONTIER_FILE));
  await expect.poll(() => runIn(copied), POLL).toEqual(runIn(own));
  const urls = Array.from({ length: pages }, (_none, number) => `${site.url}/${number}`);
  const promote = ({ name, url }: OperatedMember, term: number) =>
    archive.publish({ primary: { term, state: "Active", name, url } });
  const hasEnded = (at: NodeArchive) =>
    waitUntil("the last page", async () => (await at.cdx(urls.at(-1) ?? "")).length > 0, SOON);
  return { site, archive, zero, one, atZero, urls, open: gate.resolve, promote, hasEnded };
}

async function recordsAt(at: NodeArchive, { place }: OperatedMember) {
  const files = await Promise.all((await at.hashes()).map((hash) => place.storedFile(hash)));
  const heads = files.flatMap((bytes) => gunzipSync(bytes).toString().split("WARC/1.1\r\n").slice(1));
  return heads.map((head) => {
    const field = (name: string) => new RegExp(`^WARC-${name}: (.*)\r$`, "m").exec(head)?.[1];
    const [id, type, url, date] = ["Record-ID", "Type", "Target-URI", "Date"].map(field);
    return { id, url, capture: type === "warcinfo" ? id : `${type} ${url} ${date}` };
  });
}

function expectEachOnce(records: Awaited<ReturnType<typeof recordsAt>>): void {
  const repeats = (key: "id" | "capture") => records.length - new Set(records.map((one) => one[key])).size;
  expect({ ids: repeats("id"), captures: repeats("capture") }).toEqual({ ids: 0, captures: 0 });
}

async function rejoined(member: OperatedMember): Promise<void> {
  await member.start();
  await expect.poll(() => existsSync(join(dataFiles(member.place.dataDir).crawls, "chain")), POLL).toBe(false);
}

test.each([
  ["the successor has the beginning of the former primary's file", false],
  ["the role moves back to the member with the whole file", true],
])("the merge adds each record once if %s", async (_case, movesBack) => {
  const { zero, one, atZero, open, promote, hasEnded } = await startCrawl({ pages: 125, gated: 116, delayMs: 0 });
  await one.place.end();
  open();
  await hasEnded(atZero);
  const ofZero = await recordsAt(atZero, zero);
  await zero.place.kill();

  await promote(one, 1);
  let atPrimary = await one.start();
  await hasEnded(atPrimary);
  const ofOne = await recordsAt(atPrimary, one);
  if (movesBack) {
    await one.place.kill();
    await promote(zero, 2);
    atPrimary = await zero.start();
  }
  await rejoined(movesBack ? one : zero);
  const merged = await recordsAt(atPrimary, movesBack ? zero : one);
  expectEachOnce(merged);
  expect(merged).toEqual(expect.arrayContaining([...ofZero, ...ofOne]));
});

test("the withdrawal of a crawl's file at the former primary also covers the successor's beginning of it", async () => {
  const { zero, one, atZero, urls, open, promote, hasEnded } = await startCrawl({ pages: 4, gated: 2, delayMs: 0 });
  await one.place.end();
  open();
  await hasEnded(atZero);
  for (const hash of await atZero.hashes()) expect((await atZero.withdraw(hash)).status).toBeLessThan(300);
  await zero.place.kill();

  await promote(one, 1);
  const atOne = await one.start();
  await hasEnded(atOne);
  await rejoined(zero);
  expect(await Promise.all(urls.map(async (url) => (await atOne.cdx(url)).length))).toEqual([0, 0, 1, 1]);
});

test("an unconfirmed primary fetches nothing, and completes the crawl once it is confirmed", async () => {
  const crawl = await startCrawl({ pages: 60, gated: 1, delayMs: 750 });
  const { site, archive, zero, one, atZero } = crawl;
  await one.place.end();
  const fencing = { choice: 1, successor: { name: one.name, url: one.url } };
  await archive.publish({ primary: { term: 0, state: "Active", name: zero.name, url: zero.url, fencing } });
  crawl.open();
  await waitUntil("the pause", async () => zero.place.process.log().includes("crawls are paused"), SOON);
  const asked = [...site.asked];
  await delay(3_000);
  expect(site.asked).toEqual(asked);
  expect(asked).not.toContain("/59");
  expect(await atZero.hashes()).toEqual([]);

  await one.start();
  await crawl.hasEnded(atZero);
  expectEachOnce(await recordsAt(atZero, zero));
  const captures = await Promise.all(crawl.urls.map(async (url) => (await atZero.cdx(url)).length));
  expect(captures).toEqual(crawl.urls.map(() => 1));
});
