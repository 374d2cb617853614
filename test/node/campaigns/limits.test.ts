/**
 * Each limit that cuts off a campaign or a crawl shows in the API, the command and the page.
 *
 * @module-tag full
 */
import { globSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { DeclaredCampaign, holdPage, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
beforeAll(async () => {
  ({ owner } = await MirrorArchive.startAll(cleanUp, "owner"));
});
afterAll(() => cleanUp.disposeAsync());

const run = (typed: string) => runCommandInProcess(...typed.split(" "), "--data", owner.place.dataDir);
const page = async (path: string) => (await (await owner.user()).get(path)).text;
const newSite = async () => (await startSites(cleanUp, 1))[0]!;

async function create(name: string, options: string): Promise<DeclaredCampaign> {
  expect(await run(`campaign create ${name} ${options} --scope host`)).toMatchObject({ exitCode: 0 });
  return new DeclaredCampaign(owner, name);
}

test.each([
  ["size", "--max-size 2KB --delay 0"],
  ["time", "--max-time 1s --delay 3s"],
])("the %s limit blocks a campaign", async (name, options) => {
  const { seed, pages } = await newSite();
  pages["/one"] = "moss ".repeat(1_000);
  const campaign = await create(name, `${seed} ${options}`);
  await campaign.until([owner], { blocked: 1 }, { state: "blocked", participants: [{ state: "limit" }] });
  expect((await run(`campaign show ${name}`)).stdout).toContain("blocked (limit reached)");
  expect(await page(`/campaign?name=${name}`)).toContain("Blocked: the run has reached a limit");
  const { stdout, stderr } = await run(`campaign omissions ${name}`);
  expect(stdout).toContain("left in the queue");
  expect(stderr).toContain(`raise --max-${name}`);
});

test("the size limit per host cuts off a site", async () => {
  const { seed, pages } = await newSite();
  pages["/one"] = "moss ".repeat(1_000);
  const campaign = await create("host", `${seed} --delay 0 --max-host-size 2KB`);
  await campaign.until([owner], {}, { result: "sites-cut-off", participants: [{ unfetched: 1 }] });
  expect((await run("campaign show host")).stdout).toContain("complete (1 cut off by a limit)");
  expect(await page("/campaign?name=host")).toContain("Ended: a limit cut off 1 site");
  expect((await run("campaign omissions host")).stdout).toMatch(/\/two +host-limit/);
});

/** Filling a queue takes millions of URLs, so its counter is raised while the first page is awaited. */
async function withFullQueue<T>(start: (seed: string) => Promise<T>): Promise<T> {
  const databases = () => globSync(`${owner.place.dataDir}/**/frontier.db`);
  const [site, earlier] = [await newSite(), databases()];
  const release = holdPage(site, "/");
  const started = start(site.seed);
  await owner.until("the first request", async () => site.asked.includes("/"));
  for (const file of databases().filter((one) => !earlier.includes(one))) {
    using database = new DatabaseSync(file, { timeout: 30_000 });
    database.exec("UPDATE run SET url_chars = 1000000000000");
  }
  release();
  return started;
}

test("a full queue leaves the pages of a campaign incomplete", async () => {
  const campaign = await withFullQueue((seed) => create("queue", `${seed} --delay 0`));
  await campaign.until(
    [owner],
    { pages: 1, problems: { incomplete: 1, "queue-full": 1 } },
    { result: "sites-cut-off" },
  );
  expect((await run("campaign show queue")).stdout).toContain("complete (1 incomplete page)");
  expect(await page("/campaign?name=queue")).toContain("Ended: 1 page is incomplete");
  expect((await run("campaign omissions queue")).stdout).toContain("queue-full");
});

const crawl = (options: string) => run(`crawl ${options} --scope host --delay 0 --json`);

test.each([
  [
    "host-limit",
    "Host limit reached",
    /\/two +host-limit/,
    async () => crawl(`${(await newSite()).seed} --max-host-pages 1`),
  ],
  ["queue-limit", "Queue limit reached", /queue-full/, () => withFullQueue(crawl)],
])("a crawl that is cut off by %s says so beside the state finished", async (cutOffBy, heading, listed, start) => {
  const { stdout, stderr } = await start();
  const status = JSON.parse(stdout) as { id: string };
  for (const one of [status, (await owner.api.get(`/api/v1/crawls/${status.id}`)).json])
    expect(one).toMatchObject({ state: "finished", cutOffBy });
  for (const text of [stderr, (await run("crawl list")).stdout, (await run(`crawl show ${status.id}`)).stdout])
    expect(text).toContain(`finished (cut off by ${cutOffBy})`);
  expect(await page(`/crawl?id=${status.id}`)).toContain(heading);
  expect((await run(`crawl omissions ${status.id}`)).stdout).toMatch(listed);
});
