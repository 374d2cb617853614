import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { CrawlTask } from "../run/crawl-calls.ts";
import { RunRecords } from "../run/run-records.ts";
import { openFilePath } from "../warc/warc-writer.ts";
import { Frontier } from "./frontier.ts";
import { listUrls } from "./frontier-urls.ts";
import { MAX_ATTEMPTS, seedTarget } from "./targets.ts";

const HOST = "example.org";

async function setUp(urls: number) {
  const folder = await tempDir("group-commits");
  const file = join(folder.path, "frontier.db");
  const place = {
    folder: folder.path,
    frontier: new Frontier(file),
    settleNext() {
      const records = new RunRecords({} as CrawlTask, { ...place, nowMs: () => 0 });
      records.settle(place.frontier.take(HOST)!, "fetched", { status: 200 });
    },
    /** As another thread sees it. */
    fetched: () => listUrls(file, { list: "all", limit: 99 })?.urls.filter(({ status }) => status === 200).length,
    /** Closing a database discards its open transaction, as a crash does. */
    crash() {
      place.frontier.close();
      place.frontier = new Frontier(file);
      place.frontier.commits.begin();
    },
    async [Symbol.asyncDispose]() {
      place.frontier.close();
      await folder.remove();
    },
  };
  const seeds = Array.from({ length: urls }, (_, at) => seedTarget(`https://${HOST}/${at}`));
  place.frontier.begin("{}", 0, seeds);
  place.frontier.commits.begin();
  return place;
}

test("results are seen after their commit, and a crash returns the later ones to the queue", async () => {
  await using place = await setUp(3);
  place.settleNext();
  expect(place.fetched()).toBe(0);
  await place.frontier.commits.commit();
  place.settleNext();
  place.crash();
  expect(place.fetched()).toBe(1);
  expect(place.frontier.take(HOST)?.url).toBe(`https://${HOST}/1`);
});

test("nothing is committed if the WARC file cannot be flushed, and later results are refused", async () => {
  await using place = await setUp(3);
  place.settleNext();
  mkdirSync(openFilePath(place.folder, "records"));
  expect(() => place.frontier.noteFile({ name: "records", size: 1 })).toThrow(/EISDIR/);
  expect(() => place.settleNext()).toThrow(/could not be saved/);
  expect(() => place.frontier.commits.end()).toThrow(/could not be saved/);
  expect([place.fetched(), place.frontier.run?.file]).toEqual([0, undefined]);
  place.settleNext();
  expect(place.fetched()).toBe(1);
});

test("a URL that crashes the thread fails in the end, but not the many that were in progress with it", async () => {
  await using place = await setUp(20);
  for (let crashes = 0; crashes <= MAX_ATTEMPTS; crashes += 1) {
    while (place.frontier.take(HOST) !== undefined);
    place.crash();
  }
  expect([place.frontier.count("failed"), place.frontier.isSeekingCause]).toEqual([0, true]);
  place.frontier.take(HOST);
  place.crash();
  expect([place.frontier.count("failed"), place.frontier.isSeekingCause]).toEqual([1, false]);
});

test("the URLs of a lost file are queued again at once, because its remains are then deleted", async () => {
  await using place = await setUp(1);
  const records = new RunRecords({} as CrawlTask, { ...place, nowMs: () => 0 });
  records.settle(place.frontier.take(HOST)!, "fetched", { status: 200, recordedIn: "rejected" });
  await place.frontier.commits.commit();
  place.frontier.loseFile("rejected");
  place.crash();
  expect(place.frontier.take(HOST)?.url).toBe(`https://${HOST}/0`);
});
