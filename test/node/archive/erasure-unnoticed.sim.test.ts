/**
 * One page is erased from a site with 20 runs, while a holder is away. The first judge is what readers and staff saw of the other
 * pages beforehand. The second is a scan of all bytes, after further crawls and backups.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord, hasWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "./erasure-steps.ts";
import { type VisibleState, visibleState } from "./visible-state.ts";

const collection = "town";
const RUNS = 20;
const SECRET = "zqxjkvw";

/** The views with totals, of which the erased page had a share. Scores depend on the total of pages. */
const WITH_TOTALS = /^(?:\/town\/$|\/$|\/charts|\/_site|\/search|search |export |site-(?:list|table|report))/;
/** A number that is no part of a date, a time or an address. */
const TOTAL = /(?<=^|\s|":)\d+(?:\.\d+)?(?=$|[\s,}])/g;

function expectUnchanged(now: VisibleState, before: VisibleState, when: string): void {
  expect(Object.keys(now), when).toEqual(Object.keys(before));
  for (const [name, earlier] of Object.entries(before)) {
    const totals = earlier.match(TOTAL) ?? [];
    // The page is one of four, so a total may have lost about a quarter. Such a total is put back.
    let at = 0;
    const withShare = now[name]?.replace(TOTAL, (total) => {
      const former = totals[at++] ?? "";
      const ratio = Number(total) / Number(former);
      return WITH_TOTALS.test(name) && ratio > 0.6 && ratio < 0.9 ? former : total;
    });
    expect.soft(withShare, `${name} ${when}`).toBe(earlier);
  }
  expect(JSON.parse(now["site-list"] ?? "")).toMatchObject({ sites: [{ pages: 3, captures: 3 * RUNS }] });
}

test("an erasure changes nothing else, and leaves no byte of the page", { timeout: 900_000 }, async () => {
  await using stack = new AsyncDisposableStack();
  let run = 0;
  const pageAt = (path: string): string | undefined =>
    ({
      "/": `<title>Town</title><p>Meadow news ${run}</p><a href="/ann">A</a><a href="/bob">B</a><a href="/hall">H</a>`,
      "/ann": `<title>Ann ${SECRET}</title><p>She lives at ${SECRET} lane ${Math.floor(run / 3)}.</p>`,
      "/bob": `<title>Bob</title><p>He mows the meadow, for season ${Math.floor(run / 5)}.</p>`,
      "/hall": "<title>Hall</title><p>The hall stands by the meadow.</p>",
    })[path];
  const site = `${stack.use(await startWebsite(pageAt, "127.0.7.1")).url}/`;
  const { owner, museum, society } = await MirrorArchive.startAll(stack, "owner", "museum", "society");
  const all = [owner, museum, society];
  const buckets: Awaited<ReturnType<typeof simulatedBucket>>[] = [];
  for (const archive of all) {
    const bucket = stack.use(await simulatedBucket());
    buckets.push(bucket);
    const backup = { destination: bucket.secrets.all, schedule: "0 0 1 7 *", copies: 2 };
    await archive.restart(() => archive.configure({ backup }));
  }
  await owner.declare({ name: collection });
  for (const holder of [museum, society]) await holder.addMirror(collection, owner);
  const filesAt = async ({ api }: MirrorArchive) => (await api.hashes(collection)).toSorted();
  const untilInStep = (holder: MirrorArchive) =>
    holder.until("the owner's files", async () => (await filesAt(holder)).join() === (await filesAt(owner)).join());
  const backUpAll = () => Promise.all(all.map(({ place }) => place.command("backup")));
  const crawl = async (start: () => Promise<unknown>): Promise<void> => {
    const before = (await filesAt(owner)).length;
    run += 1;
    await world.skip("1d");
    await start();
    await owner.until(`run ${run}`, async () => {
      await world.pass("3s");
      return (await filesAt(owner)).length > before;
    });
    for (const holder of [museum, society]) await untilInStep(holder);
  };
  // The first run is that of an ordinary crawl, and the others those of a listed site, because each kind has its own reports.
  let id = "";
  await crawl(async () => {
    ({ id } = await owner.place.ask("crawl-create", {
      collection,
      seed: site,
      scope: "Host",
      depth: 2,
      networks: "private",
    }));
  });
  const record = { address: site, frequency: "yearly", networks: "private" } as const;
  await crawl(() => owner.place.ask("site-record-change", { collection, sites: [record] }));
  const crawlSite = () => owner.place.ask("site-crawl", { collection, sites: [site] });
  while (run < RUNS) await crawl(crawlSite);
  await backUpAll();
  await world.skip("1d");

  const erased = `${site}ann`;
  const seen = { collection, site, pages: [site, `${site}bob`, `${site}hall`], erased, word: "meadow" };
  const look = async (archives: readonly MirrorArchive[]): Promise<readonly VisibleState[]> => {
    // Totals and the answers of holders are cached for up to a minute.
    await world.pass("70s");
    const states: VisibleState[] = [];
    for (const archive of archives) states.push(await visibleState(archive, seen, archive === owner ? id : undefined));
    return states;
  };
  const expectAsIn = async (before: readonly VisibleState[], when: string): Promise<void> => {
    for (const [at, now] of (await look(all.slice(0, before.length))).entries())
      expectUnchanged(now, before[at] ?? {}, `at archive ${at}, ${when}`);
  };
  const placesWithSecret = () => [
    ...filesWithWord(
      all.map(({ place }) => place.dataDir),
      SECRET,
    ),
    ...buckets.flatMap(({ objects }) =>
      [...objects].flatMap(([key, { content }]) => (hasWord(content, SECRET) ? key : [])),
    ),
  ];
  const before = await look(all);
  expect(before.map((state) => state["package"])).toEqual(all.map(() => `${RUNS} files`));
  await society.stop();
  const [atOwner = {}, atMuseum = {}] = await look([owner, museum]);

  const erasure = await erase(owner, erased, { collection });
  await untilErasure(owner, erasure, "waiting", "holder");
  await untilInStep(museum);
  expect(await filesAt(museum)).toHaveLength(2 * RUNS);
  // A mirror's staff get no more than the public, so no package while its files have the page.
  await expectAsIn([atOwner, { ...atMuseum, package: "refused" }], "while the erasure waits");

  await society.start();
  await untilErasure(owner, erasure, "complete");
  for (const holder of [museum, society]) await untilInStep(holder);
  await expectAsIn(before, "before the consent");
  for (const { objects } of buckets)
    expect([...objects.values()].some(({ content }) => hasWord(content, SECRET))).toBe(true);
  for (const holder of [museum, society]) {
    const replacement = { files: RUNS, keptCaptures: 4 * RUNS, erasedCaptures: RUNS, addresses: [erased] };
    await holder.consent(
      collection,
      await holder.untilPending(collection, { kind: "deletions", files: RUNS, replacement }),
    );
  }
  await expectAsIn(before, "after the consent");

  for (const start of [crawlSite, () => owner.place.ask("crawl-repeat", { id }), crawlSite]) {
    await crawl(start);
    await backUpAll();
  }
  expect(placesWithSecret()).toEqual([]);
});
