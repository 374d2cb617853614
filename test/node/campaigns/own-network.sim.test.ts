/**
 * A participant whose requests to the web get no response.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { DeclaredCampaign, holdPage, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const FULL = { tags: "full", timeout: 480_000 };

test("a participant that reaches no site stops taking them, and crawls them when it can", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = await startSites(cleanUp, 8);
  const releases = sites.map((site) => holdPage(site, "/robots.txt"));
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: sites.map(({ seed }) => seed), campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { capacity: 4 });
  await partner.until("the last attempt", async () => sites.some(({ asked }) => asked.length === 3));
  await campaign.untilMembers(partner, [partner], "hindered");
  for (const release of releases) release();
  const { refused } = (await campaign.progress(partner)).totals;
  expect(refused).toBeLessThan(3);
  await campaign.until([owner], { done: 8 - refused, refused }, { state: "complete" });
});
