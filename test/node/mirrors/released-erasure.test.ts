/**
 * Erasures that a release has stored.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { type CampaignWebsite, DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const [ANN, BOB] = ["https://town.example/ann", "https://town.example/bob"];

test("crawls and campaigns skip a page that a release has erased, also at a participant", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("8c160acfa");
  const released = [killable("owner", program), killable("partner", program)] as const;
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, ...released);
  const [site] = (await startSites(cleanUp, 1)) as [CampaignWebsite];
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: [site.seed], campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner, partner], { done: 1 }, { state: "complete" });
  await erase(owner, `${site.seed}one`);
  expect(await partner.shows(campaign.name, `${site.seed}two`)).toBe(true);

  await partner.upgrade();
  await owner.upgrade();
  // The partner applies this together with the repeated withdrawal of the erased page, or after it.
  await owner.place.ask("withdraw-page", { collection: "default", address: `${site.seed}two`, reason: "asked" });
  await partner.until("the withdrawal", async () => !(await partner.shows(campaign.name, `${site.seed}two`)));
  await owner.place.ask("campaign-change", { name: campaign.name, command: { action: "start" } });
  await campaign.until([owner], { done: 1 }, { state: "complete", earlierRuns: [{}] });
  expect(site.counts()).toEqual([2, 1, 2]);

  const id = await owner.place.ask("crawl-start", { seed: site.seed, scope: "Host", delayMs: 0 });
  await owner.until("the crawl", async () =>
    (await owner.place.ask("crawl-list", {})).some((one) => one.id === id && one.endedMs !== undefined),
  );
  expect(site.counts()).toEqual([3, 1, 3]);
});

test("an erasure that a release has completed finds the page's metadata in a file without its captures", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, killable("owner", await releasedProgram("8c160acfa")));
  const note = warcRecord({ type: "metadata", uri: ANN, contentType: "application/warc-fields", block: "a: zqxjkvw" });
  for (const records of [[pageRecord(ANN)], [note, pageRecord(BOB)]]) await owner.api.upload(gzipEach(records));
  const erasure = await untilErasure(owner, await erase(owner, ANN), "complete");
  const scan = () => filesWithWord([owner.place.dataDir], "zqxjkvw");
  expect(scan()).not.toEqual([]);

  owner.place.program = undefined;
  await owner.restart();
  await untilErasure(owner, erasure, "incomplete", "unconfirmed");
  await untilErasure(owner, await erase(owner, ANN), "complete");
  expect(scan()).toEqual([]);
  expect(await owner.shows("default", BOB)).toBe(true);
});
