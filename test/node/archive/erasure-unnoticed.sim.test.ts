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

/** The erased page changes in every third run. */
const VERSIONS = 7;

/** By the name of a view: exactly by how much its totals may have shrunk. */
type Shares = readonly (readonly [name: RegExp, amounts: readonly number[]])[];

/** The erased page's share of the numbers of addresses, captures and indexed texts. */
const COUNTS: Shares = [
  [/^(?:\/|\/town\/|export captures|export texts|site-report)$/, [RUNS]],
  [/^site-report of ten days$/, [10]],
  [/^(?:\/_site|site-list)/, [1, RUNS]],
  [/^\/charts/, [1]],
  [/^\/?search/, [VERSIONS]],
];

/** For each run, the bytes of the page's capture, and those of the file before and after the erasure. */
interface RunBytes {
  readonly capture: number;
  readonly original: number;
  readonly copy: number;
}

const sumOf = (runs: readonly RunBytes[], part: keyof RunBytes): number =>
  runs.reduce((sum, run) => sum + run[part], 0);

function sharesOfBytes(runs: readonly RunBytes[]): Shares {
  const ofFiles = (some: readonly RunBytes[]) => sumOf(some, "original") - sumOf(some, "copy");
  const ofReport = (some: readonly RunBytes[]) => {
    const ofSite = sumOf(some, "capture");
    return [ofFiles(some), ofSite, ofFiles(some) - ofSite];
  };
  const kilobytes = (part: keyof RunBytes) => Math.round(sumOf(runs, part) / 1_000);
  return [
    [/^site-report$/, ofReport(runs)],
    [/^site-report of ten days$/, ofReport(runs.slice(0, 10))],
    [/^site-table$/, [sumOf(runs, "capture")]],
    [/^copies$/, [ofFiles(runs)]],
    [/^\/charts/, [kilobytes("original") - kilobytes("copy")]],
  ];
}

/** A number that is no part of a date, a time or an address. */
const TOTAL = /(?<=^|\s|":)\d+(?=$|[\s,}])/g;

function expectUnchanged(now: VisibleState, before: VisibleState, shares: Shares, when: string): void {
  expect(Object.keys(now), when).toEqual(Object.keys(before));
  for (const [name, earlier] of Object.entries(before)) {
    const amounts = shares.flatMap(([pattern, some]) => (pattern.test(name) ? some : []));
    const totals = earlier.match(TOTAL) ?? [];
    let at = 0;
    const withShare = now[name]?.replace(TOTAL, (total) => {
      const former = totals[at++] ?? "";
      return amounts.includes(Number(former) - Number(total)) ? former : total;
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
  const expectAsIn = async (before: readonly VisibleState[], shares: Shares, when: string): Promise<void> => {
    for (const [at, now] of (await look(all.slice(0, before.length))).entries())
      expectUnchanged(now, before[at] ?? {}, [...COUNTS, ...shares], `at archive ${at}, ${when}`);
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

  const captures = (await owner.api.get(`/${collection}/cdx?url=${erased}&output=json`)).text.trim().split("\n");
  const erasure = await erase(owner, erased, { collection });
  await untilErasure(owner, erasure, "waiting", "holder");
  const listed = await owner.api.get(`/api/v1/collections/${collection}/warcs?limit=${2 * RUNS}`);
  const { blobs } = listed.json as { blobs: readonly { filename: string; size: number }[] };
  const runs = captures.map((line): RunBytes => {
    const { filename, length } = JSON.parse(line) as { filename: string; length: string };
    const sizes = blobs.filter((blob) => blob.filename === filename).map(({ size }) => size);
    return { capture: Number(length), original: Math.max(...sizes), copy: Math.min(...sizes) };
  });
  await untilInStep(museum);
  expect(await filesAt(museum)).toHaveLength(2 * RUNS);
  // The copy map tells what is stored, which is now both files of each run.
  const bothFiles: Shares = [[/^copies$/, [-RUNS, -sumOf(runs, "copy")]]];
  // A mirror's staff get no more than the public, so no package while its files have the page.
  await expectAsIn([atOwner, { ...atMuseum, package: "refused" }], bothFiles, "while the erasure waits");

  await society.start();
  await untilErasure(owner, erasure, "complete");
  for (const holder of [museum, society]) await untilInStep(holder);
  await expectAsIn(before, sharesOfBytes(runs), "before the consent");
  for (const { objects } of buckets)
    expect([...objects.values()].some(({ content }) => hasWord(content, SECRET))).toBe(true);
  for (const holder of [museum, society]) {
    const replacement = { files: RUNS, keptCaptures: 4 * RUNS, erasedCaptures: RUNS, addresses: [erased] };
    await holder.consent(
      collection,
      await holder.untilPending(collection, { kind: "deletions", files: RUNS, replacement }),
    );
  }
  await expectAsIn(before, sharesOfBytes(runs), "after the consent");

  for (const start of [crawlSite, () => owner.place.ask("crawl-repeat", { id }), crawlSite]) {
    await crawl(start);
    await backUpAll();
  }
  expect(placesWithSecret()).toEqual([]);
});
