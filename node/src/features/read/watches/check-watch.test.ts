import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { Finding, Findings, WatchService } from "../../../archive/services/watch-service.ts";
import { type Check, checkWatch } from "./check-watch.ts";
import { changeNotice } from "./watch-notice.ts";
import { WatchStore } from "./watch-store.ts";

const URL = "http://town.example/";
const captureOf = (year: number, isPage: boolean) => {
  const timestamp = `${year}0101233000`;
  return { key: timestamp, collection: "town", url: URL, timestamp, isPage };
};
const findingOf = (year: number, more: Partial<Finding> = {}): Finding => ({
  ...captureOf(year, true),
  kind: "change",
  title: "",
  availableAt: "",
  ...more,
});
const found = (findings: readonly Finding[], more: Partial<Findings> = {}): Findings => ({
  findings,
  isComplete: true,
  hasOlder: false,
  isPending: false,
  ...more,
});

test("a watch that has noted only pages does not report its old redirects and errors, but new ones", async () => {
  await using folder = await tempDir("watches");
  using store = new WatchStore(join(folder.path, "watches.db"));
  const beginRound = () => store.beginRound("town", "subject", ["mail"]);
  const captures = [captureOf(2010, true), captureOf(2011, false), captureOf(2012, true)];
  const earlier = beginRound();
  earlier.note(captures.filter(({ isPage }) => isPage).map(({ key }) => key));
  earlier.start();

  const sent: string[] = [];
  const service: Pick<WatchService, "captures" | "changes"> = {
    captures: async () => captures,
    changes: async (_page, { keys = [] }) => found([...keys].map((key) => findingOf(Number(key.slice(0, 4))))),
  };
  const check = () =>
    checkWatch({
      watch: { name: "town", url: URL, pauseMinutes: 0 },
      round: beginRound(),
      channels: [{ id: "mail", send: async ({ text }: { text: string }) => sent.push(text) > 0 }],
      service,
      access: { allReadable: () => [{ name: "town" }], isPublic: () => true },
      nowMs: () => 0,
      signal: new AbortController().signal,
    } as unknown as Check);
  await check();
  await check();
  expect(sent).toEqual([]);
  captures.push(captureOf(2013, false));
  await check();
  await check();
  expect(sent).toEqual([`The page of the watch town has changed: ${URL}, captured on 1 January 2013, 23:30 UTC.`]);
});

test("a notification says what was not compared, and has no status from a restricted collection", () => {
  const textOf = (findings: Findings) => changeNotice("town", findings, (name) => name === "town")?.text;
  const uncompared = findingOf(2012, { kind: "uncompared" });
  expect(textOf(found([]))).toBeUndefined();
  expect(textOf(found([], { hasOlder: true }))).toMatch(/may have changed.*Only the newest/);
  expect(textOf(found([uncompared]))).toMatch(/may have changed.*cannot be ruled out/);
  expect(textOf(found([uncompared, findingOf(2011)]))).toMatch(/has changed: .*2011.*could not be compared/);
  expect(textOf(found([findingOf(2011)], { isComplete: false }))).toContain("could not be compared");
  expect(textOf(found([findingOf(2012), findingOf(2011)], { hasOlder: true }))).toContain("at least 2 times");
  const since = (collection: string) => found([findingOf(2011, { status: { before: 200, after: 404, collection } })]);
  expect(textOf(since("town"))).toContain("from 200 to 404");
  expect(textOf(since("secret"))).toBe("The page of the watch town has changed: see the archive");
});

test("a watch whose prefix stands for too many words keeps notifying, and names the limit", async () => {
  await using folder = await tempDir("watches");
  using store = new WatchStore(join(folder.path, "watches.db"));
  const pageOf = (year: number) => ({ ...captureOf(year, true), urlkey: "", digest: "" });
  const pages = [pageOf(2010)];
  const sent: string[] = [];
  const service: Pick<WatchService, "matches" | "describe"> = {
    async *matches() {
      yield { pages, isCut: false, isPrefixCut: true, isUpgrading: false };
    },
    describe: async () => [],
  };
  const check = () =>
    checkWatch({
      watch: { name: "town", query: "to*", pauseMinutes: 0 },
      round: store.beginRound("town", "subject", ["mail"]),
      channels: [{ id: "mail", send: async ({ text }: { text: string }) => sent.push(text) > 0 }],
      service,
      access: { allReadable: () => [{ name: "town" }], isPublic: () => true },
      nowMs: () => 0,
      signal: new AbortController().signal,
    } as unknown as Check);
  await check();
  pages.push(pageOf(2011));
  await check();
  expect(sent).toEqual([expect.stringMatching(/^1 new page matches .*Only the most frequent words/)]);
});

test("a watch passes over what only the upgrade reveals, until it has seen all pages with written forms", async () => {
  await using folder = await tempDir("watches");
  using store = new WatchStore(join(folder.path, "watches.db"));
  const years: number[] = [];
  const reported: number[] = [];
  let isUpgrading = true;
  const service: Pick<WatchService, "matches" | "oldPageTest" | "describe"> = {
    async *matches() {
      const pages = years.map((year) => ({ ...captureOf(year, true), urlkey: "", digest: "" }));
      yield { pages, isCut: false, isPrefixCut: false, isUpgrading };
    },
    oldPageTest: async () => async (page) => page.key < "2012",
    describe: async (_search, pages) => {
      reported.push(...pages.map(({ key }) => Number(key.slice(0, 4))));
      return [];
    },
  };
  const checkWith = async (added: readonly number[], hasPendingText = false) => {
    years.push(...added);
    await checkWatch({
      watch: { name: "town", query: "fer*", pauseMinutes: 0 },
      round: store.beginRound("town", "subject", ["mail"]),
      channels: [{ id: "mail", send: async () => true }],
      service,
      access: { allReadable: () => [{ name: "town" }], isPublic: () => true },
      hasPendingText,
      nowMs: () => 0,
      signal: new AbortController().signal,
    } as unknown as Check);
    return reported.splice(0);
  };
  // The watch is added during the upgrade.
  expect([await checkWith([2001]), await checkWith([2002, 2012])]).toEqual([[], [2012]]);
  isUpgrading = false;
  expect([await checkWith([2003], true), await checkWith([2004])]).toEqual([[], []]);
  // A rule no longer hides an old page.
  expect(await checkWith([2005])).toEqual([2005]);
});
