/**
 * Campaigns of real nodes through failures, limits and schedules. What they fetched is counted at the web servers.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import {
  type CampaignWebsite,
  DeclaredCampaign,
  holdPage,
  startSites,
} from "../../testkit/federation/campaign-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SiteHandler } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";

const FULL = { tags: "full", timeout: 480_000 };
const LEASE = { leaseSeconds: 15 };
const seedsOf = (sites: readonly CampaignWebsite[]) => sites.map(({ seed }) => seed);
const isFetchedOnce = ({ counts }: CampaignWebsite) => counts().every((count) => count === 1);
const repeatedOf = (sites: readonly CampaignWebsite[]) => sites.flatMap((one) => (isFetchedOnce(one) ? [] : one.site));
const idsOf = (...archives: readonly MirrorArchive[]) => archives.map(({ id }) => id);

test("four archives crawl 200 sites, although one is killed and ten seeds are added", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, second, third, lost } = await MirrorArchive.startAll(
    cleanUp,
    "owner",
    "second",
    "third",
    killable("lost"),
  );
  const sites = await startSites(cleanUp, 210);
  const campaign = new DeclaredCampaign(owner);
  const invite = idsOf(second, third, lost);
  await campaign.declare({
    seeds: seedsOf(sites.slice(0, 200)),
    delayMs: 500,
    campaign: { invite, capacity: 4, ...LEASE },
  });
  for (const one of [second, third, lost]) await campaign.join(one, { capacity: 4 });
  const finished = await owner.until("sites that the third participant has finished", async () => {
    const done = await campaign.sites(owner, { state: "done", crawler: lost.id });
    return done.length >= 5 && done.map(({ site }) => site);
  });
  await lost.kill();
  await campaign.declare({ seeds: seedsOf(sites) });
  const before = await campaign.sites(owner);
  expect(before.filter(({ state }) => state === "waiting").length).toBeGreaterThan(20);

  const survivors = [owner, second, third];
  await campaign.until(survivors, { sites: 210, done: 210, pages: 630, failed: 0 }, { state: "complete" });
  expect(sites.filter(({ counts }) => counts().includes(0))).toEqual([]);
  const unfinished = before.flatMap(({ site, crawler, state }) =>
    crawler === lost.id && state !== "done" ? site : [],
  );
  expect(repeatedOf(sites).filter((site) => finished.includes(site) || !unfinished.includes(site))).toEqual([]);
  for (const { seed } of sites) expect(await owner.shows("default", `${seed}two`), seed).toBe(true);
  const { totals, participants } = await campaign.progress(owner);
  for (const { sites: count } of participants) expect(count).toBeGreaterThanOrEqual(5);
  for (const one of [second, third]) {
    expect((await campaign.progress(one)).totals).toEqual(totals);
    expect(await campaign.sites(one)).toEqual(await campaign.sites(owner));
  }

  await campaign.declare({ campaign: { invite: idsOf(second, third) } });
  await campaign.until(survivors, totals, { state: "complete", participants: [{}, {}, {}] });
});

test("a campaign ends while its owner is away, and a restarted participant continues its site", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, one, other } = await MirrorArchive.startAll(cleanUp, killable("owner"), "one", killable("other"));
  const sites = await startSites(cleanUp, 12);
  const releases = sites.map((site) => holdPage(site, "/two"));
  const campaign = new DeclaredCampaign(owner);
  const invite = idsOf(one, other);
  await campaign.declare({ seeds: seedsOf(sites), campaign: { invite, capacity: 0, leaseSeconds: 30 } });
  for (const archive of [one, other]) await campaign.join(archive, { capacity: 2 });
  await one.until("four sites", async () => sites.filter(({ asked }) => asked.includes("/two")).length === 4);
  await owner.kill();
  await one.place.end();
  await one.start();
  for (const release of releases) release();
  await campaign.until([one, other], { done: 12, pages: 36 }, { state: "complete" });
  for (const { holders } of await campaign.sites(one)) expect(holders).toEqual(invite.toSorted());
  expect(sites.map(({ counts }) => counts().slice(0, 2))).toEqual(sites.map(() => [1, 1]));

  await other.kill();
  await owner.start();
  for (const { seed } of sites) await owner.untilShown("default", `${seed}two`);
  await campaign.until([owner], (await campaign.progress(one)).totals, { state: "complete" });
});

test("a scheduled run stores only what has changed, also where its site has moved", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, first, next } = await MirrorArchive.startAll(cleanUp, killable("owner"), "first", "next");
  const sites = await startSites(cleanUp, 2);
  const campaign = new DeclaredCampaign(owner);
  const invite = idsOf(first, next);
  await campaign.declare({ seeds: seedsOf(sites), schedule: "* * * * *", campaign: { invite, capacity: 0, ...LEASE } });
  await campaign.join(first);
  await campaign.until([owner], { done: 2 }, { state: "complete" });
  const { run } = await campaign.progress(owner);
  await campaign.join(first, { capacity: 0 });
  await campaign.join(next);
  const [changed] = sites;
  if (changed !== undefined) changed.pages["/one"] = "<title>News</title><p>The moss has turned brown.</p>";
  await campaign.until(
    [owner],
    { done: 2 },
    { state: "complete", earlierRuns: [{ run, totals: { done: 2, pages: 6 } }] },
  );
  expect(await campaign.sites(owner)).toMatchObject([{ crawler: next.id }, { crawler: next.id }]);
  expect(await campaign.sites(owner, { run: run ?? 0 })).toMatchObject([{ crawler: first.id }, { crawler: first.id }]);
  const typesOf = async (path: string) => {
    const { text } = await owner.api.get(`/default/cdx?url=${encodeURIComponent(`${changed?.url}${path}`)}`);
    return text.match(/text\/html|warc\/revisit/g);
  };
  expect(await typesOf("/one")).toEqual(["text/html", "text/html"]);
  expect(await typesOf("/two")).toEqual(["text/html", "warc/revisit"]);

  await owner.kill();
  await campaign.until([first, next], { done: 2 }, { state: "complete", earlierRuns: [{}, { run }] });
  expect(sites.map(({ counts }) => counts())).toEqual(sites.map(() => [3, 3, 3]));
});

test("a run that a person starts can store only what has changed or was withdrawn", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  const sites = await startSites(cleanUp, 1);
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: seedsOf(sites), campaign: { invite: [], ...LEASE } });
  await campaign.until([owner], { done: 1 }, { state: "complete" });
  const { run } = await campaign.progress(owner);
  const url = sites[0]?.url;
  const to = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
  await owner.place.ask("withdraw-page", { collection: "default", address: `${url}/one`, to, reason: "order" });
  await world.pass("2s");
  await owner.place.ask("campaign-change", { name: campaign.name, command: { action: "start", onlyChanges: true } });
  await campaign.until([owner], { done: 1 }, { state: "complete", earlierRuns: [{ run }] });
  const typesOf = async (path: string) =>
    (await owner.api.get(`/default/cdx?url=${url}${path}`)).text.match(/text\/html|warc\/revisit/g);
  expect(await typesOf("/one")).toEqual(["text/html"]);
  // Holders are refused the first file now.
  expect(await typesOf("/two")).toEqual(["text/html", "text/html"]);
  await world.pass("2s");
  await runNodeCommand("campaign", "start", campaign.name, "--only-changes", "--data", owner.node.dataDir);
  await campaign.until([owner], { done: 1 }, { state: "complete", earlierRuns: [{}, {}] });
  expect(await typesOf("/one")).toEqual(["text/html", "warc/revisit"]);
  expect(await typesOf("/two")).toEqual(["text/html", "text/html", "warc/revisit"]);
});

test("a site that refuses a participant stays refused until it is assigned to another", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, barred, welcome } = await MirrorArchive.startAll(cleanUp, "owner", "barred", "welcome");
  const sites = await startSites(cleanUp, 3);
  const [choosy, ...others] = sites as [CampaignWebsite, ...CampaignWebsite[]];
  const home = choosy.pages["/"];
  choosy.pages["/"] = ((request, response) => {
    const isWelcome = request.headers["user-agent"] === "welcome";
    response.writeHead(isWelcome ? 200 : 403, { "content-type": "text/html" }).end(isWelcome ? home : "<p>No.</p>");
  }) satisfies SiteHandler;
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: seedsOf(sites), campaign: { invite: idsOf(barred, welcome), capacity: 0 } });
  await campaign.join(barred);
  await campaign.until([barred], { done: 2, refused: 1 });
  await campaign.join(welcome, { userAgent: "welcome", keepAll: true });
  await campaign.untilMembers(owner, [welcome], "ready");
  await campaign.until([owner, welcome], { done: 2, refused: 1, problems: { forbidden: 1 } }, { state: "complete" });
  const refusal = { site: choosy.site, crawler: barred.id, refusal: "forbidden", detail: "status 403" };
  expect(await campaign.sites(welcome, { hasProblems: true })).toMatchObject([refusal]);
  expect(choosy.counts()).toEqual([1, 0, 0]);

  await owner.place.ask("campaign-change", { name: campaign.name, command: { action: "retry" } });
  await owner.until("another attempt", async () => choosy.counts()[0] === 2);
  await campaign.until([owner], { done: 2, refused: 1 });
  await campaign.declare({ campaign: { assign: { [choosy.site]: welcome.id } } });
  await campaign.until([owner, barred, welcome], { done: 3, refused: 0, pages: 9 });
  expect([choosy.counts(), repeatedOf(others)]).toEqual([[3, 1, 1], []]);
  // With `keepAll` it has the files of the others too.
  await owner.until("three copies", async () => {
    const copied = await campaign.sites(owner, { crawler: barred.id });
    return copied.every(({ holders }) => holders.length === 3);
  });
  for (const { seed } of others) await welcome.untilShown(campaign.name, seed);
});

test("a participant fetches only what its own terms allow", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = await startSites(cleanUp, 3);
  const [first, , late] = sites as [CampaignWebsite, CampaignWebsite, CampaignWebsite];
  const campaign = new DeclaredCampaign(owner);
  const { name } = campaign;
  await campaign.declare({ seeds: seedsOf(sites.slice(0, 2)), campaign: { invite: [partner.id], capacity: 0 } });
  const terms = { acceptChanges: false, capacity: 1 };
  await campaign.join(partner, { ...terms, session: "unknown" });
  await campaign.untilMembers(owner, [partner], "hindered");
  await campaign.join(partner, { ...terms, networks: [] });
  await campaign.until([owner], { refused: 2 });
  expect(first.asked).toEqual([]);

  await campaign.join(partner, { ...terms, limits: { pages: 4 }, suspend: true });
  await campaign.untilMembers(owner, [partner], "suspended");
  await owner.place.ask("campaign-change", { name, command: { action: "retry" } });
  await campaign.until([owner], { blocked: 2 }, { state: "blocked" });
  await campaign.join(partner, { ...terms, limits: { pages: 4 } });
  await campaign.untilMembers(owner, [partner], "limit");
  await campaign.until([owner], { blocked: 2, pages: 4 });
  await campaign.join(partner, terms);
  await campaign.until([owner], { done: 2, pages: 6 });

  await campaign.declare({ seeds: seedsOf(sites) });
  await campaign.until([owner, partner], { done: 2, blocked: 1 });
  expect([await campaign.sites(owner, { state: "blocked" }), late.asked]).toMatchObject([
    [{ blocked: "approval" }],
    [],
  ]);
  await partner.place.ask("campaign-approve", { name });
  await campaign.until([owner, partner], { done: 3, pages: 9 });
  expect(repeatedOf(sites)).toEqual([]);
});

test("a pause keeps the sites where they are, and a participant that leaves gives up its own", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = await startSites(cleanUp, 4);
  const releases = sites.map((site) => holdPage(site, "/two"));
  const campaign = new DeclaredCampaign(owner);
  const command = (action: "pause" | "resume" | "start") =>
    owner.place.ask("campaign-change", { name: campaign.name, command: { action } });
  await campaign.declare({ seeds: seedsOf(sites), campaign: { invite: [partner.id], capacity: 1 } });
  await campaign.join(partner, { capacity: 1 });
  await owner.until("two sites", async () => sites.filter(({ asked }) => asked.includes("/two")).length === 2);
  await command("pause");
  await campaign.until([owner, partner], { crawling: 2, waiting: 2 }, { state: "paused" });
  const [given] = await campaign.sites(owner, { state: "crawling", crawler: partner.id });
  await partner.configure({ participations: [] });
  await campaign.untilMembers(owner, [partner], "left");
  for (const release of releases) release();
  await command("resume");
  await campaign.until([owner], { done: 4, pages: 12 }, { state: "complete" });
  expect(sites.flatMap(({ site, counts }) => (counts()[0] === 1 ? [] : site))).toEqual([given?.site]);

  await command("start");
  await campaign.until([owner], { done: 4, pages: 12 }, { earlierRuns: [{ totals: { done: 4 } }] });
});
