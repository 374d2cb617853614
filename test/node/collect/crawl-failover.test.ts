/**
 * A crawl continues on a promoted replica, and loses none of its records. The tests build on each other.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkpointsIn, readRun } from "../../../node/src/collect/crawl/failover/crawl-folders.ts";
import { FRONTIER_FILE } from "../../../node/src/collect/crawl/frontier/frontier-schema.ts";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import type { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { untilSavedInProgress } from "../../testkit/nodes/saved-progress.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const POLL = { timeout: SOON.deadlineMs, interval: 250 };
const TREES = ["alder", "birch", "cedar", "elm", "fir", "hazel", "larch", "maple"];
const cleanUp = new AsyncDisposableStack();
/** The site responds for these pages only when the test lets it. */
const gates = new Map(["cedar", "fir", "larch"].map((tree) => [tree, Promise.withResolvers<void>()]));
let site: Website;
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let atZero: NodeArchive;

/** Each page links to the next. */
function pageAt(path: string): SiteHandler | undefined {
  const tree = path.slice(1);
  if (!TREES.includes(tree)) return undefined;
  const next = TREES[TREES.indexOf(tree) + 1] ?? tree;
  const page = `<title>${tree}</title><p>All about the ${tree}.</p><a href="/${next}">${next}</a>`;
  return (_request, response) => {
    const opened = gates.get(tree)?.promise ?? Promise.resolve();
    void opened.then(() => response.writeHead(200, { "content-type": "text/html" }).end(page));
  };
}

const requests = (tree: string): number => site.asked.filter((path) => path === `/${tree}`).length;
const folderAt = ({ place }: OperatedMember): string => join(dataFiles(place.dataDir).crawls, "trees");
const captures = (at: NodeArchive) =>
  Promise.all(TREES.map(async (tree) => (await at.cdx(`${site.url}/${tree}`)).length));

async function reaches(member: OperatedMember, tree: string): Promise<void> {
  await waitUntil(`a request for ${tree}`, async () => requests(tree) > 0, SOON);
  await untilSavedInProgress(folderAt(member), `${site.url}/${tree}`);
}

async function untilCopied(from: OperatedMember, to: OperatedMember): Promise<void> {
  const checkpoint = join(checkpointsIn(to.place.dataDir), "trees", FRONTIER_FILE);
  await expect.poll(() => readRun(checkpoint), POLL).toEqual(readRun(join(folderAt(from), FRONTIER_FILE)));
}

beforeAll(async () => {
  site = cleanUp.use(await startWebsite(pageAt));
  const limits = { pages: 100, bytes: 1_000_000, seconds: 3_600 };
  const crawl = { name: "trees", collection: "default", seeds: [`${site.url}/alder`], depth: 20, limits };
  archive = cleanUp.use(
    await operatedArchive(2, {
      capabilities: ["store", "search", "index", "crawl"],
      crawls: [{ ...crawl, scope: "Host", delayMs: 0, perHost: 1 }],
    }),
  );
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
  [atZero] = await Promise.all([zero.start(), one.start()]);
});
afterAll(() => cleanUp.disposeAsync());

test("the access token alone does not reveal the progress of crawls", async () => {
  for (const path of ["", "/trees/frontier"])
    expect((await atZero.get(`${MEMBER_PATHS.crawls}${path}`)).status).toBe(401);
});

test("a promoted replica repeats only what came after its checkpoint, and the former primary hands that over", async () => {
  await reaches(zero, "cedar");
  await untilCopied(zero, one);
  await one.place.end();
  gates.get("cedar")?.resolve();
  await reaches(zero, "fir");
  await zero.place.kill();

  gates.get("fir")?.resolve();
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  const atOne = await one.start();
  await reaches(one, "larch");
  expect(["alder", "birch", "elm"].map(requests)).toEqual([1, 1, 2]);
  await expect.poll(() => captures(atOne), POLL).toEqual([1, 1, 0, 0, 0, 0, 0, 0]);

  atZero = await zero.start();
  await expect.poll(() => existsSync(folderAt(zero)), POLL).toBe(false);
  expect(await captures(atOne)).toEqual([1, 1, 1, 1, 0, 0, 0, 0]);
});

test("the crawl continues when the role moves back, and no record is stored twice", async () => {
  await untilCopied(one, zero);
  await one.place.end();
  gates.get("larch")?.resolve();
  await archive.publish({ primary: { term: 2, state: "Active", name: zero.name, url: zero.url } });
  await one.start();
  await expect.poll(() => existsSync(folderAt(one)), POLL).toBe(false);
  await expect.poll(() => captures(atZero), POLL).toEqual([1, 1, 2, 2, 1, 1, 1, 1]);
  expect(["alder", "hazel", "maple"].map(requests)).toEqual([1, 1, 1]);
});
