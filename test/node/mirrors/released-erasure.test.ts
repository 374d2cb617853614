/**
 * Erasures, and the reports about them, between this program and a released one.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { type CampaignWebsite, DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const [ANN, BOB] = ["https://town.example/ann", "https://town.example/bob"];

test("a released holder keeps the other captures, and is not listed as having erased", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const released = killable("holder", await releasedProgram("f827afeb"));
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", released);
  const collection = "town";
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(gzipEach([pageRecord(ANN), pageRecord(BOB)]), collection);
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, ANN);

  const { id } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions" }));
  await owner.untilHolder(collection, holder, { state: "confirmed", pending: [] });
  expect(await holder.shows(collection, ANN)).toBe(false);
  expect(await holder.api.cdx(BOB, collection)).toHaveLength(1);
  expect((await owner.place.ask("takedown-record", { collection, id })).holders).toMatchObject([{ state: "hidden" }]);

  // As an owner, the release accepts the report with `counting`.
  await holder.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.addMirror("news", holder);
  await holder.untilHolder("news", owner, { state: "confirmed" });
});

test("a released participant goes on with its campaign, and is asked to erase the file with the page", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const released = killable("partner", await releasedProgram("f827afeb"));
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", released);
  const [site] = (await startSites(cleanUp, 1)) as [CampaignWebsite];
  site.pages["/one"] = "<title>Ann</title><p>zqxjkvw</p>";
  const { id } = await erase(owner, `${site.seed}one`);
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: [site.seed], campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner, partner], { done: 1 }, { state: "complete" });
  await partner.untilPending(campaign.name, { kind: "deletions" });
  expect(site.counts()).toEqual([1, 1, 1]);
  expect(await owner.shows("default", `${site.seed}two`)).toBe(true);
  expect(filesWithWord([join(owner.place.dataDir, "blobs")], "zqxjkvw")).toEqual([]);
  expect((await owner.place.ask("erasure-show", { collection: "default", id })).files).toHaveLength(1);
});

test("crawls and campaigns skip a page that a release has erased, also at a participant that is upgraded last", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("8c160acfa");
  const released = [killable("owner", program), killable("partner", program)] as const;
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, ...released);
  const upgrade = (archive: MirrorArchive) => {
    archive.place.program = undefined;
    return archive.restart();
  };
  const [site] = (await startSites(cleanUp, 1)) as [CampaignWebsite];
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: [site.seed], campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner, partner], { done: 1 }, { state: "complete" });
  await erase(owner, `${site.seed}one`);
  expect(await partner.shows(campaign.name, `${site.seed}two`)).toBe(true);

  await upgrade(owner);
  // The partner applies this together with the repeated withdrawal of the erased page, or after it.
  await owner.place.ask("withdraw-page", { collection: "default", address: `${site.seed}two`, reason: "asked" });
  await partner.until("the withdrawal", async () => !(await partner.shows(campaign.name, `${site.seed}two`)));
  await upgrade(partner);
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
