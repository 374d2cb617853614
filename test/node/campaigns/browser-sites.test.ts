/**
 * A campaign with a site that only a real browser can crawl.
 *
 * @module-tag full
 */
import { expect, test } from "vitest";
import { type CampaignWebsite, DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("only a participant with a browser gets the sites that need one", { timeout: 480_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, plain, rendering } = await MirrorArchive.startAll(cleanUp, "owner", "plain", "rendering");
  const sites = await startSites(cleanUp, 2);
  const [scripted] = sites as [CampaignWebsite, CampaignWebsite];
  const script = `document.body.innerHTML = '<p>The fern grows on old walls.</p><a href="/' + "eno".split("").reverse().join("") + '">one</a>'`;
  scripted.pages["/"] = `<title>Ferns</title><body><script>${script}</script></body>`;
  const campaign = new DeclaredCampaign(owner);
  const invite = [plain.id, rendering.id];
  await campaign.declare({
    seeds: sites.map(({ seed }) => seed),
    campaign: { invite, capacity: 0, browserSites: [scripted.site] },
  });
  await campaign.join(plain, { browser: false });
  await campaign.until([owner], { done: 1, blocked: 1 }, { state: "blocked" });
  expect([await campaign.sites(plain, { text: scripted.site }), scripted.asked]).toMatchObject([
    [{ blocked: "browser" }],
    [],
  ]);
  await campaign.join(rendering);
  await campaign.until([owner], { done: 2 });
  expect(await campaign.sites(owner, { text: scripted.site })).toMatchObject([
    { crawler: rendering.id, browser: true },
  ]);
  await owner.untilShown("default", `${scripted.seed}one`);
});
