/** Real nodes crawl a campaign. What they fetched is counted at the web servers. */
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { DeclaredCampaign, holdPage, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a participant that joins late takes what the owner has no capacity for, and a new seed or a continuation fetches only itself", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const sites = await startSites(cleanUp, 8);
  const releases = sites.map((site) => holdPage(site, "/two"));
  const campaign = new DeclaredCampaign(owner);
  const seeds = sites.map(({ seed }) => seed);
  await campaign.declare({ seeds, campaign: { invite: [partner.id], capacity: 2 } });
  await campaign.until([owner], { crawling: 2, waiting: 6 });
  const isReached = ({ asked }: (typeof sites)[number]) => asked.includes("/two");
  await owner.until("two sites to be fetched", async () => sites.filter(isReached).length === 2);
  const ofPartner = sites.filter((site) => !isReached(site));

  await campaign.join(partner, { capacity: 3 });
  for (const site of ofPartner) releases[sites.indexOf(site)]?.();
  await campaign.until([owner, partner], { crawling: 2, done: 6 });
  for (const release of releases) release();
  await campaign.until([owner, partner], { done: 8, pages: 24 });
  for (const { seed } of sites) await owner.untilShown("default", `${seed}two`);
  for (const site of sites) expect(await partner.shows("rescue", site.seed)).toBe(ofPartner.includes(site));

  const [extended] = ofPartner;
  if (extended === undefined) throw new Error("the partner has no site");
  const [hidden, text] = [`${extended.seed}hidden`, "<title>Hidden</title><p>No page links to the lichen.</p>"];
  extended.pages["/hidden"] = ({ socket }) =>
    void socket.end(`HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 9999\r\n\r\n${text}`);
  await campaign.declare({ seeds: [...seeds, hidden] });
  await campaign.until([owner, partner], { done: 8, pages: 25, problems: { incomplete: 1, "cut-short": 1 } });

  const omissions = "/api/v1/campaigns/rescue/omissions";
  const pages = [{ url: hidden, isCutShort: true, omissions: [{ kind: "truncated" }] }];
  expect((await partner.api.get(`${omissions}?site=${extended.site}`)).json).toMatchObject({ pages, elsewhere: [] });
  expect((await partner.api.get(`${omissions}?site=other.example`)).json).toMatchObject({ pages: [], isListed: true });
  const elsewhere = [{ nodeId: partner.id, incomplete: 1 }];
  expect((await owner.api.get(omissions)).json).toMatchObject({ pages: [], elsewhere });
  const command = ({ place }: MirrorArchive, name: string) =>
    runCommandInProcess("campaign", name, "rescue", "--data", place.dataDir);
  expect((await command(partner, "omissions")).stdout).toMatch(/\/hidden +truncated +response that was truncated by/);
  expect((await (await partner.user()).get("/campaigns/omissions?name=rescue")).text).toContain(hidden);
  const { text: page } = await (await owner.user()).get("/campaign?name=rescue");
  for (const part of ["/campaigns/omissions?name=rescue", "Continue with a larger budget"])
    expect(page.includes(part), part).toBe(true);

  extended.pages["/hidden"] = text;
  expect((await command(owner, "continue")).exitCode).toBe(0);
  await owner.until("the whole page", async () => !("incomplete" in (await campaign.progress(owner)).totals.problems));
  await partner.until("the same", async () => !("incomplete" in (await campaign.progress(partner)).totals.problems));
  await campaign.until([owner, partner], { done: 8, pages: 25 });
  expect((await partner.api.get(omissions)).json).toMatchObject({ pages: [], isListed: true });
  expect(sites.map(({ counts }) => counts())).toEqual(sites.map(() => [1, 1, 1]));
  expect(await campaign.sites(partner)).toEqual(await campaign.sites(owner));
  expect(await partner.place.metric('archivestream_campaign_sites{campaign="rescue",state="done"}')).toBe(8);
});

test("a campaign says which limit has left pages out, and fetches them after that limit is raised", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  const [site] = await startSites(cleanUp, 1);
  const campaign = new DeclaredCampaign(owner);
  const run = (typed: string) => runCommandInProcess(...typed.split(" "), "--data", owner.place.dataDir);
  const user = await owner.user();
  const page = async () => (await user.get("/campaign?name=rescue")).text;
  const refusal = async () => {
    const { exitCode, stderr } = await run("campaign continue rescue");
    return exitCode === 0 ? "" : stderr;
  };

  await run(`campaign create rescue ${site?.seed} --scope host --delay 0 --max-pages 1 --max-host-pages 2`);
  await campaign.until([owner], { blocked: 1 }, { state: "blocked", participants: [{ state: "limit" }] });
  expect(await refusal()).toContain("raise --max-pages (now 1) with archive-node campaign set rescue");
  expect((await run("status")).stdout).toContain("the run has reached a limit");
  expect(await page()).toMatch(/Blocked: the run has reached a limit.*limits of each participant \(1 page\)/s);
  expect(await run("campaign omissions rescue")).toMatchObject({
    stdout: expect.stringMatching(/\/one +queued.*\/two +queued/s) as string,
    stderr: expect.stringContaining("unfinished sites") as string,
  });
  expect((await user.get("/campaigns/omissions?name=rescue")).text).toMatch(/Unfinished sites: 1.*Left in the queue/s);

  await run("campaign set rescue --max-pages 100");
  await campaign.until([owner], { pages: 2, problems: { "host-limit": 1 } }, { result: "sites-cut-off" });
  expect(await refusal()).toContain("left out 1 URL of 1 site: raise --max-host-pages (now 2)");
  expect((await run("campaign show rescue")).stdout).toContain("complete (1 cut off by a limit)");
  expect((await run("campaign omissions rescue")).stderr).toContain("left out 1 URL of 1 site");
  expect(await page()).toMatch(/Ended: a limit cut off 1 site.*Change the limits.*Continue with a larger budget/s);
  expect((await owner.api.get("/api/v1/campaigns/rescue/omissions")).json).toEqual({
    pages: [{ url: `${site?.seed}two`, unfetched: "host-limit", isCutShort: false, omissions: [] }],
    isListed: true,
    elsewhere: [],
  });
  expect(await page()).toContain("/campaigns/omissions?name=rescue");

  await run("campaign set rescue --max-host-pages 50");
  expect((await run("campaign continue rescue")).stdout).toContain("left out are fetched");
  await campaign.until([owner], { pages: 3 }, { result: "captured" });
  expect(site?.counts()).toEqual([1, 1, 1]);
  expect(await refusal()).toContain("nothing was cut short");
});
