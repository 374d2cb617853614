/**
 * What holders notice when the owner's configuration takes a collection over, or lacks it for a while.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { DeclaredCampaign } from "../../testkit/federation/campaign-archives.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const cleanUp = new AsyncDisposableStack();
const [first, second] = [sampleFile({ name: "first", pages: 2 }), sampleFile({ name: "second", pages: 1 })];
let owner: MirrorArchive;
let holder: MirrorArchive;

const until = (what: string, condition: () => Promise<boolean>) => waitUntil(what, condition, { deadlineMs: 180_000 });

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startApart(cleanUp, ["owner", "holder"]));
  await formGroup([owner, holder], { graceSeconds: 365 * 86_400 });
}, 180_000);
afterAll(() => cleanUp.disposeAsync());

test("a holder that has consented to everything keeps its files while the entry is missing, and follows it again", async () => {
  await holder.place.ask("group-set", { name: GROUP, consent: { deletions: true, fewerCopies: true } });
  const news = { name: "news", group: GROUP, copies: { minCopies: 2 } };
  await owner.declare(news);
  await owner.upload("news", first);
  const local = `news-${owner.id.slice(0, 8)}`;
  await until("the copy", () => holder.stores(first));

  await owner.undeclare("news");
  await world.pass("10s");
  await world.skip("31d");
  await world.pass("10s");
  expect(await holder.stores(first)).toBe(true);

  await owner.declare({ ...news, publicName: "town" });
  await owner.upload("news", second);
  await until("the next file", () => holder.stores(second));
  await holder.consent(local, await holder.untilPending(local, { kind: "opening" }));
  await holder.untilMirror(local, { state: "Following", collection: "news", files: 2, pending: [] });
}, 300_000);

test("a holder keeps its copy of a private collection of users that the configuration takes over", async () => {
  const file = sampleFile({ name: "papers", pages: 1 });
  const papers = { name: "papers", access: "Private" as const, group: GROUP, copies: { minCopies: 2 } };
  await owner.place.ask("collection-add", papers);
  await owner.upload("papers", file);
  await until("the copy", () => holder.stores(file));
  await owner.declare(papers);
  await until(
    "the new owner",
    async () => (await owner.place.ask("collection-show", { name: "papers" })).owner === "file",
  );
  await owner.upload("papers", second);
  await world.pass("3s");
  await holder.untilMirror(`papers-${owner.id.slice(0, 8)}`, { state: "Following", dark: true, files: 2, pending: [] });
}, 300_000);

test("a mirror can have any name that the configuration accepts for a collection, also in a campaign", async () => {
  await owner.declare({ name: "web" }, { name: "search" });
  await holder.addMirror("search", owner);
  const campaign = new DeclaredCampaign(owner);
  const terms = { invite: [holder.id], capacity: 0 };
  await campaign.declare({ collection: "web", seeds: ["https://site.invalid/"], campaign: terms });
  await campaign.join(holder, { collection: "web", capacity: 0 });
  for (const name of ["search", "web"]) await holder.untilMirror(name, { state: "Following", collection: name });

  await owner.stop();
  await holder.until("the adoption", () => holder.place.ask("mirror-adopt", { name: "search" }).then(() => true));
  const saved = await holder.place.ask("collection-save", { name: "search", exclude: ["example.org"] });
  expect(saved.exclude).toEqual(["example.org"]);
}, 300_000);
