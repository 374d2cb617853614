/**
 * Campaigns into a collection that has erased a page. The judges are the sites' lists of requests, and a scan of the bytes.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import {
  type CampaignWebsite,
  DeclaredCampaign,
  holdPage,
  startSites,
} from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const collection = "gardens";
const WORD = "zqxjkvw";

async function firstRun(cleanUp: AsyncDisposableStack, access: "Public" | "Private") {
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = (await startSites(cleanUp, 2)) as [CampaignWebsite, CampaignWebsite];
  const address = `${sites[0].seed}one`;
  const campaign = new DeclaredCampaign(owner);
  await owner.declare({ name: collection, access });
  const seeds = sites.map(({ seed }) => seed);
  await campaign.declare({ seeds, collection, campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner, partner], { done: 2 }, { state: "complete" });
  const args = ["erase-page", address, "--collection", collection, "--reason", "order", "--dry-run"];
  const { stdout: preview } = await runCommandInProcess(...args, "--data", owner.place.dataDir);
  const erasure = await untilErasure(owner, await erase(owner, address, { collection, skipHolders: true }), "complete");
  const earlierRuns: object[] = [];
  const startRun = async () => {
    await world.pass("5s");
    earlierRuns.push({});
    await owner.place.ask("campaign-change", { name: campaign.name, command: { action: "start" } });
  };
  const untilDone = () => campaign.until([owner], { done: 2, refused: 0 }, { state: "complete", earlierRuns });
  return { owner, partner, campaign, sites, preview, erasure, startRun, untilDone };
}

test("a participant that holds the collection skips an erased page, until the erasure is lifted", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner, campaign, sites, preview, erasure, startRun, untilDone } = await firstRun(cleanUp, "Public");
  expect(preview).toContain("Crawls into the collection skip the page");
  expect(preview).not.toContain("cannot be told");
  await erase(owner, sites[1].seed, { collection, skipHolders: true });
  await partner.restart();
  await startRun();
  await untilDone();
  expect(sites.map(({ counts }) => counts())).toEqual([
    [2, 1, 2],
    [1, 1, 1],
  ]);
  expect((await campaign.progress(owner)).result).toBe("captured");

  await owner.place.ask("withdrawn-page-restore", { collection, id: erasure.id });
  await startRun();
  await untilDone();
  expect(sites[0].counts()).toEqual([3, 2, 3]);
});

test("the preview names a participant that may not learn the address, and the owner never stores its captures", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, campaign, sites, preview, erasure, startRun, untilDone } = await firstRun(cleanUp, "Private");
  expect(preview).toMatch(/localhost:\d+ \(gardens\): cannot be told/);
  sites[0].pages["/one"] = `<title>Ann</title><p>${WORD}</p>`;
  const show = () => owner.place.ask("erasure-show", { collection, id: erasure.id });
  const before = (await show()).files.length;
  const answer = holdPage(sites[1], "/two");
  await startRun();
  await campaign.until([owner], { done: 1, crawling: 1 }, { earlierRuns: [{}] });
  expect(filesWithWord([join(owner.place.dataDir, "blobs")], WORD)).toEqual([]);
  // Its crawler may still need the file for the other site.
  await untilErasure(owner, erasure, "incomplete", "crawl");
  expect((await show()).files.filter(({ takenDownAt }) => takenDownAt === undefined)).toHaveLength(1);
  await owner.restart();
  answer();
  await untilDone();
  await untilErasure(owner, erasure, "complete");

  expect(sites[0].counts()).toEqual([2, 2, 2]);
  const { state, files } = await show();
  expect([state, files.filter(({ takenDownAt }) => takenDownAt).length]).toEqual(["complete", before + 1]);
  expect(await owner.api.cdx(`${sites[0].seed}two`, collection)).toHaveLength(2);
  // It keeps the original, because it learns of no withdrawal.
  const { holders } = await owner.place.ask("takedown-record", { collection, id: erasure.id });
  expect(holders).toMatchObject([{ state: "unknown" }]);
  const folders = ["blobs", "transfers", "incoming"].map((name) => join(owner.place.dataDir, name));
  expect(filesWithWord(folders, WORD)).toEqual([]);
});

test("the original of such captures goes once a backup has the copy, even if the campaign is gone by then", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, erasure, startRun, untilDone } = await firstRun(cleanUp, "Private");
  const backup = { destination: cleanUp.use(await simulatedBucket()).secrets.all, schedule: "0 0 29 2 *" };
  await owner.restart(() => owner.configure({ backup }));
  await startRun();
  await untilDone();
  const { files } = await untilErasure(owner, erasure, "waiting", "backup");
  expect(files.filter(({ takenDownAt }) => takenDownAt === undefined)).not.toEqual([]);
  await owner.restart(() => owner.configure({ crawls: [] }));
  await owner.place.command("backup");
  const after = await untilErasure(owner, erasure, "complete");
  expect(after.files.map(({ takenDownAt }) => takenDownAt !== undefined)).toEqual(files.map(() => true));
});
