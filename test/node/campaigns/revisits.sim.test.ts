/**
 * What a participant captures after the owner has withdrawn the earlier captures. The judge is replay at the owner.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";

const collection = "gardens";
const now = () => new Date().toISOString().replace(/\D/g, "").slice(0, 14);

/** The partner may hold a public collection, and gets only an excerpt of the record of a private one. */
async function firstRun(cleanUp: AsyncDisposableStack, access: "Public" | "Private", more: { schedule?: string } = {}) {
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const seed = (await startSites(cleanUp, 1))[0]?.seed ?? "";
  const campaign = new DeclaredCampaign(owner);
  await owner.declare({ name: collection, access });
  await campaign.declare({ seeds: [seed], collection, ...more, campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner, partner], { done: 1 }, { state: "complete" });
  const changes = {
    "no change": async () => {},
    "an erasure": async () => {
      for (const hash of await owner.api.hashes(collection))
        await owner.place.ask("withdraw", { collection, hash, erase: true });
    },
    "a withdrawal": () => owner.place.ask("withdraw-page", { collection, address: seed, to: now(), reason: "order" }),
    "an exclusion": () => owner.declare({ name: collection, access, exclude: [`${seed}two`] }),
  };
  const secondRun = async () => {
    await campaign.until([owner], { done: 1 }, { state: "complete", earlierRuns: [{}] });
    expect((await owner.api.get(`/${collection}/${now()}id_/${seed}`)).text).toContain("The fern of garden");
    return (await owner.api.get(`/${collection}/cdx?url=${seed}`)).text.match(/text\/html|warc\/revisit/g)?.at(-1);
  };
  return { owner, partner, campaign, changes, secondRun };
}

test.each([
  ["Public", "no change", "warc/revisit"],
  ["Public", "an erasure", "text/html"],
  ["Public", "a withdrawal", "text/html"],
  ["Public", "an exclusion", "text/html"],
  ["Private", "an erasure", "text/html"],
  ["Private", "a withdrawal", "text/html"],
] as const)("%s collection: after %s, a participant stores %s", async (access, change, type) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, campaign, changes, secondRun } = await firstRun(cleanUp, access);
  await changes[change]();
  await world.pass("1s");
  await owner.place.ask("campaign-change", { name: campaign.name, command: { action: "start", onlyChanges: true } });
  expect(await secondRun()).toBe(type);
});

test("a participant refers to no file that the owner's quota has refused", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const seeds = (await startSites(cleanUp, 1)).map(({ seed }) => seed);
  const campaign = new DeclaredCampaign(owner);
  await owner.declare({ name: collection, quota: 100 });
  await campaign.declare({ seeds, collection, campaign: { capacity: 0, invite: [partner.id] } });
  await campaign.join(partner);
  await campaign.until([owner], { stored: 1 });
  expect((await campaign.sites(owner, { state: "stored" }))[0]?.detail).toContain("the owner has none");
  for (const command of [{ action: "stop" }, { action: "start", onlyChanges: true }] as const)
    await owner.place.ask("campaign-change", { name: campaign.name, command });
  await campaign.until([owner], { stored: 1 }, { earlierRuns: [{}] });
  const { text } = await partner.api.get(`/${campaign.name}/cdx?url=${seeds[0]}`);
  expect(text.match(/text\/html|warc\/revisit/g)).toEqual(["text/html", "text/html"]);
});

test("a participant that has missed an erasure stores in full while the owner is away", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner, campaign, changes, secondRun } = await firstRun(cleanUp, "Public", { schedule: "* * * * *" });
  await partner.stop();
  await changes["an erasure"]();
  await owner.stop();
  await partner.start();
  await campaign.until([partner], { stored: 1 }, { earlierRuns: [{}] });
  await owner.start();
  expect(await secondRun()).toBe("text/html");
});
