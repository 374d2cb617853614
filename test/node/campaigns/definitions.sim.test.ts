/**
 * Definitions between real nodes in Private mode, of which the participants trust only the owner.
 *
 * @module-tag system
 */
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { DefinitionResponse } from "../../../node/src/protocol/campaign-messages.ts";
import { Visit } from "../../conformance/rule.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { DeclaredCampaign } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };

async function startArchive(cleanUp: AsyncDisposableStack) {
  const folder = cleanUp.use(await tempDir("campaign"));
  const file = join(folder.path, "config.json");
  const configure = async (members: object) => {
    await writeFile(`${file}.new`, JSON.stringify(members));
    await rename(`${file}.new`, file);
  };
  await configure({});
  const args = ["--config", file, "--allow-net", "127.0.0.0/8"];
  const place = new SyncNode(join(folder.path, "data"), await freePort(), args, {});
  cleanUp.defer(() => place.end());
  const { nodeId, url } = await place.start();
  return { place, nodeId, url, configure, folder: folder.path };
}

test("participants pass a definition on while its owner is away, and admit each other to nothing else", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const [owner, early, late] = await Promise.all([startArchive(cleanUp), startArchive(cleanUp), startArchive(cleanUp)]);
  await using visitor = await scriptedPeer();
  await addPeer(owner.place, { url: visitor.endpoint, nodeId: visitor.nodeId });
  for (const one of [early, late]) await Promise.all([addPeer(owner.place, one), addPeer(one.place, owner)]);
  const seedsFile = join(owner.folder, "seeds.txt");
  // More than are read without a thread. Nobody has capacity, so nothing is fetched.
  const seeds = (length: number) => Array.from({ length }, (_, at) => `https://site-${at}.invalid/start/`).join("\n");
  await writeFile(seedsFile, seeds(3_000));
  const campaign = { invite: [early.nodeId, late.nodeId, visitor.nodeId], capacity: 0 };
  await owner.configure({ crawls: [{ name: "rescue", collection: "default", seedsFile, campaign }] });
  const participations = [{ name: "rescue", peer: owner.nodeId, campaign: "rescue", collection: "joint", capacity: 0 }];
  for (const one of [early, late]) await one.configure({ participations });

  const path = `/campaigns/definition?owner=${owner.nodeId}&campaign=rescue`;
  const untilSeeds = ({ url, nodeId }: typeof owner, count: number) =>
    waitUntil(
      `a definition with ${count} seeds`,
      async () => {
        const visit = new Visit({ url, nodeId }, visitor, async () => undefined);
        const headers = await visit.authorization().catch(() => undefined);
        if (headers === undefined) return undefined;
        const get = async (wanted: string) => (await visit.connect()).get(wanted, headers);
        return ((await get(path)).body as Partial<DefinitionResponse>).signed?.definition.seeds.count === count && get;
      },
      { ...SOON, everyMs: 1_000 },
    );
  const get = await untilSeeds(late, 3_000);
  for (const other of ["/peers", "/collections", "/mirrors/offers"]) expect((await get(other)).status).toBe(403);

  await late.place.kill();
  await writeFile(seedsFile, seeds(3_010));
  await untilSeeds(early, 3_010);
  await owner.place.kill();
  await late.place.start();
  await untilSeeds(late, 3_010);
});

test("a participant mirrors another collection of the owner only after it has approved that", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  await owner.declare({ name: "other" });
  const campaign = new DeclaredCampaign(owner);
  const { name } = campaign;
  await campaign.declare({ seeds: ["https://site.invalid/"], campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { acceptChanges: false, keepAll: true, capacity: 0 });
  await campaign.untilMembers(partner, [partner], "coordinating");
  const mirrorsOther = async () => JSON.stringify(await partner.place.ask("mirror-list", {})).includes('"other"');

  await campaign.declare({ collection: "other" });
  const pending = await partner.until(
    "the change to arrive",
    async () => (await partner.place.ask("campaign-show", { name })).pending,
  );
  expect(pending.terms).toEqual(["collection"]);
  await campaign.untilMembers(partner, [partner], "hindered");
  expect(await mirrorsOther()).toBe(false);
  await partner.place.ask("campaign-approve", { name, digest: pending.digest });
  await partner.until("the mirror", mirrorsOther);
});

test("steps of a peer wait for an administrator, although changes are accepted in advance", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const campaign = new DeclaredCampaign(owner);
  const { name } = campaign;
  const url = "https://site.invalid/";
  const pending = async () => (await partner.place.ask("campaign-show", { name })).pending;
  await campaign.declare({ seeds: [url], campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { acceptChanges: true, capacity: 0 });
  await campaign.untilMembers(partner, [partner], "coordinating");
  for (const click of ["#more", "#delete"]) {
    await campaign.declare({ steps: [{ url, do: [{ click }] }] });
    const { terms, digest } = await partner.until("the steps to arrive", pending);
    expect(terms).toEqual(["steps"]);
    await partner.place.end();
    await partner.place.start();
    expect(await pending()).toMatchObject({ digest });
    await partner.place.ask("campaign-approve", { name, digest });
    expect(await pending()).toBeUndefined();
  }
  await campaign.declare({ steps: [{ url, do: [{ click: "#other" }] }] });
  await partner.until("the steps to arrive", pending);
  await campaign.join(partner, { acceptChanges: true, acceptSteps: true, capacity: 0 });
  await partner.until("the approval", async () => (await pending()) === undefined);
});

test("a Crawl that joins a campaign does not approve the steps that it has already", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const campaign = new DeclaredCampaign(owner);
  const [name, url] = ["k8s_joined_1", "https://site.invalid/"];
  const steps = [{ url, do: [{ click: "#more" }] }];
  await campaign.declare({ seeds: [url], steps, campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { name, capacity: 0 });
  const pending = async () => (await partner.place.ask("campaign-list", {}))[0]?.pending;
  expect((await partner.until("the definition", pending)).terms).toContain("steps");
});
