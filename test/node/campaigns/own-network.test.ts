/** A participant whose way to the web is down. */
import { expect, test } from "vitest";
import { DeclaredCampaign, SITE_NETWORK, startSites } from "../../testkit/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/mirror-archives.ts";

const FULL = { tags: "full", timeout: 480_000 };

test("a participant that reaches no site stops taking them, and crawls them when it can", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = await startSites(cleanUp, 8);
  const [stopped] = await startSites(cleanUp, 1);
  await stopped?.[Symbol.asyncDispose]();
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: sites.map(({ seed }) => seed), campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { capacity: 4, networks: [SITE_NETWORK], proxy: { url: stopped?.url ?? "" } });
  await partner.until("the pause", async () => {
    const { participants } = await campaign.progress(partner);
    return participants.some(({ state }) => state === "hindered");
  });
  const { refused } = (await campaign.progress(partner)).totals;
  expect(refused).toBeLessThan(3);

  await campaign.join(partner, { capacity: 4 });
  await campaign.until([owner], { done: 8 - refused, refused }, { state: "complete" });
});
