/** Fills a data folder with years of history through the node's own modules, under a clock that jumps from week to week. */
import { readdir } from "node:fs/promises";
import { mock } from "node:test";
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import { AuditLog } from "../../../node/src/archive/edits/audit-log.ts";
import { PACK } from "../../../node/src/archive/storage/packs.ts";
import { Reviews } from "../../../node/src/features/collect/checks/reviews.ts";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { startedArchive } from "../../testkit/components/archive-in-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { campaignWriter } from "./campaigns.ts";
import { HOME_PAGE, homePageFiles, WEEK_MS } from "./files.ts";

export const WEEKLY = "weekly";
/** One campaign runs every week. Every fourth week, another is made, runs once, and is never deleted. */
const SITES = { weekly: 130, once: 80 };
/** Each also has an entry in the audit log. */
const EDITS_PER_WEEK = { newTags: 30, reviews: 10, changedTags: 900 };
/** 5 January 1970, 00:00 UTC. */
const FIRST_MONDAY_MS = (4 * WEEK_MS) / 7;
const INDEXED_MS = 3_600_000;

const numbers = (length: number): number[] => Array.from({ length }, (_none, at) => at);
const sitesOf = (prefix: string, count: number): string[] => numbers(count).map((at) => `${prefix}-${at}.example`);

/** The history ends in the present week. @param keys - folder of the node's keys */
export async function buildHistory(dataDir: string, keys: string, weeks: number): Promise<void> {
  const startMs = Date.now() - ((Date.now() - FIRST_MONDAY_MS) % WEEK_MS) - weeks * WEEK_MS;
  const archive = await startedArchive({ ...embeddedConfig(dataDir), logLevel: "error" });
  const { services } = archive;
  const file = dataFiles(dataDir).changes;
  const changes = new AuditLog({ edits: services.edits, file, now: () => new Date(), failed: console.error });
  const createCampaign = campaignWriter(services, await readNodeKeys(keys), changes);
  mock.timers.enable({ apis: ["Date"], now: startMs - 1_000 });
  try {
    const runWeekly = await createCampaign(WEEKLY, sitesOf("site", SITES.weekly), "0 0 * * 1");
    for (const week of numbers(weeks)) {
      const weekMs = startMs + week * WEEK_MS;
      mock.timers.setTime(weekMs + WEEK_MS);
      await runWeekly(Date.now());
      const files = homePageFiles(weekMs);
      await services.intake.ingestSmallFiles(files, { collection: "default", onlySound: true });
      await editFor(week, services, changes);
      if (week % 4 !== 0) continue;
      const runOnce = await createCampaign(`event-${week}`, sitesOf(`event-${week}`, SITES.once));
      await runOnce(Date.now());
      // Does not wait for the search index.
      await services.withdrawals.withdraw("default", files[0]?.hash ?? "", AbortSignal.abort(), { cause: "takedown" });
    }
    mock.timers.reset();
    await archive.searchable(AbortSignal.timeout(INDEXED_MS));
    // The first start would otherwise complete each of their files.
    const hasNoPacks = async () => !(await readdir(dataFiles(dataDir).incoming)).some((name) => PACK.test(name));
    await waitUntil("all files to be flushed", hasNoPacks, { deadlineMs: INDEXED_MS, everyMs: 1_000 });
  } finally {
    mock.timers.reset();
    await archive.stop(AbortSignal.timeout(INDEXED_MS));
  }
}

async function editFor(week: number, { edits, tags }: ArchiveServices, changes: AuditLog): Promise<void> {
  const { newTags, reviews, changedTags } = EDITS_PER_WEEK;
  const collection = "default";
  // The archive has started, so nothing more can be cached. Reviews are only written here.
  const reviewed = new Reviews({ write: (...some) => edits.write(...some), cached: () => undefined as never });
  const tag = async (url: string): Promise<void> => {
    await tags.set(collection, { url }, ["news", `week ${week}`], "Ada");
    await changes.record("Ada", { action: "tag", collection, subject: url });
  };
  const review = async (url: string): Promise<void> => {
    const timestamp = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
    await reviewed.set({ collection, url, timestamp }, { verdict: "good", note: "Looks complete." }, "Ada");
    await changes.record("Ada", { action: "review-capture", collection, subject: url });
  };
  await Promise.all([
    ...numbers(newTags).map((at) => tag(`${HOME_PAGE}news/${week}/${at}`)),
    ...numbers(changedTags).map((at) => tag(`${HOME_PAGE}topics/${at}`)),
    ...sitesOf("site", reviews).map((site) => review(`https://${site}/`)),
  ]);
  await changes.stop();
}
